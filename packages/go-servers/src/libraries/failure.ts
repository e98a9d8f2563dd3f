// Describes a violated invariant: what happened, at which lines, and whose code is at fault.

import { type InvariantViolation, violatedInvariant } from "@raft-stress/checks/invariants";
import type { RaftEvent } from "@raft-stress/go/raft";
import { functionOf, qualifiedLineOf } from "@raft-stress/go-output";
import { type RunFailure, runFailure, withFindings } from "@raft-stress/results";
import type { FailureHints } from "../failure.ts";
import { type BlameContext, blame, blameSeparateBootstrap, restartOf } from "./blame.ts";
import { framesOf, shownFrames } from "./sites.ts";
import { isTermWrite, isVoteWrite } from "./translation.ts";

/** Whether a restart found a partly persisted vote that contradicts no sent message. */
export function isTornVote({ details }: InvariantViolation): boolean {
  return details.symptom?.kind === "stableStorage" && details.evidence.length === 1;
}

export function failureOf(
  violation: InvariantViolation,
  context: BlameContext,
): RunFailure & FailureHints {
  const { details, message } = violation;
  const { byNumber, eventNumber } = context;
  const reason = message.slice(`${details.property}: `.length);
  const { event, report } = byNumber.get(eventNumber)!;
  const isTorn = isTornVote(violation);
  const precedingStep = isTorn
    ? lastVoteWrite(event.server, context)
    : lastRoleChange(event, context);
  const { component, culprit, functionName, faultyStorageServer, facts, sites } =
    blameSeparateBootstrap(violation, context) ??
    blame(
      violation,
      context,
      isTorn && precedingStep ? byNumber.get(precedingStep.event)!.report : report,
    );
  // Different code persists each part of the state, so accepting one loss must not accept others.
  const lost = restartOf(violation, context) && details.symptom?.lost;
  const detail = functionName ?? (lost && `lost ${lost}`);
  // The id and cause have no line number, so an accepted failure survives a library upgrade.
  const id = { ...details.id, component: detail ? `${component} (${detail})` : component };
  const cause = `${details.cause} ${culprit}${detail ? ` (${detail})` : ""}`;
  const writes = faultyStorageServer === undefined ? racingWrites(violation, context) : [];
  const shown = [...writes, ...details.evidence, ...(precedingStep ? [precedingStep] : [])]
    .filter(
      (step, at, all) =>
        all.findIndex(({ event }) => event === step.event) === at ||
        (writes.length === 0 && step !== precedingStep),
    )
    .sort((a, b) => a.event - b.event);
  const steps = shown.map((step) => {
    const [frame] = shownFrames(byNumber.get(step.event)?.report, context.library);
    return { ...step, ...(frame && { place: qualifiedLineOf(frame) }) };
  });
  const failure = runFailure(
    { ...violatedInvariant(details, reason, "go"), id, cause, headline: cause, sites },
    { event: eventNumber, atMs: report.atMs, server: details.server },
  );
  return {
    ...withFindings(failure, { explanation: { sentence: reason, facts, steps } }),
    suspectDisks:
      faultyStorageServer === undefined ? [] : [{ server: faultyStorageServer, sinceMs: 0 }],
  };
}

function lastVoteWrite(server: number, { byNumber }: BlameContext) {
  const found = [...byNumber].findLast(
    ([, { report }]) => report.server === server && isVoteWrite(report),
  );
  const text = `S${server} persisted part of a vote`;
  return found && { event: found[0], atMs: found[1].report.atMs, server, text };
}

function lastRoleChange({ type, server }: RaftEvent, { byNumber }: BlameContext) {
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
function racingWrites(violation: InvariantViolation, { byNumber, eventNumber }: BlameContext) {
  const { server } = byNumber.get(eventNumber)!.event;
  const isOnDisk = violation.details.symptom?.lost === "term";
  if (!isOnDisk && violation.details.symptom?.kind !== "monotoneTerm") return [];
  const serverEvents = [...byNumber].filter(
    ([at, it]) => it.event.server === server && at <= eventNumber,
  );
  const start = serverEvents.findLastIndex(
    ([at, { event }]) => event.type === "started" && at < eventNumber,
  );
  const writes = serverEvents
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
