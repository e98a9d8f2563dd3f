// Finds the records, and so the lines, of the events that the checks have chosen from the trace.

import { isSameServer, outermostOf, type RecordedRun } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import type { ServerLabel } from "@raft-stress/go-output";
import { explainingSteps, type ShownEvent, type Symptom, symptomOf } from "@raft-stress/results";
import type { LayoutPart } from "@raft-stress/timeline";
import { literalOf } from "../describe/steps.ts";
import { absence } from "../run/tally.ts";
import { indexOf, isEqual } from "../run/values.ts";
import { fieldNamesOf, lastChange, lastLowering, sinceBoot, writesTo } from "../run/writes.ts";
import {
  type Clues,
  fieldNamesIn,
  mergeClues,
  type RunEvidence,
  show,
  showDeciding,
} from "./clues.ts";

/**
 * The state that the message of each violation reveals. A lab's trace has no states, and the
 * message may be sent long after the state became wrong.
 */
const revealedParts: Partial<Record<Symptom["kind"], LayoutPart>> = {
  commitRule: "commitIndex",
  durableQuorum: "commitIndex",
  monotoneCommit: "commitIndex",
  commitBeforeApply: "lastApplied",
  electionSafety: "role",
  electionQuorum: "role",
  logMatching: "log",
  logTerms: "log",
  stateMachineSafety: "log",
  oneVote: "votedFor",
  monotoneTerm: "currentTerm",
  applyOrder: "lastApplied",
};

const maxTracedSteps = 5;

/** Returns the label of a server in the cluster whose trace was recorded. */
export function labelOf(
  { run, entries }: RunEvidence,
  me: number | undefined,
): ServerLabel | undefined {
  const { detail } = entries.find((entry) => entry.detail?.kind === "request") ?? {};
  const call = detail?.kind === "request" && run.all("call").find((it) => it.call === detail.call);
  const member = call ? call.server : run.hasGroups ? null : run.all("boot")[0]?.server;
  return member && me !== undefined ? { ...member, me, isKilled: false } : undefined;
}

/**
 * Shows the steps that came from the trace, and the decision behind the last one. No condition
 * explains a value that `isUnsaved`.
 */
export function traceClues(evidence: RunEvidence, isUnsaved = false): Clues {
  const { run, failure, layout } = evidence;
  const symptom = symptomOf(failure);
  const all = explainingSteps(evidence.failure);
  // Of several similar steps, only the last is kept.
  const kindOf = ({ text }: ShownEvent) => (symptom ? text : text.replace(/^S\d+/, ""));
  const isLast = (step: ShownEvent) => all.findLast((it) => kindOf(it) === kindOf(step)) === step;
  const clues = mergeClues(
    ...all
      .filter(isLast)
      .slice(-maxTracedSteps)
      .map((step) => withRecord(evidence, step)),
  );
  const last = clues.shown?.at(-1)?.record;
  const part = symptom && revealedParts[symptom.kind];
  const write = last && part && lastChange(sinceBoot(run, last).filter(writesTo(part, layout)));
  const lastOf = (kind: string) => clues.shown?.findLast((it) => it.record.kind === kind)?.record;
  const [call, answer] = [lastOf("call"), lastOf("answer")];
  // In a stall, either the request or its refusal is wrong.
  const literal = !symptom && call?.kind === "call" ? literalOf(run, call) : undefined;
  // The code that handled a reply after a wait for the lock says more than the next request.
  const hasLateDecision = clues.shown?.some(({ isDeciding }) => isDeciding);
  const decided = isUnsaved ? undefined : (answer ?? (literal ? undefined : last));
  const decision = write ?? (decided && run.conditionBefore(decided));
  return mergeClues(
    showDeciding(decision),
    hasLateDecision ? show(literal) : showDeciding(literal),
    symptom && restartAmong(evidence, all),
    clues,
  );
}

/** What a server lacks after a restart was either not saved or not loaded. */
function restartAmong(evidence: RunEvidence, steps: readonly ShownEvent[]): Clues {
  const { run, layout } = evidence;
  const server = labelOf(evidence, steps.at(-1)?.server);
  const boot = server && run.last(server, "boot");
  if (!boot || boot.event <= steps[0]!.event) return {};
  const isSaveOrTerm = (it: ExecutionRecord) =>
    it.kind === "save" || writesTo("currentTerm", layout)(it);
  const last = run.records.findLast((it) => isBefore(boot)(it) && isSaveOrTerm(it));
  return mergeClues(showDeciding(last), showDeciding(boot));
}

const isBefore = (later: ExecutionRecord) => (record: ExecutionRecord) =>
  record.position < later.position && isSameServer(record.server, later.server);

function withRecord(evidence: RunEvidence, step: ShownEvent): Clues {
  const { run, entries } = evidence;
  const { event, server, text } = step;
  const { detail } = entries.findLast((it) => it.event === event && it.server === server) ?? {};
  const label = labelOf(evidence, server);
  const id = detail && "call" in detail ? detail.call : undefined;
  const rpc = run.rpcOf(run.all("call").find(({ call }) => call === id));
  if (rpc && detail?.kind === "request") return show(rpc.call, { text });
  if (rpc?.answer && (detail?.kind === "answer" || detail?.kind === "arrival")) {
    const fields = fieldNamesIn(rpc.answer.message, (_, value) => typeof value === "boolean");
    return show(rpc.answer, { fields, text });
  }
  if (rpc?.return && detail?.kind === "reply") {
    const tests = run.pathFrom(rpc.return).filter(({ kind }) => kind === "test");
    const decision = outermostOf(tests.toReversed());
    // A goroutine that waits for a lock handles its reply in a later event.
    if (decision?.event === event) return show(decision, { text });
    return mergeClues(show(rpc.return, { text }), showDeciding(decision));
  }
  const isApplied = (it: ExecutionRecord) => it.kind === "apply" && it.event < event;
  const isDelivery = label && detail?.kind === "apply" && !detail.isKilled;
  const applied = isDelivery ? run.ofServer(label).findLast(isApplied) : undefined;
  if (applied?.kind === "apply") return showDelivery(run, applied, text);
  return { steps: [{ ...step, ...(label && run.hasGroups && { group: label.group }) }] };
}

/** Shows the statement that sent an ApplyMsg. */
export function showDelivery(
  run: RecordedRun,
  applied: ExecutionRecord<"apply">,
  text?: string,
): Clues {
  const offer = run
    .all("offer")
    .findLast(
      (it) =>
        isBefore(applied)(it) &&
        indexOf(it) === indexOf(applied) &&
        isEqual(it.message.SnapshotIndex, applied.message.SnapshotIndex),
    );
  const hasWaited = offer && applied.atMs > offer.atMs + 1;
  const description = hasWaited ? text?.replace(/delivered|applied/, "began to deliver") : text;
  return show(offer ?? applied, description ? { text: description } : {});
}

/** Shows the assignments to these parts of a server's state since its last save. */
export function unsavedState(
  evidence: RunEvidence,
  me: number | undefined,
  parts: readonly LayoutPart[],
): Clues {
  const { run, layout } = evidence;
  const server = labelOf(evidence, me) ?? null;
  const from = server && run.last(server, "save", "boot");
  if (!from) return {};
  const since = run.ofServer(server).filter(({ position }) => position > from.position);
  const changes = parts
    .flatMap((part) => since.filter(writesTo(part, layout)))
    .filter((record) => run.triggerOf(record)?.kind !== "boot");
  const writes = [...new Map(changes.map((it) => [fieldNamesOf(it).at(-1), it])).values()];
  const saves = absence(run, "save", { from }, (it) => isSameServer(it.server, server));
  if (writes.length === 0 || saves === undefined) return {};
  return mergeClues({ kind: "unsaved", writes, saves }, ...writes.map(showDeciding));
}

/**
 * Finds the last assignment that lowered the term of a server in the failure. No message need show
 * it, and it can lead to the violation of any invariant, or to a stall.
 */
export function loweredTerm(evidence: RunEvidence): Clues {
  const { run, layout } = evidence;
  for (const me of new Set(
    explainingSteps(evidence.failure).flatMap(({ server }) => server ?? []),
  )) {
    const last = run.ofServer(labelOf(evidence, me) ?? null).at(-1);
    // An entry of the log, or a reply that is kept, may have a field named Term too.
    const writes = (last?.server ? sinceBoot(run, last) : [])
      .filter(writesTo("currentTerm", layout))
      .filter((it) => fieldNamesOf(it).length === 1 && it.indices.length === 0);
    const lowering = lastLowering(writes);
    if (lowering && run.triggerOf(lowering.after)?.kind !== "boot")
      return mergeClues(
        { kind: "lowered", ...lowering },
        show(lowering.after, { breaksRule: true }),
      );
  }
  return {};
}
