// A suite whose rows come from logs. Each row has its own code and options.

import type { Options } from "@raft-stress/options";
import {
  defaultOptions,
  differingOptions,
  namesWithRole,
  openSuite,
  pickOptions,
  settingRoles,
  subjectFor,
  subjectTypeOf,
} from "@raft-stress/options";
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { Backend, Suite } from "@raft-stress/runner";
import {
  joinBackends,
  type OpenRequest,
  reportNotice,
  type SessionRequest,
} from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { LogOrigin, RunResult } from "@raft-stress/runner/results";
import { fileList } from "@raft-stress/runner/results";
import type { ChosenOptions, Notice } from "@raft-stress/runner/settings";
import { runSettings } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";

/** Chooses the seeds of a row, and receives its results. */
interface RowRuns {
  seedOf(job: Job): string;
  add(result: RunResult): void;
  facts?(): readonly CommandFact[];
}

export interface OpenTest {
  readonly suite: Suite;
  readonly test: TestInfo;
}

export interface OpenRow extends OpenTest {
  /** The log that the row comes from. */
  readonly file: string;
  /** How the row differs from its test in the table. */
  readonly shown: Partial<TestInfo> & Pick<TestInfo, "name">;
  readonly runs: number;
  startRuns(origin: LogOrigin): RowRuns;
}

/** `Source` is what gives one or more rows, such as a log. */
export abstract class LogSuite<Source extends { readonly file: string }> implements Suite {
  protected readonly command: OpenRequest;
  protected readonly given: ChosenOptions["given"];
  protected readonly rows: OpenRow[] = [];
  /** Rows with the same options share a suite. Go packages also share their cached binaries. */
  readonly #suites = new Map<string, Promise<Suite>>();
  readonly #printed = new Set<string>();
  /** The commands of --before that have been executed, with their directories. */
  readonly #prepared = new Set<string>();
  /** The notices by their text, with the logs that they concern. */
  readonly #notices = new Map<string, Notice & { readonly files: ReadonlySet<string> }>();

  constructor(command: OpenRequest, given: ChosenOptions["given"]) {
    this.command = command;
    this.given = given;
  }

  abstract get subject(): string;

  /** Throws UserError. */
  protected abstract openRows(source: Source): Promise<readonly OpenRow[]>;

  /** The error if no source can be run. */
  protected abstract readonly nothingToRun: string;

  /** Returns what the rows show together. It is called after the runs, and after each round. */
  protected conclusions(): readonly CommandFact[] {
    return [];
  }

  /** The command as a whole has only the settings that all its rows share. */
  get opened(): OpenRequest {
    const [first, ...others] = this.rows.map(({ suite }) => suite.opened.options);
    const names = namesWithRole(settingRoles);
    const differing = others.flatMap((other) => differingOptions(first!, other, names));
    const options = {
      ...this.command.options,
      ...pickOptions(first!, names),
      ...pickOptions(defaultOptions, differing),
      // Each row reports on its own slow lines.
      slowLines: undefined,
      iter: Math.max(...this.rows.map(({ runs }) => runs)),
    };
    return {
      ...this.command,
      options,
      settings: runSettings(options, subjectTypeOf(options), process.env.RAFT_LOG),
    };
  }

  /** Names the code that the rows test. */
  protected get testedCode(): string {
    const tested = this.rows.map(({ suite }) => {
      const { options, request } = suite.opened;
      return subjectTypeOf(options).describeCode?.(options, request.directory) ?? suite.subject;
    });
    return [...new Set(tested)].join(", ");
  }

  /** A source that cannot be run does not stop the others, but the command does not pass. */
  async open(sources: readonly Source[]): Promise<this> {
    // Each Go package adds an exit listener that removes its temporary files.
    process.setMaxListeners(0);
    let status: UserError["exitCode"] | undefined;
    for (const source of sources) {
      try {
        this.rows.push(...(await this.openRows(source)));
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        this.command.warn(`${source.file} was not run: ${error.message}`, "omission");
        status ??= error.exitCode;
      }
    }
    const fileCount = new Set(sources.map(({ file }) => file)).size;
    for (const { text, qualifies, files } of this.#notices.values()) {
      const label = files.size === fileCount && fileCount > 1 ? "" : `${fileList([...files])}: `;
      reportNotice(this.command, { text: label + text, qualifies });
    }
    this.#warnOfOtherBuilds();
    if (this.rows.length > 0) return this;
    await this.close();
    throw new UserError(this.nothingToRun, status);
  }

  /** Warns if logs build the same code differently, because all builds precede the first run. */
  #warnOfOtherBuilds(): void {
    const builds = new Map<string, string>();
    for (const { file, suite } of this.rows) {
      const { go, exec, before } = suite.opened.options;
      if (before === undefined) continue;
      const code = JSON.stringify([go, exec, suite.opened.request.directory]);
      if ((builds.get(code) ?? before) !== before)
        this.command.warn(
          `${file}: its --before may overwrite the build of another log: replay them separately, ` +
            "or pass one --before for all",
          "missing",
        );
      builds.set(code, before);
    }
  }

  protected addNotices(file: string, notices: readonly Notice[]): void {
    for (const notice of notices) {
      const files = new Set(this.#notices.get(notice.text)?.files).add(file);
      this.#notices.set(notice.text, { ...notice, files });
    }
  }

  /** Opens the test of a log's request with other options. Throws UserError. */
  protected async openTest(
    request: SessionRequest,
    name: string,
    changes: Partial<Options>,
  ): Promise<OpenTest> {
    const found = (await this.openTests(request, changes)).find(({ test }) => test.name === name);
    if (found === undefined)
      throw new UserError(`there is no test named ${name}`, exitCodes.noTest);
    return found;
  }

  /** Opens all tests that a request selects. Throws UserError. */
  protected async openTests(
    request: SessionRequest,
    changes: Partial<Options> = {},
  ): Promise<readonly OpenTest[]> {
    const { iter, seed, loop, until } = this.command.options;
    const options = { ...request.options, iter, seed, loop, until, ...changes };
    const suite = await this.#suiteFor({ ...request, options });
    return (await suite.select(request.patterns)).map((test) => ({ suite, test }));
  }

  /** Follows the slow lines of a log. If a fix has changed one, the usual schedules are used. */
  protected async followSlowLines(file: string, options: Options): Promise<Partial<Options>> {
    const { slowLines } = options;
    const { followSlowLines } = await subjectFor(options);
    if (slowLines === undefined || followSlowLines === undefined) return {};
    const followed = followSlowLines(options);
    if (followed !== undefined) return { slowLines: followed };
    this.command.warn(
      `${file}: a slow line of ${slowLines} has changed, so the test runs with random schedules`,
      "limits",
    );
    return { slowLines: undefined, schedules: undefined };
  }

  #suiteFor(request: SessionRequest): Promise<Suite> {
    const { options, directory } = request;
    const key = JSON.stringify(subjectTypeOf(options).usesProcesses ? request : options);
    if (this.#suites.has(key)) return this.#suites.get(key)!;
    const { output } = this.command;
    // Print each line once, or each log of a package would repeat the findings of go vet.
    const notify = (line: string) => {
      if (!this.#printed.has(line)) output.notify(line);
      this.#printed.add(line);
    };
    const settings = runSettings(options, subjectTypeOf(options), process.env.RAFT_LOG);
    const build = JSON.stringify([options.before, directory]);
    const skipsBefore = !!request.skipsBefore || this.#prepared.has(build);
    const opened = { ...this.command, options, settings, output: { ...output, notify } };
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
    // The runs of a row repeat one situation, so they are not pooled like those of part X.
    return this.rows.map(({ suite, test, shown, runs }) => ({
      ...test,
      ...shown,
      isBeyond: false,
      isRealTime: suite.opened.options.clock === "real",
      ...(this.command.options.until === undefined && { runs }),
    }));
  }

  async start(...[whole, order, logs]: Parameters<Suite["start"]>): Promise<Backend> {
    const parts = [];
    for (const [index, { shown, suite, test, startRuns }] of this.rows.entries()) {
      const share = (whole.tests[index]!.runs ?? whole.options.iter) / whole.options.iter;
      const ownOrder = {
        get throughRound() {
          return Math.round(order.throughRound * share);
        },
      };
      const session = { ...whole, ...suite.opened, tests: [test] };
      const backend = await suite.start(session, ownOrder, logs);
      const runs = startRuns(backend.origin);
      parts.push({ backend, session, runs, test: test.name, fullName: () => shown.name });
    }
    const byName = new Map(parts.map((part) => [part.fullName(), part]));
    const partOf = (name: string) => byName.get(name)!;
    const joined = joinBackends(parts, partOf);
    const notes = () => [...byName.values()].flatMap(({ runs }) => runs.facts?.() ?? []);
    return {
      ...joined,
      executor: {
        ...joined.executor,
        takeFacts: () => [...joined.executor.takeFacts!(), ...notes(), ...this.conclusions()],
      },
      seedOf: (job) => partOf(job.test).runs.seedOf(job),
      onRun: (result) => partOf(result.job.test).runs.add(result),
    };
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#suites.values()].map(async (each) => (await each).close()));
  }
}
