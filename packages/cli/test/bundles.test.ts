import { execa } from "execa";
import { expect, it } from "vitest";
import { loadBundle, scriptOf } from "../../system/src/bundles.ts";
import { newDirectory } from "../../system/test/support/project.ts";
import { type Engine, loadEngine } from "../../typescript/src/workers/engine.ts";

const bundles = new URL("../../system/dist/bundles.js", import.meta.url).href;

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
  const script = scriptOf("engine").script(Buffer.alloc(10_000, 7));
  const engine = loadBundle("engine", script);
  expect(script.cachedDataRejected).toBe(true);
  expect((engine as Engine).labTests.length).toBe(28);
});

it("gives the same runs as the separate modules, with and without compiled code", async () => {
  const { makeRaft } = await import("@raft-stress/raft");
  const modules = await hashOfRun({ ...(await import("@raft-stress/harness")), makeRaft });
  expect(await hashOfRun(loadEngine())).toBe(modules);
  const uncached = loadBundle("engine", scriptOf("engine").script());
  expect(await hashOfRun(uncached as Engine)).toBe(modules);
});

it("V8 accepts the compiled code of the build", async () => {
  // In another process, because V8 reuses code that this one has compiled.
  const { stdout } = await execa(process.execPath, ["--input-type=module"], {
    // Code coverage turns the cache off. The user's cache must not stand in for the build's.
    env: { NODE_V8_COVERAGE: "", XDG_CACHE_HOME: newDirectory() },
    input: `
      import { scriptOf } from ${JSON.stringify(bundles)};
      for (const name of ["command", "engine", "go-native", "go-explain"])
        console.log(scriptOf(name).compile().cachedDataRejected);`,
  });
  expect(stdout.split("\n")).toEqual(["false", "false", "false", "false"]);
});

// The engine's functions replace Node's in a Raft, so they must look like functions of a module.
it("is strict code", () => {
  const engine = loadEngine();
  expect(Object.getOwnPropertyNames(engine.formatSeed).sort()).toEqual([
    "length",
    "name",
    "prototype",
  ]);
});
