import { labStepDefinitions } from "@raft-stress/plans";
import type { MakeRaft } from "@raft-stress/raft/api";
import { coverageKeys } from "@raft-stress/results";
import { expect, it } from "vitest";
import { makeRaft } from "../../../../raft/src/index.ts";
import { run } from "../../support/runs.ts";

const runPlan = (plan: string, raft = makeRaft, seed = 1) =>
  run("TestRandomWeather2X", raft, { plan, seed, archive: true });

const everyStep =
  "servers:5 snapshots:3 elect:0 submit:4 submitLarge:2:500 wait:200 split:01/234 isolate:F " +
  "cut:L:all heal holdRequests:L:all holdReplies:all:L wait:200 pass release lose:10 " +
  "lateRequests:50 lateReplies:50 lateFailures:1000 twice:50 wait:500 repeat:5 crash:1 start:1 " +
  "restart:L restartBeforeSave:2:1 restartAfterSave:3:1 restartVoters:4 pause:0 wait:900 " +
  "resume:0 slowService:1:20 slowDisk:2:10 clockRate:3:200 submit:4 wait:500 calm agree:012 " +
  "catchUp stepDown flood heartbeats economy";

it("a correct Raft passes a plan with every step", async () => {
  const verbs = new Set(everyStep.split(" ").map((step) => step.split(":")[0]));
  expect(verbs).toEqual(new Set(Object.keys(labStepDefinitions)));
  for (const seed of [1, 2, 3])
    expect((await runPlan(everyStep, makeRaft, seed)).failure).toBeUndefined();
});

it("lets the named server win, and resolves L and F", async () => {
  const { log } = await runPlan("servers:3 elect:2 crash:L isolate:F");
  expect(log).toMatch(/crash the leader \(S2\)\n/);
  // Without a leader, S0 has its role.
  expect(log).toMatch(/disconnect a follower \(S1\)\n/);
});

it("fails a Raft whose election timer is reset by requests of older terms", async () => {
  const raft: MakeRaft = (env) => {
    // A server requests no votes within 350 ms of any AppendEntries, also of an older term.
    let lastRequestMs = Number.NEGATIVE_INFINITY;
    const inner = makeRaft({
      ...env,
      peers: env.peers.map((peer) => ({
        ...peer,
        request: (method: string, args: unknown, onReply: (reply: unknown) => void) => {
          if (method !== "RequestVote" || env.clock.now() - lastRequestMs > 350)
            peer.request(method, args, onReply);
        },
      })),
    });
    const { AppendEntries } = inner.handlers;
    const handlers = {
      ...inner.handlers,
      AppendEntries: (args: unknown) => {
        lastRequestMs = env.clock.now();
        return AppendEntries!(args);
      },
    };
    return {
      start: (command) => inner.start(command),
      getState: () => inner.getState(),
      snapshot() {},
      kill: () => inner.kill(),
      handlers,
    };
  };
  const plan = "servers:3 elect:0 wait:1000 elect:1 wait:1000";
  expect((await runPlan(plan, raft)).failure).toBeUndefined();
  const { failure } = await runPlan(`${plan} flood`, raft);
  expect(failure!.cause).toBe("a healed majority elected no leader within 20 s");
  expect(failure!.context.plan!.lines.at(-1)).toMatch(/requests of old terms keep arriving$/);
});

it("restarts no server of a Raft that persists nothing, and counts that", async () => {
  const forgetful: MakeRaft = (env) => {
    const persister = Object.create(env.persister, {
      save: { value() {} },
      saveValue: { value() {} },
    });
    return makeRaft({ ...env, persister });
  };
  const countsOf = async (raft: MakeRaft) => {
    const plan = "servers:3 elect:all submit:3 wait:200 restart:all";
    const { outcome, coverage } = await runPlan(plan, raft);
    const countOf = (key: (typeof coverageKeys)[number]) => coverage![coverageKeys.indexOf(key)];
    return [outcome, countOf("restarts"), countOf("skippedCrashes")];
  };
  expect(await countsOf(forgetful)).toEqual(["pass", 0, 1]);
  expect(await countsOf(makeRaft)).toEqual(["pass", 3, 0]);
});
