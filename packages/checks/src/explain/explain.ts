import {
  type Explanation,
  formatSeconds,
  invariantOf,
  type Omission,
  type ShownEvent,
  type ThrownFailure,
} from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import { omissionOf } from "./experiments.ts";
import { type EventFinding, eventAt, type Finding } from "./finding.ts";
import { TraceHistory } from "./history.ts";
import { explainFollower, explainStall, type LaggingFollower } from "./liveness/explain-stall.ts";
import type { Diagnosis } from "./liveness/stall.ts";
import { isLogLine, linesLoggedAt } from "./logged-lines.ts";
import { explainViolation } from "./violations/explain-violation.ts";
import { lastSave } from "./violations/restarts.ts";
import { Wording } from "./wording/findings.ts";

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
export function explain(
  failure: ThrownFailure,
  entries: readonly TraceEntry[],
): Explanation | undefined {
  const history = new TraceHistory(entries);
  if (isStall(failure)) {
    const found = explainStall(history, failure.symptom?.kind);
    if (found === undefined) return undefined;
    // A long run of a lab keeps only its last records, which have the lines of the last round.
    const steps = found.lastRound ?? found.steps ?? [];
    return wordStall({ ...found, steps }, history, [])?.explanation;
  }
  const found = explainViolation(failure, history);
  if (found === undefined) return undefined;
  const { suspects, facts, decisions } = found;
  return assemble(failure, history, [...suspects.slice(0, 1), ...facts], decisions);
}

/** Explains a violation like `explain`, but tests the suspects, and adds the deciding events. */
export async function explainByExperiments(
  failure: ThrownFailure,
  entries: readonly TraceEntry[],
  experiment: Experiment,
): Promise<Explanation | undefined> {
  const history = new TraceHistory(entries);
  if (isStall(failure)) return undefined;
  const found = explainViolation(failure, history);
  if (found === undefined) return undefined;
  const { suspects, facts, decisions } = found;
  for (const suspect of suspects.slice(0, maxExperiments)) {
    const { entry } = suspect;
    const omission = omissionOf(history, entry);
    if (omission === undefined) continue;
    const request = history.calls.find(({ sent }) => sent === entry);
    // No run fails without its failing event, so omitting that one would show nothing.
    const isFailing = (request?.arrival ?? entry).atMs >= failure.context.atMs;
    const stillFails = isFailing ? undefined : await experiment(omission.without);
    if (stillFails) continue;
    const steps = [...requestOf(history, entry), ...decisions];
    return stillFails === undefined
      ? assemble(failure, history, [suspect, ...facts], steps)
      : assemble(failure, history, [suspect], steps, omission.text);
  }
  return assemble(failure, history, facts, decisions);
}

function isStall({ aspect, symptom }: ThrownFailure): boolean {
  return aspect === "progress" || symptom?.kind === "obstructedWait";
}

/** The explanation of a run that has made no progress. */
export interface LostProgress {
  readonly explanation: Explanation;
  /** The step at which progress was lost, if there is one. */
  readonly lostAt: ShownEvent | undefined;
  readonly silence?: Diagnosis["silence"];
}

/**
 * Like `explain` for a liveness failure, but adds the event in which progress was lost and what its
 * server logged then. Returns undefined for other failures.
 */
export function explainLostProgress(
  failure: ThrownFailure,
  entries: readonly TraceEntry[],
): LostProgress | undefined {
  const kind = failure.symptom?.kind;
  if (!isStall(failure) && kind !== "eventStorm") return undefined;
  const history = new TraceHistory(entries);
  const found = explainStall(history, kind);
  // A storm is a loss of progress only if it consists of refused requests.
  if (!found || (!isStall(failure) && found.headline.kind !== "rejections")) return undefined;
  const worded = wordStall(found, history, [found.lostAt ?? [], found.decisions ?? []].flat());
  if (worded?.lostAt === undefined) return worded;
  const { explanation, lostAt } = worded;
  const lines = linesLoggedAt(entries.filter(isLogLine), lostAt, nextTermEvent(history, lostAt));
  const steps = [...explanation.steps, ...lines].toSorted((a, b) => a.event - b.event);
  return { ...worded, explanation: { ...explanation, steps } };
}

/** Explains by the messages of real servers why a follower stays behind its leader. */
export function explainLag(
  entries: readonly TraceEntry[],
  lagging: LaggingFollower,
): LostProgress | undefined {
  const history = new TraceHistory(entries);
  const found = explainFollower(history, lagging);
  return found && wordStall(found, history, found.lostAt ? [found.lostAt] : []);
}

/** What a server logs in a later term is about another matter. */
function nextTermEvent(history: TraceHistory, { server, event }: ShownEvent): number | undefined {
  return history
    .changesOf(server!)
    .find((it) => it.entry.event > event && it.before.currentTerm !== it.after.currentTerm)?.entry
    .event;
}

function wordStall(
  found: Diagnosis & { readonly leader: number | undefined },
  history: TraceHistory,
  decisions: readonly EventFinding[],
): LostProgress | undefined {
  const { headline, facts = [], steps = [], lostAt, stalled, silence, leader } = found;
  const wording = new Wording(history, leader);
  const [sentence, ...others] = [headline, ...facts].flatMap((it) => wording.sentence(it) ?? []);
  if (sentence === undefined) return undefined;
  // Each event is shown once. A fact says the most about it.
  const all = [...facts.filter(isEvent), ...steps, ...decisions];
  const distinct = all
    .filter((step) => all.find(({ entry }) => entry.event === step.entry.event) === step)
    .map((step) => wording.step(step));
  const shown = finishSteps(distinct, history);
  return {
    explanation: { sentence, facts: others, steps: shown, ...(stalled && { stalled }) },
    lostAt: shown.find(({ event }) => event === lostAt?.entry.event),
    silence,
  };
}

const isEvent = (finding: Finding) => finding.kind === "event";

/**
 * Adds findings to the failed check's own sentence and events. `omitted` names the step without
 * which a replay had no failure, and makes the first finding the cause.
 */
function assemble(
  failure: ThrownFailure,
  history: TraceHistory,
  findings: readonly Finding[],
  decisions: readonly EventFinding[] = [],
  omitted?: string,
): Explanation {
  const { event, atMs, server } = failure.context;
  const { property = failure.cause, evidence = [], statements } = invariantOf(failure) ?? {};
  const [text = "", ...remarks] = statements ?? [failure.reason.replace(`${property}: `, "")];
  const wording = new Wording(history);
  const facts = findings.flatMap((it) => wording.sentence(it) ?? []);
  const events = findings.filter(isEvent);
  // What a server lacks after a restart was either not saved or not loaded.
  const saves = events
    .filter(({ entry }) => history.changeIn(entry.server, entry.event)?.hasRestarted)
    .flatMap(({ entry }) => lastSave(history, entry.server, entry.event));
  const steps = [...events, ...saves, ...decisions]
    .filter((step, i, all) => all.findIndex(({ entry }) => entry === step.entry) === i)
    .map((step) => wording.step(step));
  const experiment =
    omitted && `a replay without ${omitted} had no failure up to ${formatSeconds(atMs)}`;
  if (experiment) {
    facts.push(experiment);
    steps[0] = { ...steps[0]!, isCause: true };
  }
  const failing = { event, atMs, text, ...(server !== undefined && { server }) };
  return {
    // The message of an exception may already end with a full stop.
    sentence: text.replace(/\.?$/, "."),
    facts: [...new Set([...remarks, ...facts])],
    steps: finishSteps([...steps, ...(evidence[0] ? evidence : [failing])], history),
    ...(experiment && { experiment }),
  };
}

/** Selects the sending of the request that a suspect received, or whose reply it received. */
function requestOf(history: TraceHistory, suspect: TraceEntry): readonly EventFinding[] {
  const packet = suspect.detail?.kind === "request" ? undefined : history.packetOf(suspect);
  const sent = packet && history.callOf(packet)?.sent;
  return sent === undefined || sent.event === suspect.event ? [] : [eventAt(sent)];
}

/** Sorts the steps, keeps the cause and the most recent ones, and adds the senders of messages. */
function finishSteps(steps: readonly ShownEvent[], history: TraceHistory): readonly ShownEvent[] {
  const isFirst = (step: ShownEvent, i: number) =>
    steps.findIndex(({ event, text }) => event === step.event && text === step.text) === i;
  return steps
    .filter(isFirst)
    .toSorted((a, b) => a.event - b.event)
    .filter(({ isCause }, i, { length }) => isCause || length <= maxSteps || i > length - maxSteps)
    .map(({ event, atMs, server, text, action, isCause, breaksRule }) => {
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
        ...(breaksRule && { breaksRule }),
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
      return `  ${number}${formatSeconds(atMs)}  ${text}${where}${isCause ? "  <- needed" : ""}`;
    }),
  ];
}
