import type { RaftView } from "@raft-stress/raft/api";
import type { RunObserver, StateOf } from "../sim/run-observer.ts";
import { eventKinds, type SimEvent } from "../sim/sim-event.ts";
import type { StateDetail, TraceEntry } from "../sim/trace.ts";
import { firstPlace, mayContainUserCode, withSourcePositions } from "../source-positions.ts";
import { lineOf } from "./changed-line.ts";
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
  /** The steps whose line is still sought. */
  readonly #sought = new Map<Step, Sought>();
  /** The lines of the user's code on the stack, the most informative first. */
  readonly #places = new Map<Step, readonly string[]>();
  readonly #events: ReadonlySet<number>;
  #number = 0;
  #stateOf: StateOf | undefined;
  #isInspecting = false;

  constructor({ steps }: Explanation, entries: readonly TraceEntry[]) {
    this.#events = new Set(steps.map(({ event }) => event));
    for (const step of steps) {
      const what = soughtBy(step, entries);
      if (step.server !== undefined && what !== undefined) this.#sought.set(step, what);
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
      const places = this.#places.get(step);
      const place = places && lineOf(step.text, places);
      return place === undefined ? step : { ...step, place };
    });
    return { ...explanation, steps };
  }

  #recordPlace(isRequest: boolean): void {
    if (!this.#events.has(this.#number) || this.#isInspecting) return;
    for (const [step, what] of this.#sought) {
      if (step.event !== this.#number) continue;
      if (what === "request" ? isRequest : this.#hasChanged(step.server!, what)) this.#found(step);
    }
  }

  #found(step: Step): void {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = frames;
    const stack = new Error().stack ?? "";
    Error.stackTraceLimit = stackTraceLimit;
    if (!mayContainUserCode(stack)) return;
    const places = userPlaces(withSourcePositions(stack.split("\n").slice(1).join("\n")));
    if (places.length === 0) return;
    this.#places.set(step, places);
    this.#sought.delete(step);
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

/** Source and build files of raft-stress. */
const ours = /harness\/(src|dist)\/|engine\.cjs/;

/** Returns the places in the user's source, such as `raft.ts:238`, those of helpers last. */
function userPlaces(stack: string): readonly string[] {
  const places = stack
    .split("\n")
    .map((frame) => firstPlace(frame) ?? "")
    .filter((place) => place !== "" && !ours.test(place));
  const isHelper = (place: string, at: number) =>
    helper.test(place) || (!place.endsWith(")") && helper.test(places[at + 1] ?? ""));
  const others = places.filter((place, at) => !isHelper(place, at));
  return [...others, ...places.filter(isHelper)].map((place) => place.replace(/:\d+( \(.*)?$/, ""));
}
