import type { DiskContents } from "@raft-stress/checks/invariants";
import type { MakeRaft, Raft, RaftView } from "@raft-stress/raft/api";
import { drain } from "../sim/drain.ts";
import { randomKeys } from "../sim/random.ts";
import { Host } from "../sim/sandbox.ts";
import { type EnvironmentParts, environmentOf } from "./environment.ts";
import { type DiskContext, FileDisk } from "./file-disk.ts";
import { type Machine, ServerIncarnation } from "./machine.ts";
import type { MemoryPersister } from "./persister.ts";
import { recover } from "./recovery.ts";

/**
 * Returns the state that a server would have after a restart. Only the implementation can decode
 * its persisted state, so this boots a temporary server on a copy of the disk and calls inspect().
 * The temporary server does not affect the run. Returns undefined if it throws. `saved`: a copy of
 * the disk.
 */
export function readDisk(
  cluster: Pick<EnvironmentParts, "network"> & DiskContext,
  makeRaft: MakeRaft,
  machine: Machine,
  saved: MemoryPersister,
): DiskContents | undefined {
  const { simulation, network } = cluster;
  const { server } = machine;
  const files = machine.incarnation?.fileDisk?.files ?? machine.files;
  // The simulation ignores timers, messages and log lines of a crashed server.
  const incarnation = new ServerIncarnation(server);
  incarnation.alive = false;
  const host = simulation.hosts[server];
  const running = simulation.currentServer;
  simulation.hosts[server] = new Host(
    incarnation,
    () => simulation.random.stream(randomKeys.diskReader, server, 1),
    new FileDisk(cluster, incarnation, 0, files?.copy()),
  );
  simulation.runAs(server);
  simulation.isReadingDisk = true;
  const clock = simulation.clockOf(server);
  const { bootUs } = clock;
  let raft: Raft | undefined;
  try {
    const random = simulation.random.stream(randomKeys.diskReader, server, 0);
    // Never resolves. A new promise each time: a shared one would retain all that await it.
    const apply = () => new Promise<void>(() => {});
    const parts = { simulation, network, machine, random, saved, apply };
    raft = recover(simulation, () => makeRaft(environmentOf(incarnation, parts)));
    // If an election timer has fired during the boot, the term and vote are no longer the disk's.
    const mayHaveCampaigned = clock.bootUs > 0 && raft.inspect?.().role !== "follower";
    const contents = mayHaveCampaigned ? undefined : contentsOf(raft);
    raft.kill();
    drain();
    return contents;
  } catch {
    return undefined;
  } finally {
    clock.bootUs = bootUs;
    simulation.isReadingDisk = false;
    simulation.hosts[server] = host;
    simulation.runAs(running);
  }
}

function contentsOf(raft: Raft): DiskContents {
  if (typeof raft.inspect !== "function") {
    const { term } = raft.getState();
    return {
      currentTerm: term,
      votedFor: undefined,
      isComplete: false,
      baseIndex: 0,
      baseServiceIndex: 0,
      lastIndex: 0,
      termAt: () => 0,
    };
  }
  const view: RaftView = raft.inspect();
  const terms: number[] = [];
  // Copied, because the view may change while the server runs.
  const baseIndex = view.firstIndex - 1;
  const { currentTerm, votedFor, lastIndex } = view;
  for (let index = baseIndex; index <= lastIndex; index++) terms.push(view.termAt(index));
  const hasVoted = typeof votedFor === "number" && votedFor >= 0;
  return {
    currentTerm,
    votedFor: hasVoted ? votedFor : undefined,
    isComplete: true,
    baseIndex,
    baseServiceIndex: view.serviceIndex?.(baseIndex) ?? baseIndex,
    lastIndex,
    termAt: (index) => terms[index - baseIndex]!,
  };
}
