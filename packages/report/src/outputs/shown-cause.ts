// Decides what to show for a cause, without repeating anything. The terminal output and report.html
// both use it.

import { existsSync } from "node:fs";
import { basename, isAbsolute, resolve } from "node:path";
import { mayBeIdle } from "@raft-stress/go-output";
import type { ClockKind } from "@raft-stress/results";
import {
  explainingSteps,
  invariantOf,
  isThrown,
  type Lead,
  type RunComparison,
  type RunFailure,
  type ShownEvent,
  type Site,
  shownPath,
} from "@raft-stress/results";
import type { Investigations } from "@raft-stress/runner";
import {
  type Cause,
  type FailedRun,
  failedRun,
  failureOf,
  isFrequent,
  leadsOf,
  mergeCauseCounts,
  withSource,
} from "@raft-stress/runner/results";
import { checkTextsOf } from "./check-texts.ts";
import { nextCommand } from "./next-command.ts";
import { eventsOf, isStepOf, relatedState } from "./shown-events.ts";

export interface ListedLead extends Lead {
  /** Whether one of the report's `experiments` is its evidence. Otherwise its own text is. */
  readonly isInExperiment: boolean;
}

/**
 * The parts of a cause's report, in their order: the headline, what happened, what experiments have
 * shown, the events, and the commands. No part repeats another one, and only `leads` has guesses,
 * which choose the events of a brief report and `next` but are never printed.
 */
export interface ShownCause {
  /** The run that represents the cause. */
  readonly run: FailedRun;
  readonly failure: RunFailure;
  /** The cause with that run's actual values filled in. For an invariant, its name and section. */
  readonly headline: string;
  /** What the check saw, unless the headline says it, and then the main finding. */
  readonly sentences: readonly string[];
  /** The other findings, which a brief report leaves out. */
  readonly details: readonly string[];
  /** The sentences of experiments that have shown something. */
  readonly experiments: readonly string[];
  readonly listedLeads: readonly ListedLead[];
  /** Oldest first. */
  readonly events: readonly ShownEvent[];
  /** The one of `events` that is known to break a rule, with its code. */
  readonly mark: { readonly step: ShownEvent; readonly source: string | undefined } | undefined;
  /** Whether the events explain the failure, so that its call stack says little more. */
  readonly isExplained: boolean;
  /** Where the run failed, if that is neither among the sites nor among the events. */
  readonly place: string | undefined;
  readonly sites: readonly Site[];
  /** The subtests with their failure counts, highest first. Empty if there is only one subtest. */
  readonly subtests: readonly (readonly [string, number])[];
  readonly comparison: RunComparison | undefined;
  /** The likeliest first. */
  readonly leads: readonly Lead[];
  /** The command that continues an unfinished search, if continuing is worthwhile. */
  readonly resume: string | undefined;
  /** The command that shows more of the run, if it has a timeline. */
  readonly next: string | undefined;
}

interface Context {
  readonly clock?: ClockKind;
  readonly explained?: Investigations | undefined;
  /** The directory of the tested Go package. */
  readonly packageDirectory?: string | undefined;
}

export function shownCause(cause: Cause, context: Context): ShownCause {
  const run = shownRun(cause, context);
  const failure = failureOf(run, cause.text);
  const subtests = subtestsOf(cause);
  const check = checkTextsOf(failure, cause.text, subtests.length > 0);
  const leads = cause.shortest.leads ?? unstoredLeads(cause, context);
  // The first sentence of a stall may be about an event, but the run does not fail in that.
  const inReason = check.all.filter((text) => failure.reason.includes(text));
  const events = eventsOf(failure, leads, inReason);
  const { explanation, story } = failure.findings;
  const invariant = invariantOf(failure);
  const account = explanation ?? invariant ?? story;
  const isExplained = account !== undefined && events.length > 0;
  const facts = factsOf(failure, check.all, events);
  const listedLeads = listedLeadsOf(failure, leads);
  const known = [...(failure.sites ?? []), ...events, ...(failure.proof?.lines ?? [])];
  const withFullPath = (text: string) => withPath(text, known, context.packageDirectory);
  const headline = withFullPath(check.headline);
  const mark = markOf(leads, events);
  const hasPointer = isExplained || listedLeads.length > 0 || mark !== undefined;
  const asked = { ...run, recorded: cause.shortest.recorded };
  return {
    run,
    failure,
    headline: invariant ? `${headline} (${invariant.source})` : headline,
    sentences: [...check.sentences, ...(story ? [story.sentence] : []), ...facts.slice(0, 1)],
    details: facts.slice(1),
    experiments: experimentsOf(failure, hasPointer),
    listedLeads,
    events,
    mark,
    isExplained,
    place: placeOf(failure, withFullPath, events),
    sites: sitesOf(failure, headline, hasPointer || events.length > 0),
    subtests,
    comparison: cause.shortest.comparison,
    leads,
    resume: resumeCommand(cause, failure),
    next: context.clock === "real" ? undefined : nextCommand(asked, failure, leads),
  };
}

function shownRun(cause: Cause, { explained }: Context): FailedRun {
  const investigation = explained?.get(cause.key);
  return investigation?.run.failure
    ? failedRun(investigation.run, investigation.log)
    : cause.shortest;
}

/** A run that was not investigated has no leads yet. `merge` has no `explained`. */
function unstoredLeads({ shortest, text }: Cause, { explained }: Context): readonly Lead[] {
  const leads = leadsOf(shortest, text);
  return explained === undefined ? leads : leads.map(withSource);
}

function subtestsOf({ tests }: Cause): ShownCause["subtests"] {
  const counts = tests.map(({ found }) => found).reduce(mergeCauseCounts).subtests ?? {};
  const subtests = Object.entries(counts).toSorted(([, a], [, b]) => b - a);
  return subtests.length > 1 ? subtests : [];
}

/** What the state shows comes first, because it happened before the failure that it led to. */
function factsOf(
  failure: RunFailure,
  checkTexts: readonly string[],
  events: readonly ShownEvent[],
): readonly string[] {
  const explanation = failure.findings.explanation;
  const state = relatedState(failure);
  const all = [...(state ? [state.sentence, ...state.facts] : []), ...(explanation?.facts ?? [])];
  const told = [...checkTexts, explanation?.experiment, ...events.map(({ text }) => text)];
  return [...new Set(all)].filter((fact) => !told.includes(fact.replace(becausePrefix, "")));
}

/** `hasPointer` says whether the report points somewhere without the experiments. */
function experimentsOf(failure: RunFailure, hasPointer: boolean): readonly string[] {
  const { proof } = failure;
  const { experiment } = failure.findings.explanation ?? {};
  const ofReplay = experiment === undefined ? [] : [experiment];
  if (proof === undefined) return ofReplay;
  const hasResult = proof.lines !== undefined || proof.rate !== undefined;
  const isOnlyHint = !hasPointer && proof.type !== "unproven" && proof.type !== "outOfTime";
  return hasResult || isOnlyHint ? [...ofReplay, proof.sentence] : ofReplay;
}

const maxListedLeads = 3;

function listedLeadsOf(failure: RunFailure, leads: readonly Lead[]): readonly ListedLead[] {
  const hasEvidence = ({ basis, place }: Lead) =>
    place !== undefined && (basis === "experiment" || basis === "correlation");
  return leads
    .filter(hasEvidence)
    .slice(0, maxListedLeads)
    .map((lead) => ({ ...lead, isInExperiment: isInExperiment(lead, failure) }));
}

function isInExperiment(lead: Lead, failure: RunFailure): boolean {
  if (lead.basis !== "experiment") return false;
  if (failure.proof?.lines?.some(({ place }) => place === lead.place)) return true;
  return explainingSteps(failure).some((step) => step.isCause && isStepOf(lead, step));
}

function markOf(leads: readonly Lead[], events: readonly ShownEvent[]): ShownCause["mark"] {
  const lead = leads.find(({ basis }) => basis === "violation");
  const step = lead && events.find((each) => isStepOf(lead, each));
  return step && { step, source: lead.source };
}

function placeOf(
  failure: RunFailure,
  withFullPath: (text: string) => string,
  events: readonly ShownEvent[],
): string | undefined {
  if (!isThrown(failure) || failure.place === undefined) return undefined;
  const [{ kind, sites = [] }, place] = [failure, withFullPath(failure.place)];
  // For a violation, the last event's location is more precise than that of the enclosing function.
  if (kind === "invariant" && events.at(-1)?.place !== undefined) return undefined;
  const isShown = [...sites, ...events].some((each) => each.place === place.split(" (")[0]);
  return isShown ? undefined : place;
}

/** A goroutine that may be idle is named only if nothing else points anywhere. */
function sitesOf(
  { sites = [] }: RunFailure,
  headline: string,
  hasPointer: boolean,
): readonly Site[] {
  return sites
    .filter(({ wait = "" }) => !hasPointer || !mayBeIdle(wait))
    .filter(({ place, source }) => source || !headline.startsWith(`${place}:`));
}

function resumeCommand(cause: Cause, failure: RunFailure): string | undefined {
  const { comparison } = cause.shortest;
  const hasBranch = comparison !== undefined && comparison.branches.length > 0;
  const search = !hasBranch && needsSearch(cause, failure) ? failure.proof?.goOn : undefined;
  return search ?? (failure.findings.explanation ? undefined : comparison?.resume);
}

/**
 * Slow lines make a rare failure frequent. They are not needed if most runs fail anyway, or if the
 * failure has an explanation, unless experiments have shown that it depends on a preemption.
 */
function needsSearch({ tests }: Cause, failure: RunFailure): boolean {
  const [{ proof }, { plan }] = [failure, failure.context];
  const explanation = failure.findings.explanation;
  if (plan !== undefined || (proof?.type !== "unproven" && proof?.type !== "outOfTime"))
    return true;
  return !isFrequent({ tests }) && (proof.needsPreemption === true || !explanation?.steps.length);
}

/** Describes a cause in one line, with the values of its shortest run instead of `#`. */
export function headlineOf({ cause, shortest }: { cause: string; shortest: FailedRun }): string {
  return checkTextsOf(failureOf(shortest, cause), cause, false).headline;
}

const becausePrefix = /^this happened because /;

/**
 * Go prints only file names. Expands a location at the start of a text to a path that editors can
 * open.
 */
function withPath(
  text: string,
  known: readonly { readonly place?: string | undefined }[],
  directory: string | undefined,
): string {
  const name = /^[^\s/\\:]+\.go(?=:\d)/.exec(text)?.[0];
  if (name === undefined) return text;
  const files = known.flatMap(({ place }) => place?.replace(/:\d+$/, "") ?? []);
  const packageFiles = directory === undefined ? [] : [resolve(directory, name)].filter(existsSync);
  const path = [...files, ...packageFiles.map(shownPath)].find((file) => basename(file) === name);
  // An absolute path would fill the line.
  return `${path === undefined || isAbsolute(path) ? name : path}${text.slice(name.length)}`;
}
