import type { FoundViolation } from "../../raft/violation.ts";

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
/** Matches control flow records, and assignments to local variables and replies. */
const detail =
  /^\S+ \S+ \["(?:true|false|pick|leave|make|wait|go|set.*?\],"\w+","(?:local|reply))"/;
/**
 * Matches the records that determine a service's state. A hang may be caused at any time in a run.
 */
const essential = /^\S+ \S+ \["(?:boot|code|set.*?\],"set","object)"/;

/** Collects a run's execution records up to its failure. */
export class RecordCollector {
  // Decoded as Latin-1, because a chunk may end in the middle of a UTF-8 character.
  #records = "";
  /** The records before `#records`, without details. */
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
    if (this.#isAtLineStart) this.#records += `${event} ${virtualMs} `;
    this.#records += part.toString("latin1");
    this.#isAtLineStart = part.at(-1) === newline;
    if (this.#isAtLineStart && this.#records.length > this.#maxBytes) this.#dropDetails();
  }

  /** Drops the detail records from the older half. The newer half is closer to the failure. */
  #dropDetails(): void {
    const middle = this.#records.indexOf("\n", this.#records.length / 2) + 1;
    this.#isTruncated = this.#early.length > this.#maxBytes;
    const isKept = (line: string) =>
      (this.#isTruncated ? essential.test(line) : !detail.test(line)) || definesAddress.test(line);
    const lines = this.#records
      .slice(0, middle)
      .split("\n")
      .filter((line) => line && isKept(line));
    this.#early += [...lines, ""].join("\n");
    this.#records = this.#records.slice(middle);
  }

  /** Keeps the last `stormBytes` of a request storm, and only the essential records before them. */
  #dropStorm(): void {
    const last = this.#records.indexOf("\n", this.#records.length - stormBytes) + 1;
    const lines = (this.#early + this.#records.slice(0, last)).split("\n");
    const kept = lines.filter((line) => essential.test(line) || definesAddress.test(line));
    [this.#early, this.#records, this.#isTruncated] = [
      [...kept, ""].join("\n"),
      this.#records.slice(last),
      true,
    ];
  }

  result(violation?: FoundViolation): { readonly notes?: string } {
    if (violation?.symptom?.kind === "eventStorm" && this.#records.length > 3 * stormBytes)
      this.#dropStorm();
    const decoded = (text: string) => Buffer.from(text, "latin1").toString();
    const gap = this.#early === "" ? "" : `0 0 ["gap",0,0,null,[],${this.#isTruncated}]\n`;
    return {
      ...(this.#early.length <= 2 * this.#maxBytes && {
        notes: decoded(this.#early + gap + this.#records),
      }),
    };
  }
}
