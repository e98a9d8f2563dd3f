import type { Debugger, Session } from "node:inspector";
import type { Worker } from "node:worker_threads";
import { withSourcePositions } from "@raft-stress/results";

/** The subset of inspector protocol messages that is used here. */
type Message =
  | {
      readonly method: "Debugger.scriptParsed";
      readonly params: Debugger.ScriptParsedEventDataType;
    }
  | { readonly method: "Debugger.paused"; readonly params: Debugger.PausedEventDataType }
  | { readonly method?: never };

const maxFrames = 20;

/**
 * The maximum number of debugger steps. It takes 100 to 200 to get from one process.nextTick
 * callback to the next.
 */
const maxSteps = 300;

/** The URL prefix of the user's scripts. */
const userScript = "raft-stress:/";

/**
 * Returns the stack of a busy thread, with positions in the sources. A debugger pauses the thread
 * to read it. Returns undefined if the thread does not pause within `withinMs`, for example in a
 * native call. Never rejects.
 */
export async function stackOfThread(worker: Worker, withinMs: number): Promise<string | undefined> {
  // Loaded here because only runs that hang need it.
  const { Session } = await import("node:inspector");
  const session = new Session();
  worker.once("exit", () => session.disconnect());
  try {
    session.connect();
    const stack = await pausedStack(session, worker.threadId, withinMs);
    return stack === undefined ? undefined : withSourcePositions(stack);
  } catch {
    // Another debugger is attached to the thread, or this Node has no inspector.
    return undefined;
  }
}

function pausedStack(
  session: Session,
  threadId: number,
  withinMs: number,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    setTimeout(() => resolve(undefined), withinMs).unref();
    const scripts = new Map<string, string>();
    let steps = 0;
    session.on("NodeWorker.attachedToWorker", ({ params: { sessionId, workerInfo } }) => {
      if (!workerInfo.title.includes(`[worker ${threadId}]`)) return;
      const send = (method: string) => {
        const message = JSON.stringify({ id: 1, method });
        session.post("NodeWorker.sendMessageToWorker", { sessionId, message });
      };
      session.on("NodeWorker.receivedMessageFromWorker", ({ params }) => {
        if (params.sessionId !== sessionId) return;
        const message = JSON.parse(params.message) as Message;
        if (message.method === "Debugger.scriptParsed")
          scripts.set(message.params.scriptId, message.params.url);
        if (message.method !== "Debugger.paused") return;
        const stack = userFrames(message.params.callFrames, scripts);
        // The user's code is not on the stack between microtasks, so step until it is.
        if (stack === undefined && ++steps < maxSteps) send("Debugger.stepInto");
        else {
          send("Debugger.resume");
          resolve(stack);
        }
      });
      send("Debugger.enable");
      send("Debugger.pause");
    });
    session.post("NodeWorker.enable", { waitForDebuggerOnStart: false });
  });
}

function userFrames(
  frames: readonly Debugger.CallFrame[],
  scripts: ReadonlyMap<string, string>,
): string | undefined {
  const lines = frames.flatMap(({ functionName, location }) => {
    const url = scripts.get(location.scriptId);
    if (url?.startsWith(userScript) !== true) return [];
    // V8 counts lines and columns from 0.
    const position = `${url}:${location.lineNumber + 1}:${(location.columnNumber ?? 0) + 1}`;
    return functionName === "" ? `    at ${position}` : `    at ${functionName} (${position})`;
  });
  return lines.length === 0 ? undefined : lines.slice(0, maxFrames).join("\n");
}
