import { describe, expect, it } from "vitest";
import { CheckWorld, type CheckWorldOptions } from "../support/check-world.ts";

/** Histories that a correct Raft may produce, though they look like violations. */

type Call = ReturnType<CheckWorld["send"]>;

/** Asserts that no check reports a violation. */
function clean(history: (world: CheckWorld) => void, options: CheckWorldOptions = {}): void {
  const world = new CheckWorld(options).bootAll();
  history(world);
  expect(world.found).toBeUndefined();
}

/**
 * Asserts that there is no violation unless `wrong` is true: a small change to the same history
 * makes it illegal.
 */
function cleanUnless(
  history: (world: CheckWorld, wrong: boolean) => void,
  violation: RegExp,
  options: CheckWorldOptions = {},
): void {
  clean((world) => history(world, false), options);
  const world = new CheckWorld(options).bootAll();
  history(world, true);
  expect(world.found).toMatch(violation);
}

/** An event in which the state of a server changes and is saved. */
function changes(world: CheckWorld, server: number, shown: object): void {
  world.event(server, (present) => {
    Object.assign(present, shown);
    world.save(server);
  });
}

/** An event in which a server sends a request. */
function request(world: CheckWorld, from: number, method: string, args: object): Call {
  let call: Call;
  world.event(from, () => {
    call = world.send(from, method, args);
  });
  return call;
}

/** An event in which a request arrives, the state changes and is saved, and the reply is sent. */
function answers(
  world: CheckWorld,
  to: number,
  call: Call,
  reply: object,
  change: object = {},
): void {
  world.event(to, (shown) => {
    world.arrive(to, call);
    Object.assign(shown, change);
    if (Object.keys(change).length > 0) world.save(to);
    world.reply(to, call, reply);
  });
}

const entry = (term: number, command: unknown = term) => ({ term, command });
const append = (
  term: number,
  prevLogIndex: number,
  prevLogTerm: number,
  entries: readonly object[] = [],
) => {
  return { term, leaderId: 0, prevLogIndex, prevLogTerm, entries, leaderCommit: 0 };
};
const leader = (term: number, terms: readonly number[], votedFor = 0) => ({
  role: "leader",
  currentTerm: term,
  votedFor,
  terms: [...terms],
});

/** S0 leads term 1; it and S1 have entries 1 and 2 on disk. */
function replicated(world: CheckWorld): void {
  changes(world, 0, leader(1, [0]));
  for (const index of [1, 2]) world.event(0, () => world.start(0, 1, index, 1));
  changes(world, 0, leader(1, [0, 1, 1]));
  changes(world, 1, { currentTerm: 1, terms: [0, 1, 1] });
}

describe("legal states", () => {
  it("a follower stores its leader's entries and becomes a candidate in the same event", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0, 1]));
      const first = request(world, 0, "AppendEntries", append(1, 0, 0, [entry(1)]));
      answers(world, 1, first, { term: 1, success: true }, { currentTerm: 1, terms: [0, 1] });
      changes(world, 1, { currentTerm: 2 });
      changes(world, 2, leader(2, [0, 2], 2));
      const second = request(world, 2, "AppendEntries", append(2, 0, 0, [entry(2)]));
      const candidate = { role: "candidate", currentTerm: 3, votedFor: 1 };
      if (wrong) changes(world, 1, { ...candidate, terms: [0] });
      else answers(world, 1, second, { term: 2, success: true }, { ...candidate, terms: [0, 2] });
    }, /Log Truncation/));

  it("two leaders at the same time, of different terms", () =>
    clean((world) => {
      changes(world, 0, leader(1, [0]));
      changes(world, 1, leader(2, [0], 1));
      world.event(0, () => world.monitor.getStateReturned(0, 1, true));
      world.event(1, () => world.monitor.getStateReturned(1, 2, true));
      request(world, 0, "AppendEntries", append(1, 0, 0));
      request(world, 1, "AppendEntries", append(2, 0, 0));
    }));

  it("a stale leader lacks an entry of a lower term that a later leader committed", () =>
    clean((world) => {
      // The leader of term 4 commits an entry of term 2. S2, which still leads term 3, lacks it.
      changes(world, 0, leader(2, [0]));
      changes(world, 0, leader(2, [0, 2]));
      changes(world, 2, leader(3, [0], 2));
      changes(world, 2, leader(3, [0, 3], 2));
      changes(world, 0, leader(4, [0, 2]));
      changes(world, 0, leader(4, [0, 2, 4]));
      changes(world, 1, { currentTerm: 4, terms: [0, 2, 4] });
      world.event(0, (shown) => {
        shown.commitIndex = 2;
      });
      world.event(2);
    }));

  it("a more up-to-date log without a committed entry, on a server that cannot win", () =>
    clean(
      (world) => {
        changes(world, 0, leader(2, [0]));
        changes(world, 0, leader(2, [0, 2]));
        changes(world, 1, { currentTerm: 2, terms: [0, 2] });
        changes(world, 4, leader(3, [0], 4));
        changes(world, 4, leader(3, [0, 3], 4));
        changes(world, 0, leader(4, [0, 2]));
        changes(world, 0, leader(4, [0, 2, 4]));
        for (const server of [1, 3]) changes(world, server, { currentTerm: 4, terms: [0, 2, 4] });
        world.event(0, (shown) => {
          shown.commitIndex = 2;
        });
        changes(world, 2, { currentTerm: 4, terms: [0, 2], commitIndex: 1 });
        world.event(4);
      },
      { servers: 5 },
    ));

  it("commitIndex and lastApplied decrease in a restart, with or without a snapshot", () =>
    clean(
      (world) => {
        replicated(world);
        world.event(0, (shown) => {
          shown.commitIndex = 2;
          shown.lastApplied = 2;
        });
        world.event(0, (shown) => {
          shown.base = 2;
          world.save(0, 2);
        });
        world.event(-1, () => world.monitor.crashed(0));
        world.boot(0, (shown) => Object.assign(shown, { commitIndex: 0, lastApplied: 2 }), 2);
        world.event(0, (shown) => {
          shown.currentTerm = 2;
          world.save(0);
        });
      },
      { snapshots: true },
    ));

  it("a follower's log becomes shorter, or is longer than the acknowledged part", () =>
    clean((world) => {
      replicated(world);
      changes(world, 2, leader(2, [0], 2));
      const call = request(world, 2, "AppendEntries", append(2, 0, 0));
      answers(world, 1, call, { term: 2, success: true }, { currentTerm: 2 });
      changes(world, 2, leader(2, [0, 2], 2));
      const second = request(world, 2, "AppendEntries", append(2, 0, 0, [entry(2)]));
      answers(world, 1, second, { term: 2, success: true }, { terms: [0, 2] });
    }));

  it("acknowledged entries are missing after a restart, since a later leader overwrote them", () =>
    cleanUnless((world, wrong) => {
      replicated(world);
      answers(world, 1, request(world, 0, "AppendEntries", append(1, 2, 1)), {
        term: 1,
        success: true,
      });
      if (!wrong) {
        changes(world, 2, leader(2, [0], 2));
        changes(world, 2, leader(2, [0, 2], 2));
        answers(
          world,
          1,
          request(world, 2, "AppendEntries", append(2, 0, 0, [entry(2)])),
          { term: 2, success: true },
          { currentTerm: 2, terms: [0, 2] },
        );
      }
      world.event(-1, () => world.monitor.crashed(1));
      world.boot(1, (shown) => {
        if (wrong) shown.terms = [0, 1];
      });
    }, /Stable Storage: S1 restarted without entry 2 of term 1/));

  it("a leader commits an entry that a majority has persisted, but not the leader", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0]));
      world.event(0, (shown) => {
        shown.terms = [0, 1];
      });
      for (const server of wrong ? [1] : [1, 2])
        changes(world, server, { currentTerm: 1, terms: [0, 1] });
      world.event(0, (shown) => {
        shown.commitIndex = 1;
      });
    }, /Durable Quorum: .* on 1 of 3 servers/));
});

describe("votes", () => {
  const asking = { candidateId: 0, lastLogIndex: 0, lastLogTerm: 0 };

  it.each([
    { preVote: true },
    { pre_vote: 1 },
    { isPreVote: true },
    { phase: "pre-vote" },
    { kind: "PreCandidate" },
    { pre: true },
    { dryRun: true },
  ])("a request with %j is not a RequestVote", (flag) =>
    cleanUnless((world, wrong) => {
      const args = { term: 1, ...asking, ...(wrong ? {} : flag) };
      const first = request(world, 0, "RequestVote", args);
      answers(world, 2, first, { term: 0, voteGranted: true });
      const second = request(world, 1, "RequestVote", { ...args, candidateId: 1 });
      answers(world, 2, second, { term: 0, voteGranted: true });
    }, /Message Terms|Write-Ahead Rule/),
  );

  it("a request after a transfer of leadership is a RequestVote", () =>
    cleanUnless((world, wrong) => {
      const args = { term: 1, ...asking, [wrong ? "leadershipTransfer" : "dryRun"]: true };
      answers(world, 2, request(world, 0, "RequestVote", args), { term: 0, voteGranted: true });
    }, /Message Terms|Write-Ahead Rule/));

  it("a request with another name is not a RequestVote", () =>
    clean((world) => {
      for (const method of ["PreVote", "RequestPreVote", "Raft.PreRequestVote"])
        request(world, 0, method, { term: 7, ...asking });
    }));

  it("a vote is granted again to the same candidate, before and after a restart", () =>
    clean((world) => {
      changes(world, 0, { currentTerm: 1, role: "candidate", votedFor: 0 });
      const call = request(world, 0, "RequestVote", { term: 1, ...asking });
      answers(world, 1, call, { term: 1, voteGranted: true }, { currentTerm: 1, votedFor: 0 });
      answers(world, 1, request(world, 0, "RequestVote", { term: 1, ...asking }), {
        term: 1,
        voteGranted: true,
      });
      world.event(-1, () => world.monitor.crashed(1));
      world.boot(1);
      answers(world, 1, request(world, 0, "RequestVote", { term: 1, ...asking }), {
        term: 1,
        voteGranted: true,
      });
    }));

  it("a vote is saved before a crash and granted after the restart without another save", () =>
    clean((world) => {
      changes(world, 0, { currentTerm: 1, role: "candidate", votedFor: 0 });
      const call = request(world, 0, "RequestVote", { term: 1, ...asking });
      world.event(1, (shown) => {
        world.arrive(1, call);
        Object.assign(shown, { currentTerm: 1, votedFor: 0 });
        world.save(1);
        world.monitor.crashed(1);
      });
      world.boot(1);
      answers(world, 1, request(world, 0, "RequestVote", { term: 1, ...asking }), {
        term: 1,
        voteGranted: true,
      });
    }));

  it.each([-1, null, undefined])("votedFor %s means no vote", (noVote) =>
    clean((world) => {
      changes(world, 1, { currentTerm: 1, votedFor: noVote });
      changes(world, 1, { currentTerm: 1, votedFor: 2 });
      world.event(-1, () => world.monitor.crashed(2));
      world.boot(2, (shown) => {
        shown.votedFor = noVote as undefined;
      });
    }),
  );

  it("a candidate's votedFor changes in the event in which it requests votes", () =>
    cleanUnless((world, wrong) => {
      changes(world, 1, { currentTerm: 1, votedFor: 2 });
      world.event(1, (shown) => {
        Object.assign(shown, { currentTerm: 2, role: "candidate", votedFor: wrong ? 2 : 1 });
        world.save(1);
        world.send(1, "RequestVote", { term: 2, ...asking, candidateId: 1 });
      });
    }, /One Vote per Term: S1 voted for S1 in term 2, but its votedFor is S2/));

  it("a server raises its term, and replaces the old votedFor in a later event", () =>
    cleanUnless((world, wrong) => {
      changes(world, 1, { currentTerm: 1, votedFor: 2 });
      changes(world, 1, { currentTerm: 2, votedFor: wrong ? 0 : 2 });
      changes(world, 1, { role: "candidate", votedFor: 1 });
    }, /One Vote per Term: S1 changed its vote from S0 to S1/));

  it("votedFor is set to the term's leader after the election, also across a restart", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, { currentTerm: 1, role: "candidate", votedFor: 0 });
      const call = request(world, 0, "RequestVote", { term: 1, ...asking });
      answers(world, 2, call, { term: 1, voteGranted: true }, { currentTerm: 1, votedFor: 0 });
      if (!wrong) changes(world, 1, leader(1, [0], 1));
      changes(world, 2, { votedFor: 1 });
      world.event(-1, () => world.monitor.crashed(2));
      world.boot(2);
    }, /One Vote per Term: S2 changed its vote from S0 to S1/));

  it.each([{ granted: true }, true, undefined, { term: 1, vote: "yes" }])(
    "a vote is granted with the reply %j",
    (answer) =>
      cleanUnless((world, wrong) => {
        changes(world, 0, { currentTerm: 1, role: "candidate", votedFor: 0 });
        for (const voter of [1, 2]) {
          const call = request(world, 0, "RequestVote", { term: 1, ...asking });
          world.event(voter, (shown) => {
            world.arrive(voter, call);
            Object.assign(shown, { currentTerm: 1, votedFor: 0 });
            world.save(voter);
            world.reply(voter, call, wrong ? { term: 1, voteGranted: false } : answer);
          });
        }
        changes(world, 0, { role: "leader" });
      }, /Election Quorum: S0 leads term 1 with the votes of 1 of 3 servers/),
  );

  it("votedFor is cleared, and set again in the next term", () =>
    cleanUnless((world, wrong) => {
      changes(world, 1, { currentTerm: 1, votedFor: 0 });
      changes(world, 1, { votedFor: undefined, ...(wrong ? {} : { currentTerm: 2 }) });
      changes(world, 1, { votedFor: 2 });
    }, /One Vote per Term/));

  it("a restarted server starts a new term without a vote", () =>
    clean((world) => {
      changes(world, 0, { currentTerm: 1, role: "candidate", votedFor: 0 });
      request(world, 0, "RequestVote", { term: 1, ...asking });
      world.event(-1, () => world.monitor.crashed(0));
      world.boot(0, (shown) => Object.assign(shown, { currentTerm: 2, votedFor: undefined }));
    }));

  it("a vote is sent late, when the voter is in a later term", () =>
    clean(
      (world) => {
        changes(world, 0, { currentTerm: 1, role: "candidate", votedFor: 0 });
        const call = request(world, 0, "RequestVote", { term: 1, ...asking });
        world.event(1, (shown) => {
          world.arrive(1, call);
          Object.assign(shown, { currentTerm: 1, votedFor: 0 });
          world.save(1);
        });
        changes(world, 1, { currentTerm: 2, votedFor: 2 });
        world.event(1, () => world.reply(1, call, { term: 1, voteGranted: true }));
      },
      { thorough: true },
    ));
});

describe("messages", () => {
  it("indices from 0, capitalised field names, encoded commands, unreadable entries", () => {
    const shapes: ((term: number, command: unknown) => unknown)[] = [
      (term, command) => ({ Term: term, Command: command }),
      (term, command) => ({ term, command: JSON.stringify({ command }) }),
      (term, command) => [term, command],
      (term, command) => `${term}:${String(command)}`,
    ];
    for (const shape of shapes) {
      clean((world) => {
        const calls = [
          request(world, 0, "RequestVote", {
            Term: 0,
            CandidateId: 0,
            LastLogIndex: -1,
            LastLogTerm: -1,
          }),
        ];
        expect(calls[0]?.index).toBe(0);
        changes(world, 0, leader(1, [0]));
        for (const [i, command] of ["a", "b", 3].entries()) {
          world.event(0, (shown) => {
            shown.terms = [...shown.terms, 1];
            world.save(0);
            world.start(0, command, i + 1, 1);
          });
          const args = {
            Term: 1,
            LeaderId: 0,
            PrevLogIndex: i - 1,
            PrevLogTerm: i === 0 ? -1 : 1,
            Entries: [shape(1, command)],
            LeaderCommit: -1,
          };
          const call = request(world, 0, "AppendEntries", args);
          expect(call?.index).toBe(i);
          answers(
            world,
            1,
            call,
            { Term: 1, Success: true },
            { currentTerm: 1, terms: [0, 1, 1, 1].slice(0, i + 2) },
          );
        }
      });
    }
  });

  it("commands of some types are encoded, others are not", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0]));
      for (const [i, command] of [1, "text"].entries())
        world.event(0, () => world.start(0, command, i + 1, 1));
      const sent = wrong ? "other" : { encoded: [116, 101, 120, 116] };
      changes(world, 0, leader(1, [0, 1, 1]));
      request(world, 0, "AppendEntries", append(1, 0, 0, [entry(1, 1), entry(1, sent)]));
    }, /Log Matching: entry 2 of term 1 has two commands, "text" and "other"/));

  it("a heartbeat with prevLogIndex -1 for no entry, though indices start at 1", () =>
    clean((world) => {
      replicated(world);
      request(world, 0, "AppendEntries", append(1, -1, -1));
      const call = request(world, 0, "AppendEntries", append(1, 2, 1));
      answers(world, 1, call, { term: 1, success: true });
    }));

  it("snapshots are numbered from 1, entries from 0", () =>
    clean((world) => {
      request(world, 0, "RequestVote", { term: 0, lastLogIndex: -1, lastLogTerm: -1 });
      replicated(world);
      world.event(0, (shown) => {
        shown.commitIndex = 2;
      });
      request(world, 0, "InstallSnapshot", {
        term: 1,
        lastIncludedIndex: 2,
        lastIncludedTerm: 1,
        data: [],
      });
      request(world, 0, "InstallSnapshot", {
        term: 1,
        lastIncludedIndex: 1,
        lastIncludedTerm: 1,
        data: [],
      });
    }));

  it("InstallSnapshot in chunks", () =>
    clean((world) => {
      replicated(world);
      world.event(0, (shown) => {
        shown.commitIndex = 2;
      });
      for (const offset of [0, 10, 20]) {
        request(world, 0, "InstallSnapshot", {
          term: 1,
          lastIncludedIndex: 2,
          lastIncludedTerm: 1,
          offset,
          data: [offset],
          done: offset === 20,
        });
      }
    }));

  it("RPCs with the paper's names but other fields", () =>
    clean((world) => {
      replicated(world);
      for (const args of [
        undefined,
        null,
        7,
        [],
        {},
        { term: 9 },
        { term: "9", prevLogIndex: 0, prevLogTerm: 0 },
        { prevLogIndex: 5, entries: [] },
      ]) {
        for (const method of ["AppendEntries", "RequestVote", "InstallSnapshot"]) {
          const call = request(world, 2, method, args as object);
          answers(world, 0, call, { term: 3, success: true, voteGranted: true });
        }
      }
    }));

  it("a reply with a matchIndex below the end of the request", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0]));
      changes(world, 0, leader(1, [0, 1, 1]));
      const call = request(world, 0, "AppendEntries", append(1, 0, 0, [entry(1), entry(1)]));
      answers(
        world,
        1,
        call,
        { term: 1, success: true, ...(wrong ? {} : { matchIndex: 1 }) },
        { currentTerm: 1, terms: [0, 1] },
      );
    }, /Acknowledged Entries/));

  it("prevLogTerm is 0 or -1 for an entry that the leader's snapshot replaced", () =>
    cleanUnless((world, wrong) => {
      replicated(world);
      for (const unknown of [0, -1]) {
        const call = request(world, 0, "AppendEntries", append(1, 2, unknown, [entry(1)]));
        answers(world, 1, call, { term: 1, success: true }, { terms: [0, 1, 1, 1] });
        answers(world, 1, request(world, 0, "AppendEntries", append(1, 2, unknown)), {
          term: 1,
          success: true,
        });
      }
      if (wrong) request(world, 0, "AppendEntries", append(1, 2, 3, [entry(3)]));
      if (wrong) request(world, 0, "AppendEntries", append(1, 2, 2, [entry(1)]));
    }, /Log/));

  it("a heartbeat below the follower's snapshot is acknowledged, and a reply has term 0", () =>
    clean((world) => {
      replicated(world);
      world.event(0, (shown) => {
        shown.commitIndex = 2;
      });
      world.event(1, (shown) => Object.assign(shown, { commitIndex: 2, base: 2 }));
      answers(world, 1, request(world, 0, "AppendEntries", append(1, 1, 1)), {
        term: 1,
        success: true,
      });
      answers(world, 1, request(world, 0, "AppendEntries", append(1, 1, 1)), {
        term: 0,
        success: false,
      });
    }));

  it("an acknowledgement is sent late, after a later leader has overwritten the entry", () =>
    clean(
      (world) => {
        replicated(world);
        const call = request(world, 0, "AppendEntries", append(1, 2, 1, [entry(1)]));
        world.event(1, (shown) => {
          world.arrive(1, call);
          shown.terms = [0, 1, 1, 1];
          world.save(1);
        });
        changes(world, 2, leader(2, [0], 2));
        const later = request(world, 2, "AppendEntries", append(2, 0, 0));
        world.event(1, (shown) => {
          world.arrive(1, later);
          Object.assign(shown, { currentTerm: 2, terms: [0, 1, 1] });
          world.save(1);
        });
        world.event(1, () => world.reply(1, call, { term: 1, success: true }));
      },
      { thorough: true },
    ));

  it("a server receives an entry that it created from a later leader", () =>
    clean((world) => {
      changes(world, 0, leader(1, [0]));
      changes(world, 0, leader(1, [0, 1]));
      world.event(0, () => world.start(0, "a", 1, 1));
      request(world, 0, "AppendEntries", append(1, 0, 0, [entry(1, "a")]));
      changes(world, 1, { currentTerm: 1, terms: [0, 1] });
      changes(world, 1, leader(2, [0, 1], 1));
      const call = request(world, 1, "AppendEntries", append(2, 0, 0, [entry(1, "a")]));
      answers(
        world,
        0,
        call,
        { term: 2, success: true },
        { role: "follower", currentTerm: 2, votedFor: undefined },
      );
    }));
});

describe("persisted state", () => {
  it("a server saves its term and entries events before inspect() returns them", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0]));
      changes(world, 0, leader(1, [0, 1]));
      const call = request(world, 0, "AppendEntries", append(1, 0, 0, [entry(1)]));
      world.event(1, (shown) => {
        world.arrive(1, call);
        world.save(1, undefined, wrong ? shown : { ...shown, currentTerm: 1, terms: [0, 1] });
      });
      world.event(1, (shown) => {
        Object.assign(shown, { currentTerm: 1, terms: [0, 1] });
        world.reply(1, call, { term: 1, success: true });
      });
      world.event(0, (shown) => {
        shown.commitIndex = 1;
      });
    }, /Write-Ahead Rule: S1 sent a reply of term 1/));

  it("a server saves a committed entry an event before inspect() returns it", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0]));
      changes(world, 0, leader(1, [0, 1]));
      changes(world, 1, { currentTerm: 1 });
      world.event(1, (shown) =>
        world.save(1, undefined, wrong ? shown : { ...shown, terms: [0, 1] }),
      );
      world.event(1, (shown) => {
        shown.terms = [0, 1];
      });
      world.event(0, (shown) => {
        shown.commitIndex = 1;
      });
    }, /Durable Quorum/));

  it("a follower saves a new term, then the entries that replace acknowledged ones", () =>
    cleanUnless(
      (world, wrong) => {
        replicated(world);
        const first = request(world, 0, "AppendEntries", append(1, 2, 1));
        answers(world, 1, first, { term: 1, success: true });
        changes(world, 2, leader(2, [0, 1], 2));
        changes(world, 2, leader(2, [0, 1, 2], 2));
        const second = request(world, 2, "AppendEntries", append(2, 1, 1, [entry(2)]));
        world.event(1, (shown) => {
          world.arrive(1, second);
          for (const terms of wrong
            ? [[0], [0, 1, 1]]
            : [
                [0, 1, 1],
                [0, 1, 2],
              ]) {
            world.keepDisk(1);
            Object.assign(shown, { currentTerm: 2, terms });
            world.save(1);
          }
          if (!wrong) world.reply(1, second, { term: 2, success: true });
        });
      },
      /Write-Ahead Rule: S1 saved its log without entry 2 of term 1/,
      { thorough: true },
    ));

  it("a follower persists votedFor for its leader before the leader's RequestVote arrives", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, { role: "candidate", currentTerm: 1, votedFor: 0 });
      const vote = { term: 1, candidateId: 0, lastLogIndex: 0, lastLogTerm: 0 };
      const late = request(world, 0, "RequestVote", vote);
      if (!wrong) {
        const other = request(world, 0, "RequestVote", vote);
        answers(world, 2, other, { term: 1, voteGranted: true }, { currentTerm: 1, votedFor: 0 });
        changes(world, 0, leader(1, [0]));
        const first = request(world, 0, "AppendEntries", append(1, 0, 0));
        answers(world, 1, first, { term: 1, success: true }, { currentTerm: 1, votedFor: 0 });
      } else changes(world, 1, { currentTerm: 1 });
      answers(world, 1, late, { term: 1, voteGranted: true });
    }, /Write-Ahead Rule: S1 granted its vote to S0 in term 1 before it persisted the vote/));

  it("a candidate follows the winner, sets votedFor to it and grants its late request", () =>
    cleanUnless((world, wrong) => {
      const vote = { term: 1, lastLogIndex: 0, lastLogTerm: 0 };
      for (const server of [0, 1])
        changes(world, server, { role: "candidate", currentTerm: 1, votedFor: server });
      request(world, 1, "RequestVote", { ...vote, candidateId: 1 });
      const late = request(world, 0, "RequestVote", { ...vote, candidateId: 0 });
      if (!wrong) {
        const other = request(world, 0, "RequestVote", { ...vote, candidateId: 0 });
        answers(world, 2, other, { term: 1, voteGranted: true }, { currentTerm: 1, votedFor: 0 });
        changes(world, 0, leader(1, [0]));
        const first = request(world, 0, "AppendEntries", append(1, 0, 0));
        answers(world, 1, first, { term: 1, success: true }, { role: "follower", votedFor: 0 });
      }
      answers(world, 1, late, { term: 1, voteGranted: true });
    }, /One Vote per Term: S1 /));

  it("a log is trimmed in memory before its snapshot is saved", () =>
    cleanUnless(
      (world, wrong) => {
        replicated(world);
        world.event(0, (shown) => {
          shown.commitIndex = 2;
        });
        world.event(0, (shown) => {
          shown.base = 2;
          world.save(0, undefined, wrong ? shown : { ...shown, base: 0 });
        });
        world.event(0, () => world.save(0, 2));
      },
      /Snapshot Consistency: S0 persisted a log that begins after index 2/,
      { snapshots: true },
    ));

  it("state and snapshot are saved one after the other in the same event", () =>
    clean(
      (world) => {
        replicated(world);
        world.event(0, (shown) => {
          shown.commitIndex = 2;
        });
        world.event(0, (shown) => {
          shown.base = 2;
          world.save(0);
          world.save(0, 2);
        });
      },
      { snapshots: true },
    ));

  it("a server crashes after a save, before inspect() returns what was saved", () =>
    cleanUnless((world, wrong) => {
      replicated(world);
      const call = request(world, 0, "AppendEntries", append(1, 1, 1, [entry(1)]));
      answers(world, 1, call, { term: 1, success: true });
      changes(world, 2, leader(2, [0], 2));
      changes(world, 2, leader(2, [0, 2], 2));
      const later = request(world, 2, "AppendEntries", append(2, 0, 0, [entry(2)]));
      world.event(1, (shown) => {
        if (!wrong) world.arrive(1, later);
        if (!wrong) world.save(1, undefined, { ...shown, currentTerm: 2, terms: [0, 2] });
        else world.disks[1] = { ...shown, terms: [0, 1] };
        world.monitor.crashed(1);
      });
      world.boot(1);
    }, /Stable Storage: S1 restarted without entry 2 of term 1/));

  it("a cluster of one server elects, commits and restarts", () =>
    clean(
      (world) => {
        changes(world, 0, leader(1, [0]));
        changes(world, 0, { ...leader(1, [0, 1]), commitIndex: 1 });
        world.event(0, (shown) => {
          shown.terms = [0, 1, 1];
        });
        world.event(-1, () => world.monitor.crashed(0));
        world.boot(0, (shown) => Object.assign(shown, { role: "leader", currentTerm: 2 }));
        world.event(0, (shown) => {
          shown.commitIndex = 1;
          world.save(0);
        });
      },
      { servers: 1 },
    ));

  it("the first boot saves, which is not a restart", () => {
    const world = new CheckWorld();
    world.event(0, () => {
      world.save(0);
      world.bootNow(0);
    });
    expect(world.found).toBeUndefined();
    expect(world.monitor.coverage.values().every((count) => count === 0)).toBe(true);
  });

  it("commitIndex is persisted", () =>
    clean((world) => {
      replicated(world);
      world.event(0, (shown) => {
        shown.commitIndex = 2;
        world.save(0);
      });
      world.event(-1, () => world.monitor.crashed(0));
      world.boot(0, (shown) => {
        shown.commitIndex = 2;
      });
    }));
});

describe("commands", () => {
  it("a server crashes in start(), and its command is committed", () =>
    cleanUnless((world, wrong) => {
      world.event(0, () => {
        if (!wrong) world.monitor.startUnanswered("a");
      });
      changes(world, 1, leader(1, [0, 1], 1));
      changes(world, 2, { currentTerm: 1, terms: [0, 1] });
      changes(world, 1, { commitIndex: 1 });
      world.event(1, () => world.apply(1, 1, "a"));
    }, /Proposed Commands/));

  it("commands wait in a queue behind a no-op", () => {
    const world = new CheckWorld({});
    const serviceIndex = (index: number) => Math.max(0, index - 1);
    for (const server of [0, 1, 2])
      world.boot(server, (shown) => Object.assign(shown, { serviceIndex }));
    world.event(0, (shown) => Object.assign(shown, leader(1, [0, 1])));
    world.event(0, () => world.start(0, "a", 1, 1));
    world.event(0, () => world.start(0, "b", 2, 1));
    expect(world.found).toBeUndefined();
  });

  it.each(["SyncLog", "InstallSnapshot"])("entries also travel in %s", (method) =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0, 1]));
      request(world, 0, "AppendEntries", append(1, 0, 0, [entry(1)]));
      changes(world, 2, { currentTerm: 2 });
      const snapshot = { term: 1, lastIncludedIndex: 0, lastIncludedTerm: 0 };
      request(world, 0, method, { ...snapshot, tail: wrong ? [] : [entry(1)] });
      changes(world, 2, { terms: [0, 1] });
    }, /Stale Requests Refused: .*stored entry 1/),
  );

  const members = (...voters: number[]) => ({ members: { voterSets: [voters], learners: [] } });

  it("the only voter commits an entry of an earlier term", () =>
    cleanUnless(
      (world, wrong) => {
        changes(world, 0, { ...leader(1, [0, 1]), ...members(0) });
        // This server could be elected with its later entry.
        if (wrong) changes(world, 1, leader(2, [0, 2], 1));
        changes(world, 0, leader(3, [0, 1]));
        request(world, 0, "AppendEntries", append(3, 0, 0));
        changes(world, 0, { commitIndex: 1 });
      },
      /Commit Rule/,
      { initialVoters: [0] },
    ));

  it("a leader learns that an entry was committed with earlier members", () =>
    cleanUnless(
      (world, wrong) => {
        changes(world, 0, { ...leader(1, [0, 1]), ...members(0) });
        if (!wrong) changes(world, 0, { commitIndex: 1 });
        changes(world, 1, { ...leader(2, [0, 1, 2], 1), ...members(1, 2) });
        changes(world, 1, { commitIndex: 1 });
      },
      /Voter Majority/,
      { initialVoters: [0] },
    ));

  it("all servers begin with an entry that no leader has created", () => {
    const world = new CheckWorld({});
    const first = { currentTerm: 1, terms: [0, 1] };
    for (const server of [0, 1, 2]) world.boot(server, (shown) => Object.assign(shown, first));
    expect(world.found).toBeUndefined();
    changes(world, 1, { terms: [0, 1, 1] });
    expect(world.found).toMatch(/S1 has entry 2 of term 1, but no server was seen to lead term 1/);
  });

  it("a leader crashes in the event in which it sends an entry, and a follower stores it", () =>
    cleanUnless((world, wrong) => {
      changes(world, 0, leader(1, [0]));
      world.event(0, (shown) => {
        if (!wrong) shown.terms = [0, 1];
        world.monitor.crashed(0);
      });
      changes(world, 1, { currentTerm: 1, terms: [0, 1] });
    }, /Entry Origin: S1 has entry 1 of term 1, but S0, the leader of that term, never had it/));

  it("after a restart, commands and snapshots are applied again, from index 1 or not", () =>
    clean(
      (world) => {
        for (const [i, command] of ["a", "b", "c"].entries())
          world.event(0, () => world.start(0, command, i + 1, 1));
        // An unreadable request: the committed entries are unknown.
        world.event(0, () => world.send(0, "Replicate", {}));
        for (const [i, command] of ["a", "b"].entries())
          world.event(1, () => world.apply(1, i + 1, command));
        const snapshot = new TextEncoder().encode("[2,1,2]");
        world.event(1, () => world.monitor.snapshotTaken(1, 2, snapshot));
        world.event(-1, () => world.monitor.crashed(1));
        world.boot(1);
        world.event(1, () => world.apply(1, 3, "c"));
        world.event(-1, () => world.monitor.crashed(1));
        world.boot(1, () => {}, 2);
        world.event(1, () => world.applySnapshot(1, { index: 2, term: 1, snapshot }));
        world.event(1, () => world.apply(1, 3, "c"));
      },
      { snapshots: true, withoutInspect: [0, 1, 2] },
    ));

  it("many requests of one entry each to a peer that lacks all entries", () =>
    cleanUnless((world, wrong) => {
      const commands = wrong ? 1 : 500;
      changes(world, 0, leader(1, [0]));
      for (let i = 1; i <= commands; i++) world.event(0, () => world.start(0, i, i, 1));
      for (let pause = 0; pause < 200; pause++) world.event(1);
      world.event(0, () => {
        for (let i = 0; i < 1000; i++) world.send(0, "Replicate", { i });
      });
    }, /No Event Storm/));
});
