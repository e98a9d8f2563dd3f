import { rpcKinds } from "@raft-stress/checks/invariants";
import type { Ballot, Gap, SentCall, VoteReplies } from "@raft-stress/go/raft";

const keyOf = ({ voter, term, candidate }: Ballot) => `${voter} ${term} ${candidate}`;

/** Collects the votes that the replies of a lab's servers have granted. */
export class GrantedVotes {
  readonly #keys = new Set<string>();

  answered({ kind, from, to, request, isGranted }: SentCall): void {
    if (kind === rpcKinds.requestVote && isGranted)
      this.#keys.add(keyOf({ voter: to, term: request.term, candidate: from }));
  }

  /** Returns undefined if votes may have been granted in messages that could not be read. */
  replies(gaps: readonly Gap[]): VoteReplies | undefined {
    const hasUnreadVotes = gaps.some(({ inputs }) => inputs.includes("votes"));
    if (hasUnreadVotes || this.#keys.size === 0) return undefined;
    return { haveGranted: (ballot) => this.#keys.has(keyOf(ballot)) };
  }
}
