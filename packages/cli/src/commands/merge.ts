import { dirname } from "node:path";
import {
  codeOf,
  formatOptions,
  programCommand,
  replayOfLog,
  settingsOf,
  subjectTypeOf,
  withTest,
} from "@raft-stress/options";
import {
  checkDistinctFiles,
  checkReportFiles,
  writeMergeDirectory,
} from "@raft-stress/report/outputs";
import type { Facts } from "@raft-stress/results/facts";
import type { ShardedCommand } from "@raft-stress/results/stored";
import {
  exitStatus,
  goalOf,
  isIncomplete,
  unmetRequirements,
  warningLines,
} from "@raft-stress/runner";
import { FailureAcceptance } from "@raft-stress/runner/accepted";
import {
  hasEverFailed,
  isComparable,
  type NightlyRun,
  raceOf,
  ratesOf,
  readHistory,
  recordNightlyRun,
} from "@raft-stress/runner/history";
import { patternFor } from "@raft-stress/runner/jobs";
import {
  differingFiles,
  differingKeys,
  type FoundShard,
  fileList,
  isFromMerge,
  mergeTallies,
  readShards,
  replaySeed,
  replayTest,
  runsNeeded,
} from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { formatShard, rangesOf } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { shellWord } from "@raft-stress/system/shell";
import { namesOf } from "@raft-stress/system/text";
import type { PageWriter } from "../reporter/page.ts";
import { openReportFiles } from "../reporter/report-files.ts";
import { printResults } from "../reporter/reporting.ts";
import { createOutput } from "../terminal/output.ts";

/**
 * Prints the results of all shards as those of one command, and returns its exit status. Throws
 * UserError for directories that are not shards of one command. If runs are missing, the results of
 * the others are printed, and the command fails.
 */
export async function run(
  directories: readonly string[],
  { options, notices }: ChosenOptions,
): Promise<number> {
  const output = createOutput(options, checkReportFiles(options));
  checkDistinctFiles(options);
  const acceptance = FailureAcceptance.of(options.accepted, codeOf(options));
  const shards = readShards(directories, programCommand(), output.notify);
  const [first] = shards;
  for (const shard of shards) checkSamePlan(first!, shard, shards);
  const { distinct, problems } = withoutDuplicates(shards);
  const missing = missingRuns(distinct);
  problems.push(...missing);
  const tally = mergeTallies(distinct.map((shard) => shard.tally));
  acceptance?.mark(tally);
  const { facts } = tally;
  for (const { text, qualifies } of notices)
    if (qualifies === "missing") facts.add({ kind: qualifies, text, runs: 0 });
    else if (qualifies) facts.add({ kind: "warning", qualifies, text, runs: 0 });
    else output.notify(`raft-stress: ${text}`);
  for (const text of problems) facts.add({ kind: "missing", text });
  const { plan, seed, codeHash: code } = distinct[0]!;
  const { testedAs: subject, commit, demands } = plan;
  const evidence = options.require ?? options.until ?? strictestClaim(distinct);
  const mixed = differentCode(distinct, facts);
  for (const text of mixed) facts.add({ kind: "missing", text, runs: 0 });
  warnOfVariables(distinct, facts);
  const unmet = unmetRequirements(tally, {
    ...demands,
    evidence,
    strict: options.strict || distinct.some((shard) => shard.plan.demands?.strict),
    skipInvariants: plan.skippedInvariants,
  });
  const { options: recorded = {} } = first!;
  const type = subjectTypeOf(recorded);
  const night = { subject, race: raceOf(recorded, type), commit, code, seed };
  const historyReport =
    options.history === undefined
      ? undefined
      : recordNightlyRun(
          options.history,
          night,
          tally,
          isIncomplete(tally, unmet) || mixed.length > 0 || missing.length > 0,
        );
  const status = exitStatus(tally, unmet, historyReport);
  for (const line of [...warningLines(tally, "atOnce"), ...warningLines(tally, "afterRuns")])
    output.notify(`raft-stress: ${line}`);
  const ending = {
    reason: distinct.some((shard) => shard.plan.isEndedByFor) ? "deadline" : "done",
    wallSeconds: 0,
    goal: { ...goalOf(options, type), evidence },
    shards: distinct.length,
    historyReport,
    accepted: acceptance && { file: acceptance.file, unused: acceptance.unused(tally) },
    unmet,
    status,
    skippedInvariants: plan.skippedInvariants,
    replayCommand: (test: string, runSeed: string, log?: string) =>
      log !== undefined && type.commandUses?.(recorded, "iteration")
        ? replayOfLog(log)
        : replayCommand(plan, test, runSeed),
  } as const;
  const subjectName = plan.subject === "built-in" ? "built-in Raft" : plan.subject;
  const heading = `${namesOf(plan.tests)} × ${plan.iterations} · ${subjectName} · seed ${seed}`;
  const files = openReportFiles(options, output.printReport);
  const isReal = subject.startsWith("--exec ") || subject.includes(", real clock");
  const clock = isReal ? "real" : "virtual";
  const shown = { options: { ...options, ...first!.options, clock }, output } as const;
  const tested = commit === undefined ? subjectName : `${subjectName} · commit ${commit}`;
  const session = { subject: tested, seed, options: shown.options };
  const history = failureRates(options.history, night);
  const page = writeMergeDirectory({ session, tally }, distinct, output.notify);
  const writePage: PageWriter = async (report, ending) => {
    if (page === undefined) return undefined;
    const { writeMergedPage } = await import("@raft-stress/report/outputs/merged-page");
    return writeMergedPage(page, { session, tally, history, report, ending }, distinct);
  };
  const merged = page === undefined ? options.output : dirname(page);
  const hasCopies = merged !== undefined && isFromMerge(merged);
  const resultDirectories = hasCopies ? [merged] : distinct.map((each) => each.directory);
  await printResults(
    tally,
    { ...ending, resultDirectories },
    shown,
    { files, writePage },
    options.quiet ? undefined : heading,
  );
  for (const problem of problems) output.notify(`raft-stress: merge: ${problem}`);
  return status;
}

/** Returns a sentence for each difference. The tests of two shards need not read the same files. */
function differentCode(shards: readonly FoundShard[], facts: Facts): readonly string[] {
  const first = shards[0]!;
  const sentences = shards.flatMap((shard) => {
    const others = differingFiles(shards, first, shard);
    if (others.length === 0 && shard.plan.sources === first.plan.sources) return [];
    const files = others.length > 0 ? `: ${fileList(others)}` : "";
    return `'${shard.directory}' and '${first.directory}' tested different source code${files}`;
  });
  const read = facts.of("read").map(({ file }) => file);
  const twice = [...new Set(read.filter((file, i) => read.indexOf(file) < i))];
  if (sentences.length > 0 || twice.length === 0) return sentences;
  return [`the shards have read different versions of ${fileList(twice)}`];
}

/** This is no error, because the script of a job often mentions the number of its shard. */
function warnOfVariables(shards: readonly FoundShard[], facts: Facts): void {
  const all = shards.flatMap(({ tally }) => tally.facts.of("variables").map((it) => it.hashes));
  const names = [...new Set(all.flatMap((each) => differingKeys(all[0]!, each)))];
  const text = `the shards differ in variables that the tests may read: ${fileList(names)}`;
  if (names.length > 0) facts.add({ kind: "warning", text, runs: 0 });
}

function failureRates(file: string | undefined, night: Omit<NightlyRun, "at">) {
  if (file === undefined) return undefined;
  const [series] = ratesOf(readHistory(file).filter((entry) => isComparable(entry, night)));
  return series?.tests.filter(hasEverFailed);
}

function strictestClaim(shards: readonly FoundShard[]) {
  return shards
    .flatMap(({ plan }) => plan.demands?.evidence ?? [])
    .toSorted((a, b) => runsNeeded(b.rate, b.confidence) - runsNeeded(a.rate, a.confidence))[0];
}

function replayCommand(plan: ShardedCommand, name: string, seed: string): string {
  const { replay = plan.replay, test = patternFor(name, plan.tests) } =
    plan.replays?.[plan.tests.findIndex((each) => each.name === name)] ?? {};
  const [start, end] = replay.split(` ${replayTest} `);
  return withTest(start!, test, end!.replace(replaySeed, shellWord(seed)));
}

function checkSamePlan(one: FoundShard, other: FoundShard, all: readonly FoundShard[]): void {
  // A test that modifies a tracked file leaves the checkout dirty for the next command.
  const isSameCode = one.tested && other.tested && differingFiles(all, one, other).length === 0;
  const planFields = ({ plan, seed, options }: FoundShard) => ({
    version: plan.version,
    subject: plan.subject,
    seed,
    runs: plan.iterations,
    shards: plan.shard.count,
    tests: plan.tests.map(({ name }) => name).join(" "),
    command:
      one.options && other.options
        ? formatOptions(settingsOf(options!, ["code", "run"])).trim()
        : plan.replay,
    commit: isSameCode ? plan.commit?.replace(/-dirty$/, "") : plan.commit,
  });
  const expected = planFields(one);
  for (const [name, value] of Object.entries(planFields(other))) {
    const wanted = expected[name as keyof typeof expected];
    if (value === wanted) continue;
    throw new UserError(
      `merge: '${other.directory}' and '${one.directory}' are not shards of one command: ${name} ` +
        `'${value}' and '${wanted}'`,
    );
  }
}

function withoutDuplicates(shards: readonly FoundShard[]) {
  const distinct: FoundShard[] = [];
  const problems: string[] = [];
  for (const shard of shards) {
    const same = distinct.find(({ plan }) => plan.shard.index === shard.plan.shard.index);
    if (!same) distinct.push(shard);
    else {
      const name = formatShard(shard.plan.shard);
      problems.push(`'${shard.directory}' is ignored: '${same.directory}' is also shard ${name}`);
    }
  }
  return { distinct, problems };
}

function missingRuns(shards: readonly FoundShard[]): readonly string[] {
  const { plan } = shards[0]!;
  return Array.from({ length: plan.shard.count }, (_, i) => i + 1).flatMap((index) => {
    const name = formatShard({ ...plan.shard, index });
    const found = shards.find((shard) => shard.plan.shard.index === index);
    if (!found) return [`shard ${name} is missing`];
    if (found.tally.facts.of("superseded").length > 0)
      return [`shard ${name} is old: a later command in '${found.directory}' has tested nothing`];
    if (found.plan.isEndedByFor) return [];
    const ranges = rangesOf({ ...plan.shard, index }, plan.tests.length, plan.iterations);
    const missing = found.before.reduce(
      (sum, runs, test) => sum + runs.missing.length + Math.max(0, ranges[test]!.end - runs.next),
      0,
    );
    return missing === 0 ? [] : [`shard ${name} is incomplete: ${missing} runs are missing`];
  });
}
