import { execa } from "execa";
import { expect, it } from "vitest";
import { type Engine, loadEngine, runBundle } from "../dist/bundles.js";

const bundles = new URL("../dist/bundles.js", import.meta.url).href;

type Runs = Pick<Engine, "runIteration" | "runSeed" | "formatSeed" | "parseSeed" | "makeRaft">;

async function hashOfRun({
  runIteration,
  runSeed,
  formatSeed,
  parseSeed,
  makeRaft,
}: Runs): Promise<string> {
  const test = "TestBasicAgree2B";
  const job = { test, iteration: 0, seed: formatSeed(runSeed(parseSeed("7")!, test, 0)) };
  const { traceHash } = await runIteration(job, makeRaft, {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
  });
  return traceHash;
}

// Must be the first test, because V8 reuses code that this process has already compiled.
it("ignores compiled code that V8 rejects", () => {
  const { exports: engine, script } = runBundle("engine", Buffer.alloc(10_000, 7));
  expect(script.cachedDataRejected).toBe(true);
  expect((engine as Engine).labTests.length).toBe(28);
});

it("gives the same runs as the separate modules, with and without compiled code", async () => {
  const { makeRaft } = await import("@raft-stress/raft");
  const modules = await hashOfRun({ ...(await import("@raft-stress/harness")), makeRaft });
  expect(await hashOfRun(loadEngine())).toBe(modules);
  expect(await hashOfRun(runBundle("engine", undefined).exports as Engine)).toBe(modules);
});

it("V8 accepts the compiled code of the build", async () => {
  // In another process, because V8 reuses code that this one has compiled.
  const { stdout } = await execa(process.execPath, ["--input-type=module"], {
    // With --coverage, these have a flag that makes V8 reject the code.
    env: { NODE_OPTIONS: undefined },
    input: `
      import { compileBundle, readCodeCache } from ${JSON.stringify(bundles)};
      for (const name of ["command", "engine"])
        console.log(name, compileBundle(name, readCodeCache(name)).cachedDataRejected);`,
  });
  expect(stdout).toBe("command false\nengine false");
});

// The engine's functions replace Node's in a Raft, so they must look like functions of a module.
it("is strict code", () => {
  const engine = runBundle("engine", undefined).exports as Engine;
  expect(Object.getOwnPropertyNames(engine.formatSeed).sort()).toEqual([
    "length",
    "name",
    "prototype",
  ]);
});
