// What the steps of labs and those of real servers have in common.

/** What a lab's Raft must have for a step or a test. */
export type Ability = "commands" | "crashes" | "snapshots";

/** A verb and its values, such as `["cut", "0", "12"]`. */
export type Step = readonly [verb: string, ...values: string[]];

/**
 * A set of servers is `all`, or their digits and roles. Groups are sets with slashes between them.
 * A name is that of a user's action. A number has its least and most.
 */
type ValueKind = "servers" | "groups" | "name" | readonly [least: number, most: number];

export interface Meaning {
  readonly values: readonly ValueKind[];
  /** Gets sets as words, and numbers. */
  words(...values: string[]): string;
  readonly needs?: Ability;
  /** The method of RaftStressCluster that it calls. */
  readonly method?: string;
  /** Continues "the course's tests never ...". */
  readonly never?: string;
}

export interface Language {
  readonly meanings: Readonly<Record<string, Meaning>>;
  /** The words for the letters that stand for servers. */
  readonly roles: Readonly<Record<string, string>>;
  /** The words for what follows the last step. */
  readonly end: string;
}
