// The tests of part X, for Go labs and for TypeScript.

import type { RequiredEvents } from "@raft-stress/results";
import * as faults from "./faults.ts";
import type { Ability } from "./steps.ts";
import { electionMs, type LabFault, type PlanWriter } from "./writer.ts";

export interface Scenario {
  readonly title: string;
  readonly servers: readonly number[];
  /**
   * The features that the test requires. Steps that need any other unsupported feature are omitted.
   */
  readonly needs: readonly Ability[];
  /** The events without which a pass says nothing about its fault. */
  readonly requires: RequiredEvents;
  /** The percentage of plans in which the services take snapshots. Default: 50. */
  readonly snapshots?: number;
  /**
   * The percentages of plans in which replies are late, and messages are lost, from start to end.
   * Some bugs need that together with the scenario's own fault. Default: 0.
   */
  readonly network?: { readonly late?: number; readonly lossy?: number };
  readonly write: LabFault;
}

/** The number of steps in most plans, which take 5 to 10 virtual seconds. */
const defaultSteps = 60;

/** Returns a scenario that repeats these faults, and then heals a majority in half of the plans. */
function mix(...kinds: readonly LabFault[]): LabFault {
  return (w) => {
    if (w.chance(25)) w.add("lateFailures", w.pick([1000, 7000]));
    w.work().rounds(defaultSteps, () => w.pick(kinds)(w));
    if (w.chance(50)) return;
    const majority = w.majority();
    w.split(majority).add("agree", majority);
  };
}

/**
 * All faults except repeated requests, which the course's network never produces and which have
 * their own test.
 */
export const mixedFaults = [
  ...[faults.completePartition, faults.partialPartition, faults.oneWayCut, faults.lostLeader],
  ...[faults.restart, faults.crashAtSave, faults.clusterCrash, faults.sharedVoters],
  ...[faults.conflict, faults.heldMessages, faults.unreliableNetwork, faults.snapshotRace],
  ...[faults.pause, faults.slowService],
];

function equalHalves(w: PlanWriter): void {
  w.split(w.majority().slice(1))
    .submit()
    .wait(300, 2 * electionMs)
    .submit()
    .wait(5, 300);
  w.add("heal").work();
}

function longOutage(w: PlanWriter): void {
  const [id, ...others] = w.servers() as [number, ...number[]];
  w.add("elect", [id]).add("split", [id]).add("submit", w.logUniformInt(1, 50));
  for (let terms = w.logUniformInt(1, 5); terms > 0; terms--)
    w.add("elect", [w.pick(others)])
      .add("submit", w.logUniformInt(5, 40))
      .wait(110, 300);
  const majority = [id, ...others.slice(0, w.size >> 1)];
  w.split(majority).add("agree", majority);
}

function sharedFollowers(w: PlanWriter): void {
  const [leader, other, ...shared] = w.servers() as [number, number, ...number[]];
  w.add("heal").add("elect", [leader]).submit().wait(110, 300);
  w.split([leader, ...shared], [other, ...shared])
    .wait(600, 2 * electionMs)
    .add("stepDown");
}

function bridge(w: PlanWriter): void {
  const [leader, middle, ...others] = w.servers() as [number, number, ...number[]];
  const majority = [middle, ...others.slice(0, 2)];
  w.add("heal").add("elect", [leader]).submit().wait(110, 300);
  w.split([leader, middle], majority).add("agree", majority);
}

function catchingUp(w: PlanWriter): void {
  w.add("elect", "all")
    .add(w.pick(["crash", "isolate"]), "F")
    .add("submit", w.logUniformInt(1, 30));
  w.wait(110, electionMs).add("catchUp");
}

function largeCommands(w: PlanWriter): void {
  w.work().add("isolate", "F").add("submitLarge", 1, w.logUniformInt(9000, 100_000));
  w.submit().wait(5, 200).add("heal").wait(50, 200);
}

function oldMessages(w: PlanWriter): void {
  const { repeatedRequests, heldMessages, unreliableNetwork, lostLeader, restart, snapshotRace } =
    faults;
  w.rounds(defaultSteps, () => {
    w.pick([heldMessages, unreliableNetwork, lostLeader, restart, snapshotRace])(w);
    repeatedRequests(w);
  });
  if (w.steps.some(([verb]) => verb === "snapshots"))
    // Each server gets a snapshot, so that an old one can reach any of them.
    for (const id of w.servers()) faults.repeatedSnapshot(w, id);
  w.add("flood");
}

const defaults = { servers: [3, 5], needs: [] } as const;
const crashes = { ...defaults, needs: ["crashes"] } as const;
const commands = { ...defaults, needs: ["commands"] } as const;
const snapshots = { ...defaults, needs: ["snapshots", "crashes"], snapshots: 100 } as const;

/** By name: `RandomWeather` for TestRandomWeather2X. */
export const scenarios: Readonly<Record<string, Scenario>> = {
  RandomWeather: {
    ...defaults,
    title: "a random mix of faults",
    network: { late: 30, lossy: 30 },
    requires: ["faults"],
    // Some bugs appear only if other faults are absent.
    write: (w) => mix(...w.shuffled(mixedFaults).slice(0, w.between(2, 6)))(w),
  },
  OldMessages: {
    ...defaults,
    title: "messages that arrive late, twice, or in a later term",
    network: { late: 30 },
    requires: ["oldMessages"],
    write: oldMessages,
  },
  Partitions: {
    ...defaults,
    servers: [3, 5, 7],
    title: "complete and partial partitions",
    requires: ["cutLinks"],
    write: mix(faults.completePartition, faults.partialPartition),
  },
  OneWayCuts: {
    ...defaults,
    title: "links that work in one direction only",
    requires: ["cutLinks"],
    write: mix(faults.oneWayCut),
  },
  LostLeaders: {
    ...defaults,
    title: "leaders crash or are isolated at chosen moments",
    requires: ["leaderChanges"],
    write: mix(faults.lostLeader),
  },
  CrashesAtSaves: {
    ...crashes,
    title: "servers crash before and after a save",
    network: { lossy: 30 },
    requires: ["crashesAtSaves"],
    write: mix(faults.crashAtSave),
  },
  ClusterCrashes: {
    ...crashes,
    title: "all servers crash at once",
    requires: ["restarts"],
    write: mix(faults.clusterCrash, faults.clusterCrash, faults.restart),
  },
  ElectionsUnderFire: {
    ...defaults,
    snapshots: 0,
    title: "voters restart during elections, and votes are late",
    requires: ["restarts", "leaderChanges"],
    write: (w) => {
      mix(faults.sharedVoters, faults.sharedVoters, faults.lateVotes)(w);
      if (w.size > 3) faults.repeatedVotes(w);
    },
  },
  SingleConflicts: {
    ...commands,
    snapshots: 25,
    title: "logs that conflict in single entries",
    network: { late: 30 },
    requires: ["tailsOverwritten"],
    write: mix(faults.conflict),
  },
  ReturningLeaders: {
    ...commands,
    servers: [5],
    snapshots: 25,
    title: "a leader is elected again while old replies to it are in flight",
    requires: ["reelections"],
    write: (w) => w.rounds(20, () => faults.returningLeader(w)),
  },
  SnapshotRaces: {
    ...snapshots,
    title: "snapshots arrive together with late messages and conflicting entries",
    network: { late: 30, lossy: 30 },
    requires: ["snapshotsReceived"],
    write: (w) => {
      mix(faults.snapshotRace, faults.snapshotRace, faults.conflictingTail)(w);
      w.rounds(20, () => faults.needlessSnapshot(w));
    },
  },
  SnapshotCrashes: {
    ...snapshots,
    title: "servers crash before and after they save a snapshot",
    requires: ["snapshotsRestored"],
    write: mix(faults.snapshotCrash),
  },
  SnapshotTransfers: {
    ...snapshots,
    title: "followers restart while they receive a large snapshot",
    requires: ["snapshotsReceived", "restarts"],
    write: (w) => w.rounds(20, () => faults.snapshotTransfer(w)),
  },
  ClockRates: {
    ...defaults,
    needs: ["clocks"],
    title: "fast and slow clocks",
    requires: ["skewedClocks"],
    write: mix(faults.clockRates),
  },
  PausedServers: {
    ...defaults,
    title: "servers are paused for up to 3 s",
    network: { late: 30 },
    requires: ["pausedServers"],
    write: mix(faults.pause, faults.severalPauses),
  },
  SlowServices: {
    ...commands,
    snapshots: 80,
    title: "services that apply entries slowly",
    requires: ["slowApplies"],
    write: mix(faults.slowService, faults.overtakenService),
  },
  SlowDisks: {
    ...crashes,
    title: "saves that take up to 40 ms",
    network: { late: 50, lossy: 30 },
    requires: ["slowSaves"],
    write: mix(faults.slowDisk),
  },
  EqualHalves: {
    ...defaults,
    servers: [4, 6],
    snapshots: 0,
    title: "partitions into equal halves",
    requires: ["equalHalves"],
    write: (w) => w.work().rounds(20, () => equalHalves(w)),
  },
  LongOutages: {
    // Part C of the lab requires a leader to back up nextIndex quickly.
    ...crashes,
    title: "a server misses many entries and terms",
    requires: ["outages"],
    write: longOutage,
  },
  SharedFollowers: {
    ...defaults,
    snapshots: 0,
    title: "a leader and its successor reach the same followers but not each other",
    requires: ["cutLinks"],
    write: (w) => w.rounds(12, () => sharedFollowers(w)),
  },
  Economy: {
    ...commands,
    snapshots: 0,
    title: "a new leader sends no entries that its followers have",
    requires: ["leaderChanges"],
    write: (w) => w.add("elect", "all").add("submitLarge", w.between(5, 10), 2000).add("economy"),
  },
  Bridges: {
    ...defaults,
    servers: [5],
    snapshots: 0,
    title: "a leader keeps one follower that a new majority needs",
    requires: ["cutLinks", "leaderChanges"],
    write: (w) => w.rounds(10, () => bridge(w)),
  },
  CatchingUp: {
    ...commands,
    title: "a follower returns while no command is proposed",
    requires: ["outages"],
    write: (w) => w.rounds(15, () => catchingUp(w)),
  },
  Heartbeats: {
    ...defaults,
    servers: [3],
    snapshots: 0,
    title: "leaders that are elected again send no more heartbeats than before",
    requires: ["reelections"],
    write: (w) => w.work().add("heartbeats"),
  },
  LargeCommands: {
    ...commands,
    servers: [3],
    title: "commands of up to 100 KB mixed with small ones",
    requires: ["largeCommands"],
    write: (w) => w.rounds(12, () => largeCommands(w)),
  },
};
