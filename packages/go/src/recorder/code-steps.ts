// Turns the records of the user's code, as it ran, into the steps of a timeline.

import { moduleFrames } from "@raft-stress/go-output";
import { shownPath } from "@raft-stress/results";
import { type CodeStep, isUnread, type Path, type SourceFunction } from "@raft-stress/timeline";
import type { ExecutionRecord, ObjectName, StepSite } from "./records.ts";
import { shortValue } from "./values.ts";

type Site = StepSite & { readonly function: SourceFunction };

/** Translates a path that begins at a method's receiver into one that begins at its object. */
export type PathIn = (process: number, object: ObjectName, path: Path) => Path | undefined;

/** A call that has been recorded and has not ended. */
interface OpenCall {
  readonly call: number;
  readonly function: SourceFunction;
  readonly caller: OpenCall | undefined;
  /** The test's goroutine does not have the label of the server that it kills. */
  readonly isInKill: boolean;
  readonly receiver: ObjectName | null;
  /** The line of its latest step. */
  line: number;
}

/** Addresses and the numbers of calls are unique only within a process. */
const idOf = (process: number, number: number) => process * 2 ** 32 + number;

export class CodeSteps {
  readonly #sites = new Map<number, Site>();
  readonly #calls = new Map<number, OpenCall>();
  readonly #pathIn: PathIn | undefined;

  constructor(pathIn?: PathIn) {
    this.#pathIn = pathIn;
  }

  take(record: ExecutionRecord<"+step">): { steps: readonly CodeStep[]; isInKill: boolean } {
    const [id, steps] = [idOf(record.process, record.frame), [] as CodeStep[]];
    const caller = this.#calls.get(idOf(record.process, record.outerFrame));
    let open = this.#calls.get(id);
    if (record.address === 0) {
      open ??= caller;
      if (open) steps.push({ kind: "code", call: open.call, line: open.line, step: "cut" });
      return { steps, isInKill: open?.isInKill ?? false };
    }
    const site = this.#siteOf(record, open);
    if (site.step === "end") return { steps, isInKill: open?.isInKill ?? false };
    if (open === undefined) {
      const isInKill = site.function.name === "Kill" || caller?.isInKill === true;
      const { receiver } = record;
      const name = site.function.hasObject ? receiver?.["#object"] : undefined;
      open = { call: id, function: site.function, caller, isInKill, receiver, line: site.line };
      this.#calls.set(id, open);
      steps.push({
        kind: "code",
        call: id,
        line: site.function.line,
        step: "enter",
        function: site.function,
        object: name?.includes("#") ? name : undefined,
        caller: caller?.call,
        args: site.step === "enter" ? operandsOf(site, record) : undefined,
      });
    }
    // An iterator calls the body of a loop over it.
    while (open.caller && !isSameFunction(open.function, site.function)) open = open.caller;
    open.line = site.line;
    const step = stepOf(open.call, this.#withObjectPaths(site, open, record.process), record);
    if (step !== undefined) steps.push(step);
    if (site.step === "leave") this.#calls.delete(id);
    return { steps, isInKill: open.isInKill };
  }

  #withObjectPaths(site: Site, { receiver }: OpenCall, process: number): Site {
    const pathIn = this.#pathIn;
    if (pathIn === undefined || site.reads === undefined) return site;
    const paths =
      receiver === null ? [] : site.reads.map((path) => pathIn(process, receiver, path));
    return { ...site, reads: paths.filter((path) => path !== undefined) };
  }

  #siteOf({ process, address, site, callers }: ExecutionRecord<"+step">, open?: OpenCall): Site {
    if (site !== null) {
      // During a panic, the caller of a deferred hook is the function that panics.
      const known = site.step === "leave" ? open?.function.file : undefined;
      const file = known ?? shownPath(moduleFrames(callers)[0]?.file ?? "");
      this.#sites.set(idOf(process, address), { ...site, function: { ...site.function, file } });
    }
    return this.#sites.get(idOf(process, address))!;
  }
}

const isSameFunction = (a: SourceFunction, b: SourceFunction) =>
  a.line === b.line && a.lastLine === b.lastLine && a.file === b.file;

/** Leaves out locks, timers, encoders and servers. */
const operandsOf = ({ sources }: Site, { values }: ExecutionRecord<"+step">) =>
  values
    .map((value, i) => ({ source: sources![i]!, value: shortValue(value) }))
    .filter(({ value }) => !isUnread(value));

function stepOf(call: number, site: Site, record: ExecutionRecord<"+step">): CodeStep | undefined {
  const { step, line, lastLine, reads, accesses, operator, isCase } = site;
  const kind = "code";
  switch (step) {
    case "statement":
      return { kind, call, line, reads, accesses, step, lastLine, ...(isCase && { isCase }) };
    case "round":
      return { kind, call, line, accesses, step, lastLine, values: operandsOf(site, record) };
    case "assign": {
      const values = operandsOf(site, record);
      return values.length === 0 ? undefined : { kind, call, line, step, values };
    }
    case "condition": {
      const [result, ...sides] = record.values;
      const operands = sides.map((side) => shortValue(site.isDuration ? { "#ns": side } : side));
      const [source, isTrue] = [site.sources![0]!, result === true];
      return { kind, call, line, reads, step, source, isTrue, operator, operands };
    }
    case "leave":
      return { kind, call, line, step, results: record.values.map(shortValue) };
    default:
      return undefined;
  }
}
