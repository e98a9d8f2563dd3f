import {
  type Proof,
  withContext,
  withDescription,
  withFindings,
  withNotes,
  withProof,
} from "@raft-stress/results";
import { failureOf, leadsOf } from "../results/cause-failure.ts";
import { isFrequent } from "../results/importance.ts";
import { withSource } from "../results/source-line.ts";
import {
  type Cause,
  causesOf,
  explainedCauses,
  type FailedRun,
  failedRun,
  type Tally,
} from "../results/tally.ts";
import { type Budget, type Deadlines, minBudgetMs } from "../running/budget.ts";
import type { Command } from "../running/command.ts";
import type {
  Investigation,
  Investigations,
  ProvenLines,
  Reduction,
  Refine,
} from "../running/reduction.ts";
import { hasEarlierControl, type Session } from "../running/request.ts";
import { type CauseComparison, openComparison } from "./branches/comparison.ts";
import { continueViolations } from "./continue-violations.ts";
import { completeControls } from "./control/extra-runs.ts";
import { measureNeededDelays } from "./needed-delays.ts";
import { prepareRecording, recordPages } from "./record-causes.ts";

export interface ExplainOptions {
  /** Receives the recorded runs, keyed by `Cause.key`. */
  readonly found: Map<string, Investigation>;
  readonly deadlines: Deadlines;
  /** Whether Ctrl-C has stopped the runs. */
  readonly isAfterSignal: boolean;
  /** Called after each cause. */
  onReduced(): void;
  /** Called when only the recordings for report.html are left. */
  onExplained(found: Investigations): Promise<void>;
}

/**
 * Does the most useful work first: the delay that each cause needs, what a lab's own tests say, the
 * searches for each cause in turn, the recordings for their leads, the controls for checking a fix,
 * and the recordings for report.html. The shrunk runs replace those in the tally, so that `merge`
 * can show them.
 */
export async function explain(command: Command, options: ExplainOptions): Promise<void> {
  const { found, deadlines, isAfterSignal, onExplained } = options;
  const { report } = command.session.options;
  if (deadlines.budgetMs >= minBudgetMs)
    await measureNeededDelays(command, deadlines.searches.part(1 / 3));
  const causes = causesOf(command.tally);
  if (!isAfterSignal) announce(causes.slice(0, explainedCauses), command.session);
  const explainer = new Explainer(command, options);
  if (deadlines.budgetMs >= minBudgetMs)
    await continueViolations(command, deadlines.searches.part(1 / 4));
  await explainer.search(causes);
  // Outside a lab, Go needs another build for a recording.
  if (report || deadlines.budgetMs >= minBudgetMs) await explainer.recordLeads();
  const isCounting = deadlines.budgetMs >= minBudgetMs && !hasEarlierControl(command.session);
  if (isCounting) await completeControls(command, deadlines.whole.part(1 / 3));
  if (!report) return;
  if (!deadlines.repetitions.aborted) await onExplained(found);
  const keys = [...found.keys()].filter((key) => !explainer.followers.has(key));
  await recordPages(command, found, keys, deadlines.whole.signal);
}

class Explainer {
  /** The causes whose proof has the lines of an earlier one. That one's report covers them. */
  readonly followers = new Set<string>();
  readonly #command: Command;
  readonly #options: ExplainOptions;
  readonly #latest = new Map<string, Cause>();
  readonly #compared = new Map<string, CauseComparison>();
  /** The places of each proof so far. */
  readonly #provenPlaces = new Set<string>();
  readonly #postponed: [Cause, Refine][] = [];

  constructor(command: Command, options: ExplainOptions) {
    this.#command = command;
    this.#options = options;
  }

  /** A search leaves half of the time to later ones, which may not need it. */
  async search(causes: readonly Cause[]): Promise<void> {
    const { deadlines, isAfterSignal } = this.#options;
    const { searches } = deadlines;
    const shown = causes.slice(0, explainedCauses);
    // Without a time limit, shrinking every cause could take much longer than finding it.
    const shrinksAllPlans = this.#command.session.options.for !== undefined && !isAfterSignal;
    const others = causes.slice(explainedCauses);
    const withPlans = shrinksAllPlans
      ? others.filter((it) => it.shortest.failure?.context.plan)
      : [];
    const isOpen = (later: readonly Cause[]) => later.some(({ key }) => !this.#latest.has(key));
    for (const [i, cause] of shown.entries()) {
      if (deadlines.repetitions.aborted) return;
      // It has taken over the proof of another cause.
      if (this.#latest.has(cause.key)) continue;
      const comparing = openComparison(this.#command, cause, deadlines);
      const share = () => (isOpen(shown.slice(i + 1)) || withPlans.length > 0 ? 1 / 2 : 1);
      const search = searches.part(comparing ? 1 / 2 : share());
      const { reduced, reduction } = await this.#reduce(cause, i, search);
      if (this.followers.has(cause.key)) continue;
      if (reduction.provenLines) await this.#shareProof(reduction.provenLines, causes);
      if (comparing === undefined || reduction.type === "notRepeated") continue;
      const comparison = await comparing.compare(reduced.shortest, share());
      this.#show(reduced, { ...reduced.shortest, comparison });
      if (comparison?.branches.length) this.#compared.set(cause.key, comparing);
    }
    for (const [i, cause] of withPlans.entries()) {
      const search = searches.part(1 / (withPlans.length - i));
      if (search.ms >= minBudgetMs) await this.#reduce(cause, causes.indexOf(cause), search);
    }
    for (const [i, [cause, refine]] of this.#postponed.entries()) {
      const better = await refine(searches.part(1 / (this.#postponed.length - i)));
      if (better !== undefined) this.#keep(cause, better);
    }
  }

  /**
   * Tries the slow lines of a cause for all that have no proof, which then need no search of their
   * own. Each success earns half of the remaining time again.
   */
  async #shareProof(lines: ProvenLines, causes: readonly Cause[]): Promise<void> {
    const { searches } = this.#options.deadlines;
    let search = searches.part(1 / 2);
    for (const [rank, original] of causes.entries()) {
      const cause = this.#latest.get(original.key) ?? original;
      const { proof, context } = cause.shortest.failure ?? {};
      if (proof?.rate !== undefined || context?.plan !== undefined || search.isOver) continue;
      const { reduction } = await this.#reduce(cause, rank, search, lines);
      if (reduction.type === "recorded") search = searches.part(1 / 2);
    }
  }

  async #reduce(cause: Cause, rank: number, search: Budget, provenLines?: ProvenLines) {
    const { session, backend, saveLog } = this.#command;
    const { deadlines } = this.#options;
    const { job } = cause.shortest;
    const name = rank === 0 ? "shortest" : `shortest-${rank + 1}`;
    const reduction = await backend.reduce!({
      cause: cause.text,
      run: cause.shortest,
      failsAlways: cause.tests.some(
        ({ tally }) => tally.test.name === job.test && tally.failed === tally.total,
      ),
      isFrequent: isFrequent(cause),
      search,
      deadlines,
      provenLines,
      startProgress: (ms) => session.output.startSearch(`shrinking ${job.test}`, ms),
      saveLog: (result) => saveLog(result, name),
    });
    if (provenLines && reduction.type !== "recorded") return { reduced: cause, reduction };
    // A cause that had its own search may come first in its group, and so get the report.
    const wasSearched = this.#latest.has(cause.key);
    const reduced = this.#keep(cause, reduction);
    if (reduction.type === "recorded" && reduction.refine)
      this.#postponed.push([reduced, reduction.refine]);
    const lines = reduced.shortest.failure?.proof?.lines ?? [];
    const places = lines
      .map(({ place }) => place)
      .sort()
      .join();
    if (this.#provenPlaces.has(places) && !wasSearched) this.followers.add(cause.key);
    if (places) this.#provenPlaces.add(places);
    return { reduced, reduction };
  }

  async recordLeads(): Promise<void> {
    const { found, deadlines } = this.#options;
    for (const [key, cause] of this.#latest) {
      const investigation = found.get(key);
      if (investigation === undefined || this.followers.has(key)) continue;
      const { leads, failure, comparison } = cause.shortest;
      // Real servers have their leads already.
      if (!this.#command.session.options.report && !failure?.observed?.isPlainTest) continue;
      // A run may have several causes, and each has its own leads.
      const ofCause = { ...investigation.run, failure: failureOf(investigation.run, cause.text) };
      const shown = { ...investigation, run: ofCause, leads };
      const hasResume = comparison?.resume !== undefined && !failure?.findings.explanation;
      const page = await prepareRecording(this.#command, shown, deadlines, hasResume);
      if (page === undefined) continue;
      const { run, withEvents } = await withRecording(
        cause.shortest,
        page,
        this.#compared.get(key),
      );
      const recorded = { ...investigation.run, failure: run.failure };
      found.set(key, { ...investigation, run: recorded, page });
      this.#show(cause, run, withEvents);
    }
  }

  #keep(cause: Cause, reduction: Reduction): Cause {
    if (reduction.type === "recorded") this.#options.found.set(cause.key, reduction);
    const { control } = reduction;
    const run = reducedRun(reduction, cause.shortest);
    return this.#show(cause, { ...run, ...(control && { control }) });
  }

  #show(cause: Cause, run: FailedRun, withEvents = run): Cause {
    const leads = leadsOf(withEvents, cause.text).map(withSource);
    const shown = { ...cause, shortest: { ...run, leads } };
    replaceShortest(this.#command.tally, cause, shown.shortest);
    this.#latest.set(cause.key, shown);
    this.#options.onReduced();
    return shown;
  }
}

/** Adds what a recording has shown. The leads must come from `withEvents`, which was recorded. */
async function withRecording(
  shown: FailedRun,
  page: NonNullable<Investigation["page"]>,
  comparing: CauseComparison | undefined,
) {
  const { otherLog, note } = page;
  const own = shown.failure!;
  const { proof } = own;
  const { sites, findings } = page.run.failure!;
  const noted = withNotes(withFindings(own, { state: findings.state }), note ? [note] : []);
  const other = otherLog === undefined ? undefined : failedRun(page.run, otherLog);
  const run = {
    ...shown,
    failure: withDescription(noted, { sites: other ? undefined : sites }),
    comparison: other && comparing ? await comparing.shownIn(other) : shown.comparison,
    recorded: otherLog === undefined ? undefined : { log: otherLog },
  };
  const ofPage = proof && (otherLog === undefined ? proof : withoutEvents(proof));
  const failure = withProof(page.run.failure!, ofPage);
  return { run, withEvents: { ...run, failure } };
}

/** The events of a proof's lines are those of the run that the experiments began with. */
function withoutEvents(proof: Proof): Proof {
  const lines = proof.lines?.map(({ place, text }) => ({ place, text }));
  return { ...proof, ...(lines && { lines }) };
}

/** Says that shrinking plans begins. It may take minutes, in which the user can read the logs. */
function announce(causes: readonly Cause[], { options, output, request }: Session): void {
  const isRepetition = options.plan || options.slowLines || request.replayedLog;
  const hasPlans = causes.some(({ shortest }) => shortest.failure?.context.plan);
  if (!hasPlans || isRepetition || options.quiet || options.explainBudget === 0) return;
  output.notify(
    "raft-stress: all runs have finished; shrinking the failures (Ctrl-C skips it) ...",
  );
}

function reducedRun(reduction: Reduction, run: FailedRun): FailedRun {
  if (reduction.type === "recorded") return failedRun(reduction.run, reduction.log);
  const { failure } = run;
  if (failure === undefined) return run;
  if (reduction.type === "unrecorded") {
    const { proof, stalls } = reduction;
    return { ...run, failure: withProof(withContext(failure, { stalls }), proof) };
  }
  const note = reduction.isInexact
    ? "its seed did not fail again: the run depends on real time, as with an external program"
    : "its seed no longer reproduces this failure: the code or raft-stress has changed";
  return { ...run, failure: { ...failure, notes: [...new Set([...(failure.notes ?? []), note])] } };
}

/**
 * Replaces the run only for this cause: a run with several data races represents several causes.
 */
function replaceShortest(
  { tests }: Tally,
  { text, shortest: previous }: Cause,
  shortest: FailedRun,
) {
  for (const { causes } of tests) {
    const cause = causes.get(text);
    if (cause?.shortest === previous) cause.shortest = shortest;
  }
}
