import { makeRaft } from "@raft-stress/raft";
import type { MakeRaft } from "@raft-stress/raft/api";
import { expect, it } from "vitest";
import { jobOf } from "../../../../../mutants/index.mjs";
import * as harness from "../../../src/index.ts";

type Read = () => Promise<number | undefined>;

const settings = {
  clock: "virtual",
  traceLevel: "none",
  archive: false,
  checkDeterminism: false,
  confirmFailures: false,
} as const;

/** Returns the results of some runs of the built-in Raft, with a wrapper around readIndex(). */
async function resultsWith(wrap: (read: Read) => Read): Promise<readonly string[]> {
  const wrapped: MakeRaft = (env) => {
    const raft = makeRaft(env);
    raft.readIndex = wrap(raft.readIndex!.bind(raft));
    return raft;
  };
  const results = new Set<string>();
  for (let run = 1; run <= 3; run++) {
    const job = jobOf(harness, "TestReads2P", run);
    const { failure, outcome } = await harness.runIteration(job, wrapped, settings);
    results.add(failure?.cause ?? outcome);
  }
  return [...results];
}

const never = () => new Promise<undefined>(() => {});

/** Handles one read at a time, and passes the others to `other`. */
const whileBusy = (other: Read) => (read: Read) => {
  let isBusy = false;
  return async () => {
    if (isBusy) return other();
    isBusy = true;
    const index = await read();
    isBusy = false;
    return index;
  };
};

it("fails a leader that forgets a read while it confirms another", async () => {
  expect(await resultsWith(whileBusy(never))).toEqual([
    "a read on a stable leader did not end within 20 s",
  ]);
});

it("passes a leader that refuses such a read", async () => {
  expect(await resultsWith(whileBusy(async () => undefined))).toEqual(["pass"]);
});

it("passes a Raft whose followers and deposed leaders never answer", async () => {
  expect(await resultsWith((read) => async () => (await read()) ?? never())).toEqual(["pass"]);
});
