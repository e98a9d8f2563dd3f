import type { Members } from "./api.ts";
import { isVoter } from "./group.ts";
import type { RaftState } from "./state.ts";

/**
 * §6, by joint consensus: decisions need a majority of the old and one of the new voters until the
 * new ones can decide alone. The dissertation also describes changes of a single server at a time.
 * They need one entry less, but more rules: how far two configurations may differ, and that the
 * leader has committed an entry of its own term.
 */

/**
 * Whether the server starts elections. A server that is no longer a voter may still be needed to
 * elect a leader until the entry that removes it is committed.
 */
export function mayCampaign({ log, me, commitIndex }: RaftState): boolean {
  return log.configurationsFrom(commitIndex).some(({ members }) => isVoter(members, me));
}

/**
 * The leader appends the joint configuration of the old and the new voters. Returns false if an
 * earlier change is not complete.
 */
export function changeMembers(
  state: RaftState,
  voters: readonly number[],
  learners: readonly number[],
): boolean {
  const { servers } = state.config;
  const isServer = (member: number) => Number.isInteger(member) && member >= 0 && member < servers;
  if (voters.length === 0 || ![...voters, ...learners].every(isServer))
    throw new RangeError(
      `the members must be servers from 0 to ${servers - 1}, at least one of them a voter; got ` +
        `voters [${voters}], learners [${learners}]`,
    );
  const { members, index } = state.log.configuration;
  if (state.role !== "leader" || members.voterSets.length > 1 || index > state.commitIndex)
    return false;
  const [old] = members.voterSets;
  const hasSameVoters = voters.length === old!.length && voters.every((one) => old!.includes(one));
  appendMembers(state, { voterSets: hasSameVoters ? [old!] : [old!, [...voters]], learners });
  return true;
}

/**
 * Appends an entry with the members from it on. If they do not change, it is a no-op (§8): an entry
 * of the leader's own term, with which those of earlier terms are committed.
 */
export function appendMembers(state: RaftState, members: Members): void {
  state.log.append({ term: state.currentTerm, command: undefined, members });
  state.useMembers();
  state.unsaved = true;
  state.trace("INFO", `appends members ${JSON.stringify(members)}`);
}

/** The leader committed the latest configuration: it leaves a joint one, or steps down. */
export function membersCommitted(state: RaftState): void {
  const { voterSets, learners } = state.log.configuration.members;
  if (voterSets.length > 1) appendMembers(state, { voterSets: [voterSets.at(-1)!], learners });
  else if (!voterSets[0]!.includes(state.me)) state.role = "follower";
}
