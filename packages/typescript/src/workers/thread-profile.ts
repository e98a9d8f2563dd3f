import type { Profiler } from "node:inspector";
import type { Worker } from "node:worker_threads";

/** The id of the request whose answer has the profile. */
const stopId = 2;

/**
 * Profiles a thread until `work` ends. The inspector interrupts the thread, so this also works in
 * an endless loop. Returns undefined if the thread exits first, or cannot be inspected.
 */
export async function profileOfThread(
  worker: Worker,
  work: () => Promise<unknown>,
): Promise<Profiler.Profile | undefined> {
  const { Session } = await import("node:inspector");
  const session = new Session();
  try {
    session.connect();
    return await new Promise((resolve) => {
      worker.once("exit", () => resolve(undefined));
      session.on("NodeWorker.attachedToWorker", ({ params: { sessionId, workerInfo } }) => {
        if (!workerInfo.title.includes(`[worker ${worker.threadId}]`)) return;
        const send = (method: string, id = 1) => {
          const message = JSON.stringify({ id, method });
          session.post("NodeWorker.sendMessageToWorker", { sessionId, message });
        };
        session.on("NodeWorker.receivedMessageFromWorker", ({ params }) => {
          const answer = JSON.parse(params.message) as {
            readonly id?: number;
            readonly result?: Profiler.StopReturnType;
          };
          if (params.sessionId === sessionId && answer.id === stopId)
            resolve(answer.result?.profile);
        });
        send("Profiler.enable");
        send("Profiler.start");
        work()
          .then(() => send("Profiler.stop", stopId))
          .catch(() => resolve(undefined));
      });
      session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
    });
  } catch {
    // This Node has no inspector.
    return undefined;
  } finally {
    session.disconnect();
  }
}
