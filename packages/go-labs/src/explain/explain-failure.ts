// Explains the failure of a lab from its trace, records and stacks. The category of the failure
// determines which rules choose its events.
import { isDeepStrictEqual } from "node:util";
import type { RunEnd } from "@raft-stress/engine/run/runner";
import { crashIn, goroutinesOf } from "@raft-stress/go/diagnose";
import {
  categorize,
  type FailureCategory,
  frameOf,
  groupOf,
  isSameServer,
  isStall,
  RecordedRun,
  withExplanation,
} from "@raft-stress/go/explain";
import { type ExecutionRecord, parseRecords } from "@raft-stress/go/recorder";
import {
  hangOf,
  invariantOf,
  isHang,
  isViolation,
  leadAt,
  type RunFailure,
  type ShownEvent,
  symptomOf,
  type TimedVerdict,
  type WrongDelivery,
} from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import type { LabFindings } from "../findings.ts";
import { factsOf } from "./describe/findings.ts";
import { stepOf } from "./describe/steps.ts";
import { cluesFor } from "./rules/by-category.ts";
import { type Clues, mergeClues, type RunEvidence } from "./rules/clues.ts";
import { heldLock } from "./rules/held-lock.ts";
import { explainMessages } from "./rules/messages.ts";
import { labelOf } from "./rules/raft.ts";
import { erasedSnapshot, hasNothingToApply } from "./rules/snapshots.ts";

/**
 * Adds an explanation to a failed verdict. `run` may lack execution records. `output` is the run's
 * full output. For a failure with a `hang`, the records and the trace are those of its beginning.
 */
export function explainFailure(
  verdict: TimedVerdict,
  run: Pick<RunEnd, "stacks" | "virtualMs" | "startMs"> &
    Pick<LabFindings, "recordBytes" | "entries" | "unreadable" | "layout" | "endpoints">,
  output: string,
): TimedVerdict {
  const result = explainMessages(verdict, run.entries ?? [], !run.unreadable?.length);
  const { failure } = result;
  if (failure === undefined || failure.kind === "race") return result;
  const processes = goroutinesOf(run.stacks ?? output);
  const labels = processes.flat().flatMap(({ server }) => (server ? [server] : []));
  // A run continues briefly after a violation, so ignore the later records.
  const last = invariantOf(failure)?.evidence.at(-1)?.event;
  const all = parseRecords(run.recordBytes).filter(({ event }) => !last || event < last);
  const crash = crashIn(output, failure.kind === "panic");
  const crashed =
    crash && all.findLast((it) => it.process === crash[0] && it.goroutine === crash[1].id)?.server;
  // What a killed server does has no effects, unless it crashes the program.
  const records = all.filter(
    ({ server }) => !server?.isKilled || isDeepStrictEqual(server, crashed),
  );
  const endMs = run.entries?.at(-1)?.atMs ?? (isHang(failure) ? run.virtualMs : 0);
  const evidence = {
    failure,
    run: new RecordedRun(records, labels, endMs, hangOf(failure)?.sinceMs),
    stacksAtMs: hangOf(failure) && 1000 * verdict.seconds,
    entries: run.entries ?? [],
    layout: run.layout,
    endpoints: run.endpoints,
    crash,
    processes,
    startMs: run.startMs,
  };
  const known = hasNothingToApply(evidence) ? { ...evidence, failure: verdict.failure! } : evidence;
  return { ...result, failure: addExplanation(known, categorize(failure, output), output) };
}

function addExplanation(
  evidence: RunEvidence,
  category: FailureCategory,
  output: string,
): RunFailure {
  const { run, failure } = evidence;
  const observed = cluesFor(category, evidence);
  const traced = observed.isBlocked ? undefined : failure.findings.explanation;
  const label = traced || isViolation(failure) ? labelOf(evidence, 0) : undefined;
  run.namedGroup = label && groupOf(label);
  const isInvolved = ({ server }: ExecutionRecord) =>
    observed.shown?.some(({ record }) => isSameServer(record.server, server)) ?? false;
  const clues = mergeClues(erasedSnapshot(run, isInvolved), observed);
  const { findings = [], told } = clues;
  const { steps, deciding } = stepsOf(run, clues);
  const leads = [...deciding.map((step) => leadAt("dependence", step)), ...(told?.leads ?? [])];
  // Locks are held all the time, which explains nothing about a wrong result.
  const mayBeBlocked = isStall(category) || (failure.kind === "failed" && !told);
  const lock = mayBeBlocked ? heldLock(evidence, findings) : undefined;
  const facts = [...(lock ? [lock] : []), ...findings].flatMap((it) => factsOf(run, it));
  const group = label && run.hasGroups ? groupOf(label) : undefined;
  const isRejected = failure.context.plan && failure.kind === "failed";
  const isOutOfOrder = symptomOf(failure)?.kind === "applyOrder";
  const sinceMs = isOutOfOrder ? 0 : isRejected ? run.endMs - 1000 : Infinity;
  const delivery = deliveryOf(observed, sinceMs);
  const chosen = { facts, steps, leads, story: told?.story, traced, group, delivery };
  return withExplanation(failure, category, output, chosen);
}

/**
 * If an ApplyMsg is wrong, the receiver is not at fault, so a debugger stops where Raft sent it.
 */
function deliveryOf({ shown = [] }: Clues, sinceMs: number): WrongDelivery | undefined {
  const record = shown.at(-1)?.record;
  const frame = record?.kind === "offer" && record.atMs > sinceMs && frameOf(record);
  return frame ? { event: record.event, goroutine: record.goroutine, ...frame } : undefined;
}

/** Returns the steps of the clues in chronological order, and those that `next:` begins with. */
function stepsOf(run: RecordedRun, { shown = [], steps = [], told }: Clues) {
  const ofStory = new Set(told?.steps.map(({ order }) => order));
  // Several rules may choose one record.
  const recorded = [...groupBy(shown, ({ record }) => record)].map(([record, all]) => {
    const { fields = [], text, breaksRule } = all.find((it) => it.breaksRule) ?? all.at(-1)!;
    const step = { ...stepOf(run, record, fields, text), ...(breaksRule && { breaksRule }) };
    return { step, position: record.position, isDeciding: all.some((it) => it.isDeciding) };
  });
  const traced = steps.map((step) => ({
    step,
    position: run.records.find(({ event }) => event >= step.event)?.position ?? Infinity,
  }));
  // A message's record precedes its trace event.
  const rows = [...traced, ...recorded.filter(({ position }) => !ofStory.has(position))].sort(
    (a, b) => a.step.atMs - b.step.atMs || a.position - b.position,
  );
  return {
    steps: rows.map(
      ({ step, position }): ShownEvent =>
        ofStory.size > 0 && position < Infinity ? { ...step, order: position } : step,
    ),
    deciding: recorded.flatMap(({ step, isDeciding }) => (isDeciding ? step : [])),
  };
}
