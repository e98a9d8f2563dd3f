// The steps that inject and end faults. runtime/cluster/faults.go executes them.
import type { StepDefinition } from "@raft-stress/plans";
import { clockMsRange, messageTypes, msRange, oneSet, setAndCount, twoSets } from "./values.ts";

export interface ClusterStepDefinition extends StepDefinition {
  /** The method of RaftStressCluster that the step needs. */
  readonly method?: string;
  /** Whether the step works only through the hooks in a supported Raft library. */
  readonly needsHooks?: true;
}

/** The steps that inject faults. The driver counts how often each one takes effect. */
export const faultSteps = {
  isolate: { values: oneSet, describe: (set) => `isolate ${set}` },
  split: { values: ["groups"], describe: (groups) => `partition the network: ${groups}` },
  cut: { values: twoSets, describe: (from, to) => `drop all packets from ${from} to ${to}` },
  slow: {
    values: [...twoSets, msRange],
    describe: (from, to, time) => `packets take ${time} ms from ${from} to ${to}`,
  },
  throttle: {
    values: [...twoSets, [1, 60_000]],
    describe: (from, to, rate) => `limit each connection from ${from} to ${to} to ${rate} kB/s`,
  },
  reset: { values: twoSets, describe: (a, b) => `reset the connections between ${a} and ${b}` },
  drop: messageFaultStep([1, 100], (messages, percent) => `drop ${percent}% of ${messages}`),
  duplicate: messageFaultStep(
    msRange,
    (messages, time) => `deliver ${messages} again after ${time} ms`,
  ),
  reorder: messageFaultStep(
    msRange,
    (messages, time) => `delay half of ${messages} by up to ${time} ms`,
  ),
  delay: messageFaultStep(msRange, (messages, time) => `delay ${messages} by ${time} ms`),

  pause: { values: oneSet, describe: (set) => `pause ${set}` },
  kill: { values: oneSet, describe: (set) => `kill ${set}` },
  killAtWrite: stepBeforeCall("kill and restart", "write"),
  killAtSync: stepBeforeCall("kill and restart", "sync"),
  killInInstall: stepInSnapshot("kill it", "receives a snapshot"),
  killInRestore: stepInSnapshot("kill it", "calls Restore"),
  stop: { values: oneSet, describe: (set) => `send SIGTERM to ${set}` },
  restart: { values: oneSet, describe: (set) => `stop and restart ${set}, one at a time` },
  upgrade: {
    values: oneSet,
    describe: (set) => `stop ${set} and start the new version, one at a time`,
    method: "OldCommand",
  },
  powerOff: { values: oneSet, describe: (set) => `cut the power of ${set}` },
  powerOffAt: stepBeforeCall("power-cycle", "write or sync"),
  powerOffInInstall: stepInSnapshot("cut its power", "receives a snapshot"),
  powerOffInRestore: stepInSnapshot("cut its power", "calls Restore"),
  reboot: { values: oneSet, describe: (set) => `kill ${set} and reboot without a power loss` },

  stallDisk: { values: oneSet, describe: (set) => `block the disk of ${set}: no sync returns` },
  failWrites: ioErrorStep("write"),
  failSyncs: ioErrorStep("sync"),
  failRead: {
    values: setAndCount,
    describe: (set, count) =>
      count === "1"
        ? `fail the next read of a file on ${set} with EIO`
        : `fail read number ${count} of a file on ${set} with EIO, counted from now`,
  },
  fillDisk: {
    values: oneSet,
    describe: (set) => `fill the disk of ${set}: writes and syncs fail with ENOSPC`,
  },
  truncateFile: { values: oneSet, describe: (set) => `kill ${set} and truncate one of its files` },
  flipBit: { values: oneSet, describe: (set) => `kill ${set} and flip a bit in one of its files` },
  wipeDisk: { values: oneSet, describe: (set) => `kill ${set} and delete all its files` },

  clockAhead: clockStep("ahead of"),
  clockBehind: clockStep("behind"),
} satisfies Record<string, ClusterStepDefinition>;

/** The steps that end one kind of fault. */
export const endingSteps = {
  mend: { values: twoSets, describe: (from, to) => `restore the link from ${from} to ${to}` },
  resume: { values: oneSet, describe: (set) => `resume ${set}` },
  resumeDisk: { values: oneSet, describe: (set) => `resume the disk of ${set}` },
  freeDisk: { values: oneSet, describe: (set) => `free up space on the disk of ${set}` },
  resetClock: {
    values: oneSet,
    describe: (set) => `set the wall clock of ${set} to the true time`,
  },
} satisfies Record<string, ClusterStepDefinition>;

function messageFaultStep(
  range: readonly [min: number, max: number],
  describe: (messages: string, amount: string) => string,
): ClusterStepDefinition {
  return {
    values: ["name", ...twoSets, range],
    needsHooks: true,
    check: ([type]) =>
      messageTypes.includes(type!)
        ? undefined
        : `the type of message must be one of ${messageTypes.join(", ")}`,
    describe: (type, from, to, amount) =>
      describe(`the ${type === "all" ? "Raft" : type} messages from ${from} to ${to}`, amount),
  };
}

/** A step that acts just before the nth system call of some kind. */
function stepBeforeCall(action: string, calls: string): StepDefinition {
  return {
    values: setAndCount,
    describe: (set, count) =>
      count === "1"
        ? `${action} ${set} before its next ${calls}`
        : `${action} ${set} before ${calls} number ${count}, counted from now`,
  };
}

/** A step that counts writes and syncs from a moment of a snapshot's installation to its end. */
function stepInSnapshot(action: string, moment: string): ClusterStepDefinition {
  return {
    values: setAndCount,
    needsHooks: true,
    shrinksCount: true,
    describe: (set, count) =>
      `when ${set} ${moment}, ${action} before ` +
      `${count === "1" ? "its next write or sync" : `write or sync number ${count}`}`,
  };
}

function ioErrorStep(call: string): StepDefinition {
  return {
    values: setAndCount,
    shrinksCount: true,
    describe: (set, count) =>
      `fail the next ${count === "1" ? call : `${count} ${call}s`} of ${set} with EIO`,
  };
}

function clockStep(relation: string): StepDefinition {
  return {
    values: [...oneSet, clockMsRange],
    describe: (set, time) => `set the wall clock of ${set} ${time} ms ${relation} the true time`,
  };
}
