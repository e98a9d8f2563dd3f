// A server may change its state and send a message in the same event.
import { describe, expect, it } from "vitest";
import { CheckWorld } from "../support/check-world.ts";

function change(world: CheckWorld, server: number, state: object): void {
  Object.assign(world.shown[server]!, state);
  world.save(server);
}

describe("a leader's snapshot", () => {
  /** S0 leads term 2. It and S1 have two entries, which are not committed yet. */
  function replicated(): CheckWorld {
    const world = new CheckWorld().bootAll();
    world.event(0, () => change(world, 0, { role: "leader", currentTerm: 2, terms: [0, 2, 2] }));
    return world.event(1, () => change(world, 1, { currentTerm: 2, terms: [0, 2, 2] }));
  }
  const snapshot = { term: 2, lastIncludedIndex: 2, lastIncludedTerm: 2 };

  function violationOf(state: object, fields: object = {}): string | undefined {
    const world = replicated();
    world.event(0, () => {
      change(world, 0, { commitIndex: 2, base: 2, ...state });
      world.send(0, "InstallSnapshot", { ...snapshot, ...fields });
    });
    return world.found;
  }

  it("may be sent in the event of the commit", () => {
    expect(violationOf({})).toBeUndefined();
  });

  it("may cover entries that inspect() has never shown", () => {
    const state = { terms: [0, 2, 2, 2], commitIndex: 3, base: 3 };
    expect(violationOf(state, { lastIncludedIndex: 3 })).toBeUndefined();
  });

  it("is compared with what that event has committed", () => {
    expect(violationOf({ commitIndex: 1, base: 1 })).toContain("only 1 entries are committed");
    expect(violationOf({}, { lastIncludedTerm: 1 })).toContain("entry there is of term 2");
    expect(violationOf({ terms: [0, 2, 1] })).toContain("its entry there was of term 2");
  });

  it("may cover what it committed in the event of its crash", () => {
    const world = replicated();
    world.event(0, () => {
      change(world, 0, { commitIndex: 2, base: 2 });
      world.monitor.crashed(0);
    });
    world.boot(0).event(0, () => change(world, 0, { role: "leader", currentTerm: 3 }));
    world.event(0, () => world.send(0, "InstallSnapshot", { ...snapshot, term: 3 }));
    expect(world.found).toBeUndefined();
  });
});

describe("a server that handles several inputs in one event", () => {
  type Call = ReturnType<CheckWorld["send"]>;

  function campaign(world: CheckWorld, server: number): Call {
    change(world, server, { role: "candidate", currentTerm: 1, votedFor: server });
    return world.send(server, "RequestVote", { term: 1, lastLogIndex: 0, lastLogTerm: 0 });
  }

  function accept(world: CheckWorld, server: number, call: Call, state: object): void {
    world.arrive(server, call);
    change(world, server, state);
    world.reply(server, call, { term: 1, success: true, voteGranted: true });
  }

  /** S0 has won term 1. Its requests are still on their way to S2. */
  function elected() {
    const world = new CheckWorld().bootAll();
    const calls: { vote?: Call; heartbeat?: Call } = {};
    world.event(0, () => {
      calls.vote = campaign(world, 0);
    });
    world.event(1, () => accept(world, 1, calls.vote, { currentTerm: 1, votedFor: 0 }));
    world.event(0, () => {
      change(world, 0, { role: "leader" });
      const heartbeat = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [] };
      calls.heartbeat = world.send(0, "AppendEntries", heartbeat);
    });
    return { world, ...calls };
  }

  it("may set votedFor to its leader and grant that leader's late request", () => {
    const { world, vote, heartbeat } = elected();
    world.event(2, () => campaign(world, 2));
    world.event(2, () => {
      accept(world, 2, heartbeat, { role: "follower", votedFor: 0 });
      accept(world, 2, vote, {});
    });
    expect(world.found).toBeUndefined();
  });

  it("must not vote again if it kept its vote when it began to follow", () => {
    const { world, vote, heartbeat } = elected();
    world.event(2, () => campaign(world, 2));
    world.event(2, () => accept(world, 2, heartbeat, { role: "follower" }));
    world.event(2, () => accept(world, 2, vote, { votedFor: 0 }));
    expect(world.found).toContain("One Vote per Term");
  });

  it("must yield in the event in which it became a candidate", () => {
    const { world, heartbeat } = elected();
    world.event(2, () => {
      campaign(world, 2);
      accept(world, 2, heartbeat, {});
    });
    expect(world.found).toContain("Candidates Yield");
  });
});
