import { createHash } from "node:crypto";
import type { SlowLine } from "@raft-stress/results/variation";
import { encodeLines, parseSlowLines, withChosenVisit } from "@raft-stress/results/variation";
import { encodeChoices, watchLevelOf } from "./choices.ts";
import { anyTimeOfDay, timeIn } from "./start-time.ts";
import {
  defaultMaxStallMs,
  maxStallMs,
  parseKinds,
  parseTimeOfDay,
  type ScheduleKind,
  type Variation,
} from "./variation.ts";

/** Which goroutine runs next; see runtime/library/runtime/orders.go. */
interface Order {
  readonly name: "in turn" | "at random" | "by priority";
  /** At one in `rate` synchronization operations, a goroutine yields or gets a new priority. */
  readonly rate: number;
}

/** The kinds of delays, in the order in which runtime/library/runtime/delays.go numbers them. */
const delayNames = [
  ...["plain", "locks", "replies", "held replies", "starts", "points", "stalls", "slow line"],
] as const;

const longStallKinds = ["all", "with a timer", "with a new stack"] as const;

/** A run's goroutine scheduling order, injected delays and start time. */
export interface GoSchedule {
  readonly name: (typeof delayNames)[number];
  /**
   * One in `rate` operations of this kind is delayed by up to `maxMs`; 0 means no delays. For the
   * "slow line" schedule, `rate` is instead the position of the delayed line among the lines that
   * the run reaches. For "stalls" it is their density: 1 gives a few in a run, and 8 about five
   * times as many.
   */
  readonly rate: number;
  readonly maxMs: number;
  /** The limit of all delays together; see budget.go. Undefined for none. */
  readonly budgetMs?: number | undefined;
  /** Which stalls have their full length. The others are brief, which saves the budget. */
  readonly longStalls?: (typeof longStallKinds)[number];
  /** Milliseconds since midnight UTC, possibly more than a day; undefined for the default start. */
  readonly startOfDayMs?: number | undefined;
  /** Default: "in turn", which is FIFO order. */
  readonly order?: Order;
  /**
   * Virtual nanoseconds that encoding a byte takes. The default is 100, so that time passes for
   * clients that call in a loop.
   */
  readonly perEncodedByteNs?: number;
  /**
   * Whether timers are rounded to the profile's ticks. Then more events coincide, such as a crash
   * and the delivery of a command.
   */
  readonly hasTicks?: boolean;
}

const plain: GoSchedule = { name: "plain", rate: 0, maxMs: 0, hasTicks: true };
const points: GoSchedule = { name: "points", rate: 12, maxMs: 3 };
const stalls: GoSchedule = { name: "stalls", rate: 1, maxMs: defaultMaxStallMs };
/**
 * Some bugs need one stall and no other, some need several that add up to a timeout, and some need
 * goroutines to interleave at most of their operations. The more there are, the shorter they are,
 * so that the first few do not use up the budget.
 */
const variedStalls: readonly GoSchedule[] = [
  ...[1, 2, 4, 8].map((rate) => ({ ...stalls, rate, maxMs: Math.min(50, Math.ceil(100 / rate)) })),
  { ...stalls, rate: 20, maxMs: 3 },
];
const slowLine: GoSchedule = { name: "slow line", rate: 1, maxMs: 0 };
const heldReplies: GoSchedule = { name: "held replies", rate: 8, maxMs: 2000 };
/**
 * A goroutine that starts 5 ms late, as on a busy machine, misses everything that a short test
 * does.
 */
const lateStarts: GoSchedule = { name: "starts", rate: 4, maxMs: 160 };

const shortDelays = {
  locks: { name: "locks", rate: 4, maxMs: 3 },
  starts: { name: "starts", rate: 4, maxMs: 20 },
  replies: { name: "replies", rate: 4, maxMs: 200 },
} as const;
const longDelays = {
  locks: { name: "locks", rate: 2, maxMs: 5 },
  starts: { name: "starts", rate: 4, maxMs: 30 },
  replies: { name: "replies", rate: 2, maxMs: 400 },
} as const;

/** The delays that a profile can choose from. */
function delaysOf(hasLongDelays: boolean) {
  return {
    ...(hasLongDelays ? longDelays : shortDelays),
    plain,
    points,
    stalls,
    variedStalls,
    heldReplies,
    lateStarts,
  };
}

/** Adapts schedules to the time scale and the needs of a test. */
export interface ScheduleProfile {
  /** The delays among which a seed chooses if --schedules is not given. */
  defaultMix(delays: ReturnType<typeof delaysOf>, hasLongDelays: boolean): readonly GoSchedule[];
  readonly hasLateStarts: boolean;
  /** Whether `--schedules stalls` also gives runs many stalls. They would upset a cluster. */
  readonly hasVariedStalls?: boolean;
  /** Returns the end of the path by which the runtime finds a slow line. Default: its `file`. */
  fileOfLine?(line: SlowLine): string;
  /** Whether goroutines are also preempted at file operations. */
  readonly hasFilePoints?: boolean;
  /** Whether runs start at different times of day by default. */
  readonly variesStartTime: boolean;
  /** Replaces all delays, for a test that measures time. */
  readonly onlyDelays?: GoSchedule;
  /** An upper limit for `perEncodedByteNs`. */
  readonly maxEncodedByteNs?: number;
  /**
   * The slow line is chosen among the first `candidateLines` lines that a run reaches. Default: 8
   * to 64, depending on the seed.
   */
  readonly candidateLines?: number;
  /** Whether delays other than stalls are limited only if --max-stall is given. */
  readonly hasUnlimitedDelays?: boolean;
  /** The unit of `maxMs` for goroutines, and the other settings of `raftStressSchedule`. */
  readonly scale: Readonly<Record<"unitNs" | "loopUnits" | "endMs", number>>;
  readonly tickNs: number;
  /** The path suffixes of a test framework's files or directories. */
  readonly frameworkPaths: readonly string[];
}

/** Returns the kinds of delays among which a seed chooses, each with its variants. */
function mixOf(
  kinds: readonly ScheduleKind[] | undefined,
  hasLongDelays: boolean,
  profile: ScheduleProfile,
) {
  const delays = delaysOf(hasLongDelays);
  if (kinds === undefined) return profile.defaultMix(delays, hasLongDelays).map((it) => [it]);
  const { locks, starts, replies } = delays;
  const byKind: Readonly<Record<ScheduleKind, readonly GoSchedule[]>> = {
    "in-turn": [{ ...plain, order: fifoOrder }],
    plain: [plain],
    locks: [locks],
    points: [points],
    starts: profile.hasLateStarts ? [starts, lateStarts] : [starts],
    replies: [replies],
    "held-replies": [heldReplies],
    stalls: profile.hasVariedStalls ? variedStalls : [stalls],
    "slow-line": [slowLine],
    times: kinds.length === 1 ? [plain] : [],
  };
  return [...new Set(kinds)].map((kind) => byKind[kind]).filter(({ length }) => length > 0);
}

const fifoOrder: Order = { name: "in turn", rate: 1 };
const orders: readonly Order[] = [
  fifoOrder,
  ...[2, 4, 16, 128].map((rate) => ({ name: "at random", rate }) as const),
  ...[4, 16, 256].map((rate) => ({ name: "by priority", rate }) as const),
];

interface ScheduledRun {
  /** 16 hexadecimal digits. */
  readonly seed: string;
  readonly isHarsh: boolean;
  readonly variation?: Variation;
}

export function scheduleOf(run: ScheduledRun, profile: ScheduleProfile): GoSchedule {
  const { seed, isHarsh, variation = {} } = run;
  const { schedules = variation.slowLines && "in-turn", maxStall } = variation;
  const kinds = schedules ? parseKinds(schedules) : undefined;
  const bits = Number.parseInt(seed.slice(-2), 16);
  const random = createHash("sha256").update(seed).digest();
  // With --max-stall, a third of the runs of the default mix get stalls.
  const forcesStalls = !kinds && maxStall !== undefined && random[14]! % 3 === 0;
  const mix = forcesStalls ? [[stalls]] : mixOf(kinds, isHarsh, profile);
  const variants =
    mix[(kinds ? random.readUInt16LE(12) : (bits % 4) + 4 * (bits >> 7)) % mix.length]!;
  const chosen = variants[random[15]! % variants.length]!;
  const hasTimes = kinds?.includes("times") ?? profile.variesStartTime;
  const { onlyDelays, maxEncodedByteNs = 100 } = profile;
  const isLimited = maxStall || !profile.hasUnlimitedDelays || chosen.name === "stalls";
  const budgetMs = maxStallMs(maxStall);
  const common = {
    ...(isLimited && { budgetMs }),
    ...(maxEncodedByteNs < 100 && { perEncodedByteNs: maxEncodedByteNs }),
    order: chosen.order ?? orders[(bits >> 2) % orders.length]!,
    startOfDayMs: startOfDay(seed, variation, hasTimes ? anyTimeOfDay(random) : undefined),
  };
  if (onlyDelays) return { ...(kinds && chosen.rate === 0 ? chosen : onlyDelays), ...common };
  const rank = 1 + (random[1]! % (profile.candidateLines ?? 8 << (random[2]! % 4)));
  return {
    ...chosen,
    ...common,
    ...(chosen === slowLine && { rate: rank }),
    ...(chosen.name === "stalls" && {
      maxMs: Math.ceil((chosen.maxMs * budgetMs) / defaultMaxStallMs) || 1,
      longStalls: longStallKinds[profile.hasVariedStalls ? 1 + (random[17]! >> 7) : 0]!,
    }),
  };
}

function startOfDay(seed: string, { starts, startTime }: Variation, seededMs: number | undefined) {
  if (starts !== undefined) return starts === "usual" ? undefined : timeIn(starts, seed);
  return startTime ? parseTimeOfDay(startTime) : seededMs;
}

const unlimited = 999_999_999;

/**
 * Returns the environment variables that pass a schedule to a run. Except for the lines, each
 * has the same length in all runs.
 */
export function scheduleVariables(
  seed: string,
  { name, rate, maxMs, budgetMs, longStalls = "all", hasTicks, order = fifoOrder }: GoSchedule,
  profile: ScheduleProfile,
  { slowLines, probe }: Variation = {},
): Readonly<Record<string, string>> {
  const random = Number.parseInt(seed.slice(0, 7), 16) ^ Number.parseInt(seed.slice(-7), 16);
  const numbers = (...values: readonly (number | boolean)[]) =>
    values.map((value) => String(Number(value)).padStart(9, "0")).join(",");
  const orderNumber = ["in turn", "at random", "by priority"].indexOf(order.name);
  const { unitNs, loopUnits, endMs } = profile.scale;
  const { only, choices, isListed = false, lastSwitch = unlimited, permille = 1000 } = probe ?? {};
  const delays = [
    ...[delayNames.indexOf(name), rate, maxMs, unitNs, loopUnits, endMs],
    longStallKinds.indexOf(longStalls),
    ...[budgetMs === undefined ? unlimited : 1000 * budgetMs, permille],
  ];
  const isWatched = probe !== undefined || slowLines !== undefined || name === "slow line";
  const level = choices ? watchLevelOf(choices) : isWatched;
  const watched = [level, isListed, only !== undefined, lastSwitch];
  const files = profile.hasFilePoints ?? false;
  const given = parseSlowLines(slowLines ?? "") ?? [];
  const lines = given.map((line) => ({
    ...withChosenVisit(line, random),
    file: profile.fileOfLine?.(line) ?? line.file,
  }));
  return {
    RAFT_STRESS_SCHEDULE: numbers(random, orderNumber, order.rate, ...delays, ...watched, files),
    RAFT_STRESS_LINES: encodeLines(only ?? lines) + encodeChoices(choices?.fixed ?? []),
    RAFT_STRESS_TICK: numbers(hasTicks ? profile.tickNs : 1),
    RAFT_STRESS_TESTER: profile.frameworkPaths.map((end) => `${end},`).join(""),
  };
}
