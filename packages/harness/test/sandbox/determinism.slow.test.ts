import type { MakeRaft } from "@raft-stress/raft/api";
import fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type Program, runServers, withAmbient } from "../support/ambient.ts";
import { FixedLeader } from "../support/fixed-leader.ts";
import { identity, run } from "../support/runs.ts";
import { uncaughtErrorsDuring } from "../support/uncaught-errors.ts";

const sleep = (delayMs: number): Promise<number> =>
  new Promise((done) => setTimeout(done, delayMs, delayMs));
const jitter = (): Promise<number> => sleep(Math.random() * 20);

/** Unusual but valid programs. Each returns what it observed, in order. */
const awkward: Record<string, Program<unknown>> = {
  async "a race of equal timers"() {
    const seen: unknown[] = [];
    for (let i = 0; i < 5; i++)
      seen.push(
        await Promise.race([
          sleep(10).then(() => "a"),
          sleep(10).then(() => "b"),
          jitter().then(() => "c"),
        ]),
      );
    return seen;
  },
  async "Promise.any, allSettled and rejections"() {
    const fail = async (): Promise<never> => {
      throw new Error(`after ${await jitter()}`);
    };
    const any = await Promise.any([fail(), jitter(), sleep(7)]);
    const settled = await Promise.allSettled([fail(), jitter(), Promise.reject(new Error("now"))]);
    const none = await Promise.any([fail(), fail()]).catch((error: AggregateError) =>
      error.errors.map(String),
    );
    return [
      any,
      settled.map((one) => (one.status === "fulfilled" ? one.value : String(one.reason))),
      none,
    ];
  },
  async "async generators that are left early"() {
    const results: unknown[] = [];
    async function* numbers(): AsyncGenerator<number> {
      try {
        for (let i = 0; ; i++) yield (await jitter()) + i;
      } finally {
        results.push("closed", await jitter());
      }
    }
    for await (const number of numbers()) {
      results.push(number);
      if (results.length > 3) break;
    }
    const stream = numbers();
    results.push(await Promise.all([stream.next(), stream.next(), stream.return(0)]));
    return results;
  },
  async "classes with private fields, getters and statics"() {
    class Counter {
      static #made = 0;
      #value = Math.random();
      readonly #ids = new Map<symbol, string>();
      static async make(): Promise<Counter> {
        await jitter();
        Counter.#made++;
        return new Counter();
      }
      get value(): number {
        this.#ids.set(Symbol("read"), crypto.randomUUID());
        this.#value += this.#ids.size;
        return this.#value;
      }
      get ids(): string[] {
        return [...this.#ids.values()];
      }
      static get made(): number {
        return Counter.#made;
      }
    }
    const counters = await Promise.all([Counter.make(), Counter.make(), Counter.make()]);
    return [counters.map(({ value }) => value), counters.map(({ ids }) => ids), Counter.made];
  },
  async "thenables and long chains"() {
    const lazy = {
      // biome-ignore lint/suspicious/noThenProperty: what is awaited may be any such object
      then: (resolve: (value: number) => void) => void setImmediate(() => resolve(Math.random())),
    };
    let chain: Promise<number> = Promise.resolve(0);
    for (let i = 0; i < 2_000; i++)
      chain = chain.then((value) =>
        i % 500 === 0 ? jitter().then((more) => value + more) : value + 1,
      );
    return [await lazy, await chain, await Promise.all([lazy, lazy])];
  },
  async "microtasks, ticks and immediates among each other"() {
    const order: string[] = [];
    const add = (what: string) => () => void order.push(what);
    for (let i = 0; i < 3; i++) {
      setImmediate(add(`immediate ${i}`));
      setTimeout(add(`timer ${i}`), Math.floor(Math.random() * 3));
      process.nextTick(add(`tick ${i}`));
      queueMicrotask(add(`microtask ${i}`));
      void Promise.resolve()
        .then(add(`then ${i}`))
        .finally(add(`finally ${i}`));
    }
    await sleep(5);
    return order;
  },
  async "events, aborts and intervals"() {
    const results: unknown[] = [];
    const target = new EventTarget();
    target.addEventListener("beat", (event) => results.push([event.type, event.timeStamp]));
    const interval = setInterval(() => target.dispatchEvent(new Event("beat")), 3);
    const signal = AbortSignal.any([AbortSignal.timeout(10), AbortSignal.timeout(1_000)]);
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    clearInterval(interval);
    return [
      results,
      (signal.reason as Error).name,
      Date.now(),
      performance.now(),
      process.hrtime(),
    ];
  },
  async "sorting and shuffling, Sets and weak maps"() {
    const shuffled = Array.from({ length: 50 }, (_, i) => i).toSorted(() => Math.random() - 0.5);
    const keys = shuffled.map((value) => ({ value }));
    const weak = new WeakMap(keys.map((key) => [key, Math.random()]));
    return [
      shuffled,
      [...new Set(shuffled.map((value) => value % 7))],
      keys.map((key) => weak.get(key)),
      await (
        Reflect.get(Array, "fromAsync") as undefined | ((items: unknown[]) => Promise<unknown[]>)
      )?.([jitter(), 2]),
    ];
  },
};

describe("unusual but valid code", () => {
  const seeded = (low: number) => ({ seed: { high: 7, low } });

  for (const [name, program] of Object.entries(awkward)) {
    test(`is repeatable after any other runs: ${name}`, async () => {
      const alone = await withAmbient((ambient) =>
        runServers([program, program, program], seeded(1), ambient),
      );
      expect(alone.error).toBeUndefined();
      expect(new Set(alone.value!.map((value) => JSON.stringify(value))).size).toBeGreaterThan(
        name.includes("events") ? 0 : 1,
      );
      await withAmbient(async (ambient) => {
        const others = Object.values(awkward).filter((other) => other !== program);
        for (const other of others) await runServers([other, other], seeded(2), ambient);
        expect(await runServers([program, program, program], seeded(1), ambient)).toEqual(alone);
        for (const other of others.toReversed()) await runServers([other], seeded(3), ambient);
        expect(await runServers([program, program, program], seeded(1), ambient)).toEqual(alone);
      });
    });
  }

  test("is repeatable in any order of seeds, with all programs in one run", async () => {
    const programs = Object.values(awkward);
    const all = (low: number) =>
      withAmbient((ambient) => runServers(programs, seeded(low), ambient));
    const forth = [];
    for (const low of [1, 2, 3, 4]) forth.push(await all(low));
    const back = [];
    for (const low of [4, 3, 2, 1]) back.unshift(await all(low));
    expect(back).toEqual(forth);
    expect(new Set(forth.map(({ hash }) => hash)).size).toBe(4);
  });
});

describe("what a run leaves behind", () => {
  /** Programs that leave code running or global state changed. */
  const litter: Program<unknown>[] = [
    () => void setInterval(() => console.log(Math.random()), 1),
    () =>
      void (async () => {
        for (;;) await sleep(1);
      })(),
    () =>
      void (async () => {
        for await (const _ of (async function* () {
          for (;;) yield await sleep(2);
        })())
          Math.random();
      })(),
    () => void new Promise(() => {}).finally(() => setTimeout(() => {}, 1)),
    () => void Reflect.set(Error, "stackTraceLimit", 1),
    () => void Reflect.set(globalThis, Symbol.for("litter"), () => Math.random()),
    () => void Object.assign(process.env, { LITTER: "yes" }),
    () => void console.group(),
    () => void `${setTimeout(() => {}, 1_000)[Symbol.toPrimitive]()}`,
    () => void process.stdout.write("x"),
    () => {
      for (let i = 0; i < 999_000; i++) Date.now();
    },
  ];
  const clean: Program<unknown> = async () => {
    const seen = [Math.random(), +setTimeout(() => {}, 1), process.env.LITTER];
    for (let i = 0; i < 5_000; i++) Date.now();
    console.log("here");
    await sleep(20);
    return [...seen, crypto.randomUUID(), Date.now()];
  };

  test("does not change the next run", async () => {
    const options = { traceLevel: "debug" } as const;
    const alone = await withAmbient((ambient) => runServers([clean, clean], options, ambient));
    await withAmbient((ambient) =>
      fc.assert(
        fc.asyncProperty(fc.shuffledSubarray(litter, { minLength: 1 }), async (left) => {
          const { error } = await runServers(left, {}, ambient);
          expect(error).toBeUndefined();
          expect(await runServers([clean, clean], options, ambient)).toEqual(alone);
        }),
        { numRuns: 25 },
      ),
    );
    Reflect.deleteProperty(globalThis, Symbol.for("litter"));
    Error.stackTraceLimit = 10;
  });

  test("does not run between runs", async () => {
    const errors = await uncaughtErrorsDuring(() =>
      withAmbient(async (ambient) => {
        let ran = 0;
        const { error } = await runServers(
          [
            () => {
              void (async () => {
                for (;;) {
                  await sleep(1);
                  ran++;
                }
              })();
            },
            () => sleep(10),
          ],
          {},
          ambient,
        );
        const then = ran;
        for (let i = 0; i < 5; i++)
          await new Promise((resolve) => void Promise.resolve().then(resolve));
        expect([error, ran - then, then > 5]).toEqual([undefined, 0, true]);
      }),
    );
    expect(errors).toEqual([]);
  });
});

describe("a Raft that uses global timers, clocks and random numbers", () => {
  /** The fixed leader with the globals that a lab solution may use. */
  const ordinary: MakeRaft = (env) => {
    const raft = new FixedLeader(env);
    let alive = true;
    const id = crypto.randomUUID();
    const rest = async (): Promise<void> => {
      while (alive) {
        await new Promise((done) => setTimeout(done, 20 + Math.random() * 30));
        if (env.me === 0) raft.sendToAll();
        if (alive) console.log(id, Date.now(), performance.now());
      }
    };
    void rest();
    const beat = setInterval(() => env.log("TIMR", `${Date.now()}`), 100);
    const { kill } = raft;
    raft.kill = () => {
      alive = false;
      clearInterval(beat);
      kill.call(raft);
    };
    return raft;
  };

  test("passes, and is repeatable after any other runs", async () => {
    const tests = ["TestBasicAgree2B", "TestConcurrentStarts2B", "TestRPCBytes2B"];
    const once = (order: readonly string[]) =>
      withAmbient(async () => {
        const results: [string, object][] = [];
        for (const test of order)
          results.push([
            test,
            identity(await run(test, ordinary, { seed: 5, checkDeterminism: true })),
          ]);
        return Object.fromEntries(results);
      });
    const first = await once(tests);
    for (const result of Object.values(first)) expect(result).toMatchObject({ outcome: "pass" });
    expect(await once(tests.toReversed())).toEqual(first);
  });

  test("behaves the same with and without a trace, and passes on the real clock", async () => {
    const noTrace = await withAmbient(() =>
      run("TestBasicAgree2B", ordinary, { traceLevel: "none" }),
    );
    const traced = await withAmbient(() =>
      run("TestBasicAgree2B", ordinary, { traceLevel: "trace", archive: true }),
    );
    expect(identity(traced)).toEqual(identity(noTrace));
    expect(traced.log).toMatch(/\d{6} INFO S1 #\d+ [0-9a-f-]{36} 15778368\d{5} \d/);
    // Without withAmbient, the servers would print to the real console.
    const log = vi.spyOn(console, "log").mockImplementation(() => {});
    onTestFinished(() => log.mockRestore());
    expect((await run("TestBasicAgree2B", ordinary, { clock: "real" })).outcome).toBe("pass");
  });
});
