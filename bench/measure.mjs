// Functions for all measurements. They mostly use processor time and medians, which vary less than
// real time and means.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
// The global `performance` may be simulated.
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";

const here = fileURLToPath(new URL(".", import.meta.url));
const command = fileURLToPath(new URL("../packages/cli/bin/raft-stress.mjs", import.meta.url));

/** Returns the CPU seconds of `work`, including all threads of this process. */
export async function cpuSeconds(work) {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)];
}

/**
 * Runs raft-stress. Returns the real and CPU seconds and the peak memory in MB, including start-up
 * and all Node processes. With a `window` in seconds, such as `5-10`, also returns `windowShare`:
 * the processor usage in this period.
 */
export function runCommand(args, { cwd, window } = {}) {
  return runNode([command, ...args], cwd, window);
}

/**
 * Returns the CPU seconds of raft-stress with a user's Raft; undefined without a POSIX shell. The
 * Raft's process is killed at the end, so only the system can report its time.
 */
export function cpuSecondsWithChildren(args) {
  const words = ["-c", '"$@" >/dev/null && times', "sh", process.execPath, command, ...args];
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined, LC_ALL: "C" };
  const { error, status, stdout, stderr } = spawnSync("sh", words, { env, encoding: "utf8" });
  if (error?.code === "ENOENT") return undefined;
  if (status !== 0) throw new Error(`${args.join(" ")} ended with status ${status}: ${stderr}`);
  const times = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)];
  return times.reduce((sum, [, minutes, seconds]) => sum + 60 * minutes + Number(seconds), 0);
}

/** Runs a script of this folder in a new process. */
export function runScript(name, args = []) {
  return runNode([join(here, name), ...args]);
}

function runNode(args, cwd, window) {
  const { argv, options, usage } = measured(args, cwd, window);
  const started = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, {
    ...options,
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });
  const wallSeconds = (performance.now() - started) / 1000;
  if (status !== 0)
    throw new Error(`${args.join(" ")} ended with status ${status}: ${stderr || stdout}`);
  return { wallSeconds, stdout, ...usage() };
}

/** Runs commands in parallel and returns the `windowShare` of each. */
export function shareOfWaiting(commands, window) {
  return Promise.all(
    commands.map(async (args) => {
      const { argv, options, usage } = measured([command, ...args], undefined, window);
      const child = spawn(process.execPath, argv, { ...options, stdio: "ignore" });
      const [status] = await once(child, "exit");
      if (status !== 0) throw new Error(`${args.join(" ")} ended with status ${status}`);
      return usage().windowShare;
    }),
  );
}

/**
 * Returns the options for a Node process that reports its resource usage, and a function that reads
 * the report afterwards.
 */
function measured(args, cwd, window) {
  const scratch = mkdtempSync(join(tmpdir(), "raft-stress-bench-"));
  const usageDirectory = mkdtempSync(join(tmpdir(), "raft-stress-usage-"));
  const preload = pathToFileURL(join(here, "report-usage.mjs")).href;
  // Without this, Node 20 would read the certificates of the machine at every start.
  const env = {
    ...process.env,
    NODE_EXTRA_CA_CERTS: undefined,
    RAFT_STRESS_USAGE_DIRECTORY: usageDirectory,
    RAFT_STRESS_USAGE_WINDOW: window,
    NO_COLOR: "1",
  };
  const usage = () => {
    const usages = readdirSync(usageDirectory).map((name) =>
      JSON.parse(readFileSync(join(usageDirectory, name), "utf8")),
    );
    for (const directory of [scratch, usageDirectory])
      rmSync(directory, { recursive: true, force: true });
    const total = (key) => usages.reduce((sum, each) => sum + (each[key] ?? 0), 0);
    return Object.fromEntries(
      ["cpuSeconds", "bootSeconds", "peakMb", "windowShare"].map((key) => [key, total(key)]),
    );
  };
  return { argv: ["--import", preload, ...args], options: { cwd: cwd ?? scratch, env }, usage };
}
