// Decides what to show for a cause, without repeating anything. The terminal output and report.html
// both use it.

import { existsSync } from "node:fs";
import { basename, isAbsolute, resolve } from "node:path";
import { mayBeIdle } from "@raft-stress/go/diagnose";
import type { ClockKind, ShownEvent } from "@raft-stress/harness";
import {
  type Lead,
  type RunComparison,
  type RunFailure,
  type Site,
  storedCauses,
  withStorySteps,
} from "@raft-stress/harness/failure";
import { replicaCheck } from "@raft-stress/harness/replicas";
import { shownPath } from "@raft-stress/harness/results";
import { mergeCauseCounts } from "../results/cause-count.ts";
import { collectLeads } from "../results/collect-leads.ts";
import { rankLeads } from "../results/rank-leads.ts";
import { type Cause, type FailedRun, failedRun } from "../results/tally.ts";
import type { Investigations } from "../running/reduction.ts";
import { rewordCause } from "./cause-wording.ts";
import { nextCommand } from "./next-command.ts";

export interface ShownCause {
  /** The run that represents the cause. */
  readonly run: FailedRun;
  readonly failure: RunFailure;
  /** The cause with that run's actual values filled in. For an invariant, its name and section. */
  readonly headline: string;
  /** Sentences that describe what went wrong, unless the headline already does. */
  readonly sentences: readonly string[];
  /** Most important first. A fact that is also an event is represented by that event. */
  readonly facts: readonly (string | ShownEvent)[];
  /** Oldest first. */
  readonly steps: readonly ShownEvent[];
  /** Where the run failed, if that is neither among the sites nor among the steps. */
  readonly place: string | undefined;
  readonly sites: readonly Site[];
  /** The subtests with their failure counts, highest first. Empty if there is only one subtest. */
  readonly subtests: readonly (readonly [string, number])[];
  readonly comparison: RunComparison | undefined;
  /** The likeliest first. */
  readonly leads: readonly Lead[];
  /** The first of them, which are listed with their code. */
  readonly mainLeads: readonly Lead[];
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
  const { explained, packageDirectory, clock } = context;
  const investigation = explained?.get(cause.key);
  const recorded = investigation?.run;
  const run = recorded?.failure ? failedRun(recorded, investigation!.log) : cause.shortest;
  const failure = failureOf(run, cause.text);
  const { explanation, evidence = [], sites = [], source } = failure;
  const counts = cause.tests.map(({ found }) => found).reduce(mergeCauseCounts).subtests ?? {};
  const subtests = Object.entries(counts).toSorted(([, a], [, b]) => b - a);
  const texts = sentencesOf(failure, cause.text, subtests.length > 1);
  // The first sentence of a stall may be about an event, but the run does not fail in that.
  const ofCheck = texts.all.filter((text) => failure.reason.includes(text));
  const leads = cause.shortest.leads ?? leadsOf(cause.shortest, cause.text);
  const explaining = withoutRepeats(explanation?.steps ?? evidence, ofCheck, leads[0]);
  const steps = withStorySteps(explaining, failure.story);
  const known = [...sites, ...steps, ...(failure.proof?.lines ?? [])];
  const withFullPath = (text: string) => withPath(text, known, packageDirectory);
  const facts = [...new Set(explanation?.facts)]
    .filter((fact) => !texts.all.includes(fact))
    .map((fact) => steps.find(({ text }) => text === fact.replace(becausePrefix, "")) ?? fact);
  const place = failure.place && withFullPath(failure.place);
  // For a violation, the last event's location is more precise than that of the enclosing function.
  const isLocationShown =
    (failure.kind === "violation" && steps.at(-1)?.place !== undefined) ||
    [...sites, ...steps].some((each) => each.place === place?.split(" (")[0]);
  const headline = withFullPath(texts.headline);
  const { comparison } = cause.shortest;
  const hasBranch = comparison !== undefined && comparison.branches.length > 0;
  const search = !hasBranch && needsSearch(cause, failure) ? failure.proof?.goOn : undefined;
  const mainLeads = mainLeadsOf(leads, steps.length > 0);
  const usefulSites = sites.filter(({ wait = "" }) => mainLeads.length === 0 || !mayBeIdle(wait));
  const asked = { ...run, recorded: cause.shortest.recorded };
  return {
    run,
    failure,
    headline: source === undefined ? headline : `${headline} (${source})`,
    sentences: texts.sentences,
    facts,
    steps,
    place: isLocationShown ? undefined : place,
    sites: usefulSites.filter(({ place, source }) => source || !headline.startsWith(`${place}:`)),
    subtests: subtests.length > 1 ? subtests : [],
    comparison,
    leads,
    mainLeads,
    resume: search ?? (failure.explanation ? undefined : comparison?.resume),
    next: clock === "real" ? undefined : nextCommand(asked, failure, leads),
  };
}

/** Ranks the leads of a run for one of its causes. */
export function leadsOf(run: FailedRun, cause: string): readonly Lead[] {
  const failure = failureOf(run, cause);
  // The events of real servers name their files without a directory.
  const sourceAt = (place = "") =>
    run.sources?.[place] ?? failure.sites?.find((site) => basename(site.place) === place)?.source;
  const leads = rankLeads(collectLeads(failure, run.comparison));
  return leads.map((lead) => ({ ...lead, source: lead.source ?? sourceAt(lead.place) }));
}

const maxMainLeads = 3;

/** The failed check leads if nothing better does, and if it has to stand out among other events. */
function mainLeadsOf(leads: readonly Lead[], hasSteps: boolean): readonly Lead[] {
  const placed = leads.filter(({ place }) => place !== undefined);
  const isMain = ({ basis }: Lead, rank: number) => {
    if (basis === "check") return rank === 0 && hasSteps;
    return basis !== "guess";
  };
  return placed.slice(0, maxMainLeads).filter(isMain);
}

/**
 * Slow lines make a rare failure frequent. They are not needed if most runs fail anyway, or if the
 * failure has an explanation, unless experiments have shown that it depends on a preemption.
 */
function needsSearch({ tests }: Cause, { proof, explanation, plan }: RunFailure): boolean {
  if (plan !== undefined || (proof?.type !== "unproven" && proof?.type !== "outOfTime"))
    return true;
  const isFrequent = tests.some(({ tally, found }) => found.count > Math.max(1, tally.total / 2));
  return !isFrequent && (proof.needsPreemption === true || !explanation?.steps.length);
}

/** Describes a cause in one line, with the values of its shortest run instead of `#`. */
export function headlineOf({ cause, shortest }: { cause: string; shortest: FailedRun }): string {
  return sentencesOf(failureOf(shortest, cause), cause, false).headline;
}

const becausePrefix = /^this happened because /;

/**
 * Returns the run's failure for this cause. A run with several data races has a failure for each.
 */
export function failureOf(
  { failure, outcome }: Pick<FailedRun, "failure" | "outcome">,
  cause: string,
): RunFailure {
  if (failure === undefined) return { cause: outcome, reason: outcome };
  const other = failure.further?.find((each) => each.cause === cause);
  if (other === undefined) return failure;
  if (failure.kind === "violation" || failure.id?.check === replicaCheck) {
    // Its other fields describe the violation, and not the run.
    const { observed, stalls, proof } = failure;
    return { observed, ...(stalls && { stalls }), ...(proof && { proof }), ...other };
  }
  const { headline: _, story: __, knownBug: ___, ...runFields } = failure;
  return { ...runFields, excerpt: [], sites: [], ...other };
}

/** If the reason is just the cause with its values filled in, it becomes the headline. */
function sentencesOf(failure: RunFailure, cause: string, hasSubtests: boolean) {
  const { property, explanation, subtests = [] } = failure;
  const reason = property === undefined ? failure.reason : withoutPrefix(failure.reason, property);
  const [first = "", ...others] = reason.split("\n");
  const firstLine = hasSubtests ? first.replace(` in ${subtests[0]}`, "") : first;
  const sentences = explanation ? [explanation.sentence] : [first, ...others];
  const isCause = (text: string) =>
    [...storedCauses(failure), cause].some((each) => containsCause(text, each));
  const instance = [...(explanation ? [explanation.sentence] : []), firstLine].find(isCause);
  const headline = failure.headline ?? instance?.replace(/(?<!\.)\.$/, "") ?? cause;
  return {
    headline: rewordCause(headline),
    sentences: sentences
      .filter((text) => !isCause(text) && !headline.includes(text.replace(/\.$/, "")))
      .map(rewordCause),
    all: [headline, ...sentences].map((text) => text.replace(/\.$/, "")),
  };
}

function withoutPrefix(reason: string, property: string): string {
  return reason.startsWith(`${property}: `) ? reason.slice(property.length + 2) : reason;
}

/** Reports whether a text contains a cause, where each `#` matches anything. */
function containsCause(text: string, cause: string): boolean {
  const spaced = text.replaceAll(/\s+/g, " ");
  // Both may be truncated in the middle, and masking a path also hides its directories.
  const parts = cause.replace(/ \.\.\. \(# characters\) \.\.\. .*/, "").split(/(?:\/tmp\/)?#|\.\//);
  const limit = cause.length > 400 ? 3 : parts.length;
  let offset = 0;
  return parts.slice(0, limit).every((part) => {
    const found = spaced.indexOf(part, offset);
    offset = found + part.length;
    return found !== -1;
  });
}

/** Keeps only the last of identical events, and avoids repeating a sentence in the final event. */
function withoutRepeats(
  steps: readonly ShownEvent[],
  texts: readonly string[],
  firstLead: Lead | undefined,
): readonly ShownEvent[] {
  const isSame = (a: ShownEvent, b: ShownEvent) =>
    a.text === b.text && (!a.place || a.place === b.place);
  return steps
    .filter(
      (step, i) =>
        step.event === firstLead?.event || !steps.slice(i + 1).some((later) => isSame(step, later)),
    )
    .flatMap((step, i, all) => {
      if (i < all.length - 1 || !texts.includes(step.text.replace(/\.$/, ""))) return [step];
      const isBare = !step.place && (all.length === 1 || step.server === undefined);
      return isBare ? [] : [{ ...step, text: "the run fails here" }];
    });
}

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
