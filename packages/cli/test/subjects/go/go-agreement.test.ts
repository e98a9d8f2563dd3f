// Compares both engines with the kernel: on Go's own tests, and on programs of ours.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { isolation } from "../../../../../scripts/features.mjs";
import { find, has } from "../../../../../scripts/programs.mjs";
import { enginesOfTier } from "../../../../../scripts/tiers.mjs";
import {
  asOnMac,
  bin,
  environment,
  newDirectory,
  type RunLine,
  runLines,
  start,
} from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

type Run = RunLine & { readonly lostChecks?: readonly string[] };

const kernel = ["--clock", "real"];
const engines = ["native", "wasm"] as const;
const onEngine = (engine: string) => ["--engine", engine, "--schedules", "in-turn"];
const once = ["-n", "1", "--explain-budget", "0", "--json", "-"];
const names = (runs: readonly Run[]) => runs.map(({ test }) => test);
const inRealTime = (runs: readonly Run[]) => runs.filter(({ lostChecks }) => lostChecks);

// Some tests of net name public hosts, so nothing runs without the namespaces.
describe.runIf(has("linux", "go", "namespaces"))("the tests of Go's standard library", () => {
  const packages = ["os", "net", "time", "context", "sync", "path/filepath"];

  it("pass on both engines if they pass on the kernel", { tags: "nightly" }, async ({
    annotate,
  }) => {
    const [module, loopback] = [newDirectory(), join(newDirectory(), "loopback")];
    const tools = { cwd: fileOf("packages/go/test/standard-tests") };
    await execa("go", ["build", "-o", loopback, "./loopback"], tools);
    await execa("go", ["run", ".", module, ...packages], tools);
    const run = async (mode: readonly string[]): Promise<readonly Run[]> => {
      const args = ["--go", "./...", "-short", "-T", "60s", ...mode, ...once];
      const { stdout, stderr, exitCode } = await execa(
        find("unshare")!,
        [...isolation, loopback, process.execPath, bin, ...args],
        { cwd: module, env: environment, reject: false },
      );
      expect(exitCode, stderr).toBeLessThan(2);
      return runLines(stdout);
    };
    // A test that fails here has lost a file or an `init` that it needs.
    const passing = names((await run(kernel)).filter(({ outcome }) => outcome === "pass"));
    expect(passing.length).toBeGreaterThan(300);
    for (const engine of engines) {
      const runs = (await run(onEngine(engine))).filter(({ test }) => passing.includes(test));
      const real = inRealTime(runs).length;
      const skipped = runs.filter(({ outcome }) => outcome === "skip").length;
      await annotate(`${engine}: of ${passing.length}, ${real} need real time and ${skipped} skip`);
      expect.soft(names(runs), engine).toEqual(passing);
      const failed = runs.filter(({ outcome }) => outcome !== "pass" && outcome !== "skip");
      expect.soft(failed.map(({ test, reason }) => `${engine} ${test}: ${reason}`)).toEqual([]);
      expect.soft(real / passing.length, engine).toBeLessThanOrEqual(0.1);
    }
  });
});

describe.runIf(has("linux", "go"))("programs with files, sockets and processes", () => {
  const fixture = fileOf("packages/go/test/fixtures/agreement");
  const alone = ["--go", join(fixture, "alone")];

  it("end in the same way on the kernel and on both engines", async () => {
    const run = async (mode: readonly string[]): Promise<readonly Run[]> => {
      const args = ["--go", join(fixture, "..."), "-skip", "Simulated", ...mode, ...once];
      return runLines((await execute(args)).stdout);
    };
    const endings = (runs: readonly Run[]) =>
      runs.map(({ test, outcome, reason }) => ({ test, outcome, reason }));
    const expected = await run(kernel);
    const failed = expected.filter(({ outcome }) => outcome !== "pass");
    expect(names(failed)).toEqual(names(expected).filter((name) => name.includes(".TestFails")));
    expect(failed).toHaveLength(5);
    const real = ["alone.TestRealLinkedSocket", "alone.TestRealReplacedSocket"];
    const needRealTime: Record<string, string[]> = {
      native: real,
      wasm: [
        "alone.TestFailsOnUnix",
        ...real,
        "pipes.TestOkPipesEnd",
        "processes.TestOkLongArgument",
      ],
    };
    for (const engine of enginesOfTier) {
      const runs = await run(onEngine(engine));
      expect.soft(endings(runs), engine).toEqual(endings(expected));
      expect.soft(names(inRealTime(runs)), engine).toEqual(needRealTime[engine]);
    }
  });

  it.each(engines)("have the addresses of IPv6 on the engine %s", async (engine) => {
    const args = [...alone, "TestSimulatedIPv6", "--engine", engine, "-n", "2"];
    expect((await execute(args)).stdout).toContain("2 passed, 0 failed");
  });

  it.each(engines)("see four processors on the engine %s", async (engine) => {
    const args = [...alone, "TestSimulatedProcessors", "--engine", engine, "-n", "1"];
    expect((await execute(args)).stdout).toContain("1 passed, 0 failed");
  });

  it.each(enginesOfTier)(
    "are preempted at file operations on the engine %s",
    { tags: "nightly" },
    async (engine) => {
      const args = [
        ...alone,
        "TestSimulatedFile*",
        "--engine",
        engine,
        "--seed",
        "1",
        "--json",
        "-",
      ];
      const failed = async (...more: string[]) => {
        const runs = runLines((await execute([...args, ...more])).stdout);
        return [...new Set(runs.flatMap(({ reason }) => reason ?? []))].toSorted();
      };
      const reasons = ["files_test.go:16: half-written", "files_test.go:28: created twice"];
      expect(await failed("-n", "100", "--check-determinism")).toEqual(reasons);
      expect(await failed("-n", "1", "--schedules", "in-turn")).toEqual([]);
      const slow = "after:files_test.go:19=0,files_test.go:27=0";
      expect(await failed("-n", "1", "--slow-lines", slow)).toEqual(reasons);
    },
  );

  it("have timers below a millisecond on WebAssembly", async () => {
    const args = [...alone, "TestSimulatedTimers", "--engine", "wasm", "--schedules", "plain"];
    expect((await execute([...args, "-n", "20"])).stdout).toContain("20 passed, 0 failed");
  });

  it("need real time on a Mac if their code is different for WebAssembly", async () => {
    const cwd = newDirectory();
    cpSync(fixture, cwd, { recursive: true });
    writeFileSync(join(cwd, "alone/lock.go"), "//go:build unix\n\npackage alone\n");
    const args = ["--go", "alone", "TestOkLinks", "-n", "1", "--strict"];
    const { stderr } = await start(args, { cwd, env: asOnMac });
    expect(stderr).toMatch(/in real time.* compile different files \(lock\.go\)/);
    const forced = await execute([...args, "--engine", "wasm"], { cwd });
    expect(forced.stderr).toContain("WebAssembly compiles these files: alone/lock.go");
    expect(forced.exitCode).not.toBe(0);
  });

  it("get a control run if they always fail, and still count as failed", async () => {
    const cwd = newDirectory();
    const tests = ["TestSimulatedDirectory", "TestFailsMissingFile"];
    const args = [...alone, ...tests, "-n", "2", "--explain-budget", "1h", "--json", "runs"];
    const { stdout } = await execute(args, { cwd });
    expect(stdout.match(/.*\n {2}The simulation may be at fault.*\n.*/g)).toEqual([
      expect.stringMatching(/is in \/proc.*\n.*\n {2}real: .* --clock real TestSimulatedDirectory/),
    ]);
    expect(stdout).toContain("0 passed, 4 failed");
    const outcomes = readFileSync(join(cwd, "runs"), "utf8").match(
      /(?<="control":.)"outcome":"\w+"/g,
    );
    expect(outcomes?.toSorted()).toEqual(['"outcome":"fail"', '"outcome":"pass"']);
  });

  it("are told which failure needs injected delay", {
    tags: "nightly",
  }, async () => {
    const tests = ["TestSimulatedStall", "TestFailsMissingFile"];
    const { stdout } = await execute([...alone, ...tests, "-n", "400", "--explain-budget", "1h"]);
    expect(stdout.match(/.*\n.* ms of injected delay in total/g)).toEqual([
      expect.stringContaining("no answer"),
    ]);
  });
});
