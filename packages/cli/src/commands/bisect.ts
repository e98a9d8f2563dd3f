import { existsSync } from "node:fs";
import { type CommitPlan, commitConfidence, commitPlan } from "../bisect/commit-plan.ts";
import { WorkTree } from "../bisect/work-tree.ts";
import { type ChildSessionRequest, measure, type Results } from "../child-session/measure.ts";
import { randomSeed } from "../open-session.ts";
import { quoted } from "../options/invocation.ts";
import type { Options } from "../options/table.ts";
import type { Counts } from "../results/significance.ts";
import { formatRate } from "../results/statistics.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { untilInterrupted } from "../terminal/interrupt.ts";
import { createOutput } from "../terminal/output.ts";
import { counted } from "../terminal/text.ts";

/** Failures of BAD that are enough to estimate its failure rate. */
const failuresOfBad = 20;
/** Runs of each test in the first attempt to measure BAD. */
const firstRuns = 50;
/** The factor by which the number of runs grows from attempt to attempt. */
const growth = 5;
/** Without --for: real milliseconds after which no further attempt starts. */
const defaultForMs = 60_000;

/**
 * Finds the commit that raised a failure rate. `words`: GOOD, BAD, the tests, and the words of the
 * command after `--`, if there is one. Returns the exit status. Throws UserError.
 */
export async function run(words: readonly string[], given: Options): Promise<number> {
  const marker = process.argv.indexOf("--");
  const command = marker === -1 ? [] : process.argv.slice(marker + 1);
  const [good, bad, ...patterns] = words.slice(0, words.length - command.length);
  const options = optionsFor(given, command);
  const output = createOutput(options);
  return untilInterrupted(async (cancelSignal) => {
    const tree = await WorkTree.add(process.cwd());
    try {
      const session = { patterns, options, cancelSignal };
      return await new Search(tree, output.print, session).run(good!, bad!);
    } finally {
      await tree.remove();
    }
  });
}

/** Sets one seed for all commits, so that equal code gives equal results. Throws UserError. */
function optionsFor(given: Options, command: readonly string[]): Options {
  const seed = given.seed ?? randomSeed();
  if (command.length === 0) return { ...given, seed };
  if (given.exec !== undefined || given.go !== undefined || given.raft !== undefined)
    throw new UserError(
      "bisect: the command after -- is run as the test: leave out --exec, --go and --raft",
    );
  return { ...given, seed, exec: command.map(quoted).join(" "), clock: "real" };
}

interface Session extends ChildSessionRequest {
  readonly cancelSignal: AbortSignal;
}

/** Why the code of a commit cannot be tested. */
interface NotTested {
  readonly why: string;
}

class Search {
  readonly #tree: WorkTree;
  readonly #print: (line: string) => void;
  readonly #session: Session;

  constructor(tree: WorkTree, print: (line: string) => void, session: Session) {
    this.#tree = tree;
    this.#print = print;
    this.#session = session;
  }

  async run(goodName: string, badName: string): Promise<number> {
    const tree = this.#tree;
    const [good, bad] = [await tree.commit(goodName), await tree.commit(badName)];
    if (await tree.isBefore(bad, good))
      throw new UserError(`bisect: ${badName} is not after ${goodName}: give GOOD first, then BAD`);
    await tree.checkOut(bad);
    const { test, counts: ofBad } = await this.#measureBad(badName);
    this.#print(`${badName}: ${test} fails in ${rateOf(ofBad)}`);
    await tree.checkOut(good);
    const ofGood = await this.#measureGood(goodName, test, ofBad);
    this.#print(`${goodName}: ${test} fails in ${rateOf(ofGood)}`);
    const plan = commitPlan(ofGood, ofBad);
    if (!plan)
      throw new UserError(
        `bisect: ${test} fails about as often at ${goodName} as at ${badName}: give an older ` +
          "GOOD, or measure longer with --for",
      );
    return this.#search(good, bad, test, plan);
  }

  /** Finds the test that fails most often in BAD, and measures its failure rate. */
  async #measureBad(name: string): Promise<{ readonly test: string; readonly counts: Counts }> {
    const { patterns, options } = this.#session;
    const endMs = performance.now() + (options.for ?? defaultForMs);
    for (let runs = firstRuns; ; runs *= growth) {
      const tests = await this.#measure(patterns, { runs, failures: failuresOfBad });
      if ("why" in tests)
        throw new UserError(`bisect: the tests cannot be run at ${name}: ${tests.why}`);
      const rate = ({ failed, total }: Counts) => failed / total;
      const [test, counts] = [...tests].reduce((a, b) => (rate(b[1]) > rate(a[1]) ? b : a));
      if (counts.failed >= failuresOfBad) return { test, counts };
      if (performance.now() < endMs) continue;
      if (counts.failed > 0) return { test, counts };
      throw new UserError(
        `bisect: no test failed in ${counted(counts.total, "run")} at ${name}: measure longer ` +
          "with --for",
      );
    }
  }

  /** Measures GOOD in as many runs as would show the failure rate of BAD. */
  async #measureGood(name: string, test: string, bad: Counts): Promise<Counts> {
    const { runs } = commitPlan({ failed: 0, total: 1 }, bad)!;
    const counts = await this.#measureTest(test, { runs, failures: failuresOfBad });
    if ("why" in counts)
      throw new UserError(`bisect: ${test} cannot be run at ${name}: ${counts.why}`);
    return counts;
  }

  async #search(good: string, bad: string, test: string, plan: CommitPlan): Promise<number> {
    const tree = this.#tree;
    let state = await tree.start(good, bad);
    const [steps, failures] = [counted(state.stepsLeft, "step"), counted(plan.failures, "run")];
    this.#print(
      `About ${steps} left. A commit is bad if ${failures} of at most ${plan.runs} ` +
        `fail${plan.failures === 1 ? "s" : ""} (${commitConfidence * 100}% confidence)`,
    );
    while (state.firstBad === undefined && state.candidates.length === 0) {
      const counts = await this.#measureTest(test, plan);
      const [mark, result] = judge(counts, plan);
      this.#print(`  ${mark.padEnd(4)}  ${await tree.describe("HEAD")} (${result})`);
      state = await tree.mark(mark);
    }
    if (state.firstBad !== undefined) return this.#confirm(state.firstBad, test, plan);
    this.#print("Some commits cannot be tested. The first bad commit is one of:");
    for (const commit of state.candidates) this.#print(`  ${await tree.describe(commit)}`);
    return exitCodes.noEvidence;
  }

  /** Measures the failure rate of the commit that was found, as one failure may be chance. */
  async #confirm(commit: string, test: string, plan: CommitPlan): Promise<number> {
    await this.#tree.checkOut(commit);
    const counts = await this.#measureTest(test, { ...plan, failures: plan.runs });
    this.#print(`First bad commit: ${await this.#tree.describe(commit)}`);
    if ("why" in counts || counts.failed < plan.failures) {
      this.#print(`Not confirmed: ${test} did not fail there again. Measure longer with --for`);
      return exitCodes.noEvidence;
    }
    this.#print(`${test} fails there in ${rateOf(counts)}`);
    return exitCodes.passed;
  }

  async #measureTest(test: string, plan: CommitPlan): Promise<Counts | NotTested> {
    const measured = await this.#measure([test], plan);
    return "why" in measured ? measured : measured.get(test)!;
  }

  /** Throws UserError if the runs fail to start for a reason other than the code of the commit. */
  async #measure(
    patterns: readonly string[],
    { runs, failures }: CommitPlan,
  ): Promise<Results | NotTested> {
    const { directory } = this.#tree;
    if (!existsSync(directory)) return { why: "the current directory does not exist there" };
    const options = { ...this.#session.options, iter: runs, maxFailures: failures };
    const measured = await measure({ patterns, options }, directory, this.#session.cancelSignal);
    const { notLoaded, noTest } = exitCodes;
    if ("why" in measured && measured.exitCode !== notLoaded && measured.exitCode !== noTest)
      throw new UserError(`bisect: ${measured.why}`, measured.exitCode);
    return measured;
  }
}

function judge(
  counts: Counts | NotTested,
  { failures }: CommitPlan,
): [mark: "good" | "bad" | "skip", result: string] {
  if ("why" in counts) return ["skip", counts.why];
  const result = `${counts.failed} of ${counts.total} failed`;
  return [counts.failed >= failures ? "bad" : "good", result];
}

/** Formats a failure rate: `12 of 5000 runs: 0.24% (0.14 to 0.42%)`. */
function rateOf({ failed, total }: Counts): string {
  return `${failed} of ${counted(total, "run")}: ${formatRate(failed, total)}`;
}
