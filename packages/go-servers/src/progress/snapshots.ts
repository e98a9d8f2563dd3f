// Finds a snapshot that the application has kept from the Raft library of its receiver.
import type { ShownEvent } from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";

export interface UnreceivedSnapshot {
  readonly sent: ShownEvent;
  /** Whether entries were sent to the receiver afterwards. */
  readonly hasLaterEntries: boolean;
}

/** Returns the last snapshot that was sent to a server, unless its library has received it. */
export function unreceivedSnapshot(
  entries: readonly TraceEntry[],
  receiver: number,
): UnreceivedSnapshot | undefined {
  const packets = entries.flatMap((entry) => {
    const { detail } = entry;
    return detail && "method" in detail ? { entry, ...detail } : [];
  });
  const requests = packets.filter(({ kind, peer }) => kind === "request" && peer === receiver);
  const last = requests.findLast(({ method }) => method === "InstallSnapshot");
  if (last === undefined) return undefined;
  if (packets.some(({ kind, call }) => kind === "arrival" && call === last.call)) return undefined;
  const { event, atMs, server } = last.entry;
  const snapshot = `a snapshot up to entry ${last.fields.lastIncludedIndex}`;
  const to = `S${receiver}`;
  const text = `S${server} sent ${to} ${snapshot}, which never reached the Raft of ${to}`;
  const hasLaterEntries = requests.some(
    ({ method, entry }) => method === "AppendEntries" && entry.event > event,
  );
  return { sent: { event, atMs, server, text }, hasLaterEntries };
}
