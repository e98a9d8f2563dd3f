import type { Debugger, Session } from "node:inspector";
import { createRequire } from "node:module";
import process from "node:process";
import { isLibrary, isUserScript, withScriptPositions } from "../failure/source-positions.ts";
import { callSites } from "../sim/call-sites.ts";

/** A position in the user's code. */
export interface Frame {
  /** Identifies the function. */
  readonly functionId: string;
  readonly functionName: string;
  /** The line in the compiled script, which is the source line without types and comments. */
  readonly code: string;
  /** The source location, e.g. `raft.ts:238`. */
  readonly place: string;
}

/**
 * `isReturn`: whether the innermost function has evaluated its result, and is about to return.
 * Returns whether to stop watching. It must not call `watch`: V8 crashes if breakpoints are removed
 * in their own condition.
 */
type Listener = (isReturn: boolean) => boolean;

/**
 * A breakpoint's condition can only access globals. Define this one before servers get their own
 * globals.
 */
const hookName = "raft-stress.statement";
const hook: { listener: Listener | undefined } = Reflect.get(globalThis, Symbol.for(hookName)) ?? {
  listener: undefined,
};
Reflect.defineProperty(globalThis, Symbol.for(hookName), { value: hook });

/**
 * A typical Raft needs about 500. Each one takes longer to set than the last, so large packages get
 * none.
 */
const maxBreakpoints = 5000;
/** V8 returns this many possible breakpoints at a time. */
const locationsPerBatch = 1000;

/**
 * Calls a function before each statement in the user's scripts, using conditional breakpoints.
 * Unlike setters, breakpoints also see private fields and closure variables.
 */
export class Statements {
  readonly #session: Session;
  /** The lines of each script, keyed by script name. They start after the wrapper's lines. */
  readonly #lines = new Map<string, readonly string[]>();
  readonly #locations: Debugger.BreakLocation[] = [];
  /** Cached by position, because source map lookups are slow. */
  readonly #frames = new Map<string, Frame | undefined>();
  #isWatching = false;

  /** Returns undefined if this Node has no debugger. */
  static open(): Statements | undefined {
    if (!process.features.inspector) return undefined;
    // Loaded here because only explanations need it.
    const inspector: typeof import("node:inspector") = createRequire(import.meta.url)(
      "node:inspector",
    );
    return new Statements(new inspector.Session());
  }

  /** A session that is connected to its own thread answers each message synchronously. */
  private constructor(session: Session) {
    this.#session = session;
    const scripts: Debugger.ScriptParsedEventDataType[] = [];
    session.connect();
    session.on("Debugger.scriptParsed", ({ params }) => scripts.push(params));
    session.post("Debugger.enable");
    session.on("Debugger.paused", ({ params }) => {
      // The user's code may contain `debugger`.
      if (params.hitBreakpoints?.length) this.watch(undefined);
      else session.post("Debugger.resume");
    });
    this.#discardCompiledCode();
    // A script replaces an earlier one of the same name.
    const latest = new Map(scripts.map((script) => [script.url, script]));
    for (const script of latest.values()) if (isUserScript(script.url)) this.#read(script);
    session.post("Debugger.disable");
  }

  /**
   * V8 searches the whole heap for each compiled function that it prepares for breakpoints, which
   * takes most of a second. A breakpoint in a built-in function discards all compiled code at once.
   */
  #discardCompiledCode(): void {
    this.#session.post("Runtime.evaluate", { expression: "Math.clz32" }, (error, found) => {
      const objectId = error === null ? found.result.objectId : undefined;
      this.#session.post("Debugger.setBreakpointOnFunctionCall", { objectId, condition: "false" });
    });
  }

  #read({ url: name, scriptId, startLine }: Debugger.ScriptParsedEventDataType): void {
    this.#session.post("Debugger.getScriptSource", { scriptId }, (error, found) => {
      if (error === null) this.#lines.set(name, found.scriptSource.split("\n").slice(-startLine));
    });
    let start: Debugger.Location | undefined = { scriptId, lineNumber: 0 };

    while (start !== undefined && this.#locations.length <= maxBreakpoints) {
      let locations: Debugger.BreakLocation[] = [];
      this.#session.post("Debugger.getPossibleBreakpoints", { start }, (error, found) => {
        if (error === null) locations = found.locations;
      });
      for (const location of locations) {
        const { lineNumber, columnNumber = 0 } = location;
        if (placeOf(name, lineNumber + 1, columnNumber + 1)) this.#locations.push(location);
      }
      const last = locations[locationsPerBatch - 1];
      start = last && { ...last, columnNumber: (last.columnNumber ?? 0) + 1 };
    }
  }

  /** Replaces the listener. Without one, the code runs at its usual speed. */
  watch(listener: Listener | undefined): void {
    hook.listener = listener;
    const isWatching = listener !== undefined && this.#locations.length <= maxBreakpoints;
    if (isWatching === this.#isWatching) return;
    this.#isWatching = isWatching;
    // An enabled debugger slows down all code, even without breakpoints.
    this.#session.post(isWatching ? "Debugger.enable" : "Debugger.disable");
    if (!isWatching) return;
    this.#discardCompiledCode();
    for (const location of this.#locations) this.#setBreakpoint(location);
  }

  #setBreakpoint(location: Debugger.BreakLocation): void {
    const isReturn = location.type === "return";
    const condition = `globalThis[Symbol.for("${hookName}")].listener?.(${isReturn})`;
    this.#session.post("Debugger.setBreakpoint", { location, condition });
  }

  /** Returns the call stack of the user's code, innermost frame first. */
  stack(): readonly Frame[] {
    return callSites().flatMap((site) => (site.isAsync() ? undefined : this.#frameOf(site)) ?? []);
  }

  #frameOf(site: NodeJS.CallSite): Frame | undefined {
    const name = site.getFileName() ?? "";
    const lines = this.#lines.get(name);
    if (lines === undefined) return undefined;
    const key = `${name}:${site.getPosition()}`;
    if (!this.#frames.has(key)) {
      const line = site.getLineNumber()!;
      const place = placeOf(name, line, site.getColumnNumber()!);
      const start = `${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`;
      const functionId = `${name}:${start}`;
      const [functionName, code] = [site.getFunctionName() ?? "", lines[line - 1] ?? ""];
      this.#frames.set(
        key,
        place === undefined ? undefined : { functionId, functionName, code, place },
      );
    }
    return this.#frames.get(key);
  }

  close(): void {
    hook.listener = undefined;
    this.#session.disconnect();
  }
}

/** Returns `raft.ts:238`; undefined for a position in an installed package or without a source. */
function placeOf(script: string, line: number, column: number): string | undefined {
  const place = withScriptPositions(`${script}:${line}:${column}`).replace(/:\d+$/, "");
  return place.startsWith(script) || isLibrary(place) ? undefined : place;
}
