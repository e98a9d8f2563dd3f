// Tells the lines that the user's own code has printed from those of a library.
import { StringDecoder } from "node:string_decoder";
import { type ExecutionRecord, recordParser } from "@raft-stress/go/recorder";
import { type GoFrame, ownFrames } from "@raft-stress/go-output";

export interface Print extends ExecutionRecord<"+output"> {
  /** The statement that has called the logger or `fmt`. */
  readonly frame: GoFrame;
}

const levels = "log|trace|debug|info|warn|warning|error|fatal|msg";
const loggingMethod = new RegExp(
  `\\.[FD]?(?:print\\w*|(?:${levels})(?:f|ln|w|Context|Depth)?)$`,
  "i",
);

/**
 * A library may log through an adapter in the user's module, or below a call from that module. So
 * the caller of the outermost logging method decides.
 */
function printingFrame({ callers }: ExecutionRecord): GoFrame | undefined {
  const logger = callers.findLastIndex(({ name }) => loggingMethod.test(name));
  const write = callers.findIndex(({ name }) => name.startsWith("os.(*File).Write"));
  const outer = callers.slice((logger >= 0 ? logger : write) + 1);
  const caller = outer.find(({ file }) => !/logg(?:er|ing)\w*\.go$/.test(file));
  return caller && ownFrames([caller], false)[0];
}

/** A server that prints in a loop must not fill the memory. */
const maxPrints = 100_000;

/** Collects the latest prints of the user's code, each without its line break. */
export class OwnPrints {
  readonly #all: Print[] = [];
  readonly #parse = recordParser();
  readonly #decoder = new StringDecoder();
  #line = "";

  /** Oldest first. */
  get all(): readonly Print[] {
    const trimmed = this.#all.map((print) => ({ ...print, text: print.text.trim() }));
    return trimmed.filter(({ text }) => text !== "");
  }

  /** Adds all or part of an unparsed record. */
  add(part: Buffer, atMs: number, event: number): void {
    this.#line += this.#decoder.write(part);
    if (!this.#line.endsWith("\n")) return;
    // A process that is killed may leave half a line.
    const start = this.#line.lastIndexOf('["+output",');
    const line = this.#line.slice(start).trimEnd();
    this.#line = "";
    if (start >= 0) this.#take(this.#parse(line, { position: 0, event, atMs }));
  }

  #take(record: ExecutionRecord): void {
    if (record.kind !== "+output") return;
    const frame = printingFrame(record);
    if (frame === undefined) return;
    const last = this.#all.at(-1);
    // Go's println writes each argument separately.
    const isOpen = last?.frame.line === frame.line && !last.text.endsWith("\n");
    const start = isOpen && last.goroutine === record.goroutine ? this.#all.pop()!.text : "";
    this.#all.push({ ...record, frame, text: (start + record.text).slice(0, maxLength) });
    if (this.#all.length > maxPrints) this.#all.splice(0, maxPrints / 2);
  }
}

const maxLength = 500;
