// Compares the engines with the kernel, on the tests of Go's standard library.
import { join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { isolation } from "../../../../../scripts/features.mjs";
import { find, has } from "../../../../../scripts/programs.mjs";
import { engines, sample } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { bin, environment, type RunLine, runLines } from "../../support/command.ts";
import { fileOf } from "../../support/rafts.ts";

type Run = RunLine & { readonly lostChecks?: readonly string[] };

/** Each with the number of its tests that must pass on the kernel. TEST_SCALE=6 gives all. */
const packages = sample(
  [
    { path: "path/filepath", minTests: 20 },
    { path: "os", minTests: 110 },
    { path: "net", minTests: 60 },
    { path: "time", minTests: 65 },
    { path: "context", minTests: 22 },
    { path: "sync", minTests: 23 },
  ],
  1,
);
const names = (runs: readonly Run[]) => runs.map(({ test }) => test);

// Some tests of net name public hosts, so nothing runs without the namespaces.
it.runIf(has("linux", "go", "namespaces"))(
  "the tests of Go's standard library pass in the simulation if they pass on the kernel",
  async ({ annotate }) => {
    const [module, loopback] = [newDirectory(), join(newDirectory(), "loopback")];
    const tools = { cwd: fileOf("packages/go/test/standard-tests") };
    await execa("go", ["build", "-o", loopback, "./loopback"], tools);
    await execa("go", ["run", ".", module, ...packages.map(({ path }) => path)], tools);
    const run = async (...mode: string[]): Promise<readonly Run[]> => {
      const once = ["-n", "1", "--explain-budget", "0", "--json", "-"];
      const args = ["--go", "./...", "-short", "-vet=off", "-T", "60s", ...mode, ...once];
      const { stdout, stderr, exitCode } = await execa(
        find("unshare")!,
        [...isolation, loopback, process.execPath, bin, ...args],
        { cwd: module, env: environment, reject: false },
      );
      expect(exitCode, stderr).toBeLessThan(2);
      return runLines(stdout);
    };
    // A test that fails here has lost a file or an `init` that it needs.
    const onKernel = await run("--clock", "real");
    const passing = names(onKernel.filter(({ outcome }) => outcome === "pass"));
    const minTests = packages.reduce((sum, each) => sum + each.minTests, 0);
    expect(passing.length).toBeGreaterThan(minTests);
    for (const engine of engines) {
      const all = await run("--engine", engine, "--schedules", "in-turn");
      const runs = all.filter(({ test }) => passing.includes(test));
      const real = runs.filter(({ lostChecks }) => lostChecks).length;
      const skipped = runs.filter(({ outcome }) => outcome === "skip").length;
      await annotate(`${engine}: of ${passing.length}, ${real} need real time and ${skipped} skip`);
      expect.soft(names(runs), engine).toEqual(passing);
      const failed = runs.filter(({ outcome }) => outcome !== "pass" && outcome !== "skip");
      expect.soft(failed.map(({ test, reason }) => `${engine} ${test}: ${reason}`)).toEqual([]);
      expect.soft(real / passing.length, engine).toBeLessThanOrEqual(0.1);
    }
  },
);
