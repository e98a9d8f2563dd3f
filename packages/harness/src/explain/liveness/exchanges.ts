import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { StateDetail } from "../../sim/trace.ts";
import type { Doubt } from "../draft.ts";
import type { Stalled } from "../explanation.ts";
import { fieldOf, numberOf, type TracedCall } from "../packets.ts";
import { logEnd } from "../texts.ts";
import type { Leadership, Standstill } from "./standstill.ts";

/** What a leader sent to one follower since the last fault. */
export interface Exchange {
  readonly leader: number;
  readonly follower: number;
  /** The states of both at the end; undefined without inspect(). */
  readonly own: StateDetail | undefined;
  readonly other: StateDetail | undefined;
  /** AppendEntries of the leader's term, oldest first. */
  readonly appends: readonly TracedCall[];
  /** Those that the follower answered with `success` false. */
  readonly refusals: readonly TracedCall[];
  /** All its InstallSnapshot calls, oldest first. */
  readonly snapshots: readonly TracedCall[];
}

export function nextIndexOf({ leader, follower }: Exchange): Stalled {
  return { server: leader, part: "nextIndex", peer: follower };
}

/** The last reply of a follower should have moved nextIndex, unless matchIndex holds that back. */
export function doubtsAbout({ leader: server, follower, appends, snapshots }: Exchange) {
  const event = [...appends, ...snapshots].reduce(
    (last, { reply }) => Math.max(last, reply?.event ?? 0),
    0,
  );
  const doubts: readonly Doubt[] = [
    { server, value: "matchIndex", peer: follower, event, isChecked: true },
    { server, value: "nextIndex", peer: follower, event, isDue: true },
  ];
  return event === 0 ? [] : doubts;
}

export function exchangesOf(
  { server: leader, term }: Leadership,
  { available, calls, startMs, states }: Standstill,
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
        own: states[leader],
        other: states[follower],
        appends,
        refusals: appends.filter(({ answer }) => fieldOf(answer, "success") === false),
        snapshots: sent.filter(({ kind }) => kind === rpcKinds.installSnapshot),
      };
    });
}

/** Describes the state of each available server at the end. */
export function stateFacts(standstill: Standstill): string[] {
  return standstill.available.flatMap((server) => {
    const state = standstill.states[server];
    return state === undefined
      ? []
      : [
          `S${server}: ${state.role} in term ${state.currentTerm}, its log ` +
            `${logEnd(state.lastIndex, state.lastTerm)}, commitIndex ${state.commitIndex}`,
        ];
  });
}
