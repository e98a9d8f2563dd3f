/** More notes would take seconds to read. */
const mostBytes = 96 * 1024 ** 2;
const newline = 10;

/**
 * Matches the notes that a long run can do without: those of paths, and of what is assigned outside
 * Raft. One that describes a place is needed, because later notes refer to it.
 */
const detail = /^\S+ \S+ \["(?:true|false|leave|set(?!.*\],"\w+","raft",))",(?!.*\[\d+,\[").*\n/gm;

/** Keeps the notes of a run until its failure, and the stacks of that moment. */
export class NoteCollector {
  // Latin-1, because a part may end within a character.
  #notes = "";
  /** The notes before `#notes`, without details. */
  #early = "";
  #stacks = "";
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
    if (this.#isOver || this.#early.length > this.#mostBytes) return;
    if (this.#isAtLineStart) this.#notes += `${this.#events} ${virtualMs} `;
    this.#notes += part.toString("latin1");
    this.#isAtLineStart = part.at(-1) === newline;
    if (this.#isAtLineStart && this.#notes.length > this.#mostBytes / 2) this.#dropDetails();
  }

  /** Keeps the details of the later half, which are closer to the failure. */
  #dropDetails(): void {
    const middle = this.#notes.indexOf("\n", this.#notes.length / 2) + 1;
    this.#early += this.#notes.slice(0, middle).replace(detail, "");
    this.#notes = this.#notes.slice(middle);
  }

  addStacks(part: Buffer): void {
    this.#stacks += part.toString("latin1");
  }

  result(): { readonly notes?: string; readonly stacks?: string } {
    const decoded = (text: string) => Buffer.from(text, "latin1").toString();
    const gap = this.#early === "" ? "" : `0 0 ["gap",0,0,null,[]]\n`;
    return {
      ...(this.#early.length <= this.#mostBytes && {
        notes: decoded(this.#early + gap + this.#notes),
      }),
      ...(this.#stacks !== "" && { stacks: decoded(this.#stacks) }),
    };
  }
}
