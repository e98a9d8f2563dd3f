// Merges the steps of a failure's findings into one list of events.
import {
  explainingSteps,
  invariantOf,
  type Lead,
  type RunFailure,
  type ShownEvent,
  type StateEvidence,
  withStorySteps,
} from "@raft-stress/results";

/** A brief report has as many events as `next:` shows, unless it tells an operation's story. */
const maxBriefEvents = { usual: 3, besideStory: 2 };

/** Returns what the state shows, unless it is a difference that nothing links to the failure. */
export function relatedState(failure: RunFailure): StateEvidence | undefined {
  const state = failure.findings.state;
  return state?.isUnrelated ? undefined : state;
}

export const isStepOf = (lead: Lead, step: ShownEvent): boolean =>
  step.event === (lead.event ?? 0) && (lead.place === undefined || lead.place === step.place);

/**
 * Returns the events in the order of time, each once. `leads` are ranked, and `checkTexts` are what
 * the report says about the failed check.
 */
export function eventsOf(
  failure: RunFailure,
  leads: readonly Lead[],
  checkTexts: readonly string[],
): readonly ShownEvent[] {
  const explaining = explainingSteps(failure);
  const story = failure.findings.story;
  const state = relatedState(failure);
  const ofState = state?.steps ?? [];
  const violating = state?.property === undefined ? [] : ofState.slice(-1);
  // If several sources have a step, the first of these words it.
  const all = [
    ...violating,
    ...explaining.filter(({ breaksRule }) => breaksRule),
    ...(story?.steps ?? []),
    ...withoutRepeats(explaining, checkTexts, leads[0]),
    ...ofState,
  ];
  const sliced = all.length === 0 ? slicedEvents(failure, leads) : [];
  // A loop can run one line twice within an event, as when it delivers two commands.
  const areVisits = (a: ShownEvent, b: ShownEvent) =>
    a.text !== b.text && [a, b].every((step) => explaining.includes(step) && !step.breaksRule);
  const distinct = [...new Set([...all, ...sliced])].filter(
    (step, i, steps) =>
      !steps.some((other, j) => covers(other, step, j < i) && !areVisits(other, step)),
  );
  // Only the sources know the order of the steps within one event.
  const inOrder = [...withStorySteps(explaining, story), ...ofState, ...sliced];
  const positionOf = (step: ShownEvent) =>
    explaining.includes(step) && inOrder.includes(step)
      ? inOrder.indexOf(step)
      : inOrder.findIndex(({ event, place }) => event === step.event && place === step.place);
  return distinct.toSorted(
    (a, b) => a.atMs - b.atMs || a.event - b.event || positionOf(a) - positionOf(b),
  );
}

/** Reports whether `other` is about the same step, and says at least as much about where it is. */
function covers(other: ShownEvent, step: ShownEvent, isPreferred: boolean): boolean {
  // The events of a run that could not be repeated have no numbers.
  const isSameEvent = step.event > 0 && other.event === step.event;
  if (other === step || !isSameEvent) return false;
  if (step.place !== undefined) return isPreferred && other.place === step.place;
  return other.text === step.text && (isPreferred || other.place !== undefined);
}

/**
 * Without an explanation, the events are those on which the failure depends: in a plain test what
 * other goroutines did, and for real servers an exit or a restore.
 */
function slicedEvents({ proof }: RunFailure, leads: readonly Lead[]): readonly ShownEvent[] {
  // A line that makes the failure come and go needs no further hints.
  if (proof?.lines !== undefined) return [];
  return leads.flatMap(({ basis, event, atMs, text, server, place }) => {
    if (basis !== "dependence" || event === undefined || atMs === undefined) return [];
    return { event, atMs, text, ...(server !== undefined && { server }), ...(place && { place }) };
  });
}

/** Keeps only the last of identical events, and avoids repeating a sentence in the final event. */
function withoutRepeats(
  steps: readonly ShownEvent[],
  checkTexts: readonly string[],
  firstLead: Lead | undefined,
): readonly ShownEvent[] {
  const isSame = (a: ShownEvent, b: ShownEvent) =>
    a.text === b.text && (!a.place || a.place === b.place);
  const isLastOfKind = (step: ShownEvent, i: number) =>
    !steps.slice(i + 1).some((later) => isSame(step, later));
  const kept = steps.filter((step, i) => step.event === firstLead?.event || isLastOfKind(step, i));
  const last = kept.at(-1);
  if (last === undefined || !checkTexts.includes(last.text.replace(/\.$/, ""))) return kept;
  const earlier = kept.slice(0, -1);
  return last.place === undefined ? earlier : [...earlier, { ...last, text: "the run fails here" }];
}

/**
 * Returns the events of a brief report. A story is never cut, because each of its rows needs the
 * others. Nor are the few lines that a server has logged when it lost progress.
 */
export function briefEvents(
  events: readonly ShownEvent[],
  failure: RunFailure,
  leads: readonly Lead[],
): readonly ShownEvent[] {
  const ofStory = events.filter((step) => failure.findings.story?.steps.includes(step));
  const uncut = [...ofStory, ...events.filter(({ isLogged }) => isLogged)];
  const others = byImportance(events, failure, leads).filter((step) => !uncut.includes(step));
  const room = Math.max(maxBriefEvents.besideStory, maxBriefEvents.usual - ofStory.length);
  const kept = new Set([...uncut, ...others.slice(0, room)]);
  return events.filter((step) => kept.has(step));
}

function byImportance(
  events: readonly ShownEvent[],
  failure: RunFailure,
  leads: readonly Lead[],
): readonly ShownEvent[] {
  const state = relatedState(failure);
  const ofState = events.filter((step) => state?.steps.includes(step)).toReversed();
  // These contradict each other in a violation.
  const ofCheck = (invariantOf(failure)?.evidence ?? [])
    .toReversed()
    .flatMap(({ event }) => events.findLast((step) => step.event === event) ?? []);
  // After the state has violated an invariant, it matters less how the run went on to fail.
  if (state?.property !== undefined)
    return [...new Set([...ofState, ofCheck[0] ?? events.at(-1)!])];
  const ranked = leads.flatMap((lead) => {
    const visits = events.filter((step) => isStepOf(lead, step));
    return visits.find(({ text }) => text === lead.text) ?? visits[0] ?? [];
  });
  const first = [...ranked.slice(0, 1), ...ofState.slice(0, 1), ...ofCheck.slice(0, 2)];
  // Another event says more than a second step of one event, unless the failure depends on that
  // step, as a commit does on the write to matchIndex before it.
  const telling = ranked.filter(
    (step) =>
      step === ranked.find((it) => it.event === step.event) ||
      leads.some((lead) => lead.basis === "dependence" && isStepOf(lead, step)),
  );
  return [...new Set([...first, ...telling, ...ranked, ...events.toReversed()])];
}
