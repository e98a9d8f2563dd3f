import { sends } from "../action.ts";
import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import type { PaperCall } from "./facts/figure2.ts";
import type { ServerRecord } from "./facts/server-record.ts";

/**
 * A leader must send only entries of its own log.
 *
 * Compares the last entry of each AppendEntries with the leader's log at the end of the event. If
 * an earlier entry differs, Log Matching is violated.
 */
export class SentEntries extends Check {
  readonly invariant = invariants.sentEntries;

  /** The event is over in which `leader` sent `call`, and it still leads the request's term. */
  compare(leader: ServerRecord, call: PaperCall): void {
    this.checked++;
    const last = call.index + call.count;
    if (leader.holds(last, call.lastTerm)) return;
    const { server } = leader;
    const has = leader.textAt(last);
    const what = `sent entry ${last} of term ${call.lastTerm} in AppendEntries`;
    this.violated(
      server,
      `S${server}, leader of term ${call.term}, ${what}, but ${has}`,
      [this.now(server, `S${server} ${what}; ${has}`, sends("AppendEntries"))],
      { compares: "messages with inspect()", index: last },
    );
  }

  /** `call` has entries, and a prevLogIndex below that of an empty log. */
  belowLog({ from, term, count }: PaperCall, index: number): void {
    this.checked++;
    const entries = count === 1 ? "1 entry" : `${count} entries`;
    const what = `sent AppendEntries with prevLogIndex ${index} and ${entries}`;
    this.violated(
      from,
      `S${from}, leader of term ${term}, ${what}, but the lowest prevLogIndex is 0`,
      [this.now(from, `S${from} ${what}`, sends("AppendEntries"))],
    );
  }
}
