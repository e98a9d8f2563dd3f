// Collects the reports of runtime/rafts/own, and those of the driver that concern their checks.
import type { RaftView } from "@raft-stress/harness/invariants";
import type { Value } from "@raft-stress/harness/timeline";
import { type GoFrame, moduleFrames } from "../../verdict/frames.ts";
import type { StateName } from "../state-names.ts";
import type { StoreCall } from "./stored-log.ts";
import { StoredLogs } from "./stored-logs.ts";

/** An element of the server's slice. A field that it lacks is 0. */
export interface Element {
  readonly term: number;
  readonly index: number;
  readonly hash: number;
}

/** The state after one statement, with the numbers that the server itself uses. */
interface WrittenState {
  readonly kind: "write";
  /** The number of the node; see runtime/rafts/own/nodes.go. */
  readonly server: number;
  readonly term: number;
  /** In JSON, so that IDs of all types can be compared. */
  readonly vote: string;
  /** Whether the statement assigns the vote something other than a constant. */
  readonly assignsVote?: true;
  readonly role: RaftView["role"];
  readonly roleValue: Value;
  /** Empty if the value has no name. */
  readonly roleConstant: string;
  readonly commit: number;
  readonly snapshot: number;
  /** A number that changes with the membership. */
  readonly members: number;
  /** The elements replace those of the slice from this position on. */
  readonly from: number;
  readonly entries: readonly Element[];
}

export interface Write extends WrittenState {
  readonly atMs: number;
  readonly engineEvent?: number | undefined;
  /** The statement and its callers. Empty if no hook has seen the statement. */
  readonly stack: readonly GoFrame[];
}

/** Identifies the stack of a write, across servers. */
export const linesOf = ({ stack }: Write) =>
  stack.map(({ name, line }) => `${name}:${line}`).join();

/**
 * - `process`: a process has made a Raft. A write with the first reading follows.
 * - `settled`: no goroutine of the server is within an update any more.
 * - `several`: a server's process has made a second Raft.
 * - `damaged`: the driver has damaged the server's files.
 * - `logInDoubt`, `logKnown`: whether the server's store may differ from the log of its writes.
 */
interface Signal {
  readonly kind: "process" | "settled" | "several" | "damaged" | "logInDoubt" | "logKnown";
  readonly server: number;
}

/** The calls of a store do not add up to a log. `why` continues "because ...". */
interface UnreadableStore {
  readonly kind: "unreadableStore";
  readonly server: number;
  readonly why: string;
}

export type StateReport = Write | Signal | UnreadableStore | { readonly kind: "formed" };

export type SentReport =
  | (WrittenState & { readonly site: number; readonly line: number })
  | (StoreCall & { readonly kind: "store"; readonly server: number; readonly site?: number })
  | Exclude<StateReport, Write>
  | {
      readonly kind: "field";
      readonly part: StateName;
      readonly root: string;
      readonly path: string;
      readonly isGuess?: true;
    };

/** The path of each field that was read, such as `storage.entries`. */
export type FieldPaths = Partial<Record<StateName, string>>;

/** Limits memory use. Only a livelock produces more reports. */
const maxReports = 500_000;

export class StateReports {
  readonly all: StateReport[] = [];
  root = "";
  readonly fields: FieldPaths = {};
  /** The parts whose fields need the support of the trial run; see guesses.ts. */
  readonly guessed = new Set<StateName>();
  #storedLogs: StoredLogs | undefined;
  readonly #framesOf: (server: number, site: number) => readonly GoFrame[];
  readonly #stacks = new WeakMap<readonly GoFrame[], readonly GoFrame[]>();

  constructor(framesOf: (server: number, site: number) => readonly GoFrame[]) {
    this.#framesOf = framesOf;
  }

  get isFull(): boolean {
    return this.all.length >= maxReports;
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
