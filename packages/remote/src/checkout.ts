import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { CurrentRun, SessionRequest } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import { builtFile } from "@raft-stress/system/installation";
import type { Unit, UnitEnd } from "./protocol.ts";
import type { ServedSubject } from "./subject.ts";

export interface WorkerAssignment {
  /** The command line of the worker. */
  readonly own: SessionRequest;
  readonly subject: ServedSubject;
  readonly tests: readonly TestInfo[];
  /** The --for deadline, as a `Date.now` timestamp. */
  readonly endMs: number | undefined;
}

export interface WorkerProgress {
  /** The number of finished runs. */
  readonly runs: number;
  readonly currentRuns?: readonly CurrentRun[];
}

/** Executes a worker's runs for one command. */
export interface UnitExecutor {
  /**
   * `refused` is the reason, and completes the sentence "the worker is refused: ". After `lost`,
   * the worker must open a new executor.
   */
  readonly state: "opening" | "ready" | "lost" | { readonly refused: string };
  readonly progress: WorkerProgress;
  /** Never rejects. Up to -p calls may be in progress at a time. */
  run(unit: Unit): Promise<UnitEnd>;
  close(): Promise<void>;
}

export type ToCheckout =
  | ({ readonly type: "open" } & WorkerAssignment)
  | { readonly type: "unit"; readonly id: number; readonly unit: Unit };

export type FromCheckout =
  | { readonly type: "ready" }
  | { readonly type: "refused"; readonly why: string }
  | ({ readonly type: "progress" } & WorkerProgress)
  | { readonly type: "end"; readonly id: number; readonly end: UnitEnd };

const childFile = fileURLToPath(builtFile("cli", "checkout.mjs"));

/**
 * How long the child process is given to stop its runs and delete their files, in real
 * milliseconds.
 */
const closeTimeoutMs = 5000;

/**
 * Runs --go or --exec in a separate process. If the process exits, its units never finish: their
 * locks expire, and other workers take them over.
 */
export class Checkout implements UnitExecutor {
  state: UnitExecutor["state"] = "opening";
  progress: WorkerProgress = { runs: 0 };
  readonly #child: ChildProcess;
  readonly #exited: Promise<void>;
  readonly #waiting = new Map<number, (end: UnitEnd) => void>();
  #lastId = 0;

  constructor(assignment: WorkerAssignment) {
    // Runs in its own process group, so that Ctrl-C does not reach the runs and make them fail.
    const detached = process.platform !== "win32";
    this.#child = fork(childFile, [], { detached, stdio: ["ignore", 2, 2, "ipc"] });
    this.#child.on("message", (message: FromCheckout) => this.#receive(message));
    this.#exited = new Promise((resolve) => {
      const ended = (why: unknown) => {
        if (this.state === "ready") this.state = "lost";
        if (this.state === "opening") this.state = { refused: `its set-up failed (${why})` };
        resolve();
      };
      this.#child.on("error", ended);
      this.#child.on("exit", (status, signal) => ended(signal ?? `exit status ${status}`));
    });
    this.#send({ type: "open", ...assignment });
  }

  #send(message: ToCheckout): void {
    this.#child.send(message, () => {});
  }

  #receive(message: FromCheckout): void {
    if (message.type === "ready") this.state = "ready";
    else if (message.type === "refused") this.state = { refused: message.why };
    else if (message.type === "progress") this.progress = message;
    else {
      this.#waiting.get(message.id)!(message.end);
      this.#waiting.delete(message.id);
    }
  }

  run(unit: Unit): Promise<UnitEnd> {
    return new Promise((resolve) => {
      this.#waiting.set(++this.#lastId, resolve);
      this.#send({ type: "unit", id: this.#lastId, unit });
    });
  }

  async close(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    const timer = setTimeout(() => this.#child.kill("SIGKILL"), closeTimeoutMs);
    await this.#exited;
    clearTimeout(timer);
  }
}
