// Records the steps of the user's TypeScript. Each of their functions creates a `Frame` and reports
// to it; typescript/src/loading/step-hooks.ts has inserted those calls.

import { types } from "node:util";
import type { OpenAwait } from "@raft-stress/checks/explain";
import {
  type CodeStep,
  type Content,
  formatValue,
  type Operand,
  type Path,
  type SourceFunction,
  splitPlace,
  type Value,
} from "@raft-stress/timeline";

/** What is known about a hook without running it. */
export interface StepSite {
  readonly line: number;
  readonly lastLine?: number;
  readonly source?: string;
  readonly operator?: string;
  /** The names of the values that the hook gets. */
  readonly names?: readonly string[];
  readonly function?: SourceFunction;
  /** Whether the assignment has the hooks of a write too. */
  readonly isWrite?: boolean;
  /** Whether the statement calls a function twice, so that it does not tell the line of a call. */
  readonly isAmbiguous?: boolean;
  /** Whether the statement is a case of a `switch`. */
  readonly isCase?: true;
}

/** Where the frames of a run record their steps. */
export interface StepSink {
  /** `isOn` is false while nothing is to be recorded, and `hasSteps` while only conditions are. */
  readonly isOn: boolean;
  readonly hasSteps: boolean;
  /** Whether the harness is reading a server's state. */
  readonly isInspecting: boolean;
  addStep(step: CodeStep): void;
  addBranch(topic: "COND" | "LINE", content: Content, places: () => readonly string[]): void;
  addAwait(promise: unknown, calls: () => Pick<OpenAwait, "places" | "functions">): void;
  /** Returns the path of a field, if it belongs to the running server. */
  pathOf(owner: unknown, key: unknown): Path | undefined;
  read(source: unknown): Value;
}

/** In one event, a loop or a callback may run once for each entry of a long log. */
const maxRepeats = 200;

/** A longer chain of calls is a recursion, whose paths rarely repeat. */
const maxPathLength = 24;

/** The harness calls these to observe a server. */
const observers = new Set(["inspect", "state", "toRaftMessage"]);

export class CallStack {
  readonly sink: StepSink;
  readonly sites: readonly StepSite[];
  current: Frame | undefined;
  calls = 0;
  /** Whether the latest write has got an entry of its own. */
  isWriteRecorded = false;
  /** Those from `new Promise`. The promise of an async function waits for one of these. */
  readonly ownPromises = new WeakSet<object>();
  /** By site, how often it has run in this event. */
  readonly #repeats = new Map<number, number>();

  constructor(sink: StepSink, sites: readonly StepSite[]) {
    this.sink = sink;
    this.sites = sites;
  }

  beginEvent(): void {
    this.current = undefined;
    if (this.#repeats.size > 0) this.#repeats.clear();
  }

  enter(site: number, args: readonly unknown[]): Hooks {
    return this.sink.isInspecting ? idleFrame : new Frame(this, site, args);
  }

  /** Counts an execution of a site, and reports whether it is one too many to record. */
  isExcess(site: number): boolean {
    const count = (this.#repeats.get(site) ?? 0) + 1;
    this.#repeats.set(site, count);
    return count > maxRepeats;
  }
}

type Fields<Step> = Step extends CodeStep ? Omit<Step, "kind" | "call"> : never;

type Hooks = Omit<Frame, "path" | "hasPlace">;

/** Records nothing. The harness may call `termAt` for each entry of a log, after each event. */
const idleFrame: Hooks = {
  statement() {},
  round() {},
  leave() {},
  operand: (value) => value,
  condition: (_, result) => result,
  assigned: (_, result) => result,
  field: (owner) => owner,
  element: (key) => key,
  returns: (_, result) => result,
  creates: (promise) => promise,
  suspends: (awaited) => awaited,
  resumes: (result) => result,
  throws: (thrown) => thrown,
};

/** One call of one of the user's functions. */
class Frame {
  readonly #stack: CallStack;
  readonly #function: SourceFunction;
  /** The frame that runs when this one returns or awaits. */
  #below: Frame | undefined;
  /** The frame that made this call, and that may be awaiting it. */
  readonly #caller: Frame | undefined;
  /** The site of the latest statement. */
  #site: number;
  #isSuspended = false;
  /** While the current line is in this range, nothing is recorded. */
  #muted: { readonly line: number; readonly lastLine?: number } | undefined;
  #line: number;
  /** Zero until the call has a step. */
  #number = 0;
  /** It gets the fields that are read until the next step. */
  #latest: { step?: string; reads?: readonly Path[] | undefined } = {};
  readonly #operands: unknown[] = [];
  #results: readonly Value[] = [];
  #error: string | undefined;

  constructor(stack: CallStack, site: number, args: readonly unknown[]) {
    const [source, caller] = [stack.sites[site]!, stack.current];
    this.#stack = stack;
    this.#function = source.function!;
    this.#line = source.line;
    this.#site = site;
    this.#below = caller;
    this.#caller = caller;
    stack.current = this;
    if (!stack.sink.isOn) return;
    const isCallerMuted = caller !== undefined && caller.#muted !== undefined;
    if (isCallerMuted || observers.has(this.#function.name)) this.#muted = { line: 0 };
    else if (stack.isExcess(site)) {
      this.#muted = { line: 0 };
      if (caller) caller.#cut();
    } else if (this.#hasSteps) this.#enter(this.#named(source, args));
  }

  get #isOn(): boolean {
    return this.#stack.sink.isOn && this.#muted === undefined;
  }

  get #hasSteps(): boolean {
    return this.#stack.sink.hasSteps && this.#isOn;
  }

  /** `closures` hold the variables that the statement names. */
  statement(site: number, closures?: readonly unknown[]): void {
    const { line, lastLine = line, names, isCase } = this.#at(site);
    if (!this.#hasSteps) return;
    this.#add({ step: "statement", line, lastLine, ...(isCase && { isCase }) });
    for (const [i, closure] of closures?.entries() ?? []) this.#read(closure, names![i]);
  }

  round(site: number, variables: readonly unknown[]): void {
    const source = this.#at(site);
    if (!this.#isOn) return;
    const { line, lastLine = line } = source;
    if (this.#stack.isExcess(site)) {
      this.#cut();
      this.#muted = source;
    } else if (this.#hasSteps)
      this.#add({ step: "round", line, lastLine, values: this.#named(source, variables) });
  }

  operand<T>(value: T): T {
    this.#operands.push(value);
    return value;
  }

  /** A comparison has passed both of its sides to `operand`. */
  condition<T>(site: number, result: T): T {
    const { line, source = "", operator } = this.#stack.sites[site]!;
    const right = operator ? this.#operands.pop() : result;
    const left = operator && this.#operands.pop();
    if (!this.#isOn) return result;
    const { sink } = this.#stack;
    const sides = operator ? [left, right] : typeof result === "boolean" ? [] : [result];
    const test = { source, isTrue: Boolean(result), operands: sides.map((it) => sink.read(it)) };
    if (sink.hasSteps) this.#add({ step: "condition", line, operator, ...test });
    else
      sink.addBranch("COND", { kind: "condition", ...test, isResult: false }, () =>
        this.#places(line),
      );
    return result;
  }

  /** Without `values`, the result is the new value of the only target. */
  assigned<T>(site: number, result: T, values?: readonly unknown[]): T {
    if (!this.#hasSteps) return result;
    const source = this.#stack.sites[site]!;
    if (source.isWrite && this.#stack.isWriteRecorded) return result;
    // The result of `a.b++` is the old value.
    const step = { "++": 1, "--": -1 }[source.operator ?? ""];
    const value = step && typeof result === "number" ? result + step : result;
    this.#add({
      step: "assign",
      line: source.line,
      values: this.#named(source, values ?? [value]),
    });
    return result;
  }

  field<T>(owner: T, name: string): T {
    if (this.#hasSteps) this.#read(owner, name);
    return owner;
  }

  /** The owner of the element has been passed to `operand`. */
  element<T>(key: T): T {
    const owner = this.#operands.pop();
    if (this.#hasSteps) this.#read(owner, key);
    return key;
  }

  returns<T>(site: number, ...result: T[]): T | undefined {
    if (this.#isOn) {
      const { line, source } = this.#stack.sites[site]!;
      const { sink } = this.#stack;
      if (sink.hasSteps) this.#results = result.map((it) => sink.read(it));
      else if (source)
        sink.addBranch("LINE", { kind: "statement", source }, () => this.#places(line));
    }
    return result[0];
  }

  creates<T extends object>(promise: T): T {
    this.#stack.ownPromises.add(promise);
    return promise;
  }

  suspends<T>(awaited?: T): T | undefined {
    if (this.#stack.ownPromises.has(awaited as object))
      this.#stack.sink.addAwait(awaited, () => ({
        places: this.#places(this.#line),
        functions: this.#functions(),
      }));
    if (this.#stack.current === this) this.#stack.current = this.#below;
    this.#isSuspended = true;
    // A limit on repeats holds for one event.
    this.#muted = undefined;
    return awaited;
  }

  resumes<T>(result: T): T {
    this.#run();
    if (this.#hasSteps) this.#add({ step: "assign", line: this.#line, values: [] });
    return result;
  }

  throws<T>(thrown: T): T {
    if (!this.#hasSteps) return thrown;
    const own = types.isNativeError(thrown) && Object.getOwnPropertyDescriptor(thrown, "message");
    this.#error = formatValue(this.#stack.sink.read(own ? own.value : thrown));
    return thrown;
  }

  leave(): void {
    this.#run();
    if (this.#muted?.lastLine !== undefined) this.#muted = undefined;
    if (this.#hasSteps)
      this.#add({ step: "leave", line: this.#line, results: this.#results, error: this.#error });
    this.#stack.current = this.#below;
  }

  /**
   * Identifies the statements that this call and its callers are at. Returns undefined if those do
   * not determine the stack.
   */
  path(): string | undefined {
    let path = "";
    let length = 0;
    for (let it: Frame | undefined = this; it; it = it.#below ?? it.#caller) {
      length += 1;
      if (length > maxPathLength || this.#stack.sites[it.#site]!.isAmbiguous) return undefined;
      path += `${it.#site}${it.#isSuspended ? "s" : ""}${it.#below ? "<" : "|"}`;
    }
    return path;
  }

  /** Reports whether a line is in the function of this call or in that of a caller. */
  hasPlace(place: string): boolean {
    const { file, line } = splitPlace(place);
    const own = this.#function;
    if (own.file === file && own.line <= line && line <= own.lastLine) return true;
    return (this.#below ?? this.#caller)?.hasPlace(place) ?? false;
  }

  #run(): void {
    if (this.#isSuspended) this.#below = this.#stack.current;
    this.#isSuspended = false;
    this.#stack.current = this;
  }

  #at(site: number): StepSite {
    const source = this.#stack.sites[site]!;
    this.#run();
    this.#site = site;
    this.#line = source.line;
    if (this.#muted === undefined) return source;
    const { line, lastLine = Infinity } = this.#muted;
    if (source.line < line || source.line > lastLine) this.#muted = undefined;
    return source;
  }

  #enter(args: readonly Operand[] | undefined): void {
    const below = this.#below;
    if (below && below.#number === 0) below.#enter(undefined);
    this.#number = ++this.#stack.calls;
    const [{ line }, caller] = [this.#function, below ? below.#number : undefined];
    this.#add({ step: "enter", line, function: this.#function, caller, args });
  }

  #cut(): void {
    // One statement may make thousands of excess calls.
    if (this.#latest.step === "cut" || !this.#hasSteps) return;
    this.#add({ step: "cut", line: this.#line });
  }

  #add(step: Fields<CodeStep>): void {
    if (this.#number === 0) this.#enter(undefined);
    this.#latest = Object.assign(step, { kind: "code", call: this.#number } as const);
    this.#stack.sink.addStep(this.#latest as CodeStep);
  }

  #read(owner: unknown, key: unknown): void {
    const path = this.#stack.sink.pathOf(owner, key);
    if (path !== undefined) this.#latest.reads = [...(this.#latest.reads ?? []), path];
  }

  #named({ names = [] }: StepSite, values: readonly unknown[]): readonly Operand[] {
    return names.map((source, i) => ({ source, value: this.#stack.sink.read(values[i]) }));
  }

  #places(line: number): readonly string[] {
    const places = [`${this.#function.file}:${line}`];
    for (let it = this.#below; it && places.length < 8; it = it.#below)
      places.push(`${it.#function.file}:${it.#line}`);
    return places;
  }

  #functions(): readonly SourceFunction[] {
    return [this.#function, ...(this.#below ? this.#below.#functions() : [])];
  }
}
