// Chooses the question of `logs` that a report suggests.

import { basename } from "node:path";
import { isTesterFile } from "@raft-stress/go/diagnose";
import type { ShownEvent } from "@raft-stress/harness";
import type { RunFailure, SeparatingBranch, Site } from "@raft-stress/harness/failure";
import type { PinnedLine } from "@raft-stress/harness/timeline";
import { commandForLog } from "../options/invocation.ts";
import { shellWord } from "../options/shell.ts";
import type { FailedRun } from "../results/tally.ts";
import { opensAtBranch } from "./branch-lines.ts";

type ShownBranch = PinnedLine & Pick<SeparatingBranch, "kind">;

const nearEvents = 5;
const maxEvents = 3;

/** An event that a question is about, and maybe one of its lines. */
export interface AskedEvent {
  readonly event: number;
  readonly place?: string;
}

interface Question {
  readonly options: string;
  /** Undefined if the question is about the end of the run. */
  readonly first?: AskedEvent | undefined;
}

/** Returns undefined for a run that has no timeline, such as a stopped one. */
export function nextCommand(...about: Parameters<typeof nextQuestion>) {
  const [{ log }] = about;
  const question = nextQuestion(...about);
  return question && { line: `${logsCommand(log!)} ${question.options}`, first: question.first };
}

function codeQuestion(asked: readonly AskedEvent[], rest = ""): Question {
  const words = asked.map(({ event, place }) => (place ? `${event}@${basename(place)}` : event));
  const list = [...new Set(words)].join() || "end";
  return { options: `--code ${shellWord(list)}${rest}`, first: asked[0] };
}

function nextQuestion(
  run: FailedRun,
  failure: RunFailure,
  steps: readonly ShownEvent[],
  separating: readonly SeparatingBranch[] = [],
): Question | undefined {
  const { log, external, outcome, length } = run;
  if (log === undefined || external || outcome === "nondeterministic" || length === 0) return;
  const branches = separating.flatMap(({ kind, shown }) => (shown ? { ...shown, kind } : []));
  const writes = stateSteps(failure);
  if (writes.length > 0) return codeQuestion(withWrites(writes, branches, failure, steps));
  if (branches.length > 0) return codeQuestion(withBranches(branches, failure, steps));
  const numbered = steps.filter(({ event }) => event > 0);
  if (failure.observed?.isPlainTest) return plainQuestion(failure, numbered);
  const step = numbered.find(({ isCause }) => isCause) ?? numbered.at(-1);
  const { observed, plan, aspect, explanation } = failure;
  const isRepeatable = observed || (outcome !== "timeout" && (failure.event ?? plan));
  if (!step && !isRepeatable) return;
  const { field, value, isStall, hasCode, decidingEvents = [] } = observed ?? {};
  if (!step && decidingEvents.length > 0) return codeQuestion(codeList(decidingEvents, []));
  // The early waits of a very long run have no event numbers, but its final state shows them.
  const hasOnlyWaits = hasCode && !step && steps.length > 0;
  const hasStalled =
    hasOnlyWaits || (isStall ?? (outcome === "stuck" || (aspect === "progress" && explanation)));
  const racingLine = value === undefined ? racingWrite(failure) : undefined;
  const events = codeList(codeEvents(failure, numbered), []);
  if (hasCode && racingLine === undefined) {
    if (numbered.some(({ server }) => server !== undefined)) return codeQuestion(events);
    if (value !== undefined) return codeQuestion(events.slice(0, 1), ` --grep ${shellWord(value)}`);
    if (failure.server !== undefined && !hasStalled) return codeQuestion(events);
  }
  const centre = step?.event ?? failure.event;
  const command = (options: string, servers: readonly string[] = []) => ({
    options:
      `${options}--around ${centre || "end"}` +
      (servers[0] ? ` --servers ${shellWord([...new Set(servers)].sort().join())}` : ""),
    first: centre ? { event: centre } : undefined,
  });
  if ((value ?? racingLine) !== undefined)
    return command(`--grep ${shellWord((value ?? racingLine)!)} `);
  if (hasStalled) return command("--state end ", step?.group ? [`${step.group}/`] : []);
  if (step?.server === undefined) return command("");
  if (field !== undefined) return command(`--field ${shellWord(field)} `, [serverOf(step)]);
  // Include the servers of nearby events, because one that has just answered may be at fault.
  const isNear = ({ server, event }: ShownEvent) =>
    server !== undefined && Math.abs(event - step.event) <= nearEvents;
  return command("", numbered.filter(isNear).map(serverOf));
}

/** Returns the events that a Go test's state has shown, the latest first. */
function stateSteps({ state, observed, property, explanation }: RunFailure): readonly ShownEvent[] {
  const isVerdict = observed?.isPlainTest && property !== undefined;
  return (isVerdict ? explanation : state)?.steps.toReversed() ?? [];
}

/** The violating write comes first. The events that explain the failure itself keep a place. */
function withWrites(
  writes: readonly ShownEvent[],
  branches: readonly ShownBranch[],
  failure: RunFailure,
  steps: readonly ShownEvent[],
): readonly AskedEvent[] {
  const [last, ...earlier] = writes.map(({ event }) => event);
  const numbered = steps.filter(({ event }) => event > 0);
  const { isPlainTest } = failure.observed ?? {};
  const own = isPlainTest ? delayEvents(numbered) : codeEvents(failure, numbered);
  const branch = branches.slice(0, 1).map(({ event }) => event);
  const { event, place } = writes[0]!;
  // One event of a plain test may have the calls of several nodes.
  const pinned = isPlainTest && place ? [{ event, place }, ...branches] : branches;
  return codeList([last, ...branch, ...own, ...earlier], pinned);
}

/** The branches take the place of the events that are only guessed to matter. */
function withBranches(
  branches: readonly ShownBranch[],
  failure: RunFailure,
  steps: readonly ShownEvent[],
): readonly AskedEvent[] {
  const numbered = steps.filter(({ event }) => event > 0);
  const known = failure.observed?.isPlainTest
    ? [...delayEvents(numbered), ...eventsBeside(failure, numbered, branches[0]!)]
    : codeEvents(failure, numbered);
  const [first, ...later] = branches.map(({ event }) => event);
  const ordered = opensAtBranch(failure)
    ? [first, ...known, ...later]
    : [...known.slice(0, 1), first, ...known];
  return codeList(ordered, [...branches, ...lateStarts(steps)]);
}

/** Returns the events for --code, each with its lines if it has some in `pinned`. */
function codeList(events: readonly (number | undefined)[], pinned: readonly PinnedLine[]) {
  const withLines = (event: number): readonly AskedEvent[] => {
    const lines = pinned.filter((each) => each.event === event);
    return lines.length > 0 ? lines : [{ event }];
  };
  const distinct = [...new Set(events)].filter((event) => event !== undefined);
  return distinct.slice(0, maxEvents).flatMap(withLines);
}

function lateStarts(steps: readonly ShownEvent[]): readonly PinnedLine[] {
  return steps.flatMap(({ event, place, isLateStart }) =>
    isLateStart && place ? { event, place } : [],
  );
}

/** Returns the event of the delay that a plain test's failure needs, or of a late start. */
function delayEvents(steps: readonly ShownEvent[]): readonly number[] {
  return steps.filter((step) => step.isCause || step.isLateStart).map(({ event }) => event);
}

/** Returns the events of a plain test that its first branch does not replace. */
function eventsBeside(failure: RunFailure, steps: readonly ShownEvent[], branch: ShownBranch) {
  // A skipped branch is shown where it is first decided, which may be long before it matters.
  if (branch.kind === "skipped" || !opensAtBranch(failure)) return latestEvents(steps);
  if (failure.proof?.type !== "slowLines") return [];
  const delay = steps.findLast(({ isDelay, event }) => isDelay && event <= branch.event);
  return delay === undefined ? [] : [delay.event];
}

/** The events are known only if the run was recorded for report.html. */
function latestEvents(steps: readonly ShownEvent[]): readonly number[] {
  const events = steps.filter(({ place }) => place !== undefined).map(({ event }) => event);
  return [...new Set(events.reverse())].slice(0, 2);
}

/** A plain Go test has no explanation, so its question is about the moment of the failure. */
function plainQuestion({ kind, sites = [] }: RunFailure, steps: readonly ShownEvent[]): Question {
  const write = sites.find(({ role }) => role === "write");
  if (kind === "race" && write !== undefined)
    return codeQuestion([], ` --grep ${shellWord(write.place)}`);
  const close = sites.find(({ role, source }) => role === "closed" && source?.startsWith("close("));
  if (close !== undefined) return codeQuestion([], ` --grep ${shellWord(close.place)}`);
  const asked = codeList([...delayEvents(steps), ...latestEvents(steps)], lateStarts(steps));
  const hasCode = asked.length > 0 || kind === "failed" || kind === "panic";
  return hasCode ? codeQuestion(asked, " --state end") : { options: "--state end" };
}

/**
 * Returns the events that decided a failure, then its last one, and then those that led to it. The
 * first are the write that made the state wrong and the change that it had just read, or the load
 * and the save of a restart. A check that reads a disk by itself has no load to show.
 */
function codeEvents(failure: RunFailure, steps: readonly ShownEvent[]): readonly number[] {
  const { observed, explanation, property } = failure;
  const last = steps.at(-1);
  if (last === undefined) return failure.event ? [failure.event] : [];
  const eventsOf = (some: readonly ShownEvent[]) => some.map(({ event }) => event);
  const suspects = (explanation?.facts ?? []).flatMap(
    (fact) => steps.find(({ text }) => text === fact) ?? [],
  );
  // A wrong result may be due to the first writes that are reported, or to the last reply.
  const leading = observed?.isWrongResult ? steps : steps.toReversed();
  const deciding = new Set([
    ...eventsOf(steps.filter(({ isCause }) => isCause)),
    ...eventsOf(suspects.slice(0, 1)),
    ...(observed?.decidingEvents ?? []),
    ...eventsOf(steps.filter(({ action }) => action?.kind === "save")),
    ...eventsOf(repeatedSteps(failure, steps)),
    ...eventsOf(observed?.isWrongResult ? steps.slice(0, 1) : []),
  ]);
  // Another event at the same line would mostly show the same code.
  const placed = leading.filter(
    (it) => !it.place || it === leading.find(({ place }) => place === it.place),
  );
  const ofViolator = property ? placed.filter(({ server }) => server === last.server) : [];
  const context = deciding.size > 1 ? [] : [...ofViolator, ...placed];
  const ordered = [
    ...[...deciding].slice(0, maxEvents - 1),
    last.event,
    ...deciding,
    ...eventsOf(context),
  ];
  return [...new Set(ordered)].slice(0, maxEvents);
}

/** Returns the steps of a wrong result at its last line, latest first, if there are several. */
export function repeatedSteps({ observed }: RunFailure, steps: readonly ShownEvent[]) {
  const same = steps.filter(({ place }) => place && place === steps.at(-1)!.place);
  return observed?.isWrongResult && same.length > 1 ? same.reverse() : [];
}

const serverOf = ({ group, server }: ShownEvent) => `${group ? `${group}/S` : ""}${server}`;

/** Returns the line of a data race in a lab if it assigns a field. Others have no entries. */
function racingWrite({ sites = [], plan, notes }: RunFailure): string | undefined {
  const isRecorded = ({ role, place, source = "" }: Site) =>
    role === "write" &&
    /^\w+\.[^(]+(?:[^=!<>:]= |\+\+)/.test(source) &&
    !isTesterFile(place.replace(/:\d+$/, ""));
  // Suggest no line if a note says that the test failed too: its timeline may end before the race.
  return plan || notes?.[0] ? undefined : sites.find(isRecorded)?.place;
}

export const logsCommand = (log: string): string => commandForLog("logs", log);
