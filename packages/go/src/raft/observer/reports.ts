// Collects the reports of runtime/rafts/own, and those of the driver that concern their checks.

import { functionOf, type GoFrame, moduleFrames } from "@raft-stress/go-output";
import { ReportLimit } from "../report-limit.ts";
import type { FieldPaths, StateReport, Write, WrittenState } from "./report-types.ts";
import type { StoreCall } from "./stored-log.ts";
import { StoredLogs } from "./stored-logs.ts";

/** Reports whether a function with such a name is on the stack of a write. */
export const isWithin = (name: RegExp, { stack }: Write) =>
  stack.some((frame) => name.test(functionOf(frame)));

/** Identifies the stack of a write, across servers. */
export const linesOf = ({ stack }: Write) =>
  stack.map(({ name, line }) => `${name}:${line}`).join();

export type SentReport =
  | (WrittenState & { readonly site: number; readonly line: number })
  | (StoreCall & { readonly kind: "store"; readonly server: number; readonly site?: number })
  | Exclude<StateReport, Write>
  | {
      readonly kind: "field";
      readonly part: keyof FieldPaths;
      readonly root: string;
      readonly path: string;
      readonly isGuess?: true;
    };

export class StateReports {
  readonly all: StateReport[] = [];
  readonly limit = new ReportLimit();
  root = "";
  readonly fields: FieldPaths = {};
  /** The parts whose fields need the support of the trial run; see guesses.ts. */
  readonly guessed = new Set<keyof FieldPaths>();
  #storedLogs: StoredLogs | undefined;
  readonly #framesOf: (server: number, site: number) => readonly GoFrame[];
  readonly #stacks = new WeakMap<readonly GoFrame[], readonly GoFrame[]>();

  constructor(framesOf: (server: number, site: number) => readonly GoFrame[]) {
    this.#framesOf = framesOf;
  }

  get isFull(): boolean {
    return this.limit.isReachedBy(this.all.length);
  }

  /** Whether the log is behind a store. `fields.Log` is then the name of its type. */
  get hasStore(): boolean {
    return this.#storedLogs !== undefined;
  }

  take(report: SentReport, atMs: number, engineEvent?: number): void {
    if (this.isFull) return;
    if (report.kind === "field") {
      this.root = report.root;
      this.fields[report.part] ??= report.path;
      if (report.isGuess) this.guessed.add(report.part);
    } else if (report.kind === "store") {
      const stack = report.site ? this.#stackOf(this.#framesOf(report.server, report.site), 0) : [];
      this.#storedLogs ??= new StoredLogs(this.fields, (made) => this.all.push(made));
      this.#storedLogs.called(report.server, report, { atMs, engineEvent, stack });
    } else if (report.kind === "write") {
      const stack = this.#stackOf(this.#framesOf(report.server, report.site), report.line);
      this.#add(Object.assign(report, { atMs, engineEvent, stack }));
    } else this.#add(report);
  }

  #add(report: StateReport): void {
    if (this.#storedLogs === undefined) this.all.push(report);
    else this.#storedLogs.take(report);
  }

  /** A hook runs at the end of its statement, so it says at which line that begins. */
  #stackOf(frames: readonly GoFrame[], line: number): readonly GoFrame[] {
    const known = this.#stacks.get(frames);
    if (known !== undefined) return known;
    const [innermost, ...callers] = moduleFrames(frames);
    // The first reading has no statement. It is at the call of a constructor or a method.
    const stack = innermost && line > 0 ? [{ ...innermost, line }, ...callers] : callers;
    this.#stacks.set(frames, stack);
    return stack;
  }
}
