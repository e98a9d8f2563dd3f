import type { MakeRaft, RaftEnv } from "@raft-stress/raft/api";
import { describe, expect, it } from "vitest";
import { makeRaft } from "../../../../raft/src/index.ts";
import { oneWayCut } from "../../../src/net/links.ts";
import { FaultPhase } from "../../../src/scenarios/beyond/fault-phase.ts";
import { checkProgress, livenessBoundMs } from "../../../src/scenarios/beyond/liveness.ts";
import type { Lab } from "../../../src/scenarios/lab/lab.ts";
import { TestFailure } from "../../../src/sim/errors.ts";
import { onLab } from "../../support/lab-world.ts";
import { star } from "../../support/topologies.ts";

const servers = 5;

/** Runs a phase with `faults`, then the checks of progress. `low`: the low half of the seed. */
function runChecks(
  raft: MakeRaft,
  faults: (phase: FaultPhase, lab: Lab) => Promise<void>,
  low: number,
): Promise<void> {
  const script = async (lab: Lab) => {
    const phase = new FaultPhase(lab, { minMs: 1000, maxMs: 3000 });
    await faults(phase, lab);
    await phase.join();
    await checkProgress(phase);
  };
  return onLab(raft, script, { seed: { high: 5, low }, test: { servers } });
}

/** Returns the failure of a Raft that must not pass the checks. */
function failureOf(raft: MakeRaft, low = 1): Promise<TestFailure> {
  return runChecks(raft, (phase) => phase.sleep(500), low).then(
    () => {
      throw new Error("the Raft passed the checks of progress, expected a failure");
    },
    (thrown: unknown) => {
      if (thrown instanceof TestFailure) return thrown;
      throw thrown;
    },
  );
}

/** The built-in Raft with a changed environment. */
function withEnvironment(change: (env: RaftEnv) => RaftEnv): MakeRaft {
  return (env) => makeRaft(change(env));
}

describe("a healed majority", () => {
  it.each<[string, (phase: FaultPhase, lab: Lab) => Promise<void>]>([
    ["no fault", (phase) => phase.sleep(100)],
    [
      "a crash of all servers",
      async (phase, lab) => {
        for (const server of lab.allServers()) await phase.crash(server);
      },
    ],
    [
      "links cut in one direction, wrong clock rates, slow services and paused servers",
      async (phase, lab) => {
        phase.setLinks(oneWayCut(servers, [0, 1], [2, 3, 4]));
        lab.cluster.network.reliable = false;
        lab.cluster.network.longDelays = true;
        lab.cluster.network.oldMessages.setLateness({
          duplicates: 300,
          lateRequests: 300,
          lateReplies: 300,
          minMs: 10,
          maxMs: 3000,
        });
        for (const server of lab.allServers()) {
          lab.cluster.setClockRate(server, 0.2 + server);
          lab.cluster.setApplyTime(server, 5000);
        }
        await phase.sleep(1500);
        for (const server of [1, 3, 4]) lab.cluster.pause(server);
      },
    ],
    [
      "a star-shaped partition and crash points that no server has reached",
      async (phase, lab) => {
        phase.setLinks(star(servers, 2));
        await phase.sleep(1000);
        for (const server of lab.allServers())
          phase.crashAt(server, { at: "save", nth: 1000, moment: "before" }, 0);
        for (const server of lab.allServers())
          phase.crashAt(server, { at: "save", nth: 1, moment: "before" }, 5000);
        await phase.sleep(600);
      },
    ],
    [
      "recorded requests",
      async (phase) => {
        phase.recordRequests();
        phase.startClient(20);
        await phase.sleep(2500);
      },
    ],
  ])("makes progress after %s", async (_, faults) => {
    for (let low = 1; low <= 8; low++) await runChecks(makeRaft, faults, low);
  });

  it("fails when no server grants a vote", async () => {
    const raft: MakeRaft = (env) => {
      const own = makeRaft(env);
      return {
        start: (command) => own.start(command),
        getState: () => own.getState(),
        snapshot() {},
        kill: () => own.kill(),
        handlers: { ...own.handlers, RequestVote: () => ({ term: 0, voteGranted: false }) },
      };
    };
    const failure = await failureOf(raft);
    expect(failure.details.cause).toBe(
      `a healed majority elected no leader within ${livenessBoundMs / 1000} s`,
    );
  });

  it("fails when no server applies a command", async () => {
    const failure = await failureOf(
      withEnvironment((env) => ({ ...env, apply: () => Promise.resolve() })),
    );
    expect(failure.details.cause).toBe(
      `a healed majority did not agree on a new command within ${livenessBoundMs / 1000} s`,
    );
    expect(failure.message).toMatch(
      /: S\d accepted it at index \d+ .*; no server applied index \d+$/,
    );
  });

  it("fails when one of its servers applies no command", async () => {
    const lagging = withEnvironment((env) =>
      env.me === 2 ? { ...env, apply: () => Promise.resolve() } : env,
    );
    const failures = await Promise.all(
      [1, 2, 3, 4, 5, 6].map((low) => failureOf(lagging, low).catch(() => undefined)),
    );
    const reasons = failures
      .filter((failure) => failure !== undefined)
      .map(({ message }) => message);
    // The runs whose healed majority does not include S2 pass.
    expect(reasons.length).toBeGreaterThan(1);
    for (const reason of reasons) expect(reason).toMatch(/ at index \d+, S2 did not$/);
  });

  it("fails when leaders stop sending heartbeats and are replaced", async () => {
    const raft = withEnvironment((env) => {
      let term = 0;
      let ledSinceMs = 0;
      /** Drops the heartbeats of a leader after the first 300 ms of its term. */
      const isSent = (args: { readonly term: number; readonly entries: readonly unknown[] }) => {
        if (args.term > term) {
          term = args.term;
          ledSinceMs = env.clock.now();
        }
        return args.entries.length > 0 || env.clock.now() - ledSinceMs < 300;
      };
      const peers = env.peers.map((peer) => ({
        ...peer,
        request: (method: string, args: unknown, onReply: (reply: unknown) => void) => {
          if (method !== "AppendEntries" || isSent(args as Parameters<typeof isSent>[0]))
            peer.request(method, args, onReply);
        },
      }));
      return { ...env, peers };
    });
    const failure = await failureOf(raft);
    expect(failure.details.cause).toBe("leadership is unstable in a healed majority");
    expect(failure.message).toMatch(/got terms \d+ to \d+ among S\d.* and S\d$/);
  });
});
