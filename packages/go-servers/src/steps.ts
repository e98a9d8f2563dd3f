// The steps of a plan for real servers: `cluster:3 load:20 pause:L successor resume:L`.
// runtime/cluster executes them.
import type { Language } from "@raft-stress/plans";
import { type ClusterStepDefinition, endingSteps, faultSteps } from "./fault-steps.ts";
import { clusterRoles, msRange, oneSet, setAndCount, twoSets } from "./values.ts";

/** The plan of the fault-free run that comes before the first test. */
export const trialPlan = "trial";

export function isTrialPlan(plan: string | undefined): boolean {
  return plan?.split(/[: ]/)[0] === trialPlan;
}

/** All that distinguishes trial runs is in their plans, so that their logs can be replayed. */
interface TrialSettings {
  /** Undefined for all. */
  readonly workloads: readonly string[] | undefined;
  /** The `choiceText` of the candidates for a Raft's state that are read. */
  readonly fields?: string;
  /** Whether the run only finds out if writes reach the disks. */
  readonly triesDisks?: boolean;
}

export function trialPlanWith({ workloads, fields, triesDisks }: TrialSettings): string {
  const first = workloads ? `${trialPlan}:${workloads.join()}` : trialPlan;
  return [first, fields && `fields:${fields}`, triesDisks && "disks"].filter(Boolean).join(" ");
}

export function fieldsOfTrial(plan: string): string | undefined {
  return / fields:(\d+)/.exec(plan)?.[1];
}

/** The steps that do not belong to a single fault. */
const generalSteps = {
  cluster: {
    position: 0,
    values: [[1, 7]],
    describe: (size) => `start ${size} server${size === "1" ? "" : "s"}; call the leader L`,
  },
  wait: { isAdditive: true, values: [msRange], describe: (time) => `wait ${time} ms` },
  outage: {
    isAdditive: true,
    shrinksCount: true,
    values: [[1, 3600]],
    describe: (time) => `let ${time} s pass, and allow longer for recovery`,
  },
  // One step, so that shrinking cannot remove the kill and leave a long, costly wait.
  blackout: {
    shrinksCount: true,
    values: [[1, 86_400]],
    describe: (time) => `kill all servers, and start them again after ${time} s`,
  },
  leader: { part: "episode", values: [], describe: () => "wait for a leader, and call it L" },
  successor: { values: [], describe: () => "wait until a server other than L is the leader" },
  load: {
    part: "setting",
    values: [msRange],
    describe: (gap) => `from now on each client sends a request about every ${gap} ms`,
  },
  progress: { values: [], describe: () => "a write must succeed while the faults last" },
  shutDown: { values: oneSet, describe: (set) => `send SIGTERM to ${set}, which must exit` },
  overlap: {
    part: "setting",
    values: [],
    describe: () => "from now on membership changes may overlap",
  },
  quiet: { part: "setting", values: [], describe: () => "stop the clients" },
  write: {
    part: "request",
    shrinksCount: true,
    values: setAndCount,
    describe: (set, count) =>
      `send ${count === "1" ? "one write" : `${count} writes at once`} to ${set}`,
  },
  writeLarge: {
    part: "request",
    shrinksCount: true,
    values: setAndCount,
    describe: (set, count) =>
      `send ${count === "1" ? "one large write" : `${count} large writes at once`} to ${set}`,
    method: "LargeValueSize",
  },
  values: {
    part: "setting",
    values: [[32, 65_536]],
    describe: (size) => `from now on half of the values are long, with up to ${size} bytes`,
  },
  overwriteSlow: {
    part: "setting",
    values: [msRange],
    describe: (time) =>
      `from now on a write that takes over ${time} ms is overwritten as soon as a read shows it`,
  },
  grow: {
    shrinksCount: true,
    values: [[1, 100]],
    describe: (size) => `write ${size} MB of large values to new keys`,
  },
  fillUpTo: {
    shrinksCount: true,
    values: [[1, 300_000]],
    describe: (count) =>
      `write up to ${count} times, or until the servers keep rewriting their state`,
  },
  fill: {
    shrinksCount: true,
    values: [[1, 300_000]],
    describe: (count) =>
      `write until ${count === "1" ? "one write is" : `${count} writes are`} acknowledged`,
  },
  awaitError: { values: oneSet, describe: (set) => `wait for the I/O errors of ${set}` },
  catchUp: { values: oneSet, describe: (set) => `give ${set} the time to catch up` },
  readAll: { values: oneSet, describe: (set) => `read all keys through ${set}` },
  overwrite: {
    part: "request",
    values: oneSet,
    describe: (set) => `write to ${set} under the key of the latest acknowledged write`,
  },
  delete: {
    part: "request",
    shrinksCount: true,
    values: setAndCount,
    describe: (set, count) =>
      `delete ${count === "1" ? "the oldest key" : `the ${count} oldest keys`} through ${set}`,
    method: "Delete",
  },
  read: { part: "request", values: oneSet, describe: (set) => `send one read to ${set}` },
  workload: {
    part: "setting",
    values: ["name", msRange],
    describe: (name, gap) => `from now on each client of ${name} calls about every ${gap} ms`,
    method: "Workloads",
  },
  invoke: {
    part: "request",
    shrinksCount: true,
    values: ["name", ...setAndCount],
    describe: (name, set, count) =>
      `send ${count === "1" ? "one operation" : `${count} operations`} of ${name} to ${set}`,
    method: "Workloads",
  },
  latency: {
    part: "setting",
    values: [msRange],
    describe: (time) => `packets take ${time} ms between all servers`,
  },
  buffers: {
    part: "setting",
    values: [[16, 2048]],
    describe: (size) => `throughout the run, a connection buffers ${size} KiB in each direction`,
  },
  finalRestart: {
    part: "setting",
    values: [],
    describe: () => "once the cluster has recovered, all servers will be killed and restarted",
  },
  endAtKnownStall: {
    part: "setting",
    values: [],
    describe: () => "the final checks end early if a known bug of the library stalls a server",
  },
  heal: { values: [], describe: () => "heal all faults of links and messages" },
  start: { values: oneSet, describe: (set) => `start ${set}, if down` },
  tornWrites: {
    part: "setting",
    values: [],
    describe: () => "from now on a power loss may keep a part of a write",
  },
  looseFolders: {
    part: "setting",
    values: [],
    describe: () => "from now on a power loss may undo a rename until its directory is synced",
  },
  transfer: {
    values: twoSets,
    describe: (from, to) => `ask ${from} to transfer its leadership to ${to}`,
    method: "Transfer",
  },
  do: {
    values: ["name", "servers"],
    describe: (name, set) => `${name} on ${set}`,
    method: "Actions",
  },
  snapshot: {
    values: setAndCount,
    describe: (set, count) =>
      `make ${set} take a snapshot, and keep ${count} of its entries in the log`,
  },
  add: {
    addsServer: true,
    values: [],
    describe: () => "start adding a new member",
    method: "AddMember",
  },
  addLearner: {
    addsServer: true,
    values: [],
    describe: () => "start adding a learner",
    method: "AddLearner",
  },
  promote: {
    values: oneSet,
    describe: (set) => `start promoting a learner among ${set}`,
    method: "PromoteLearner",
  },
  oldVersion: {
    part: "setting",
    position: 1,
    values: [],
    describe: () => "these servers run the old version",
    method: "OldCommand",
  },
  remove: { values: oneSet, describe: (set) => `start removing ${set}`, method: "RemoveMember" },
} satisfies Record<string, ClusterStepDefinition>;

export const clusterLanguage: Language<ClusterStepDefinition> = {
  definitions: { ...generalSteps, ...faultSteps, ...endingSteps },
  // The user's file says how many servers there are.
  canDropServers: false,
  // A run of real servers costs at least ten times as much as one of a lab.
  isCostly: true,
  maxRunsWithoutProgress: 40,
  roles: Object.fromEntries([...clusterRoles].map((letter) => [letter, letter])),
  end: "heal all faults: each server must recover",
};

/** The steps for which the driver counts how often they take effect. */
export const countedVerbs: readonly string[] = [
  ...Object.keys(faultSteps),
  ...["transfer", "add", "addLearner", "promote", "remove", "progress", "shutDown", "snapshot"],
  ...["fill", "grow", "readAll", "outage", "blackout", "delete"],
];
