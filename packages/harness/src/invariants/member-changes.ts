import { handles } from "../action.ts";
import type { Servers } from "../sim/sim-event.ts";
import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import { setText, type UsedMembers } from "./facts/members.ts";
import type { ServerRecord } from "./facts/server-record.ts";

/** A leader must not change the members while another change may be in force. */
export class MemberChanges extends Check {
  readonly invariant = invariants.memberChanges;

  /** The leader appended an entry with `later`. */
  changed(leader: ServerRecord, old: UsedMembers, later: UsedMembers): void {
    this.checked++;
    const { server, currentTerm, commitIndex } = leader;
    const what = `S${server} changed the configuration from ${old.text} to ${later.text}`;
    const violated = (how: string, ...why: string[]) =>
      this.violated(
        server,
        [`${what} ${how}`, ...why],
        [old.seen, this.now(server, what, handles("log"))],
      );
    if (commitIndex < old.index)
      violated(
        "before the previous change was committed",
        `that change is at index ${old.index}, and its commitIndex is ${commitIndex}`,
      );
    // The other rules hold without joint consensus. Of several new entries, one may have used it.
    const [from, to, ...joint] = [...old.members.voterSets, ...later.members.voterSets];
    if (joint.length > 0 || leader.lastIndex > old.lastIndex + 1) return;
    if (setText(from!) === setText(to!)) return;
    if (!overlap(from!, to!))
      violated("in one step", "a majority of each can decide without the other");
    const own = `an entry of its own term ${currentTerm}`;
    if ((leader.termAt(Math.min(commitIndex, old.lastIndex)) ?? currentTerm) !== currentTerm)
      violated(
        "too early",
        `it had not committed ${own}`,
        "another leader's change may be in force",
      );
  }
}

/** Reports whether each majority of `a` has a server in each majority of `b`. */
function overlap(a: Servers, b: Servers): boolean {
  const common = a.filter((server) => b.includes(server)).length;
  // Of a smallest majority, as many as possible are servers that the other set lacks.
  const commonOf = ({ length }: Servers) => Math.max(0, (length >> 1) + 1 - (length - common));
  return commonOf(a) + commonOf(b) > common;
}
