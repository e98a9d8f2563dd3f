// Compares both engines with the kernel, on programs of ours.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines, scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { asOnMac, type RunLine, runLines, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { standalone } from "../../support/standalone.ts";

type Run = RunLine & { readonly lostChecks?: readonly string[] };

const kernel = ["--clock", "real"];
const bothEngines = ["native", "wasm"];
const onEngine = (engine: string) => ["--engine", engine, "--schedules", "in-turn"];
const once = ["-n", "1", "-p", "1", "--explain-budget", "0", "--json", "-"];
const names = (runs: readonly Run[]) => runs.map(({ test }) => test);
const inRealTime = (runs: readonly Run[]) => runs.filter(({ lostChecks }) => lostChecks);

describe.runIf(has("linux", "go"))("programs with files, sockets and processes", () => {
  const fixture = standalone("packages/go/test/fixtures/agreement");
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
    for (const engine of bothEngines) {
      const runs = await run(onEngine(engine));
      expect.soft(endings(runs), engine).toEqual(endings(expected));
      expect.soft(names(inRealTime(runs)), engine).toEqual(needRealTime[engine]);
    }
  });

  it.each(bothEngines)("have the addresses of IPv6 and four processors on %s", async (engine) => {
    const args = [...alone, "TestSimulatedIPv6", "TestSimulatedProcessors", "--engine", engine];
    const { stdout } = await execute([...args, "-n", "2", "-p", "1", "--json", "-"]);
    expect(runLines(stdout).map(({ outcome }) => outcome)).toEqual(Array(4).fill("pass"));
  });

  it("tie the times of files for the same seeds on both engines", async () => {
    const count = scaled(8);
    const tests = ["TestSimulatedTiedTimes", "TestSimulatedDistantTimes"];
    const failures = async (engine: string) => {
      const args = [...alone, ...tests, ...onEngine(engine), ...once, "-n", `${count}`];
      const runs = runLines((await execute(args)).stdout);
      expect(runs).toHaveLength(2 * count);
      return runs.flatMap(({ seed, reason }) => (reason ? { seed, reason } : []));
    };
    const native = await failures("native");
    expect(native.length).toBeGreaterThan(0);
    expect(native.length).toBeLessThan(count);
    for (const { reason } of native) expect(reason).toContain("the files have the same time");
    expect(await failures("wasm")).toEqual(native);
  });

  it.each(engines)("are preempted at file operations on the engine %s", async (engine) => {
    const args = [...alone, "TestSimulatedFile*", "--engine", engine, "-p", "1", "--json", "-"];
    const failed = async (...more: string[]) => {
      const runs = runLines((await execute([...args, ...more])).stdout);
      return [...new Set(runs.flatMap(({ reason }) => reason ?? []))].toSorted();
    };
    const reasons = ["files_test.go:16: half-written", "files_test.go:28: created twice"];
    expect(await failed("-n", `${scaled(20)}`, "--check-determinism")).toEqual(reasons);
    expect(await failed("-n", "1", "--schedules", "in-turn")).toEqual([]);
    const slow = "after:files_test.go:19=0,files_test.go:27=0";
    expect(await failed("-n", "1", "--slow-lines", slow)).toEqual(reasons);
  });

  it("have timers below a millisecond on WebAssembly", async () => {
    const args = [...alone, "TestSimulatedTimers", "--engine", "wasm", "--schedules", "plain"];
    expect((await execute([...args, "-n", "20", "-p", "1"])).stdout).toContain(
      "20 passed, 0 failed",
    );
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
});
