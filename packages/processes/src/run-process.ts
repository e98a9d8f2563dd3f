import { closeSync, openSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import type { RunDirectory } from "@raft-stress/runner";
import { checkDescriptors, setLongTimeout } from "@raft-stress/runner";
import type { Settings } from "@raft-stress/runner/settings";
import { readOrEmpty } from "@raft-stress/system/files";
import { sendSignal } from "@raft-stress/system/processes";
import { execa } from "execa";
import type { ProcessExit, TimeLimits } from "./outcome.ts";
import { copyOutput, usesPipes } from "./piped-output.ts";
import { hasGroups, type RunProcesses } from "./process-group.ts";
import type { RunLog } from "./run-log.ts";
import type { ProcessSpec } from "./target.ts";
import { canMeasure, measuredCommand, readMeasured } from "./timing.ts";

interface ProcessRequest {
  readonly launch: ProcessSpec;
  /** Variables that are added to those of this process. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly directory: RunDirectory;
  readonly log: RunLog;
  /** Real milliseconds until --timeout-signal is sent. */
  readonly timeoutMs: number;
}

/** Runs the process of a run in its own process group, and enforces the time limit. */
export async function runProcess(
  request: ProcessRequest,
  options: TimeLimits & Pick<Settings, "timing">,
  processes: RunProcesses,
  run: number,
) {
  const { launch, directory, log, environment } = request;
  checkDescriptors(neededDescriptors);
  const measure = options.timing && canMeasure;
  const timesFile = join(directory.path, "times");
  const times = measure ? openSync(timesFile, "w") : undefined;
  const { file, args } = measure ? measuredCommand(launch.file, launch.args) : launch;
  const startedMs = performance.now();
  const killsBefore = memoryKills();
  // With one descriptor for stdout and stderr, the lines keep their order.
  const output = usesPipes ? "pipe" : descriptor(log.descriptor);
  const child = execa(file, args, {
    cwd: launch.directory,
    env: environment,
    stdio: ["ignore", output, output, ...(times === undefined ? [] : [descriptor(times)])],
    detached: hasGroups,
    cleanup: false,
    buffer: false,
    reject: false,
  });
  if (usesPipes) copyOutput(child, log);
  if (times !== undefined) closeSync(times);
  if (child.pid !== undefined) processes.started(run, child.pid);
  const guard = new TimeLimitGuard(request, options, processes, run);
  let realMs: number | undefined;
  // With pipes, `child` settles later than this, by which time the pid may have been reused.
  const end = () => {
    guard.stop();
    processes.ended(run, guard.killed);
  };
  child.once("exit", () => {
    realMs = performance.now() - startedMs;
    end();
  });
  const result = await child;
  end();
  const measured = measure ? readMeasured(timesFile) : undefined;
  const signal = result.signal ?? signalOfStatus(measured?.status);
  const ending: ProcessExit = {
    exitCode: signal === undefined ? result.exitCode : undefined,
    signal,
    timedOut: guard.timedOut,
    killed: guard.killed,
    notStarted: child.pid === undefined ? (result.originalMessage ?? "unknown reason") : undefined,
    machineOutOfMemory: signal === "SIGKILL" && memoryKills() > killsBefore,
    realMs: realMs ?? performance.now() - startedMs,
  };
  return { ending, time: measured?.time };
}

/** The file descriptors that Node needs to start a process, with a safety margin. */
const neededDescriptors = 4;

/** execa accepts any file descriptor, but its types allow only the first few. */
export function descriptor(number: number): 3 {
  return number as 3;
}

/**
 * Decodes a shell's exit status, which is 128 plus the signal number if a signal killed its child.
 */
function signalOfStatus(status: number | undefined): string | undefined {
  if (status === undefined || status <= 128) return undefined;
  return Object.entries(constants.signals).find(([, number]) => number === status - 128)?.[0];
}

/** Real milliseconds that a Python process gets to print its stacks. */
const pythonStacksMs = 250;

/** How long to wait for Node to report that a process has exited, in real milliseconds. */
const exitReportMs = 50;

/**
 * Enforces the time limit of a run. It sends a signal that makes many programs print their stacks,
 * and kills the run later. Windows has no such signal, so there the run is killed at once.
 */
class TimeLimitGuard {
  timedOut = false;
  killed = false;
  #cancel = () => {};

  constructor(
    { timeoutMs, log, launch }: ProcessRequest,
    { grace, timeoutSignal, keepHung }: TimeLimits,
    processes: RunProcesses,
    run: number,
  ) {
    let knownProgress = 0;
    const onTimeout = (): void => {
      const progress = launch.progressIn?.(log) ?? 0;
      if (progress !== knownProgress) {
        knownProgress = progress;
        this.#after(timeoutMs, onTimeout);
        return;
      }
      this.timedOut = true;
      if (keepHung) {
        log.note(`still running after ${timeoutMs / 1000} s: left alone (--keep-hung)`);
        return;
      }
      if (!hasGroups) {
        this.killed = true;
        log.note(`still running after ${timeoutMs / 1000} s: killed with all its processes`);
        processes.kill(run);
        return;
      }
      const pythons = timeoutSignal === "SIGQUIT" ? processes.pythonsOf(run) : [];
      // The Python processes share one log, so they print their stacks one at a time. Suspend all
      // of them first, so that none reacts to another's exit.
      for (const pid of pythons) sendSignal(pid, "SIGSTOP");
      signal(pythons);
    };
    const signal = ([python, ...others]: readonly number[]) => {
      if (python !== undefined) {
        log.note(`still running after ${timeoutMs / 1000} s: sent SIGABRT to Python (${python})`);
        sendSignal(python, "SIGABRT");
        sendSignal(python, "SIGCONT");
        this.#after(pythonStacksMs, () => signal(others));
        return;
      }
      log.note(`still running after ${timeoutMs / 1000} s: sent ${timeoutSignal}`);
      processes.signal(run, timeoutSignal);
      this.#after(grace, () => {
        this.killed = true;
        log.note(
          `still running ${grace / 1000} s after ${timeoutSignal}: killed with all its processes`,
        );
        processes.kill(run);
      });
    };
    this.#after(timeoutMs, onTimeout);
  }

  #after(delayMs: number, callback: () => void): void {
    // If this process was busy or suspended, the run may have exited long ago. Node reports the
    // exit only after firing overdue timers, so wait a little longer.
    this.#cancel = setLongTimeout(delayMs, () => {
      this.#cancel = setLongTimeout(exitReportMs, callback);
    });
  }

  stop(): void {
    this.#cancel();
  }
}

/** Returns how many processes the kernel's OOM killer has killed; 0 if unknown. */
function memoryKills(): number {
  // /proc/vmstat exists only on Linux, and not under gVisor.
  return Number(/^oom_kill (\d+)$/m.exec(readOrEmpty("/proc/vmstat"))?.[1] ?? 0);
}
