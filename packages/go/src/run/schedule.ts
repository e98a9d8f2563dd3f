import { testerEndings } from "../build/tester-files.ts";

/** Which goroutine runs next; see runtime/library/runtime/orders.go. */
interface Order {
  readonly name: "in turn" | "at random" | "by priority";
  /** At one in `rate` operations that synchronize, a goroutine yields or gets a new priority. */
  readonly rate: number;
}

/**
 * The order of the goroutines of a run, and its delays. Most seeds have some delays: before a lock
 * is taken, at any operation that synchronizes (`points`), when a goroutine starts, or of replies.
 * Harsh schedules also hold replies until the caller is in a later term.
 */
export interface Schedule {
  readonly name: "plain" | "locks" | "points" | "starts" | "replies" | "held replies";
  /** One in `rate` of these operations is delayed by up to `maxMs`; 0 for no delays. */
  readonly rate: number;
  readonly maxMs: number;
  /** Default: in turn. */
  readonly order?: Order;
  /**
   * Virtual nanoseconds that encoding a byte takes. The default is 100, so that time passes for
   * clients that call in a loop.
   */
  readonly perEncodedByteNs?: number;
  /**
   * Whether timers of labs end at whole milliseconds. Then more events coincide, such as a crash
   * and the delivery of a command.
   */
  readonly hasTicks?: boolean;
}

export const plain: Schedule = { name: "plain", rate: 0, maxMs: 0, hasTicks: true };

const gentle: readonly Schedule[] = [
  plain,
  { name: "locks", rate: 4, maxMs: 3 },
  { name: "starts", rate: 4, maxMs: 20 },
  { name: "replies", rate: 4, maxMs: 200 },
];

const harsh: readonly Schedule[] = [
  { name: "locks", rate: 2, maxMs: 5 },
  { name: "starts", rate: 4, maxMs: 30 },
  { name: "replies", rate: 2, maxMs: 400 },
  { name: "held replies", rate: 8, maxMs: 2000 },
];

/**
 * Only outside the labs. Their testers take a command that a killed server sends a moment later for
 * one of its successor, so a delay before that send would fail correct code.
 */
const points: Schedule = { name: "points", rate: 12, maxMs: 3 };
/** A goroutine that starts 5 ms late, as on a busy machine, misses all that a short test does. */
const lateStarts: Schedule = { name: "starts", rate: 4, maxMs: 160 };

const inTurn: Order = { name: "in turn", rate: 1 };
const orders: readonly Order[] = [
  inTurn,
  ...[2, 4, 16, 128].map((rate) => ({ name: "at random", rate }) as const),
  ...[4, 16, 256].map((rate) => ({ name: "by priority", rate }) as const),
];

/**
 * The labs' tests that count messages, measure speed, or allow two seconds for many operations on
 * shards. Delays would fail correct code, so these only start goroutines in random order, in 2 ms.
 */
const timedTests =
  /^Test(?:RPCBytes|Count|Speed|StaticShards|Progress\w+5|Rejection5|JoinLeave5B)\d?[A-D]?$/;
const fastMachine: Schedule = { name: "starts", rate: 1, maxMs: 2, perEncodedByteNs: 10 };

/** Returns the schedule for a test and a seed of 16 hexadecimal digits. */
export function scheduleOf(test: string, seed: string, isHarsh: boolean, isLab = true): Schedule {
  const bits = Number.parseInt(seed.slice(-2), 16);
  const order = orders[(bits >> 2) % orders.length]!;
  if (timedTests.test(test)) return { ...fastMachine, order };
  const delays = (isHarsh ? harsh : gentle)[bits % 4]!;
  if (isLab) return { ...delays, order };
  // Only labs have replies that can be delayed.
  if (/replies/.test(delays.name)) return { ...points, order };
  return { ...(delays.name === "starts" && bits >= 128 ? lateStarts : delays), order };
}

/**
 * The unit in which `maxMs` counts for goroutines, and the other settings of `raftStressSchedule`.
 * The timeouts of the labs are hundreds of milliseconds; other packages have some of a few. The
 * tester fails a test after 120 s, which 40,000 calls in a row would take if their delays went on.
 */
const scales = {
  lab: { unitNs: 1_000_000, share: 0, loopUnits: 1, endMs: 60_000 },
  other: { unitNs: 30_000, share: 4, loopUnits: 10, endMs: 0 },
};

/** Returns the environment variables that pass a schedule on. They have one length for all. */
export function scheduleVariables(
  seed: string,
  { name, rate, maxMs, hasTicks, order = inTurn }: Schedule,
  isLab: boolean,
): Readonly<Record<string, string>> {
  const random = Number.parseInt(seed.slice(0, 7), 16) ^ Number.parseInt(seed.slice(-7), 16);
  const numbers = (...values: readonly number[]) =>
    values.map((value) => String(value).padStart(9, "0")).join(",");
  const orderNumber = ["in turn", "at random", "by priority"].indexOf(order.name);
  const delayAt = ["locks", "points", "starts"].indexOf(name) + 1;
  const { unitNs, share, loopUnits, endMs } = isLab ? scales.lab : scales.other;
  const delays = [delayAt, rate, maxMs, unitNs, share, loopUnits, endMs];
  const replyDelays = /replies/.test(name) ? [rate, maxMs] : [0, 0];
  return {
    RAFT_STRESS_SCHEDULE: numbers(random, orderNumber, order.rate, ...delays),
    RAFT_STRESS_REPLIES: numbers(random, ...replyDelays, name === "held replies" ? 1 : 0),
    RAFT_STRESS_TICK: numbers(isLab && hasTicks ? 1_000_000 : 1),
    RAFT_STRESS_TESTER: isLab ? testerEndings.map((end) => `${end},`).join("") : "",
  };
}
