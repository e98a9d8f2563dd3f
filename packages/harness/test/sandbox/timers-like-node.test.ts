// Each call is made with Node's own functions and in a server, and must have the same outcome.
import { createRequire } from "node:module";
import type TimersPromises from "node:timers/promises";
import { inspect, promisify } from "node:util";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { onServer } from "../support/ambient.ts";

type Promises = typeof TimersPromises;
type Call = (promises: Promises) => unknown;

const realRequire = createRequire(import.meta.url);

// Node warns about many of these delays. The simulation does not.
beforeEach(() => {
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  return () => warnings.mockRestore();
});

function describeError(error: unknown): string {
  const { name, code, message } = error as NodeJS.ErrnoException;
  return `${name} ${code}: ${message}`;
}

/** Tells a throw from a rejection, because callers handle them in different places. */
async function outcomeOf(call: Call, promises: Promises): Promise<object> {
  let result: unknown;
  try {
    result = call(promises);
  } catch (error) {
    return { throws: describeError(error) };
  }
  try {
    return { value: await result };
  } catch (error) {
    return { rejects: describeError(error) };
  }
}

/** Returns the outcomes in Node. */
async function expectSameOutcomes(calls: Readonly<Record<string, Call>>) {
  const outcomes = async (require: (name: string) => unknown) => {
    const all: Record<string, object> = {};
    for (const [name, call] of Object.entries(calls))
      all[name] = await outcomeOf(call, require("node:timers/promises") as Promises);
    return all;
  };
  const real = await outcomes(realRequire);
  expect(await onServer(({ ambient }) => outcomes(ambient.requireBuiltin))).toEqual(real);
  return real;
}

/** The values have the type `never`, so that any function takes them. */
function withEach(values: readonly unknown[], call: (value: never, all: Promises) => unknown) {
  const entries = values.map((value): [string, Call] => [
    inspect(value),
    (promises) => call(value as never, promises),
  ]);
  return Object.fromEntries(entries);
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

async function firstTick(ticks: AsyncIterable<unknown>): Promise<unknown> {
  for await (const tick of ticks) return tick;
  return undefined;
}

function aborted(signal: AbortSignal): Promise<string> {
  // This timer keeps Node from collecting the signal.
  const keeper = setInterval(() => signal, 1000);
  return new Promise((resolve) =>
    signal.addEventListener("abort", () => {
      clearInterval(keeper);
      resolve(describeError(signal.reason));
    }),
  );
}

/** No timer waits longer than 2 ms for any of these. */
const delays = [
  ...[undefined, null, 0, -0, 1, 2, 0.5, 2.5, -1, -0.5, Number.NaN, Infinity, -Infinity],
  ...[2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 53, "2", "", "soon", true, 2n, Symbol("delay")],
  ...[[], [2], {}, Object(2), new Date(2), () => 2],
];

describe("any delay", () => {
  const waits: Readonly<Record<string, (delay: never, promises: Promises) => unknown>> = {
    setTimeout: (delay) => new Promise((resolve) => setTimeout(resolve, delay, "fired")),
    setInterval: (delay) =>
      new Promise((resolve) => {
        const timer = setInterval(() => resolve(clearInterval(timer)), delay);
      }),
    "AbortSignal.timeout": (delay) => aborted(AbortSignal.timeout(delay)),
    "promisify(setTimeout)": (delay) => promisify(setTimeout)(delay, "fired"),
    "promises.setTimeout": (delay, promises) => promises.setTimeout(delay, "fired"),
    "promises.setInterval": (delay, promises) => firstTick(promises.setInterval(delay, "tick")),
    "scheduler.wait": (delay, { scheduler }) => scheduler.wait(delay),
  };

  it.each(Object.keys(waits))("has the same outcome for %s", async (name) => {
    const real = await expectSameOutcomes(withEach(delays, waits[name]!));
    expect(real[1]).toHaveProperty("value");
    expect(real["2n"]).not.toHaveProperty("value");
  });

  it("has the period of the callback interval in promises.setInterval", async () => {
    const periods = await onServer(async ({ ambient }) => {
      const promises = ambient.requireBuiltin("node:timers/promises") as Promises;
      const found: number[] = [];
      for (const delay of [2.5, 2 ** 31, 0.5]) {
        const startMs = performance.now();
        let count = 0;
        for await (const _ of promises.setInterval(delay)) if (++count === 10) break;
        found.push((performance.now() - startMs) / count);
      }
      return found;
    });
    expect(periods).toEqual([2, 1, 1]);
  });
});

describe("any options", () => {
  const options = [
    ...[undefined, null, 1, "ref", true, [], () => {}, {}, { unknown: 1 }],
    ...[undefined, null, true, false, 0, "no"].map((ref) => ({ ref })),
    ...[undefined, null, 1, "signal", {}, new AbortController()].map((signal) => ({ signal })),
    ...[new AbortController().signal, AbortSignal.abort("why")].map((signal) => ({ signal })),
    { signal: AbortSignal.abort("why"), ref: 1 },
  ];
  const waits: Readonly<Record<string, (given: never, promises: Promises) => unknown>> = {
    setTimeout: (given, promises) => promises.setTimeout(1, "fired", given),
    "setTimeout with a wrong delay": (given, promises) =>
      promises.setTimeout("1" as never, "fired", given),
    setImmediate: (given, promises) => promises.setImmediate("fired", given),
    setInterval: (given, promises) => firstTick(promises.setInterval(1, "tick", given)),
    "scheduler.wait": (given, { scheduler }) => scheduler.wait(1, given),
  };

  it.each(Object.keys(waits))("have the same outcome for %s", async (name) => {
    // Node runs an immediate with `ref: false` only if something else wakes its event loop.
    const waker = setInterval(() => {}, 5);
    const real = await expectSameOutcomes(withEach(options, waits[name]!)).finally(() =>
      clearInterval(waker),
    );
    expect(real.null).toHaveProperty("rejects");
  });
});

const oddValues = [undefined, null, 0, -1, 0.5, Number.NaN, "", "text", true, {}, [], [1], 2n];

it.each(["setTimeout", "setInterval", "setImmediate", "queueMicrotask"] as const)(
  "%s refuses the same callbacks",
  async (name) => {
    const call = (value: never) => (globalThis[name] as (callback: never) => unknown)(value);
    expect((await expectSameOutcomes(withEach(oddValues, call))).null).toHaveProperty("throws");
  },
);

it("the other functions take the same values", async () => {
  await expectSameOutcomes(withEach(oddValues, (value) => process.nextTick(value)));
  await expectSameOutcomes(withEach(oddValues, (value) => process.hrtime(value).length));
  await expectSameOutcomes(withEach(oddValues, (value) => clearTimeout(value)));
  await expectSameOutcomes(withEach(oddValues, (value) => clearInterval(value)));
  await expectSameOutcomes(withEach(oddValues, (value) => AbortSignal.any(value).aborted));
  await expectSameOutcomes(withEach(oddValues, (value) => AbortSignal.abort(value).aborted));
});

it("timers and immediates behave in the same way", async () => {
  const methodsOf = (handle: object) =>
    ["ref", "unref", "hasRef", "refresh", "close", Symbol.toPrimitive, Symbol.dispose].map(
      (name) => typeof Reflect.get(handle, name),
    );
  const firesAfter = (clear: (timer: NodeJS.Timeout) => unknown) => async () => {
    let count = 0;
    clear(setTimeout(() => count++, 1));
    await sleep(1);
    return count;
  };
  await expectSameOutcomes({
    "the methods of a timer": () => methodsOf(setTimeout(() => {})),
    "the methods of an immediate": () => methodsOf(setImmediate(() => {})),
    "hasRef of an immediate": async () => {
      const [kept, cleared] = [setImmediate(() => {}), setImmediate(() => {})];
      clearImmediate(cleared);
      const before = [kept.hasRef(), cleared.hasRef()];
      await new Promise((resolve) => setImmediate(resolve));
      return [before, kept.hasRef(), kept.ref().hasRef()];
    },
    "clearing by number": firesAfter((timer) => clearTimeout(+timer)),
    "clearing by text": firesAfter((timer) => clearTimeout(`${+timer}`)),
    "clearing by other text": firesAfter((timer) => clearTimeout(`0${+timer}`)),
    "clearing as an interval": firesAfter((timer) => clearInterval(timer)),
    "refreshing a closed timer": firesAfter((timer) => timer.close().refresh()),
    "wait without its scheduler": ({ scheduler: { wait } }) => wait(1),
    "yield without its scheduler": ({ scheduler }) => scheduler.yield.call({}),
  });
});

it("aborts end a wait in the same way", async () => {
  await expectSameOutcomes({
    "behind a listener that stops the event": (promises) => {
      const controller = new AbortController();
      const { signal } = controller;
      signal.addEventListener("abort", (event) => event.stopImmediatePropagation());
      const wait = promises.setTimeout(20, "fired", { signal });
      controller.abort();
      return wait;
    },
    "in the body of a loop, which then outlasts some ticks": async (promises) => {
      const controller = new AbortController();
      let count = 0;
      for await (const _ of promises.setInterval(1, 0, { signal: controller.signal })) {
        count++;
        if (count > 1) return "a tick after the abort";
        controller.abort();
        await sleep(5);
      }
      return "no error";
    },
  });
});

it.runIf(has("linux"))("a process can listen to the same signals", async () => {
  const listener = () => {};
  const signals = ["SIGKILL", "SIGSTOP", "SIGUSR2", "SIGNOTHING"];
  for (const method of ["on", "once", "prependListener"] as const) {
    const call = (signal: never) => void process[method](signal, listener).off(signal, listener);
    const real = await expectSameOutcomes(withEach(signals, call));
    expect(real["'SIGKILL'"]).toHaveProperty("throws");
  }
});

it("an interval continues after an error that a listener handles", async () => {
  const ticks = await onServer(async () => {
    let count = 0;
    process.on("uncaughtException", () => {});
    const timer = setInterval(() => {
      count++;
      throw new Error("handled");
    }, 10);
    await sleep(35);
    clearInterval(timer);
    return count;
  });
  expect(ticks).toBe(3);
});
