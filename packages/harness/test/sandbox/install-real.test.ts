import realFs from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { promisify } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { installForRealClock } from "../../src/sandbox/install-real.ts";
import { runReal, startStopwatchUs } from "../../src/sim/run-loop.ts";
import type { Simulation } from "../../src/sim/simulation.ts";
import { boot } from "../support/ambient.ts";
import { newSimulation, type TestIncarnation } from "../support/world.ts";

// Node's functions, before they are replaced.
const nodes = { setTimeout, clearTimeout };

let requireBuiltin: (name: string) => unknown;

// Cannot be undone. The test runner runs this file in its own process.
beforeAll(() => {
  ({ requireBuiltin } = installForRealClock());
});

type Program = (incarnation: TestIncarnation, simulation: Simulation) => unknown;

/** Runs each program as a server, in one run on the real clock that ends after all of them. */
async function runServers(...programs: Program[]): Promise<Simulation> {
  // The clock starts after the programs have set their first timers, or a delay could reorder them.
  let elapsedUs = () => 0;
  const simulation = newSimulation({ realElapsedUs: () => elapsedUs(), traceLevel: "debug" });
  const ends = programs.map((program, server) => {
    const incarnation = boot(simulation, server);
    return simulation.invoke(incarnation, "the program", () => program(incarnation, simulation));
  });
  void Promise.all(ends).then(
    () => simulation.stop(),
    (thrown: unknown) => simulation.fail(thrown),
  );
  elapsedUs = startStopwatchUs();
  await runReal(simulation);
  return simulation;
}

/** Runs a program as a server and returns its result. Throws the error that failed the run. */
async function onServer<T>(
  program: (incarnation: TestIncarnation, simulation: Simulation) => T | Promise<T>,
): Promise<T> {
  let value: T | undefined;
  const { error } = await runServers(async (incarnation, simulation) => {
    value = await program(incarnation, simulation);
  });
  if (error !== undefined) throw error.cause ?? error;
  return value as T;
}

const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** Returns the real duration in ms. */
async function duration(wait: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await wait();
  return performance.now() - startMs;
}

interface TimersPromises {
  setTimeout<T>(ms: number, value?: T, options?: object): Promise<T>;
  setImmediate<T>(value?: T): Promise<T>;
  setInterval<T>(ms: number, value?: T): AsyncIterable<T>;
  readonly scheduler: { wait(ms: number): Promise<void> };
}

describe("timers of a server on the real clock", () => {
  it("never fire early, even if they are set in an event that was late", async () => {
    const tookMs = await onServer(async () => {
      const promises = requireBuiltin("node:timers/promises") as TimersPromises;
      const waits: [ms: number, wait: () => Promise<unknown>][] = [
        [30, () => sleep(30)],
        [30, () => promises.setTimeout(30)],
        [30, () => promisify(setTimeout)(30)],
        [30, () => promises.scheduler.wait(30)],
        [
          30,
          () =>
            new Promise((resolve) => AbortSignal.timeout(30).addEventListener("abort", resolve)),
        ],
      ];
      const took: number[] = [];
      for (const [ms, wait] of waits) took.push((await duration(wait)) - ms);
      return took;
    });
    for (const ms of tookMs) expect(ms).toBeGreaterThanOrEqual(-0.1);
  });

  it("repeat, stop when cleared, and pass arguments", async () => {
    const seen: unknown[] = [];
    await onServer(async () => {
      const tick = (word: string) => seen.push(word) === 3 && clearInterval(interval);
      const interval = setInterval(tick, 5, "tick");
      const never = setTimeout(() => seen.push("never"), 10);
      clearTimeout(never);
      while (seen.length < 3) await sleep(5);
      await sleep(30);
    });
    expect(seen).toEqual(["tick", "tick", "tick"]);
  });

  it("do not fire after a crash of the server", async () => {
    const fired: string[] = [];
    const crashes: Program = (incarnation) => {
      setInterval(() => {
        fired.push("interval");
        incarnation.alive = false;
      }, 5);
      setTimeout(() => fired.push("timeout"), 30);
      void sleep(20).then(() => fired.push("sleep"));
    };
    await runServers(crashes, () => sleep(80));
    expect(fired).toEqual(["interval"]);
  });

  it("do not affect another run when theirs ends", async () => {
    const { setTimeout: wait } = requireBuiltin("timers/promises") as TimersPromises;
    for (let round = 0; round < 5; round++) {
      const ends = newSimulation({ realElapsedUs: startStopwatchUs() });
      const incarnation = boot(ends, 0);
      const killed = new AbortController();
      const waits = () => wait(10_000, undefined, { signal: killed.signal }).catch(() => {});
      void ends.invoke(incarnation, "the program", () => void waits());
      void ends.sleep(10).then(() => ends.stop());
      // Like a kill() that aborts pending waits. The other run has not started yet.
      const ended = runReal(ends, () => void Promise.resolve().then(() => killed.abort()));
      const goesOn = runServers(async () => {
        setInterval(() => {}, 1);
        await sleep(30);
      });
      await ended;
      expect((await goesOn).error).toBeUndefined();
    }
  });

  it("fire in the order of their times, each in an event of its server", async () => {
    const order: string[] = [];
    const program: Program = async (incarnation, simulation) => {
      for (const ms of [12, 3, 7])
        setTimeout(() => order.push(`S${simulation.currentServer} ${ms}`), ms);
      await sleep(40 + incarnation.server);
    };
    await runServers(program, program);
    expect(order.filter((entry) => entry.startsWith("S0"))).toEqual(["S0 3", "S0 7", "S0 12"]);
    expect(order.filter((entry) => entry.startsWith("S1"))).toEqual(["S1 3", "S1 7", "S1 12"]);
  });

  it("are Node's own for code of no server", async () => {
    const timer = setTimeout(() => {}, 10_000);
    expect(timer).toBeInstanceOf(nodes.setTimeout(() => {}, 0).constructor);
    clearTimeout(timer);
    const fired = new Promise((resolve) => setTimeout(resolve, 5, "fired"));
    expect(await fired).toBe("fired");
    const { setTimeout: ofModule } = requireBuiltin("timers") as { setTimeout: typeof setTimeout };
    expect(await new Promise((resolve) => ofModule(resolve, 5, "fired"))).toBe("fired");
  });

  it("iterate", async () => {
    const ticks = await onServer(async () => {
      const { setInterval: ticksEvery } = requireBuiltin("timers/promises") as TimersPromises;
      const seen: string[] = [];
      for await (const tick of ticksEvery(3, "tick")) {
        seen.push(tick);
        if (seen.length === 4) break;
      }
      return seen;
    });
    expect(ticks).toEqual(["tick", "tick", "tick", "tick"]);
  });
});

describe("the running server on the real clock", () => {
  it("is known in timers and promises, for console output and errors", async () => {
    // On a busy machine, a longer timer can fire first, and the error ends the run.
    let hasLogged = false;
    const [first, second] = await Promise.all([
      runServers(
        async () => {
          await sleep(10);
          console.log("of the first run");
          hasLogged = true;
        },
        async () => {
          while (!hasLogged) await sleep(15);
          throw new Error("boom");
        },
      ),
      runServers(async () => {
        await sleep(20);
        console.warn("of the second run");
        await sleep(10);
      }),
    ]);
    expect(first.trace.text()).toMatch(/ INFO S0 #\d+ of the first run\n/);
    expect(first.trace.text()).not.toContain("second");
    expect(first.error?.message).toMatch(/boom/);
    expect(second.trace.text()).toMatch(/ WARN S0 #\d+ of the second run\n/);
    expect(second.error).toBeUndefined();
  });

  it("is known for output to the standard streams", async () => {
    const { trace } = await runServers(() => {
      process.stdout.write("out\n");
      process.stderr.write("err\n");
    });
    expect(trace.text()).toMatch(/ INFO S0 #\d+ out\n.* ERRO S0 #\d+ err\n/);
  });

  it("is known when it calls process.exit(), which fails only its run", async () => {
    const [first, second] = await Promise.all([
      runServers(async () => {
        await sleep(5);
        process.exit(3);
      }),
      runServers(() => sleep(30)),
    ]);
    expect(first.error?.message).toBe(
      "S0 called process.exit(3): a server must run until it is killed",
    );
    expect(second.error).toBeUndefined();
  });

  it("is known after input and output of Node", async () => {
    const reads = async (): Promise<void> => {
      await readFile(import.meta.filename);
      console.log("has read");
    };
    const [first, second] = await Promise.all([
      runServers(
        () => sleep(50),
        async () => {
          await reads();
          void reads().then(() => Promise.reject(new Error("boom")));
          await sleep(1000);
        },
      ),
      runServers(reads),
    ]);
    expect(first.trace.text()).toMatch(/ INFO S1 #\d+ has read\n[\s\S]* INFO S1 #\d+ has read\n/);
    expect(first.error?.message).toMatch(/^S1 .*boom/);
    expect(second.trace.text()).toMatch(/ INFO S0 #\d+ has read\n/);
    expect(second.error).toBeUndefined();
  });
});

describe("the real files on the real clock", () => {
  // biome-ignore lint/suspicious/noExplicitAny: a module as code without types sees it
  const load = (name: string): any => requireBuiltin(name);

  function newFile(): string {
    const path = join(realFs.mkdtempSync(join(tmpdir(), "real-clock-")), "file");
    realFs.writeFileSync(path, "real");
    return path;
  }

  const writes: Record<string, (path: string) => unknown> = {
    "a synchronous call": (path) => load("fs").writeFileSync(path, "own"),
    "a callback": (path) => promisify(load("node:fs").writeFile)(path, "own"),
    "a promise": (path) => load("fs/promises").writeFile(path, "own"),
    "a stream": (path) => finished(load("fs").createWriteStream(path).end("own")),
    createRequire: (path) => load("module").createRequire(path)("fs").writeFileSync(path, "own"),
    getBuiltinModule: (path) => process.getBuiltinModule("fs").writeFileSync(path, "own"),
  };

  it.each(Object.entries(writes))("are not changed by %s", async (_, write) => {
    const path = newFile();
    const own = await onServer(async () => {
      load("fs").mkdirSync(join(path, ".."), { recursive: true });
      await write(path);
      return load("fs").readFileSync(path, "utf8");
    });
    expect({ own, real: realFs.readFileSync(path, "utf8") }).toEqual({ own: "own", real: "real" });
  });

  it("are not changed by code of no server", () => {
    const path = newFile();
    load("fs").rmSync(path, { force: true });
    expect(realFs.existsSync(path)).toBe(true);
  });

  it.each<[string, (path: string) => unknown]>([
    ["child_process.execSync", () => load("child_process").execSync("exit 0")],
    ["new worker_threads.Worker", () => new (load("worker_threads").Worker)("", { eval: true })],
    ["v8.writeHeapSnapshot", (path) => load("v8").writeHeapSnapshot(path)],
    ["process.report.writeReport", (path) => process.report.writeReport(path)],
    ["server.listen", (path) => load("net").createServer().listen(`${path}.sock`)],
  ])("cannot be reached by %s", async (name, call) => {
    const path = newFile();
    await expect(onServer(() => call(path))).rejects.toThrow(`called ${name}(`);
    expect(realFs.readdirSync(join(path, ".."))).toEqual(["file"]);
    expect(realFs.readFileSync(path, "utf8")).toBe("real");
  });
});
