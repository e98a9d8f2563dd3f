import type { Failure } from "../run-types.ts";
import type { Omission } from "../sim/seed.ts";
import type { TraceEntry } from "../sim/trace.ts";
import type { Draft, Suspect } from "./draft.ts";
import { omissionOf } from "./experiments.ts";
import type { Explanation, Step } from "./explanation.ts";
import { History } from "./history.ts";
import { explainStandstill } from "./liveness/explain-standstill.ts";
import { requestText } from "./occasion.ts";
import { seconds } from "./texts.ts";
import { explainViolation } from "./violations/explain-violation.ts";

/**
 * Repeats the failed run without one of its steps, up to the time of the failure. Returns whether
 * it still fails for the same cause; undefined if that would take too many events.
 */
export type Experiment = (without: Omission) => Promise<boolean | undefined>;

/**
 * Derives from a trace at level `trace` why the run failed. Returns undefined if the trace shows no
 * more than the failure itself. A step is called the cause only if an experiment proves it.
 */
export async function explainByExperiments(
  failure: Failure,
  entries: readonly TraceEntry[],
  experiment: Experiment,
): Promise<Explanation | undefined> {
  if (failure.aspect === "progress") return explain(failure, entries);
  const history = new History(entries);
  const draft = explainViolation(failure, history);
  if (draft === undefined) return undefined;
  for (const suspect of draft.suspects.slice(0, maxExperiments)) {
    const omission = omissionOf(history, suspect);
    if (omission === undefined) continue;
    const stillFails = await experiment(omission.without);
    if (stillFails === undefined)
      return withSenders(withoutCause(draft, [suspect.seen ?? suspect.text]), history);
    if (!stillFails) return withSenders(withCause(draft, suspect, omission.text, history), history);
  }
  return withSenders(withoutCause(draft, draft.circumstances), history);
}

const maxExperiments = 12;

/** The same without experiments: states what the trace shows, and names no cause. */
export function explain(failure: Failure, entries: readonly TraceEntry[]): Explanation | undefined {
  const history = new History(entries);
  if (failure.aspect === "progress") {
    const explanation = explainStandstill(history, failure.symptom?.kind);
    return explanation && withSenders(explanation, history);
  }
  const draft = explainViolation(failure, history);
  if (draft === undefined) return undefined;
  const [likeliest] = draft.suspects;
  const seen = likeliest === undefined ? draft.circumstances : [likeliest.seen ?? likeliest.text];
  return withSenders(withoutCause(draft, seen), history);
}

function withoutCause(draft: Draft, circumstances: readonly string[]): Explanation {
  const { violation, facts, steps } = draft;
  return {
    // The message of an exception may end with a full stop.
    sentence: [violation, ...circumstances].map((text) => text.replace(/\.?$/, ".")).join(" "),
    facts,
    steps: inOrder(steps),
  };
}

/** `without`: names the step that was left out. */
function withCause(draft: Draft, cause: Suspect, without: string, history: History): Explanation {
  const { violation, effect, facts, steps } = draft;
  const name = `S${cause.server} `;
  const named = new Set(violation.match(/\bS\d+\b/g));
  const clause =
    named.size === 1 && violation.startsWith(name) && cause.text.startsWith(name)
      ? cause.text.replace(name, "it ")
      : cause.text;
  return {
    sentence: `${violation}, because ${clause}.`,
    facts: [`in the same run without ${without}, ${effect}`, ...facts],
    steps: inOrder([...steps, ...causeSteps(history, cause)]),
  };
}

function causeSteps(history: History, { event, atMs, server, text }: Suspect): readonly Step[] {
  const step: Step = { event, atMs, server, text, isCause: true };
  const packet = history.packetOf({ event, server });
  const sent = packet && history.callOf(packet)?.sent;
  if (sent === undefined || sent.event === event) return [step];
  const what = requestText(sent);
  const request = { event: sent.event, atMs: sent.atMs, server: sent.server };
  return [{ ...request, text: `S${sent.server} sent ${what} to S${sent.detail.peer}` }, step];
}

const maxSteps = 12;

/** Sorts steps by event, the cause first in its event, and keeps the last ones and the cause. */
function inOrder(steps: readonly Step[]): readonly Step[] {
  const sorted = steps.toSorted(
    (a, b) => a.event - b.event || Number(b.isCause ?? false) - Number(a.isCause ?? false),
  );
  return sorted.length <= maxSteps
    ? sorted
    : sorted.filter((step, position) => step.isCause || position >= sorted.length - maxSteps + 1);
}

/** Adds to each step the sender of the message that arrived in its event. */
function withSenders(explanation: Explanation, history: History): Explanation {
  const steps = explanation.steps.map((step) => {
    const { event, server } = step;
    const arrival = server === undefined ? undefined : history.packetOf({ event, server });
    return arrival === undefined ? step : { ...step, from: arrival.detail.peer };
  });
  return { ...explanation, steps };
}

/** Formats an explanation as lines of a log. */
export function explanationLines({ sentence, facts, steps }: Explanation): readonly string[] {
  return [
    `why: ${sentence}`,
    ...facts.map((fact) => `  ${fact}`),
    ...steps.map(({ event, atMs, text, place, isCause }) => {
      const where = place === undefined ? "" : `  ${place}`;
      return `  #${event}  ${seconds(atMs)}  ${text}${where}${isCause ? "  <- cause" : ""}`;
    }),
  ];
}
