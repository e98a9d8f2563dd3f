import type { MakeRaft, Raft, RaftEnv } from "@raft-stress/raft/api";
import { invariantOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { flat } from "../../results/test/flat-failure.ts";
import { runIteration } from "../src/run.ts";
import { HarnessFault } from "../src/sim/errors.ts";
import { progressCells, progressLength } from "../src/sim/progress.ts";
import { FixedLeader, fixedLeader, silent, silentWith } from "./support/fixed-leader.ts";
import { identity, run } from "./support/runs.ts";
import { uncaughtErrorsDuring } from "./support/uncaught-errors.ts";

function boom(): never {
  throw new Error("boom");
}

/** Returns the fixed leader, with `change` applied to each new server. */
function changed(change: (raft: FixedLeader, env: RaftEnv) => void): MakeRaft {
  return (env) => {
    const raft = new FixedLeader(env);
    change(raft, env);
    return raft;
  };
}

describe("a run that passes", () => {
  it("reports its counts", async () => {
    const result = await run("TestBasicAgree2B", fixedLeader);
    expect(result).toMatchObject({
      outcome: "pass",
      servers: 3,
      commands: 3,
      job: { test: "TestBasicAgree2B", iteration: 0 },
    });
    expect(result.rpcs).toBeGreaterThan(0);
    expect(result.bytes).toBeGreaterThan(result.rpcs * 4);
    expect(result.traceHash).toMatch(/^[0-9a-f]{16}$/);
    expect(result.failure).toBeUndefined();
    expect(result.log).toBeUndefined();
  });

  it("has a log with `archive`, which begins with the lines of the lab", async () => {
    const { log, rpcs, bytes } = await run("TestBasicAgree2B", fixedLeader, { archive: true });
    const lines = log!.split("\n");
    expect(lines[0]).toBe("Test (2B): basic agreement ...");
    expect(lines[1]).toMatch(/^ {2}\.\.\. Passed -- {3}\d\.\d {2}3 /);
    expect(lines[1]).toContain(
      ` ${String(rpcs).padStart(4)} ${String(bytes).padStart(7)} ${"3".padStart(4)}`,
    );
    expect(log).toContain("CMIT S1 #15 applied 100 at index 1");
  });

  it("has a trace of lines `time topic Sx message`, ordered by time", async () => {
    const { log } = await run("TestFollowerFailure2B", fixedLeader, {
      archive: true,
      traceLevel: "trace",
    });
    const trace = log!.slice(log!.indexOf("\n\n") + 2).trimEnd();
    const lines = trace.split("\n");
    expect(lines.length).toBeGreaterThan(100);
    for (const line of lines) expect(line).toMatch(/^\d{6,} [A-Z0-9]{4} (S\d+ )?.*/);
    const times = lines.map((line) => Number.parseInt(line, 10));
    expect(times).toEqual(times.toSorted((a, b) => a - b));
    for (const topic of ["SEND", "RECV", "DROP", "PERS", "CMIT", "TEST"])
      expect(trace).toMatch(new RegExp(`^\\d+ ${topic} `, "m"));
  });

  it("reports its progress", async () => {
    const progress = new Int32Array(progressLength);
    const { events } = await run("TestInitialElection2A", fixedLeader, { progress });
    expect(progress[progressCells.event]).toBe(events);
    expect(progress[progressCells.virtualMs]).toBeGreaterThan(2900);
  });
});

describe("the same seed", () => {
  it("gives the same run for all settings", async () => {
    const first = identity(await run("TestFailAgree2B", fixedLeader));
    for (const settings of [
      {},
      { traceLevel: "none" },
      { traceLevel: "trace" },
      { traceLevel: "trace", archive: true },
      { checkDeterminism: true },
      { progress: new Int32Array(progressLength) },
    ] as const) {
      expect(identity(await run("TestFailAgree2B", fixedLeader, settings))).toEqual(first);
    }
  });

  it("gives the same run after any other runs", async () => {
    const jobs = [
      "TestInitialElection2A",
      "TestBasicAgree2B",
      "TestFailAgree2B",
      "TestRPCBytes2B",
    ] as const;
    const inOrder = new Map<string, object>();
    for (const test of jobs) inOrder.set(test, identity(await run(test, fixedLeader)));
    for (const test of [...jobs].reverse()) {
      await run("TestBasicAgree2B", changed(boom));
      expect(identity(await run(test, fixedLeader))).toEqual(inOrder.get(test));
    }
  });

  it("gives the same failure, step, time and log", async () => {
    const [first, second] = [
      await run("TestReElection2A", fixedLeader),
      await run("TestReElection2A", fixedLeader),
    ];
    expect(first.outcome).toBe("fail");
    expect(second.failure).toEqual(first.failure);
    expect(second.log).toBe(first.log);
  });

  it("gives different runs for different tests, and so do different seeds", async () => {
    const hashes = [
      await run("TestBasicAgree2B", fixedLeader),
      await run("TestFollowerFailure2B", fixedLeader),
      await run("TestBasicAgree2B", fixedLeader, { seed: 2 }),
    ].map(({ traceHash }) => traceHash);
    expect(new Set(hashes).size).toBe(3);
  });
});

describe("a Raft that never elects", () => {
  it("fails the first test, with expected and actual values, the step and the time", async () => {
    const { outcome, failure, log } = await run("TestInitialElection2A", silent);
    expect(outcome).toBe("fail");
    expect(flat(failure!)).toMatchObject({
      cause: "expected one leader, got none",
      reason: "expected one leader, got none",
      expected: "a leader among the connected servers within about 5 s",
      seen: "none",
      step: "wait for the first leader",
    });
    expect(failure?.context.atMs).toBeGreaterThan(4500);
    expect(failure?.context.atMs).toBeLessThan(5500);
    expect(flat(failure!).stack).toBeUndefined();
    const lines = log!.split("\n");
    expect(lines.slice(0, 5)).toEqual([
      "Test (2A): initial election ...",
      "  ... FAILED: expected one leader, got none",
      "      expected: a leader among the connected servers within about 5 s",
      "      got:      none",
      "      during:   wait for the first leader",
    ]);
    expect(lines.at(-2)).toMatch(/^replayed once: the same run, trace hash [0-9a-f]{16}$/);
  });
});

describe("a faulty Raft", () => {
  it("fails if it has two leaders in a term", async () => {
    const twoLeaders = changed((raft, { me }) => {
      raft.getState = () => ({ term: 1, isLeader: me !== 1 });
    });
    const checked = await run("TestInitialElection2A", twoLeaders);
    expect(checked.failure).toMatchObject({
      property: "Election Safety",
      source: "§5.2",
      cause: "Election Safety is violated: two leaders",
    });
    const { outcome, failure } = await run("TestInitialElection2A", twoLeaders, { checks: "off" });
    expect(outcome).toBe("fail");
    expect(failure?.reason).toBe("term 1 has 2 leaders: S0 and S2");
    expect(failure?.cause).toBe("a term has more than one leader");
  });

  it("fails if its servers apply different commands", async () => {
    const deviating = changed((raft, { me }) => {
      const append = raft.append.bind(raft);
      if (me === 2)
        raft.append = (args) => append({ ...args, commands: args.commands.map(() => 666) });
    });
    const checked = await run("TestBasicAgree2B", deviating);
    expect(invariantOf(checked.failure)?.property).toBe("State Machine Safety");
    expect(invariantOf(checked.failure)?.evidence).toHaveLength(2);
    const { outcome, failure } = await run("TestBasicAgree2B", deviating, { checks: "off" });
    expect(outcome).toBe("fail");
    expect(failure?.cause).toBe("servers applied different commands at one index");
    expect(failure?.reason).toMatch(
      /^commit index 1: S\d applied (666|100), S\d had applied (666|100)$/,
    );
    expect(failure?.context.server).toBeDefined();
  });

  it("fails if it applies out of order", async () => {
    const { outcome, failure } = await run(
      "TestBasicAgree2B",
      changed((raft, env) => {
        raft.apply = () => {
          while (raft.lastApplied < raft.commitIndex) {
            const index = ++raft.lastApplied;
            void env.apply({ type: "command", index: index + 1, command: raft.log[index - 1] });
          }
        };
      }),
    );
    expect(outcome).toBe("fail");
    expect(failure?.reason).toMatch(/^Apply Order: S\d applied index 2 after index 0, expected 1$/);
  });

  it("fails if it commits without a majority", async () => {
    const { outcome, failure } = await run(
      "TestFollowerFailure2B",
      changed((raft) => {
        const start = raft.start.bind(raft);
        raft.start = (command) => {
          const answer = start(command);
          if (answer.isLeader) {
            raft.commitIndex = answer.index;
            raft.apply();
          }
          return answer;
        };
      }),
    );
    expect(outcome).toBe("fail");
    expect(failure?.reason).toBe("S0 applied 104 at index 4 without a majority");
    expect(failure?.context.step).toBe(
      "both followers are disconnected: no command may be committed",
    );
  });

  it("fails the byte count if it sends each entry twice", async () => {
    const { outcome, failure } = await run(
      "TestRPCBytes2B",
      changed((raft) => {
        const start = raft.start.bind(raft);
        raft.start = (command) => {
          const answer = start(command);
          raft.sendToAll();
          return answer;
        };
      }),
    );
    expect(outcome).toBe("fail");
    expect(failure?.cause).toBe("too many RPC bytes");
    expect(flat(failure!).expected).toBe("at most 200000 bytes");
  });

  it("fails the RPC count if it sends too often", async () => {
    const chatty = (everyMs: number) =>
      changed((raft, env) => {
        const beat = (): void => {
          raft.sendToAll();
          env.clock.setTimeout(beat, everyMs);
        };
        if (env.me === 0) beat();
      });
    const { outcome, failure } = await run("TestCount2B", chatty(20));
    expect(outcome).toBe("fail");
    expect(failure?.cause).toBe("too many or too few RPCs to elect the first leader");
  });

  it("fails after a restart of all servers if it saves nothing", async () => {
    const { outcome } = await run(
      "TestPersist12C",
      changed((raft) => {
        raft.save = () => {};
      }),
    );
    expect(outcome).toBe("fail");
  });
});

describe("a Raft that throws", () => {
  const cases: [where: string, doing: string, makeRaft: MakeRaft][] = [
    [
      "when it is made",
      "MakeRaft",
      changed((_, env) => {
        if (env.me === 1) boom();
      }),
    ],
    [
      "in a handler",
      "the handler of Append",
      changed((raft, env) => {
        if (env.me === 1) raft.append = boom;
      }),
    ],
    [
      "in an async handler",
      "the handler of Append",
      changed((raft, env) => {
        if (env.me === 1) Object.assign(raft.handlers, { Append: async () => boom() });
      }),
    ],
    [
      "in a timer",
      "a timer",
      changed((_, env) => {
        if (env.me === 1) env.clock.setTimeout(boom, 50);
      }),
    ],
    [
      "in start()",
      "start()",
      changed((raft, env) => {
        if (env.me === 1) raft.start = boom;
      }),
    ],
    [
      "in getState()",
      "getState()",
      changed((raft, env) => {
        if (env.me === 1) raft.getState = boom;
      }),
    ],
    [
      "in a reply callback",
      "the reply callback of Append",
      changed((_, env) => {
        const ask = (): void =>
          env.peers[2]!.request("Append", { from: 0, commands: [], commitIndex: 0 }, boom);
        if (env.me === 1) env.clock.setTimeout(ask, 20);
      }),
    ],
    [
      "in a promise",
      "a promise whose rejection is not handled",
      changed((_, env) => {
        if (env.me === 1) void env.clock.sleep(20).then(boom);
      }),
    ],
    [
      "in a microtask",
      "a microtask or timer",
      changed((_, env) => {
        if (env.me === 1) env.clock.setTimeout(() => queueMicrotask(boom), 20);
      }),
    ],
  ];

  it.each(cases)("%s crashes the run, not the harness", async (_, doing, makeRaft) => {
    for (const test of ["TestBasicAgree2B", "TestInitialElection2A"]) {
      if (doing === "start()" && test === "TestInitialElection2A") continue;
      if (doing === "getState()" && test === "TestBasicAgree2B") continue;
      const { outcome, failure, log } = await run(test, makeRaft);
      expect(outcome).toBe("crash");
      expect(flat(failure!)).toMatchObject({
        cause: "threw Error: boom",
        reason: `S1 threw in ${doing}: Error: boom`,
        server: 1,
      });
      expect(flat(failure!).stack).toContain("run.slow.test.ts");
      expect(log).toContain(`  ... FAILED: S1 threw in ${doing}: Error: boom`);
    }
  });

  it("causes no uncaught error in the process", async () => {
    const errors = await uncaughtErrorsDuring(async () => {
      for (const [, , makeRaft] of cases) await run("TestBasicAgree2B", makeRaft);
    });
    expect(errors).toEqual([]);
  });

  it("crashes the run if start() returns a promise", async () => {
    const { outcome, failure } = await run(
      "TestBasicAgree2B",
      silentWith(() => ({
        start: (async () => ({ index: 1, term: 1, isLeader: true })) as unknown as Raft["start"],
      })),
    );
    expect(outcome).toBe("crash");
    expect(failure?.reason).toBe(
      "S1 returned a promise from start(), expected { index, term, isLeader }",
    );
  });
});

describe("a Raft with endless events at one instant", () => {
  it("is stuck, and the failure contains the event and the server", async () => {
    const spinning = changed((_, env) => {
      const spin = (): void => void env.clock.setTimeout(spin, 0);
      if (env.me === 2) env.clock.setTimeout(spin, 100);
    });
    const { outcome, failure } = await run("TestInitialElection2A", spinning);
    expect(outcome).toBe("stuck");
    expect(failure?.cause).toBe("endless events at the same virtual time");
    expect(failure?.reason).toMatch(/ at 100 ms; the last is S2: a timer\)$/);
    expect(failure?.context.server).toBe(2);
  });
});

describe("a run with stopAtEvent", () => {
  it("is stuck before the event, and has its log up to there", async () => {
    const whole = await run("TestFailAgree2B", fixedLeader, { archive: true, traceLevel: "trace" });
    const part = await run("TestFailAgree2B", fixedLeader, {
      stopAtEvent: 50,
      traceLevel: "trace",
    });
    expect(part.outcome).toBe("stuck");
    expect(part.failure?.reason).toMatch(
      /^stopped before event 50, as requested: (request|reply|S\d|the test)/,
    );
    expect(part.events).toBe(49);
    const traceOf = (log: string) => log.slice(log.indexOf("\n\n") + 2);
    expect(traceOf(part.log!).length).toBeGreaterThan(500);
    expect(part.log).not.toContain("as requested");
    expect(traceOf(whole.log!).startsWith(traceOf(part.log!))).toBe(true);
  });
});

describe("a Raft that is not deterministic", () => {
  /** Differs in each run, like a value from outside the simulation. */
  let runs = 0;
  /** Returns a fixed leader in which S1 calls `then` with another number in each run. */
  const nondeterministic = (then: (env: RaftEnv, salt: number) => void): MakeRaft =>
    changed((_, env) => {
      if (env.me === 1) {
        const salt = ++runs;
        env.clock.setTimeout(() => then(env, salt), 30);
      }
    });
  const setsOtherTimer = nondeterministic((env, salt) => env.clock.setTimeout(() => {}, 10 + salt));
  const savesOtherState = nondeterministic((env, salt) =>
    env.persister.save(new Uint8Array([salt]), new Uint8Array(0)),
  );

  it("is found in a run that passes, with the first event that differs", async () => {
    const { outcome, failure, log } = await run("TestInitialElection2A", setsOtherTimer, {
      checkDeterminism: true,
    });
    expect(outcome).toBe("nondeterministic");
    expect(failure?.cause).toBe("the same seed produced a different run");
    expect(failure?.reason).toMatch(
      new RegExp(
        /^the same seed produced a different run: event \d+ differs; the first run could not /
          .source +
          /be repeated, so these are two more runs of the same seed; both /.source +
          /runs: {2}at 30\.000 ms, S1: a timer; third run: {2}S1: a timer, in \d+ ms; /.source +
          /fourth run: S1: a timer, in \d+ ms$/.source,
      ),
    );
    expect(flat(failure!).stack).toMatch(/^ {4}at .*test\/run\.slow\.test\.ts:\d+:\d+/);
    expect(log).toMatch(/^event \d+ differs$/m);
    expect(log).toMatch(/^ {2}fourth run: S1: a timer, in \d+ ms\n {4}at .*run\.slow\.test\.ts:/m);
  });

  it("is found if the same event saves another state", async () => {
    const { outcome, failure } = await run("TestInitialElection2A", savesOtherState, {
      checkDeterminism: true,
    });
    expect(outcome).toBe("nondeterministic");
    expect(failure?.reason).toMatch(
      new RegExp(
        /both runs: {2}at 30\.000 ms, S1: a timer; .*; fourth run: saved, /.source +
          /applied or returned different data$/.source,
      ),
    );
    expect(flat(failure!).stack).toContain("run.slow.test.ts");
  });

  it("is found if the replay of a failed run differs", async () => {
    const never: MakeRaft = silentWith((env) => {
      const salt = ++runs;
      env.clock.setTimeout(() => {}, salt % 97);
      return {};
    });
    const { outcome, failure, log } = await run("TestInitialElection2A", never);
    expect(outcome).toBe("nondeterministic");
    expect(failure?.reason).toContain(
      "the run failed, but its replay from the same seed was a different run",
    );
    expect(failure?.reason).toContain("the failure was: expected one leader, got none");
    expect(log).toContain("expected one leader, got none");
  });

  it("has the last events of the first run in its log", async () => {
    let made = 0;
    // The first run crashes after 30 ms. The replay has many more events.
    const shortThenLong: MakeRaft = silentWith((env) => {
      if (++made === 1) env.clock.setTimeout(boom, 30);
      return {};
    });
    const { outcome, log, events } = await run("TestInitialElection2A", shortThenLong);
    expect(outcome).toBe("nondeterministic");
    const numbers = [...log!.matchAll(/^\d+ event (\d+) at /gm)].map(([, number]) =>
      Number(number),
    );
    expect(numbers.at(-1)).toBe(events);
  });
});

describe("an invalid job", () => {
  const settings = {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
  } as const;

  it("rejects with a HarnessFault", async () => {
    await expect(
      runIteration({ test: "TestNothing2A", iteration: 0, seed: "1" }, silent, settings),
    ).rejects.toEqual(new HarnessFault("no test is called 'TestNothing2A'"));
    await expect(
      runIteration({ test: "TestBasicAgree2B", iteration: 0, seed: "x" }, silent, settings),
    ).rejects.toEqual(new HarnessFault("not a run seed: 'x'"));
  });
});

describe("the real clock", () => {
  it("runs several tests at once in one thread", async () => {
    const startMs = performance.now();
    const [election, agreement, crash] = await Promise.all([
      run("TestInitialElection2A", fixedLeader, { clock: "real" }),
      run("TestBasicAgree2B", fixedLeader, { clock: "real" }),
      run("TestBasicAgree2B", changed(boom), { clock: "real" }),
    ]);
    expect(performance.now() - startMs).toBeGreaterThan(2500);
    expect([election.outcome, agreement.outcome, crash.outcome]).toEqual(["pass", "pass", "crash"]);
    expect(election.seconds).toBeGreaterThan(2.95);
    expect(agreement.commands).toBe(3);
    expect(crash.log).toContain("FAILED: S0 threw in MakeRaft: Error: boom");
  });

  it("reports an error in a native timer as a crash of the implementation", async () => {
    const errors = await uncaughtErrorsDuring(async () => {
      const throwsInNativeTimer = changed((_, env) => {
        if (env.me === 1) setTimeout(boom, 20);
      });
      // A run of 3 s: a shorter one can end before the timer fires if the machine is busy.
      const { outcome, failure } = await run("TestInitialElection2A", throwsInNativeTimer, {
        clock: "real",
      });
      expect(outcome).toBe("crash");
      expect(failure?.reason).toContain("Error: boom");
    });
    expect(errors).toEqual([]);
  });
});
