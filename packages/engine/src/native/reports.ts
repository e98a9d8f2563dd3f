import { createHash } from "node:crypto";
import { basename } from "node:path";
import type { RunReader } from "../run/reader.ts";
import type { HotLoop } from "../run/runner.ts";
import { SwitchCollector } from "../run/switches.ts";
import { hottestOf } from "./busy-loops.ts";

/** The kinds of reports, as reports_linux.go numbers them. */
const kinds = {
  text: 1,
  numbers: 2,
  end: 3,
  question: 4,
  realTime: 5,
  note: 6,
  stacks: 7,
  switch: 8,
  refusal: 9,
  loop: 10,
  chargedTurn: 11,
} as const;
const headBytes = 16;
/** Marks a kind whose upper 24 bits count the turns of goroutines since the previous report. */
const turnsMark = 0xa0;
/** See loops_linux.go and runtime/schedule.go. */
const iterationsPerSample = 16 * 20_000;
/** A report never has more bytes than a string can hold. */
const maxLength = 2 ** 29;

/** Reports whether a report header is valid. */
function isHeader(kind: number, length: number): boolean {
  if (kind === kinds.end) return length === 72;
  if (kind === kinds.refusal || kind === kinds.chargedTurn) return length === 4;
  if (kind === kinds.numbers && length % 4 !== 0) return false;
  return kind >= kinds.text && kind <= kinds.loop && length >= 0 && length < maxLength;
}

/** What a program reports when it ends or prints stacks. */
export interface ProgramReport {
  readonly virtualMs: number;
  readonly lastWaitMs: number;
  readonly idleMs: number;
  readonly wakeUps: number;
  readonly cpuMs: number;
  readonly systemMs: number;
  /** Whether it started external programs, which run in real time. */
  readonly hasExternalPrograms: boolean;
  /** The number of processes that it has started on the virtual clock. */
  readonly processes: number;
  /** Whether a system call may have changed a file of which the host was not told. */
  readonly hasUnknownCalls: boolean;
}

/** Reads the stream of reports of one program, and computes a hash of it. */
export class ReportStream {
  readonly #take: (report: string | Int32Array, virtualMs: number, event: number) => void;
  readonly #ask: (query: string, virtualMs: number) => void;
  readonly #reader: Pick<RunReader, "note" | "isVolatile">;
  readonly #hash = createHash("sha256");
  /** Bytes that have not been read yet. */
  #bytes = new Uint8Array(0);
  #length = 0;
  /** The latest event. One begins with each report, and when a goroutine gets the processor. */
  event = 0;
  #eventOfReport = 0;
  readonly switches = new SwitchCollector();
  readonly stacks: Buffer[] = [];
  readonly chargedTurns: number[] = [];
  /** The estimated iteration count of each loop, by source line. */
  readonly #iterations = new Map<string, number>();
  /** The latest end report. A program that exits while it prints stacks sends two. */
  end: ProgramReport | undefined;
  /** The unsimulated operation that ended the test, if any. */
  whyRealTime: string | undefined;
  /** The errno with which a system limit ended the run, if any. */
  limitErrno: number | undefined;
  /** Why the stream cannot be parsed any further. Earlier reports have already been delivered. */
  corruption: string | undefined;
  onLoopSample: ((sample: HotLoop, virtualMs: number) => void) | undefined;

  /** `ask` is called when a process waits for the host to answer a query. */
  constructor(
    take: (report: string | Int32Array, virtualMs: number, event: number) => void,
    ask: (query: string, virtualMs: number) => void,
    reader: Pick<RunReader, "note" | "isVolatile">,
  ) {
    this.#reader = reader;
    this.#take = take;
    this.#ask = ask;
  }

  push(chunk: Uint8Array): void {
    if (this.corruption !== undefined) return;
    const length = this.#length + chunk.length;
    if (length > this.#bytes.length) {
      const larger = new Uint8Array(2 * length);
      larger.set(this.#bytes.subarray(0, this.#length));
      this.#bytes = larger;
    }
    this.#bytes.set(chunk, this.#length);
    this.#length = length;
    try {
      const read = this.#read();
      this.#bytes.copyWithin(0, read, this.#length);
      this.#length -= read;
    } catch (error) {
      // A reader may throw too, if corrupt bytes happen to look like a report.
      this.corruption = error instanceof Error ? error.message : String(error);
    }
  }

  /**
   * Flags a truncated last report as corruption. Call this only if the program exited by itself,
   * because a signal can interrupt it in the middle of a report.
   */
  checkComplete(): void {
    if (this.#length > 0)
      this.corruption ??= `the last report is cut off after ${this.#length} bytes`;
  }

  /** Reads all complete reports. Returns their length in bytes. */
  #read(): number {
    const words = new Int32Array(this.#bytes.buffer, 0, this.#length >> 2);
    const buffer = Buffer.from(this.#bytes.buffer);
    let offset = 0;
    // Each update of the hash is slow, so the reports that it gets are moved together first.
    let hashedWords = 0;
    while (offset + headBytes <= this.#length) {
      const head = offset >> 2;
      const kind = (words[head]! & 0xf0) === turnsMark ? words[head]! & 0xf : words[head]!;
      const length = words[head + 1]!;
      if (!isHeader(kind, length))
        throw new Error(`a report has the kind ${kind} and the length ${length}`);
      const start = offset + headBytes;
      const end = start + ((length + 3) & ~3);
      if (end > this.#length) break;
      this.event = this.#eventOfReport + (words[head]! >> 8);
      if (kind <= kinds.numbers) this.#eventOfReport = ++this.event;
      // The trace hash does not depend on the numbers of events.
      words[head] = kind;
      const virtualMs = nanoseconds(words[head + 2]!, words[head + 3]!) / 1e6;
      let isHashed = kind <= kinds.numbers;
      if (kind === kinds.numbers)
        this.#take(words.slice(start >> 2, end >> 2), virtualMs, this.event);
      else if (kind === kinds.text) {
        const report = buffer.toString("utf8", start, start + length);
        isHashed = !this.#reader.isVolatile?.(report);
        this.switches.onTextReport(report);
        this.#take(report, virtualMs, this.event);
      } else if (kind === kinds.end) {
        this.#hash.update(words.subarray(0, hashedWords));
        hashedWords = 0;
        this.#end(words.slice(start >> 2, end >> 2), virtualMs);
      } else this.#readUnhashed(kind, buffer.subarray(start, start + length), virtualMs);
      if (isHashed) for (let at = head; at < end >> 2; at++) words[hashedWords++] = words[at]!;
      offset = end;
    }
    this.#hash.update(words.subarray(0, hashedWords));
    return offset;
  }

  /** These kinds contain paths and execution records, which can differ between identical runs. */
  #readUnhashed(kind: number, bytes: Buffer, virtualMs: number): void {
    if (kind === kinds.question) this.#ask(bytes.toString(), virtualMs);
    else if (kind === kinds.note) this.#reader.note?.(bytes, virtualMs, this.event);
    else if (kind === kinds.stacks) this.stacks.push(Buffer.from(bytes));
    else if (kind === kinds.switch) this.switches.add(bytes.toString(), virtualMs, this.event);
    else if (kind === kinds.refusal) this.limitErrno = bytes.readInt32LE();
    else if (kind === kinds.loop) this.#loop(bytes, virtualMs);
    else if (kind === kinds.chargedTurn) this.chargedTurns.push(bytes.readInt32LE());
    else this.whyRealTime = bytes.toString();
  }

  #end(words: Int32Array, virtualMs: number): void {
    const number = (position: number) =>
      nanoseconds(words[2 * position]!, words[2 * position + 1]!);
    this.#hash.update(words.subarray(0, 6));
    this.end = {
      virtualMs,
      wakeUps: number(0),
      lastWaitMs: number(2) / 1e6,
      cpuMs: number(3) / 1e6,
      systemMs: number(7) / 1e6,
      idleMs: number(4) / 1e6,
      hasExternalPrograms: number(5) > 0,
      processes: number(6),
      hasUnknownCalls: number(8) > 0,
    };
  }

  #loop(report: Buffer, virtualMs: number): void {
    const line = `${basename(report.toString("utf8", 4))}:${report.readInt32LE(0)}`;
    this.#iterations.set(line, (this.#iterations.get(line) ?? 0) + iterationsPerSample);
    this.onLoopSample?.({ line, rounds: iterationsPerSample }, virtualMs);
  }

  /** Returns the loop with the most iterations; undefined if no loop was sampled. */
  hottestLoop(): HotLoop | undefined {
    return hottestOf(this.#iterations);
  }

  /** Returns the hash of all reports and of the exit status. */
  hashWith(exitCode: number | undefined): string {
    return this.#hash.copy().update(`${exitCode}`).digest("hex").slice(0, 16);
  }
}

/** Combines two 32-bit halves into a 64-bit number. Exact up to 2^53. */
function nanoseconds(low: number, high: number): number {
  return (low >>> 0) + high * 2 ** 32;
}
