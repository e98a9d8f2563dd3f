// Compares the runs of one cause with passing runs of its test, after the command's own runs.

import {
  type Branch,
  type BranchTrace,
  isThrown,
  type RunComparison,
  type SeparatingBranch,
  testMistakeCheck,
} from "@raft-stress/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { codeAt } from "@raft-stress/system/files";
import { splitPlace } from "@raft-stress/timeline";
import { hasOtherTests } from "../../results/cause-count.ts";
import type { Cause, FailedRun } from "../../results/tally.ts";
import type { BranchRuns, TracedRun } from "../../running/branch-runs.ts";
import {
  type Budget,
  type Deadlines,
  minBudgetMs,
  moreTimeOption,
  untilAborted,
} from "../../running/budget.ts";
import type { Command } from "../../running/command.ts";
import { failsAlways, type Gathered, gather, hasEnough } from "./gather.ts";
import { type Difference, separatingBranches } from "./separate.ts";
import { readGathered, saveGathered } from "./store.ts";

interface Parts {
  readonly command: Command;
  readonly cause: Cause;
  readonly source: BranchRuns;
  /** The name that the test has for `source`. */
  readonly test: string;
  readonly identity: string;
  readonly gathered: Gathered;
  readonly deadlines: Deadlines;
  /** Whether runs may be added to those that an earlier command has gathered. */
  readonly maySearch: boolean;
}

/** Returns undefined if there is nothing to compare. */
export function openComparison(command: Command, cause: Cause, deadlines: Deadlines) {
  const { backend, session } = command;
  const { job } = cause.shortest;
  const { backend: owner = backend, test = job.test } = backend.partOf?.(job.test) ?? {};
  const source = owner.branchRuns?.(test);
  // The branches of other tests would be in the comparison.
  if (source === undefined || !isComparable(cause.shortest) || hasOtherTests(cause.shortest))
    return;

  const { tally, found } = cause.tests.find((each) => each.tally.test.name === job.test)!;
  const { codeHash, simulation, options } = owner.origin;
  // The places of branches are relative to the current directory.
  const code = [codeHash, simulation, process.cwd()];
  const identity = JSON.stringify([code, test, cause.text, options.race, options.testArgs]);
  const { replayedLog } = session.request;
  const stored = replayedLog === undefined ? undefined : readGathered(replayedLog, identity);
  const maySearch = !source.isExplained && deadlines.budgetMs >= minBudgetMs;
  const hasAlwaysFailed = tally.total > 1 && tally.failed === tally.total;
  if (stored === undefined && (hasAlwaysFailed || !maySearch)) return undefined;
  const knownSeeds = [...(found.seeds ?? [job.seed])];
  const gathered = stored ?? { failing: [], passing: [], knownSeeds, runs: 0 };
  const parts = { command, cause, source, test, identity, gathered, deadlines, maySearch };
  return new CauseComparison(parts);
}

function isComparable({ failure, external, outcome, length }: FailedRun): boolean {
  const isRepeatable = external === undefined && outcome !== "nondeterministic" && length > 0;
  if (failure === undefined || !isRepeatable || failure.context.isStoppedByFor) return false;
  // Runs that note their branches do not compare replicas, and would all seem to pass.
  if (failure.kind === "divergence") return false;
  // A data race does not end its run, and its report has both lines already.
  const hasNoMoment = ["race", "spinning", "memory"].includes(failure.kind);
  return !hasNoMoment && failure.id?.check !== testMistakeCheck;
}

export class CauseComparison {
  readonly #parts: Parts;
  #differences: readonly Difference[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Takes a share of the time for searches. `shown` is the run that shrinking has found. */
  async compare(shown: FailedRun, share: number): Promise<RunComparison | undefined> {
    const { cause, identity, gathered, deadlines, maySearch } = this.#parts;
    if (maySearch && deadlines.searches.isOver && gathered.runs === 0)
      return this.#resultWith(undefined);
    try {
      // This builds the hooks, which the recordings need too.
      const trace = await this.#traceOf(shown);
      if (maySearch) await this.#gather(shown, deadlines.searches.part(share));
      if (failsAlways(gathered)) return undefined;
      const logs = [cause.shortest.log, shown.log].filter((log) => log !== undefined);
      saveGathered(new Set(logs), identity, gathered);
      this.#differences = separatingBranches(gathered, (branch) => guardsCrash(branch, shown));
      return this.#resultWith(trace);
    } catch (error) {
      // The verdict is valid without a comparison, so the error is only noted.
      const text = error instanceof UserError ? error.message : `${error}; please report this`;
      return { ...this.#resultWith(undefined), resume: undefined, error: text };
    }
  }

  /** Returns the result with the events of another run that has the same failure. */
  async shownIn(run: FailedRun): Promise<RunComparison> {
    return this.#resultWith(await this.#traceOf(run));
  }

  async #gather(shown: FailedRun, budget: Budget): Promise<void> {
    const { command, cause, source, test, gathered } = this.#parts;
    const { output } = command.session;
    const { job, failure } = cause.shortest;
    const progress = await output.startSearch(`explaining ${job.test}`, budget.ms);
    const onProgress = (runs: number) => progress.update("comparing with passing runs", runs);
    onProgress(gathered.runs);
    await gather(gathered, {
      source,
      job: { ...job, test },
      forcing: shown.variation,
      isHang: failure?.kind === "timeout",
      capacity: command.backend.executor.capacity,
      budget,
      hasCause: (run) => this.#hasCause(run),
      onProgress,
    }).finally(progress.stop);
  }

  /** These runs are not explained, and an explanation may append to a cause. */
  #hasCause({ result: { failure } }: TracedRun): boolean {
    return failure !== undefined && this.#parts.cause.text.startsWith(failure.cause);
  }

  /** Returns undefined if the hooks make it another run, or the time is up. */
  async #traceOf({ job, variation, length, failure }: FailedRun) {
    const { source, test, deadlines } = this.#parts;
    const { signal } = deadlines.whole;
    if (signal.aborted) return undefined;
    const traced = { job: { ...job, test }, isRepetition: true, ...(variation && { variation }) };
    const run = await untilAborted(source.run(traced, signal), signal).catch((error) => {
      if (!signal.aborted) throw error;
      return undefined;
    });
    const isSame = run?.result.events === length && run.result.failure?.kind === failure?.kind;
    return isSame && this.#hasCause(run) ? run.trace : undefined;
  }

  #resultWith(shown: BranchTrace | undefined): RunComparison {
    const { gathered, cause, deadlines, maySearch } = this.#parts;
    const { forLog } = this.#parts.command.session.commandLine;
    const { failing, passing } = gathered;
    const { log } = cause.shortest;
    const needsRuns = this.#differences.length === 0 && !hasEnough(gathered);
    const mayPass = passing.length > 0 || failing.length === 0;
    const canResume = needsRuns && log !== undefined && maySearch && mayPass;
    return {
      failing: failing.length,
      passing: passing.length,
      forced: failing.filter(({ isForced }) => isForced).length,
      branches: this.#differences.map((difference) => this.#describe(difference, shown)),
      resume: canResume ? `${forLog("replay", log)} ${moreTimeOption(deadlines)}` : undefined,
    };
  }

  #describe(difference: Difference, trace: BranchTrace | undefined): SeparatingBranch {
    const { branch, failing, passing } = difference;
    const { place, condition } = branch;
    const code = { place, function: branch.function, condition, source: codeAt(place) };
    const described = { ...code, kind: "taken", failing, passing } as const;
    const visit = trace?.visits.find((each) => each.branch.id === branch.id);
    if (visit === undefined) return described;
    if (visit.isOfTest && !this.#parts.source.recordsTests) return described;
    const { event, atMs } = visit;
    return { ...described, shown: { event, atMs, place: visit.branch.place } };
  }
}

/** The condition in front of a `panic` or a `throw` is an assertion. */
function guardsCrash({ place }: Branch, { outcome, failure }: FailedRun): boolean {
  const thrownAt = isThrown(failure) ? failure.place : undefined;
  const crash = failure?.sites?.[0]?.place ?? /^.*?:\d+/.exec(thrownAt ?? "")?.[0];
  if (outcome !== "crash" || crash === undefined) return false;
  const branch = splitPlace(place);
  const { file, line } = splitPlace(crash);
  const isJustBefore = branch.file === file && branch.line <= line && line <= branch.line + 2;
  return isJustBefore && /panic|fatal|throw|assert/i.test(codeAt(crash) ?? "");
}
