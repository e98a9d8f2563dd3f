// The main module of a process in which one run waits for a debugger or is recorded. The run is in
// the main thread, because `node inspect` cannot debug worker threads.

import { type Debugger, open, Session, url, waitForDebugger } from "node:inspector";
import type { RunSettings } from "@raft-stress/harness";
import type { IterationResult, Job } from "@raft-stress/results";
import type { Scope, Timeline } from "@raft-stress/timeline";
import { checkService, isNotLoaded, loadRecording, loadSubject } from "./subject.ts";
import { bundlesOf, type WorkerSetup } from "./task.ts";

export interface DebugRequest {
  readonly setup: WorkerSetup;
  readonly job: Job;
  /** The event before which the run waits for a debugger. If undefined, the run is recorded. */
  readonly event: number | undefined;
  /** Records this part of the run's timeline. */
  readonly scope?: Scope | undefined;
}

export type DebugMessage =
  | { readonly type: "notLoaded"; readonly why: string }
  /** The run is waiting for a debugger to attach at `address`. */
  | { readonly type: "waits"; readonly address: string; readonly atMs: number }
  /** The debugger has paused at a breakpoint. */
  | { readonly type: "stopped"; readonly event: number; readonly frame: string }
  | { readonly type: "ended"; readonly result: IterationResult; readonly timeline?: Timeline };

/** The port to which debuggers connect by default. */
const defaultPort = 9229;

// Saved now, because the simulation replaces the global during a run.
const send: (message: DebugMessage) => void = process.send!.bind(process);

// The parent kills this process after the last message, because on a normal exit Node would wait
// for the debugger to disconnect.
process.once("message", ({ setup, job, event, scope }: DebugRequest) => {
  (scope ? record(setup, job, scope) : debug(setup, job, event)).catch((error: unknown) => {
    if (isNotLoaded(error)) return send({ type: "notLoaded", why: error.message });
    if (!(error instanceof SyntaxError)) throw error;
    send({ type: "notLoaded", why: `has syntax that cannot be recorded: ${error.message}` });
  });
});

async function debug(setup: WorkerSetup, job: Job, event: number | undefined): Promise<void> {
  const subject = await loadSubject(setup);
  checkService([job.test], subject);
  const result = await subject.run(job, {
    ...setup.settings,
    ...(event === undefined ? { record: true } : stopBefore(event, setup)),
  });
  send({ type: "ended", result });
}

async function record(setup: WorkerSetup, job: Job, scope: Scope): Promise<void> {
  const load = async (instrumented: WorkerSetup) => {
    const subject = await loadSubject(instrumented);
    checkService([job.test], subject);
    return subject;
  };
  const request = { setup, job, settings: setup.settings, scope, load };
  send({ type: "ended", ...(await loadRecording().recordRun(request)) });
}

function stopBefore(wanted: number, setup: WorkerSetup): Partial<RunSettings> {
  let stop: FirstStatementBreakpoint | undefined;
  return {
    confirmFailures: false,
    beforeEvent(event, timeUs) {
      if (event === wanted) {
        stop = new FirstStatementBreakpoint(bundlesOf(setup).map(({ scriptName }) => scriptName));
        waitForClient(timeUs / 1000);
      }
      stop?.beforeEvent(event);
    },
  };
}

function waitForClient(atMs: number): void {
  open(defaultPort, "127.0.0.1");
  // If the default port is in use, pick a free one.
  if (url() === undefined) open(0, "127.0.0.1");
  send({ type: "waits", address: new URL(url()!).host, atMs });
  waitForDebugger();
}

let onBreakpoint = (): boolean => false;

// Set before the simulation starts. Otherwise it would be treated as a global of a server.
Reflect.set(globalThis, Symbol.for("raft-stress.stop"), () => onBreakpoint());

/** Stops the debugger at the next statement executed in any of the given scripts. */
class FirstStatementBreakpoint {
  readonly #session = new Session();
  #event = 0;
  #state: "armed" | "reached" | "over" = "armed";

  /**
   * Sets a breakpoint at every possible location. Only the first one that is hit pauses execution.
   */
  constructor(names: readonly string[]) {
    const scripts: Debugger.ScriptParsedEventDataType[] = [];
    this.#session.connect();
    this.#session.on("Debugger.scriptParsed", ({ params }) => scripts.push(params));
    this.#session.post("Debugger.enable");
    const condition = "globalThis[Symbol.for('raft-stress.stop')]()";
    onBreakpoint = () => this.#onBreakpoint();
    type Found = Debugger.GetPossibleBreakpointsReturnType;
    const setAll = (_: Error | null, { locations }: Found) => {
      for (const location of locations)
        this.#session.post("Debugger.setBreakpoint", { location, condition });
    };
    for (const { scriptId, url: name, endLine } of scripts) {
      if (!names.includes(name)) continue;
      const range = { start: { scriptId, lineNumber: 0 }, end: { scriptId, lineNumber: endLine } };
      this.#session.post("Debugger.getPossibleBreakpoints", range, setAll);
    }
  }

  beforeEvent(event: number): void {
    this.#event = event;
    if (this.#state !== "reached") return;
    this.#session.disconnect();
    this.#state = "over";
  }

  #onBreakpoint(): boolean {
    if (this.#state !== "armed") return false;
    this.#state = "reached";
    // Skip the top frames, which come from evaluating the breakpoint's condition.
    const isInternalFrame = (frame: string) =>
      !frame.includes("raft-stress:/") || frame.includes("eval at");
    const frame = new Error().stack!.split("\n").find((line) => !isInternalFrame(line));
    send({ type: "stopped", event: this.#event, frame: frame ?? "" });
    return true;
  }
}
