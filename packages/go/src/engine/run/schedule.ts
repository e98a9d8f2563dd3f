import { createHash } from "node:crypto";
import { testerEndings } from "../../verdict/tester-files.ts";
import { encodeLines, parseSlowLines } from "./slow-lines.ts";
import { anyTimeOfDay, timeIn } from "./start-time.ts";
import { parseKinds, parseTimeOfDay, type ScheduleKind, type Variation } from "./variation.ts";

/** Which goroutine runs next; see runtime/library/runtime/orders.go. */
interface Order {
  readonly name: "in turn" | "at random" | "by priority";
  /** At one in `rate` operations that synchronize, a goroutine yields or gets a new priority. */
  readonly rate: number;
}

/** The kinds of delays, in the order in which runtime/library/runtime/delays.go numbers them. */
const delayNames = [
  ...["plain", "locks", "replies", "held replies", "starts", "points", "stalls", "slow line"],
] as const;

/** The order of the goroutines of a run, its delays, and the time at which it starts. */
export interface Schedule {
  readonly name: (typeof delayNames)[number];
  /**
   * One in `rate` operations of this kind is delayed by up to `maxMs`; 0 for no delays. The slow
   * line is the `rate`-th that the run reaches.
   */
  readonly rate: number;
  readonly maxMs: number;
  /** Milliseconds since midnight in UTC, also of a later day; undefined for the usual start. */
  readonly startOfDayMs?: number | undefined;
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

const plain: Schedule = { name: "plain", rate: 0, maxMs: 0, hasTicks: true };
const points: Schedule = { name: "points", rate: 12, maxMs: 3 };
const stalls: Schedule = { name: "stalls", rate: 1, maxMs: 50 };
const slowLine: Schedule = { name: "slow line", rate: 1, maxMs: 0 };
const heldReplies: Schedule = { name: "held replies", rate: 8, maxMs: 2000 };
/** A goroutine that starts 5 ms late, as on a busy machine, misses all that a short test does. */
const lateStarts: Schedule = { name: "starts", rate: 4, maxMs: 160 };

const gentle = {
  locks: { name: "locks", rate: 4, maxMs: 3 },
  starts: { name: "starts", rate: 4, maxMs: 20 },
  replies: { name: "replies", rate: 4, maxMs: 200 },
} as const;
const harsh = {
  locks: { name: "locks", rate: 2, maxMs: 5 },
  starts: { name: "starts", rate: 4, maxMs: 30 },
  replies: { name: "replies", rate: 2, maxMs: 400 },
} as const;

/** Returns the delays among which a seed chooses. */
function mixOf(kinds: readonly ScheduleKind[] | undefined, isHarsh: boolean, isLab: boolean) {
  const { locks, starts, replies } = isHarsh ? harsh : gentle;
  if (kinds === undefined && !isLab)
    return [plain, locks, starts, points, isHarsh ? locks : plain, stalls, lateStarts, points];
  if (kinds === undefined)
    return isHarsh ? [locks, starts, replies, heldReplies] : [plain, locks, starts, replies];
  const byKind: Readonly<Record<ScheduleKind, readonly Schedule[]>> = {
    "in-turn": [{ ...plain, order: inTurn }],
    plain: [plain],
    locks: [locks],
    points: [points],
    starts: isLab ? [starts] : [starts, lateStarts],
    replies: [replies],
    "held-replies": [heldReplies],
    stalls: [stalls],
    "slow-line": [slowLine],
    times: kinds.length === 1 ? [plain] : [],
  };
  return [...new Set(kinds)].flatMap((kind) => byKind[kind]);
}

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
const briefStarts: Schedule = { name: "starts", rate: 1, maxMs: 2 };

interface ScheduledRun {
  readonly test: string;
  /** 16 hexadecimal digits. */
  readonly seed: string;
  readonly isHarsh: boolean;
  readonly variation?: Variation;
}

export function scheduleOf(run: ScheduledRun, isLab: boolean): Schedule {
  const { test, seed, isHarsh, variation = {} } = run;
  const { schedules = variation.slowLines && "in-turn", maxStall } = variation;
  const kinds = schedules ? parseKinds(schedules) : undefined;
  const bits = Number.parseInt(seed.slice(-2), 16);
  const random = createHash("sha256").update(seed).digest();
  // Who asks for stalls gets them in a third of the runs of the usual mix.
  const stallsNow = !kinds && maxStall !== undefined && random[14]! % 3 === 0;
  const mix = stallsNow ? [stalls] : mixOf(kinds, isHarsh, isLab);
  const chosen: Schedule =
    mix[(kinds ? random.readUInt16LE(12) : (bits % 4) + 4 * (bits >> 7)) % mix.length]!;
  const hasTimes = kinds?.includes("times") ?? !isLab;
  const common = {
    order: chosen.order ?? orders[(bits >> 2) % orders.length]!,
    startOfDayMs: startOf(seed, variation, hasTimes ? anyTimeOfDay(random) : undefined),
  };
  if (isLab && timedTests.test(test))
    return {
      ...(kinds && chosen.rate === 0 ? chosen : briefStarts),
      ...common,
      perEncodedByteNs: 10,
    };
  // A short test has a handful of lines, and a lab a hundred.
  const rank = 1 + (random[1]! % (isLab ? 128 : 8 << (random[2]! % 4)));
  return {
    ...chosen,
    ...common,
    ...(chosen === slowLine && { rate: rank }),
    ...(chosen === stalls && maxStall && { maxMs: Number.parseInt(maxStall, 10) }),
  };
}

function startOf(seed: string, { starts, startTime }: Variation, ownMs: number | undefined) {
  if (starts !== undefined) return starts === "usual" ? undefined : timeIn(starts, seed);
  return startTime ? parseTimeOfDay(startTime) : ownMs;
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

/**
 * Returns the environment variables that pass a schedule on. All but that of the lines have
 * one length for all runs.
 */
export function scheduleVariables(
  seed: string,
  { name, rate, maxMs, hasTicks, order = inTurn }: Schedule,
  isLab: boolean,
  { slowLines, probe }: Variation = {},
): Readonly<Record<string, string>> {
  const random = Number.parseInt(seed.slice(0, 7), 16) ^ Number.parseInt(seed.slice(-7), 16);
  const numbers = (...values: readonly (number | boolean)[]) =>
    values.map((value) => String(Number(value)).padStart(9, "0")).join(",");
  const orderNumber = ["in turn", "at random", "by priority"].indexOf(order.name);
  const { unitNs, share, loopUnits, endMs } = isLab ? scales.lab : scales.other;
  const delays = [delayNames.indexOf(name), rate, maxMs, unitNs, share, loopUnits, endMs];
  const { only, isListed = false, lastSwitch = 999_999_999 } = probe ?? {};
  const isWatched = probe !== undefined || slowLines !== undefined || name === "slow line";
  const watched = [isWatched, isListed, only !== undefined, lastSwitch];
  return {
    RAFT_STRESS_SCHEDULE: numbers(random, orderNumber, order.rate, ...delays, ...watched),
    RAFT_STRESS_LINES: encodeLines(only ?? ((slowLines && parseSlowLines(slowLines)) || [])),
    RAFT_STRESS_TICK: numbers(isLab && hasTicks ? 1_000_000 : 1),
    RAFT_STRESS_TESTER: isLab ? testerEndings.map((end) => `${end},`).join("") : "",
  };
}
