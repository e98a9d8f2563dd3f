// Describes a violated invariant: what happened, at which lines, and whose code is at fault.
import { basename } from "node:path";
import type { InvariantViolation } from "@raft-stress/harness/invariants";
import type { RaftEvent } from "../../raft/event.ts";
import type { ClusterFailure } from "../failure.ts";
import { blame, type Context, lossIn, separateClusters } from "./blame.ts";
import { framesOf, functionOf, shownFrames } from "./sites.ts";
import { isTermWrite, isVoteWrite } from "./translation.ts";

/** A restart that contradicts no message has found a vote that was saved only in part. */
export function isTornVote({ details }: InvariantViolation): boolean {
  return details.symptom?.kind === "stableStorage" && details.evidence.length === 1;
}

export function failureOf(violation: InvariantViolation, context: Context): ClusterFailure {
  const { details, message } = violation;
  const { byNumber, number } = context;
  const reason = message.slice(`${details.property}: `.length);
  const { event, report } = byNumber.get(number)!;
  const isTorn = isTornVote(violation);
  const lead = isTorn ? lastVoteWrite(event.server, context) : lastRoleChange(event, context);
  const { component, culprit, within, storageOf, facts, sites } =
    separateClusters(violation, context) ??
    blame(violation, context, isTorn && lead ? byNumber.get(lead.event)!.report : report);
  const detail = within ?? (event.type === "started" ? lossIn(violation).part : undefined);
  // Neither has a line number, so that an accepted failure survives an upgrade of the library.
  const id = { ...details.id, component: detail ? `${component} (${detail})` : component };
  const cause = `${details.cause} ${culprit}${detail ? ` (${detail})` : ""}`;
  const writes = storageOf === undefined ? racingWrites(violation, context) : [];
  const shown = [...writes, ...details.evidence, ...(lead ? [lead] : [])]
    .filter(
      (step, at, all) =>
        all.findIndex(({ event }) => event === step.event) === at ||
        (writes.length === 0 && step !== lead),
    )
    .sort((a, b) => a.event - b.event);
  const steps = shown.map((step) => {
    const [frame] = shownFrames(byNumber.get(step.event)?.report, context.library);
    // Only a Raft in TypeScript has that method.
    const text = step.text.replace(" (inspect())", "");
    return { ...step, text, ...(frame && { place: `${basename(frame.file)}:${frame.line}` }) };
  });
  return {
    ...details,
    kind: "violation",
    id,
    cause,
    headline: cause,
    reason,
    event: number,
    atMs: report.atMs,
    explanation: { sentence: reason, facts, steps },
    sites,
    suspectDisks: storageOf === undefined ? [] : [{ server: storageOf, sinceMs: 0 }],
  };
}

function lastVoteWrite(server: number, { byNumber }: Context) {
  const found = [...byNumber].findLast(
    ([, { report }]) => report.server === server && isVoteWrite(report),
  );
  const text = `S${server} persisted part of a vote`;
  return found && { event: found[0], atMs: found[1].report.atMs, server, text };
}

function lastRoleChange({ type, server }: RaftEvent, { byNumber }: Context) {
  if (type === "started") return undefined;
  for (const [number, { event, report }] of [...byNumber].reverse()) {
    if (event.server !== server) continue;
    if (event.type === "started") break;
    if (event.type !== "role") continue;
    const text = `S${server} is ${event.role} in term ${event.term}`;
    return { event: number, atMs: report.atMs, server, text };
  }
  return undefined;
}

/**
 * If a term has gone back in memory or on disk, returns the write of the higher term and the one
 * that has replaced it.
 */
function racingWrites(violation: InvariantViolation, { byNumber, number }: Context) {
  const { server } = byNumber.get(number)!.event;
  const isOnDisk = lossIn(violation).part === "lost term";
  if (!isOnDisk && violation.details.symptom?.kind !== "monotoneTerm") return [];
  const own = [...byNumber].filter(([at, it]) => it.event.server === server && at <= number);
  const start = own.findLastIndex(([at, { event }]) => event.type === "started" && at < number);
  const writes = own
    .slice(start + 1)
    .filter(([, { event, report }]) => (isOnDisk ? isTermWrite(report) : event.type === "role"))
    .map(([event, { report }]) => ({ event, report, term: report.values[1]! }));
  const last = writes.at(-1);
  const highest = Math.max(...writes.map(({ term }) => term));
  if (last === undefined || last.term === highest) return [];
  return [writes.find(({ term }) => term === highest)!, last].map(({ event, report, term }) => {
    // The callers show that the writes come from different goroutines.
    const calls = framesOf(report).slice(0, 2).map(functionOf).join(" from ");
    const verb = isOnDisk ? `persisted term ${term}` : `set its term to ${term}`;
    const text = `S${server} ${verb}${calls && ` in ${calls}`}`;
    return { event, atMs: report.atMs, server, text };
  });
}
