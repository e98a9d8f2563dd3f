// Chooses the entries that a text answer shows. JSON and `--topics all` have all of them.
import {
  nameResolver,
  type Query,
  type Timeline,
  type TimelineEntry,
} from "@raft-stress/harness/timeline";
import { pluralise } from "../terminal/text.ts";

export interface Folded {
  readonly entries: readonly TimelineEntry[];
  /** Says what is left out, and how to see it. */
  readonly remark: string | undefined;
}

/** The entries around an event that fit on a screen, and how many of them may follow the event. */
const screen = { entries: 40, later: 8 };

/** `found` are the entries that the query selects. What it names by topic or by line is shown. */
export function fold(timeline: Timeline, found: readonly TimelineEntry[], query: Query): Folded {
  const { topics, grep = "", around } = query;
  const counts = new Map<string, number>();
  const reasonFor =
    topics || /\.\w+:\d/.test(grep) ? () => undefined : foldReasons(timeline, around);
  const unfolded = found.filter((entry) => {
    const reason = reasonFor(entry);
    if (reason !== undefined) counts.set(reason, (counts.get(reason) ?? 0) + 1);
    return reason === undefined;
  });
  if (unfolded.length === 0) return { entries: found, remark: undefined };
  let [start, end] = [0, unfolded.length];
  if (around !== undefined && topics === undefined) {
    const next = 1 + unfolded.findLastIndex(({ event }) => event <= around);
    end = Math.min(Math.max(next + screen.later, screen.entries), end);
    start = Math.max(end - screen.entries, 0);
  }
  const all = [...counts, ["earlier line", start], ["later line", unfolded.length - end]] as const;
  const parts = all.flatMap(([what, count]) => (count > 0 ? pluralise(count, what) : []));
  return {
    entries: unfolded.slice(start, end),
    remark: parts[0] && `Left out: ${parts.join(", ")}. To see them, add --topics all`,
  };
}

/** Returns a function that says why an entry is rarely wanted, if it is. */
function foldReasons(timeline: Timeline, around: number | undefined) {
  const resolve = nameResolver(timeline);
  const objects = new Set(timeline.entries.map(({ changes }) => changes?.[0]?.path[0]));
  // A write to a reply changes no field either, but is news.
  const isField = (target: string) =>
    /^(?:this\.|[\w$]+$)/.test(target) || objects.has(resolve(target)[0]);
  return ({ event, content, changes }: TimelineEntry): string | undefined => {
    if (typeof content === "string") return undefined;
    if (content.kind === "statement") return event === around ? undefined : "plain statement";
    if (content.kind === "condition")
      return content.isResult && event !== around ? "helper condition" : undefined;
    const isUnchanged = content.kind === "write" && !changes && isField(content.target ?? "");
    return isUnchanged ? "unchanged write" : undefined;
  };
}
