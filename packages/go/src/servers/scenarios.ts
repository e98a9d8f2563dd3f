// The tests of real servers, and the plan of each run. A plan has only some of its test's faults,
// actions and loads, because one kind often hides what another would show (swarm testing, Groce et
// al. 2012).
import { formatPlan } from "../plans/text.ts";
import {
  type Action,
  changeMembers,
  crashInSnapshot,
  faultyMinority,
  leaderChurn,
  named,
  read,
  readAtNewLeader,
  staleLeader,
  transfer,
  underFaults,
  writes,
} from "./episodes.ts";
import { faults, faultsOf, type Inject } from "./faults.ts";
import type { System } from "./record.ts";
import { withWorkloads } from "./workload-plans.ts";
import { ClusterWriter } from "./writer.ts";

interface ClusterScenario {
  readonly title: string;
  /** Faults that may accompany those that name this test in faults.ts. */
  readonly mixed?: readonly Inject[];
  /** The test needs one of these methods of RaftStressCluster. */
  readonly needs?: readonly string[];
  /** Default: 1. */
  readonly leastServers?: number;
  /** Each plan has this action. */
  readonly action?: Action;
  /** Default: `underFaults`. */
  readonly episode?: typeof underFaults;
  /** A step that changes the rules for the whole plan. */
  readonly mode?: "tornWrites" | "looseFolders" | "overlap";
  /** Whether the test runs only on request, because not every system promises to pass it. */
  readonly isOptIn?: boolean;
}

const injecting = (...names: (keyof typeof faults)[]) => names.map((name) => faults[name].inject);
const powerLoss = { mixed: injecting("isolation", "stalledDisk") };
const liveness = (fault: string) => ({
  title: `liveness while a minority has ${fault}`,
  episode: faultyMinority,
  leastServers: 3,
  isOptIn: true,
});

export const clusterScenarios: Readonly<Record<string, ClusterScenario>> = {
  TestClusterPartitions: {
    title: "symmetric partitions",
    leastServers: 2,
  },
  TestClusterOneWayCuts: { title: "one-way partitions", leastServers: 2 },
  TestClusterSlowLinks: { title: "slow links", leastServers: 2 },
  TestClusterResets: {
    title: "reset connections",
    mixed: injecting("slowLink"),
    leastServers: 2,
  },
  TestClusterPauses: { title: "paused servers", mixed: injecting("slowLink", "isolation") },
  TestClusterStaleLeaders: {
    title: "a leader that has missed an election",
    episode: staleLeader,
    leastServers: 3,
  },
  TestClusterKills: { title: "killed servers" },
  TestClusterKillsAtWrites: {
    title: "kills at a write or sync",
    mixed: injecting("isolation", "pause", "kill"),
  },
  TestClusterStalledDisks: { title: "stalled disks" },
  TestClusterPowerLoss: { title: "power loss", ...powerLoss },
  TestClusterTornWrites: {
    title: "power loss that tears writes",
    ...powerLoss,
    mode: "tornWrites",
  },
  TestClusterLooseFolders: {
    title: "power loss that undoes renames",
    ...powerLoss,
    mode: "looseFolders",
  },
  TestClusterTransfers: {
    title: "leadership transfers under faults",
    needs: ["Transfer"],
    action: transfer,
    leastServers: 2,
  },
  TestClusterMembers: {
    title: "membership changes under faults",
    needs: ["AddMember", "RemoveMember"],
    action: changeMembers,
    leastServers: 3,
  },
  TestClusterWeather: {
    title: "all faults except power loss and I/O errors",
    mixed: faultsOf("TestClusterWeather"),
  },
  TestClusterLeaderChurn: {
    title: "leader churn with restarting voters",
    episode: leaderChurn,
    leastServers: 3,
  },
  TestClusterNewLeaderReads: {
    title: "reads at a leader that has just won",
    episode: readAtNewLeader,
    leastServers: 3,
  },
  TestClusterSnapshotCrashes: {
    title: "crashes while a snapshot is being installed",
    episode: crashInSnapshot,
    leastServers: 3,
  },
  TestClusterOverlappingChanges: {
    title: "overlapping membership changes during leader churn",
    episode: leaderChurn,
    mode: "overlap",
    needs: ["AddMember", "RemoveMember"],
    action: changeMembers,
    leastServers: 3,
  },
  TestClusterLivenessPartitions: liveness("no network"),
  TestClusterLivenessOneWayCuts: liveness("one-way partitions"),
  TestClusterLivenessPauses: liveness("been paused"),
  TestClusterLivenessKills: liveness("been killed"),
  TestClusterLivenessStalledDisks: liveness("stalled disks"),
  TestClusterIOErrors: {
    title: "EIO and ENOSPC on writes and syncs",
    mixed: injecting("isolation", "kill"),
    isOptIn: true,
  },
};

const episodes = 3;

/** Returns the plan of a run. The seed has 16 hexadecimal digits. */
export function clusterPlanOf(test: string, seed: string, system: System): string {
  const { mixed = [], action, mode, episode = underFaults } = clusterScenarios[test]!;
  const w = new ClusterWriter(seed, test, system);
  const actions = [
    ...[writes, read],
    ...(system.actions.length > 0 ? [named, named] : []),
    ...(w.has("Transfer") && system.servers > 1 ? [transfer] : []),
  ];
  const swarm = {
    own: w.some(faultsOf(test)),
    mixed: w.some(mixed),
    actions: [writes, ...w.some(actions), ...(action ? [action, action, action] : [])],
    gapsMs: w.some([0, 0, w.ms(0.02, 0.2), w.ms(0.2, 1)]),
    // An operator's action is mostly about a follower.
    leaderPerCent: action ? 30 : 70,
  };
  w.add("cluster", system.servers);
  if (mode !== undefined) w.add(mode);
  if (w.chance(50)) w.add("latency", w.ms(0.01, 0.2));
  let isHealed = true;
  for (let count = 0; count < episodes; count++) {
    // The roles stay while a fault of theirs lasts.
    if (isHealed && count > 0) w.add("leader");
    isHealed = episode(w, swarm);
  }
  return formatPlan(withWorkloads(w.steps, seed, system));
}
