/**
 * What the followers of a leader have acknowledged in one term, as their replies show it. Checks
 * and explanations that cannot inspect matchIndex count replicas with it (§5.3).
 */
export class Acknowledgements {
  readonly term: number;
  readonly #servers: number;
  /** By follower: its log matches that of the leader up to this index. */
  readonly #matched: number[] = [];

  constructor(servers: number, term: number) {
    this.#servers = servers;
    this.term = term;
  }

  add(follower: number, lastIndex: number): void {
    this.#matched[follower] = Math.max(this.#matched[follower] ?? 0, lastIndex);
  }

  /** Returns the followers that have an entry. */
  holdersOf(index: number): readonly number[] {
    return this.#matched.flatMap((last, follower) => (last >= index ? [follower] : []));
  }

  /** The last index on a majority of the servers, of which the leader is one. */
  get onMajority(): number {
    return this.#onFollowers(this.#servers >> 1);
  }

  get onAll(): number {
    return this.#onFollowers(this.#servers - 1);
  }

  #onFollowers(count: number): number {
    return this.#matched.toSorted((a, b) => b - a)[count - 1] ?? 0;
  }
}
