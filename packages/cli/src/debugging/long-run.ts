// Answers all parts of a question about a long run of a plain Go test from few replays.
import {
  type EventWindow,
  hasWholeCalls,
  type Scope,
  type Timeline,
  unexplainedFields,
  windowAt,
  windowsAround,
} from "@raft-stress/harness/timeline";
import { askedEvents, type CodeTimeline, codeWindows, margins } from "./code-question.ts";
import { eventOf, firstMargin, type Moment, type Question, timelineFor } from "./question.ts";

/** A wider recording aims at so many entries at most, well below those at which it is cut. */
const affordableEntries = 100_000;

/**
 * The outline says where the run ends. One recording then has both the code and the state, and a
 * second one adds all that the first turns out to lack.
 */
export class LongRun {
  readonly #record: (scope: Scope) => Promise<Timeline>;
  readonly #end: number;
  /** The event of the question's state, if it asks for one. */
  readonly #stateEvent: number | undefined;
  #withCode: Timeline | undefined;

  constructor({ state }: Question, outline: Timeline, record: (scope: Scope) => Promise<Timeline>) {
    this.#record = record;
    this.#end = eventOf(outline, "end");
    this.#stateEvent = state === undefined ? undefined : this.#eventOf(state);
  }

  #eventOf(moment: Moment): number {
    return moment === "end" ? this.#end : moment;
  }

  async timelineFor(part: Question): Promise<CodeTimeline> {
    if (part.code !== undefined) return this.#codeTimeline(part);
    const isSearch = (part.field ?? part.grep ?? part.topics) !== undefined;
    const moment = part.state ?? (isSearch ? undefined : part.around);
    if (moment === undefined) return timelineFor(part, this.#record);
    const event = this.#eventOf(moment);
    const known = this.#withCode && onlyWindowAt(this.#withCode, event);
    if (known !== undefined) return known;
    if (part.state === undefined) return timelineFor({ ...part, around: event }, this.#record);
    const timeline = await this.#record({ windows: this.#stateWindows(), waits: true });
    if (timeline.cutAt === undefined) return timeline;
    return this.#record({ windows: windowsAround([event], 1, 1), waits: true });
  }

  /** All nodes are read when a window begins, so a state never needs a wider one. */
  #stateWindows(): readonly EventWindow[] {
    if (this.#stateEvent === undefined) return [];
    return windowsAround([this.#stateEvent], firstMargin, margins.after);
  }

  async #codeTimeline(part: Question): Promise<CodeTimeline> {
    const code = part.code!.map((moment) => this.#eventOf(moment));
    const asked = await askedEvents({ ...part, code }, this.#record);
    const first = await this.#record(this.#scopeOf(asked, margins.before[0]!));
    if (first.cutAt !== undefined) {
      const windows = windowsAround(asked, 1, 1);
      return { ...(await this.#record({ windows, code: windows })), asked };
    }
    this.#withCode = first;
    return { ...(await this.#completed(first, asked, part)), asked };
  }

  /** Adds the start of the first event's call, and the writes of what pinned lines have read. */
  async #completed(first: Timeline, asked: readonly number[], { pinned = [] }: Question) {
    const startsEarlier = first.scope!.code![0]![0] > 0 && !hasWholeCalls(first, asked.slice(0, 1));
    const before = startsEarlier ? affordableMargin(first, asked) : margins.before[0]!;
    const anyField = unexplainedFields(first, pinned);
    const query = anyField.length > 0 ? { topics: ["SETS"], anyField } : undefined;
    if (before === margins.before[0] && query === undefined) return first;
    const second = await this.#record({ ...this.#scopeOf(asked, before), query });
    return second.cutAt === undefined ? second : first;
  }

  #scopeOf(asked: readonly number[], before: number): Scope {
    const code = codeWindows(asked, before);
    return { windows: joined([...code, ...this.#stateWindows()]), code };
  }
}

/** Returns the widest margin that fits, if its events have as many entries as those recorded. */
function affordableMargin({ entries, scope }: Timeline, asked: readonly number[]): number {
  const windows = scope!.code!;
  const recorded = entries.filter(({ event }) => windowAt({ windows }, event) !== undefined);
  const perEvent = recorded.length / eventsIn(windows);
  const fits = (before: number) =>
    perEvent * eventsIn(codeWindows(asked, before)) <= affordableEntries;
  return margins.before.findLast(fits) ?? margins.before[0]!;
}

const eventsIn = (windows: readonly EventWindow[]) =>
  windows.reduce((sum, [first, last]) => sum + last - first + 1, 0);

function joined(windows: readonly EventWindow[]): readonly EventWindow[] {
  const result: [first: number, last: number][] = [];
  for (const [first, last] of windows.toSorted(([a], [b]) => a - b)) {
    const previous = result.at(-1);
    if (previous === undefined || first > previous[1] + 1) result.push([first, last]);
    else previous[1] = Math.max(previous[1], last);
  }
  return result;
}

/** The objects and waits of an earlier window may have changed in the gap that follows it. */
function onlyWindowAt(timeline: Timeline, event: number): Timeline | undefined {
  const window = windowAt(timeline.scope!, event);
  if (window === undefined) return undefined;
  const waits = timeline.waits?.filter(({ from }) => from >= window[0]);
  return { ...timeline, scope: { windows: [window] }, waits };
}
