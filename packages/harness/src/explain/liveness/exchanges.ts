import type { Stalled } from "../../failure/explanation.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { StateDetail } from "../../sim/trace.ts";
import { receipt } from "../activity.ts";
import { fieldOf, numberOf, type TracedCall } from "../packets.ts";
import type { LeaderTerm, Stall } from "./stall.ts";

/** What a leader sent to one follower since the last fault. */
export interface Exchange {
  readonly leader: number;
  readonly follower: number;
  /** The final states of the leader and the follower; undefined without inspect(). */
  readonly leaderState: StateDetail | undefined;
  readonly followerState: StateDetail | undefined;
  /** AppendEntries of the leader's term, oldest first. */
  readonly appends: readonly TracedCall[];
  /** The AppendEntries that the follower rejected. */
  readonly refusals: readonly TracedCall[];
  /** All InstallSnapshot calls to the follower, oldest first. */
  readonly snapshots: readonly TracedCall[];
}

export function nextIndexOf({ leader, follower }: Exchange): Stalled {
  return { server: leader, part: "nextIndex", peer: follower };
}

/** Returns the last replies to AppendEntries and InstallSnapshot, from which nextIndex comes. */
export function lastReplies({ appends, snapshots }: Exchange, { history }: Stall) {
  return [appends, snapshots].flatMap((calls) =>
    receipt(history, calls.findLast(({ reply }) => reply)?.reply),
  );
}

export function exchangesOf(
  { server: leader, term }: LeaderTerm,
  { available, calls, startMs, states }: Stall,
): Exchange[] {
  return available
    .filter((server) => server !== leader)
    .map((follower) => {
      const sent = calls.filter(({ from, to }) => from === leader && to === follower);
      const appends = sent.filter(
        (call) =>
          call.kind === rpcKinds.appendEntries &&
          numberOf(call.sent, "term") === term &&
          call.sent.atMs >= startMs,
      );
      return {
        leader,
        follower,
        leaderState: states[leader],
        followerState: states[follower],
        appends,
        refusals: appends.filter(({ answer }) => fieldOf(answer, "success") === false),
        snapshots: sent.filter(({ kind }) => kind === rpcKinds.installSnapshot),
      };
    });
}
