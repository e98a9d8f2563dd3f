// Decides which runs of a package's plain tests share a process. The jobs of its tests that have
// the same iteration form a round.

import { formatSeed, type Job, parseSeed, runSeed } from "@raft-stress/results";
import type { TestOrder } from "@raft-stress/results/variation";
import { selectsSubtests } from "@raft-stress/results/variation";
import type { Session } from "@raft-stress/runner";
import { iterationsOf } from "@raft-stress/runner";
import type { Settings } from "@raft-stress/runner/settings";
import {
  outcomesOf,
  type SharedFailure,
  type SharedOutcome,
  type SharedProcess,
} from "./outcomes.ts";

export interface RoundsOptions<Process extends SharedProcess> {
  readonly session: Pick<Session, "options" | "seed" | "request">;
  /** Returns the selected tests that can share a process, in the order of `go test`. */
  tests(): readonly string[];
  readonly hasTestMain: boolean;
  /** Whether only the first round is shared. */
  readonly sharesOnce?: boolean;
  /** Returns the order in which --shuffle runs the tests. */
  shuffled(tests: readonly string[], seed: string): readonly string[];
  run(job: Job, order: TestOrder, signal?: AbortSignal): Promise<Process>;
}

/** Without --shuffle, one in so many rounds is shared, and the first always is. */
const sharedRoundInterval = 4;
/** With --sequential, a round that has been dropped is executed again for the next test. */
const maxKeptOutcomes = 100_000;

/** Reports whether a test that has passed in a shared process must also run alone. */
export function needsOwnRuns({ archive, testArgs }: Settings): boolean {
  // Only of a single test does Go say that none of its subtests is selected.
  return archive || selectsSubtests(testArgs);
}

type Outcomes<Process extends SharedProcess> = ReadonlyMap<string, SharedOutcome<Process>>;

export class Rounds<Process extends SharedProcess> {
  readonly #options: RoundsOptions<Process>;
  readonly #rounds = new Map<number, Promise<Outcomes<Process>>>();
  readonly #inProgress = new Set<number>();
  /** By test and cause, the first failure. It is undefined once a job has taken such a failure. */
  readonly #untaken = new Map<string, SharedFailure<Process> | undefined>();
  readonly #startMs = performance.now();
  #sharedMs = 0;

  constructor(options: RoundsOptions<Process>) {
    this.#options = options;
  }

  /** Returns undefined if the job has its own process. `signal` gives up a round that it starts. */
  async outcomeOf(job: Job, signal?: AbortSignal): Promise<SharedOutcome<Process> | undefined> {
    const outcomes = await this.#outcomesFor(job, signal);
    const outcome = outcomes?.get(job.test);
    if (outcome?.type === "failed") this.#untaken.set(keyOf(outcome), undefined);
    if (outcome?.type !== "passed" || !this.#options.session.request.otherTests) return outcome;
    const skippedOtherTests = [...outcomes!].flatMap(([test, other]) =>
      other.type === "passed" && other.result.isSkipped ? test : [],
    );
    return { ...outcome, result: { ...outcome.result, skippedOtherTests } };
  }

  /** Returns the failures that no job has asked for, for example because the time was up. */
  takeFailures(): readonly SharedFailure<Process>[] {
    const failures = [...this.#untaken.values()].filter((failure) => failure !== undefined);
    for (const failure of failures) this.#untaken.set(keyOf(failure), undefined);
    // A negative iteration is none that --resume or `merge` expects.
    return failures.map(({ result, ...failure }) => ({
      ...failure,
      result: { ...result, job: { ...result.job, iteration: -1 } },
    }));
  }

  async #outcomesFor(job: Job, signal?: AbortSignal): Promise<Outcomes<Process> | undefined> {
    const { iteration } = job;
    const { shuffle, testOrder, repeat } = this.#options.session.options;
    const isRepeated = repeat > 1 && (iteration === 0 || this.#hasUnselected);
    const order = { repeat: isRepeated ? repeat : 1 };
    const hasOtherTests = () => this.#options.tests().length > 1 || isRepeated;
    if (testOrder !== undefined && !shuffle) return undefined;
    if (this.#hasUnselected) return hasOtherTests() ? this.#execute(job, order, signal) : undefined;
    const known = this.#rounds.get(iteration);
    if (known === undefined)
      return this.#isDue(iteration) && hasOtherTests()
        ? this.#start(job, order, signal)
        : undefined;
    // A worker that would only wait executes a later round meanwhile.
    if (this.#inProgress.has(iteration)) await this.#startNextAfter(job, signal);
    return known;
  }

  /** Whether the other tests of a process have no jobs, so that each job has its own round. */
  get #hasUnselected(): boolean {
    const { options, request } = this.#options.session;
    return options.testOrder !== undefined || request.otherTests !== undefined;
  }

  get #interval(): number {
    return this.#options.session.options.shuffle ? 1 : sharedRoundInterval;
  }

  #isDue(iteration: number): boolean {
    if (iteration === 0) return true;
    if (iteration < 0 || iteration % this.#interval !== 0 || this.#options.sharesOnce) return false;
    // With --for, a quick test has far more runs than a slow one, which each round would execute.
    const isTimed = this.#options.session.options.for !== undefined;
    return !isTimed || this.#sharedMs * this.#interval <= performance.now() - this.#startMs;
  }

  async #startNextAfter(job: Job, signal?: AbortSignal): Promise<void> {
    const { options } = this.#options.session;
    let iteration = job.iteration;
    while (this.#rounds.has(iteration)) iteration += this.#interval;
    const isCertain = options.for === undefined && options.shard === undefined && !options.bail;
    if (isCertain && iteration < iterationsOf(options) && this.#isDue(iteration))
      await this.#start({ ...job, iteration }, {}, signal);
  }

  #start(job: Job, order: TestOrder, signal?: AbortSignal): Promise<Outcomes<Process>> {
    const { session, tests } = this.#options;
    const { iteration } = job;
    // The first seed may be that of a failed run, which a replay has chosen.
    const seed =
      iteration === 0
        ? job.seed
        : formatSeed(runSeed(parseSeed(session.seed)!, "round", iteration));
    const startMs = performance.now();
    this.#inProgress.add(iteration);
    const round = this.#execute({ ...job, seed }, order, signal).finally(() => {
      this.#inProgress.delete(iteration);
      this.#sharedMs += (performance.now() - startMs) / session.options.workers;
    });
    this.#rounds.set(iteration, round);
    if (this.#rounds.size > Math.max(maxKeptOutcomes / tests().length, this.#inProgress.size))
      this.#rounds.delete(this.#rounds.keys().next().value!);
    return round;
  }

  async #execute(job: Job, { repeat = 1 }: TestOrder, signal?: AbortSignal) {
    const { session, tests, shuffled, run, hasTestMain } = this.#options;
    const order = session.options.shuffle ? shuffled(tests(), job.seed) : tests();
    const outcomes = await outcomesOf(order, { repeat, hasTestMain }, (part) =>
      run({ ...job, test: part[0]! }, { testOrder: part.join(), repeat }, signal),
    );
    if (this.#hasUnselected) return outcomes;
    for (const outcome of outcomes.values())
      if (outcome.type === "failed" && !this.#untaken.has(keyOf(outcome)))
        this.#untaken.set(keyOf(outcome), outcome);
    return outcomes;
  }
}

function keyOf({ result: { job, failure } }: SharedFailure<SharedProcess>): string {
  return `${job.test} ${failure?.cause}`;
}
