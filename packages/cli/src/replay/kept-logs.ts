// A regression suite made of logs. Each log is a row of the table, with its own code and options.
import { readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { TestInfo } from "../jobs/select.ts";
import { runSettings } from "../options/settings.ts";
import { isExternal, type Options, optionTable } from "../options/table.ts";
import type { LogHeader } from "../results/log-file.ts";
import { openSuite, runTests } from "../session/run-tests.ts";
import { joinBackends } from "../suites/joined-backends.ts";
import type { OpenRequest, SessionRequest } from "../suites/request.ts";
import type { Backend, Suite } from "../suites/suite.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { pluralise } from "../terminal/text.ts";
import { KeptRuns } from "./kept-runs.ts";
import { type GivenOptions, logRequest, readHeader } from "./log-request.ts";
import { logPaths } from "./paths.ts";

/** The default of -n for simulated runs. */
const defaultRuns = 100;
const unsupported = ["shard", "resume", "history", "watch", "coverage"] as const;

interface KeptLog {
  readonly file: string;
  /** The name of its row. */
  readonly name: string;
  readonly header: LogHeader;
}

interface OpenLog extends KeptLog {
  readonly suite: Suite;
  readonly test: TestInfo;
}

/** Runs logs and directories of logs. Returns the exit status. Throws UserError. */
export function runKeptLogs(
  paths: readonly string[],
  options: Options,
  given: GivenOptions & { readonly iter?: unknown },
): Promise<number> {
  const refused = unsupported.find((name) => options[name]);
  if (refused) throw new UserError(`replay: --${refused} does not apply to several logs`);
  const files = [...new Set(paths.flatMap(logsIn))];
  const logs = files.map((file) => {
    const isUnique = files.filter((each) => basename(each) === basename(file)).length === 1;
    const name = (isUnique ? basename(file) : file).replace(/\.log$/, "");
    return { file, name, header: readHeader(file) };
  });
  const isReal = logs.some(({ header }) => header.clock === "real");
  const hasCount = given.iter !== undefined || options.iter !== optionTable.iter.default;
  const request: SessionRequest = {
    patterns: [],
    directory: process.cwd(),
    comment: () => undefined,
    options: {
      ...options,
      clock: isReal ? "real" : "virtual",
      iter: hasCount || isReal ? options.iter : defaultRuns,
      // A fixed seed gives a pull request the same verdict each time.
      seed: options.seed ?? "1",
      explainBudget: options.explainBudget ?? 0,
    },
  };
  return runTests(request, (opened) => new KeptSuite(opened, given).open(logs));
}

function logsIn(path: string): readonly string[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined)
    throw new UserError(`replay: '${path}' does not exist: give logs, or directories of logs`);
  if (!stats.isDirectory()) return [join(path)];
  // The files that a failed run has left may be logs of the user's program.
  const names = readdirSync(path, { encoding: "utf8", recursive: true }).filter(
    (name) => name.endsWith(".log") && !/\.artifacts[\\/]/.test(name),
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
  readonly opened: OpenRequest;
  readonly #given: GivenOptions;
  /** Logs with the same options share a suite. Go packages also share their cached binaries. */
  readonly #suites = new Map<string, Promise<Suite>>();
  readonly #logs: OpenLog[] = [];
  readonly #printed = new Set<string>();

  constructor(opened: OpenRequest, given: GivenOptions) {
    this.opened = opened;
    this.#given = given;
  }

  get subject(): string {
    const tested = this.#logs.map(({ suite }) => {
      const { options, request } = suite.opened;
      return options.go ?? (options.exec ? `a command in ${request.directory}` : suite.subject);
    });
    return `${pluralise(this.#logs.length, "kept log")} of ${[...new Set(tested)].join(", ")}`;
  }

  /** A log that cannot be run does not stop the others, but the command does not pass. */
  async open(logs: readonly KeptLog[]): Promise<this> {
    // Each Go package adds an exit listener that removes its temporary files.
    process.setMaxListeners(0);
    let status: UserError["exitCode"] | undefined;
    for (const log of logs) {
      try {
        this.#logs.push(await this.#openLog(log, log.header.external?.plan ?? log.header.plan));
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
        this.opened.warn(`${log.file} was not run: ${error.message}`, "omission");
        status ??= error.exitCode;
      }
    }
    if (this.#logs.length > 0) return this;
    await this.close();
    throw new UserError("replay: none of the logs can be run", status);
  }

  async #openLog(log: KeptLog, plan: string | undefined): Promise<OpenLog> {
    const { file, header } = log;
    const paths = logPaths(header, file, true);
    const request = await logRequest(header, this.opened.options, this.#given, paths);
    const { iter, seed, loop } = this.opened.options;
    const slowLines = await this.#slowLinesOf(log, request.options);
    const options = { ...request.options, ...slowLines, iter, seed, loop, plan };
    const suite = await this.#suiteFor({ ...request, options });
    const test = (await suite.select(request.patterns)).find(({ name }) => name === header.test);
    if (test === undefined)
      throw new UserError(`there is no test named ${header.test}`, exitCodes.noTest);
    // Logs from before 1.5.0 have only the seed of a generated plan.
    const generated = plan === undefined ? await suite.goRuns?.planOf(header) : undefined;
    return generated === undefined ? { ...log, suite, test } : this.#openLog(log, generated);
  }

  /** A fix often changes a slow line. The test then runs with the usual schedules. */
  async #slowLinesOf({ file }: KeptLog, { slowLines, go }: Options): Promise<Partial<Options>> {
    if (slowLines === undefined || go === undefined) return {};
    const { followAnchors } = await import("../suites/go/anchors.ts");
    const { sourcesOfModule } = await import("../suites/go/go-suite.ts");
    let isLost = false;
    const followed = followAnchors(
      slowLines,
      () => sourcesOfModule(resolve(go)),
      (_, kind) => {
        isLost ||= kind === "omission";
      },
    );
    if (!isLost) return { slowLines: followed };
    this.opened.warn(
      `${file}: a slow line of ${slowLines} has changed, so the test runs with random schedules`,
      "limits",
    );
    return { slowLines: undefined, schedules: undefined };
  }

  #suiteFor(request: SessionRequest): Promise<Suite> {
    const { options } = request;
    const key = JSON.stringify(isExternal(options) ? request : options);
    const { output } = this.opened;
    // Each log of a package would repeat the findings of go vet.
    const notify = (line: string) => {
      if (!this.#printed.has(line)) output.notify(line);
      this.#printed.add(line);
    };
    const settings = runSettings(options, process.env.RAFT_LOG);
    const opened = { ...this.opened, request, options, settings, output: { ...output, notify } };
    if (!this.#suites.has(key)) this.#suites.set(key, openSuite(opened));
    return this.#suites.get(key)!;
  }

  async select(): Promise<readonly TestInfo[]> {
    // The runs of a log repeat one situation, so they are not pooled like those of part X.
    return this.#logs.map(({ name, test }) => ({ ...test, name, isBeyond: false }));
  }

  async start(...[whole, ...rest]: Parameters<Suite["start"]>): Promise<Backend> {
    const parts = [];
    for (const { name, header, suite, test } of this.#logs) {
      const session = { ...whole, ...suite.opened, tests: [test] };
      const backend = await suite.start(session, ...rest);
      const runs = new KeptRuns(name, header, session.options, backend.origin);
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
