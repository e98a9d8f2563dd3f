import { beyondTests } from "@raft-stress/harness";
import { expect, it } from "vitest";
import { sample } from "../../../../scripts/test-parameters.mjs";
import { bundle } from "../../testing/raft-thread.mjs";
import { failures, fileOf, identity, jobsOf, runAll } from "../support/rafts.ts";

/** Rafts in different styles. */
const rafts = [
  "examples/lab-style/raft.ts",
  "packages/cli/test/fixtures/slow-disk.ts",
  "examples/callbacks/raft.cjs",
  "examples/event-loop/raft.ts",
  "examples/members/raft.ts",
  "examples/reducer/raft.ts",
];

it.each(rafts)("%s passes the tests beyond the lab, also after other runs", async (path) => {
  const raft = await bundle(fileOf(path));
  // Each test runs with at least two of the Rafts.
  const first = rafts.indexOf(path) % 3;
  const rotated = [...beyondTests.slice(first), ...beyondTests.slice(0, first)];
  const tests = sample(rotated, Math.ceil(beyondTests.length / 3));
  const jobs = tests.flatMap(({ name }) => jobsOf(name, [1]));
  const short = jobs.slice(0, 4);
  const results = await runAll(raft, [...jobs, ...short]);
  expect(failures(results)).toEqual([]);
  expect(new Set(results.map(({ traceHash }) => traceHash)).size).toBe(jobs.length);
  expect(results.slice(jobs.length).map(identity)).toEqual(
    results.slice(0, short.length).map(identity),
  );
});
