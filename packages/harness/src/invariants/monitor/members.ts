import type { Members, RaftView } from "@raft-stress/raft/api";
import { copyOfMembers } from "../../sim/trace.ts";
import { membersText, type UsedMembers } from "../facts/members.ts";
import type { ServerRecord } from "../facts/server-record.ts";
import { evidence } from "../violation.ts";
import type { Checks } from "./checks.ts";

/** A server at the end of its latest event. `led`: the term that it led, if any. */
type Former = Pick<ServerRecord, "boots" | "commitIndex" | "lastIndex" | "lastTerm"> & {
  readonly led: number | undefined;
  readonly used: UsedMembers;
};

/** Checks the members of the cluster, in tests that change them. */
export class MemberMonitor {
  private readonly checks: Checks;
  private readonly former: Former[] = [];

  constructor(checks: Checks) {
    this.checks = checks;
  }

  /** An event of the server is over. `record` is up to date with `view`. */
  check(record: ServerRecord, { members }: RaftView): void {
    if (members === undefined) return;
    const { server, boots, role, currentTerm, commitIndex, lastIndex, lastTerm } = record;
    const { logMembers, memberChanges, voterMajority } = this.checks;
    const former = this.former[server]?.boots === boots ? this.former[server] : undefined;
    const used = this.usedBy(record, members, former);
    const [isLeader, wasLeader] = [role === "leader", former?.led === currentTerm];
    const led = isLeader ? currentTerm : undefined;
    this.former[server] = { boots, commitIndex, lastIndex, lastTerm, led, used };
    logMembers.used(record, used);
    if (former === undefined) return;
    if (isLeader && used.text !== former.used.text && used.index > 0)
      memberChanges.changed(record, former.used, used, former.lastIndex);
    if (isLeader && !wasLeader)
      voterMajority.elected(record, this.votesFor(server, currentTerm), [former.used, used]);
    // A leader that is no longer a member steps down when it commits the change.
    if ((isLeader || wasLeader) && commitIndex > former.commitIndex)
      voterMajority.committed(record, [former.used, used]);
  }

  private usedBy(record: ServerRecord, members: Members, former: Former | undefined): UsedMembers {
    const [{ server }, text] = [record, membersText(members)];
    // By Log Matching, the log was only extended if it still has its former last entry.
    const isExtended = former !== undefined && record.termAt(former.lastIndex) === former.lastTerm;
    // After a truncation, an earlier entry may have the same members.
    if (former?.used.text === text) return isExtended ? former.used : { ...former.used, index: 0 };
    const index = isExtended ? former.lastIndex + 1 : 0;
    const seen = evidence(this.checks.now, server, `S${server} began to use the members ${text}`);
    return { members: copyOfMembers(members), text, previous: former?.used.members, index, seen };
  }

  /** The servers that voted for the leader, by their messages or by inspect(). */
  private votesFor(leader: number, term: number): number[] {
    const { records, oneVote } = this.checks;
    const hasVoted = ({ server, shownVote: shown }: ServerRecord) =>
      oneVote.of(server, term) === leader || (shown?.term === term && shown.candidate === leader);
    return [...records.keys()].filter((server) => server === leader || hasVoted(records[server]!));
  }
}
