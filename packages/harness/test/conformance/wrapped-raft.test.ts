import type { MakeRaft, Raft, RaftEnv, RaftView } from "@raft-stress/raft/api";
import { invariantOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { makeRaft } from "../../../raft/src/index.ts";
import { flat } from "../../../results/test/flat-failure.ts";
import { run } from "../support/runs.ts";

const nothing = new Uint8Array(0);

/** Returns the built-in Raft with a changed environment or with some methods replaced. */
function wrapped(
  changeEnv: (env: RaftEnv) => RaftEnv,
  changeRaft: (raft: Raft) => Partial<Raft> = () => ({}),
): MakeRaft {
  return (env) => {
    const raft = makeRaft(changeEnv(env));
    return {
      start: (command) => raft.start(command),
      getState: () => raft.getState(),
      snapshot: (index, snapshot) => raft.snapshot(index, snapshot),
      kill: () => raft.kill(),
      handlers: raft.handlers,
      ...changeRaft(raft),
    };
  };
}

/** Returns the view of a Raft as a new object. */
function viewOf(raft: Raft): RaftView {
  const { role, currentTerm, votedFor, commitIndex, lastApplied, firstIndex, lastIndex } =
    raft.inspect!();
  return {
    role,
    currentTerm,
    votedFor,
    commitIndex,
    lastApplied,
    firstIndex,
    lastIndex,
    termAt: (index) => raft.inspect!().termAt(index),
  };
}

const sameEnv = (env: RaftEnv): RaftEnv => env;

/** Returns a change of the environment that replaces `persister.save`. */
function withSave(
  save: (real: RaftEnv["persister"], ...saved: Parameters<RaftEnv["persister"]["save"]>) => void,
): (env: RaftEnv) => RaftEnv {
  return (env) => {
    const real = env.persister;
    const persister: RaftEnv["persister"] = {
      save: (state, snapshot) => save(real, state, snapshot),
      readState: () => real.readState(),
      readSnapshot: () => real.readSnapshot(),
      stateSize: () => real.stateSize(),
      snapshotSize: () => real.snapshotSize(),
    };
    return { ...env, persister };
  };
}

describe("the built-in Raft", () => {
  it("has the same run if it is only wrapped", async () => {
    const plain = await run("TestSnapshotInit2D", makeRaft);
    expect(await run("TestSnapshotInit2D", wrapped(sameEnv))).toMatchObject({
      outcome: "pass",
      traceHash: plain.traceHash,
    });
  });

  it("fails if it never discards log entries after a snapshot", async () => {
    const { outcome, failure } = await run(
      "TestSnapshotBasic2D",
      wrapped(sameEnv, () => ({ snapshot() {} })),
    );
    expect(outcome).toBe("fail");
    expect(failure?.cause).toBe("the persisted state is too large");
    expect(flat(failure!).expected).toBe("fewer than 2000 bytes on each server");
  });

  it("fails tests with restarts if it saves nothing", async () => {
    const savesNothing = wrapped(withSave(() => {}));
    const checks = "off";
    expect((await run("TestBasicAgree2B", savesNothing, { checks })).outcome).toBe("pass");
    expect((await run("TestPersist12C", savesNothing, { checks })).outcome).toBe("fail");
    expect((await run("TestPersist32C", savesNothing, { checks })).outcome).toBe("fail");
  });

  it("violates Stable Storage if it saves nothing, but only in tests with restarts", async () => {
    const savesNothing = wrapped(withSave(() => {}));
    expect((await run("TestBasicAgree2B", savesNothing)).outcome).toBe("pass");
    const { failure } = await run("TestPersist12C", savesNothing);
    expect(invariantOf(failure)?.property).toBe("Stable Storage");
    expect(invariantOf(failure)?.evidence?.length).toBeGreaterThan(0);
  });

  it("fails after a restart if it erases its snapshot", async () => {
    const { outcome } = await run(
      "TestSnapshotInit2D",
      wrapped(withSave((real, state) => real.save(state, nothing))),
    );
    expect(outcome).not.toBe("pass");
  });

  it("violates Apply Order if it applies each command twice", async () => {
    const appliesTwice = wrapped((env) => ({
      ...env,
      apply(message) {
        void env.apply(message);
        return env.apply(message);
      },
    }));
    const checks = "off";
    expect((await run("TestBasicAgree2B", appliesTwice, { checks })).outcome).toBe("pass");
    expect((await run("TestPersist12C", appliesTwice, { checks })).outcome).toBe("pass");
    const { outcome, failure } = await run("TestSnapshotBasic2D", appliesTwice, { checks });
    expect(outcome).toBe("fail");
    expect(failure?.cause).toBe("a server applied out of order");
    expect(invariantOf((await run("TestBasicAgree2B", appliesTwice)).failure)?.property).toBe(
      "Apply Order",
    );
  });

  it.each([
    ["throws", () => Promise.reject.call(undefined)],
    ["returns nothing", () => undefined],
    [
      "returns a termAt that throws",
      (raft: Raft) => ({ ...viewOf(raft), termAt: () => viewOf(raft).termAt(-7) }),
    ],
    [
      "returns a log that ends before it begins",
      (raft: Raft) => ({ ...viewOf(raft), firstIndex: 3, lastIndex: 1 }),
    ],
  ] as const)("crashes the run if its inspect() %s", async (_, inspect) => {
    const { outcome, failure } = await run(
      "TestBasicAgree2B",
      wrapped(sameEnv, (raft) => ({ inspect: () => inspect(raft) as RaftView })),
    );
    expect(outcome).toBe("crash");
    expect(failure?.reason).toMatch(/^S\d threw in inspect\(\): /);
  });

  it("fails if it skips a command", async () => {
    const skipping = wrapped((env) => ({
      ...env,
      apply: (message) => (message.index === 2 ? Promise.resolve() : env.apply(message)),
    }));
    const { outcome, failure } = await run("TestBasicAgree2B", skipping);
    expect(outcome).toBe("fail");
    expect(failure?.cause).toMatch(/a server applied out of order|failed to reach agreement/);
  });
});
