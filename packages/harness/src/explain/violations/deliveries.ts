import type { Failure } from "../../run-types.ts";
import type { Findings } from "../draft.ts";
import type { History } from "../history.ts";
import { whenText } from "../occasion.ts";

interface Delivery {
  /** The event in which the server called env.apply(). */
  readonly event: number;
  readonly index: number;
  readonly isSnapshot: boolean;
}

/** Explains a message that a service received out of order by the calls of env.apply(). */
export function deliveries(its: {
  readonly history: History;
  readonly failure: Failure;
  readonly servers: readonly number[];
}): Partial<Findings> {
  const { history, failure, servers } = its;
  const [server] = servers;
  if (server === undefined) return {};
  const bootEvent = history.bootOf(server, failure.event);
  const read = (kind: "deliver" | "apply"): Delivery[] =>
    history.entries.flatMap(({ server: by, event, detail }) =>
      by === server && event >= bootEvent && event <= failure.event && detail?.kind === kind
        ? [{ event, index: detail.index, isSnapshot: detail.isSnapshot }]
        : [],
    );
  const calls = read("deliver");
  // Each message is applied in the order of the calls. The last one may have no entry.
  const applied = read("apply");
  const isRecorded = applied.at(-1)?.event === failure.event;
  const at = applied.length - (isRecorded ? 1 : 0);
  const [before, call] = [calls[at - 1], calls[at]];
  if (call === undefined) return {};
  const when = whenText(history, server, call.event);
  const first = before === undefined ? "first" : `after ${nameOf(before)}`;
  return {
    circumstances: [
      `S${server} passed ${nameOf(call)} to env.apply() ${first}${when}`,
      ...missingSnapshot(history, server, before, call),
    ],
  };
}

/** The server installed a snapshot between two calls of env.apply(), but passed it to neither. */
function missingSnapshot(
  history: History,
  server: number,
  before: Delivery | undefined,
  call: Delivery,
): readonly string[] {
  const state = history.stateAfter(server, call.event);
  const snapshotIndex = (state?.firstIndex ?? 1) - 1;
  if (call.isSnapshot || snapshotIndex <= (before?.index ?? 0)) return [];
  return [`It has a snapshot up to index ${snapshotIndex}, but did not pass it to env.apply()`];
}

function nameOf({ index, isSnapshot }: Delivery): string {
  return isSnapshot ? `the snapshot up to index ${index}` : `index ${index}`;
}
