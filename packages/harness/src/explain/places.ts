import { readFileSync } from "node:fs";
import type { RaftView } from "@raft-stress/raft/api";
import type { RunObserver, StateOf } from "../sim/run-observer.ts";
import { eventKinds, type SimEvent } from "../sim/sim-event.ts";
import type { StateDetail, TraceEntry } from "../sim/trace.ts";
import { firstPlace, mayContainUserCode, withSourcePositions } from "../source-positions.ts";
import type { Explanation, Step } from "./explanation.ts";

/** Stack frames that are searched for the user's code. */
const frames = 30;

/** Names of common helper functions: the line that calls them is more informative. */
const helper =
  /\b((persist|save|send|call|log|encode|schedule|reset|sleep|delay|wait)\w*|\w*timer)\)?$/i;

/** What a step is about: a request that the server sent, or a change of its state. */
type Sought = "request" | StateDetail;

/**
 * Finds the lines of the user's source at which the steps of an explanation happened: where a
 * request was sent, or the first call of the harness after which inspect() shows the new state. If
 * there is none, the step has no line. Observes a repetition of the run, because taking stacks in
 * the first one would slow down all runs.
 */
export class PlaceFinder implements RunObserver {
  /** By event number. */
  readonly #sought = new Map<number, { readonly server: number; readonly what: Sought }>();
  readonly #places = new Map<number, string>();
  #number = 0;
  #stateOf: StateOf | undefined;
  #isInspecting = false;

  constructor({ steps }: Explanation, entries: readonly TraceEntry[]) {
    for (const step of steps) {
      const { event, server } = step;
      const what = soughtBy(step, entries);
      if (server !== undefined && what !== undefined) this.#sought.set(event, { server, what });
    }
  }

  attach(stateOf: StateOf): void {
    this.#stateOf = stateOf;
  }

  begin(): void {
    this.#number++;
  }

  scheduled({ kind }: SimEvent): void {
    // A request that is lost at once is scheduled as a failure.
    this.#recordPlace(kind === eventKinds.request || kind === eventKinds.lost);
  }

  hashed(): void {
    this.#recordPlace(false);
  }

  end(): void {}

  /** Returns the explanation with the places that were found. */
  placed(explanation: Explanation): Explanation {
    const steps = explanation.steps.map((step) => {
      const place = step.server === undefined ? undefined : this.#places.get(step.event);
      const line = place && assignment(place, step.text);
      return line === undefined ? step : { ...step, place: line };
    });
    return { ...explanation, steps };
  }

  #recordPlace(isRequest: boolean): void {
    const sought = this.#sought.get(this.#number);
    if (sought === undefined || this.#places.has(this.#number) || this.#isInspecting) return;
    const { server, what } = sought;
    if (what === "request" ? !isRequest : !this.#hasChanged(server, what)) return;
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = frames;
    const stack = new Error().stack ?? "";
    Error.stackTraceLimit = stackTraceLimit;
    if (!mayContainUserCode(stack)) return;
    const place = userPlace(withSourcePositions(stack.split("\n").slice(1).join("\n")));
    if (place !== undefined) this.#places.set(this.#number, place);
  }

  /** inspect() may fail in the middle of an event, or use functions that are observed. */
  #hasChanged(server: number, wanted: StateDetail): boolean {
    this.#isInspecting = true;
    try {
      const view = this.#stateOf?.(server);
      return view !== undefined && shows(view, wanted);
    } catch {
      return false;
    } finally {
      this.#isInspecting = false;
    }
  }
}

function soughtBy({ event, server, text }: Step, entries: readonly TraceEntry[]) {
  if (/^S\d+ (sent|sends|requested|starts an election)\b/.test(text)) return "request";
  const detail = entries.find(
    (entry) => entry.event === event && entry.server === server && entry.detail?.kind === "state",
  )?.detail;
  return detail?.kind === "state" ? detail : undefined;
}

function shows(view: RaftView, wanted: StateDetail): boolean {
  return (
    view.role === wanted.role &&
    view.currentTerm === wanted.currentTerm &&
    (view.votedFor ?? -1) === (wanted.votedFor ?? -1) &&
    view.commitIndex === wanted.commitIndex &&
    view.firstIndex === wanted.firstIndex &&
    view.lastIndex === wanted.lastIndex &&
    view.termAt(view.lastIndex) === wanted.lastTerm
  );
}

/**
 * A change is seen at the next call of the harness. Returns the line of the same block above that
 * call which assigns the variable that `text` names. If there is none, returns `place`, or
 * undefined if the server only begins to wait there.
 */
export function assignment(place: string, text: string): string | undefined {
  const variable = /\b(commitIndex|lastApplied|currentTerm|votedFor)\b/.exec(text)?.[1];
  const [, file, line] = /^(.*):(\d+)$/.exec(place) ?? [];
  if (file === undefined) return place;
  let lines: readonly string[];
  try {
    lines = readFileSync(file, "utf8").split("\n");
  } catch {
    return place;
  }
  const assigns = new RegExp(`^\\s*[\\w.#]*\\b${variable}\\s*[-+]?=[^=]`);
  const indentAt = (index: number) => lines[index]?.search(/\S/);
  const seenAt = Number(line) - 1;
  for (let at = seenAt; variable && at >= 0 && indentAt(at) === indentAt(seenAt); at--)
    if (assigns.test(lines[at]!)) return `${file}:${at + 1}`;
  return /\bawait [\w.#]*(?:sleep|wait|delay)\w*\(/i.test(lines[seenAt] ?? "") ? undefined : place;
}

/** Source and build files of raft-stress. */
const ours = /harness\/(src|dist)\/|engine\.cjs/;

/** Returns the first place in the user's source, such as `raft.ts:238`. */
function userPlace(stack: string): string | undefined {
  const places = stack
    .split("\n")
    .map((frame) => firstPlace(frame) ?? "")
    .filter((place) => place !== "" && !ours.test(place));
  const isHelper = (place: string, at: number) =>
    helper.test(place) || (!place.endsWith(")") && helper.test(places[at + 1] ?? ""));
  const chosen = places.find((place, at) => !isHelper(place, at)) ?? places[0];
  return chosen?.replace(/:\d+( \(.*)?$/, "");
}
