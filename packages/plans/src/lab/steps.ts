// The steps of a plan, and their syntax: `servers:5 snapshots:4 elect:0 submit:4 restart:L`.
// go/runtime/plan and harness/src/scenarios/plans execute them.

import type { Language, Step, StepDefinition } from "../language.ts";
import { sizeOf } from "../text.ts";

/** A feature that a Raft must implement for a step or a test. Go has no `clocks` of servers. */
export type Ability = "commands" | "crashes" | "snapshots" | "clocks";

interface LabStepDefinition extends StepDefinition {
  readonly needs?: Ability;
  /** Completes the sentence "the course's tests never ...". */
  readonly never?: string;
}

const duration = [1, 20_000] as const;
const count = [1, 1000] as const;
const percent = [1, 100] as const;
const oneSet = ["servers"] as const;
const pair = ["servers", "servers"] as const;

const counted = (number: string, noun: string) => `${number} ${noun}${number === "1" ? "" : "s"}`;
const saveOf = (set: string, nth: string) =>
  nth === "1" ? `the next save of ${set}` : `save ${nth} of ${set}, counted from now`;

const oneWay = "cut a link in one direction";
const lateRequests = "delay a request by more than 27 ms";
const repeats = "deliver a request twice";
const atSaves = "crash a server at a save on purpose";

const table = {
  servers: { position: 0, values: [[3, 7]], describe: (size) => `start ${size} servers` },
  snapshots: {
    position: 1,
    shrinksCount: true,
    values: [count],
    describe: (every) =>
      `services take a snapshot after every ${every === "1" ? "command" : `${every} commands`}`,
    needs: "snapshots",
  },
  wait: { isAdditive: true, values: [duration], describe: (time) => `wait ${time} ms` },
  submit: {
    isAdditive: true,
    shrinksCount: true,
    values: [count],
    describe: (number) => `propose ${counted(number, "command")} to each leader`,
    needs: "commands",
  },
  submitLarge: {
    shrinksCount: true,
    values: [count, [1, 2 ** 20]],
    describe: (number, bytes) =>
      `propose ${counted(number, "command")} of ${bytes} bytes to each leader`,
    needs: "commands",
  },
  elect: {
    values: oneSet,
    describe: (set) =>
      set === "all servers"
        ? "wait for a leader"
        : set.includes(" and ")
          ? `wait until one of ${set} leads`
          : `let ${set} win an election: until then, the requests of the others are lost`,
  },
  split: { values: ["groups"], describe: (groups) => `partition the network: ${groups}` },
  isolate: { values: oneSet, describe: (set) => `disconnect ${set}` },
  cut: {
    values: pair,
    describe: (from, to) => `drop all messages from ${from} to ${to}`,
    never: oneWay,
  },
  heal: { values: [], describe: () => "connect all servers" },
  holdRequests: {
    values: pair,
    describe: (from, to) => `hold back the requests from ${from} to ${to}`,
    never: lateRequests,
  },
  holdReplies: {
    values: pair,
    describe: (from, to) => `hold back the replies from ${from} to ${to}`,
  },
  pass: {
    values: [],
    describe: () => "deliver new messages again, but keep holding the earlier ones",
  },
  release: { values: [], describe: () => "deliver the messages that were held back" },
  lose: { values: [percent], describe: (rate) => `from now on drop ${rate}% of the messages` },
  lateRequests: {
    values: [duration],
    describe: (maxMs) => `from now on delay half of the requests by up to ${maxMs} ms`,
    never: lateRequests,
  },
  lateReplies: {
    values: [duration],
    describe: (maxMs) => `from now on delay half of the replies by up to ${maxMs} ms`,
  },
  lateFailures: {
    values: [[1, 7000]],
    describe: (maxMs) => `from now on a call without a reply fails after up to ${maxMs} ms`,
  },
  twice: {
    values: [percent],
    describe: (rate) => `from now on deliver ${rate}% of the requests twice`,
    never: repeats,
  },
  repeat: {
    shrinksCount: true,
    values: [count],
    describe: (number) => `deliver ${counted(number, "earlier request")} again`,
    never: repeats,
  },
  crash: { values: oneSet, describe: (set) => `crash ${set}`, needs: "crashes" },
  start: { values: oneSet, describe: (set) => `start ${set}, if down`, needs: "crashes" },
  restart: { values: oneSet, describe: (set) => `crash and restart ${set}`, needs: "crashes" },
  restartBeforeSave: {
    values: ["servers", count],
    describe: (set, nth) => `crash and restart just before ${saveOf(set, nth)}`,
    needs: "crashes",
    never: atSaves,
  },
  restartAfterSave: {
    values: ["servers", count],
    describe: (set, nth) => `crash and restart just after ${saveOf(set, nth)}`,
    needs: "crashes",
    never: atSaves,
  },
  restartVoters: {
    values: oneSet,
    describe: (set) => `from now on crash and restart ${set} after each reply to a candidate`,
    needs: "crashes",
  },
  pause: { values: oneSet, describe: (set) => `pause ${set}`, never: "pause a server" },
  resume: { values: oneSet, describe: (set) => `resume ${set}` },
  slowService: {
    values: ["servers", [1, 500]],
    describe: (set, time) => `from now on a service takes ${time} ms for each message, on ${set}`,
    never: "have a slow service",
  },
  slowDisk: {
    values: ["servers", [1, 100]],
    describe: (set, time) => `from now on a save takes ${time} ms, on ${set}`,
    needs: "crashes",
    never: "have a slow disk",
  },
  clockRate: {
    values: ["servers", [10, 1000]],
    describe: (set, rate) => `from now on clocks run at ${rate}% of their speed, on ${set}`,
    needs: "clocks",
  },
  calm: { values: [], describe: () => "end all losses, delays and planned crashes" },
  agree: {
    values: oneSet,
    describe: (set) => `heal the faults of ${set}, which must reach agreement`,
    // Without a majority, no Raft could pass.
    check: ([set = ""], size) =>
      set === "all" || new Set(set.match(/\d/g)).size > size / 2
        ? undefined
        : "the listed servers must form a majority",
  },
  catchUp: {
    values: [],
    describe: () => "heal all faults: all servers must catch up without a new command",
    needs: "commands",
  },
  stepDown: {
    values: [],
    describe: () => "a leader that reaches a server in a later term must step down",
  },
  flood: {
    values: [],
    describe: () =>
      "heal all faults, and restart the leader while requests of old terms keep arriving",
    needs: "crashes",
    never: repeats,
  },
  heartbeats: {
    values: [],
    describe: () => "let the leader win twice more: it must not send more heartbeats than before",
  },
  economy: {
    values: [],
    describe: () => "elect another leader: it must not send the log to servers that have it",
    needs: "commands",
  },
} satisfies Record<string, LabStepDefinition>;

export type Verb = keyof typeof table;
export const labStepDefinitions: Language<LabStepDefinition>["definitions"] = table;

export const labLanguage: Language<LabStepDefinition> = {
  canDropServers: true,
  notes: unusualFaults,
  definitions: labStepDefinitions,
  roles: { L: "the leader", F: "a follower" },
  end: "heal all faults: all servers must agree",
};

/** Returns a note that lists the faults in `steps` that the course's tests never inject, if any. */
function unusualFaults(steps: readonly Step[]): readonly string[] {
  const overlaps = ([verb, groups = ""]: Step) => verb === "split" && /([\dLF]).*\1/.test(groups);
  const never = new Set([
    ...(sizeOf(steps) % 2 === 0 ? ["have an even number of servers"] : []),
    ...(steps.some(overlaps) ? ["connect a server to two sides of a partition"] : []),
    ...steps.flatMap(([verb]) => labStepDefinitions[verb]!.never ?? []),
  ]);
  if (never.size === 0) return [];
  const faults = [...never].join(", or ");
  return [`the course's tests never ${faults}; whether this bug needs that is not known`];
}

/** Returns the total size in bytes of the large commands in a plan. */
export function largeBytesOf(plan: string): number {
  const steps = [...plan.matchAll(/\bsubmitLarge:(\d+):(\d+)/g)];
  return steps.reduce((sum, [, count, bytes]) => sum + Number(count) * Number(bytes), 0);
}
