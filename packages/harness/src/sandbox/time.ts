import process from "node:process";
import { currentSimulation } from "../sim/current-run.ts";
import { forbiddenNamespace, withMembers } from "./forbidden.ts";
import type { Replacement } from "./shared-objects.ts";
import { limitPerEvent, maxPerEvent } from "./ticks.ts";

/** The date at the beginning of each run. An arbitrary constant. */
const epochMs = Date.UTC(2020, 0, 1);

const countReading = limitPerEvent(
  `read the clock ${maxPerEvent} times`,
  "virtual time does not pass while code runs; to wait, set a timer and return",
);

/** Returns the virtual milliseconds since the run began, to the microsecond; 0 between runs. */
export function virtualNowMs(): number {
  countReading(virtualNowMs);
  const simulation = currentSimulation();
  if (simulation === undefined) return 0;
  return simulation.clockOf(simulation.currentServer).readUs(simulation.nowUs) / 1000;
}

/** Returns whole milliseconds since 1970, like Date.now(). */
function virtualDateMs(): number {
  return dateAtStartMs() + Math.floor(virtualNowMs());
}

/** Returns the date that the server's clock shows now, minus the time since the run began. */
function dateAtStartMs(): number {
  const simulation = currentSimulation();
  return epochMs + (simulation?.clockOf(simulation.currentServer).dateOffsetMs ?? 0);
}

export type DateClass = typeof Date;

/** Returns a Date class that reads the virtual clock. It shares the prototype of `RealDate`. */
export function simulatedDate(RealDate: DateClass): DateClass {
  function SimulatedDate(...args: unknown[]): unknown {
    if (new.target === undefined) return new RealDate(virtualDateMs()).toString();
    return Reflect.construct(RealDate, args.length === 0 ? [virtualDateMs()] : args, new.target);
  }
  Object.defineProperties(SimulatedDate, {
    name: { value: "Date" },
    length: { value: RealDate.length },
    prototype: { value: RealDate.prototype, writable: false },
  });
  const statics = { now: virtualDateMs, parse: RealDate.parse, UTC: RealDate.UTC };
  for (const [name, value] of Object.entries(statics)) {
    Object.defineProperty(SimulatedDate, name, { value, writable: true, configurable: true });
  }
  return SimulatedDate as unknown as DateClass;
}

/** Returns a `performance` object that reads the virtual clock. Has no marks and measures. */
export function simulatedPerformance(real: object): object {
  return withMembers(forbiddenNamespace("performance", real), {
    now: virtualNowMs,
    timeOrigin: epochMs,
    toJSON: () => ({ timeOrigin: epochMs }),
  });
}

/** Makes `Intl.DateTimeFormat` use the virtual clock if it is called without a date. */
export function simulatedDateTimeFormat(): Replacement[] {
  const { prototype } = Intl.DateTimeFormat;
  const { formatToParts } = prototype;
  const format = Object.getOwnPropertyDescriptor(prototype, "format")!.get!;
  return [
    [
      prototype,
      "format",
      function formatWithVirtualNow(this: Intl.DateTimeFormat) {
        const formatDate = format.call(this) as (date?: unknown) => string;
        return (date: unknown = virtualDateMs()) => formatDate(date);
      },
    ],
    [
      prototype,
      "formatToParts",
      function partsWithVirtualNow(
        this: Intl.DateTimeFormat,
        date: number | Date = virtualDateMs(),
      ) {
        return formatToParts.call(this, date);
      },
    ],
  ];
}

/** The subset of `Temporal` used here. Available since Node 26. */
interface Temporal {
  readonly Now: { timeZoneId(): string };
  readonly Instant: {
    fromEpochNanoseconds(ns: bigint): {
      toZonedDateTimeISO(zone: unknown): Record<`toPlain${string}`, () => unknown>;
    };
  };
}

/** Makes `Temporal.Now` use the virtual clock. */
export function simulatedTemporal({ Now, Instant }: Temporal): Replacement[] {
  const instant = () =>
    Instant.fromEpochNanoseconds(BigInt(dateAtStartMs()) * 1_000_000n + simulatedHrtime.bigint());
  const zoned = (zone: unknown = Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);
  return [
    [Now, "instant", instant],
    [Now, "zonedDateTimeISO", zoned],
    ...["DateTime", "Date", "Time"].map(
      (type): Replacement => [
        Now,
        `plain${type}ISO`,
        (zone?: unknown) => zoned(zone)[`toPlain${type}`]!(),
      ],
    ),
  ];
}

type HighResolutionTime = readonly [seconds: number, nanoseconds: number];

function hrtime(since?: HighResolutionTime): [number, number] {
  // Node throws its own error for an invalid argument.
  if (since !== undefined && !(Array.isArray(since) && since.length === 2))
    process.hrtime(since as [number, number]);
  const us = Math.round(virtualNowMs() * 1000);
  const seconds = Math.floor(us / 1e6);
  const nanoseconds = (us % 1e6) * 1000;
  if (since === undefined) return [seconds, nanoseconds];
  const borrow = nanoseconds < since[1] ? 1 : 0;
  return [seconds - since[0] - borrow, nanoseconds - since[1] + borrow * 1e9];
}

/** The simulated `process.hrtime`, including `hrtime.bigint`. */
export const simulatedHrtime = Object.assign(hrtime, {
  bigint: () => BigInt(Math.round(virtualNowMs() * 1000)) * 1000n,
});
