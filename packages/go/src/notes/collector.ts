/** More notes would take seconds to read. */
const mostBytes = 96 * 1024 ** 2;
const newline = 10;

/** Keeps the notes of a run until its failure, and the stacks of that moment. */
export class NoteCollector {
  // Latin-1, because a part may end within a character.
  #notes = "";
  #stacks = "";
  #events = 0;
  #isOver = false;
  #isAtLineStart = true;

  /** Called before each report is checked. */
  reported(report: string | Int32Array, isViolated: boolean): void {
    this.#events++;
    this.#isOver ||= isViolated || report === '["failed"]';
  }

  /** Adds a note or a part of one. Each line begins with the latest event and the time. */
  add(part: Buffer, virtualMs: number): void {
    if (this.#isOver || this.#notes.length > mostBytes) return;
    if (this.#isAtLineStart) this.#notes += `${this.#events} ${virtualMs} `;
    this.#notes += part.toString("latin1");
    this.#isAtLineStart = part.at(-1) === newline;
  }

  addStacks(part: Buffer): void {
    this.#stacks += part.toString("latin1");
  }

  result(): { readonly notes?: string; readonly stacks?: string } {
    const decoded = (text: string) => Buffer.from(text, "latin1").toString();
    return {
      ...(this.#notes.length <= mostBytes && { notes: decoded(this.#notes) }),
      ...(this.#stacks !== "" && { stacks: decoded(this.#stacks) }),
    };
  }
}
