import { type StatePart, sets } from "../action.ts";
import { type Servers, serverNames } from "../sim/sim-event.ts";
import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import { hasMajority, isQuorum, membersText, setText, type UsedMembers } from "./facts/members.ts";
import type { ServerRecord } from "./facts/server-record.ts";
import type { OneVote } from "./one-vote.ts";

/** The members that a leader used before and after an event. Within it, it may have used either. */
type UsedInEvent = readonly [before: UsedMembers, after: UsedMembers];
type Predicate = (record: ServerRecord) => boolean;

/** An election and a commit need a majority of each set of voters. */
export class VoterMajority extends Check {
  readonly invariant = invariants.voterMajority;

  /** Counts the votes for a new leader, by their messages or by inspect(). */
  elected({ server, currentTerm: term }: ServerRecord, sent: OneVote, used: UsedInEvent): void {
    const hasVoted = ({ server: voter, shownVote: shown }: ServerRecord) =>
      voter === server ||
      sent.of(voter, term) === server ||
      (shown?.term === term && shown.candidate === server);
    this.compare(server, `leads term ${term} with the votes of`, hasVoted, used, "role");
  }

  /** The leader raised its commitIndex. */
  committed(leader: ServerRecord, used: UsedInEvent): void {
    const { server, currentTerm, commitIndex: index } = leader;
    const term = leader.termAt(index);
    // A leader may learn from a follower what an earlier leader has committed.
    if (term === undefined || index <= this.facts.committed.lastCommittedBefore(currentTerm))
      return;
    const holds = (other: ServerRecord) =>
      other.holds(index, term) || other.holdsOnDisk(index, term);
    const what = `committed entry ${index} in term ${currentTerm} after replicating it to`;
    this.compare(server, what, holds, used, "commitIndex");
  }

  private compare(
    leader: number,
    what: string,
    counts: Predicate,
    used: UsedInEvent,
    part: StatePart,
  ): void {
    const counted = this.facts.records.filter(counts).map(({ server }) => server);
    this.checked++;
    if (used.some(({ members }) => isQuorum(members, counted))) return;
    const isMinority = (voters: Servers) => !hasMajority(voters, counted);
    const joint = used.find(({ members }) => !members.voterSets.every(isMinority));
    const { members, previous, seen } = joint ?? used[1];
    const voters = members.voterSets.find(isMinority)!;
    const decision = `S${leader} ${what} ${serverNames(counted)}`;
    const sentence = [`${decision}, which is not a majority of the voters ${setText(voters)}`];
    const others = counted.filter((server) => !voters.includes(server));
    if (joint !== undefined) sentence.push("a joint configuration needs a majority of each set");
    else if (2 * counted.length > voters.length) sentence.push(nonVoters(others, members.learners));
    if (previous !== undefined && isQuorum(previous, counted))
      sentence.push(`they are a majority of the previous configuration ${membersText(previous)}`);
    this.violated(leader, sentence, [seen, this.now(leader, decision, sets(part))]);
  }
}

function nonVoters(servers: Servers, learners: Servers): string {
  if (servers.length > 1) return `${serverNames(servers)}, which are not among them, do not count`;
  const what = learners.includes(servers[0]!) ? "a learner" : "not a voter";
  return `S${servers[0]}, which is ${what}, does not count`;
}
