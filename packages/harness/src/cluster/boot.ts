import { showCommand } from "@raft-stress/checks/invariants";
import type { ApplyMessage, RaftEnv } from "@raft-stress/raft/api";
import { described, type Position } from "@raft-stress/timeline";
import { NetworkServer } from "../net/network-server.ts";
import { ImplementationError } from "../sim/errors.ts";
import { randomKeys } from "../sim/random.ts";
import { Host } from "../sim/sandbox.ts";
import type { Simulation } from "../sim/simulation.ts";
import { type Applier, plainApplier, SnapshotApplier } from "./appliers.ts";
import { ApplyChannel, adaptedPosition } from "./apply-channel.ts";
import type { SimCluster } from "./cluster.ts";
import { environmentOf } from "./environment.ts";
import { FileDisk } from "./file-disk.ts";
import { HttpPorts } from "./http-ports.ts";
import type { Machine, ServerIncarnation } from "./machine.ts";
import { recover } from "./recovery.ts";
import { startService } from "./service.ts";
import { slowWrite } from "./slow-disks.ts";

/**
 * Boots a server on its machine: calls MakeRaft, or starts the service that does, and adds the
 * server to the network. The current event must be the server's.
 */
export function bootServer(
  cluster: SimCluster,
  machine: Machine,
  incarnation: ServerIncarnation,
): void {
  const { simulation, service } = cluster;
  const { server } = machine;
  const boot = machine.boots++;
  incarnation.fileDisk = new FileDisk(cluster, incarnation, boot, machine.files);
  simulation.hosts[server] = new Host(
    incarnation,
    () => simulation.random.stream(randomKeys.ambient, server, boot),
    incarnation.fileDisk,
  );
  const ports = new HttpPorts(cluster.network, incarnation, machine.ends);
  simulation.hosts[server].network = ports;
  simulation.runAs(server);
  const startRaft = (applier: Applier) => {
    incarnation.applier = applier;
    const env = raftEnv(cluster, machine, incarnation, boot, applier);
    try {
      incarnation.raft = recover(simulation, () => cluster.makeRaft(env));
    } catch (thrown) {
      throw ImplementationError.of(server, "MakeRaft", thrown);
    }
    cluster.hasOwnSnapshots = incarnation.raft.snapshotSupport === "own";
    cluster.network.addresses.booted(incarnation.raft);
    cluster.network.reader.booted(incarnation.raft);
    if (incarnation.alive) cluster.monitor?.booted(server, incarnation.raft, applier.lastApplied);
  };
  if (service === undefined) startRaft(testApplier(cluster, machine));
  else
    incarnation.service = startService(service, { cluster, machine, incarnation, boot, startRaft });
  if (!incarnation.alive) return;
  const networkServer = new NetworkServer(
    incarnation,
    incarnation.raft!.handlers,
    incarnation.service?.handlers,
  );
  networkServer.isConnected = false;
  networkServer.http = ports;
  cluster.network.addServer(server, networkServer);
}

/** Creates the test's built-in service for a server. */
function testApplier(cluster: SimCluster, { server, disk }: Machine): Applier {
  const { logs, monitor, snapshots } = cluster;
  if (!snapshots) return plainApplier(server, logs);
  const onSnapshot =
    monitor &&
    ((index: number, snapshot: Uint8Array) => monitor.snapshotTaken(server, index, snapshot));
  return new SnapshotApplier(server, logs, disk.readSnapshot(), cluster, onSnapshot);
}

function raftEnv(
  { simulation, network, monitor, writesTakeTime }: SimCluster,
  machine: Machine,
  incarnation: ServerIncarnation,
  boot: number,
  applier: Applier,
): RaftEnv {
  const { server, disk, pace } = machine;
  const applyMessage = (message: ApplyMessage, position: Position | undefined) => {
    if (simulation.trace.debugOn)
      traceApply(simulation, server, message, position ?? { index: message.index });
    monitor?.applied(server, message, position);
    applier.apply(message, incarnation.raft);
  };
  const channel = new ApplyChannel(simulation, incarnation, applyMessage, pace);
  const apply = (message: ApplyMessage): Promise<void> => {
    if (incarnation.killed) failForLateApply(simulation, server, apply);
    // By the time that the service gets the message, the log may have changed.
    const position =
      adaptedPosition(message) ??
      monitor?.positionOf(server, message.index, message.type === "snapshot");
    return channel.send(message, position);
  };
  const random = simulation.random.stream(randomKeys.server, server, boot);
  const parts = { simulation, network, machine, random, saved: disk, apply };
  if (!writesTakeTime) return environmentOf(incarnation, parts);
  const delays = simulation.random.stream(randomKeys.disk, server, boot);
  const write = slowWrite(simulation, incarnation, disk, delays, monitor);
  return environmentOf(incarnation, { ...parts, write });
}

/**
 * Fails the run because a server called env.apply() after kill(). Only kill() itself and promises
 * that it resolves can do so: no other code of a crashed server runs. `caller`: the function that
 * the server called.
 */
function failForLateApply(
  simulation: Simulation,
  server: number,
  caller: (message: ApplyMessage) => unknown,
): void {
  const message = "called env.apply() after kill(): a stopped server must not deliver messages";
  const error = new Error(message);
  captureStackTrace(error, caller);
  simulation.failAtShutDown(new ImplementationError(server, "env.apply()", error, message));
}

// Saved here because the code under test may replace it.
const { captureStackTrace } = Error;

function traceApply({ trace }: Simulation, server: number, message: ApplyMessage, at: Position) {
  const isSnapshot = message.type === "snapshot";
  const content = isSnapshot
    ? ({ kind: "appliedSnapshot", ...at, term: message.term } as const)
    : ({
        kind: "appliedCommand",
        ...at,
        command: described(showCommand(message.command)),
      } as const);
  trace.line(isSnapshot ? "SNAP" : "CMIT", server, content, { kind: "apply", ...at, isSnapshot });
}
