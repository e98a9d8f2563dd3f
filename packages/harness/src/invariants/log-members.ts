import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import { setText, type UsedMembers } from "./facts/members.ts";
import type { ServerRecord } from "./facts/server-record.ts";

/** By Log Matching, a server has the log that the leader had when it appended its last entry. */
export class LogMembers extends Check {
  readonly invariant = invariants.logMembers;
  /** The members that this leader used then, by the entry. */
  private readonly known = new Map<string, UsedMembers>();

  /** `since`: the log had these members from this index on. `how`: the end of a sentence. */
  used(record: ServerRecord, used: UsedMembers, since: number, how: string): void {
    const { server, lastIndex, lastTerm, role, currentTerm } = record;
    const name = (index: number) => `entry ${index} of term ${lastTerm}`;
    if (lastIndex === 0 ? used.text !== "[]" : role === "leader" && currentTerm === lastTerm)
      for (let index = since; index <= lastIndex; index++)
        if (!this.known.has(name(index))) this.known.set(name(index), used);
    const entry = name(lastIndex);
    const known = this.known.get(entry) ?? used;
    if (known !== used) this.checked++;
    // A server that is added later does not know the first voters.
    const isAdded = used.text === "[]" && known.text === setText(this.facts.initialVoters!);
    if (known.text === used.text || isAdded) return;
    const other = known.seen.server === server ? "it had" : `S${known.seen.server}`;
    const uses =
      `S${server} uses the configuration ${used.text} with a ` + `log that ends with ${entry}`;
    const sentence = [uses, `with the same log, ${other} used ${known.text}${how}`];
    this.violated(server, sentence, [known.seen, this.now(server, uses)]);
  }
}
