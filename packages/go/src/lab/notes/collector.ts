import type { FoundViolation } from "../../raft/violation.ts";

/** More notes would take many seconds to read. This limits the early ones, and the late ones. */
const mostBytes = 48 * 1024 ** 2;
/** A storm of requests repeats itself, so that its end says all. */
const stormBytes = 4 * 1024 ** 2;
const newline = 10;

/** Later notes refer to the places that a note describes. */
const describesPlace = /\[\d+,\["/;
/** Paths, and assignments that do not last. */
const detail =
  /^\S+ \S+ \["(?:true|false|pick|leave|make|wait|go|set.*?\],"\w+","(?:local|reply))"/;
/** What a service has become. In a run that hangs, that may have happened at any time. */
const essential = /^\S+ \S+ \["(?:boot|code|set.*?\],"set","object)"/;

/** Keeps the notes of a run until its failure. */
export class NoteCollector {
  // Latin-1, because a part may end within a character.
  #notes = "";
  /** The notes before `#notes`, without details. */
  #early = "";
  /** Whether `#early` has grown so long that it got only essential notes. */
  #isCut = false;
  #events = 0;
  #isOver = false;
  #isAtLineStart = true;
  readonly #mostBytes: number;

  constructor(limitBytes = mostBytes) {
    this.#mostBytes = limitBytes;
  }

  /** Called before each report is checked. */
  reported(report: string | Int32Array, isViolated: boolean): void {
    this.#events++;
    this.#isOver ||= isViolated || report === '["failed"]';
  }

  /** Adds a note or a part of one. Each line begins with the latest event and the time. */
  add(part: Buffer, virtualMs: number): void {
    if (this.#isOver || this.#early.length > 2 * this.#mostBytes) return;
    if (this.#isAtLineStart) this.#notes += `${this.#events} ${virtualMs} `;
    this.#notes += part.toString("latin1");
    this.#isAtLineStart = part.at(-1) === newline;
    if (this.#isAtLineStart && this.#notes.length > this.#mostBytes) this.#dropDetails();
  }

  /** Keeps the details of the later half, which are closer to the failure. */
  #dropDetails(): void {
    const middle = this.#notes.indexOf("\n", this.#notes.length / 2) + 1;
    this.#isCut = this.#early.length > this.#mostBytes;
    const isKept = (line: string) =>
      (this.#isCut ? essential.test(line) : !detail.test(line)) || describesPlace.test(line);
    const lines = this.#notes
      .slice(0, middle)
      .split("\n")
      .filter((line) => line && isKept(line));
    this.#early += [...lines, ""].join("\n");
    this.#notes = this.#notes.slice(middle);
  }

  /** Keeps only the essential notes before the last ones of a storm. */
  #dropStorm(): void {
    const last = this.#notes.indexOf("\n", this.#notes.length - stormBytes) + 1;
    const lines = (this.#early + this.#notes.slice(0, last)).split("\n");
    const kept = lines.filter((line) => essential.test(line) || describesPlace.test(line));
    [this.#early, this.#notes, this.#isCut] = [
      [...kept, ""].join("\n"),
      this.#notes.slice(last),
      true,
    ];
  }

  result(violation?: FoundViolation): { readonly notes?: string } {
    if (violation?.symptom?.kind === "eventStorm" && this.#notes.length > 3 * stormBytes)
      this.#dropStorm();
    const decoded = (text: string) => Buffer.from(text, "latin1").toString();
    const gap = this.#early === "" ? "" : `0 0 ["gap",0,0,null,[],${this.#isCut}]\n`;
    return {
      ...(this.#early.length <= 2 * this.#mostBytes && {
        notes: decoded(this.#early + gap + this.#notes),
      }),
    };
  }
}
