import type { FoundViolation } from "@raft-stress/go/raft";

/**
 * The size limit for the early records and, separately, for the late ones. More would take many
 * seconds to parse.
 */
const defaultMaxBytes = 48 * 1024 ** 2;
/** A storm of requests is repetitive, so its last records are enough. */
const stormBytes = 4 * 1024 ** 2;
const newline = 10;

/** Matches a record that defines a code address. Later records refer to it, so it must be kept. */
const definesAddress = /\[\d+,\["/;
/** Matches control flow records, output, and assignments to local variables and replies. */
const detail =
  /^\S+ \S+ \["(?:true|false|pick|leave|make|wait|go|\+output|set.*?\],"\w+","(?:local|reply))"/;
/**
 * Matches the records that determine a service's state. A hang may be caused at any time in a run.
 */
const essential = /^\S+ \S+ \["(?:boot|code|set.*?\],"set","object)"/;

/** Collects a run's execution records up to its failure. */
export class RecordCollector {
  /** Outside of the heap, where small strings would take three times as much memory. */
  #bytes = Buffer.alloc(0);
  #length = 0;
  /** The records before those in `#bytes`, without details. */
  #early = "";
  /** Whether `#early` grew so long that only essential records were added to it. */
  #isTruncated = false;
  #hasFailed = false;
  #isAtLineStart = true;
  readonly #maxBytes: number;

  constructor(limitBytes = defaultMaxBytes) {
    this.#maxBytes = limitBytes;
  }

  /** Called before each report is checked. */
  onReport(report: string | Int32Array, isViolated: boolean): void {
    this.#hasFailed ||= isViolated || report === '["failed"]';
  }

  /**
   * Adds all or part of a record. Each line is prefixed with the latest event number and the time.
   */
  add(part: Buffer, virtualMs: number, event: number): void {
    if (this.#hasFailed || this.#early.length > 2 * this.#maxBytes) return;
    const prefix = this.#isAtLineStart ? `${event} ${virtualMs} ` : "";
    const needed = this.#length + prefix.length + part.length;
    if (needed > this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes.subarray(0, this.#length)], 2 * needed);
    this.#length += this.#bytes.write(prefix, this.#length, "latin1");
    this.#length += part.copy(this.#bytes, this.#length);
    this.#isAtLineStart = part.at(-1) === newline;
    if (this.#isAtLineStart && this.#length > this.#maxBytes) this.#dropDetails();
  }

  /** Removes and returns the lines that begin before a position. */
  #takeLines(position: number): readonly string[] {
    const end = this.#bytes.subarray(0, this.#length).indexOf(newline, position) + 1;
    const lines = this.#bytes.toString("utf8", 0, end).split("\n");
    this.#length = this.#bytes.copy(this.#bytes, 0, end, this.#length);
    return lines;
  }

  /** Drops the detail records from the older half. The newer half is closer to the failure. */
  #dropDetails(): void {
    this.#isTruncated = this.#early.length > this.#maxBytes;
    const isKept = (line: string) =>
      (this.#isTruncated ? essential.test(line) : !detail.test(line)) || definesAddress.test(line);
    const lines = this.#takeLines(this.#length >> 1).filter((line) => line && isKept(line));
    this.#early += [...lines, ""].join("\n");
  }

  /** Keeps the last `stormBytes` of a request storm, and only the essential records before them. */
  #dropStorm(): void {
    const lines = [...this.#early.split("\n"), ...this.#takeLines(this.#length - stormBytes)];
    const kept = lines.filter((line) => essential.test(line) || definesAddress.test(line));
    this.#early = [...kept, ""].join("\n");
    this.#isTruncated = true;
  }

  result(violation?: FoundViolation): { readonly recordBytes?: Uint8Array } {
    if (violation?.symptom?.kind === "eventStorm" && this.#length > 3 * stormBytes)
      this.#dropStorm();
    if (this.#length === 0 || this.#early.length > 2 * this.#maxBytes) return {};
    const early = this.#early && `${this.#early}0 0 ["gap",0,0,null,[],${this.#isTruncated}]\n`;
    // Shared memory passes from thread to thread without a copy.
    const recordBytes = Buffer.from(new SharedArrayBuffer(Buffer.byteLength(early) + this.#length));
    this.#bytes.copy(recordBytes, recordBytes.write(early), 0, this.#length);
    return { recordBytes };
  }
}
