import { createHash } from "node:crypto";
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
   * Whether timers end at the ticks of the profile. Then more events coincide, such as a crash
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

/** The delays that a profile can choose from. */
function delaysOf(isHarsh: boolean) {
  return { ...(isHarsh ? harsh : gentle), plain, points, stalls, heldReplies, lateStarts };
}

/** Adapts schedules to the time scale and the needs of a test. */
export interface ScheduleProfile {
  /** The delays among which a seed chooses if --schedules is not given. */
  usualMix(delays: ReturnType<typeof delaysOf>, isHarsh: boolean): readonly Schedule[];
  readonly hasLateStarts: boolean;
  /** Whether runs start at different times of day by default. */
  readonly variesStartTime: boolean;
  /** Replaces all delays, for a test that measures time. */
  readonly onlyDelays?: Schedule;
  /** An upper limit for `perEncodedByteNs`. */
  readonly maxEncodedByteNs?: number;
  /** The slow line is among so many first lines of a run. Default: 8 to 64, by the seed. */
  readonly candidateLines?: number;
  /** The unit of `maxMs` for goroutines, and the other settings of `raftStressSchedule`. */
  readonly scale: Readonly<Record<"unitNs" | "share" | "loopUnits" | "endMs", number>>;
  readonly tickNs: number;
  /** How the paths of a test framework's files or folders end. */
  readonly frameworkPaths: readonly string[];
}

/** Returns the delays among which a seed chooses. */
function mixOf(
  kinds: readonly ScheduleKind[] | undefined,
  isHarsh: boolean,
  profile: ScheduleProfile,
) {
  const delays = delaysOf(isHarsh);
  if (kinds === undefined) return profile.usualMix(delays, isHarsh);
  const { locks, starts, replies } = delays;
  const byKind: Readonly<Record<ScheduleKind, readonly Schedule[]>> = {
    "in-turn": [{ ...plain, order: inTurn }],
    plain: [plain],
    locks: [locks],
    points: [points],
    starts: profile.hasLateStarts ? [starts, lateStarts] : [starts],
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

interface ScheduledRun {
  /** 16 hexadecimal digits. */
  readonly seed: string;
  readonly isHarsh: boolean;
  readonly variation?: Variation;
}

export function scheduleOf(run: ScheduledRun, profile: ScheduleProfile): Schedule {
  const { seed, isHarsh, variation = {} } = run;
  const { schedules = variation.slowLines && "in-turn", maxStall } = variation;
  const kinds = schedules ? parseKinds(schedules) : undefined;
  const bits = Number.parseInt(seed.slice(-2), 16);
  const random = createHash("sha256").update(seed).digest();
  // Who asks for stalls gets them in a third of the runs of the usual mix.
  const stallsNow = !kinds && maxStall !== undefined && random[14]! % 3 === 0;
  const mix = stallsNow ? [stalls] : mixOf(kinds, isHarsh, profile);
  const chosen: Schedule =
    mix[(kinds ? random.readUInt16LE(12) : (bits % 4) + 4 * (bits >> 7)) % mix.length]!;
  const hasTimes = kinds?.includes("times") ?? profile.variesStartTime;
  const { onlyDelays, maxEncodedByteNs = 100 } = profile;
  const common = {
    ...(maxEncodedByteNs < 100 && { perEncodedByteNs: maxEncodedByteNs }),
    order: chosen.order ?? orders[(bits >> 2) % orders.length]!,
    startOfDayMs: startOf(seed, variation, hasTimes ? anyTimeOfDay(random) : undefined),
  };
  if (onlyDelays) return { ...(kinds && chosen.rate === 0 ? chosen : onlyDelays), ...common };
  const rank = 1 + (random[1]! % (profile.candidateLines ?? 8 << (random[2]! % 4)));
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
 * Returns the environment variables that pass a schedule on. All but that of the lines have
 * one length for all runs.
 */
export function scheduleVariables(
  seed: string,
  { name, rate, maxMs, hasTicks, order = inTurn }: Schedule,
  profile: ScheduleProfile,
  { slowLines, probe }: Variation = {},
): Readonly<Record<string, string>> {
  const random = Number.parseInt(seed.slice(0, 7), 16) ^ Number.parseInt(seed.slice(-7), 16);
  const numbers = (...values: readonly (number | boolean)[]) =>
    values.map((value) => String(Number(value)).padStart(9, "0")).join(",");
  const orderNumber = ["in turn", "at random", "by priority"].indexOf(order.name);
  const { unitNs, share, loopUnits, endMs } = profile.scale;
  const delays = [delayNames.indexOf(name), rate, maxMs, unitNs, share, loopUnits, endMs];
  const { only, isListed = false, lastSwitch = 999_999_999 } = probe ?? {};
  const isWatched = probe !== undefined || slowLines !== undefined || name === "slow line";
  const watched = [isWatched, isListed, only !== undefined, lastSwitch];
  return {
    RAFT_STRESS_SCHEDULE: numbers(random, orderNumber, order.rate, ...delays, ...watched),
    RAFT_STRESS_LINES: encodeLines(only ?? ((slowLines && parseSlowLines(slowLines)) || [])),
    RAFT_STRESS_TICK: numbers(hasTicks ? profile.tickNs : 1),
    RAFT_STRESS_TESTER: profile.frameworkPaths.map((end) => `${end},`).join(""),
  };
}
