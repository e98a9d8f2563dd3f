// Finds and reads the results whose failures `replay --check-fix` looks for.

import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Options } from "@raft-stress/options";
import { codeOf, subjectTypeOf } from "@raft-stress/options";
import { isSameMessage } from "@raft-stress/results";
import { FailureAcceptance } from "@raft-stress/runner/accepted";
import {
  addedTallies,
  type Cause,
  causeKey,
  causesOf,
  extendedDirectory,
  type FailedRun,
  isFixable,
  isLab,
  isLog,
  type LogHeader,
  lastFailingResults,
  mergedFileName,
  mergeTallies,
  readResults,
  recordFileName,
  type Tally,
  type TestTally,
  tallyOf,
} from "@raft-stress/runner/results";
import { attempt } from "@raft-stress/system/attempt";
import { UserError } from "@raft-stress/system/exit-codes";
import { isFile } from "@raft-stress/system/files";
import { readHeader, usage } from "./log-request.ts";

type CommandRecord = ReturnType<typeof readResults>[number] & { readonly directory: string };

/** The results of one command. Those of its shards are added up. */
export interface StoredResults {
  readonly directories: readonly string[];
  readonly record: CommandRecord;
  readonly tally: Tally;
  /** Those that `storedRun` has read, by path. All tests of a runner share one log. */
  readonly headers: Map<string, LogHeader | undefined>;
  /** The causes to check. They are neither accepted nor known bugs. */
  readonly causes: readonly Cause[];
  /** Those that are left out, because only logs of other causes were given. */
  readonly otherCauses: readonly Cause[];
  /** The value of --accepted with which these causes, and no others, fail a command. */
  readonly accepted: string | undefined;
}

const fileOf = (directory: string) =>
  [recordFileName, mergedFileName].map((name) => join(directory, name)).find(existsSync);

/**
 * Reads the results in some directories, or beside some logs. A replay has usually repeated only
 * one of several causes, and says little about its rate, so the results that it has come from are
 * read too, and come first. Throws UserError.
 */
export function readStoredResults(
  paths: readonly string[],
  { accepted }: Pick<Options, "accepted">,
  notify: (text: string) => void = () => {},
): readonly StoredResults[] {
  const visited = new Set<string>();
  /** The directories of which all causes are checked, and the logs that select those of others. */
  const [whole, logs] = [new Set<string>(), [] as string[]];
  const read = (path: string, isInWhole: boolean): readonly CommandRecord[] => {
    const directory = directoryOf(path);
    if (fileOf(directory) === undefined) throw noResults(path, directory);
    const isWhole = isInWhole && !isFile(path);
    if (isInWhole && !isWhole) logs.push(path);
    if (isWhole) whole.add(realpathSync(directory));
    if (visited.has(realpathSync(directory))) return [];
    visited.add(realpathSync(directory));
    const own = readResults(directory).map((record) => ({ ...record, directory }));
    const origins = (own[0]?.replayOf ?? []).map((each) => relative(".", resolve(directory, each)));
    const earlier = origins.flatMap((origin) => {
      if (fileOf(directoryOf(origin)) !== undefined) return read(origin || ".", isWhole);
      notify(`'${directory}' is a replay of '${origin}', which is gone and so is not checked`);
      return [];
    });
    return [...earlier, ...own];
  };
  const records = paths.flatMap((path) => read(path, true));
  const all = byCommand(records).map((each) => combine(each, accepted));
  const selected = logs.flatMap((log) => causesOfLog(log, all));
  return all.map((results) => {
    if (results.directories.some((each) => whole.has(realpathSync(each)))) return results;
    const own = (cause: Cause) =>
      selected.includes(cause) ||
      selected.some((it) => !results.causes.includes(it) && isSameMessage(it.text, cause.text));
    const { causes } = results;
    return { ...results, causes: causes.filter(own), otherCauses: causes.filter((it) => !own(it)) };
  });
}

/** The directory of a `more:` command is a part of the results that it adds to. */
function directoryOf(path: string): string {
  const directory = isFile(path) ? dirname(path) : path;
  return extendedDirectory(directory) ?? directory;
}

/** A run may have several causes, of which its log names only the first. */
function causesOfLog(log: string, all: readonly StoredResults[]): readonly Cause[] {
  const { cause: logged = "" } = readHeader(log);
  const isBeside = (directory: string) =>
    realpathSync(directory) === realpathSync(directoryOf(log));
  const causes = all.flatMap((each) => (each.directories.some(isBeside) ? each.causes : []));
  const counted = (cause: Cause, text: string) =>
    cause.tests.some(({ tally: { test, causes } }) => {
      const isInLab = isLab(cause.tests.map(({ tally }) => tally));
      return causes.has(text) && causeKey(test, text, isInLab) === cause.key;
    });
  const own = causes.filter(
    (cause) =>
      counted(cause, logged) || cause.shortest.log?.split(/[\\/]/).at(-1) === basename(log),
  );
  return own.length > 0 ? own : causes.filter(({ text }) => isSameMessage(logged, text));
}

function noResults(path: string, directory: string): UserError {
  if (!existsSync(path))
    return new UserError(`replay: '${path}' does not exist: give a directory of results, or a log`);
  return new UserError(
    `replay: '${directory}' has no ${recordFileName}, which says how often each test failed: ` +
      "--check-fix needs the directory in which a command has saved its results, or a log in it",
  );
}

/** Groups the shards of each command, and drops the copies that `merge` has made of them. */
function byCommand(records: readonly CommandRecord[]): readonly (readonly CommandRecord[])[] {
  const commands = new Map<string, Map<number, CommandRecord>>();
  for (const record of records) {
    const { shard, seed, testedAs, tests, directory } = record;
    const names = tests.map(({ test }) => test.name);
    const key = shard ? JSON.stringify([seed, testedAs, shard.count, names]) : directory;
    commands.set(key, (commands.get(key) ?? new Map()).set(shard?.index ?? 0, record));
  }
  return [...commands.values()].map((shards) => [...shards.values()]);
}

function combine(records: readonly CommandRecord[], given: string | undefined): StoredResults {
  const record = records[0]!;
  const addUp = () => mergeTallies(records.map(({ tests, facts }) => tallyOf(tests, facts)));
  const [unmarked, marked] = [addUp(), addUp()];
  const recorded = record.accepted && existsSync(record.accepted) ? record.accepted : undefined;
  const acceptance = FailureAcceptance.of(given ?? recorded, codeOf(record.options ?? {}));
  acceptance?.mark(marked);
  // A failure that was reported although it is accepted, as in a replay, is checked too.
  const hasAccepted = causesOf(marked).length < causesOf(unmarked).length;
  const seeksAccepted = record.accepted === "none" && hasAccepted;
  const tally = seeksAccepted ? unmarked : marked;
  const directories = [...new Set(records.map(({ directory }) => directory))];
  tally.commands = [tally, ...directories.flatMap(addedTallies)];
  return {
    directories,
    record,
    tally,
    headers: new Map(),
    causes: causesOf(tally).filter(isFixable),
    otherCauses: [],
    accepted: seeksAccepted ? "none" : (acceptance?.file ?? given),
  };
}

/** Returns the directory of this project's last failing command. Throws UserError. */
export function latestFailures(): string {
  const last = lastFailingResults();
  const advice = `name the results (replay --check-fix DIR), or ${usage}`;
  if (last === undefined)
    throw new UserError(`replay: no failing command of this project is known: ${advice}`);
  const directory = relative(".", last.directory) || ".";
  if (!last.isReplaced && fileOf(directory) !== undefined) return directory;
  throw new UserError(
    `replay: the results of the last failing command, in '${directory}', have been deleted or ` +
      `replaced: ${advice}`,
  );
}

/** A failed run with everything that is needed to repeat it. */
export interface StoredRun {
  /** Its log, or else the file of the results. */
  readonly file: string;
  readonly header: LogHeader;
}

/** The log may be missing, as in the directory of `merge`. Throws UserError. */
export function storedRun(results: StoredResults, row: TestTally, run: FailedRun): StoredRun {
  const { log, job } = run;
  const moved = log
    ? results.directories.map((each) => join(each, log.split(/[\\/]/).at(-1)!))
    : [];
  for (const file of [...moved, ...(log ? [log] : [])]) {
    const { headers } = results;
    if (!headers.has(file))
      headers.set(file, attempt(() => isLog(file)) ? readHeader(file) : undefined);
    const header = headers.get(file);
    if (header?.seed === job.seed) return { file, header };
  }
  return { file: fileOf(results.record.directory)!, header: headerFromRecord(results, row, run) };
}

function headerFromRecord({ record }: StoredResults, row: TestTally, run: FailedRun): LogHeader {
  const { options, replayOf, cwd = process.cwd() } = record;
  // The rows of a replay may have other names and options than its tests.
  if (options === undefined || replayOf !== undefined)
    throw new UserError(
      `replay: the log '${run.log}' is missing, and '${record.directory}' does not say how its ` +
        "test was run: restore the log, or run the tests again",
    );
  const { name, prefix = "" } = row.test;
  const { virtualClock, settingsOfPrefix } = subjectTypeOf(options);
  const clock = options.clock ?? (virtualClock ? "virtual" : "real");
  const part = prefix ? settingsOfPrefix?.(options, prefix) : undefined;
  return {
    ...run.job,
    test: name.slice(prefix.length),
    options: { ...options, ...run.variation, clock, ...part },
    directory: cwd,
    outcome: run.outcome,
    cause: run.failure?.cause,
    lacksBefore: false,
    simulation: undefined,
    variableHashes: {},
    variableSalt: "",
    traceHash: undefined,
  };
}
