// Collects the notes of runtime/rafts/own/tests.go.
import type { GoFrame } from "@raft-stress/go-output";
import { isNetwork } from "@raft-stress/go-output";
import { type SentReport, StateReports } from "./reports.ts";

/** No execution record has this byte, because JSON escapes it. */
export const isStateNote = (note: Buffer) => note[0] === 1;

const closingBracket = "]".charCodeAt(0);

/** Reports whether a note describes a call site. All others are JSON arrays. */
export const isFrameNote = (note: Buffer) =>
  isStateNote(note) && note[note.length - 1] !== closingBracket;

interface IdReport {
  readonly kind: "id";
  readonly server: number;
  readonly id: string;
}

export class TestReports {
  readonly states = new StateReports((_, site) => this.#stacks.get(this.#keyOf(site)) ?? []);
  /** By node, its ID in JSON, if it has a field for that. */
  readonly ids = new Map<number, string>();
  hasChildProcesses = false;
  readonly #stacks = new Map<string, GoFrame[]>();
  /** The sender of the current note. */
  #process = 0;

  take(note: Buffer, atMs: number, event: number): void {
    const whole = note.toString("utf8", 1);
    const text = whole.slice(whole.indexOf("\t") + 1);
    this.#process = Number.parseInt(whole, 10);
    this.hasChildProcesses ||= this.#process !== 0;
    if (isFrameNote(note)) {
      this.#addFrame(text.split("\t").slice(1));
      return;
    }
    const report: SentReport | IdReport = JSON.parse(text)[1];
    if (report.kind !== "id") this.states.take(report, atMs, event);
    else if (report.id !== "null") this.ids.set(report.server, report.id);
  }

  #addFrame([_server, site, level, line, name = "", ...path]: readonly string[]): void {
    const key = this.#keyOf(Number(site));
    if (level === "0") this.#stacks.set(key, []);
    const frame = { name, file: path.join("\t"), line: Number(line) };
    if (!isNetwork(frame)) this.#stacks.get(key)?.push(frame);
  }

  /** Each process numbers its own call sites. */
  #keyOf(site: number): string {
    return `${this.#process} ${site}`;
  }
}
