// Starts runs through the small program in packages/engine/launcher. That saves about 4 ms of CPU
// time per run, out of 12 ms for an empty test.
import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { constants } from "node:os";
import { getSystemErrorMap } from "node:util";
import type { EngineRun } from "../run/runner.ts";
import { EndMarkReader } from "./end-mark.ts";

/** The JSON that the launcher reads; see `Request` in launcher/main_linux.go. */
export interface LaunchRequest {
  readonly file: string;
  readonly directory: string;
  readonly args: readonly string[];
  readonly variables: readonly string[];
  readonly output: string;
  readonly folder: string;
}

export type ExitStatus = Pick<EngineRun, "exitCode" | "signal">;

/** The first process of a run. */
export interface Launched {
  readonly pid: number;
  /** Resolves when all processes of the run have ended, and all their reports are read. */
  readonly ended: Promise<ExitStatus>;
}

/** This thread's idle launchers. */
const idle: Launcher[] = [];
/** Resolves when all launchers that were told to exit have exited. */
let retired: Promise<unknown> = Promise.resolve();

export class Launcher {
  readonly #path: string;
  readonly #child: ChildProcess;
  readonly #socket: Socket | undefined;
  readonly #ends = new EndMarkReader();
  #onStart = (_reply: number | Error): void => {};
  #onReports = (_bytes: Buffer): void => {};
  #onEnd = (_status: ExitStatus): void => {};

  /** Returns an idle or new launcher. Call `release` after the run. */
  static acquire(path: string): Launcher {
    const index = idle.findIndex((each) => each.#path === path);
    return index === -1 ? new Launcher(path) : idle.splice(index, 1)[0]!;
  }

  /**
   * Stops the idle launchers and waits for them to exit. Only then does the `time` command include
   * the CPU time of their runs.
   */
  static async endAll(): Promise<void> {
    for (const launcher of idle.splice(0)) launcher.release(false);
    await retired;
  }

  private constructor(path: string) {
    this.#path = path;
    // Detached, so that Ctrl-C reaches only the command, which then ends the runs.
    this.#child = spawn(path, {
      env: { GOMAXPROCS: "1" },
      stdio: ["pipe", "pipe", "ignore", "pipe"],
      detached: true,
    });
    // If the process is out of file descriptors, the pipes are missing and an error event follows.
    const [input, output, , socket] = this.#child.stdio ?? [];
    this.#socket = socket as Socket | undefined;
    for (const stream of [input, socket]) stream?.on("error", () => {});
    output?.on("data", (line) => this.#onStart(Number(String(line))));
    socket?.on("data", (chunk: Buffer) => this.#read(chunk));
    this.#child.on("error", (error) => this.#onStart(error));
    this.#child.on("close", (_, signal) => {
      if (idle.includes(this)) idle.splice(idle.indexOf(this), 1);
      // If the launcher exited without a signal, Go could not create its threads.
      this.#onStart(-constants.errno[signal ? "EINTR" : "EAGAIN"]);
      // The run was killed together with its launcher.
      this.#onEnd({ signal: signal ?? "SIGKILL" });
    });
  }

  /** Rejects with an error like those of node:fs if the system cannot start the process. */
  async start(request: LaunchRequest, onReports: (bytes: Buffer) => void): Promise<Launched> {
    this.#onReports = onReports;
    const ended = new Promise<ExitStatus>((resolve) => {
      this.#onEnd = resolve;
    });
    const reply = await new Promise<number | Error>((resolve) => {
      this.#onStart = resolve;
      this.#child.stdin?.write(JSON.stringify(request));
    });
    if (typeof reply === "number" && reply > 0) return { pid: reply, ended };
    throw typeof reply === "number" ? startError(reply) : reply;
  }

  /** Answers a query of the run. */
  answer(bytes: Uint8Array): void {
    this.#socket?.write(bytes);
  }

  /**
   * `isClean` is whether the run consumed all answers to its queries. If not, the launcher is not
   * reused, because the next run would receive the unread answers.
   */
  release(isClean: boolean): void {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    if (isClean) idle.push(this);
    else {
      const closed = new Promise((resolve) => this.#child.once("close", resolve));
      retired = retired.then(() => closed);
      this.#child.stdin?.end();
    }
  }

  #read(chunk: Buffer): void {
    const { reports, status } = this.#ends.read(chunk);
    if (reports.length > 0) this.#onReports(reports);
    if (status !== undefined) this.#onEnd(exitStatusOf(status));
  }
}

/** Decodes a wait(2) status. */
function exitStatusOf(status: number): ExitStatus {
  const number = status & 0x7f;
  if (number === 0) return { exitCode: (status >> 8) & 0xff };
  const [name] = Object.entries(constants.signals).find(([, each]) => each === number) ?? [];
  return { signal: name ?? `signal ${number}` };
}

/** Describes the system limit behind each error code. */
const limits: Readonly<Record<string, string>> = {
  EAGAIN: "the limit of processes and threads is reached (ulimit -u or --pids-limit)",
  EMFILE: "too many open files (ulimit -n)",
};

/** Returns the error for a process that the system refused to start. `errno` is negative. */
export function startError(errno: number): Error {
  const [code, text] = getSystemErrorMap().get(errno) ?? ["EINVAL", `error ${-errno}`];
  return new Error(`${code}: ${limits[code] ?? text}, spawn`);
}
