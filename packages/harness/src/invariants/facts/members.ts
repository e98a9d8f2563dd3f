import type { Members } from "@raft-stress/raft/api";
import type { Evidence } from "../../failure.ts";

/** The members that a server used at the end of an event, and its state then. */
export interface UsedMembers extends Record<"commitIndex" | "lastIndex" | "lastTerm", number> {
  /** The term that it led, if any. */
  readonly led: number | undefined;
  readonly members: Members;
  readonly text: string;
  /** The members that it used before. */
  readonly previous: Members | undefined;
  /** The lowest index that their entry can have; 0 if it is unknown. */
  readonly index: number;
  /** When the server was first seen to use them. */
  readonly seen: Evidence;
}

/** Returns the members in one order: `[S0 S1]`; `[S0 S1] and [S1 S2], learners [S3]`. */
export function membersText({ voterSets, learners }: Members): string {
  const sets = voterSets.map(setText).join(" and ");
  return learners.length === 0 ? sets : `${sets}, learners ${setText(learners)}`;
}

export function setText(servers: readonly number[]): string {
  const names = servers.toSorted((a, b) => a - b).map((server) => `S${server}`);
  return `[${names.join(" ")}]`;
}

export function hasMajority(voters: readonly number[], servers: readonly number[]): boolean {
  return 2 * voters.filter((voter) => servers.includes(voter)).length > voters.length;
}

/** All servers that vote, in one set or in both sets of a joint configuration. */
export function votersOf({ voterSets }: Members): readonly number[] {
  return [...new Set(voterSets.flat())];
}

/** Reports whether the servers can decide: they need a majority of each set of voters. */
export function isQuorum({ voterSets }: Members, servers: readonly number[]): boolean {
  return voterSets.every((voters) => hasMajority(voters, servers));
}
