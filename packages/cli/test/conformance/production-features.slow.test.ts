import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { bundle } from "../../testing/raft-thread.mjs";
import type { NoOpOptions } from "../fixtures/production/no-op.ts";
import { failures, fileOf, jobsOf, runAll } from "../support/rafts.ts";

// Correct Rafts with features beyond Figure 2 of the paper must not violate any invariant.

const directory = mkdtempSync(join(tmpdir(), "raft-features-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const fixtures = "packages/cli/test/fixtures/production";
const withoutSnapshots = [
  "TestBackup2B",
  "TestFigure82C",
  "TestFigure8Unreliable2C",
  "TestUnreliableChurn2C",
];

const variants: readonly NoOpOptions[] = [
  { inspect: "entries", ownRpcNames: false },
  { inspect: "entries, mapped", ownRpcNames: false },
  { inspect: "commands", ownRpcNames: false },
  { inspect: "none", ownRpcNames: false },
  { inspect: "entries", ownRpcNames: true },
  { inspect: "commands", ownRpcNames: true },
];

it.each(variants)(
  "a no-op after an election, inspect() counts $inspect, own RPC names: $ownRpcNames",
  async (options) => {
    const file = join(directory, `${variants.indexOf(options)}.ts`);
    const source = JSON.stringify(fileOf(`${fixtures}/no-op.ts`));
    writeFileSync(
      file,
      `import { withNoOp } from ${source};\nexport const makeRaft = ` +
        `withNoOp(${JSON.stringify(options)});\n`,
    );
    const seed = 1 + variants.indexOf(options);
    const jobs = withoutSnapshots.flatMap((test) => jobsOf(test, [seed]));
    expect(failures(await runAll(await bundle(file), jobs))).toEqual([]);
  },
);

it("pre-votes, and leaders that step down without a majority", async () => {
  const raft = await bundle(fileOf(`${fixtures}/check-quorum.ts`));
  const tests = [...withoutSnapshots, "TestManyElections2A", "TestSnapshotInstallCrash2D"];
  const jobs = tests.flatMap((test) => jobsOf(test, [1, 2]));
  expect(failures(await runAll(raft, jobs))).toEqual([]);
});
