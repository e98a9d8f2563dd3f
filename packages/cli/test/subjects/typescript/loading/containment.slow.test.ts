import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { IterationResult } from "../../../../../results/src/run/simulated-run.ts";
import { project } from "../../../../../system/test/support/project.ts";
import { bundleRaft } from "../../../../../typescript/src/loading/bundle.ts";
import { logsIn, runLines, start } from "../../../support/command.ts";
import { execute } from "../../../support/in-process.ts";
import { failures, jobsOf, runAll } from "../../../support/rafts.ts";

/**
 * Returns a module with the built-in Raft, in which S1 executes `code` after 20 ms of virtual time.
 * It does so in about half of the runs. The other runs must not be affected. `code` begins in line
 * 8.
 */
function withCode(code: string): string {
  return `import { makeRaft as builtIn } from "@raft-stress/raft";
import type { RaftEnv } from "@raft-stress/raft/api";

export function makeRaft(env: RaftEnv) {
  const raft = builtIn(env);
  const isBad = env.me === 1 && Math.random() < 0.5;
  const misbehave = () => {
    ${code}
  };
  if (isBad) setTimeout(misbehave, 20);
  return raft;
}
`;
}

/** Returns such a module in which `changes` replace members of S1's Raft in half of the runs. */
function withMembers(changes: string): string {
  return `import { makeRaft as builtIn } from "@raft-stress/raft";
import type { RaftEnv } from "@raft-stress/raft/api";

export function makeRaft(env: RaftEnv) {
  const raft = builtIn(env);
  const whole = { start: (c: unknown) => raft.start(c), getState: () => raft.getState(), \
snapshot() {}, kill: () => raft.kill(), handlers: raft.handlers };
  if (env.me !== 1 || Math.random() < 0.5) return whole;
  return { ...whole, ${changes} };
}
`;
}

/**
 * A thread in a native call never shows its stack. With these variables, the pool does not let it
 * spin for the 10 s that it otherwise waits for one.
 */
const shortWaitForStack = {
  NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(`
    const { setTimeout } = globalThis;
    if ((await import("node:worker_threads")).isMainThread)
      globalThis.setTimeout = (call, ms, ...args) => setTimeout(call, ms === 1e4 ? 1 : ms, ...args);
  `)} ${process.env.NODE_OPTIONS ?? ""}`,
};

/** Executes two runs with the command. Returns the one that fails. The other must pass. */
async function failureOfCommand(source: string, timeout: string, env = {}) {
  const cwd = project({ "raft.ts": source });
  const args = `TestBasicAgree2B -n 2 -p 2 --seed 10 -T ${timeout} --raft raft.ts --json - -o logs`;
  const { stdout, exitCode } = await start(args.split(" "), { cwd, env });
  const runs = runLines(stdout);
  expect(exitCode).toBe(1);
  const failed = runs.filter(({ outcome }) => outcome !== "pass");
  expect({ runs: runs.length, failed: failed.length }).toEqual({ runs: 2, failed: 1 });
  expect(logsIn(join(cwd, "logs"))).toHaveLength(1);
  const log = readFileSync(join(cwd, failed[0]!.log!), "utf8");
  return { outcome: failed[0]!.outcome, reason: failed[0]!.reason!, log };
}

/** Executes runs in a worker thread instead, which is faster. Returns the first that fails. */
async function failureOf(source: string, archive = true) {
  const file = join(project({ "raft.ts": source }), "raft.ts");
  const jobs = jobsOf("TestBasicAgree2B", [1, 2, 3, 4, 5, 6, 7, 8]);
  const raft = await bundleRaft(file, file);
  const failed: IterationResult[] = [];
  let passesAfterFailure = false;
  for (const job of jobs) {
    const [result] = await runAll(raft, [job], { archive });
    if (result!.outcome !== "pass") failed.push(result!);
    else passesAfterFailure = failed.length > 0;
    if (passesAfterFailure) break;
  }
  expect(passesAfterFailure).toBe(true);
  const { outcome, failure, log } = failed[0]!;
  expect(failure!.context.atMs).toBeGreaterThanOrEqual(0);
  expect(failure!.context.event).toBeGreaterThan(0);
  return { outcome, reason: failure!.reason, log: log! };
}

const inLine8 = /raft\.ts:8:\d+/;

describe("a faulty Raft only fails its own runs, with the fault and its position", () => {
  it.each([
    [
      "throws in a timer",
      "throw new Error('no');",
      "crash",
      /^S1 threw in a setTimeout callback: Error: no$/,
    ],
    [
      "never ends a chain of ticks",
      "const again = () => process.nextTick(again); again();",
      "crash",
      /^S1 queued 1000000 ticks in one event: the event never ends; /,
    ],
    [
      "never ends a chain of microtasks",
      "const again = () => queueMicrotask(again); again();",
      "crash",
      /^S1 queued 1000000 microtasks in one event: the event never ends; /,
    ],
  ])("%s", async (_, code, expectedOutcome, reason) => {
    const { outcome, reason: given, log } = await failureOf(withCode(code));
    expect(given).toMatch(reason);
    expect(outcome).toBe(expectedOutcome);
    expect(log).toMatch(inLine8);
  });

  it("prints an object whose own inspect function throws, with a trace and without", async () => {
    const code =
      "console.log({ [Symbol.for('nodejs.util.inspect.custom')]() { throw new Error('no'); } });";
    for (const archive of [true, false]) {
      const { outcome, reason, log } = await failureOf(withCode(code), archive);
      expect(`${outcome}: ${reason}`).toBe("crash: S1 threw in a setTimeout callback: Error: no");
      expect(log).toMatch(inLine8);
    }
  });

  it("throws a value that is not an Error, or text with terminal control codes", async () => {
    const nothing = await failureOf(withCode("throw null;"));
    expect(nothing.reason).toBe(
      "S1 threw in a setTimeout callback: a value that is not an Error (null)",
    );
    expect(nothing.log).not.toMatch(/harness|engine\.cjs/);
    const text = await failureOf(withCode("throw new Error('\\x1b[2J\\x07no');"));
    expect(text.reason).toBe("S1 threw in a setTimeout callback: Error: \\x1b[2J\\x07no");
  });

  it("never ends a chain of promises", async () => {
    const code = "void (async () => { for (;;) await null; })();";
    const { outcome, reason, log } = await failureOfCommand(withCode(code), "700ms");
    expect(outcome).toBe("timeout");
    expect(reason).toMatch(
      new RegExp(
        /^event \d+ \(S1: a setTimeout callback\), .* never ended: .*; its code was /.source +
          /at .*raft\.ts:8:\d+\)?$/.source,
      ),
    );
    expect(log).toMatch(inLine8);
  });

  it("sets immediates without end", async () => {
    const { outcome, reason } = await failureOf(withCode("setImmediate(misbehave);"));
    expect(outcome).toBe("stuck");
    expect(reason).toMatch(
      new RegExp(
        /^endless events at the same virtual time \(.* the last is S1: a /.source +
          /setImmediate callback\)/.source,
      ),
    );
  });

  it("allocates memory without end", async () => {
    const { outcome, reason } = await failureOfCommand(
      withCode("const all = []; for (;;) all.push(new Array(1e6).fill(1));"),
      "60s",
    );
    expect(outcome).toBe("crash");
    expect(reason).toMatch(
      /^out of memory in event \d+ \(.*\), at .*; its code was at misbehave \(raft\.ts:8:\d+\)$/,
    );
  });

  it("allocates more memory at once than V8 supports, which ends its process", async () => {
    const { outcome, reason } = await failureOfCommand(
      withCode("'x'.repeat(2 ** 27).split('');"),
      "60s",
    );
    expect(`${outcome}: ${reason}`).toBe("crash: out of memory");
  });

  it("is not blamed for the memory that earlier runs have left in its thread", async () => {
    // The sandbox keeps a method that is added to a prototype. The fifth run of a thread allocates
    // until it is stopped. Otherwise all runs could end before the limit is checked.
    const code = `const { all } = (Map.prototype.kept ??= Object.assign(() => {}, { all: [] }));
      do all.push(new Uint8Array(128 << 20).fill(1));
      while (all.length > 4);`;
    const cwd = project({ "raft.ts": withCode(code).replace("< 0.5", "< 1") });
    const args = ["TestInitialElection2A", "-n", "6", "-p", "1", "--raft", "raft.ts"];
    const { stdout, stderr } = await start(args, { cwd });
    expect(stdout).toContain("6 passed, 0 failed");
    // The process is replaced if a busy machine does not end the thread within a second.
    expect(stderr).toMatch(/a worker (thread|process) was lost/);
  });

  it("ends its process in makeRaft, before the first run", async () => {
    const source = `import { makeRaft as builtIn } from "@raft-stress/raft";
export function makeRaft(env) {
  "x".repeat(2 ** 27).split("");
  return builtIn(env);
}
`;
    const cwd = project({ "raft.js": source });
    const args = ["TestBasicAgree2B", "-n", "2", "--raft", "raft.js"];
    const { stderr, exitCode } = await start(args, { cwd });
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(/^raft-stress: --raft: 'raft\.js' ended its process .*invalid/);
  });

  it("never returns from a native call", async () => {
    const code =
      "(process as any).getBuiltinModule('crypto').pbkdf2Sync('a', 'b', 2e9, 64, 'sha512');";
    const { outcome, reason } = await failureOfCommand(withCode(code), "700ms", shortWaitForStack);
    expect(outcome).toBe("timeout");
    expect(reason).toMatch(
      /^event \d+ \(S1: a setTimeout callback\), at 0\.020 s of the test's time, never ended: /,
    );
  });

  // Its repetition must not be sent to the process that is ending because of it.
  it("exceeds the memory in a native call, so that its thread cannot be stopped", async () => {
    const code = `(process as any).getBuiltinModule('crypto')
      .scryptSync('a', 'b', 8, { N: 2 ** 21, p: 1e4, maxmem: 2 ** 32 });`;
    const { reason } = await failureOfCommand(withCode(code), "10m", shortWaitForStack);
    expect(reason).toMatch(/^out of memory in event \d+/);
  });

  it("ends its process on the real clock, with parallel runs that wait", async () => {
    const cwd = project({
      "raft.ts": withCode("'x'.repeat(2 ** 27).split('');").replace(
        "Math.random() < 0.5",
        "env.random.next() < 0.5",
      ),
    });
    const args = [
      "TestInitialElection2A",
      "-n",
      "4",
      "-p",
      "4",
      "--seed",
      "5",
      "--clock",
      "real",
      "--raft",
      "raft.ts",
      "--json",
      "-",
      "-o",
      "logs",
    ];
    const { stdout } = await start(args, { cwd });
    const outcomes = runLines(stdout).map(({ outcome, reason }) => reason ?? outcome);
    expect(outcomes).toHaveLength(4);
    const crashed = outcomes.filter((outcome) => outcome !== "pass");
    expect(crashed.length).toBeGreaterThan(0);
    expect(crashed.length).toBeLessThan(4);
    for (const reason of crashed) expect(reason).toBe("out of memory");
  });

  it.each([
    [
      "an apply of a promise that kill() wakes",
      "async kill() { raft.kill(); await null; void env.apply({ type: 'command', index: 99, " +
        "command: 1 }); }",
      "crash",
      /^S1 called env\.apply\(\) after kill\(\): a stopped server must not deliver messages$/,
    ],
    [
      "an inspect() that leaves a rejection behind",
      "inspect() { void Promise.reject(new Error('no')); return raft.inspect!(); }",
      "crash",
      /^S1 threw in a promise whose rejection is not handled: Error: no$/,
    ],
    [
      "an inspect() that leaves a throw to a tick",
      "inspect() { process.nextTick(() => { throw new Error('no'); }); return raft.inspect!(); }",
      "crash",
      /^S1 threw in a process\.nextTick callback: Error: no$/,
    ],
  ])("%s", async (_, changes, expectedOutcome, reason) => {
    const { outcome, reason: given } = await failureOf(withMembers(changes));
    expect(given).toMatch(reason);
    expect(outcome).toBe(expectedOutcome);
  });

  it("is printed with its position and event, and logged with its causes", async () => {
    const code = "throw new Error('no', { cause: new TypeError('bad bytes', { cause: 'disk' }) });";
    const cwd = project({ "raft.ts": withCode(code) });
    const { stdout } = await execute(
      ["TestBasicAgree2B", "-n", "1", "--seed", "10", "--raft", "raft.ts", "-o", "logs"],
      { cwd },
    );
    expect(stdout).toMatch(
      /\n {2}at: {5}raft\.ts:8:11 \(Timeout\.misbehave\), event \d+ at 0\.020 s\n/,
    );
    const log = readFileSync(join(cwd, "logs", logsIn(join(cwd, "logs"))[0]!), "utf8");
    expect(log).toMatch(
      new RegExp(
        /\n +Error: no\n +at .*raft\.ts:8:11\)\n +caused by: TypeError: bad bytes\n/.source +
          / +at .*raft\.ts:8:36\)\n +caused by: disk\n/.source,
      ),
    );
    const replayed = await execute(["replay", "logs/TestBasicAgree2B_0.log"], { cwd });
    expect(replayed.stdout).toContain(" threw in a setTimeout callback: Error: no\n");
    expect(replayed.stdout).toContain(/trace hash: ([0-9a-f]{16})/.exec(log)![1]!);
  });

  it("never replies, which is reported if the cluster makes no progress", async () => {
    const source = `import { makeRaft as builtIn } from "@raft-stress/raft";
export const makeRaft = (env) => {
  const raft = builtIn(env);
  return { start: raft.start.bind(raft), getState: raft.getState.bind(raft),
    snapshot() {}, kill() {}, handlers: { RequestVote: () => new Promise(() => {}) } };
};`;
    const cwd = project({ "raft.js": source });
    const { stdout, exitCode } = await execute(
      ["TestInitialElection2A", "-n", "1", "--raft", "raft.js"],
      { cwd },
    );
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(
      new RegExp(
        /\nexpected one leader, got none\n[\s\S]*\n {2}note: {3}S\d has not answered /.source +
          /RequestVote of S\d, which it received at \d\.\d{3} s\n/.source,
      ),
    );
  });
});

describe("a Raft passes although", () => {
  it.each([
    [
      "it mutates the arguments it received",
      "handlers: { ...raft.handlers, AppendEntries(args: any) { const reply = (raft.handlers " +
        "as any).AppendEntries({ ...args, entries: [...args.entries] }); args.entries.length = " +
        "0; args.term = -1; return reply; } }",
    ],
    [
      "it sets a timer when it is killed",
      "kill() { raft.kill(); setTimeout(() => { throw new Error('late'); }, 1); }",
    ],
    [
      "it has a handler that never replies",
      "handlers: { ...raft.handlers, Unused: () => new Promise(() => {}) }",
    ],
  ])("%s", async (_, changes) => {
    const file = join(project({ "raft.ts": withMembers(changes) }), "raft.ts");
    const jobs = ["TestBasicAgree2B", "TestPersist12C"].flatMap((test) =>
      jobsOf(test, [1, 2, 3, 4]),
    );
    expect(failures(await runAll(await bundleRaft(file, file), jobs))).toEqual([]);
  });
});
