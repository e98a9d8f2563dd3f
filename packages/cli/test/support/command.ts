import { readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { waitLimitMs } from "../../../../scripts/time-limits.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";

export const bin = fileURLToPath(new URL("../../bin/raft-stress.mjs", import.meta.url));

const path = (url: URL) => fileURLToPath(url);

/** Paths of faulty Rafts. */
export const fixtures = {
  exits: path(new URL("../fixtures/exits.mjs", import.meta.url)),
  exitsOnLoad: path(new URL("../fixtures/exits-on-load.mjs", import.meta.url)),
  hangsOnLoad: path(new URL("../fixtures/hangs-on-load.mjs", import.meta.url)),
  neverElects: path(new URL("../fixtures/never-elects.mjs", import.meta.url)),
  noExport: path(new URL("../fixtures/no-export.mjs", import.meta.url)),
  prints: path(new URL("../fixtures/prints.mjs", import.meta.url)),
  remembers: path(new URL("../fixtures/remembers.mjs", import.meta.url)),
  sometimesDeaf: path(new URL("../fixtures/sometimes-deaf.mjs", import.meta.url)),
  spins: path(new URL("../fixtures/spins.mjs", import.meta.url)),
  throws: path(new URL("../fixtures/throws.mjs", import.meta.url)),
  throwsOnLoad: path(new URL("../fixtures/throws-on-load.mjs", import.meta.url)),
};

/** Returns the names of the logs in a directory, except those of shortened runs. */
export function logsIn(directory: string): string[] {
  return readdirSync(directory).filter((name) => /_\d+\.log$/.test(name));
}

/**
 * Makes the tests independent of the user's environment, repeatable and fast: Node 20 reads extra
 * certificates at each start, which takes as long as a run, and explaining failures takes seconds.
 */
export const environment: Readonly<Record<string, string | undefined>> = {
  NODE_EXTRA_CA_CERTS: undefined,
  NO_COLOR: undefined,
  FORCE_COLOR: undefined,
  RAFT_LOG: undefined,
  VERBOSE: undefined,
  CI: undefined,
  GITHUB_ACTIONS: undefined,
  GITHUB_STEP_SUMMARY: undefined,
  GITHUB_WORKSPACE: undefined,
  npm_command: undefined,
  RAFT_STRESS_EXPLAIN_BUDGET: "1ms",
  RAFT_STRESS_REPORT: "false",
  RAFT_STRESS_SEED: "1",
};

const preload = (url: URL) => ({
  NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --import ${url}`,
});

/** With these variables, a SIGTERM that ends a run then reaches the command, too. */
export const signalAfterRun = preload(new URL("late-signal.mjs", import.meta.url));
/** With these, the command gets SIGINT when --watch begins to wait. */
export const signalAtPrompt = preload(new URL("prompt-signal.mjs", import.meta.url));
/** With these, the command stands still until each run has created the file `ready`. */
export const waitForRun = preload(new URL("wait-for-run.mjs", import.meta.url));
/** With these, each SIGINT arrives a second time before the command can finish. */
export const secondSignal = preload(new URL("second-signal.mjs", import.meta.url));
/** With these, the file `reads` gets a line whenever the command has read a Makefile. */
export const countReads = preload(new URL("count-reads.mjs", import.meta.url));
/** With these, SIGUSR2 or a file `skip` ends `--for 1h`. The command then creates `skipped`. */
export const skipAhead = preload(new URL("skip-ahead.mjs", import.meta.url));
/** With these, the first process of a Raft is stopped in the middle of its runs. */
export const stopOnce = preload(new URL("stop-once.mjs", import.meta.url));
/** With these, the command believes that it runs on Windows. */
export const asOnWindows = preload(new URL("windows.mjs", import.meta.url));
/** With these, it believes that it runs on macOS. */
export const asOnMac = preload(new URL("mac.mjs", import.meta.url));
/** With these, /proc has only the folders of processes. */
export const smallProc = preload(new URL("small-proc.mjs", import.meta.url));
/** With these, the machine has a load of 99. */
export const overload = preload(new URL("overload.mjs", import.meta.url));

export interface CommandOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Real time after which the command is killed. The default only catches hangs. */
  readonly timeoutMs?: number;
  /** A program that starts the command, with its arguments. */
  readonly through?: readonly string[];
}

/** Starts the real command in a child process. */
export function start(
  args: readonly string[],
  { cwd = newDirectory(), env = {}, timeoutMs = waitLimitMs, through = [] }: CommandOptions = {},
) {
  const signals = process.platform === "win32" ? signalsByFile(env.NODE_OPTIONS) : undefined;
  const [program, ...words] = [...through, process.execPath, bin, ...args];
  const command = execa(program!, words, {
    cwd,
    env: { ...environment, ...env, ...signals?.env },
    reject: false,
    timeout: timeoutMs,
    stdin: "ignore",
  });
  const { kill } = command;
  if (signals !== undefined)
    command.kill = (signal?: unknown) =>
      signal === "SIGINT" || signal === "SIGUSR2" ? signals.send(signal) : kill("SIGKILL");
  return command;
}

/** A program cannot send Ctrl-C to a single process on Windows: see windows-signals.mjs. */
function signalsByFile(nodeOptions = process.env.NODE_OPTIONS ?? "") {
  const file = join(newDirectory(), "signal");
  const receiver = new URL("windows-signals.mjs", import.meta.url);
  return {
    env: { TEST_SIGNAL_FILE: file, NODE_OPTIONS: `--import ${receiver} ${nodeOptions}` },
    send(signal: string) {
      writeFileSync(`${file}.new`, signal);
      renameSync(`${file}.new`, file);
      return true;
    },
  };
}

/** Waits until the stderr of a command matches. Throws if the command ends before. */
export function printed(command: ReturnType<typeof start>, pattern: RegExp) {
  return new Promise<RegExpExecArray>((resolve, reject) => {
    let text = "";
    command.stderr.on("data", (data) => {
      text += data;
      const match = pattern.exec(text);
      if (match) resolve(match);
    });
    void command.then(() => reject(new Error(`stderr does not match ${pattern}:\n${text}`)));
  });
}

/** Waits until a condition holds. Throws shortly before the time limit of a test. */
export async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + waitLimitMs;
  while (!(await holds())) {
    if (performance.now() > deadlineMs) throw new Error(`never became true: ${holds}`);
    await sleep(50);
  }
}

/**
 * Runs the command with `--for 1h`, and lets that hour end as soon as a condition holds. So what
 * happens before the deadline does not depend on the speed of the machine.
 */
export async function withDeadlineWhen(
  holds: (stdout: string) => boolean,
  args: readonly string[],
  options: CommandOptions = {},
) {
  const env = { ...options.env, ...skipAhead };
  const command = start([...args, "--for", "1h"], { ...options, env });
  let stdout = "";
  command.stdout.on("data", (data) => {
    stdout += data;
  });
  await until(() => command.exitCode !== null || holds(stdout));
  command.kill("SIGUSR2");
  return command;
}

/** Counts the runs in JSON lines, of which the last may be incomplete. */
export function countRuns(text: string): number {
  return text.split('"type":"run"').length - 1;
}

export interface RunLine {
  readonly type: "run";
  readonly test: string;
  readonly iteration: number;
  readonly seed: string;
  readonly outcome: string;
  readonly cause?: string;
  readonly replay?: string;
  readonly reason?: string;
  readonly place?: string;
  readonly log?: string;
  readonly property?: string;
  readonly evidence?: readonly object[];
  readonly schedule?: string;
  readonly excused?: string;
  readonly traceHash: string | null;
  readonly servers: number;
  readonly seconds: number;
  readonly rpcs: number;
  readonly bytes: number;
}

/** Parses the JSON lines of runs, and sorts them by test and iteration. */
export function runLines(stdout: string): readonly RunLine[] {
  const lines = stdout
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as { readonly type: string });
  const runs = lines.filter((line): line is RunLine => line.type === "run");
  return runs.toSorted((a, b) => a.test.localeCompare(b.test) || a.iteration - b.iteration);
}
