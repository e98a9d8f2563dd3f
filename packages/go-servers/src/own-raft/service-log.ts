// Follows the commands of an application through the states of its hand-written Raft.
import type { CheckPass } from "@raft-stress/go/raft";
import { type LoggedProposal, type LoggedStep, ServiceLog } from "../service-log.ts";

/** The servers' own indices are `shift` below those of the checks. */
export function serviceLogOf({ history, settled }: CheckPass, shift: number): ServiceLog {
  const log = new ServiceLog();
  /** By server, what it has appended as a leader since its state last settled. */
  const appended = new Map<number, LoggedProposal[]>();
  /** By server, its write of the commit index since its state last settled. */
  const committing = new Map<number, LoggedStep>();
  const lastIndices = new Map<number, number>();
  for (const { event, write, isStart, parts } of history.all) {
    const { server, atMs, stack, commands = [] } = write;
    const step = { server, event, atMs, frame: stack[0] };
    const proposals = (!isStart && appended.get(server)) || [];
    proposals.push(...commands.map((command) => ({ ...step, command, positions: [] })));
    appended.set(server, proposals);
    if (parts.includes("commitIndex")) committing.set(server, { server, event, atMs });
    const state = settled.get(write);
    if (state === undefined) continue;
    appended.delete(server);
    log.roles.push({ ...step, isLeader: state.role === "leader" });
    if (state.log !== undefined) {
      const { baseIndex, from, entries } = state.log;
      // A server cannot have compacted what it never had.
      const hadIndex = state.isFirst ? 0 : (lastIndices.get(server) ?? 0);
      if (baseIndex > hadIndex) log.snapshots.push({ ...step, index: baseIndex - shift });
      lastIndices.set(server, from + entries.length - 1);
      log.store(server, from - shift, entries);
      // Otherwise the update has also changed the log in another way.
      const placed = proposals.length === entries.length ? proposals : [];
      for (const [i, proposal] of placed.entries()) {
        proposal.positions.push({ index: from - shift + i, term: entries[i]!.term });
        log.proposals.push(proposal);
      }
    }
    log.commit(server, state.commitIndex - shift);
    const commit = committing.get(server);
    if (commit) log.commits.push({ ...commit, index: state.commitIndex - shift });
    committing.delete(server);
  }
  return log;
}
