// A user's test never passes by accident, and its own mistakes are not blamed on the Raft.

import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { flat } from "../../../../../results/test/flat-failure.ts";
import { project } from "../../../../../system/test/support/project.ts";
import { fileOf } from "../../../support/rafts.ts";
import { imports, runBodies, runFile } from "../../../support/user-tests.ts";

type Cases = Readonly<Record<string, readonly [body: string, reason: string]>>;

const mistakes: Cases = {
  "a missing await": ["c.commit(1); await c.sleep(2000);", "cluster.commit() is not awaited"],
  "one before an assertion": [
    "c.commit(1); assert.deepEqual(c.applied(0), [1]);",
    "cluster.commit() is not awaited",
  ],
  "one in the last line": ["await c.leader(); c.crash(0);", "cluster.crash() is not awaited"],
  "one of release": ["c.hold(() => true).release();", "release() is not awaited"],
  "one of a helper": [
    "const helper = async () => { await c.commit(1); }; helper();",
    "the test ended during cluster.commit()",
  ],
  "one in forEach": [
    "[1].forEach(async (n) => { await c.sleep(5); await c.commit(n); });",
    "the test ended during cluster.commit()",
  ],
  "a promise that never settles": [
    "await c.crash(c.servers); await new Promise(() => {});",
    "the test has not ended after 590 s: after this line, it awaits a promise that never settles",
  ],
  "an endless loop": [
    "await c.crash(c.servers); for (;;) await c.sleep(7000);",
    "the test has not ended after 590 s: it is still in cluster.sleep()",
  ],
  "a loop without time": ["for (;;) await c.until(() => true);", "no time passes in this loop"],
  "a task that ignores its signal": [
    "c.background(async () => { for (;;) await c.sleep(1000); });",
    "this task has not returned 60 s after its signal was aborted",
  ],
  "a promise as a task": ["c.background(c.sleep(1));", "cluster.background() needs a function"],
  "a wait without a majority": [
    "await c.crash([0, 1]); await c.commit(1);",
    "cluster.commit() waits while no majority can communicate: S0 and S1 down",
  ],
  "a wait for an isolated server": [
    "c.partition([2]); await c.commit(1, { on: [2] });",
    "cluster.commit() waits for S2, which the leader does not reach",
  ],
  "a call of a paused server": [
    "c.pause(0); await c.propose(0, 1);",
    "cluster.propose() waits for a paused server",
  ],
  "an election without a majority": [
    "c.partition([0]); await c.elect(0);",
    "S0 cannot be elected, because it reaches no majority",
  ],
  "two elections at once": [
    "await Promise.all([c.elect(0), c.elect(1)]);",
    "cluster.elect() cannot run while another election is being decided",
  ],
  "an async condition": [
    "await c.until(async () => false);",
    "cluster.until() needs a function that is not async",
  ],
  "a condition without return": [
    "await c.until(() => { c.now() > 5; });",
    "cluster.until() needs a function that returns true or false: got undefined",
  ],
  "an async property": [
    "c.always('p', async () => false);",
    "cluster.always() needs a function that is not async",
  ],
  "a property without return": [
    "c.always('p', () => { c.now() < 0; });",
    "cluster.always() needs a function that returns true or false: got undefined",
  ],
  "a property that throws": ["c.always('p', () => c.a.b);", "TypeError"],
  "a condition that is a number": ["await c.until(() => 1);", "cluster.until() needs a function"],
  "a goal that is a number": ["c.sometimes('g', 1);", "cluster.sometimes() needs true, false or"],
  "a commit on no server": ["await c.commit(1, { on: [] });", "cluster.commit() needs at least"],
  "a proposal to a crashed server": [
    "await c.crash(0); await c.propose(0, 1);",
    "cluster.propose() needs a running server",
  ],
  "a property that is a value": ["c.always('p', true);", "cluster.always() needs a function"],
  "a filter that throws": [
    "c.drop((m) => m.entries.length > 0); await c.leader();",
    "TypeError: Cannot read properties of undefined",
  ],
  "a wrong server": ["await c.crash(3);", "cluster.crash() needs a server number from 0 to 2"],
  "a wrong server that is caught": [
    "try { c.state(3); } catch {}",
    "cluster.state() needs a server number from 0 to 2, got 3",
  ],
  "a misspelt option": ["await c.leader({ timeout: 5 });", "cluster.leader() needs options among"],
  "a misspelt method": ["await c.isolate(0);", "TypeError: c.isolate is not a function"],
  "a command that is not JSON": ["await c.commit(new Map());", "cluster.commit() needs a JSON"],
  "a partition of nothing": ["c.partition([0, 1, 2]);", "cluster.partition() needs groups that"],
  "the node of a crashed server": [
    "await c.crash(0); c.node(0);",
    "cluster.node() needs a running server, but S0 is down",
  ],
  "a change without first voters": [
    "await c.changeMembers([0]);",
    "cluster.changeMembers() needs the first voters",
  ],
  "a test in a test": ["test('inner', async () => {});", "TypeError: test() must be called while"],
  "a second server": [
    "await c.crash(0, 1);",
    "cluster.crash() takes only (servers), got (0, 1): put several servers in an array",
  ],
  "options that do not exist": ["await c.restart(1, { wipe: true });", "cluster.restart() takes"],
  "a step with a body": ["await c.step('a', async () => {});", "cluster.step() takes only"],
  "healing one server": ["c.heal(0);", "cluster.heal() takes no arguments, got (0)"],
  "an index of applied": ["c.applied(0, 1);", "cluster.applied() takes only (server)"],
  "a filter of release": ["await c.hold(() => true).release(() => true);", "release() takes no"],
  "a range of next": ["c.random.next(5);", "random.next() takes no arguments"],
  "a signal as options": ["await c.leader(AbortSignal.abort());", "cluster.leader() needs options"],
  "a generator": ["c.background(async function* () {});", "cluster.background() needs a function"],
  "a skip in a test": ["test.skip();", "TypeError: test.skip() must be called while"],
  "a stopped clock": ["c.setClockRate(0, 0);", "cluster.setClockRate() needs a rate from 0.001"],
  "a changed message": [
    "c.drop((m) => m.payload.term++ < 0); await c.leader();",
    "TypeError: Cannot assign to read",
  ],
  "a getter that throws": ["await c.leader({ get timeoutMs() { return c.a.b; } });", "TypeError"],
  "a timer that never fires": [
    "await c.crash(c.servers); setTimeout(() => assert.fail(), 1e6);",
    "the test has not ended after 590 s: this timer is still set",
  ],
  "a time limit of 0": ["await c.leader({ timeoutMs: 0 });", "cluster.leader() had no time"],
  "one that would pass": [
    "await c.tryElect(0, { timeoutMs: 0 });",
    "cluster.tryElect() had no time",
  ],
  "real I/O": [
    "require('node:child_process').execSync('exit');",
    "the test called child_process.execSync()",
  ],
};

const failures: Cases = {
  "an assertion": [
    "await c.commit(1); assert.deepEqual(c.applied(0), [2]);",
    "Expected values to be strictly deep-equal: expected [ 2 ], got [ 1 ]",
  ],
  "an assertion with a message": ["assert.ok(false, 'lost 5 writes');", "lost 5 writes"],
  "an error": ["throw new Error('gave up');", "gave up"],
  "a value that is no error": ["throw 'gave up';", "threw 'gave up'"],
  "a task that throws": [
    "c.background(async () => { await c.sleep(5); assert.fail('in a task'); }); await c.sleep(50);",
    "in a task",
  ],
  "a task that throws after the test": [
    "c.background(async () => { await c.sleep(5000); assert.fail('late'); });",
    "late",
  ],
  "a workload that throws": ["await c.randomFaults(async () => assert.fail('busy'));", "busy"],
  "a helper that is not awaited": [
    "(async () => { await c.sleep(5); assert.fail('late'); })();",
    "late",
  ],
  "a timer that throws": ["setTimeout(() => assert.fail('timer'), 5); await c.sleep(9);", "timer"],
  "a timer after the test": ["setTimeout(() => assert.fail('timer'), 5000);", "timer"],
  "a chain of timers": ["setTimeout(() => setTimeout(() => assert.fail('late'), 9), 9);", "late"],
  "a rejection without a reason": ["Promise.reject();", "threw undefined"],
  "a third tick": ["let n = 0; setInterval(() => assert.ok(++n < 3, 'late'), 100);", "late"],
  "a rejection without a line": ["assert.rejects(async () => {});", "Missing expected rejection"],
  "a rejection by a simulated function": [
    "require('node:timers/promises').setTimeout(9, 0, { signal: AbortSignal.timeout(1) });",
    "The operation was aborted",
  ],
  "a listener of the signal": [
    "c.background(async (signal) => signal.addEventListener('abort', () => assert.fail('end')));",
    "end",
  ],
  "an assertion on a server": ["await c.call(0, () => assert.fail('on S0'));", "on S0"],
  "an assertion in a timer of a server": [
    "await c.call(0, () => { setTimeout(() => assert.fail('on S0'), 5); }); await c.sleep(9);",
    "on S0",
  ],
  "a crash during a call": [
    "await Promise.all([c.call(0, () => new Promise(() => {})), c.crash(0)]);",
    "S0 was down before cluster.call() returned",
  ],
  "a timeout that is caught": [
    "await c.until(() => false, { timeoutMs: 100 }).catch(() => {});",
    "the condition of cluster.until() did not become true within 0.1 s: S0, S1 and S2 in term 0",
  ],
  "a refused command": ["await c.propose(1, 'x');", "S1 refused the command"],
  "a rule that prevents progress": [
    "c.drop(() => true); await c.leader({ timeoutMs: 2000 });",
    "no leader was elected within 2 s",
  ],
  "a rule that keeps a command from one server": [
    "await c.elect(0); c.drop((m) => m.to === 2 || m.from === 2); " +
      "await c.commit(1, { timeoutMs: 900 });",
    "a command was committed, but not all servers applied it within 0.9 s (see its option `on`)",
  ],
  "a server that cannot win": [
    "c.partition([2]); await c.commit(1); c.heal(); await c.elect(2, { timeoutMs: 2000 });",
    "S2 cannot be elected, because its log is not up to date: it is behind S0 and S1",
  ],
  "a property that fails for one event": [
    "c.always('p', () => !(c.state(0).term === 1 && !c.state(0).isLeader)); await c.elect(0);",
    'the property "p" is violated: after an event of S0',
  ],
  "a property that is false only at first": [
    "let holds = false; c.always('p', () => holds); holds = true;",
    'the property "p" is violated',
  ],
  "a command that only an earlier call has committed": [
    "await c.commit(1); c.drop(() => true); await c.commit(1, { timeoutMs: 100 });",
    "a command was not committed within 0.1 s",
  ],
  "a campaign that does not start": ["await c.campaign(0, { timeoutMs: 1 });", "S0 started no"],
  "a property that asserts": [
    "c.always('p', () => { assert.ok(c.now() < 5, 'too late'); return true; }); await c.sleep(9);",
    'the property "p" is violated: HERE: too late',
  ],
};

const heldVotes =
  "const r = c.hold((m) => m.to === 0); await c.campaign(0); await c.sleep(5); r.stop();";

/** Each passes, with one goal that is not reached. */
const withoutEffect: Cases = {
  crash: ["await c.crash([]);", "cluster.crash() at HERE crashed no server"],
  pause: ["await c.crash(0); c.pause(0);", "cluster.pause() at HERE paused no server"],
  resume: ["await c.crash(0); c.resume(0);", "cluster.resume() at HERE resumed no server"],
  heal: ["c.heal();", "cluster.heal() at HERE changed no link"],
  cut: ["c.partition([0]); c.cut(0, 1);", "cluster.cut() at HERE changed no link"],
  rate: ["c.setClockRate(0, 1);", "cluster.setClockRate() at HERE changed no clock"],
  read: ["await c.crash(0); await c.read(0);", "cluster.read() at HERE never had a running server"],
  transfer: ["await c.transferLeadership(await c.leader());", "always named the leader itself"],
  release: [`${heldVotes} c.partition([0]); await r.release();`, "release() at HERE delivered no"],
  deliver: [
    `${heldVotes} await c.restart(0); await r.deliver(() => true);`,
    "delivered no message",
  ],
  duplicate: ["c.duplicate(() => true, 9000); await c.leader();", "delivered no message"],
  interval: ["setInterval(() => {}, 500);", "the timer at HERE was still set when the test ended"],
};

const passing = {
  "random faults that start at any microsecond":
    "for (let i = 0; i < 60; i++) { await c.sleep(0.189); " +
    "await c.randomFaults(async () => {}, { durationMs: 100 }); }",
  "functions as callbacks":
    "c.servers.forEach(c.pause); new Set(c.servers).forEach(c.resume); " +
    "Array.from(c.servers, c.state); c.partition([0]); await c.leader().then(c.heal); " +
    "await Promise.all(c.servers.map(c.crash)); assert.deepEqual(c.running(), []);",
  "a wait for a server that is down":
    "await c.crash(0); await Promise.all([c.until(() => c.state(0)?.isLeader), " +
    "c.restart(0).then(() => c.elect(0))]);",
  "a task that its signal interrupts":
    "const wait = (signal) => require('node:timers/promises').setTimeout(1e6, 0, { signal }); " +
    "c.background(wait); await c.randomFaults(wait, { durationMs: 100 });",
  "globals of the test":
    "const key = Symbol.for('k'); globalThis.mine = globalThis[key] = 1; await c.commit(1); " +
    "const seen = await c.call(0, () => [globalThis.mine, globalThis[key], globalThis.its = 2]); " +
    "assert.deepEqual([mine, globalThis.its, seen], [1, undefined, [undefined, 1, 2]]);",
};

const others = {
  ...passing,
  goals: `c.sometimes("led", () => c.state(0).isLeader); c.sometimes("never", () => false);
    c.sometimes("once", true); c.sometimes("once", false); c.drop((m) => m.term === 99);
    await c.elect(0); await c.crash(1); c.crashAtNextWrite(1);
    assert.equal(await c.tryElect(1), false);`.replaceAll("\n", ""),
  "an unknown command":
    "await c.elect(0); c.step('go'); await c.call(0, (n) => n.start('x')); await c.sleep(500);",
  "a declared command":
    "await c.elect(0); await c.call(0, (n) => n.start('x'), { proposes: ['x'] }); " +
    "await c.until(() => c.applied(1).length > 0);",
  "an early property": "c.always('p', () => c.now() < 5); await c.sleep(9);",
  "a late property": "await c.sleep(1); c.always('p', () => c.now() < 5); await c.sleep(9);",
};

const bodiesOf = (cases: Cases) =>
  Object.fromEntries(Object.entries(cases).map(([name, [body]]) => [name, body]));

const startOf = (text = "", expected: string) => text.slice(0, expected.length);

describe("on the built-in Raft", () => {
  let results: Awaited<ReturnType<typeof runBodies>>;
  beforeAll(async () => {
    const bodies = {
      ...bodiesOf(mistakes),
      ...bodiesOf(failures),
      ...bodiesOf(withoutEffect),
      ...others,
    };
    results = await runBodies(bodies, { settings: { confirmFailures: false } });
  });

  it.for(Object.entries(mistakes))("%s is a mistake in the test", ([name, [, reason]]) => {
    const { outcome, failure } = results[name]!;
    const expected = `HERE: mistake in the test: ${reason}`;
    expect(startOf(failure?.reason, expected)).toBe(expected);
    expect([outcome, failure!.id]).toEqual(["fail", { check: "test-mistake", location: "HERE" }]);
  });

  it.for(Object.entries(failures))("%s fails at its line", ([name, [body, reason]]) => {
    const { outcome, failure } = results[name]!;
    expect(startOf(failure?.reason, `HERE: ${reason}`)).toBe(`HERE: ${reason}`);
    expect([outcome, failure!.id!.location]).toEqual(["fail", "HERE"]);
    expect(failure!.excerpt![0]).toContain(body);
    // This aspect would say that the Raft is at fault.
    expect(flat(failure!).aspect).not.toBe("progress");
  });

  const missedGoals = (name: string) => {
    const { failure, goals = [] } = results[name]!;
    expect(failure?.reason).toBeUndefined();
    return goals.filter(({ isReached }) => !isReached).map(({ text }) => text);
  };

  it.for(Object.entries(withoutEffect))("a %s without effect is reported", ([name, [, text]]) => {
    expect(missedGoals(name)).toEqual([expect.stringContaining(text)]);
  });

  it.for(Object.keys(passing))("a test passes with %s", (name) => {
    expect(missedGoals(name)).toEqual([]);
  });

  it("identifies an assertion by its line and its message without numbers", () => {
    const { id, cause } = results["an assertion with a message"]!.failure!;
    expect([id, cause]).toEqual([
      { location: "HERE", message: "lost # writes" },
      "HERE: lost # writes",
    ]);
  });

  it("records which goals a run has reached", () => {
    expect(results.goals!.goals!.map(({ text, isReached }) => [text, isReached])).toEqual([
      ['"led" at HERE was never true', true],
      ['"never" at HERE was never true', false],
      ['"once" at HERE was never true', true],
      ["cluster.drop() at HERE matched no message", false],
      ["cluster.crash() at HERE crashed no server", true],
      ["cluster.crashAtNextWrite() at HERE crashed no server", false],
      ["cluster.tryElect() at HERE never had a server that reaches a majority", false],
    ]);
  });

  it("keeps the invariants on, and says where the test was", () => {
    expect(results["an unknown command"]!.failure).toMatchObject({
      cause: "Proposed Commands is violated: an unknown command",
      notes: ['the test was at HERE, in the step "go"', expect.stringContaining("`proposes`")],
    });
    expect(results["a declared command"]!.failure).toBeUndefined();
  });

  it("lets shrinking remove steps only for a property that holds from the start", () => {
    expect(flat(results["an early property"]!.failure!).aspect).toBe("safety");
    expect(flat(results["a late property"]!.failure!).aspect).toBe("assertion");
  });
});

it("tells the callers of a helper apart, and the ways in which one call can fail", async () => {
  const lines = [
    imports,
    "async function never(c) { await c.sleep(1); await c.until(() => false, { timeoutMs: 9 }); }",
    "const elect = (c) => c.elect(2, { timeoutMs: 2000 });",
    "test('a', async (c) => { await never(c); });",
    "test('b', async (c) => { c.drop(() => true); await elect(c); });",
    "test('c', async (c) => { c.partition([2]); await c.commit(1); c.heal(); await elect(c); });",
  ];
  const results = await runFile(join(project({ "t.ts": lines.join("\n") }), "t.ts"));
  expect(results.map(({ failure }) => failure?.id)).toEqual([
    { check: "scenario/until", location: "t.ts:2, t.ts:4" },
    { check: "scenario/elect", location: "t.ts:3, t.ts:5" },
    { check: "scenario/outdated-log", location: "t.ts:3, t.ts:6" },
  ]);
});

describe("on other Rafts", () => {
  it("reports a missing feature or node instead of skipping the test", async () => {
    const raft = join(
      project({
        "raft.ts": `import { createAdapter } from "raft-stress/raft/adapter";
          const state = () => ({ role: "follower", term: 0, commitIndex: 0, log: [] });
          export const makeRaft = (env) =>
            createAdapter(env).raft({ receive() {}, propose() {}, state });`,
      }),
      "raft.ts",
    );
    const bodies = { read: "await c.read(0);", node: "c.node(0);", leader: "await c.leader();" };
    const { read, node, leader } = await runBodies(bodies, { raft });
    expect(read!.failure!.reason).toMatch(
      /mistake.* needs a Raft with readIndex.*needs: \["reads"\]/,
    );
    expect(node!.failure!.reason).toMatch(/mistake.* add `node` to the hooks of adapter.raft\(\)/);
    // This one is the Raft's fault, and is explained.
    expect(leader!.failure!.findings.explanation!.sentence).toMatch(/has started n|no server/i);
  });

  it("finds a stale read", async () => {
    const raft = join(
      project({
        "raft.ts": `import { makeRaft as make } from "raft-stress/raft";
          export function makeRaft(env) {
            const raft = make(env);
            raft.readIndex = async () => raft.inspect().commitIndex;
            return raft;
          }`,
      }),
      "raft.ts",
    );
    const body = "await c.elect(0); c.partition([0]); await c.commit(1); await c.read(0);";
    const { stale } = await runBodies({ stale: body }, { raft });
    expect(stale!.failure!.cause).toBe("a read misses a command that was applied before it");
  });

  it("blames the Raft for its own errors, and keeps a write that precedes a crash", async () => {
    const bodies = {
      thrown: "await c.call(0, (node) => node.handlers.RequestVote(null));",
      written:
        "c.crashAtNextWrite(0, 'after'); await c.until(() => c.state(0) === undefined); " +
        "await c.restart(0); assert.equal(c.state(0).term, 1);",
    };
    const { thrown, written } = await runBodies(bodies, {
      raft: fileOf("examples/lab-style/raft.ts"),
    });
    expect(thrown).toMatchObject({ outcome: "crash", failure: { id: { check: "thrown" } } });
    expect(flat(thrown!.failure!).place).toMatch(/lab-style.raft\.ts:\d+/);
    expect([written!.failure, written!.goals![0]!.isReached]).toEqual([undefined, true]);
  });

  it("excuses neither assertions nor mistakes under adversarial scheduling", async () => {
    const seeds = [1, 2, 3, 4, 5, 6];
    for (const seed of seeds) {
      const bodies = { assertion: "assert.fail();", mistake: "c.sleep(1);" };
      const results = await runBodies(bodies, { seeds: [seed], settings: { checks: "race" } });
      expect(Object.values(results).map(({ outcome }) => outcome)).toEqual(["fail", "fail"]);
    }
  });
});

describe("a read that is never answered", () => {
  const bodies = {
    leader: "await c.commit(1); await c.read(await c.leader(), { timeoutMs: 1000 });",
    isolated: "const s = await c.leader(); c.partition([s]); await c.read(s, { timeoutMs: 1000 });",
    follower: "await c.read(((await c.leader()) + 1) % 3, { timeoutMs: 1000 });",
  };

  it.for([
    ["the Raft's own", "raft.readIndex.bind(raft)", []],
    ["one that hangs", "() => new Promise(() => {})", ["leader", "follower"]],
    ["one that refuses", "async () => undefined", ["leader"]],
  ] as const)(
    "is reported if a correct server would answer: %s",
    async ([, readIndex, expected]) => {
      const cwd = project({
        "raft.ts": `import { makeRaft as builtIn } from "raft-stress/raft";
        export function makeRaft(env) {
          const raft = builtIn(env);
          return Object.assign(raft, { readIndex: ${readIndex} });
        }`,
      });
      const results = await runBodies(bodies, { raft: join(cwd, "raft.ts") });
      const missed = Object.entries(results).flatMap(([name, { outcome, goals }]) => {
        expect(outcome).toBe("pass");
        return goals!.filter(({ isReached }) => !isReached).map(({ text }) => `${name}: ${text}`);
      });
      expect(missed).toEqual(
        expected.map((name) => `${name}: cluster.read() at HERE was never answered`),
      );
    },
  );
});
