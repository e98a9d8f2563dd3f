import { describe, expect, it } from "vitest";
import { RandomStream } from "../../../results/src/seeds/random-stream.ts";
import {
  delayOf,
  failToReach,
  isLost,
  type Packet,
  replyTransit,
  requestTransit,
  type Transit,
} from "../../src/net/rules.ts";

type Conditions = Omit<Packet, "draw">;

const reliable: Conditions = { reliable: true, longDelays: false, longReordering: false };
const unreliable: Conditions = { ...reliable, reliable: false };

const packets = 20_000;

/** Returns the transits of many packets, whose draws depend on their number and the purpose. */
function transits(
  judge: (packet: Packet) => Transit,
  conditions: Conditions,
): { lost: boolean; delayMs: number }[] {
  return Array.from({ length: packets }, (_, number) => {
    const draw: Packet["draw"] = (purpose, bound) =>
      new RandomStream({ high: number, low: purpose }).int(0, bound);
    const transit = judge({ ...conditions, draw });
    return { lost: isLost(transit), delayMs: delayOf(transit) / 1000 };
  });
}

const ratio = <T>(list: readonly T[], holds: (item: T) => boolean) =>
  list.filter(holds).length / list.length;
const mean = (list: readonly number[]) => list.reduce((sum, item) => sum + item, 0) / list.length;

describe("a call to an unreachable server", () => {
  it.each([
    [true, 7000],
    [false, 100],
  ])("with long delays %s fails after 0 to less than %d whole ms", (longDelays, spanMs) => {
    const seen = transits(failToReach, { ...reliable, longDelays });
    expect(seen.every(({ lost }) => lost)).toBe(true);
    const delaysMs = seen.map(({ delayMs }) => delayMs);
    expect(delaysMs.every((ms) => Number.isInteger(ms) && ms >= 0 && ms < spanMs)).toBe(true);
    expect(mean(delaysMs)).toBeGreaterThan(spanMs * 0.48);
    expect(mean(delaysMs)).toBeLessThan(spanMs * 0.52);
    expect(Math.min(...delaysMs)).toBeLessThan(spanMs * 0.01);
    expect(Math.max(...delaysMs)).toBeGreaterThanOrEqual(spanMs * 0.99);
  });
});

describe.each([
  ["request", requestTransit],
  ["reply", replyTransit],
] as const)("a %s", (half, judge) => {
  it("has a latency far below the 20 ms polls on a reliable network, and is never lost", () => {
    const seen = transits(judge, reliable);
    expect(seen.some(({ lost }) => lost)).toBe(false);
    expect(Math.min(...seen.map(({ delayMs }) => delayMs))).toBeGreaterThan(0);
    expect(Math.max(...seen.map(({ delayMs }) => delayMs))).toBeLessThan(1);
  });

  it("is lost on an unreliable network one time in ten", () => {
    const lost = ratio(transits(judge, unreliable), (transit) => transit.lost);
    expect(lost).toBeGreaterThan(0.09);
    expect(lost).toBeLessThan(0.11);
  });

  it(`is ${half === "request" ? "" : "not "}delayed by 0 to 26 ms on an unreliable network`, () => {
    const counts = new Map<number, number>();
    for (const { lost, delayMs } of transits(judge, unreliable)) {
      // Delays are whole milliseconds. Only packets that arrive have a latency too.
      expect(Number.isInteger(delayMs)).toBe(lost);
      counts.set(Math.floor(delayMs), (counts.get(Math.floor(delayMs)) ?? 0) + 1);
    }
    const held = half === "request" ? 27 : 1;
    expect([...counts.keys()].toSorted((a, b) => a - b)).toEqual([...Array(held).keys()]);
    for (const count of counts.values()) {
      expect(count).toBeGreaterThan((packets / held) * 0.8);
      expect(count).toBeLessThan((packets / held) * 1.2);
    }
  });
});

describe("long reordering", () => {
  const longReordering = { ...reliable, longReordering: true };

  it("delays two of three replies by 200 to 2199 ms, with more short delays", () => {
    const seen = transits(replyTransit, longReordering);
    const late = seen.filter(({ delayMs }) => delayMs >= 1);
    // The latency is added to the delay.
    expect(late.every(({ delayMs }) => !Number.isInteger(delayMs))).toBe(true);
    const held = late.map(({ delayMs }) => Math.floor(delayMs));
    expect(held.length / packets).toBeGreaterThan(0.65);
    expect(held.length / packets).toBeLessThan(0.685);
    expect(held.every((ms) => ms >= 200 && ms <= 2199)).toBe(true);
    expect(Math.min(...held)).toBe(200);
    expect(Math.max(...held)).toBeGreaterThan(2100);
    // The mean is 200 + 2000 / 4: a uniform draw below a bound that is uniform itself.
    expect(mean(held)).toBeGreaterThan(680);
    expect(mean(held)).toBeLessThan(720);
    expect(ratio(held, (ms) => ms < 700)).toBeGreaterThan(0.55);
    expect(seen.some(({ lost }) => lost)).toBe(false);
  });

  it("delays no request", () => {
    expect(transits(requestTransit, longReordering)).toEqual(transits(requestTransit, reliable));
  });
});
