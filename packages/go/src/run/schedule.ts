/**
 * The delays of a run. Goroutines share one processor and continue until they wait, so that many
 * interleavings never occur. Therefore most seeds add delays: before a lock is taken, when a
 * goroutine starts, or to replies. Harsh schedules also hold replies until the caller is in a later
 * term.
 */
export interface Schedule {
  readonly name: "plain" | "locks" | "starts" | "replies" | "held replies";
  /** One in `rate` of these operations is delayed by up to `maxMs`; 0 for no delays. */
  readonly rate: number;
  readonly maxMs: number;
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
 * The labs' tests that count messages, measure speed, or allow two seconds for many operations on
 * shards. Delays would fail correct code, so these only start goroutines in random order, in 2 ms.
 */
const timedTests =
  /^Test(?:RPCBytes|Count|Speed|StaticShards|Progress\w+5|Rejection5|JoinLeave5B)\d?[A-D]?$/;
const fastMachine: Schedule = { name: "starts", rate: 1, maxMs: 2, perEncodedByteNs: 10 };

/** Returns the schedule for a test and a seed of 16 hexadecimal digits. */
export function scheduleOf(test: string, seed: string, isHarsh: boolean): Schedule {
  if (timedTests.test(test)) return fastMachine;
  const schedules = isHarsh ? harsh : gentle;
  return schedules[Number.parseInt(seed.slice(-2), 16) % schedules.length]!;
}

/**
 * Returns the environment variables that pass a schedule to the instrumented code. Their length is
 * the same for all schedules.
 */
export function scheduleVariables(
  seed: string,
  { name, rate, maxMs, hasTicks }: Schedule,
  isLab: boolean,
): Readonly<Record<string, string>> {
  const random = Number.parseInt(seed.slice(0, 7), 16);
  const numbers = (...values: readonly number[]) =>
    values.map((value) => String(value).padStart(9, "0")).join(",");
  const delaysOf = (kind: Schedule["name"]) => (name === kind ? [rate, maxMs] : [0, 0]);
  const isHeld = name === "held replies";
  const replyDelays = delaysOf(isHeld ? "held replies" : "replies");
  return {
    RAFT_STRESS_SCHEDULE: numbers(random, ...delaysOf("locks"), ...delaysOf("starts")),
    RAFT_STRESS_REPLIES: numbers(random, ...replyDelays, isHeld ? 1 : 0),
    RAFT_STRESS_TICK: numbers(isLab && hasTicks ? 1_000_000 : 1),
  };
}
