// Lists the blocked goroutines of a test that has failed on its own timeout.
import { mayBeIdle } from "@raft-stress/go-output";
import type { Site } from "@raft-stress/results";
import { codeAt } from "@raft-stress/system/files";
import type { GoroutineWait, Scope, Timeline, TimelineEntry } from "@raft-stress/timeline";

/** A shorter wait is usually a pause between two checks. */
const minTimeoutMs = 1000;
const maxLines = 3;

/** `end` is the statement that has failed the test. */
export async function overdueSites(
  end: TimelineEntry,
  record: (scope: Scope) => Promise<Timeline | undefined>,
): Promise<readonly Site[]> {
  if (end.atMs < minTimeoutMs) return [];
  const windows = [[Math.max(end.event - 2, 0), end.event + 1]] as const;
  const { waits = [] } = (await record({ windows, waits: true })) ?? {};
  return overdueWaits(waits, end).map((wait) => siteOfWait(wait, end.atMs));
}

/**
 * Returns the goroutines that were blocked for most of the wait after which the test has failed.
 * Those that may be idle count only if the test has waited in a `select`, as for a result.
 */
export function overdueWaits(
  waits: readonly GoroutineWait[],
  end: Pick<TimelineEntry, "event" | "atMs" | "goroutine">,
): readonly GoroutineWait[] {
  const own = waits.findLast(
    ({ goroutine, from }) => goroutine === end.goroutine && from < end.event,
  );
  if (own === undefined || end.atMs - own.sinceMs < minTimeoutMs) return [];
  const isIdle = ({ reason }: GoroutineWait) => mayBeIdle(reason);
  return waits
    .filter(({ goroutine, until }) => goroutine !== end.goroutine && until > end.event)
    .filter(({ sinceMs }) => sinceMs <= (own.sinceMs + end.atMs) / 2)
    .filter(({ reason }) => !/^(?:t\.|sleep)/.test(reason))
    .filter((wait) => own.reason === "select" || !isIdle(wait))
    .toSorted((a, b) => Number(isIdle(a)) - Number(isIdle(b)) || b.sinceMs - a.sinceMs)
    .filter((wait, _, all) => wait === all.find(({ place }) => place === wait.place))
    .slice(0, maxLines);
}

function siteOfWait({ place, reason, sinceMs, locks }: GoroutineWait, atMs: number): Site {
  const held = locks
    .filter((lock) => lock !== place)
    .map((lock) => `, holding the lock of ${lock}`)
    .join("");
  const wait = `blocked for ${((atMs - sinceMs) / 1000).toFixed(1)} s in ${reason}${held}`;
  const source = codeAt(place);
  return { role: "waits", place, wait, ...(source && { source }) };
}
