import type { MakeRaft, Peer, Persister } from "@raft-stress/raft/api";
import { describe, expect, it } from "vitest";
import { scaled } from "../../../../scripts/test-parameters.mjs";
import { makeRaft } from "../../../raft/src/index.ts";
import { Adversary } from "../../src/adversary/adversary.ts";
import { drawSchedule } from "../../src/adversary/schedule.ts";
import { isRunError } from "../../src/sim/errors.ts";
import { Journal, JournalComparison } from "../../src/sim/journal.ts";
import { chaos } from "../support/chaos.ts";

/** A correct Raft must survive all kinds of faults at once, in random order. */

const seeds = Array.from({ length: scaled(20) }, (_, seed) => seed);

/** The built-in Raft with asynchronous handlers and calls. */
const asynchronous: MakeRaft = (env) => {
  const peers = env.peers.map(
    (peer): Peer => ({
      call: (method, args) => peer.call(method, args),
      request: async (method, args, onReply) => {
        await undefined;
        onReply(await peer.call(method, args));
      },
    }),
  );
  const raft = makeRaft({ ...env, peers });
  const later = (handler: (args: unknown) => unknown) => async (args: unknown) => {
    await undefined;
    return handler(args);
  };
  const handlers = Object.fromEntries(
    Object.entries(raft.handlers).map(([method, handler]) => [method, later(handler)]),
  );
  return {
    start: (command) => raft.start(command),
    getState: () => raft.getState(),
    snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
    kill: () => raft.kill(),
    handlers,
  };
};

/** The built-in Raft with another persister. */
function withSave(
  save: (real: Persister, ...saved: Parameters<Persister["save"]>) => void,
): MakeRaft {
  return (env) => {
    const real = env.persister;
    return makeRaft({
      ...env,
      persister: { ...real, save: (state, snapshot) => save(real, state, snapshot) },
    });
  };
}

/** Reports whether one of 40 seeds fails with these kinds of faults. */
async function failsWith(raft: MakeRaft, only: readonly string[]): Promise<boolean> {
  for (let seed = 0; seed < 40; seed++) {
    try {
      await chaos(raft, seed, { only });
    } catch (thrown) {
      expect(isRunError(thrown), String(thrown)).toBe(true);
      return true;
    }
  }
  return false;
}

describe.each([
  ["the built-in Raft", makeRaft],
  ["the built-in Raft, made asynchronous", asynchronous],
])("%s", (_, raft) => {
  it("survives all faults", async () => {
    const faults = new Map<string, number>();
    const hashes = new Set<string>();
    let committed = 0;
    for (const seed of seeds) {
      const result = await chaos(raft, seed).catch((thrown: unknown) => {
        throw new Error(`seed ${seed}: ${String(thrown)}`, { cause: thrown });
      });
      hashes.add(result.hash);
      expect(result, `seed ${seed}`).toMatchObject({ pendingOfCrashed: 0 });
      expect(result.pending, `seed ${seed}`).toBeLessThan(50);
      committed += result.committed;
      for (const [kind, count] of Object.entries(result.faults))
        faults.set(kind, (faults.get(kind) ?? 0) + count);
    }
    expect(hashes.size).toBe(seeds.length);
    // Each kind of fault occurs often, and the cluster still makes progress.
    expect(Math.min(...faults.values())).toBeGreaterThan(1.25 * seeds.length);
    expect(faults.get("crash at a point")).toBeGreaterThan(2.5 * seeds.length);
    expect(committed).toBeGreaterThan(50 * seeds.length);
  });

  it("survives all faults under adversarial scheduling", async () => {
    for (const low of seeds.slice(0, scaled(10))) {
      const seed = { high: 0, low };
      const schedule = drawSchedule(seed, 3);
      await chaos(raft, low, { adversary: new Adversary(seed, schedule) }).catch(
        (thrown: unknown) => {
          throw new Error(`seed ${low}, ${schedule.name}: ${String(thrown)}`, { cause: thrown });
        },
      );
    }
  });

  it("has the same run for the same seed, with and without a trace", async () => {
    for (const seed of seeds.slice(0, scaled(3))) {
      const journal = new Journal();
      const first = await chaos(raft, seed, { observer: journal });
      const comparison = new JournalComparison(journal);
      expect(
        await chaos(raft, seed, { observer: comparison, traceLevel: "trace" }),
        `seed ${seed}`,
      ).toEqual(first);
      expect(comparison.divergence, `seed ${seed}`).toBeUndefined();
    }
  });
});

describe("random faults find a Raft", () => {
  it.each<[string, MakeRaft]>([
    ["saves nothing", withSave(() => {})],
    [
      "saves state and snapshot one after the other",
      withSave((real, state, snapshot) => {
        real.save(state, real.readSnapshot());
        real.save(state, snapshot);
      }),
    ],
    [
      "saves the snapshot first and then the state",
      withSave((real, state, snapshot) => {
        if (snapshot.length !== real.snapshotSize()) real.save(real.readState(), snapshot);
        real.save(state, snapshot);
      }),
    ],
  ])("that %s", async (_, raft) => {
    expect(await failsWith(raft, ["armCrash", "shape", "crash"])).toBe(true);
  });
});
