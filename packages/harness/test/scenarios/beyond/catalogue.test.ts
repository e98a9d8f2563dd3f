import { describe, expect, it } from "vitest";
import { coverageKeys } from "../../../../results/src/failure/coverage-counters.ts";
import { beyondTests } from "../../../src/scenarios/beyond/index.ts";
import { labTests } from "../../../src/scenarios/lab/index.ts";
import { clusterSize } from "../../../src/scenarios/lab/lab-test.ts";

describe("the tests of part 2X", () => {
  it("have names and aliases as the lab's tests, all of them unique", () => {
    const names = [...labTests, ...beyondTests].flatMap(({ name, alias }) => [name, alias]);
    expect(new Set(names).size).toBe(names.length);
    for (const { name, alias, part, title } of beyondTests) {
      expect(name).toMatch(/^Test[A-Z]\w+2X$/);
      expect(alias).toBe(name.replace(/2X$/, "3X"));
      expect(part).toBe("2X");
      expect(title).not.toBe("");
    }
  });

  it("together reach every coverage counter", () => {
    // No scenario can raise these: they depend on the Raft alone.
    const ofRaft = [
      ...["uncomparedIndices", "unreadableMessages", "ambiguousReplies", "repliesAsRequests"],
      ...["ignoredSnapshots", "opaqueStorage", "simulatedFiles", "skippedCrashes"],
    ];
    const reachable = coverageKeys.filter((key) => !ofRaft.includes(key));
    expect(new Set(beyondTests.flatMap(({ reaches }) => reaches))).toEqual(new Set(reachable));
  });

  it("run with all their cluster sizes, more often with small ones", () => {
    for (const { servers } of beyondTests) {
      const possible = typeof servers === "number" ? [servers] : servers;
      const sizes = Array.from({ length: 1000 }, (_, low) =>
        clusterSize(servers, { high: 7, low }),
      );
      const counts = possible.map((size) => sizes.filter((drawn) => drawn === size).length);
      expect(counts.reduce((sum, count) => sum + count)).toBe(sizes.length);
      expect(counts).toEqual(counts.toSorted((a, b) => b - a));
      expect(counts.at(-1)).toBeGreaterThan(20);
    }
  });
});
