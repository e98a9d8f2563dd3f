import { resolve } from "node:path";
import type { Options } from "@raft-stress/options";
import { forSubject, printNotices } from "@raft-stress/options";
import { pluralise } from "@raft-stress/results";
import { randomSeed } from "@raft-stress/runner";
import type { Counts } from "@raft-stress/runner/results";
import { formatRate } from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { untilInterrupted } from "@raft-stress/system/interrupt";
import { shQuote } from "@raft-stress/system/shell";
import {
  type BisectRule,
  bisectRule,
  commitConfidence,
  runsAtGood,
} from "../bisect/bisect-rule.ts";
import {
  type ChildSessionRequest,
  type MeasuredResults,
  measure,
  type TestRuns,
} from "../bisect/measure.ts";
import { Repository } from "../bisect/repository.ts";
import { describeFailures, SoughtFailures } from "../bisect/sought.ts";
import { WorkTree } from "../bisect/work-tree.ts";
import { createOutput } from "../terminal/output.ts";

/** The number of failures at BAD that is enough to estimate its failure rate. */
const targetFailures = 20;
/** Runs of each test in the first attempt to measure BAD. */
const firstRuns = 50;
/** The factor by which the number of runs grows from attempt to attempt. */
const growth = 5;
/** Without --for, no new attempt starts after this many real milliseconds. */
const defaultForMs = 60_000;

const sharedCodeHint =
  "If GOOD passes in your checkout, the test may need a build (--before), or load installed " +
  "code instead of the commit's.";

/**
 * Finds the commit that raised a failure rate. `args` holds GOOD, BAD, the tests, and the command
 * after `--` if there is one. Returns the exit status. Throws UserError.
 */
export async function run(args: readonly string[], chosen: ChosenOptions): Promise<number> {
  const separator = process.argv.indexOf("--");
  const command = separator === -1 ? [] : process.argv.slice(separator + 1);
  const [good, bad, ...patterns] = args.slice(0, args.length - command.length);
  const withSubject = { ...chosen, options: optionsFor(chosen.options, command) };
  const { options, notices } = forSubject(withSubject, command.length > 0 ? "exec" : undefined);
  printNotices(notices);
  const output = createOutput(options);
  return untilInterrupted(async (cancelSignal) => {
    const repository = await Repository.open(process.cwd());
    const tree = new WorkTree(repository, chosen.directory ?? process.cwd());
    try {
      const inTree = await tree.redirect({ patterns, options });
      const session = { ...inTree, usesMachine: chosen.usesMachine, cancelSignal };
      return await new Search(repository, tree, output.print, session).run(good!, bad!);
    } finally {
      await tree.remove();
    }
  });
}

/** Sets one seed for all commits, so that equal code gives equal results. Throws UserError. */
function optionsFor(given: Options, command: readonly string[]): Options {
  const seed = given.seed ?? randomSeed();
  // Use the current test files for every commit, because a test is usually written after the bug.
  const tests = given.tests?.map((file) => resolve(file));
  if (command.length === 0) return { ...given, seed, tests };
  if (given.exec !== undefined || given.go !== undefined || given.raft !== undefined)
    throw new UserError(
      "bisect: the command after -- is run as the test: remove --exec, --go and --raft",
    );
  return { ...given, seed, exec: command.map(shQuote).join(" "), clock: "real" };
}

interface Session extends ChildSessionRequest {
  readonly cancelSignal: AbortSignal;
}

/** Why the code of a commit cannot be tested. */
interface NotTested {
  readonly why: string;
}

class Search {
  readonly #repository: Repository;
  readonly #tree: WorkTree;
  readonly #print: (line: string) => void;
  readonly #session: Session;

  constructor(
    repository: Repository,
    tree: WorkTree,
    print: (line: string) => void,
    session: Session,
  ) {
    this.#repository = repository;
    this.#tree = tree;
    this.#print = print;
    this.#session = session;
  }

  async run(goodName: string, badName: string): Promise<number> {
    const repository = this.#repository;
    const [good, bad] = [await repository.commit(goodName), await repository.commit(badName)];
    const bases = await repository.mergeBases(good, bad);
    if (bases.includes(bad))
      throw new UserError(`bisect: ${badName} is not after ${goodName}: give GOOD first, then BAD`);
    const { test, counts: badCounts } = await this.#measureBad(bad, badName);
    this.#print(`${badName}: ${test} fails in ${formatCounts(badCounts)}`);
    this.#print(`  with: ${describeFailures(badCounts)}`);
    const sought = new SoughtFailures(test, badCounts);
    const goodCounts = await this.#measureGood(good, goodName, test, badCounts);
    this.#print(`${goodName}: ${test} fails in ${formatCounts(goodCounts)}`);
    const rule = bisectRule(goodCounts, badCounts);
    if (!rule) {
      const causes = describeFailures(goodCounts);
      const mayShareCode = sought.among(goodCounts).failed === goodCounts.total;
      throw new UserError(
        `bisect: ${test} fails about as often at ${goodName} as at ${badName}: give an older ` +
          "GOOD, or measure longer with --for" +
          (causes ? `. At ${goodName}, it failed with: ${causes}` : "") +
          (mayShareCode ? `\n${sharedCodeHint}` : ""),
      );
    }
    for (const base of bases) if (base !== good) await this.#checkBase(base, sought, rule);
    return this.#search(good, bad, sought, rule);
  }

  /** Finds the test that fails most often in BAD, and measures its failure rate. */
  async #measureBad(
    commit: string,
    name: string,
  ): Promise<{ readonly test: string; readonly counts: TestRuns }> {
    const { patterns, options } = this.#session;
    const endMs = performance.now() + (options.for ?? defaultForMs);
    for (let runs = firstRuns; ; runs *= growth) {
      const tests = await this.#measure(commit, patterns, { runs, failures: targetFailures });
      if ("why" in tests)
        throw new UserError(`bisect: the tests cannot be run at ${name}: ${tests.why}`);
      const rate = ({ failed, total }: Counts) => failed / total;
      const [test, counts] = [...tests].reduce((a, b) => (rate(b[1]) > rate(a[1]) ? b : a));
      if (counts.failed >= targetFailures) return { test, counts };
      if (performance.now() < endMs) continue;
      if (counts.failed > 0) return { test, counts };
      throw new UserError(
        `bisect: no test failed in ${pluralise(counts.total, "run")} at ${name}: measure longer ` +
          "with --for, and check that --go, --raft or a command names your code",
      );
    }
  }

  async #measureGood(commit: string, name: string, test: string, bad: Counts): Promise<TestRuns> {
    const runs = runsAtGood(bad);
    const counts = await this.#measureTest(commit, test, { runs, failures: targetFailures });
    if ("why" in counts)
      throw new UserError(`bisect: ${test} cannot be run at ${name}: ${counts.why}`);
    return counts;
  }

  /** Used when GOOD is on another branch. Throws UserError unless the merge base is good too. */
  async #checkBase(base: string, sought: SoughtFailures, rule: BisectRule): Promise<void> {
    if ((await this.#mark(base, sought, rule)) === "good") return;
    throw new UserError(
      "bisect: GOOD is not an ancestor of BAD, and their common ancestor is not good: give an " +
        "older GOOD",
    );
  }

  /** Each step reduces the number of untested suspects, so the search terminates. */
  async #search(firstGood: string, lastBad: string, sought: SoughtFailures, rule: BisectRule) {
    const repository = this.#repository;
    const good = [firstGood];
    let bad = lastBad;
    let suspects = await repository.suspects(bad, good);
    const steps = pluralise(Math.ceil(Math.log2(suspects.length)), "step");
    this.#print(
      `About ${steps} left. A commit is bad if ${pluralise(rule.failures, "run")} of at most ` +
        `${rule.runs} fail${rule.failures === 1 ? "s" : ""} ` +
        `(${commitConfidence * 100}% confidence)`,
    );
    const tested = new Set([bad]);
    for (;;) {
      const commit = suspects.find((suspect) => !tested.has(suspect));
      if (commit === undefined) break;
      tested.add(commit);
      const mark = await this.#mark(commit, sought, rule);
      if (mark === "good") good.push(commit);
      if (mark === "bad") bad = commit;
      suspects = await repository.suspects(bad, good);
    }
    if (suspects.length === 1) return this.#confirm(bad, sought, rule);
    this.#print("Some commits cannot be tested. The first bad commit is one of:");
    for (const commit of suspects) this.#print(`  ${await repository.describe(commit)}`);
    return exitCodes.noEvidence;
  }

  /** Tests a commit, and prints the result. */
  async #mark(commit: string, sought: SoughtFailures, rule: BisectRule): Promise<Mark> {
    let counts = await this.#measureTest(commit, sought.test, rule);
    // Other failures may have ended the runs before the sought ones occurred, so allow more.
    if (!("why" in counts) && judge(counts, sought, rule)[0] === "skip") {
      const failures = rule.failures * growth + targetFailures;
      counts = await this.#measureTest(commit, sought.test, { ...rule, failures });
    }
    const [mark, result] = judge(counts, sought, rule);
    this.#print(`  ${mark.padEnd(4)}  ${await this.#repository.describe(commit)} (${result})`);
    return mark;
  }

  /**
   * Measures the failure rate of the commit that was found, because a single failure may be a
   * fluke.
   */
  async #confirm(commit: string, sought: SoughtFailures, rule: BisectRule): Promise<number> {
    const { test } = sought;
    const all = await this.#measureTest(commit, test, { ...rule, failures: rule.runs });
    const counts = "why" in all ? all : sought.among(all);
    this.#print(`First bad commit: ${await this.#repository.describe(commit)}`);
    if ("why" in counts || counts.failed < rule.failures) {
      this.#print(`Not confirmed: ${test} did not fail there again. Measure longer with --for`);
      return exitCodes.noEvidence;
    }
    this.#print(`${test} fails there in ${formatCounts(counts)}`);
    this.#print(`  with: ${describeFailures(counts)}`);
    return exitCodes.passed;
  }

  async #measureTest(
    commit: string,
    test: string,
    rule: BisectRule,
  ): Promise<TestRuns | NotTested> {
    const measured = await this.#measure(commit, [test], rule);
    if ("why" in measured) return measured;
    // The test name is interpreted as a pattern, so the results may include other tests.
    return measured.get(test) ?? { why: `there is no test ${test}` };
  }

  /** Throws UserError if the runs fail to start for a reason other than the code of the commit. */
  async #measure(
    commit: string,
    patterns: readonly string[],
    { runs, failures }: BisectRule,
  ): Promise<MeasuredResults | NotTested> {
    const why = await this.#tree.checkOut(commit);
    if (why !== undefined) return { why };
    const { directory } = this.#tree;
    const options = { ...this.#session.options, iter: runs, maxFailures: failures };
    const { usesMachine, cancelSignal } = this.#session;
    const measured = await measure({ patterns, options, usesMachine }, directory, cancelSignal);
    const { notLoaded, noTest } = exitCodes;
    if ("why" in measured && measured.exitCode !== notLoaded && measured.exitCode !== noTest)
      throw new UserError(`bisect: ${measured.why}`, measured.exitCode);
    if ("why" in measured || measured.size > 0) return measured;
    return { why: "no run passed or failed: each was skipped, or stopped by --for" };
  }
}

type Mark = "good" | "bad" | "skip";

/**
 * Marks a commit. It is skipped if it often fails in another way than BAD, because those failures
 * may hide the sought ones, or be the same bug with another message.
 */
function judge(
  counts: TestRuns | NotTested,
  sought: SoughtFailures,
  { failures }: BisectRule,
): [mark: Mark, result: string] {
  if ("why" in counts) return ["skip", counts.why];
  const result = ({ failed, total }: Counts) => `${failed} of ${total} failed`;
  if (counts.failed < failures) return ["good", result(counts)];
  const found = sought.among(counts);
  if (found.failed >= failures) return ["bad", result(found)];
  return ["skip", `${result(counts)}, but not as BAD does: ${describeFailures(counts)}`];
}

/** Formats a failure rate: `12 of 5000 runs: 0.24% (0.14 to 0.42%)`. */
function formatCounts({ failed, total }: Counts): string {
  return `${failed} of ${pluralise(total, "run")}: ${formatRate(failed, total)}`;
}
