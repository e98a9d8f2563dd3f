import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { builtIn, type Fault, importRaft, jobOf, writeRaft } from "../../../../mutants/index.mjs";
import * as harness from "../../src/index.ts";
import type { RunSettings } from "../../src/run-types.ts";

/**
 * One-line faults in the built-in Raft that matter only if messages arrive in an order that is rare
 * on a reliable network.
 */
const faults: readonly (Fault & { readonly name: string; readonly tests: readonly string[] })[] = [
  {
    // An old request that arrives late removes entries that a newer one appended.
    name: "truncates after every request",
    file: "follower.js",
    find: "if (i >= entries.length)",
    replace:
      "log.truncateFrom(Math.min(log.lastIndex, Math.max(log.snapshotIndex, prevLogIndex + " +
      "entries.length)) + 1);\n    if (i >= entries.length)",
    tests: ["TestPersist22C", "TestRPCBytes2B"],
  },
  {
    // An old request that arrives late reduces the commit index.
    name: "takes commitIndex back",
    file: "follower.js",
    find: "if (commitIndex > state.commitIndex)\n        state.commitTo(commitIndex);",
    replace:
      "state.commitIndex = commitIndex;\n    if (commitIndex > state.lastApplied)\n        " +
      "state.commitTo(commitIndex);",
    tests: ["TestRPCBytes2B", "TestRejoin2B"],
  },
  {
    // Matters if a candidate resends its request while the first reply is in transit.
    ...builtIn.mutants.find(({ name }) => name === "counts-a-vote-twice")!,
    name: "counts a vote twice",
    tests: ["TestPersist22C"],
  },
];

const runs = 50;
const directory = mkdtempSync(join(tmpdir(), "raft-interleavings-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const plain: RunSettings = {
  clock: "virtual",
  traceLevel: "none",
  archive: false,
  checkDeterminism: false,
  confirmFailures: false,
};

describe("adversarial scheduling", () => {
  it.each(faults)(
    "finds a Raft that $name in more runs of $tests than ordinary runs do",
    async ({ name, tests, ...fault }) => {
      const makeRaft = await importRaft(
        writeRaft(builtIn, join(directory, name.replaceAll(" ", "-")), fault),
      );
      const failed = async (settings: RunSettings, enough = Number.POSITIVE_INFINITY) => {
        let count = 0;
        for (const test of tests) {
          for (let number = 1; number <= runs && count < enough; number++) {
            const { outcome } = await harness.runIteration(
              jobOf(harness, test, number),
              makeRaft,
              settings,
            );
            if (outcome !== "pass") count++;
          }
        }
        return count;
      };
      const enough = 1 + Math.max(2, 2 * (await failed(plain)));
      expect(await failed({ ...plain, checks: "race" }, enough)).toBe(enough);
    },
  );
});
