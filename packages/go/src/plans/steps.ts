// The steps of a plan, and their text: `servers:5 snapshots:4 elect:0 submit:4 restart:L`.
// runtime/plan takes them.
import { clusterLanguage } from "../servers/steps.ts";
import type { Language, Meaning, Step } from "./language.ts";

export type { Step };

const ms = [1, 20_000] as const;
const count = [1, 1000] as const;
const perCent = [1, 100] as const;
const some = ["servers"] as const;
const pair = ["servers", "servers"] as const;

const counted = (number: string, noun: string) => `${number} ${noun}${number === "1" ? "" : "s"}`;
const saveOf = (set: string, nth: string) =>
  nth === "1" ? `the next save of ${set}` : `save ${nth} of ${set}, counted from now`;

const oneWay = "cut a link in one direction";
const lateRequests = "delay a request by more than 27 ms";
const repeats = "deliver a request twice";
const atSaves = "crash a server at a save on purpose";

const table = {
  servers: { values: [[3, 7]], words: (size) => `start ${size} servers` },
  snapshots: {
    values: [count],
    words: (every) =>
      `services take a snapshot after every ${every === "1" ? "command" : `${every} commands`}`,
    needs: "snapshots",
  },
  wait: { values: [ms], words: (time) => `wait ${time} ms` },
  submit: {
    values: [count],
    words: (number) => `give each leader ${counted(number, "command")}`,
    needs: "commands",
  },
  submitLarge: {
    values: [count, [1, 2 ** 20]],
    words: (number, bytes) => `give each leader ${counted(number, "command")} of ${bytes} bytes`,
    needs: "commands",
  },
  elect: {
    values: some,
    words: (set) =>
      set === "all servers"
        ? "wait for a leader"
        : set.includes(" and ")
          ? `wait until one of ${set} leads`
          : `let ${set} win an election: until then, the requests of the others are lost`,
  },
  split: { values: ["groups"], words: (groups) => `split the network: ${groups}` },
  isolate: { values: some, words: (set) => `disconnect ${set}` },
  cut: { values: pair, words: (from, to) => `lose all from ${from} to ${to}`, never: oneWay },
  heal: { values: [], words: () => "connect all servers" },
  holdRequests: {
    values: pair,
    words: (from, to) => `hold back the requests from ${from} to ${to}`,
    never: lateRequests,
  },
  holdReplies: {
    values: pair,
    words: (from, to) => `hold back the replies from ${from} to ${to}`,
  },
  pass: { values: [], words: () => "let new messages pass; the held ones stay behind" },
  release: { values: [], words: () => "deliver the messages that were held back" },
  lose: { values: [perCent], words: (share) => `from now on lose ${share}% of the messages` },
  lateRequests: {
    values: [ms],
    words: (most) => `from now on delay half of the requests by up to ${most} ms`,
    never: lateRequests,
  },
  lateReplies: {
    values: [ms],
    words: (most) => `from now on delay half of the replies by up to ${most} ms`,
  },
  lateFailures: {
    values: [[1, 7000]],
    words: (most) => `from now on a call without a reply fails after up to ${most} ms`,
  },
  twice: {
    values: [perCent],
    words: (share) => `from now on deliver ${share}% of the requests twice`,
    never: repeats,
  },
  repeat: {
    values: [count],
    words: (number) => `deliver ${counted(number, "earlier request")} again`,
    never: repeats,
  },
  crash: { values: some, words: (set) => `crash ${set}`, needs: "crashes" },
  start: { values: some, words: (set) => `start ${set}, if down`, needs: "crashes" },
  restart: { values: some, words: (set) => `crash and restart ${set}`, needs: "crashes" },
  restartBeforeSave: {
    values: ["servers", count],
    words: (set, nth) => `crash and restart just before ${saveOf(set, nth)}`,
    needs: "crashes",
    never: atSaves,
  },
  restartAfterSave: {
    values: ["servers", count],
    words: (set, nth) => `crash and restart just after ${saveOf(set, nth)}`,
    needs: "crashes",
    never: atSaves,
  },
  restartVoters: {
    values: some,
    words: (set) => `from now on crash and restart ${set} after each reply to a candidate`,
    needs: "crashes",
  },
  pause: { values: some, words: (set) => `pause ${set}`, never: "pause a server" },
  resume: { values: some, words: (set) => `let ${set} go on after the pause` },
  slowService: {
    values: ["servers", [1, 500]],
    words: (set, time) => `from now on a service takes ${time} ms for each message, on ${set}`,
    never: "have a slow service",
  },
  slowDisk: {
    values: ["servers", [1, 100]],
    words: (set, time) => `from now on a save takes ${time} ms, on ${set}`,
    needs: "crashes",
    never: "have a slow disk",
  },
  calm: { values: [], words: () => "end all losses, delays and planned crashes" },
  agree: { values: some, words: (set) => `end the faults of ${set}, which must agree` },
  catchUp: {
    values: [],
    words: () => "end all faults: all servers must catch up without a new command",
    needs: "commands",
  },
  stepDown: {
    values: [],
    words: () => "a leader that reaches a server in a later term must step down",
  },
  flood: {
    values: [],
    words: () => "end all faults, and restart the leader while requests of old terms keep arriving",
    needs: "crashes",
    never: repeats,
  },
  heartbeats: {
    values: [],
    words: () => "let the leader win twice more: it must not send more heartbeats than before",
  },
  economy: {
    values: [],
    words: () => "elect another leader: it must not send the log to servers that have it",
    needs: "commands",
  },
} satisfies Record<string, Meaning>;

export type Verb = keyof typeof table;
export const meanings: Language["meanings"] = table;

const labLanguage: Language = {
  meanings,
  roles: { L: "the leader", F: "a follower" },
  end: "end all faults: all servers must agree",
};

/** The first step says whether a plan is for a lab or for real servers. */
export function languageOf(steps: readonly Step[]): Language {
  return steps[0]![0].toLowerCase() === "cluster" ? clusterLanguage : labLanguage;
}

/** A text is no plan. The message says why. */
export class BadPlan extends Error {}

export function formatPlan(steps: readonly Step[]): string {
  return steps.map((step) => step.join(":")).join(" ");
}

export function sizeOf(steps: readonly Step[]): number {
  return Number(steps[0]![1]);
}

/** Returns the size of all large commands in the text of a plan. */
export function largeBytesOf(plan: string): number {
  const steps = [...plan.matchAll(/\bsubmitLarge:(\d+):(\d+)/g)];
  return steps.reduce((sum, [, count, bytes]) => sum + Number(count) * Number(bytes), 0);
}

/** Returns the steps in a text. Throws BadPlan. */
export function parsePlan(text: string): readonly Step[] {
  const steps = text
    .trim()
    .split(/\s+/)
    .map((word) => word.split(":")) as unknown as Step[];
  if (/[,;]/.test(text))
    throw new BadPlan(
      "it must have no commas or semicolons: spaces separate the steps, as in 'servers:3 crash:02'",
    );
  if (!["servers", "cluster"].includes(steps[0]![0].toLowerCase()))
    throw new BadPlan(
      "it must begin with a step such as servers:3, or cluster:3 for real servers, " +
        `not with '${steps[0]!.join(":")}'`,
    );
  for (const [at, step] of steps.entries()) {
    const fault = faultOf(step, at, steps);
    if (fault !== undefined) throw new BadPlan(`in step ${at + 1}, '${step.join(":")}', ${fault}`);
  }
  return steps;
}

function faultOf([verb, ...values]: Step, at: number, steps: readonly Step[]): string | undefined {
  const [{ meanings, roles }, size] = [languageOf(steps), sizeOf(steps)];
  if (!Object.hasOwn(meanings, verb)) {
    const verbs = Object.keys(meanings);
    const meant = verbs.find((each) => each.toLowerCase() === verb.toLowerCase());
    return meant ? `the verb is written ${meant}` : `the verb must be one of ${verbs.join(", ")}`;
  }
  const second = "snapshots" in meanings ? ", and snapshots the second" : "";
  if (at !== ({ servers: 0, cluster: 0, snapshots: 1 }[verb] ?? at))
    return `the place is wrong: ${steps[0]![0]} must be the first step${second}`;
  const kinds = meanings[verb]!.values;
  if (values.length !== kinds.length)
    return `${verb} needs ${counted(String(kinds.length), "value")}, each after a colon`;
  for (const [i, kind] of kinds.entries()) {
    const value = values[i]!;
    if (typeof kind !== "string") {
      if (!/^\d+$/.test(value) || Number(value) < kind[0] || Number(value) > kind[1])
        return `'${value}' must be a number from ${kind[0]} to ${kind[1]}`;
      continue;
    }
    if (kind === "name") continue;
    const added = steps.filter(([each]) => each === "add").length;
    const letters = Object.keys(roles).slice(0, size + added);
    const isSet = new RegExp(`^(?:all|[0-${size - 1}${letters.join("")}]+)$`);
    if (!(kind === "groups" ? value.split("/") : [value]).every((set) => isSet.test(set)))
      return `servers must be all, ${letters.join(", ")}, or digits from 0 to ${size - 1}`;
  }
  // No Raft could pass otherwise.
  if (verb === "agree" && values[0] !== "all" && new Set(values[0]!.match(/\d/g)).size <= size / 2)
    return "the digits must be those of a majority";
  return undefined;
}
