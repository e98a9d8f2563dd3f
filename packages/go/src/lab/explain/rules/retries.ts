// Finds the request to a service that has still not succeeded at the end of a run.
import { pluralise } from "@raft-stress/harness/results";
import type { ExecutionRecord } from "../../records/records.ts";
import { messageText } from "../describe/steps.ts";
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
  methodOf,
  type RecordedRun,
  serverId,
} from "../slice/recorded-run.ts";
import { recentRecords } from "../slice/state.ts";
import { addTo, contentOf, formatDuration, formatList, isEqual } from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";
import { type Attempt, operationText, type Requests } from "./operations.ts";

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
  const textOf = ([first]: readonly Attempt[]) =>
    `${methodOf(first!.rpc)} ${messageText(first!.rpc.call.message, [])}`;
  const isOngoing = (all: readonly Attempt[]) =>
    all.length >= 10 && all.at(-1)!.rpc.call.atMs > run.endMs - minRetryMs;
  // Servers' requests come first, because a clerk that waits for a blocked server is less
  // informative.
  const [found] = [
    ...[...repeated.values()].filter(isOngoing).map((all) => ({ all, text: textOf(all) })),
    ...operations
      .filter(({ end }) => !end)
      .map((each) => ({ all: each.attempts, text: operationText(each) })),
  ]
    .filter(
      ({ all }) => all[0] && (run.isTruncated || all[0].rpc.call.atMs <= run.endMs - minRetryMs),
    )
    .filter(({ all }) => isAlive(run, all.at(-1)!.rpc.call));
  if (found === undefined) return {};
  const { all, text } = found;
  const last = all.at(-1)!.rpc;
  const isWaiting = all.length === 1 || last.call.atMs < run.endMs - maxCallMs;
  // A clerk that asks all servers at once may wait for another call than its last.
  const open = isWaiting ? all.findLast(({ rpc }) => !rpc.return) : undefined;
  const { call } = isWaiting ? (open?.rpc ?? last) : all[0]!.rpc;
  const replies = new Map<string, unknown[]>();
  for (const { rpc } of all.filter(({ rpc }) => rpc.return))
    addTo(replies, rpc.return!.hasReply ? messageText(rpc.return!.message, []) : "no reply", rpc);
  const results = [...replies]
    .toSorted((a, b) => b[1].length - a[1].length)
    .map(([reply, { length }]) => `${pluralise(length, "time")} ${reply}`);
  const time = `${formatDuration(run.endMs - call.atMs)}${run.isTruncated ? " or more" : ""}`;
  const servers = new Set(all.map(({ rpc }) => rpc.handle && run.name(rpc.handle.server)));
  const [onlyServer] = servers.size === 1 && run.all("start").length > 0 ? servers : [];
  const name = run.name(call.server);
  const where = onlyServer ? `, always at ${onlyServer},` : "";
  const fact = !isWaiting
    ? `${name} has repeated ${text}${where} for ${time}: ${formatList(results)}`
    : `${name} has waited for ${text} for ${time}`;
  return mergeClues(fact, handlerClues(run, open?.rpc.handle ? [open] : all));
}

/** Reports whether the sender has not restarted since the request. A restart ends its requests. */
const isAlive = (run: RecordedRun, { server, position }: ExecutionRecord) =>
  !server || (run.last(server, "boot")?.position ?? -1) < position;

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
  const { rpc, start, applied } = best;
  const handlerRecords = run.ofGoroutine(rpc.handle!);
  const reached = `${run.name(rpc.handle!.server)} got this far with the request`;
  const end = rpc.answer
    ? showAndSlice(rpc.answer, keysIn(rpc.answer.message, isStatus))
    : showAndSlice(handlerRecords.findLast(frameOf), [], 0, reached);
  const returned = rpc.return && run.pathFrom(rpc.return).find(({ kind }) => kind === "test");
  const rejection = mergeClues(end, returned && sliceFrom([returned], startDistance.remote));
  if (start === undefined) return rejection;
  const name = run.name(start.server);
  if (applied === undefined) {
    const last = run.ofServer(start.server).at(-1)!;
    const facts = [
      `${name} got index ${start.index} for it from Start, but has not received that index`,
    ];
    // A handler that is still blocked may not have noticed that its server lost leadership.
    const handler = rpc.answer ? sliceFrom([rpc.answer], startDistance.remote) : end;
    return mergeClues(
      { facts },
      handler,
      sliceFromSkips(run, recentRecords(run, last), ["apply()"]),
    );
  }
  const which = isEqual(applied.message.Command, start.message) ? "it" : "another command";
  const after = formatDuration(Math.max(0, applied.atMs - start.atMs));
  const text = `${name} received ${which} at index ${start.index}, ${after} after Start`;
  const decisions = run
    .pathFrom(applied)
    .filter((record) => record.kind === "test" && !/state|snapshot|kill/i.test(record.text));
  return mergeClues(
    { shown: [{ record: applied, text }] },
    rejection,
    sliceFrom(decisions.slice(-3).toReversed(), startDistance.related),
  );
}
