// The time at which a run starts. Many tests seed random numbers from the clock, so runs that start
// at the same instant would be identical. The runtime adds up to 999 ns, also chosen by the seed.
import { createHash } from "node:crypto";
import { dayMs, type StartWindow } from "./variation.ts";

/**
 * Experiments pick start dates within this many days. Later, the tests' certificates may have
 * expired.
 */
const days = 100;

function randomOf(seed: string, purpose: string): Buffer {
  return createHash("sha256").update(`${seed} ${purpose}`).digest();
}

/**
 * Returns a random time of day. For one seed in four it is just before a second, minute, hour or
 * day ends.
 */
export function anyTimeOfDay(random: Buffer): number {
  const anyMs = random.readUInt32LE(4) % dayMs;
  const periodMs = [1000, 1000, 1000, 1000, 60_000, 60_000, 3_600_000, dayMs][random[8]! % 32];
  if (periodMs === undefined) return anyMs;
  const beforeMs = 1 + (random.readUInt16LE(10) % (2 << (random[9]! % 9)));
  return anyMs - (anyMs % periodMs) + periodMs - beforeMs;
}

/** Returns a time in the window, as milliseconds since the first midnight. */
export function timeIn({ fromMs, widthMs, periodMs, variant }: StartWindow, seed: string): number {
  const random = randomOf(seed, `window ${variant}`);
  const period = random.readUInt32LE(0) % ((days * dayMs) / periodMs);
  return period * periodMs + fromMs + (random.readUInt32LE(4) % widthMs);
}

/**
 * Returns the date at which a run starts. `firstMs` is the earliest date at which the certificates
 * are valid. Without `startOfDayMs`, the run starts shortly after `firstMs`. With the default of
 * 10:17:23, that is far from any second, minute or hour boundary.
 */
export function startDateOf(seed: string, startOfDayMs: number | undefined, firstMs: number) {
  if (startOfDayMs === undefined) {
    const random = randomOf(seed, "start");
    return firstMs + (random[0]! % 30) * 60_000 + (random[1]! % 10) * 1000 + (random[2]! % 50);
  }
  const sameDayMs = firstMs - (firstMs % dayMs) + startOfDayMs;
  return sameDayMs < firstMs ? sameDayMs + dayMs : sameDayMs;
}
