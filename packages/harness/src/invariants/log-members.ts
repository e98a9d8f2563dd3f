import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import { setText, type UsedMembers } from "./facts/members.ts";
import type { ServerRecord } from "./facts/server-record.ts";

/** The members that the leader of a term used while its log ended between two of its entries. */
interface Span {
  readonly from: number;
  to: number;
  readonly used: UsedMembers;
}

/**
 * Servers with the same log must use the same members. By Log Matching, a log that ends with an
 * entry of a term is the one that the leader of that term had when it appended the entry.
 */
export class LogMembers extends Check {
  readonly invariant = invariants.logMembers;
  /** By term. */
  private readonly leaders = new Map<number, Span[]>();

  used(record: ServerRecord, used: UsedMembers): void {
    const { server, lastIndex, lastTerm, role, currentTerm } = record;
    const spans = this.leaders.get(lastTerm) ?? [];
    const latest = spans.at(-1);
    const isOwn = role === "leader" && currentTerm === lastTerm && lastIndex > (latest?.to ?? 0);
    const isFounder = lastIndex === 0 && latest === undefined && used.text !== "[]";
    if (isOwn || isFounder) {
      this.leaders.set(lastTerm, spans);
      if (latest?.used.text === used.text) latest.to = lastIndex;
      else spans.push({ from: lastIndex, to: lastIndex, used });
      return;
    }
    const known = spans.find(({ from, to }) => from <= lastIndex && lastIndex <= to)?.used;
    if (known === undefined) return;
    this.checked++;
    // A server that is added later does not know the first voters.
    if (known.text === (used.text === "[]" ? setText(this.facts.initialVoters!) : used.text))
      return;
    const log = `with a log that ends with entry ${lastIndex} of term ${lastTerm}`;
    const other = known.seen.server === server ? "it had" : `S${known.seen.server}`;
    const uses = `S${server} uses the members ${used.text} ${log}`;
    const sentence = `${uses}; with the same log, ${other} used ${known.text}`;
    this.violated(server, sentence, [known.seen, this.now(server, uses)]);
  }
}
