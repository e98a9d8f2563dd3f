// A regression suite made of logs. Each log is a row of the table, with its own code and options.

import { readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { pluralise } from "@raft-stress/results";
import { type ChosenOptions, forCommand } from "../../options/applicable.ts";
import { defaultOptions, pickOptions, subjectKind } from "../../options/scopes.ts";
import type { Options } from "../../options/table.ts";
import { runsForPartialFix } from "../../results/control.ts";
import type { LogHeader } from "../../results/log-file.ts";
import type { SessionRequest } from "../../running/request.ts";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";
import { runTests } from "../run-tests.ts";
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
export function runKeptLogs(paths: readonly string[], all: ChosenOptions): Promise<number> {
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
  return runTests(request, (opened) => new KeptSuite(opened, given).open(logs));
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

class KeptSuite extends LogSuite<KeptLog> {
  protected readonly nothingToRun = "replay: none of the logs can be run";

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
    const canHavePlan = ["go", "script"].includes(subjectKind(request.options));
    const plan = request.options.plan ?? (canHavePlan ? header.plan : undefined);
    const first = await open({ ...slowLines, plan });
    // A log may have only the seed of its generated plan.
    const generated = plan === undefined ? await first.suite.planOf?.(header) : undefined;
    const own = generated ? await open({ ...slowLines, plan: generated }) : first;
    const ownRow = this.#row(log, own, false);
    if (!(header.options.slowLines ?? header.options.plan) || !canHavePlan) return [ownRow];
    const forcing = forcingOptions.filter(
      (name) => name !== "schedules" || !this.given.includes(name),
    );
    return [ownRow, this.#row(log, await open(pickOptions(defaultOptions, forcing)), true)];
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
