// The tests of real servers, and the plan of each run. A plan has only some of its test's faults,
// actions and loads, because one kind often hides what another would show (swarm testing, Groce et
// al. 2012). Times are in election timeouts.
import { formatPlan } from "../plans/steps.ts";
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
  /** What a power loss may do beside losing whole writes. */
  readonly disk?: "tornWrites" | "looseFolders";
}

/** What an operator or a client does during a fault, and just after it. */
type Action = (w: ClusterWriter, victim: string) => void;

const anyOf = (w: ClusterWriter, victim: string) => (w.chance(50) ? victim : w.pick(w.roles));

const transfer: Action = (w, victim) =>
  w.add("transfer", "L", victim === "L" ? w.pick(w.roles.slice(1)) : victim);
const write: Action = (w, victim) => w.add("write", anyOf(w, victim));
const read: Action = (w, victim) => w.add("read", anyOf(w, victim));
const named: Action = (w, victim) =>
  w.add("do", w.pick(w.system.actions), w.pick([victim, w.othersOf(victim), "all"]));
const changeMembers: Action = (w, victim) => {
  if (w.has("AddMember") && (w.chance(50) || !w.has("RemoveMember"))) w.add("add");
  else w.add("remove", anyOf(w, victim));
};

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

/** What one plan consists of. */
interface Swarm {
  readonly own: readonly faults.Fault[];
  readonly mixed: readonly faults.Fault[];
  readonly actions: readonly Action[];
  /** The gaps between the calls of a client, in milliseconds; 0 for no calls. */
  readonly gapsMs: readonly number[];
}

const episodes = 3;

/** Returns the plan of a run. The seed has 16 hexadecimal digits. */
export function clusterPlanOf(test: string, seed: string, system: System): string {
  const { own, mixed = [], action, disk } = clusterScenarios[test]!;
  const w = new ClusterWriter(seed, test, system);
  const actions = [
    ...[write, read],
    ...(system.actions.length > 0 ? [named, named] : []),
    ...(w.has("Transfer") && system.servers > 1 ? [transfer] : []),
  ];
  const swarm = {
    own: w.some(own),
    mixed: w.some(mixed),
    actions: [...w.some(actions), ...(action ? [action, action] : [])],
    gapsMs: [w.ms(0.02, 0.2), ...w.some([0, 0, w.ms(0.2, 1)])],
  };
  w.add("cluster", system.servers);
  if (disk !== undefined) w.add(disk);
  if (w.chance(50)) w.add("latency", w.ms(0.005, 0.1));
  for (let count = 0; count < episodes; count++) episode(w, swarm);
  return formatPlan(w.steps);
}

function changeLoad(w: ClusterWriter, { gapsMs }: Swarm): void {
  const gapMs = w.pick(gapsMs);
  if (gapMs === 0) w.add("quiet");
  else w.add("load", gapMs);
}

/** A few faults of one victim, actions while they last, and their ends in any order. */
function episode(w: ClusterWriter, swarm: Swarm): void {
  const victim = w.chance(60) ? "L" : w.pick(w.roles);
  const act = (most: number) => {
    for (let count = w.below(most + 1); count > 0; count--) {
      w.pick(swarm.actions)(w, victim);
      w.wait(0.02, 2);
    }
  };
  w.add("leader");
  changeLoad(w, swarm);
  w.wait(0.1, 1);
  const more = Array.from({ length: w.below(3) }, () => w.pick([...swarm.own, ...swarm.mixed]));
  const ends = w.shuffled([...new Set([w.pick(swarm.own), ...more])]).flatMap((fault) => {
    const own = fault(w, victim);
    if (w.chance(50)) w.wait(0.02, 0.5);
    return own;
  });
  // Much goes wrong just after an election, and a fixed time would seldom meet that.
  if (victim === "L" && w.chance(70)) w.add("successor");
  w.wait(0.05, 3);
  if (w.chance(50)) changeLoad(w, swarm);
  act(3);
  for (const [verb, ...values] of w.shuffled(ends)) {
    w.add(verb, ...values);
    if (w.chance(50)) w.wait(0.02, 1);
  }
  act(1);
}
