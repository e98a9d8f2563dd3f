// A regression suite made of logs. Each log is a row of the table, with its own code and options.

import { readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { Options } from "@raft-stress/options";
import { defaultOptions, forCommand, pickOptions, subjectTypeOf } from "@raft-stress/options";
import { pluralise } from "@raft-stress/results";
import type { SessionRequest } from "@raft-stress/runner";
import { userSuite } from "@raft-stress/runner/jobs";
import type { LogHeader } from "@raft-stress/runner/results";
import { runsForPartialFix } from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import type { RunRequest } from "@raft-stress/runner/stages";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { KeptRuns } from "./kept-runs.ts";
import { forcingOptions, logRequest, readHeader, resultsOfLogs } from "./log-request.ts";
import { LogSuite, type OpenRow, type OpenTest } from "./log-suite.ts";

/** The default of -n for simulated runs. */
const defaultRuns = 100;

interface KeptLog {
  readonly file: string;
  readonly name: string;
  readonly header: LogHeader;
}

/** Runs logs and directories of logs. Returns the exit status. Throws UserError. */
export function runKeptLogs(paths: readonly string[], all: ChosenOptions, run: RunRequest) {
  const { options, given, notices } = forCommand(all, "suite");
  const files = [...new Set(paths.flatMap(logsIn))];
  const logs = files.map((file) => {
    const isUnique = files.filter((each) => basename(each) === basename(file)).length === 1;
    const name = (isUnique ? basename(file) : file).replace(logExtension, "");
    return { file, name, header: readHeader(file) };
  });
  const request: SessionRequest = {
    patterns: [],
    directory: process.cwd(),
    comment: () => undefined,
    notices,
    usesMachine: all.usesMachine,
    replayOf: resultsOfLogs(files),
    // A fixed seed gives a pull request the same verdict each time.
    options: { ...options, seed: options.seed ?? "1", explainBudget: options.explainBudget ?? 0 },
  };
  return run(request, (opened) => new KeptSuite(opened, given).open(logs));
}

const logExtension = /\.log$/i;

function logsIn(path: string): readonly string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined)
    throw new UserError(`replay: '${path}' does not exist: give logs, or directories of logs`);
  if (!stats.isDirectory()) return [join(path)];
  // Skip the artifacts of failed runs, because their .log files are those of the user's program.
  const names = readdirSync(path, { encoding: "utf8", recursive: true }).filter(
    (name) => logExtension.test(name) && !/\.artifacts[\\/]/.test(name),
  );
  if (names.length === 0)
    throw new UserError(
      `replay: '${path}' has no .log files: copy the logs of failures there, and check that ` +
        ".gitignore does not exclude them",
      exitCodes.noTest,
    );
  return names.toSorted().map((name) => join(path, name));
}

const clusterTests = "TestCluster";

/** Matches the releases in which the TypeScript tests of parts X and P had other faults. */
const beforePlans = /^(?:[01]\.|2\.0\.)/;

/** For a log without a plan, returns the pattern of its test's part if that test has changed. */
async function changedPart(header: LogHeader, { suite, test }: OpenTest) {
  // Logs have had their plans for several releases, in which the generators have changed.
  if ((await suite.planOf?.(header)) !== undefined) return test.part || clusterTests;
  const isInProcess = !subjectTypeOf(header.options).usesProcesses;
  const isBuiltIn = isInProcess && header.options.clock === "virtual" && test.suite !== userSuite;
  if (!isBuiltIn || !/[XP]$/.test(test.part) || !beforePlans.test(header.version ?? "0.0.0"))
    return undefined;
  return test.edition === undefined ? test.part : `${test.edition}:${test.part}`;
}

class KeptSuite extends LogSuite<KeptLog> {
  protected readonly nothingToRun = "replay: none of the logs can be run";
  readonly #openParts = new Set<string>();

  get subject(): string {
    const count = new Set(this.rows.map(({ file }) => file)).size;
    return `${pluralise(count, "kept log")} of ${this.testedCode}`;
  }

  /** A log with slow lines or a plan has a second row, which runs without them. */
  protected async openRows(log: KeptLog): Promise<readonly OpenRow[]> {
    const { file, header } = log;
    const chosen = { options: this.command.options, given: this.given, notices: [] };
    const request = await logRequest(header, chosen, file, true);
    this.addNotices(file, request.notices);
    const open = (changes: Partial<Options>) => this.openTest(request, header.test, changes);
    const slowLines = await this.followSlowLines(file, request.options);
    const canHavePlan = request.options.clock === "virtual";
    const plan = request.options.plan ?? (canHavePlan ? header.plan : undefined);
    const own = await open({ ...slowLines, plan });
    const ownRow = this.#row(log, own, false);
    const part = plan === undefined ? await changedPart(header, own) : undefined;
    if (part !== undefined) return [ownRow, ...(await this.#partRows(log, request, part))];
    if (!(header.options.slowLines ?? header.options.plan) || !canHavePlan) return [ownRow];
    const forcing = forcingOptions.filter(
      (name) => name !== "schedules" || !this.given.includes(name),
    );
    return [ownRow, this.#row(log, await open(pickOptions(defaultOptions, forcing)), true)];
  }

  /** The bug of a log may now show only in the other tests of its part. */
  async #partRows(log: KeptLog, request: SessionRequest, part: string): Promise<OpenRow[]> {
    const text = `its test has changed since, and it has no plan, so all of ${part} runs too`;
    this.addNotices(log.file, [{ text }]);
    const ordinary = pickOptions(defaultOptions, forcingOptions);
    const tests = await this.openTests({ ...request, patterns: [part] }, ordinary);
    // Logs of the same code share these rows.
    const key = JSON.stringify([part, tests[0]?.suite.opened.options]);
    if (this.#openParts.has(key)) return [];
    this.#openParts.add(key);
    return tests.map(({ suite, test }) => ({
      suite,
      test,
      file: log.file,
      shown: { name: `${log.name} (${test.name})`, isKeptLog: true },
      // A run of real servers takes about a second.
      runs:
        part === clusterTests
          ? this.command.options.iter
          : this.#runsOf(suite.opened.options, false),
      startRuns: () => ({ seedOf: ({ seed }) => seed, add() {} }),
    }));
  }

  #row({ file, name: logName, header }: KeptLog, opened: OpenTest, isOrdinary: boolean): OpenRow {
    const name = isOrdinary ? `${logName} (ordinary runs)` : logName;
    const { options } = opened.suite.opened;
    return {
      ...opened,
      file,
      shown: { name, isKeptLog: true },
      runs: this.#runsOf(options, isOrdinary),
      startRuns: (origin) => new KeptRuns(name, header, options, origin, isOrdinary),
    };
  }

  #runsOf({ clock }: Options, isOrdinary: boolean): number {
    const { iter } = this.command.options;
    if (this.given.includes("iter")) return iter;
    if (isOrdinary) return Math.max(iter, runsForPartialFix);
    const isConfigured = iter !== defaultOptions.iter;
    return isConfigured || clock === "real" ? iter : defaultRuns;
  }
}
