// Compares the runs of restructured WebAssembly with those of the binary that Go has written.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { sample } from "../../../scripts/test-parameters.mjs";
import { compileTests, GoRunner } from "../../go/dist/index.js";
import { labKind } from "../src/kind.ts";

interface Fixture {
  readonly path: string;
  readonly exitCodes: Readonly<Record<string, number>>;
}

const resumption: Fixture = {
  path: "../../go/test/fixtures/resumption",
  exitCodes: { TestRecovers: 0, TestGrowsItsStack: 0, TestSwitchesInLoops: 0, TestPanics: 2 },
};
const processes = {
  path: "../../go/test/fixtures/portable",
  exitCodes: { TestOkStream: 0, TestOkClose: 0, TestPanic: 1 },
};
const lab = { path: "../../../examples/go-lab/raft", exitCodes: { TestUnreliableAgree2C: 0 } };

it.runIf(has("go")).each(sample<Fixture>([resumption, processes, lab], 1))(
  "$path has the same runs with and without restructuring",
  async ({ path, exitCodes }) => {
    const directory = fileURLToPath(new URL(path, import.meta.url));
    const tests = await compileTests({
      kinds: [labKind],
      directory,
      tags: undefined,
      engine: "wasm",
    });
    const scratch = mkdtempSync(join(tmpdir(), "go-restructure-"));
    onTestFinished(() => rmSync(scratch, { recursive: true, force: true }));
    const warnings: string[] = [];

    async function runsWith(restructuresAfterMs: number) {
      const onWarning = (text: string) => warnings.push(text);
      const options = { tests, directory, workers: 1, timeoutMs: 120_000, onWarning };
      const runner = new GoRunner({ kinds: [labKind], ...options, restructuresAfterMs });
      onTestFinished(() => runner.close());
      const runs = [];
      for (const [test, wanted] of Object.entries(exitCodes))
        for (const seed of ["5e1f09a7c3d2b481", "0123456789abcdef"]) {
          const outputFile = join(scratch, `${restructuresAfterMs}-${runs.length}`);
          const run = await runner.run({ test, seed, isHarsh: false, outputFile });
          const { exitCode, traceHash, virtualMs, output } = run;
          expect(exitCode, test).toBe(wanted);
          runs.push({ test, traceHash, virtualMs, output: output.toString() });
        }
      return runs;
    }

    const plain = await runsWith(Infinity);
    // Unless it is cached already, the binary is replaced after the first run.
    expect(await runsWith(1e-3)).toEqual(plain);
    expect(warnings).toEqual([]);
  },
);
