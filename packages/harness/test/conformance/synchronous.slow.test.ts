import type { MakeRaft } from "@raft-stress/raft/api";
import { describe, expect, it } from "vitest";
import { makeRaft } from "../../../raft/src/index.ts";
import { beyondTests } from "../../src/scenarios/beyond/index.ts";
import { labTests } from "../../src/scenarios/lab/index.ts";
import { run } from "../support/runs.ts";

describe("the `synchronous` setting", () => {
  for (const { name } of [...labTests, ...beyondTests]) {
    it(`does not change runs of ${name} with the built-in Raft`, async () => {
      for (const seed of [11, 12]) {
        const { traceHash, events } = await run(name, makeRaft, { seed, synchronous: true });
        expect(await run(name, makeRaft, { seed })).toMatchObject({
          traceHash,
          events,
          outcome: "pass",
        });
      }
    });
  }

  it("makes a run nondeterministic if the Raft does use promises", async () => {
    const usesPromises: MakeRaft = (env) => {
      const raft = makeRaft(env);
      const log = () => env.log("INFO", "a promise has run");
      // No leader is ever elected. The time of the timer depends on when promises run.
      const RequestVote = (args: { term: number }) => {
        void Promise.resolve().then(() => void env.clock.setTimeout(log, 1));
        return { term: args.term, voteGranted: false };
      };
      return {
        start: (command) => raft.start(command),
        getState: () => raft.getState(),
        snapshot() {},
        kill: () => raft.kill(),
        handlers: { ...raft.handlers, RequestVote },
      };
    };
    const { outcome, failure } = await run("TestInitialElection2A", usesPromises, {
      synchronous: true,
    });
    expect(outcome).toBe("nondeterministic");
    expect(failure?.reason).toContain("but its replay from the same seed was a different run");
  });
});
