// Runs tests with one Raft, which is loaded as in the worker threads of the command. For use in a
// worker.
import { cpuSeconds } from "./measure.mjs";

const ordinary = { clock: "virtual", traceLevel: "debug", archive: false, checkDeterminism: false };

let harness;
let raft;
let isBuiltIn;

/** Loads a bundled Raft, or the built-in one if `bundle` is undefined. */
export async function load(bundle) {
  const { loadEngine } = await import("../packages/typescript/dist/workers/engine.js");
  harness = loadEngine();
  isBuiltIn = bundle === undefined;
  raft = isBuiltIn
    ? { makeRaft: harness.makeRaft }
    : await harness.loadImplementation(bundle, "virtual");
}

/**
 * Runs each test once and returns the costs. Throws if one fails, because the time of a failed run
 * is not comparable.
 */
export async function measureRound({ names, iteration, checks }) {
  const settings = {
    ...ordinary,
    synchronous: isBuiltIn,
    ...(checks === undefined ? {} : { checks }),
  };
  const costs = [];
  for (const name of names) {
    const seed = harness.formatSeed(harness.runSeed(harness.parseSeed("5eed"), name, iteration));
    let result;
    const cost = await cpuSeconds(async () => {
      result = await harness.runIteration({ test: name, iteration, seed }, raft.makeRaft, settings);
    });
    if (result.outcome !== "pass")
      throw new Error(`${name} with seed ${seed}: ${result.failure.reason}`);
    costs.push({ name, virtualSeconds: result.seconds, cpuSeconds: cost });
  }
  return costs;
}
