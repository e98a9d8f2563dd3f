import { type Servers, serverNames } from "../sim/sim-event.ts";
import { invariants } from "./catalogue.ts";
import { Check } from "./check.ts";
import type { UsedMembers } from "./facts/members.ts";
import { hasMajority, isQuorum, membersText, setText } from "./facts/members.ts";
import type { ServerRecord } from "./facts/server-record.ts";

/** The members that a server used before and after an event. */
type UsedInEvent = readonly [before: UsedMembers, after: UsedMembers];

/**
 * An election and a commit need a majority of each set of voters.
 *
 * Compares the servers that granted their vote, or whose log has the entry, with the members that
 * the leader used before or after the event: within an event it may have used either.
 */
export class VoterMajority extends Check {
  readonly invariant = invariants.voterMajority;

  /** `votes`: the servers that granted their vote to the new leader, with itself. */
  elected(leader: ServerRecord, votes: readonly number[], used: UsedInEvent): void {
    const { server, currentTerm } = leader;
    this.compare(server, `leads term ${currentTerm} with the votes of`, votes, used);
  }

  /** The leader raised its commitIndex to `index`. */
  committed(leader: ServerRecord, index: number, used: UsedInEvent): void {
    const { server, currentTerm } = leader;
    const term = leader.termAt(index);
    if (term === undefined) return;
    const holders = this.facts.records
      .filter((record) => record.holds(index, term) || record.holdsOnDisk(index, term))
      .map((record) => record.server);
    const what = `committed entry ${index} in term ${currentTerm} with the copies of`;
    this.compare(server, what, holders, used);
  }

  private compare(
    leader: number,
    what: string,
    counted: readonly number[],
    used: UsedInEvent,
  ): void {
    this.checked++;
    if (used.some(({ members }) => isQuorum(members, counted))) return;
    const isMinority = (voters: readonly number[]) => !hasMajority(voters, counted);
    const joint = used.find(({ members }) => !members.voterSets.every(isMinority));
    const [, after] = used;
    const voters = (joint ?? after).members.voterSets.find(isMinority)!;
    const decision = `S${leader} ${what} ${serverNames(counted)}`;
    const why =
      joint === undefined
        ? nonVoters(after, voters, counted)
        : ": a joint configuration needs a majority of each set";
    const { previous } = joint ?? after;
    const earlier =
      previous !== undefined && isQuorum(previous, counted)
        ? `; they are a majority of the earlier members ${membersText(previous)}`
        : "";
    const sentence = `${decision}, no majority of the voters ${setText(voters)}${why}${earlier}`;
    this.violated(leader, sentence, [(joint ?? after).seen, this.now(leader, decision)]);
  }
}

/** Names the servers without a vote, if there would be a majority with them. */
function nonVoters({ members }: UsedMembers, voters: Servers, counted: Servers): string {
  const others = counted.filter((server) => !voters.includes(server));
  if (2 * counted.length <= voters.length) return "";
  const what = members.learners.includes(others[0]!) ? "a learner" : "not a voter";
  return others.length === 1
    ? `: S${others[0]}, which is ${what}, does not count`
    : `: ${serverNames(others)}, which are not among them, do not count`;
}
