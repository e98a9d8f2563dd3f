import { isVoter } from "./group.ts";
import { appendMembers } from "./membership.ts";
import type { RaftState, Read, Transfer } from "./state.ts";

/** Linearizable reads (§8) and the transfer of leadership (§3.10 of the dissertation). */

/**
 * §8: before a read, the leader exchanges heartbeats with a majority, since it may have been
 * deposed.
 */
export function beginRead(state: RaftState, resolve: Read["resolve"], now: number): void {
  const { log, currentTerm, commitIndex, sequence } = state;
  // A new leader has all committed entries, but does not know which they are. So the read waits for
  // its whole log, which is committed with an entry of its own term.
  const knowsCommitted = log.termAt(commitIndex) === currentTerm;
  if (state.role === "leader" && log.lastIndex > commitIndex && log.lastTerm !== currentTerm)
    appendMembers(state, log.configuration.members);
  const index = knowsCommitted ? commitIndex : log.lastIndex;
  state.reads.push({ resolve, index: log.serviceIndex(index), term: currentTerm, sequence });
  for (const peer of state.group.peers) peer.nextHeartbeatMs = now;
}

/** Removes the reads that are decided. `index`: undefined if this server no longer leads. */
export function takeReads({ reads, role, currentTerm, group }: RaftState): Read[] {
  const decided: Read[] = [];
  for (const read of reads.splice(0)) {
    const leads = role === "leader" && read.term === currentTerm;
    // A majority has replied to requests that were sent after the read began.
    const isConfirmed = group.hasMajority((peer) => peer.repliedSequence >= read.sequence);
    if (leads && !isConfirmed) reads.push(read);
    else decided.push(leads ? read : { ...read, index: undefined });
  }
  return decided;
}

/** The leader accepts no commands until the transfer is over, so that the successor catches up. */
export function beginTransfer(state: RaftState, to: number, now: number): void {
  if (state.role !== "leader" || to === state.me || !isVoter(state.members, to)) return;
  const deadlineMs = now + state.options.electionTimeoutMinMs;
  state.transfer = { to, deadlineMs, isSent: false };
  continueTransfer(state, state.transfer, now);
}

export function continueTransfer(state: RaftState, transfer: Transfer, now: number): void {
  if (now >= transfer.deadlineMs) {
    state.transfer = undefined;
    return;
  }
  if (transfer.isSent || state.peer(transfer.to).matchIndex < state.log.lastIndex) return;
  transfer.isSent = true;
  state.send("TimeoutNow", transfer.to, { term: state.currentTerm, leaderId: state.me });
}
