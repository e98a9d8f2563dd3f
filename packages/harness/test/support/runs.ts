import type { KvModule } from "@raft-stress/kv/api";
import type { MakeRaft } from "@raft-stress/raft/api";
import type { IterationResult } from "../../../results/src/run/simulated-run.ts";
import { runIteration } from "../../src/run.ts";
import type { RunSettings } from "../../src/run-types.ts";

const plainSettings: RunSettings = {
  clock: "virtual",
  traceLevel: "debug",
  archive: false,
  checkDeterminism: false,
};

/** Runs a test once, by default with seed 1. `kv`: the service, for tests of the service. */
export function run(
  test: string,
  makeRaft: MakeRaft,
  { seed = 1, ...settings }: Partial<RunSettings> & { seed?: number } = {},
  kv?: KvModule,
): Promise<IterationResult> {
  const job = { test, iteration: 0, seed: seed.toString(16).padStart(16, "0") };
  return runIteration(job, makeRaft, { ...plainSettings, ...settings }, kv);
}

/** Returns the part of a result that must be equal when the run is repeated. */
export function identity({
  traceHash,
  events,
  rpcs,
  bytes,
  commands,
  seconds,
  outcome,
}: IterationResult): object {
  return { traceHash, events, rpcs, bytes, commands, seconds, outcome };
}
