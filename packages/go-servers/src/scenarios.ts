// The tests of real servers. generator.ts turns a test and a seed into a plan.
import type { membershipChanges } from "./actions.ts";
import {
  failedElections,
  leaderChurn,
  readAtNewLeader,
  staleLeader,
  staleLease,
} from "./election-episodes.ts";
import {
  damagedDisk,
  type Episode,
  faultyMinority,
  rolling,
  shutDown,
  thenMinorityDown,
  underFaults,
} from "./episodes.ts";
import * as faults from "./faults.ts";
import {
  catchUp,
  crashInRestore,
  crashInSnapshot,
  longOutage,
  staleConfiguration,
} from "./lag-episodes.ts";
import { writeLongLog } from "./long-log.ts";
import { failedRestore } from "./restore-episodes.ts";
import type { ClusterWriter } from "./writer.ts";

type Faults = readonly faults.Fault[];

export interface ClusterScenario {
  readonly title: string;
  /** Its episodes inject the primary faults. Secondary faults may accompany them. */
  readonly primary?: Faults;
  readonly secondary?: Faults;
  /** Faults that begin before an episode, and the share of the plans that have some of them. */
  readonly background?: { readonly faults: Faults; readonly percent: number };
  /** A run tests nothing unless one of these steps takes effect. Default: those of `primary`. */
  readonly verbs?: readonly string[];
  /** The test needs one of these methods of RaftStressCluster. */
  readonly needs?: readonly string[];
  /** Whether it needs the hooks in a supported Raft library. */
  readonly needsHooks?: true;
  /** Default: 1. */
  readonly minServers?: number;
  /** The membership changes that its plans choose from. */
  readonly changes?: readonly (keyof typeof membershipChanges)[];
  /** Writes all steps after the first, instead of episodes. */
  readonly script?: (w: ClusterWriter) => void;
  /** Default: `underFaults`. */
  readonly episodes?: readonly Episode[];
  /** The last episode in so many percent of the plans, if the servers have hooks. */
  readonly ending?: { readonly episode: Episode; readonly percent: number };
  /** The number of episodes in a plan. Default: 3. */
  readonly rounds?: number;
  /** A step that changes the rules for the whole plan. */
  readonly mode?: "tornWrites" | "looseFolders" | "overlap" | "oldVersion";
  /** Whether its plans begin by losing the reply to a write that a follower passes on. */
  readonly losesReplies?: true;
  /** Whether the test runs only on request, because it is slow or not every system passes. */
  readonly isOptIn?: boolean;
}

const { isolation, split, oneWayCut, slowLink, throttledLink, reset, pause, kill } = faults;
const { killAtWrite, killAtSync, stalledDisk, gracefulStop, lostMessages } = faults;
const lateMessages = [faults.duplicatedMessages, faults.reorderedMessages, faults.delayedMessages];
const outages = [isolation, split, oneWayCut, pause, kill];
const crashPoints = [killAtWrite, killAtSync];
/** Power loss is not among these, because some systems do not promise to survive it. */
const allFaults = [
  ...[...outages, ...crashPoints, slowLink, throttledLink, reset, stalledDisk, gracefulStop],
  ...[lostMessages, ...lateMessages],
];
const leaderChanges = [staleLeader, staleLeader, leaderChurn, readAtNewLeader];

const powerLoss = {
  primary: [faults.powerOff, faults.powerOffAt],
  secondary: [isolation, stalledDisk],
  ending: { episode: crashInRestore("powerOff"), percent: 35 },
};
const scriptedScenario = (episode: Episode) => ({
  episodes: [episode],
  background: { faults: [slowLink, lostMessages, ...lateMessages], percent: 25 },
  minServers: 3,
});
const messageFaultScenario = (primary: Faults) => ({
  primary,
  secondary: outages,
  background: { faults: primary, percent: 100 },
  episodes: [underFaults, underFaults, underFaults, ...leaderChanges],
  needsHooks: true as const,
  minServers: 2,
});
const membershipScenario = {
  primary: outages,
  secondary: crashPoints,
  episodes: [underFaults, underFaults, catchUp, staleConfiguration],
  minServers: 3,
};
const livenessScenario = (what: string, fault: faults.Fault) => ({
  title: `liveness while a minority has ${what}`,
  primary: [fault],
  verbs: ["progress"],
  episodes: [faultyMinority],
  minServers: 3,
  isOptIn: true,
});
const damageScenario = (what: string, fault: faults.Fault) => ({
  title: `${what} on a minority`,
  primary: [fault],
  secondary: [isolation, kill],
  episodes: [damagedDisk],
  rounds: 2,
  minServers: 3,
  isOptIn: true,
});

export const clusterScenarios: Readonly<Record<string, ClusterScenario>> = {
  TestClusterPartitions: {
    title: "symmetric partitions",
    primary: [isolation, split],
    minServers: 2,
  },
  TestClusterOneWayCuts: {
    title: "one-way partitions",
    primary: [oneWayCut],
    losesReplies: true,
    minServers: 2,
  },
  TestClusterSlowLinks: { title: "slow links", primary: [slowLink], minServers: 2 },
  TestClusterResets: {
    title: "reset connections",
    primary: [reset],
    secondary: [slowLink],
    losesReplies: true,
    minServers: 2,
  },
  TestClusterPauses: {
    title: "paused servers",
    primary: [pause],
    secondary: [slowLink, isolation],
  },
  TestClusterStaleLeaders: {
    title: "a leader that has missed an election",
    ...scriptedScenario(staleLeader),
    verbs: ["pause", "isolate"],
  },
  TestClusterKills: { title: "killed servers", primary: [kill] },
  TestClusterKillsAtWrites: {
    title: "kills at a write or sync",
    primary: crashPoints,
    secondary: [isolation, pause, kill],
    ending: { episode: crashInRestore("kill"), percent: 35 },
  },
  TestClusterLongOutages: {
    title: "servers that return after minutes",
    verbs: ["blackout", "outage"],
    episodes: [longOutage],
    rounds: 1,
  },
  TestClusterStalledDisks: { title: "blocked disks", primary: [stalledDisk] },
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
    primary: outages,
    verbs: ["transfer"],
    needs: ["Transfer"],
    minServers: 2,
  },
  TestClusterMembers: {
    title: "membership changes under faults",
    ...membershipScenario,
    changes: ["AddMember", "RemoveMember"],
    verbs: ["add", "remove"],
    needs: ["AddMember", "RemoveMember"],
  },
  TestClusterWeather: {
    title: "all faults except power loss and the opt-in ones",
    primary: allFaults,
    secondary: allFaults,
    episodes: [underFaults, underFaults, underFaults, catchUp, failedElections],
  },
  TestClusterLeaderChurn: {
    title: "leader churn with restarting voters",
    ...scriptedScenario(leaderChurn),
    verbs: ["split"],
  },
  TestClusterNewLeaderReads: {
    title: "reads at a leader that has just won",
    ...scriptedScenario(readAtNewLeader),
    verbs: ["cut"],
  },
  TestClusterSnapshotCrashes: {
    title: "crashes while a snapshot is being installed",
    ...scriptedScenario(crashInSnapshot),
    ending: { episode: crashInRestore("kill"), percent: 100 },
    verbs: ["killAtWrite", "killAtSync", "killInInstall", "killInRestore"],
  },
  TestClusterOverlappingChanges: {
    title: "overlapping membership changes during leader churn",
    ...scriptedScenario(leaderChurn),
    mode: "overlap",
    changes: ["AddMember", "RemoveMember"],
    verbs: ["add", "remove"],
    needs: ["AddMember", "RemoveMember"],
  },
  TestClusterLostMessages: { title: "lost Raft messages", ...messageFaultScenario([lostMessages]) },
  TestClusterLateMessages: {
    title: "delayed, reordered and duplicated Raft messages",
    ...messageFaultScenario(lateMessages),
  },
  TestClusterCatchUp: {
    title: "faults while a follower catches up",
    primary: [throttledLink],
    secondary: [reset, isolation, kill, gracefulStop, ...crashPoints, lostMessages],
    verbs: ["pause", "isolate", "kill"],
    episodes: [catchUp],
    minServers: 3,
  },
  TestClusterMinorityDown: {
    title: "a minority that stays down after other faults",
    primary: outages,
    secondary: [lostMessages],
    changes: ["AddMember", "RemoveMember", "AddLearner", "PromoteLearner"],
    verbs: ["progress"],
    episodes: [underFaults, leaderChurn, failedElections].map(thenMinorityDown),
    rounds: 2,
    minServers: 3,
  },
  TestClusterLearners: {
    title: "learners that are added and promoted under faults",
    ...membershipScenario,
    changes: ["AddLearner", "PromoteLearner", "RemoveMember"],
    verbs: ["addLearner"],
    needs: ["AddLearner"],
  },
  TestClusterStops: {
    title: "SIGTERM, also during start-up",
    primary: [gracefulStop, faults.stopDuringStart],
    secondary: [isolation],
  },
  TestClusterRollingRestarts: {
    title: "rolling restarts under load",
    verbs: ["restart"],
    episodes: [rolling("restart")],
    rounds: 1,
  },
  TestClusterUpgrades: {
    title: "a rolling upgrade from the version of OldCommand",
    verbs: ["upgrade"],
    episodes: [rolling("upgrade")],
    rounds: 1,
    mode: "oldVersion",
    needs: ["OldCommand"],
  },
  TestClusterLivenessPartitions: livenessScenario("no network", isolation),
  TestClusterLivenessOneWayCuts: livenessScenario("one-way partitions", oneWayCut),
  TestClusterLivenessPauses: livenessScenario("been paused", pause),
  TestClusterLivenessKills: livenessScenario("been killed", faults.minorityKill),
  TestClusterLivenessStalledDisks: livenessScenario("blocked disks", stalledDisk),
  TestClusterLivenessStops: {
    title: "a server exits after SIGTERM",
    changes: ["AddMember", "RemoveMember"],
    verbs: ["shutDown"],
    episodes: [shutDown],
    isOptIn: true,
  },
  TestClusterIOErrors: {
    title: "EIO and ENOSPC on writes and syncs, and EIO during a restore",
    verbs: ["failWrites", "failSyncs", "fillDisk", "failRead"],
    episodes: [underFaults, failedRestore("kill")],
    primary: [faults.ioError(["kill", "reboot", "reboot"]), faults.fullDisk],
    secondary: [isolation, kill],
    isOptIn: true,
  },
  TestClusterErrorsAndPowerLoss: {
    title: "power loss soon after an I/O error",
    verbs: ["failWrites", "failSyncs", "failRead"],
    episodes: [underFaults, underFaults, failedRestore("powerOff")],
    primary: [faults.ioError(["powerOff"])],
    secondary: [isolation, faults.powerOff],
    isOptIn: true,
  },
  TestClusterDamageTruncatedFiles: damageScenario("truncated files", faults.truncatedFile),
  TestClusterDamageFlippedBits: damageScenario("flipped bits", faults.flippedBits),
  TestClusterDamageWipedDisks: damageScenario("wiped disks", faults.wipedDisk),
  TestClusterClockJumps: {
    title: "wall clocks that jump forward and back",
    primary: [faults.clockJump],
    secondary: [isolation, pause, kill],
    episodes: [underFaults, staleLease],
    isOptIn: true,
  },
  TestClusterLongLog: {
    title: "a log that is long enough for the servers' own snapshots",
    verbs: ["fill"],
    script: writeLongLog,
    isOptIn: true,
  },
};

/** Returns the steps of which at least one must take effect for a run of the test to count. */
export function primaryVerbsOf(test: string): readonly string[] {
  const { verbs, primary = [] } = clusterScenarios[test]!;
  return verbs ?? primary.flatMap((fault) => fault.verbs);
}
