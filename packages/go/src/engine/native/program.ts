import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import type { MessagePort } from "node:worker_threads";
import { repeatable, takeOutput, wholeOutput } from "../run/output.ts";
import { type CreateReader, collectReached, type Report, type RunReader } from "../run/reader.ts";
import { type FolderLayout, filesLeftIn, removeFolder } from "../run/run-folder.ts";
import type { BreakPoint, EngineJob, RunEnd, StopReason } from "../run/runner.ts";
import { encodeVariables, type Variables } from "../run/variables.ts";
import { BreakFinder } from "./break-point.ts";
import { ownFolder } from "./descriptors.ts";
import { type Ending, Launcher, type Request, startError } from "./launcher.ts";
import { ReportStream } from "./reports.ts";
import { isUnchanged, makeRunFolder } from "./run-folders.ts";
import { readRun, sendSignal } from "./shared-memory.ts";
import type { Answer } from "./starts.ts";
import { Watchdog } from "./watchdog.ts";

/** One run of a test binary. */
export interface ProgramTask {
  readonly file: string;
  readonly args: readonly string[];
  readonly environment: Variables;
  /** The user's, which it can ask for. */
  readonly variables: Variables;
  readonly folder: FolderLayout;
  /** Where that folder is. If it exists, it is unchanged. */
  readonly path: string;
  readonly outputFile: string;
  readonly outputLimitBytes: number;
  /** The path of the program that starts the binary. */
  readonly launcher: string;
  /** Whether to return the trace of the servers. */
  readonly isRecorded: boolean;
  readonly isTrial: boolean;
  readonly reading: unknown;
  /** Whether it has the race detector. */
  readonly isRace: boolean;
  readonly violationAt: number | undefined;
  readonly breakAt: EngineJob["breakAt"];
}

/** What the main thread sends: why a run is to stop, or the answer to a question of the run. */
export type Order = "closed" | "late" | "attached" | Answer;

/** The numbers of the answers in exec_linux.go. */
const starts = { foreign: 0, built: 1, nothing: 2 } as const;

/** The first byte of the questions of variables_linux.go. */
const aboutVariables = "\x02";
/** The question of debugger_linux.go. */
const forDebugger = "\x03";
/** The question of runtime/cluster/verdict.go. */
const aboutVerdict = "\x04";

/** The exit status of a program in which Go has found a data race. */
const raceStatus = 66;

/**
 * Runs a program. If an invariant is violated, the program runs again and panics at the report that
 * shows it.
 */
export async function runProgram(
  task: ProgramTask,
  orders: MessagePort,
  createReader: CreateReader,
): Promise<RunEnd> {
  const programFor = (panicAt: number, debugged?: BreakFinder) =>
    new Program(task, createReader(task.reading), panicAt, orders, debugged);
  if (task.violationAt !== undefined) {
    const { end } = await programFor(task.violationAt).run();
    if (end.violationAt === task.violationAt || end.stopped !== undefined) return end;
  }
  const program = programFor(0);
  const first = await program.run();
  if (task.breakAt !== undefined) {
    const { finder } = program;
    const isMissing = finder.report === 0 && typeof task.breakAt === "number";
    if (isMissing || first.end.stopped === "closed") return first.end;
    return (await programFor(finder.report, finder).run()).end;
  }
  if (first.end.findings !== undefined) return first.end;
  const again = await programFor(first.violationAt).run();
  return { ...again.end, cpuMs: first.end.cpuMs + again.end.cpuMs };
}

/**
 * Matches the stack of a goroutine that would run on a real machine, and may end the loop that
 * keeps the only processor.
 */
const starved = /^goroutine \d+ [^[\n]*\[(?:runnable|sleep)\b/m;

class Program {
  readonly #task: ProgramTask;
  /** The report at which it panics, or waits for a debugger; 0 for none. */
  readonly #panicAt: number;
  /** Where it waits for a debugger; undefined if it does not. */
  readonly #debugged: BreakFinder | undefined;
  readonly finder: BreakFinder;
  #firstPid = 0;
  #hasWaited = false;
  readonly #reader: RunReader;
  readonly #orders: MessagePort;
  readonly #stream: ReportStream;
  readonly #reached = new Set<number>();
  #watchdog: Watchdog | undefined;
  #reports = 0;
  /** The report that has shown a violation; 0 for none. */
  #violationAt = 0;
  /** The same, also if the run goes on after it. */
  #firstViolationAt = 0;
  readonly #readVariables = new Set<string>();
  #launcher: Launcher | undefined;
  /** Whether the run has asked a question, and has not got the answer yet. */
  #isWaiting = false;

  constructor(
    task: ProgramTask,
    reader: RunReader,
    panicAt: number,
    orders: MessagePort,
    debugged?: BreakFinder,
  ) {
    this.#task = task;
    this.#debugged = debugged;
    this.finder = new BreakFinder(task.breakAt, reader);
    this.#orders = orders;
    this.#panicAt = panicAt;
    this.#reader = reader;
    this.#stream = new ReportStream(
      (report, virtualMs) => this.#take(report, virtualMs),
      (question, virtualMs) => this.#ask(question, virtualMs),
      reader,
    );
  }

  #take(report: Report, virtualMs: number): void {
    this.#reports++;
    if (this.#violationAt !== 0) return;
    collectReached(report, this.#reached);
    const read =
      typeof report === "string" && this.#reader.hasSourcePaths?.(report)
        ? withRealPaths(Buffer.from(report), this.#task.folder).toString()
        : report;
    const isViolation = this.#reader.take(read, virtualMs);
    this.finder.take(report, this.#reports, isViolation);
    if (isViolation) this.#firstViolationAt ||= this.#reports;
    // A debugger may continue after a violation.
    if (!isViolation || this.#panicAt !== 0 || this.#debugged) return;
    this.#violationAt = this.#reports;
    this.#kill();
  }

  #kill(): void {
    sendSignal(this.#firstPid, "SIGKILL");
  }

  #ask(question: string, virtualMs: number): void {
    this.#isWaiting = true;
    if (this.#violationAt !== 0) return;
    if (question === aboutVariables) {
      const text = encodeVariables(this.#task.variables);
      this.#answer(text.length, 0, text);
    } else if (question.startsWith(aboutVariables)) {
      this.#readVariables.add(question.slice(1));
      this.#answer(0);
    } else if (question === aboutVerdict) {
      // A data race decides a run even if it comes later.
      this.#answer(Number(!this.#task.isRace && this.#reader.isDecided?.() === true));
    } else if (question === forDebugger) {
      this.#awaitDebugger(virtualMs);
    } else {
      this.#watchdog!.isPaused = true;
      this.#orders.postMessage(question);
    }
  }

  #awaitDebugger(virtualMs: number): void {
    // The debugger is attached to one process only.
    if (this.#hasWaited) {
      this.#answer(0);
      return;
    }
    this.#hasWaited = true;
    this.#watchdog!.close();
    const { holder: pid } = readRun(this.#firstPid);
    this.#orders.postMessage({
      pid,
      isServer: pid !== this.#firstPid,
      event: this.#panicAt || this.#reports,
      virtualMs,
      isBeforeHandler: this.#debugged!.isBeforeHandler,
    } satisfies BreakPoint);
  }

  #answer(first: number, second = 0, ...more: readonly Uint8Array[]): void {
    this.#isWaiting = false;
    this.#launcher?.answer(
      Buffer.concat([Buffer.from(Int32Array.of(first, second).buffer), ...more]),
    );
  }

  async run(): Promise<{ end: RunEnd; violationAt: number }> {
    const { path, folder, file, isTrial, outputFile } = this.#task;
    if (!existsSync(path)) makeRunFolder(path, folder, file);
    let isReusable = false;
    try {
      const end = this.#resultOf(await this.#execute());
      isReusable = isUnchanged(path, folder);
      const violationAt = this.#violationAt;
      // Only the repetition is judged, because its panic shows where the violation happened.
      if (violationAt !== 0 && end.stopped === undefined && !isTrial) return { violationAt, end };
      const findings = this.#reader.finish(end, wholeOutput(outputFile, end.output));
      const keepsFiles = !isTrial && !isReusable && findings.verdict.outcome !== "pass";
      const written = keepsFiles ? { written: filesLeftIn(path, folder) } : {};
      return { violationAt, end: { ...end, findings, ...written } };
    } finally {
      if (!isReusable) removeFolder(path);
    }
  }

  async #execute(): Promise<Ending> {
    const launcher = Launcher.take(this.#task.launcher);
    this.#launcher = launcher;
    // Reports can arrive before the number of the process, which is needed to act on them.
    const early: Buffer[] = [];
    let take = (chunk: Buffer): unknown => early.push(chunk);
    const { pid, ended } = await launcher
      .start(this.#request(), (chunk) => take(chunk))
      .catch((error) => {
        launcher.release(false);
        throw error;
      });
    this.#firstPid = pid;
    const watchdog = new Watchdog(pid, this.#task);
    this.#watchdog = watchdog;
    take = (chunk) => {
      this.#stream.push(chunk);
      const { whyRealTime, refusal, damage } = this.#stream;
      // If a server has found that, the test would go on without it.
      if (whyRealTime !== undefined || refusal !== undefined || damage !== undefined) this.#kill();
    };
    for (const chunk of early) take(chunk);
    const obey = (order: Order) => {
      if (order === "late") return watchdog.stop(order);
      if (order === "closed") {
        watchdog.stopped = order;
        return this.#kill();
      }
      if (order === "attached") return this.#answer(1);
      watchdog.isPaused = false;
      this.#answer(starts[order.start], order.skipped);
    };
    this.#orders.on("message", obey);
    const ending = await ended;
    watchdog.close();
    this.#orders.off("message", obey);
    const hasEndedItself = ending.signal === undefined && watchdog.stopped === undefined;
    if (hasEndedItself) this.#stream.checkComplete();
    launcher.release(hasEndedItself && !this.#isWaiting && this.#stream.damage === undefined);
    return ending;
  }

  #resultOf(ending: Ending): RunEnd {
    const { outputFile, isRace, folder } = this.#task;
    const { cpuMs, memoryLimitBytes } = this.#watchdog!;
    // What follows a violation is not judged, and neither is a run that the command has closed.
    const isJudged = this.#violationAt === 0 && this.#watchdog!.stopped !== "closed";
    const damage = isJudged ? this.#stream.damage : undefined;
    const stopped = damage === undefined ? this.#watchdog!.stopped : "unreadable";
    const { end } = this.#stream;
    // A server that the test kills cannot report its data races with its exit status.
    const hasRace =
      isRace &&
      ending.exitCode === 0 &&
      end?.processes !== 0 &&
      readFileSync(outputFile).includes("WARNING: DATA RACE");
    const exitCode = hasRace ? raceStatus : ending.exitCode;
    const output = takeOutput(outputFile, exitCode !== 0);
    if (exitCode !== 0) writeRealPaths(outputFile, folder);
    // The test is not to blame for the limits of the machine.
    const lacksThread = exitCode !== 0 && noThread.test(output.toString("latin1"));
    const refusal = this.#stream.refusal ?? (lacksThread ? constants.errno.EAGAIN : undefined);
    if (refusal !== undefined) throw startError(-refusal);
    const whyRealTime = this.#stream.whyRealTime ?? whyStopped(stopped, output, end?.processes);
    return {
      exitCode,
      signal: ending.signal,
      stopped: whyRealTime === undefined ? stopped : "unsimulated",
      whyRealTime,
      ...(damage !== undefined && { damage }),
      memoryLimitBytes,
      ...(this.#firstViolationAt > 0 && { violationAt: this.#firstViolationAt }),
      output: withRealPaths(output, folder),
      readVariables: [...this.#readVariables],
      cpuMs: end?.cpuMs ?? cpuMs,
      ...(end && {
        systemMs: end.systemMs,
        virtualMs: end.virtualMs,
        lastWaitMs: end.lastWaitMs,
        idleMs: end.idleMs,
        wakeUps: end.wakeUps,
        // Foreign programs take real time, so that such a run does not repeat exactly.
        ...(!end.hasForeign && {
          traceHash: this.#stream.hashWith(
            repeatable(output, exitCode !== 0, existsSync(outputFile)),
          ),
        }),
      }),
      ...this.#stream.switches.result(),
      ...(this.#stream.stacks.length > 0 && { stacks: `${Buffer.concat(this.#stream.stacks)}` }),
      hottestLoop: this.#stream.hottestLoop(),
      reached: [...this.#reached],
    };
  }

  #request(): Request {
    const { file, args, environment, folder, outputFile, path } = this.#task;
    const variables = {
      ...environment,
      TMPDIR: `${ownFolder}/tmp`,
      PWD: `${ownFolder}/${folder.directory}`,
      RAFT_STRESS_HOST: "1",
      RAFT_STRESS_DEBUG: this.#debugged ? "1" : "0",
      RAFT_STRESS_NOTES: this.#task.isRecorded ? "1" : "0",
      RAFT_STRESS_PANIC_AT: String(this.#panicAt).padStart(12, "0"),
    };
    return {
      file,
      args: [`${ownFolder}/go.test`, ...args],
      directory: `${path}/${folder.directory}`,
      variables: Object.entries(variables).map(([name, value]) => `${name}=${value}`),
      output: outputFile,
      folder: path,
    };
  }
}

/** Go prints this if the system refuses it a thread. */
const noThread = /^runtime(?:: failed to create new OS thread|\/cgo: pthread_create failed)/m;

/** Lets the paths of the user's files in the output lead to them, after the run has ended. */
function withRealPaths(output: Buffer, { source, top }: FolderLayout): Buffer {
  const own = `${ownFolder}/${top}`;
  if (!output.includes(own)) return output;
  const real = Buffer.from(source).toString("latin1");
  return Buffer.from(
    output.toString("latin1").replaceAll(own, () => real),
    "latin1",
  );
}

/** More than this does not fit into a string. */
const mostRewrittenBytes = 256 * 1024 * 1024;

/** Does the same for the beginning of a long output, which has stayed in its file. */
function writeRealPaths(file: string, folder: FolderLayout): void {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size === 0 || size > mostRewrittenBytes) return;
  const output = readFileSync(file);
  const real = withRealPaths(output, folder);
  if (real !== output) writeFileSync(file, real);
}

/** Returns why a test that the watchdog has stopped needs real time, if it does. */
function whyStopped(stopped: StopReason | undefined, output: Buffer, processes = 0) {
  if (stopped === "unsimulated") return "waits in a system call for another goroutine";
  // A server that spins would do so in real time, too, whatever the test does meanwhile.
  const isStarving = stopped === "spinning" && processes === 0 && starved.test(output.toString());
  return isStarving ? "waits for another goroutine in a loop that never yields" : undefined;
}
