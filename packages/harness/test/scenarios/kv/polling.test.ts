import type { Rsm, ServerEnv, StateMachine, Submitted } from "@raft-stress/kv/api";
import { makeServiceRaft } from "@raft-stress/raft";
import { expect, it } from "vitest";
import { run } from "../../support/runs.ts";

/** A layer whose pending calls poll, and end only after kill(). */
function makeRsm({ startRaft, clock }: ServerEnv, machine: StateMachine): Rsm {
  const results = new Map<number, unknown>();
  let killed = false;
  const raft = startRaft((message) => {
    if (message.type === "command") results.set(message.index, machine.doOp(message.command));
  });
  return {
    async submit(operation): Promise<Submitted> {
      const { index, isLeader } = raft.start(operation);
      while (isLeader && !killed) {
        if (results.has(index)) return { error: "OK", result: results.get(index) };
        await clock.sleep(2);
      }
      return { error: "ErrWrongLeader" };
    },
    kill() {
      killed = true;
    },
  };
}

it("pending calls that poll end when their server is killed", async () => {
  const { failure } = await run("TestShutdownInMinority3X", makeServiceRaft, {}, { makeRsm });
  expect(failure).toBeUndefined();
});
