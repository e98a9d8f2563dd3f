import { describe, expect, it } from "vitest";
import { CheckWorld } from "../support/check-world.ts";

/** What the messages of servers without inspect() prove, and what they do not. */

const world = () => new CheckWorld({ withoutInspect: [0, 1, 2] }).bootAll();

/** `from` stands for election in `term`. S1 votes for it. */
function wins(cluster: CheckWorld, from: number, term: number): CheckWorld {
  const args = { term, candidateId: from, lastLogIndex: 0, lastLogTerm: 0 };
  let call: ReturnType<CheckWorld["send"]>;
  cluster.event(from, (shown) => {
    Object.assign(shown, { currentTerm: term, votedFor: from });
    cluster.save(from);
    call = cluster.send(from, "RequestVote", args);
  });
  cluster.event(1, (shown) => {
    cluster.arrive(1, call);
    Object.assign(shown, { currentTerm: term, votedFor: from });
    cluster.save(1);
    cluster.reply(1, call, { term, voteGranted: true });
  });
  return cluster.event(from, () => sendEntries(cluster, from, term));
}

function sendEntries(cluster: CheckWorld, from: number, term: number, entries: unknown[] = []) {
  return cluster.send(from, "AppendEntries", {
    term,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries,
    leaderCommit: 0,
  });
}

it("a former leader that still sends heartbeats is not called a second leader", () => {
  const cluster = wins(wins(world(), 0, 1), 2, 2);
  cluster.event(0, () => sendEntries(cluster, 0, 2));
  expect(cluster.found).toBe(
    "Election Safety: S0 sent AppendEntries in term 2, in which it was never a candidate: it had " +
      "led term 1",
  );
});

it("a term in a message is not called the term of the server", () => {
  const cluster = wins(world(), 0, 3);
  cluster.event(0, () => cluster.monitor.getStateReturned(0, 2, false));
  expect(cluster.found).toBe("Monotone Term: S0 is in term 2, but has sent a message of term 3");
});

describe("an entry that a server acknowledged before its crash", () => {
  /** S1 stores an entry of S0, `between` happens, and S1 restarts and requests votes. */
  function restartAfter(between: (cluster: CheckWorld) => void, lastLogIndex = 0): CheckWorld {
    const cluster = wins(world(), 0, 1);
    receive(cluster, 1, [{ term: 1, command: "a" }], true);
    between(cluster);
    cluster.event(-1, () => cluster.monitor.crashed(1));
    cluster.boot(1);
    const lastLogTerm = Math.min(lastLogIndex, 1);
    return cluster.event(1, (shown) => {
      Object.assign(shown, { currentTerm: 9, votedFor: 1 });
      cluster.save(1);
      cluster.send(1, "RequestVote", { term: 9, candidateId: 1, lastLogIndex, lastLogTerm });
    });
  }

  /** S1 receives an AppendEntries of S0. `success`: its reply, undefined for none. */
  function receive(
    cluster: CheckWorld,
    term: number,
    entries: unknown[],
    success: boolean | undefined,
  ): void {
    let call: ReturnType<CheckWorld["send"]>;
    cluster.event(0, () => {
      call = sendEntries(cluster, 0, term, entries);
    });
    cluster.event(1, (shown) => {
      cluster.arrive(1, call);
      shown.terms = [0, 1];
      cluster.save(1);
      if (success !== undefined) cluster.reply(1, call, { term, success });
    });
  }

  it("is lost if the server then requests votes with a shorter log", () => {
    expect(restartAfter(() => {}).found).toBe(
      "Stable Storage: S1 requested votes with lastLogIndex 0, lastLogTerm 0 after a restart, " +
        "but before its crash it had acknowledged entry 1 of term 1",
    );
  });

  it("is still lost if only heartbeats were accepted since", () => {
    const heartbeat = (cluster: CheckWorld) => receive(cluster, 1, [], true);
    expect(restartAfter(heartbeat).found).toContain("Stable Storage");
  });

  it.each([
    ["the log still ends with it", () => {}, 1],
    ["a refused request may have deleted it", (it) => receive(it, 1, [], false), 0],
    ["an unanswered request may have deleted it", (it) => receive(it, 1, [], undefined), 0],
  ] satisfies [string, (cluster: CheckWorld) => void, number][])(
    "is not called lost if %s",
    (_, between, lastLogIndex) => {
      expect(restartAfter(between, lastLogIndex).found).toBeUndefined();
    },
  );
});
