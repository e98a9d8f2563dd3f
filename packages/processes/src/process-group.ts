import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { attempt } from "@raft-stress/system/attempt";
import { readOrEmpty } from "@raft-stress/system/files";
import { processStat, sendSignal } from "@raft-stress/system/processes";
import { printsStacksOnAbort } from "./python-stacks.ts";

/**
 * The environment variable that identifies the processes of a run. On Linux it is used to find
 * processes that have left the run's process group.
 */
export const markerName = "RAFT_STRESS_RUN";

/** Reports whether a process group has a process that is not a zombie. */
function hasRunningProcess(leader: number): boolean {
  if (!hasGroups || !sendSignal(-leader, 0)) return false;
  if (process.platform !== "linux") return true;
  return processIds().some((pid) => {
    const stat = processStat(pid);
    return stat?.group === leader && stat.state !== "Z" && stat.state !== "X";
  });
}

/** Time between SIGTERM and SIGKILL after an interrupt, in real milliseconds. */
const interruptGraceMs = 400;

/** Whether the system has process groups and signals. */
export const hasGroups = process.platform !== "win32";

/** Sends a signal to all processes of some groups. On Windows, kills the leaders' process trees. */
function signalGroups(leaders: readonly number[], signal: NodeJS.Signals): void {
  if (hasGroups) for (const leader of leaders) sendSignal(-leader, signal);
  else if (leaders.length > 0) killTrees(leaders);
}

/** Synchronous, because it also runs while this process exits. */
function killTrees(roots: readonly number[]): void {
  // Windows would look for a program without a path in the current directory first.
  const taskkill = join(process.env.SystemRoot ?? "C:\\Windows", "System32", "taskkill.exe");
  const args = ["/F", "/T", ...roots.flatMap((pid) => ["/PID", String(pid)])];
  const { status } = spawnSync(taskkill, args, { stdio: "ignore", windowsHide: true });
  // A run must end even if taskkill is forbidden.
  if (status !== 0) for (const pid of roots) sendSignal(pid, "SIGKILL");
}

/**
 * Tracks the processes of the active runs. Each run has a process group. When its main process
 * exits, the others are killed. On Linux, this includes processes that have started their own
 * sessions.
 */
export class RunProcesses {
  /** Identifies this command. */
  readonly #session = Buffer.from(crypto.getRandomValues(new Uint8Array(6))).toString("hex");
  /** The group leader of each current run. */
  readonly #leaders = new Map<number, number>();
  #number = 0;
  #sweepTimer: NodeJS.Timeout | undefined;
  /** Runs that left processes behind. */
  #leaking = new Set<number>();
  /** The labels of the runs that may yet turn out to have leaked, and that of one that has. */
  readonly #labels = new Map<number, string>();
  leakExample = "";
  readonly #onExit = () => this.#killAll();

  constructor() {
    // Must run before the listener that removes the directories of the runs.
    process.prependOnceListener("exit", this.#onExit);
  }

  /** Returns the id for a new run. */
  newRun(label: string): number {
    this.#labels.set(this.#number, label);
    return this.#number++;
  }

  /**
   * Returns the value of `markerName` for a run. If this process is itself run by raft-stress, the
   * value includes the outer marker.
   */
  marker(run: number): string {
    const outer = process.env[markerName];
    return `${outer === undefined ? "" : `${outer} `}${this.#session}-${run}`;
  }

  started(run: number, leader: number): void {
    this.#leaders.set(run, leader);
  }

  /** Returns the pid of a run's main process; undefined if it has exited. */
  leaderOf(run: number): number | undefined {
    return this.#leaders.get(run);
  }

  /** Called when a run's main process has exited or been killed. */
  ended(run: number, wasKilled: boolean): void {
    const leader = this.#leaders.get(run);
    this.#leaders.delete(run);
    if (leader !== undefined && hasRunningProcess(leader)) {
      signalGroups([leader], "SIGKILL");
      if (!wasKilled) this.#leaking.add(run);
    }
    // Scanning all processes on the machine takes as long as a short run, so it is throttled.
    this.#sweepTimer ??= setTimeout(() => {
      this.#sweepTimer = undefined;
      this.#sweepEnded();
    }, sweepEveryMs).unref();
  }

  signal(run: number, signal: NodeJS.Signals): void {
    const leader = this.#leaders.get(run);
    if (leader !== undefined) signalGroups([leader], signal);
  }

  /** Returns the Python processes of a run that can print their stacks, the newest first. */
  pythonsOf(run: number): number[] {
    const leader = this.#leaders.get(run);
    return processIds()
      .filter((pid) => leader && processStat(pid)?.group === leader && printsStacksOnAbort(pid))
      .map(Number)
      .toSorted((a, b) => b - a);
  }

  /** Kills all processes of a run. */
  kill(run: number): void {
    this.signal(run, "SIGKILL");
    this.#sweep((found) => found === run);
  }

  /** Sends SIGTERM to all runs, and kills those that do not exit. */
  async close(): Promise<void> {
    signalGroups([...this.#leaders.values()], "SIGTERM");
    const deadlineMs = performance.now() + interruptGraceMs;
    while (this.#leaders.size > 0 && performance.now() < deadlineMs)
      await new Promise((resolve) => setTimeout(resolve, 10));
    this.#killAll();
    clearTimeout(this.#sweepTimer);
    process.off("exit", this.#onExit);
  }

  /** Returns the number of runs since the last call that left processes behind. */
  takeLeakingRuns(): number {
    this.#sweepEnded();
    const { size } = this.#leaking;
    this.#leaking.clear();
    return size;
  }

  #killAll(): void {
    signalGroups([...this.#leaders.values()], "SIGKILL");
    this.#sweep(() => true);
  }

  #sweepEnded(): void {
    for (const run of this.#sweep((found) => !this.#leaders.has(found))) this.#leaking.add(run);
    for (const [run, label] of this.#labels) {
      if (this.#leaking.has(run)) this.leakExample ||= label;
      if (!this.#leaders.has(run)) this.#labels.delete(run);
    }
  }

  /**
   * Kills the processes of the runs for which `wanted` returns true. Returns the runs that had any.
   * The search is repeated until it finds none, because a process may start another one meanwhile.
   */
  #sweep(wanted: (run: number) => boolean): ReadonlySet<number> {
    const runs = new Set<number>();
    if (process.platform !== "linux" || this.#number === 0) return runs;
    for (let pass = 0; pass < maxSweeps; pass++) {
      const found = processesOf(this.#session).filter(({ run }) => wanted(run));
      for (const { pid, run } of found) {
        runs.add(run);
        sendSignal(pid, "SIGKILL");
      }
      if (found.length === 0) break;
    }
    return runs;
  }
}

const sweepEveryMs = 2000;
const maxSweeps = 20;

/** Returns the processes that have the marker of a command, with their runs. */
function processesOf(session: string): readonly { readonly pid: number; readonly run: number }[] {
  const pattern = new RegExp(`\\0${markerName}=[^\\0]*\\b${session}-(\\d+)\\b`);
  return processIds().flatMap((pid) => {
    if (Number(pid) === process.pid) return [];
    const run = pattern.exec(`\0${readOrEmpty(`/proc/${pid}/environ`)}`)?.[1];
    return run === undefined ? [] : [{ pid: Number(pid), run: Number(run) }];
  });
}

/** Lists all pids. Returns an empty list if this process has too many open files. */
function processIds(): readonly string[] {
  return attempt(() => readdirSync("/proc").filter((name) => /^\d+$/.test(name))) ?? [];
}
