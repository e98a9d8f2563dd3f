import { handles } from "../action.ts";
import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";

/**
 * A leader never overwrites or deletes entries in its log; it only appends new entries.
 *
 * Compares the leader's log before and after each event. A snapshot may replace a prefix of it.
 */
export class LeaderAppendOnly extends Check {
  readonly invariant = invariants.leaderAppendOnly;

  /**
   * The log of `server`, the leader of `term` before and after the event, changed. `change`: what
   * happened to former entries, such as `deleted entry 3`; undefined if they are unchanged.
   */
  logChanged(server: number, term: number, change: string | undefined): void {
    this.checked++;
    if (change === undefined) return;
    const what = `S${server}, leader of term ${term}, ${change}`;
    this.violated(server, what, [this.now(server, what, handles("log"))]);
  }
}
