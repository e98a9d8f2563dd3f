// The steps of a plan for real servers: `cluster:3 load:20 pause:L successor resume:L`.
// runtime/cluster takes them.
import type { Language, Meaning } from "../plans/language.ts";

const ms = [1, 60_000] as const;
const some = ["servers"] as const;
const pair = ["servers", "servers"] as const;
const someAndCount = ["servers", [1, 1000]] as const;

const before = (calls: string, set: string, count: string) =>
  count === "1"
    ? `before the next ${calls} of ${set}`
    : `before ${calls} ${count} of ${set} from now`;

const table = {
  cluster: {
    values: [[1, 7]],
    words: (size) => `start ${size} server${size === "1" ? "" : "s"}; call the leader L`,
  },
  wait: { values: [ms], words: (time) => `wait ${time} ms` },
  leader: { values: [], words: () => "wait for a leader, and call it L" },
  successor: { values: [], words: () => "wait until another server than L leads" },
  load: { values: [ms], words: (gap) => `from now on each client calls about every ${gap} ms` },
  quiet: { values: [], words: () => "the clients stop" },
  write: {
    values: someAndCount,
    words: (set, count) =>
      `send ${count === "1" ? "one write" : `${count} writes at once`} to ${set}`,
  },
  read: { values: some, words: (set) => `send one read to ${set}` },
  isolate: { values: some, words: (set) => `cut all links of ${set}` },
  split: { values: ["groups"], words: (groups) => `split the network: ${groups}` },
  cut: { values: pair, words: (from, to) => `drop all packets from ${from} to ${to}` },
  mend: { values: pair, words: (from, to) => `let packets pass from ${from} to ${to}` },
  slow: {
    values: [...pair, ms],
    words: (from, to, time) => `packets take ${time} ms from ${from} to ${to}`,
  },
  latency: { values: [ms], words: (time) => `packets take ${time} ms between all servers` },
  reset: { values: pair, words: (a, b) => `reset the connections between ${a} and ${b}` },
  heal: { values: [], words: () => "end all cuts and slow links" },
  pause: { values: some, words: (set) => `pause ${set}` },
  resume: { values: some, words: (set) => `let ${set} go on after the pause` },
  kill: { values: some, words: (set) => `kill ${set}` },
  powerOff: { values: some, words: (set) => `cut the power of ${set}` },
  start: { values: some, words: (set) => `start ${set}, if down` },
  killAtWrite: {
    values: someAndCount,
    words: (set, count) => `kill and restart ${before("write", set, count)}`,
  },
  killAtSync: {
    values: someAndCount,
    words: (set, count) => `kill and restart ${before("sync", set, count)}`,
  },
  powerOffAt: {
    values: someAndCount,
    words: (set, count) => `cut the power and restart ${before("write or sync", set, count)}`,
  },
  tornWrites: { values: [], words: () => "from now on a power loss may keep a part of a write" },
  looseFolders: {
    values: [],
    words: () => "from now on a power loss may undo a rename until its folder is synced",
  },
  stallDisk: { values: some, words: (set) => `stall the disk of ${set}: no sync returns` },
  resumeDisk: { values: some, words: (set) => `let the disk of ${set} go on` },
  transfer: {
    values: pair,
    words: (from, to) => `ask ${from} to transfer its leadership to ${to}`,
    method: "Transfer",
  },
  do: { values: ["name", "servers"], words: (name, set) => `${name} on ${set}`, method: "Actions" },
  add: { values: [], words: () => "begin to add a new member", method: "AddMember" },
  remove: { values: some, words: (set) => `begin to remove ${set}`, method: "RemoveMember" },
} satisfies Record<string, Meaning>;

export type ClusterVerb = keyof typeof table;

/** L is the leader as of the latest step `leader`. F, G and so on are the members after it. */
export const clusterRoles = "LFGHIJK";

export const clusterLanguage: Language = {
  meanings: table,
  roles: Object.fromEntries([...clusterRoles].map((letter) => [letter, letter])),
  end: "end all faults: each server must recover",
};
