import { existsSync, readFileSync, rmSync } from "node:fs";
import { constants } from "node:os";
import type { MessagePort } from "node:worker_threads";
import { sendSignal } from "@raft-stress/system/processes";
import type { EnvVariables } from "@raft-stress/system/variables";
import { type FileUse, FileUses } from "../files/file-uses.ts";
import { type RunLayout, sourcePrefix } from "../files/layout.ts";
import { contains } from "../files/paths.ts";
import type { LaunchOptions } from "../run/base-runner.ts";
import {
  hashOfOutput,
  type SourcePaths,
  takeOutput,
  wholeOutput,
  withRealPaths,
  writeRealPaths,
} from "../run/output.ts";
import {
  type CreateReader,
  collectReached,
  notesTo,
  type Report,
  type RunReader,
} from "../run/reader.ts";
import { RefusedDials } from "../run/refused-dials.ts";
import type { BreakPoint, EngineJob, RunEnd, StopReason } from "../run/runner.ts";
import { encodeVariables } from "../run/variables.ts";
import { BreakFinder } from "./break-point.ts";
import { announceBusyLoop, BusyLoopFinder } from "./busy-loops.ts";
import { virtualRunDirectory } from "./descriptors.ts";
import { type ExitStatus, Launcher, type LaunchRequest, startError } from "./launcher.ts";
import type { StartAnswer } from "./program-resolver.ts";
import { ReportStream } from "./reports.ts";
import { readRun } from "./shared-memory.ts";
import { optimiseLater } from "./tuning.ts";
import { Watchdog } from "./watchdog.ts";

/** One run of a test binary. */
export interface NativeTask {
  readonly file: string;
  readonly args: readonly string[];
  readonly environment: EnvVariables;
  /** The user's environment variables, which the run can query. */
  readonly variables: EnvVariables;
  readonly layout: RunLayout;
  /** Whether some files of the module are too large for the copy. */
  readonly lacksFiles: boolean;
  /** The real path of the run's directory, which the main thread has prepared. */
  readonly path: string;
  readonly outputFile: string;
  readonly outputLimitBytes: number;
  /** The path of the program that starts the binary. */
  readonly launcher: string;
  readonly notesLevel: LaunchOptions["notesLevel"];
  readonly isTrial: boolean;
  readonly reading: unknown;
  /** Whether the binary was built with the race detector. */
  readonly isRace: boolean;
  readonly violationAt: number | undefined;
  readonly breakAt: EngineJob["breakAt"];
  readonly chargedTurns: EngineJob["chargedTurns"];
}

/** A message from the main thread: a reason to stop the run, or the answer to its query. */
export type HostMessage = "closed" | "late" | "attached" | "restored" | "added" | StartAnswer;

/** A query to the main thread. */
export type WorkerMessage =
  | { readonly kind: "start"; readonly text: string }
  | { readonly kind: "break"; readonly point: BreakPoint }
  | { readonly kind: "project" }
  | { readonly kind: "restore"; readonly writtenPaths: RunEnd["writtenPaths"] };

/** The codes of the answers, as exec_linux.go defines them. */
const startCodes = { foreign: 0, built: 1, nothing: 2 } as const;

/** The first byte of a query for environment variables; see variables_linux.go. */
const variablesQuery = "\x02";
/** The query that waits for a debugger; see debugger_linux.go. */
const debuggerQuery = "\x03";
/** The query for the records that a timeline needs; see notes_linux.go. */
const notesQuery = "\x05";
/** The query that asks whether the verdict is already decided; see runtime/cluster/verdict.go. */
const verdictQuery = "\x04";
/** The first byte of a query that precedes the use of a file; see uses_linux.go. */
const pathQuery = "\x06";
const pathAnswerBits = {
  hasWritten: 1,
  hasUnknownWrites: 2,
  hasSharedFile: 4,
  hasLeftModule: 8,
  ignoresReads: 16,
};
/** The query for the next of a job's `chargedTurns`; see work_linux.go. */
const chargeQuery = "\x07";
/** The first bytes of the queries that only tell of a TCP address; see links_linux.go. */
const [refusedQuery, listeningQuery] = ["\x08", "\x09"];
const unreachedTurn = 2 ** 31 - 1;

/** The exit status of a program in which Go has found a data race. */
const raceStatus = 66;

/**
 * Runs a program. If an invariant is violated, the program runs again and panics at the report that
 * revealed the violation.
 */
export async function runProgram(
  task: NativeTask,
  port: MessagePort,
  createReader: CreateReader,
): Promise<RunEnd> {
  optimiseLater();
  const programFor = (panicAt: number, debugged?: BreakFinder) =>
    new Program(task, createReader(task.reading), panicAt, port, debugged);
  if (task.violationAt !== undefined) {
    const { end } = await programFor(task.violationAt).run();
    if (end.violationAt === task.violationAt || end.stopped !== undefined) return end;
    const isRestored = await restoreFiles(port, end);
    if (!isRestored) return { ...end, stopped: "closed" };
  }
  const program = programFor(0);
  const first = await program.run();
  const rerun = async (next: Program): Promise<RunEnd> => {
    const isRestored = await restoreFiles(port, first.end);
    return isRestored ? (await next.run()).end : { ...first.end, stopped: "closed" };
  };
  if (task.breakAt !== undefined) {
    const { finder } = program;
    const isMissing = finder.report === 0 && typeof task.breakAt === "number";
    if (isMissing || first.end.stopped === "closed") return first.end;
    return rerun(programFor(finder.report, finder));
  }
  if (first.end.findings !== undefined) return first.end;
  const again = await rerun(programFor(first.violationAt));
  const cpuMs = first.end.cpuMs + again.cpuMs;
  if (again.violationAt !== undefined || again.stopped === "closed") return { ...again, cpuMs };
  // The rerun was stopped early or went another way, so the violation counts without its stack.
  rmSync(task.outputFile, { force: true });
  return { ...program.judged(first.end), cpuMs, writtenPaths: undefined };
}

/**
 * Has the main thread restore the run's directory for another execution. Returns false if the run
 * is cancelled. A deadline does not stop it here, because the violation would be lost.
 */
function restoreFiles(port: MessagePort, { writtenPaths }: RunEnd): Promise<boolean> {
  port.postMessage({ kind: "restore", writtenPaths } satisfies WorkerMessage);
  return new Promise((resolve) => {
    port.on("message", function onMessage(message: HostMessage) {
      if (message !== "restored" && message !== "closed") return;
      port.off("message", onMessage);
      resolve(message === "restored");
    });
  });
}

/**
 * Matches the stack of a starved goroutine, which would run on a real machine and might end the
 * loop that occupies the only processor.
 */
const starved = /^goroutine \d+ [^[\n]*\[(?:runnable|sleep)\b/m;

class Program {
  readonly #task: NativeTask;
  /** The report at which the run panics or waits for a debugger; 0 for none. */
  readonly #panicAt: number;
  /** Where the run waits for a debugger; undefined if it is not being debugged. */
  readonly #debugged: BreakFinder | undefined;
  readonly finder: BreakFinder;
  #firstPid = 0;
  #hasWaited = false;
  readonly #reader: RunReader;
  readonly #port: MessagePort;
  readonly #stream: ReportStream;
  readonly #reached = new Set<number>();
  #watchdog: Watchdog | undefined;
  #reports = 0;
  #givenTurns = 0;
  /** The report whose violation stopped the run; 0 for none. */
  #violationAt = 0;
  /** The report of the first violation, even if the run continues after it. */
  #firstViolationAt = 0;
  readonly #readVariables = new Set<string>();
  readonly #dials = new RefusedDials();
  readonly #uses: FileUses;
  #launcher: Launcher | undefined;
  /** Whether the run is waiting for the answer to a query. */
  #isWaiting = false;

  constructor(
    task: NativeTask,
    reader: RunReader,
    panicAt: number,
    port: MessagePort,
    debugged?: BreakFinder,
  ) {
    this.#task = task;
    this.#uses = new FileUses(task.path, task.layout);
    this.#debugged = debugged;
    this.finder = new BreakFinder(task.breakAt, reader);
    this.#port = port;
    this.#panicAt = panicAt;
    this.#reader = reader;
    this.#stream = new ReportStream(
      (report, virtualMs, event) => this.#take(report, virtualMs, event),
      (query, virtualMs) => this.#handleQuery(query, virtualMs),
      { ...reader, note: notesTo(reader, sourcesOf(task.layout)) },
    );
  }

  #take(report: Report, virtualMs: number, event: number): void {
    this.#reports++;
    if (this.#violationAt !== 0) return;
    collectReached(report, this.#reached);
    const read =
      typeof report === "string" && this.#reader.hasSourcePaths?.(report)
        ? withRealPaths(Buffer.from(report), sourcesOf(this.#task.layout)).toString()
        : report;
    const isViolation = this.#reader.take(read, virtualMs, event);
    if (this.#task.breakAt !== undefined)
      this.finder.take(report, { number: this.#reports, event, virtualMs }, isViolation);
    if (isViolation) this.#firstViolationAt ||= this.#reports;
    // A run in a debugger is not killed, because the user may continue after a violation.
    if (!isViolation || this.#panicAt !== 0 || this.#debugged) return;
    this.#violationAt = this.#reports;
    this.#kill();
  }

  #kill(): void {
    sendSignal(this.#firstPid, "SIGKILL");
  }

  #handleQuery(query: string, virtualMs: number): void {
    this.#isWaiting = true;
    if (this.#violationAt !== 0) return;
    if (query === variablesQuery) {
      const text = encodeVariables(this.#task.variables);
      this.#answer(text.length, 0, text);
    } else if (query.startsWith(variablesQuery)) {
      this.#readVariables.add(query.slice(1));
      this.#answer(0);
    } else if (query.startsWith(pathQuery)) {
      this.#noteUse(query.slice(1));
    } else if (query.startsWith(refusedQuery) || query.startsWith(listeningQuery)) {
      this.#dials.add(query.slice(1), query.startsWith(listeningQuery));
      this.#answer(0);
    } else if (query === verdictQuery) {
      // With the race detector the run continues, because a later data race takes precedence.
      const reader = this.#task.isRace ? undefined : this.#reader;
      this.#answer(
        Number(reader?.isDecided?.() === true),
        reader?.stalledServer?.(virtualMs) ?? -1,
      );
    } else if (query === notesQuery) {
      const { classes = 0, until = 0 } = this.#reader.wantedNotes?.(this.#stream.event) ?? {};
      this.#answer(classes, until);
    } else if (query === chargeQuery) {
      this.#answer(this.#nextChargedTurn());
    } else if (query === debuggerQuery) {
      this.#awaitDebugger(virtualMs);
    } else {
      this.#watchdog!.isPaused = true;
      this.#port.postMessage({ kind: "start", text: query } satisfies WorkerMessage);
    }
  }

  /** With 0, the run counts its own work. */
  #nextChargedTurn(): number {
    const { chargedTurns } = this.#task;
    if (chargedTurns === undefined) return 0;
    return chargedTurns[this.#givenTurns++] ?? unreachedTurn;
  }

  /** Without a path, the run only asks what its processes have done so far. */
  #noteUse(question: string): void {
    const [use, given] = question.split("\0");
    const hadLeftModule = this.#uses.hasLeftModule;
    // /proc/self/fd/400 has the same beginning.
    const isInRun = given !== undefined && contains(virtualRunDirectory, given);
    const path = isInRun ? this.#task.path + given.slice(virtualRunDirectory.length) : given;
    if (path !== undefined) this.#uses.add(use as FileUse, path);
    if (this.#uses.hasLeftModule === hadLeftModule) {
      this.#answerAboutPaths();
      return;
    }
    this.#watchdog!.isPaused = true;
    this.#port.postMessage({ kind: "project" } satisfies WorkerMessage);
  }

  #answerAboutPaths(): void {
    const { written, sharedFile, hasLeftModule } = this.#uses;
    let bits = 0;
    if (written?.length !== 0) bits |= pathAnswerBits.hasWritten;
    if (written === undefined) bits |= pathAnswerBits.hasUnknownWrites;
    if (sharedFile !== undefined) bits |= pathAnswerBits.hasSharedFile;
    if (hasLeftModule) bits |= pathAnswerBits.hasLeftModule;
    else if (!this.#task.lacksFiles) bits |= pathAnswerBits.ignoresReads;
    this.#answer(bits);
  }

  #awaitDebugger(virtualMs: number): void {
    // Only the first process that asks may wait, because the debugger attaches to one process.
    if (this.#hasWaited) {
      this.#answer(0);
      return;
    }
    this.#hasWaited = true;
    this.#watchdog!.close();
    const { holder: pid } = readRun(this.#firstPid);
    const point: BreakPoint = {
      pid,
      isServer: pid !== this.#firstPid,
      // Add one for the report at which the run waits, because it has not been sent yet.
      event: this.#stream.event + Math.sign(this.#panicAt),
      virtualMs,
      isBeforeHandler: this.#debugged!.isBeforeHandler,
    };
    this.#port.postMessage({ kind: "break", point } satisfies WorkerMessage);
  }

  #answer(first: number, second = 0, ...more: readonly Uint8Array[]): void {
    this.#isWaiting = false;
    this.#launcher?.answer(
      Buffer.concat([Buffer.from(Int32Array.of(first, second).buffer), ...more]),
    );
  }

  async run(): Promise<{ end: RunEnd; violationAt: number }> {
    const { isTrial } = this.#task;
    const end = this.#resultOf(await this.#execute());
    const violationAt = this.#violationAt;
    // Only the rerun is judged, because its panic shows where the violation happened.
    if (violationAt !== 0 && end.stopped === undefined && !isTrial) return { violationAt, end };
    return { violationAt, end: this.judged(end) };
  }

  judged(end: RunEnd): RunEnd {
    const output = wholeOutput(this.#task.outputFile, end.output);
    return { ...end, findings: this.#reader.finish(end, output) };
  }

  async #execute(): Promise<ExitStatus> {
    // An earlier execution leaves long output in the file, and this one would append to it.
    rmSync(this.#task.outputFile, { force: true });
    const launcher = Launcher.acquire(this.#task.launcher);
    this.#launcher = launcher;
    // Reports can arrive before the pid, which is needed to act on them.
    const early: Buffer[] = [];
    let take = (chunk: Buffer): unknown => early.push(chunk);
    const { pid, ended } = await launcher
      .start(this.#request(), (chunk) => take(chunk))
      .catch((error) => {
        launcher.release(false);
        throw error;
      });
    this.#firstPid = pid;
    const watchdog = new Watchdog(pid, this.#task, this.#reader.progress?.bind(this.#reader));
    this.#watchdog = watchdog;
    const loops = new BusyLoopFinder();
    this.#stream.onLoopSample = (sample, virtualMs) => {
      const loop = loops.take(sample, { cpuMs: watchdog.cpuMs, virtualMs });
      if (loop !== undefined) announceBusyLoop(this.#task.file, loop);
    };
    take = (chunk) => {
      this.#stream.push(chunk);
      const { whyRealTime, limitErrno, corruption } = this.#stream;
      // Kill the whole run, or the test would continue without the server that reported this.
      if (whyRealTime !== undefined || limitErrno !== undefined || corruption !== undefined)
        this.#kill();
    };
    for (const chunk of early) take(chunk);
    const onMessage = (message: Exclude<HostMessage, "restored">) => {
      if (message === "late") return watchdog.stop(message);
      if (message === "closed") {
        watchdog.stopped = message;
        return this.#kill();
      }
      if (message === "attached") return this.#answer(1);
      watchdog.isPaused = false;
      if (message === "added") return this.#answerAboutPaths();
      this.#answer(startCodes[message.start], message.skipped);
    };
    this.#port.on("message", onMessage);
    const status = await ended;
    watchdog.close();
    this.#port.off("message", onMessage);
    const hasExited = status.signal === undefined && watchdog.stopped === undefined;
    if (hasExited) this.#stream.checkComplete();
    launcher.release(hasExited && !this.#isWaiting && this.#stream.corruption === undefined);
    return status;
  }

  #resultOf(status: ExitStatus): RunEnd {
    const { outputFile, isRace, layout } = this.#task;
    const { cpuMs, memoryLimitBytes } = this.#watchdog!;
    // Nothing after a violation is judged, and neither is a run that the command cancelled.
    const isJudged = this.#violationAt === 0 && this.#watchdog!.stopped !== "closed";
    const corruption = isJudged ? this.#stream.corruption : undefined;
    const stopped = corruption === undefined ? this.#watchdog!.stopped : "unreadable";
    const { end } = this.#stream;
    // Search the output, because a killed server cannot signal a data race by its exit status.
    const hasRace =
      isRace &&
      status.exitCode === 0 &&
      end?.processes !== 0 &&
      readFileSync(outputFile).includes("WARNING: DATA RACE");
    const exitCode = hasRace ? raceStatus : status.exitCode;
    const output = takeOutput(outputFile, exitCode !== 0);
    const sources = sourcesOf(layout);
    if (exitCode !== 0) writeRealPaths(outputFile, sources);
    // Hitting a system resource limit is not a test failure.
    const lacksThread = exitCode !== 0 && noThread.test(output.toString("latin1"));
    const limitErrno =
      this.#stream.limitErrno ?? (lacksThread ? constants.errno.EAGAIN : undefined);
    if (limitErrno !== undefined) throw startError(-limitErrno);
    const whyRealTime =
      this.#stream.whyRealTime ?? whyNeedsRealTime(stopped, output, end?.processes);
    return {
      exitCode,
      signal: status.signal,
      stopped: whyRealTime === undefined ? stopped : "unsimulated",
      whyRealTime,
      ...(corruption !== undefined && { corruption }),
      memoryLimitBytes,
      ...(this.#firstViolationAt > 0 && { violationAt: this.#firstViolationAt }),
      output: withRealPaths(output, sources),
      sharedFile: this.#uses.sharedFile,
      refusedDials: this.#dials.addresses,
      writtenPaths: end?.hasUnknownCalls === false ? this.#uses.written : undefined,
      readVariables: [...this.#readVariables],
      cpuMs: end?.cpuMs ?? cpuMs,
      ...(end && {
        systemMs: end.systemMs,
        virtualMs: end.virtualMs,
        lastWaitMs: end.lastWaitMs,
        idleMs: end.idleMs,
        wakeUps: end.wakeUps,
        lastEvent: this.#stream.event,
        // External programs run in real time, so such a run is not exactly reproducible.
        ...(!end.hasExternalPrograms && {
          traceHash: this.#stream.hashWith(exitCode),
          outputHash: hashOfOutput(output, exitCode !== 0, existsSync(outputFile)),
        }),
      }),
      ...this.#stream.switches.result(),
      ...(this.#stream.stacks.length > 0 && { stacks: `${Buffer.concat(this.#stream.stacks)}` }),
      lookups: this.#uses.lookups,
      hottestLoop: this.#stream.hottestLoop(),
      chargedTurns: this.#stream.chargedTurns,
      reached: [...this.#reached],
    };
  }

  #request(): LaunchRequest {
    const { file, args, environment, layout, outputFile, path } = this.#task;
    const variables = {
      ...environment,
      TMPDIR: `${virtualRunDirectory}/tmp`,
      PWD: `${virtualRunDirectory}/${layout.directory}`,
      RAFT_STRESS_HOST: "1",
      RAFT_STRESS_DEBUG: this.#debugged ? "1" : "0",
      RAFT_STRESS_NOTES: String(this.#task.notesLevel),
      RAFT_STRESS_BREAK_AT: String(this.#debugged?.record ?? 0).padStart(12, "0"),
      RAFT_STRESS_PANIC_AT: String(this.#panicAt).padStart(12, "0"),
    };
    return {
      file,
      args: [`${virtualRunDirectory}/go.test`, ...args],
      directory: `${path}/${layout.directory}`,
      variables: Object.entries(variables).map(([name, value]) => `${name}=${value}`),
      output: outputFile,
      folder: path,
    };
  }
}

/** Go prints this if the system refuses to create a thread. */
const noThread = /^runtime(?:: failed to create new OS thread|\/cgo: pthread_create failed)/m;

function sourcesOf(layout: RunLayout): SourcePaths {
  return [sourcePrefix(layout), `${virtualRunDirectory}/${layout.top}`];
}

/** Returns why a test that the watchdog stopped needs real time, if it does. */
function whyNeedsRealTime(stopped: StopReason | undefined, output: Buffer, processes = 0) {
  if (stopped === "unsimulated") return "waits in a system call for another goroutine";
  // A spinning server would also spin in real time, regardless of what the test does.
  const isStarving = stopped === "spinning" && processes === 0 && starved.test(output.toString());
  return isStarving ? "waits for another goroutine in a loop that never yields" : undefined;
}
