import * as kv from "@raft-stress/kv";
import { makeServiceRaft } from "@raft-stress/raft";
import { expect, it } from "vitest";
import { kvTests } from "../../../src/index.ts";
import { run } from "../../support/runs.ts";

/** The built-in service must pass all tests of the key/value labs and of part 3X. */

it("has the course's 23 tests until 2024, 22 since 2025 and eight of the rsm layer", () => {
  const courseTests = kvTests.filter(({ part }) => part !== "3X");
  const count = (edition: string) => courseTests.filter((test) => test.edition === edition).length;
  expect([count("kv2024"), count("kv2025"), count("rsm")]).toEqual([23, 22, 8]);
  expect(new Set(kvTests.map(({ name }) => name)).size).toBe(kvTests.length);
});

it.each(kvTests.map(({ name }) => name))("%s", async (test) => {
  const settings = { seed: 0xaa, traceLevel: "none" } as const;
  const { outcome, failure } = await run(test, makeServiceRaft, settings, kv);
  expect(`${outcome} ${failure?.reason ?? ""}`).toBe("pass ");
});
