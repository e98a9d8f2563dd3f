// Follows the commands of an application through the events of its library.
import type { ObservedEntry } from "@raft-stress/go/raft";
import type { EventSequence } from "../event-sequence.ts";
import { type LoggedProposal, type LoggedStep, ServiceLog } from "../service-log.ts";
import type { Library } from "./library.ts";
import type { ReportedEvent } from "./translation.ts";

/** `byNumber` has the library's events. The sequence must be finished. */
export function serviceLogOf(
  byNumber: ReadonlyMap<number, ReportedEvent>,
  sequence: EventSequence,
  { traits }: Library,
): ServiceLog {
  const log = new ServiceLog();
  const byHash = addServiceEvents(log, sequence);
  const seen = new Set<string>();
  const placeProposals = (step: LoggedStep, from: number, entries: readonly ObservedEntry[]) => {
    for (const [offset, { term, hash = 0 }] of entries.entries()) {
      const index = from + offset;
      if (seen.has(`${index} ${term}`)) continue;
      seen.add(`${index} ${term}`);
      const proposal = byHash.get(hash)?.findLast(({ event }) => event < step.event);
      proposal?.positions.push({ index, term });
    }
  };
  for (const [number, { event, report }] of byNumber) {
    const { server } = event;
    const step = { server, event: number, atMs: report.atMs };
    if (event.type === "log") {
      log.store(server, event.from, event.entries);
      placeProposals(step, event.from, event.entries);
    } else if (event.type === "committed") {
      log.commit(server, event.index);
      log.commits.push({ ...step, index: event.index });
    } else if (event.type === "role")
      log.roles.push({ ...step, isLeader: event.role === "leader" });
    else if (event.type === "snapshot" && !traits.doesIo)
      log.snapshots.push({ ...step, index: event.index });
    else if (event.type === "started") {
      const { snapshot, entries } = event.state!;
      const { index } = snapshot;
      log.store(server, index + 1, entries);
      placeProposals(step, index + 1, entries);
      log.roles.push({ ...step, isLeader: false });
      // Otherwise the application has loaded its state without a call from the library.
      const isRestored = sequence.service.some(
        (it) => it.kind === "restore" && it.server === server && it.index === index,
      );
      if (index > 1 && !isRestored) log.snapshots.push({ ...step, index });
    }
  }
  log.snapshots.sort((a, b) => a.event - b.event);
  return log;
}

/** Returns the proposals by the hashes of their commands. */
function addServiceEvents(log: ServiceLog, sequence: EventSequence) {
  const byHash = new Map<number, readonly LoggedProposal[]>();
  for (const each of sequence.service) {
    const event = sequence.eventOf(each);
    if (event === undefined) break;
    if (each.kind === "apply") log.applies.push({ ...each, event });
    else if (each.kind === "restore") log.snapshots.push({ ...each, event });
    else {
      const proposal = { ...each, event, positions: [] };
      log.proposals.push(proposal);
      byHash.set(each.hash, [...(byHash.get(each.hash) ?? []), proposal]);
    }
  }
  return byHash;
}
