import type { Explanation, ShownEvent } from "../failure/explanation.ts";
import type { Failure } from "../failure/run-failure.ts";
import { formatSeconds } from "../failure/wording.ts";
import type { Omission } from "../sim/seed.ts";
import type { TraceEntry } from "../sim/trace.ts";
import { requestText } from "./activity.ts";
import { type Draft, type Observation, type Suspect, stepsIn, textOf } from "./draft.ts";
import { omissionOf } from "./experiments.ts";
import { TraceHistory } from "./history.ts";
import { explainStall } from "./liveness/explain-stall.ts";
import { stepAt } from "./texts.ts";
import { explainViolation } from "./violations/explain-violation.ts";

/**
 * Repeats the failed run without one of its steps. Returns whether it fails, in any way, by the
 * time of the failure; undefined if that would take too many events.
 */
export type Experiment = (without: Omission) => Promise<boolean | undefined>;

const maxExperiments = 12;
const maxSteps = 12;

/**
 * Describes what a trace at level `trace` shows about a failure. Returns undefined if it shows no
 * more than the failure itself.
 */
export function explain(failure: Failure, entries: readonly TraceEntry[]): Explanation | undefined {
  const history = new TraceHistory(entries);
  if (isStall(failure)) return explainProgress(failure, history, false);
  const draft = explainViolation(failure, history);
  return draft && assemble(draft, [...draft.suspects.slice(0, 1), ...draft.observations], history);
}

/** Like `explain`, but tests the suspects, and adds the events whose code `next:` should show. */
export async function explainByExperiments(
  failure: Failure,
  entries: readonly TraceEntry[],
  experiment: Experiment,
): Promise<Explanation | undefined> {
  const history = new TraceHistory(entries);
  if (isStall(failure)) return explainProgress(failure, history, true);
  const draft = explainViolation(failure, history);
  if (draft === undefined) return undefined;
  const { suspects, observations, decisions = [] } = draft;
  for (const suspect of suspects.slice(0, maxExperiments)) {
    const omission = omissionOf(history, suspect);
    if (omission === undefined) continue;
    // No run fails without its failing event, so omitting that one would show nothing.
    const isFailing = (suspect.request?.arrival ?? suspect).atMs >= failure.atMs;
    const stillFails = isFailing ? undefined : await experiment(omission.without);
    if (stillFails) continue;
    const steps = [...requestOf(history, suspect), ...decisions];
    if (stillFails === undefined)
      return assemble(draft, [suspect, ...observations], history, steps);
    const until = formatSeconds(failure.atMs);
    const replay = `a replay without ${omission.text} had no failure up to ${until}`;
    return assemble(draft, [{ ...suspect, isCause: true }, replay], history, steps);
  }
  return assemble(draft, observations, history, decisions);
}

function isStall({ aspect, symptom }: Failure): boolean {
  return aspect === "progress" || symptom?.kind === "obstructedWait";
}

function explainProgress(failure: Failure, history: TraceHistory, withDecisions: boolean) {
  const found = explainStall(history, failure.symptom?.kind);
  if (found === undefined) return undefined;
  const { sentence, facts = [], steps = [], decisions = [], stalled } = found;
  // Each event is shown once. A fact says the most about it.
  const all = [...stepsIn(facts), ...steps, ...(withDecisions ? decisions : [])];
  const distinct = all.filter((step) => all.find(({ event }) => event === step.event) === step);
  const shown = finishSteps(distinct, history);
  return { sentence, facts: facts.map(textOf), steps: shown, ...(stalled && { stalled }) };
}

function assemble(
  { violation, remarks, facts, steps }: Draft,
  found: readonly Observation[],
  history: TraceHistory,
  moreSteps: readonly ShownEvent[] = [],
): Explanation {
  return {
    // The message of an exception may already end with a full stop.
    sentence: violation.replace(/\.?$/, "."),
    facts: [...new Set([...remarks, ...found.map(textOf), ...facts])],
    steps: finishSteps([...stepsIn(found), ...moreSteps, ...steps], history),
  };
}

/** Returns the sending of the request that a suspect received, or whose reply it received. */
function requestOf(history: TraceHistory, suspect: Suspect): readonly ShownEvent[] {
  const packet = history.packetOf(suspect);
  const sent = packet && history.callOf(packet)?.sent;
  if (sent === undefined || sent.event === suspect.event) return [];
  return [stepAt(sent, `sent ${requestText(sent)} to S${sent.detail.peer}`)];
}

/** Sorts the steps, keeps the cause and the most recent ones, and adds the senders of messages. */
function finishSteps(steps: readonly ShownEvent[], history: TraceHistory): readonly ShownEvent[] {
  const isFirst = (step: ShownEvent, i: number) =>
    steps.findIndex(({ event, text }) => event === step.event && text === step.text) === i;
  return steps
    .filter(isFirst)
    .toSorted((a, b) => a.event - b.event)
    .filter(({ isCause }, i, { length }) => isCause || length <= maxSteps || i > length - maxSteps)
    .map(({ event, atMs, server, text, action, isCause }) => {
      // In the diagram, an arrow at a sending server would be mistaken for its own request.
      const hasArrow = server !== undefined && action?.kind !== "send";
      const arrival = hasArrow ? history.packetOf({ event, server }) : undefined;
      return {
        event,
        atMs,
        ...(server !== undefined && { server }),
        text,
        ...(action && { action }),
        ...(isCause && { isCause }),
        ...(arrival && { from: arrival.detail.peer }),
      };
    });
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
