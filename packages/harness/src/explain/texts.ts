import type { Members } from "@raft-stress/raft/api";
import { setText, votersOf } from "../invariants/facts/members.ts";
import type { TraceEntry } from "../sim/trace.ts";

interface Cluster {
  readonly servers: number;
}

/** `4.2 s`, `40 ms`. */
export function duration(ms: number): string {
  return ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms)} ms`;
}

/** The time of an event: `4.207 s`. */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}

/** `once`, `twice`, `98 times`. */
export function times(count: number): string {
  return count === 1 ? "once" : count === 2 ? "twice" : `${count} times`;
}

/** `no entries`, `entries only up to index 7`. */
export function entriesOnlyUpTo(index: number): string {
  return index === 0 ? "no entries" : `entries only up to index ${index}`;
}

/** `term 3`, `7 terms, last in term 11`. */
export function termList(terms: readonly number[]): string {
  const last = `term ${Math.max(...terms)}`;
  return terms.length === 1 ? last : `${terms.length} terms, last in ${last}`;
}

/** `ends at index 7 of term 3`, `is empty`. */
export function logEnd(index: number, term: number): string {
  return index === 0 ? "is empty" : `ends at index ${index} of term ${term}`;
}

/** Makes a step or a suspect. `text` is the predicate of a sentence about the entry's server. */
export function stepAt({ event, atMs, server }: TraceEntry, text: string) {
  return { event, atMs, server, text: `S${server} ${text}` };
}

/** Names the voters: `5 servers`, `3 voters [S0 S1 S2]`. */
export function votersText({ servers }: Cluster, { voterSets }: Members): string {
  return voterSets
    .map((voters) =>
      voters.length === servers
        ? `${servers} servers`
        : `${voters.length} voters ${setText(voters)}`,
    )
    .join(" and ");
}

/** Counts servers among the voters: `2 of 5 servers`, `2 of the 3 voters [S0 S1 S2]`. */
export function countText(
  cluster: Cluster,
  { voterSets }: Members,
  servers: readonly number[],
): string {
  return voterSets
    .map((voters) => {
      const count = voters.filter((voter) => servers.includes(voter)).length;
      if (voters.length === cluster.servers) return `${count} of ${voters.length} servers`;
      const names = setText(voters);
      if (count === 0) return `none of the voters ${names}`;
      if (voters.length === 1) return `the only voter ${names}`;
      const share = count === voters.length ? "all" : `${count} of the`;
      return `${share} ${voters.length} voters ${names}`;
    })
    .join(" and ");
}

/** `a majority is 2`; while two sets of voters decide, `a majority of each is needed`. */
export function majorityText(members: Members): string {
  return members.voterSets.length === 1
    ? `a majority is ${Math.floor(votersOf(members).length / 2) + 1}`
    : "a majority of each is needed";
}
