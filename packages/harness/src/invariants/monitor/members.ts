import type { Members } from "@raft-stress/raft/api";
import { copyOfMembers } from "../../sim/trace.ts";
import { membersText, type UsedMembers } from "../facts/members.ts";
import type { ServerRecord } from "../facts/server-record.ts";
import { evidence } from "../violation.ts";
import type { Checks } from "./checks.ts";

/** An event of a server is over, in a test that changes the members. `record` is up to date. */
export function checkMembers(checks: Checks, record: ServerRecord, members: Members): void {
  const { server, role, currentTerm, commitIndex, lastIndex, lastTerm } = record;
  const former = record.used;
  const [text, led] = [membersText(members), role === "leader" ? currentTerm : undefined];
  // By Log Matching, the log was only extended if it still has its former last entry.
  const isExtended = former !== undefined && record.termAt(former.lastIndex) === former.lastTerm;
  const isSame = former?.text === text;
  const began = `S${server} switched to the configuration ${text}`;
  const seen = isSame ? former.seen : evidence(checks.now, server, began);
  // After a truncation, an earlier entry may have the same members.
  const index = !isExtended ? 0 : isSame ? former.index : former.lastIndex + 1;
  const previous = isSame ? former.previous : former?.members;
  const state = { led, commitIndex, lastIndex, lastTerm };
  record.used = { ...state, members: copyOfMembers(members), text, previous, index, seen };
  const since = isSame && isExtended ? former.lastIndex + 1 : lastIndex;
  checks.logMembers.used(record, record.used, since, former ? how(record, former, isSame) : "");
  if (former === undefined) return;
  const used = [former, record.used] as const;
  if (led && !isSame && isExtended) checks.memberChanges.changed(record, ...used);
  if (led && former.led !== led) checks.voterMajority.elected(record, checks.oneVote, used);
  // A leader that is no longer a member steps down when it commits the change.
  if ((led || former.led === currentTerm) && commitIndex > former.commitIndex)
    checks.voterMajority.committed(record, used);
}

/** Members must change with the log, not with commitIndex (§6). */
function how(record: ServerRecord, former: UsedMembers, isSame: boolean): string {
  const { commitIndex, baseIndex, lastIndex } = record;
  const isCut = baseIndex < former.lastIndex && !record.holds(former.lastIndex, former.lastTerm);
  if (isCut) return isSame ? ": it kept that configuration when it truncated its log" : "";
  if (isSame || lastIndex > former.lastIndex || commitIndex <= former.commitIndex) return "";
  return (
    `: the configuration changed when it committed index ${commitIndex}, not when it appended ` +
    "the entry"
  );
}
