// Compares the cost of a user's Raft with that of the built-in one. Each has its own worker. They
// run alternately, so that other programs slow both down equally.
import { fileURLToPath } from "node:url";
import { bundle } from "../packages/cli/testing/raft-thread.mjs";
import { MeasuringWorker } from "./in-worker.mjs";

const roundModule = new URL("./raft-round.mjs", import.meta.url).href;

/** The Raft of examples/lab-style. */
export const labStyleFile = fileURLToPath(
  new URL("../examples/lab-style/raft.ts", import.meta.url),
);

/** The Raft of examples/members, which saves its state as the skeleton does. */
export const membersFile = fileURLToPath(new URL("../examples/members/raft.ts", import.meta.url));

/**
 * Runs the tests `rounds` times with both Rafts. Returns a row for each test, with the virtual and
 * CPU seconds of each Raft in the second half of the rounds.
 */
export async function compareWithBuiltIn({ file, names, rounds }) {
  // The command does the same before it starts its threads.
  process.env.TZ = "UTC";
  const contenders = [];
  for (const raft of [undefined, await bundle(file)]) {
    const worker = new MeasuringWorker(roundModule);
    await worker.run("load", raft);
    contenders.push({
      worker,
      sums: new Map(names.map((name) => [name, { virtualSeconds: 0, cpuSeconds: 0 }])),
    });
  }
  for (let round = 0; round < rounds; round++) {
    for (const { worker, sums } of contenders) {
      const costs = await worker.run("measureRound", { names, iteration: round });
      if (round < Math.floor(rounds / 2)) continue;
      for (const cost of costs) add(sums.get(cost.name), cost);
    }
  }
  for (const { worker } of contenders) await worker.end();
  const [builtIn, users] = contenders.map(({ sums }) => sums);
  return names.map((name) => ({ name, builtIn: builtIn.get(name), users: users.get(name) }));
}

/** Adds sums of virtual and CPU seconds. */
export function add(total, { virtualSeconds, cpuSeconds }) {
  total.virtualSeconds += virtualSeconds;
  total.cpuSeconds += cpuSeconds;
  return total;
}
