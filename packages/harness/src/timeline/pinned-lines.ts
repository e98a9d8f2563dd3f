// An event can run hundreds of lines. A pinned one is always shown, with the calls around it.
import { positionsIn, statementsOf, stepOf } from "./calls.ts";
import { fieldsSetEarlier } from "./code-reads.ts";
import { splitPlace, type Timeline } from "./timeline.ts";

export interface PinnedLine {
  readonly event: number;
  /** `raft/log.go:150`. The directories may be left out. */
  readonly place: string;
}

/** Makes the step at each line the anchor of its event. */
export function withPinnedLines(timeline: Timeline, lines: readonly PinnedLine[]): Timeline {
  const positions = lines.flatMap((line) => stepAtLine(timeline, line) ?? []);
  if (positions.length === 0) return timeline;
  const events = positions.map((position) => timeline.entries[position]!.event);
  const entries = timeline.entries.map((entry, position) => {
    const isPinned = positions.includes(position);
    return events.includes(entry.event) ? { ...entry, isAnchor: isPinned, isPinned } : entry;
  });
  return { ...timeline, entries };
}

/** Returns the fields that the lines or their calls read, if their last writes are unknown. */
export function unexplainedFields(timeline: Timeline, lines: readonly PinnedLine[]): string[] {
  const owners = statementsOf(timeline);
  const steps = lines.flatMap((line) => stepAtLine(timeline, line) ?? []);
  return fieldsSetEarlier(timeline, positionsIn(steps.map((step) => owners.get(step)!)));
}

const slashed = (path: string) => `/${path.replaceAll("\\", "/")}`;

/** If the line runs several times in its event, returns the last step with the newest result. */
export function stepAtLine(timeline: Timeline, { event, place }: PinnedLine): number | undefined {
  const { file, line } = splitPlace(place);
  const owners = statementsOf(timeline);
  const results = new Set<string>();
  let found: { readonly position: number; readonly result: string } | undefined;
  for (const [position, entry] of timeline.entries.entries()) {
    const step = stepOf(entry);
    const call = owners.get(position)?.call;
    if (step?.line !== line || call === undefined) continue;
    if (!slashed(call.function.file).endsWith(slashed(file))) continue;
    const result = step.step === "condition" ? `${step.source} ${step.isTrue}` : "";
    const isNew = !results.has(result);
    results.add(result);
    if (entry.event !== event) continue;
    if (isNew || found === undefined || found.result === result) found = { position, result };
  }
  return found?.position;
}
