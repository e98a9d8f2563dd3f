// Finds the request to a service that has still not succeeded at the end of a run.
import type { ExecutionRecord } from "../../../recorder/records.ts";
import {
  type Clues,
  isStatus,
  keysIn,
  mergeClues,
  showAndSlice,
  sliceFrom,
  sliceFromSkips,
} from "../slice/clues.ts";
import {
  frameOf,
  isLeaderRequest,
  isSameServer,
  type RecordedRun,
  serverId,
} from "../slice/recorded-run.ts";
import { recentRecords } from "../slice/state.ts";
import { tally } from "../slice/tally.ts";
import { addTo, contentOf } from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";
import type { Attempt, Requests } from "./operations.ts";
import { notReceived } from "./replies.ts";

/** Shorter retry loops are normal during an election. */
const minRetryMs = 900;
/** The simulated network fails a lost call within this time. */
const maxCallMs = 7000;

export function pendingRequest(run: RecordedRun, { operations, attempts }: Requests): Clues {
  // If a server keeps resending a request, treat it as rejected regardless of the reply.
  const clerkAttempts = new Set(operations.flatMap((each) => each.attempts));
  const repeated = new Map<string, Attempt[]>();
  for (const attempt of attempts.filter((each) => !clerkAttempts.has(each))) {
    const { server, method, message } = attempt.rpc.call;
    addTo(repeated, `${serverId(server)} ${method} ${contentOf(message)}`, attempt);
  }
  const isOngoing = (all: readonly Attempt[]) =>
    all.length >= 10 && all.at(-1)!.rpc.call.atMs > run.endMs - minRetryMs;
  // Servers' requests come first, because a clerk that waits for a blocked server is less
  // informative.
  const [found] = [
    ...[...repeated.values()].filter(isOngoing).map((all) => ({ all, request: all[0]!.rpc.call })),
    ...operations
      .filter(({ end }) => !end)
      .map((each) => ({ all: each.attempts, request: each.begin })),
  ]
    .filter(
      ({ all }) => all[0] && (run.isTruncated || all[0].rpc.call.atMs <= run.endMs - minRetryMs),
    )
    .filter(({ all }) => isAlive(run, all.at(-1)!.rpc.call));
  if (found === undefined) return {};
  const { all, request } = found;
  const last = all.at(-1)!.rpc;
  const isWaiting = all.length === 1 || last.call.atMs < run.endMs - maxCallMs;
  // A clerk that asks all servers at once may wait for another call than its last.
  const open = isWaiting ? all.findLast(({ rpc }) => !rpc.return) : undefined;
  const handler = handlerClues(run, open?.rpc.handle ? [open] : all);
  if (isWaiting)
    return mergeClues({ kind: "openCall", request, call: (open?.rpc ?? last).call }, handler);
  const rpcs = new Set(all.map(({ rpc }) => rpc));
  const returns = tally(run, "return", { from: all[0]!.rpc.call }, (it) =>
    rpcs.has(run.rpcOf(it)!),
  );
  const first = last.handle?.server ?? null;
  const isOnly = all.every(({ rpc }) => rpc.handle && isSameServer(rpc.handle.server, first));
  const server = isOnly && run.all("start").length > 0 ? first : null;
  return mergeClues(returns && { kind: "retries", request, returns, server }, handler);
}

/** Reports whether the sender has not restarted since the request. A restart ends its requests. */
const isAlive = (run: RecordedRun, { server, position }: ExecutionRecord) =>
  !server || (run.last(server, "boot")?.position ?? -1) < position;

/**
 * Returns the first attempt of a hang that took the same path through the same server as `last`.
 * Earlier ones may have been refused for a good reason, such as an election.
 */
function firstLike(run: RecordedRun, last: Attempt, all: readonly Attempt[]): Attempt {
  const { hangsSinceMs } = run;
  if (hangsSinceMs === undefined || last.rpc.answer === undefined) return last;
  const outcomeOf = ({ rpc: { answer }, applied }: Attempt) => {
    if (answer === undefined) return undefined;
    const tests = run.pathTo(answer).filter((record) => record.kind === "test");
    const path = tests.map(({ text, isTrue }) => `${text} ${isTrue}`);
    return [serverId(answer.server), contentOf(answer.message), !!applied, ...path].join();
  };
  const outcome = outcomeOf(last);
  return all.find((it) => it.rpc.call.atMs >= hangsSinceMs && outcomeOf(it) === outcome) ?? last;
}

/**
 * Starts the slice at the reply of the server that recently made the most progress on the request.
 */
function handlerClues(run: RecordedRun, all: readonly Attempt[]): Clues {
  const recent = all.filter(({ rpc }) => rpc.handle).slice(-15);
  const isAtLeader = ({ rpc }: Attempt) => recentRecords(run, rpc.handle!).some(isLeaderRequest);
  const unanswered = recent.findLast(
    ({ rpc }) => !rpc.answer && rpc.handle!.atMs < run.endMs - minRetryMs,
  );
  const answered = recent.filter(({ rpc }) => rpc.answer);
  const best =
    unanswered ??
    answered.findLast(({ start }) => start) ??
    answered.findLast(isAtLeader) ??
    answered.at(-1);
  if (best === undefined) return sliceFrom(all.slice(-1).map(({ rpc }) => rpc.call));
  const { rpc, start, applied } = firstLike(run, best, all);
  const handlerRecords = run.ofGoroutine(rpc.handle!);
  const end = rpc.answer
    ? showAndSlice(rpc.answer, keysIn(rpc.answer.message, isStatus))
    : showAndSlice(handlerRecords.findLast(frameOf));
  const returned = rpc.return && run.pathFrom(rpc.return).find(({ kind }) => kind === "test");
  const rejection = mergeClues(end, returned && sliceFrom([returned], startDistance.remote));
  if (start === undefined) return rejection;
  if (applied === undefined) {
    const last = run.ofServer(start.server).at(-1)!;
    // A handler that is still blocked may not have noticed that its server lost leadership.
    const handler = rpc.answer ? sliceFrom([rpc.answer], startDistance.remote) : end;
    return mergeClues(
      notReceived(run, start, start.index, rpc.handle!),
      handler,
      sliceFromSkips(run, recentRecords(run, last), ["apply()"]),
    );
  }
  return mergeClues({ shown: [{ record: applied }] }, rejection);
}
