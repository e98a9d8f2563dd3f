// Measures the 23 tests of the key/value lab with the built-in service. For use in a worker.
import { loadEngine } from "../packages/typescript/dist/workers/engine.js";
import { cpuSeconds } from "./measure.mjs";

const engine = loadEngine();
const { formatSeed, kvTests, makeRaft, makeServiceRaft, parseSeed, runIteration, runSeed } = engine;

/**
 * The time of each test in seconds, as published in the course's instructions of 2024.
 */
const published = {
  TestBasic3A: 15.5,
  TestSpeed3A: 15.7,
  TestConcurrent3A: 15.9,
  TestUnreliable3A: 19.2,
  TestUnreliableOneKey3A: 2.5,
  TestOnePartition3A: 3.9,
  TestManyPartitionsOneClient3A: 23.8,
  TestManyPartitionsManyClients3A: 23.5,
  TestPersistOneClient3A: 22.2,
  TestPersistConcurrent3A: 22.5,
  TestPersistConcurrentUnreliable3A: 26.5,
  TestPersistPartition3A: 29.7,
  TestPersistPartitionUnreliable3A: 32.9,
  TestPersistPartitionUnreliableLinearizable3A: 35.0,
  TestSnapshotRPC3B: 4.0,
  TestSnapshotSize3B: 2.6,
  TestSpeed3B: 3.2,
  TestSnapshotRecover3B: 21.9,
  TestSnapshotRecoverManyClients3B: 21.5,
  TestSnapshotUnreliable3B: 17.4,
  TestSnapshotUnreliableRecover3B: 22.7,
  TestSnapshotUnreliableRecoverConcurrentPartition3B: 30.4,
  TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable3B: 37.7,
};

const settings = {
  clock: "virtual",
  traceLevel: "debug",
  archive: false,
  checkDeterminism: false,
  synchronous: true,
};
const masterSeed = parseSeed("5eed");
const service = { ...engine.kv, makeRaft: makeServiceRaft };

/**
 * Runs the tests `rounds` times with invariants. Returns a row for each test, with the means of
 * virtual seconds and operations, and of the CPU seconds in the second half of the runs.
 */
export async function measureKeyValue(rounds) {
  const tests = kvTests.filter(({ name }) => name in published);
  const rows = tests.map(({ name }) => ({ name, cpu: [], virtualSeconds: 0, operations: 0 }));
  for (let iteration = 0; iteration < rounds; iteration++) {
    for (const row of rows) {
      const seed = formatSeed(runSeed(masterSeed, row.name, iteration));
      const job = { test: row.name, iteration, seed };
      row.cpu.push(
        await cpuSeconds(async () => {
          const result = await runIteration(job, makeRaft, settings, service);
          if (result.outcome !== "pass") throw new Error(`${row.name}: ${result.failure.reason}`);
          row.virtualSeconds += result.seconds / rounds;
          row.operations += result.commands / rounds;
        }),
      );
    }
  }
  return rows.map(({ name, cpu, virtualSeconds, operations }) => {
    const warm = cpu.slice(Math.floor(rounds / 2));
    return {
      name,
      published: published[name],
      virtualSeconds,
      operations,
      cpuSeconds: warm.reduce((sum, value) => sum + value, 0) / warm.length,
    };
  });
}
