// Answers all parts of a question about a long run of a plain Go test from few replays.
import {
  type EventWindow,
  margins,
  type Scope,
  type Timeline,
  windowAt,
  windowsAround,
} from "@raft-stress/timeline";
import { askedEvents, type CodeTimeline, recordCode } from "./code-question.ts";
import { eventOf, firstMargin, type Moment, type Question, timelineFor } from "./question.ts";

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
    const scopeOf = (code: readonly EventWindow[]): Scope => {
      return { windows: joined([...code, ...this.#stateWindows()]), code };
    };
    const record = async (scope: Scope) => {
      const timeline = await this.#record(scope);
      this.#withCode ??= timeline;
      return timeline;
    };
    return { ...(await recordCode(asked, part, record, scopeOf)), asked };
  }
}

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
  if (window === undefined || timeline.cutAt !== undefined) return undefined;
  const waits = timeline.waits?.filter(({ from }) => from >= window[0]);
  return { ...timeline, scope: { windows: [window] }, waits };
}
