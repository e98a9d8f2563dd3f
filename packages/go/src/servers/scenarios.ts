// The tests of real servers, and the plan of each run. A plan has only some of its test's faults,
// actions and loads, because one kind often hides what another would show (swarm testing, Groce et
// al. 2012).
import { formatPlan } from "../plans/steps.ts";
import {
  type Action,
  changeMembers,
  named,
  read,
  staleLeader,
  transfer,
  underFaults,
  writes,
} from "./episodes.ts";
import * as faults from "./faults.ts";
import type { System } from "./record.ts";
import { ClusterWriter } from "./writer.ts";

interface ClusterScenario {
  readonly title: string;
  /** Each episode has one of these. */
  readonly own: readonly faults.Fault[];
  /** Those that may come with it. */
  readonly mixed?: readonly faults.Fault[];
  /** The test needs one of these methods of RaftStressCluster. */
  readonly needs?: readonly string[];
  /** Default: 1. */
  readonly leastServers?: number;
  /** Each plan has this action. */
  readonly action?: Action;
  /** Default: `underFaults`. */
  readonly episode?: typeof underFaults;
  /** What a power loss may do beside losing whole writes. */
  readonly disk?: "tornWrites" | "looseFolders";
}

const { isolation, split, oneWayCut, slowLink, reset, pause, kill, stalledDisk } = faults;
const cuts = [isolation, split, oneWayCut];
const outages = [isolation, pause, kill];
const killsAtCalls = [faults.killAtWrite, faults.killAtSync];
/** Power loss is not among them: some systems do not promise to survive it. */
const weather = [...cuts, slowLink, reset, pause, kill, ...killsAtCalls, stalledDisk];
const powerLoss = { own: [faults.powerOff, faults.powerOffAt], mixed: [isolation, stalledDisk] };

export const clusterScenarios: Readonly<Record<string, ClusterScenario>> = {
  TestClusterPartitions: {
    title: "cuts in both directions",
    own: [isolation, split],
    leastServers: 2,
  },
  TestClusterOneWayCuts: { title: "cuts in one direction", own: [oneWayCut], leastServers: 2 },
  TestClusterSlowLinks: { title: "slow links", own: [slowLink], leastServers: 2 },
  TestClusterResets: {
    title: "reset connections",
    own: [reset],
    mixed: [slowLink],
    leastServers: 2,
  },
  TestClusterPauses: { title: "paused servers", own: [pause], mixed: [slowLink, isolation] },
  TestClusterStaleLeaders: {
    title: "a leader that has missed an election",
    own: [],
    episode: staleLeader,
    leastServers: 3,
  },
  TestClusterKills: { title: "killed servers", own: [kill] },
  TestClusterKillsAtWrites: {
    title: "kills at a write or sync",
    own: killsAtCalls,
    mixed: outages,
  },
  TestClusterStalledDisks: { title: "stalled disks", own: [stalledDisk] },
  TestClusterPowerLoss: { title: "power loss", ...powerLoss },
  TestClusterTornWrites: {
    title: "power loss that tears writes",
    ...powerLoss,
    disk: "tornWrites",
  },
  TestClusterLooseFolders: {
    title: "power loss that undoes renames",
    ...powerLoss,
    disk: "looseFolders",
  },
  TestClusterTransfers: {
    title: "transfers of leadership under faults",
    own: [...cuts, pause, kill],
    needs: ["Transfer"],
    action: transfer,
    leastServers: 2,
  },
  TestClusterMembers: {
    title: "changes of members under faults",
    own: [...cuts, pause, kill],
    needs: ["AddMember", "RemoveMember"],
    action: changeMembers,
    leastServers: 3,
  },
  TestClusterWeather: { title: "all faults but power loss", own: weather, mixed: weather },
};

const episodes = 3;

/** Returns the plan of a run. The seed has 16 hexadecimal digits. */
export function clusterPlanOf(test: string, seed: string, system: System): string {
  const { own, mixed = [], action, disk, episode = underFaults } = clusterScenarios[test]!;
  const w = new ClusterWriter(seed, test, system);
  const actions = [
    ...[writes, read],
    ...(system.actions.length > 0 ? [named, named] : []),
    ...(w.has("Transfer") && system.servers > 1 ? [transfer] : []),
  ];
  const swarm = {
    own: w.some(own),
    mixed: w.some(mixed),
    actions: [writes, ...w.some(actions), ...(action ? [action, action, action] : [])],
    gapsMs: w.some([0, 0, w.ms(0.02, 0.2), w.ms(0.2, 1)]),
    // An operator's action is mostly about a follower.
    leaderPerCent: action ? 30 : 70,
  };
  w.add("cluster", system.servers);
  if (disk !== undefined) w.add(disk);
  if (w.chance(50)) w.add("latency", w.ms(0.01, 0.2));
  let isHealed = true;
  for (let count = 0; count < episodes; count++) {
    // The roles stay while a fault of theirs lasts.
    if (isHealed && count > 0) w.add("leader");
    isHealed = episode(w, swarm);
  }
  return formatPlan(w.steps);
}
