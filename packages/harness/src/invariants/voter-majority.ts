import { type Servers, serverNames } from "../sim/sim-event.ts";
import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import { hasMajority, isQuorum, membersText, setText, type UsedMembers } from "./facts/members.ts";
import type { ServerRecord } from "./facts/server-record.ts";

/** The members that a leader used before and after an event. Within it, it may have used either. */
type UsedInEvent = readonly [before: UsedMembers, after: UsedMembers];

/** An election and a commit need a majority of each set of voters. */
export class VoterMajority extends Check {
  readonly invariant = invariants.voterMajority;

  /** `votes`: the servers that granted their vote to the new leader, with itself. */
  elected({ server, currentTerm }: ServerRecord, votes: Servers, used: UsedInEvent): void {
    this.compare(server, `leads term ${currentTerm} with the votes of`, votes, used);
  }

  /** The leader raised its commitIndex. */
  committed(leader: ServerRecord, used: UsedInEvent): void {
    const { server, currentTerm, commitIndex: index } = leader;
    const term = leader.termAt(index);
    // A leader may learn from a follower what an earlier leader has committed.
    if (term === undefined || index <= this.facts.committed.lastCommittedBefore(currentTerm))
      return;
    const holders = this.facts.records
      .filter((record) => record.holds(index, term) || record.holdsOnDisk(index, term))
      .map((record) => record.server);
    const what = `committed entry ${index} in term ${currentTerm} with the copies of`;
    this.compare(server, what, holders, used);
  }

  private compare(leader: number, what: string, counted: Servers, used: UsedInEvent): void {
    this.checked++;
    if (used.some(({ members }) => isQuorum(members, counted))) return;
    const isMinority = (voters: Servers) => !hasMajority(voters, counted);
    const joint = used.find(({ members }) => !members.voterSets.every(isMinority));
    const { members, previous, seen } = joint ?? used[1];
    const voters = members.voterSets.find(isMinority)!;
    const decision = `S${leader} ${what} ${serverNames(counted)}`;
    let sentence = `${decision}, no majority of the voters ${setText(voters)}`;
    const others = counted.filter((server) => !voters.includes(server));
    if (joint !== undefined) sentence += ": a joint configuration needs a majority of each set";
    else if (2 * counted.length > voters.length) sentence += nonVoters(others, members.learners);
    if (previous !== undefined && isQuorum(previous, counted))
      sentence += `; they are a majority of the earlier members ${membersText(previous)}`;
    this.violated(leader, sentence, [seen, this.now(leader, decision)]);
  }
}

function nonVoters(servers: Servers, learners: Servers): string {
  if (servers.length > 1)
    return `: ${serverNames(servers)}, which are not among them, do not count`;
  const what = learners.includes(servers[0]!) ? "a learner" : "not a voter";
  return `: S${servers[0]}, which is ${what}, does not count`;
}
