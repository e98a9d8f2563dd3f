// A regression suite made of logs. Each log is a row of the table, with its own code and options.

import { readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { TestInfo } from "../../jobs/select.ts";
import { type ChosenOptions, forCommand, type Notice } from "../../options/applicable.ts";
import {
  defaultOptions,
  differingOptions,
  namesWithRole,
  pickOptions,
  settingRoles,
  subjectKind,
} from "../../options/scopes.ts";
import { runSettings } from "../../options/settings.ts";
import { isExternal, type Options } from "../../options/table.ts";
import type { LogHeader } from "../../results/log-file.ts";
import { runsForPartialFix } from "../../results/statistics.ts";
import { fileList } from "../../results/tested-files.ts";
import { joinBackends } from "../../running/joined-backends.ts";
import { type OpenRequest, reportNotice, type SessionRequest } from "../../running/request.ts";
import type { Backend, Suite } from "../../running/suite.ts";
import { openSuite, subjectFor } from "../../subjects/choose.ts";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";
import { pluralise } from "../../terminal/text.ts";
import { runTests } from "../run-tests.ts";
import { KeptRuns } from "./kept-runs.ts";
import { logRequest, readHeader } from "./log-request.ts";

/** The default of -n for simulated runs. */
const defaultRuns = 100;

/** A row of the table. */
interface KeptLog {
  readonly file: string;
  readonly name: string;
  readonly header: LogHeader;
  /** Whether this is the second row of a log with slow lines or a plan, which runs without. */
  readonly isOrdinary?: boolean;
}

interface OpenLog extends KeptLog {
  readonly suite: Suite;
  readonly test: TestInfo;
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

class KeptSuite implements Suite {
  readonly #opened: OpenRequest;
  readonly #given: ChosenOptions["given"];
  /** Logs with the same options share a suite. Go packages also share their cached binaries. */
  readonly #suites = new Map<string, Promise<Suite>>();
  readonly #logs: OpenLog[] = [];
  readonly #printed = new Set<string>();
  /** The commands of --before that have been executed, with their directories. */
  readonly #prepared = new Set<string>();
  /** The notices by their text, with the logs that they concern. */
  readonly #notices = new Map<string, Notice & { readonly files: ReadonlySet<string> }>();

  constructor(opened: OpenRequest, given: ChosenOptions["given"]) {
    this.#opened = opened;
    this.#given = given;
  }

  /** The command as a whole has only the settings that all its logs share. */
  get opened(): OpenRequest {
    const [first, ...others] = this.#logs.map(({ suite }) => suite.opened.options);
    const names = namesWithRole(settingRoles);
    const differing = others.flatMap((other) => differingOptions(first!, other, names));
    const options = {
      ...this.#opened.options,
      ...pickOptions(first!, names),
      ...pickOptions(defaultOptions, differing),
      // Each row reports on its own slow lines.
      slowLines: undefined,
      iter: Math.max(...this.#logs.map((log) => this.#runsOf(log))),
    };
    return { ...this.#opened, options, settings: runSettings(options, process.env.RAFT_LOG) };
  }

  #runsOf({ header, suite, isOrdinary }: OpenLog): number {
    const { iter } = this.#opened.options;
    if (this.#given.includes("iter")) return iter;
    if (isOrdinary) return Math.max(iter, header.runsToShowFix ?? runsForPartialFix);
    const isConfigured = iter !== defaultOptions.iter;
    return isConfigured || suite.opened.options.clock === "real" ? iter : defaultRuns;
  }

  get subject(): string {
    const tested = this.#logs.map(({ suite }) => {
      const { options, request } = suite.opened;
      return options.go ?? (options.exec ? `a command in ${request.directory}` : suite.subject);
    });
    const count = new Set(this.#logs.map(({ file }) => file)).size;
    return `${pluralise(count, "kept log")} of ${[...new Set(tested)].join(", ")}`;
  }

  /** A log that cannot be run does not stop the others, but the command does not pass. */
  async open(logs: readonly KeptLog[]): Promise<this> {
    // Each Go package adds an exit listener that removes its temporary files.
    process.setMaxListeners(0);
    let status: UserError["exitCode"] | undefined;
    for (const log of logs) {
      try {
        this.#logs.push(...(await this.#openLog(log)));
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        this.#opened.warn(`${log.file} was not run: ${error.message}`, "omission");
        status ??= error.exitCode;
      }
    }
    for (const { text, qualifies, files } of this.#notices.values()) {
      const label =
        files.size === logs.length && logs.length > 1 ? "" : `${fileList([...files])}: `;
      reportNotice(this.#opened, { text: label + text, qualifies });
    }
    this.#warnOfOtherBuilds();
    if (this.#logs.length > 0) return this;
    await this.close();
    throw new UserError("replay: none of the logs can be run", status);
  }

  /** Warns if logs build the same code differently, because all builds precede the first run. */
  #warnOfOtherBuilds(): void {
    const builds = new Map<string, string>();
    for (const { file, suite } of this.#logs) {
      const { go, exec, before } = suite.opened.options;
      if (before === undefined) continue;
      const code = JSON.stringify([go, exec, suite.opened.request.directory]);
      if ((builds.get(code) ?? before) !== before)
        this.#opened.warn(
          `${file}: its --before may overwrite the build of another log: replay them separately, ` +
            "or pass one --before for all",
          "checksOff",
        );
      builds.set(code, before);
    }
  }

  /** Returns the rows of a log. */
  async #openLog(log: KeptLog): Promise<readonly OpenLog[]> {
    const { file, header } = log;
    const { iter, seed, loop, until } = this.#opened.options;
    const chosen = { options: this.#opened.options, given: this.#given, notices: [] };
    const request = await logRequest(header, chosen, file, true);
    for (const notice of request.notices) {
      const files = new Set(this.#notices.get(notice.text)?.files).add(file);
      this.#notices.set(notice.text, { ...notice, files });
    }
    const open = async (row: KeptLog, changes: Partial<Options>): Promise<OpenLog> => {
      const options = { ...request.options, iter, seed, loop, until, ...changes };
      const suite = await this.#suiteFor({ ...request, options });
      const test = (await suite.select(request.patterns)).find(({ name }) => name === header.test);
      if (test === undefined)
        throw new UserError(`there is no test named ${header.test}`, exitCodes.noTest);
      return { ...row, suite, test };
    };
    const slowLines = await this.#slowLinesOf(log, request.options);
    const canHavePlan = subjectKind(request.options) === "go";
    const plan = request.options.plan ?? (canHavePlan ? header.plan : undefined);
    const first = await open(log, { ...slowLines, plan });
    // Logs from before 1.5.0 have only the seed of a generated plan.
    const generated = plan === undefined ? await first.suite.planOf?.(header) : undefined;
    const own = generated ? await open(log, { ...slowLines, plan: generated }) : first;
    if (!(header.options.slowLines ?? header.options.plan) || !canHavePlan) return [own];
    // Ordinary runs drop the options that force the failure: a partial fix may prevent only that.
    const forcing = (["slowLines", "plan", "schedules", "codeHooks"] as const).filter(
      (name) => name !== "schedules" || !this.#given.includes(name),
    );
    const ordinary = { ...log, name: `${log.name} (ordinary runs)`, isOrdinary: true };
    return [own, await open(ordinary, pickOptions(defaultOptions, forcing))];
  }

  /** Follows the slow lines of a log. If a fix has changed one, the usual schedules are used. */
  async #slowLinesOf({ file }: KeptLog, options: Options): Promise<Partial<Options>> {
    const { slowLines } = options;
    const { followSlowLines } = await subjectFor(options);
    if (slowLines === undefined || followSlowLines === undefined) return {};
    const followed = followSlowLines(options);
    if (followed !== undefined) return { slowLines: followed };
    this.#opened.warn(
      `${file}: a slow line of ${slowLines} has changed, so the test runs with random schedules`,
      "limits",
    );
    return { slowLines: undefined, schedules: undefined };
  }

  #suiteFor(request: SessionRequest): Promise<Suite> {
    const { options, directory } = request;
    const key = JSON.stringify(isExternal(options) ? request : options);
    if (this.#suites.has(key)) return this.#suites.get(key)!;
    const { output } = this.#opened;
    // Print each line once, or each log of a package would repeat the findings of go vet.
    const notify = (line: string) => {
      if (!this.#printed.has(line)) output.notify(line);
      this.#printed.add(line);
    };
    const settings = runSettings(options, process.env.RAFT_LOG);
    const build = JSON.stringify([options.before, directory]);
    const skipsBefore = !!request.skipsBefore || this.#prepared.has(build);
    const opened = { ...this.#opened, options, settings, output: { ...output, notify } };
    const suite = openSuite({ ...opened, request: { ...request, skipsBefore } });
    this.#suites.set(
      key,
      suite.then((open) => {
        this.#prepared.add(build);
        return open;
      }),
    );
    return this.#suites.get(key)!;
  }

  async select(): Promise<readonly TestInfo[]> {
    // The runs of a log repeat one situation, so they are not pooled like those of part X.
    return this.#logs.map((log) => ({
      ...log.test,
      name: log.name,
      isKeptLog: true,
      isBeyond: false,
      isRealTime: log.suite.opened.options.clock === "real",
      ...(this.#opened.options.until === undefined && { runs: this.#runsOf(log) }),
    }));
  }

  async start(...[whole, order, logs]: Parameters<Suite["start"]>): Promise<Backend> {
    const parts = [];
    for (const [row, { name, header, suite, test, isOrdinary = false }] of this.#logs.entries()) {
      const share = (whole.tests[row]!.runs ?? whole.options.iter) / whole.options.iter;
      const ownOrder = {
        get throughRound() {
          return Math.round(order.throughRound * share);
        },
      };
      const session = { ...whole, ...suite.opened, tests: [test] };
      const backend = await suite.start(session, ownOrder, logs);
      const runs = new KeptRuns(name, header, session.options, backend.origin, isOrdinary);
      parts.push({ backend, session, runs, test: test.name, fullName: () => name });
    }
    const byName = new Map(parts.map((part) => [part.fullName(), part]));
    const partOf = (name: string) => byName.get(name)!;
    const joined = joinBackends(parts, partOf);
    const notes = () => [...byName.values()].flatMap(({ runs }) => runs.facts());
    return {
      ...joined,
      executor: {
        ...joined.executor,
        takeFacts: () => [...joined.executor.takeFacts!(), ...notes()],
      },
      seedOf: (job) => partOf(job.test).runs.seedOf(job),
      onRun: (result) => partOf(result.job.test).runs.add(result),
    };
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#suites.values()].map(async (each) => (await each).close()));
  }
}
