import { runIteration } from "@raft-stress/harness";
import { makeRaft } from "@raft-stress/raft";
import { expect, it } from "vitest";
import { ImpliedState, type ShownState } from "../src/page/implied-state.ts";

it("finds the states of a quiet cluster in its messages", async () => {
  const job = { test: "TestFailAgree2B", iteration: 0, seed: "a1" };
  const { entries = [] } = await runIteration(job, makeRaft, {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
    record: true,
  });
  for (const server of [0, 1, 2]) {
    const reader = new ImpliedState(server);
    let implied: ShownState | undefined;
    let actual: ShownState | undefined;
    for (const { detail } of entries.filter((entry) => entry.server === server))
      if (detail?.kind === "state") actual = detail;
      else if (detail && "call" in detail) implied = reader.after(implied, detail);
    const { role, currentTerm, lastIndex, lastTerm, commitIndex } = actual!;
    expect(implied).toMatchObject({ role, currentTerm, lastIndex, lastTerm });
    // A leader may commit after its last message.
    expect(commitIndex! - implied!.commitIndex!).toBeOneOf([0, 1]);
    expect(reader.restarted(implied)).toEqual({
      ...implied,
      role: "follower",
      commitIndex: undefined,
    });
  }
});
