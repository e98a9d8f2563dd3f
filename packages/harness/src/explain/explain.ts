import type { Explanation, ShownEvent } from "../failure/explanation.ts";
import type { Failure } from "../failure/run-failure.ts";
import { formatSeconds } from "../failure/wording.ts";
import type { Omission } from "../sim/seed.ts";
import type { TraceEntry } from "../sim/trace.ts";
import { packetText, requestText } from "./activity.ts";
import { isClue, isSuperseded, withCaveat } from "./clues.ts";
import { type Draft, type Observation, type Suspect, stepsIn, textOf } from "./draft.ts";
import { omissionOf } from "./experiments.ts";
import { TraceHistory } from "./history.ts";
import { lastWrites } from "./last-writes.ts";
import { explainStall } from "./liveness/explain-stall.ts";
import { stepAt } from "./texts.ts";
import type { WriteLog } from "./variables.ts";
import { explainViolation } from "./violations/explain-violation.ts";

/**
 * Repeats the failed run without one of its steps. Returns whether it fails, in any way, by the
 * time of the failure; undefined if that would take too many events.
 */
export type Experiment = (without: Omission) => Promise<boolean | undefined>;

/**
 * Derives from a trace at level `trace` why the run failed. Returns undefined if the trace shows no
 * more than the failure itself. An event is marked as the cause only after an experiment.
 * `continuation` is the trace of the same run continued past the failure. `watch` repeats the run
 * to record the variables of a user's Raft.
 */
export async function explainByExperiments(
  failure: Failure,
  entries: readonly TraceEntry[],
  experiment: Experiment,
  continuation?: readonly TraceEntry[],
  watch?: (servers: number) => Promise<WriteLog>,
): Promise<Explanation | undefined> {
  const history = new TraceHistory(entries);
  if (isStall(failure))
    return explainProgressFailure(failure, history, await watch?.(history.servers));
  const draft = explainViolation(failure, history, continuation && new TraceHistory(continuation));
  if (draft === undefined) return undefined;
  let untried: Suspect | undefined;
  for (const suspect of draft.suspects.slice(0, maxExperiments)) {
    const omission = omissionOf(history, suspect);
    if (omission === undefined) continue;
    // No run fails without its failing event, so omitting that one would show nothing.
    const isFailing = (suspect.request?.arrival ?? suspect).atMs >= failure.atMs;
    const stillFails = isFailing ? undefined : await experiment(omission.without);
    if (stillFails === undefined) {
      untried = suspect;
      break;
    }
    const proof = proofText(failure, omission.text);
    if (!stillFails) return withSenders(withCause(draft, suspect, proof, history), history);
  }
  const writes = draft.suspectValues?.length ? await watch?.(history.servers) : undefined;
  const observations: Observation[] = [];
  const untested: Observation[] = [];
  for (const fact of draft.observations) {
    if (!isClue(fact)) observations.push(fact);
    else if (!isSuperseded(fact, writes)) {
      const { reply } = fact.call;
      const stillFails = await experiment({ reply: reply!.detail.call });
      const without = `${packetText(history, reply!)} (#${reply!.event})`;
      if (stillFails === undefined) untested.push(fact);
      else if (!stillFails) observations.push(fact, proofText(failure, without));
    }
  }
  const allObservations = [...observations, ...withCaveat(untested, writes)];
  return withoutCause({ ...draft, observations: allObservations }, untried, history, writes);
}

function isStall({ aspect, symptom }: Failure): boolean {
  return aspect === "progress" || symptom?.kind === "obstructedWait";
}

function explainProgressFailure(failure: Failure, history: TraceHistory, writes?: WriteLog) {
  const explanation = explainStall(history, failure.symptom?.kind, writes);
  return (
    explanation &&
    withSenders({ ...explanation, steps: explanation.steps.map(toShownEvent) }, history)
  );
}

const maxExperiments = 12;

/** Like `explainByExperiments`, but only states what the trace shows, and names no cause. */
export function explain(failure: Failure, entries: readonly TraceEntry[]): Explanation | undefined {
  const history = new TraceHistory(entries);
  if (isStall(failure)) return explainProgressFailure(failure, history);
  const draft = explainViolation(failure, history);
  if (draft === undefined) return undefined;
  const observations = withCaveat(draft.observations, undefined);
  return withoutCause({ ...draft, observations }, draft.suspects[0], history);
}

/**
 * Builds the explanation when no cause was proved. `untried` is the most likely suspect that no
 * experiment has ruled out.
 */
function withoutCause(
  draft: Draft,
  untried: Suspect | undefined,
  history: TraceHistory,
  writes?: WriteLog,
): Explanation {
  const { violation, remarks, observations, suspectValues = [], facts, steps } = draft;
  const seen: readonly Observation[] = untried ? [untried] : [];
  const written = lastWrites(history, writes, suspectValues);
  const isSuspect = (fact: Observation) =>
    (draft.suspects as readonly Observation[]).includes(fact);
  // Order by usefulness: events that are wrong in themselves, then writes, then lists of values.
  const found = [
    ...seen,
    ...observations.filter(isSuspect),
    ...stepsIn(written),
    ...observations.filter((fact) => !isSuspect(fact)),
    ...written.filter((fact) => typeof fact === "string"),
  ];
  const explanation = {
    sentence: withFullStop(violation),
    facts: [...new Set([...remarks, ...found.map(textOf), ...facts])],
    steps: sortSteps([...stepsIn(found), ...steps]),
  };
  return withSenders(explanation, history);
}

/** The message of an exception may already end with a full stop. */
function withFullStop(text: string): string {
  return text.replace(/\.?$/, ".");
}

/** The replay may still fail later. */
function proofText({ atMs }: Failure, without: string): string {
  return `a replay without ${without} had no failure up to ${formatSeconds(atMs)}`;
}

function withCause(
  { violation, remarks, facts, steps }: Draft,
  cause: Suspect,
  proof: string,
  history: TraceHistory,
): Explanation {
  return {
    sentence: withFullStop(violation),
    facts: [...remarks, cause.text, proof, ...facts],
    steps: sortSteps([...causeSteps(history, cause), ...steps]),
  };
}

function causeSteps(history: TraceHistory, cause: Suspect): readonly ShownEvent[] {
  const step: ShownEvent = { ...cause, isCause: true };
  const packet = history.packetOf(cause);
  const sent = packet && history.callOf(packet)?.sent;
  if (sent === undefined || sent.event === cause.event) return [step];
  return [stepAt(sent, `sent ${requestText(sent)} to S${sent.detail.peer}`), step];
}

const maxSteps = 12;

/**
 * Sorts steps by event, with the cause first within its event. Keeps only the most recent steps and
 * the cause.
 */
function sortSteps(steps: readonly ShownEvent[]): readonly ShownEvent[] {
  const isFirst = (step: ShownEvent, i: number) =>
    steps.findIndex(({ event, text }) => event === step.event && text === step.text) === i;
  const sorted = steps
    .filter(isFirst)
    .map(toShownEvent)
    .toSorted(
      (a, b) => a.event - b.event || Number(b.isCause ?? false) - Number(a.isCause ?? false),
    );
  return sorted.length <= maxSteps
    ? sorted
    : sorted.filter((step, position) => step.isCause || position >= sorted.length - maxSteps + 1);
}

/** Drops the extra fields of a suspect, such as its request. */
function toShownEvent({ event, atMs, server, text, action, isCause }: ShownEvent): ShownEvent {
  return {
    event,
    atMs,
    ...(server !== undefined && { server }),
    text,
    ...(action && { action }),
    ...(isCause && { isCause }),
  };
}

/** Annotates each step with the sender of the message that its event delivered. */
function withSenders(explanation: Explanation, history: TraceHistory): Explanation {
  const steps = explanation.steps.map((step) => {
    const { event, server } = step;
    // In the diagram, an arrow at a sending server would be mistaken for its own request.
    const isSending = step.action?.kind === "send";
    const arrival =
      server === undefined || isSending ? undefined : history.packetOf({ event, server });
    return arrival === undefined ? step : { ...step, from: arrival.detail.peer };
  });
  return { ...explanation, steps };
}

/** Formats an explanation as lines of a log. */
export function explanationLines({ sentence, facts, steps }: Explanation): readonly string[] {
  return [
    `why: ${sentence}`,
    ...facts.map((fact) => `  ${fact}`),
    ...steps.map(({ event, atMs, text, place, caller, isCause }) => {
      const where = place === undefined ? "" : `  ${place}${caller ? `, from ${caller}` : ""}`;
      const number = event > 0 ? `#${event}  ` : "";
      return `  ${number}${formatSeconds(atMs)}  ${text}${where}${isCause ? "  <- cause" : ""}`;
    }),
  ];
}
