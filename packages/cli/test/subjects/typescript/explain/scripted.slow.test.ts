// Reports on scripted runs, in which a wrong sentence or a wrong line is close at hand.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { execute } from "../../../support/in-process.ts";
import { change } from "../../../support/plan-faults.ts";
import { fileOf } from "../../../support/rafts.ts";

/** Calls the Raft's handler from another file. */
const adapter = `import { makeRaft as make } from "./raft.ts";
export function makeRaft(env) {
  const raft = make(env);
  const { AppendEntries } = raft.handlers;
  raft.handlers.AppendEntries = (args) => AppendEntries(args);
  return raft;
}`;

/** Runs a script on an example with one edit. Returns the report, and the edit's last line. */
async function reportOf(
  file: string,
  [before, after]: readonly [string, string],
  script: string,
  ...more: string[]
) {
  const [example, name] = file.split("/") as [string, string];
  const cwd = newDirectory();
  cpSync(fileOf(`examples/${example}`), cwd, { recursive: true });
  change(join(cwd, name), before, after);
  const test = `import { test } from "raft-stress/test"; test("t", async (c) => { ${script} });`;
  writeFileSync(join(cwd, "script.ts"), test);
  writeFileSync(join(cwd, "adapter.ts"), adapter);
  const options = "--raft raft.ts --tests script.ts -n 2 -p 1 --seed 1 --explain-budget 0";
  const { stdout } = await execute([...options.split(" "), ...more, "-o", "logs", "--no-report"], {
    cwd,
  });
  const code = readFileSync(join(cwd, name), "utf8");
  const line = code.slice(0, code.indexOf(after) + after.length).split("\n").length;
  return { report: stdout.replaceAll(/\s+/g, " "), stdout, place: `${name}:${line}` };
}

it("places a deletion at the write that removed the entries", async () => {
  const trims = "if (isPrefix) log.trimTo(lastIncludedIndex, lastIncludedTerm);";
  const { stdout, place } = await reportOf(
    "lab-style/raft.ts",
    [trims, `${trims}\nif (isPrefix) log.truncateFrom(lastIncludedIndex + 1);`],
    `await c.elect(0);
    await c.commit("a");
    const toS2 = c.hold((m) => m.type === "AppendEntries" && m.to === 2);
    const acks = c.hold((m) => m.type === "AppendEntriesReply" && m.from === 1);
    const snapshots = c.hold((m) => m.type === "InstallSnapshot");
    await c.propose(0, "b");
    await c.until(() => c.state(1).log.lastIndex === 2);
    c.drop((m) => m.type === "AppendEntries" && m.to === 1);
    await c.propose(0, "c");
    await c.until(() => toS2.matched.some((m) => m.prevLogIndex === 2));
    await acks.release();
    await c.until(() => c.applied(0).includes("b"));
    await c.snapshot(0);
    await c.until(() => toS2.matched.some((m) => m.prevLogIndex === 3));
    await toS2.deliver((m) => m.prevLogIndex === 3);
    await c.until(() => snapshots.matched.length > 0);
    for (const index of [1, 2]) await toS2.deliver((m) => m.prevLogIndex === index);
    await c.until(() => c.applied(0).includes("c"));
    await snapshots.release();
    await c.sleep(5);`,
  );
  expect(stdout).toMatch(RegExp(`deleted entry.*${place}\\b`));
});

it("shows the follower whose reply claims more than the request had", async () => {
  const { report } = await reportOf(
    "existing/node.ts",
    ['"append_response", ok, matchIndex }', '"append_response", ok, matchIndex: matchIndex + 1 }'],
    `await c.elect(0);
    await c.commit("a");
    await c.sleep(100);
    c.drop((m) => m.type === "AppendEntries");
    await c.propose(0, "b");
    await c.sleep(100);`,
  );
  expect(report).toMatch(/S\d accepted S0's AppendEntries [^#]*matchIndex \d+\)/);
  expect(report).not.toContain("no acknowledgements");
});

it("names a snapshot that holds more than its index", async () => {
  const { report } = await reportOf(
    "existing/node.ts",
    ["snapshotTerm, data: data! }", "snapshotTerm, data: this.#options.stateMachine.snapshot() }"],
    `await c.elect(0);
    await c.crash(2);
    await c.commit("a");
    await c.snapshot(0);
    await c.commit("b");
    await c.restart(2);
    await c.commit("c");`,
    "--stats",
  );
  expect(report.replaceAll("│ ", "")).toContain(
    "S2 delivered index 3 (command 2), " +
      "while it was installing a snapshot that should end at index 2",
  );
  expect(report).toMatch(/S0 sent InstallSnapshot .* lastIncludedIndex 2 [^#]*node.ts:\d+/);
  expect(report).not.toContain("env.apply()");
});

it("gives the log index of a command that follows no-ops", async () => {
  const { report } = await reportOf(
    "existing/node.ts",
    ["apply(index, entry.command)", 'apply(index, this.role === "leader" ? entry.command : "x")'],
    `for (const server of [0, 1, 0, 1]) {
      await c.elect(server);
      await c.sleep(200);
    }
    await c.commit("a");`,
  );
  expect(report).toContain("at index 5 (command 1)");
});

it("explains a wait that times out while a clock rate is in effect", async () => {
  const { report } = await reportOf(
    "lab-style/raft.ts",
    ["    if (voteGranted) {", "    this.resetElectionTimer();\n    if (voteGranted) {"],
    `await c.elect(0);
    c.partition([2]);
    await c.commit("a");
    c.setClockRate(2, 3);
    await c.crash(0);
    c.heal();
    await c.leader();`,
  );
  expect(report).toContain("S2 has clock rate 3");
  expect(report).toContain("S1 has started no election");
  expect(report).toMatch(/raft\.ts:\d+/);
});

it("finds a command that is applied before its commit, also after no-ops", async () => {
  const { report } = await reportOf(
    "existing/node.ts",
    [
      "this.#queued.push({",
      "this.#options.stateMachine.apply(this.#store.lastIndex + 1, command);\nthis.#queued.push({",
    ],
    `await c.elect(0);
    await c.sleep(200);
    c.partition([0]);
    await c.propose(0, "a");
    await c.sleep(100);`,
  );
  expect(report).toContain('S0 applied "a" at index 2 (command 1) before it was committed');
});

it("does not blame the save for a vote that is lost in loading", async () => {
  const { report } = await reportOf(
    "lab-style/raft.ts",
    ["this.votedFor = head.votedFor", "this.votedFor = undefined"],
    "for (const server of [0, 1, 2, 0, 1, 2]) await c.elect(server);",
  );
  expect(report).toMatch(/but a restart from its saved state gives term \d+ with no vote/);
  expect(report).toContain("or in loading it");
});

it("does not take a save without the log for a persisted entry", async () => {
  const { report } = await reportOf(
    "lab-style/raft.ts",
    [
      "  private persist(): void {",
      `  private persist(): void {
      const { log } = this;
      this.log = new Log(0, 0);
      if (this.role !== "leader") this.save();
      this.log = log;
    }
    private save(): void {`,
    ],
    'await c.elect(0); await c.commit("a");',
    "--skip-invariants=Write-Ahead Rule",
  );
  expect(report).toContain("which is persisted on 0 of 3 servers.");
});

it("places a write that an adapter has called in the Raft, before its caller", async () => {
  const store = "this.store(args.prevLogIndex + 1, args.entries);";
  const { stdout, place } = await reportOf(
    "lab-style/raft.ts",
    [store, `${store}\nif (args.prevLogIndex > 0) this.log.truncateFrom(1);`],
    `await c.elect(0);
    c.drop((m) => m.type === "AppendEntriesReply");
    await c.propose(0, "a");
    await c.sleep(250);`,
    "--raft=adapter.ts",
  );
  expect(stdout).toMatch(RegExp(` ${place}$`, "m"));
  expect(stdout).not.toMatch(/adapter\.ts:\d/);
});
