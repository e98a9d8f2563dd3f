// Runs the `next:` command of a failure of each kind of subject.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { engines } from "../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../go/test/support/faulty-lab.ts";
import {
  copyToEdit,
  goSourcesIn,
  replaceIn,
  sharedFixture,
} from "../../../go/test/support/go-directories.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { logsIn } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { change } from "../support/plan-faults.ts";
import { fileOf } from "../support/rafts.ts";

const words = (text: string) => text.match(/'.*?'|\S+/g)!.map((it) => it.replaceAll("'", ""));
const usual = "-x -p 1 --seed 1 --no-report --explain-budget 0";

async function failure(command: string, cwd: string, env = {}) {
  const args = [...words(`${usual} ${command}`), "-o", newDirectory()];
  const { stdout, stderr, exitCode } = await execute(args, { cwd, env });
  expect(exitCode, stdout + stderr).toBe(1);
  return stdout;
}

/** Checks that the command succeeds and fits a screen. */
async function next(command: string, cwd: string, env = {}) {
  const report = await failure(command, cwd, env);
  const [, log, question] = /^ {2}next: .* logs (\S+) (.*)/m.exec(report) ?? [];
  expect(question, report).toBeDefined();
  const args = ["logs", log!, ...words(question!)];
  const { stdout, stderr, exitCode } = await execute(args, { cwd, env });
  expect(exitCode, `${question}\n${stderr}`).toBe(0);
  // The number of progress lines depends on the machine's speed.
  const warnings = stderr.replaceAll(/^.* so far\) \.\.\.\n?/gm, "");
  expect(`${warnings}\n${stdout}`.trim().split("\n").length, stdout).toBeLessThanOrEqual(60);
  return { report, question: question!, answer: stdout };
}

function copyOf(directory: string, file: string, from: string, to: string) {
  const cwd = copyToEdit(fileOf(directory));
  change(join(cwd, file), from, to);
  return cwd;
}

describe("the next command for TypeScript", () => {
  // For a page, the lines of a stall are recorded without a search.
  const agreement = "--raft raft.ts TestBasicAgree2B -n 1 --report";

  it("shows the votes in a field with another name", async () => {
    const cwd = copyOf("examples/lab-style", "raft.ts", "= this.votedFor ===", "= true || 0 ===");
    const code = readFileSync(join(cwd, "raft.ts"), "utf8");
    writeFileSync(join(cwd, "raft.ts"), code.replaceAll(/(?<=this\.|private )votedFor/g, "ballot"));
    const { question, answer } = await next("--raft raft.ts TestManyElections2A -n 99", cwd);
    expect(question).toMatch(/^--code \S+$/);
    expect(answer).toMatch(/this.ballot = \d \(was \d\)/);
  });

  it("shows the line at which handlers pile up behind a lock made of promises", async () => {
    const locked = `AppendEntries: async (args: AppendEntriesArgs) => {
      const previous = this.lock;
      let release = () => {};
      this.lock = new Promise((resolve) => { release = resolve; });
      await previous;
      const reply = this.appendEntries(args);
      if (this.commitIndex < 1) release();
      return reply;
    },`;
    const handler = "AppendEntries: (args: AppendEntriesArgs) => this.appendEntries(args),";
    const cwd = copyOf("examples/lab-style", "raft.ts", handler, locked);
    const { report, answer } = await next(agreement, cwd);
    expect(report).toMatch(/waits: .* await previous;\n +\(a handler of S\d .*; one of \d+/);
    expect(answer).toContain("await previous;");
  });

  it("shows that line for one-way messages too", async () => {
    const locked = `async (message, from) => {
      const previous = node.lock;
      let release = () => {};
      node.lock = new Promise((resolve) => { release = resolve; });
      await previous;
      node.receive(from, message);
      if (node.commitIndex < 1) release();
    }`;
    const handler = "(message, from) => node.receive(from, message)";
    const cwd = copyOf("examples/existing", "raft.ts", handler, locked);
    expect(await failure(agreement, cwd)).toMatch(
      /waits: .* await previous;\n +\(a handler of S\d .*; one of \d+/,
    );
  });

  it("shows the line at which a leader's sender waits for a lock that it has leaked", async () => {
    const send = "if (this.isDue(peer)) void this.replicateTo(peer);";
    const locked = `await this.lock;
        let release = () => {};
        this.lock = new Promise((resolve) => { release = resolve; });
        ${send}
        if (this.commitIndex < 1) release();`;
    const cwd = copyOf("examples/lab-style", "raft.ts", send, locked);
    expect(await failure(agreement, cwd)).toMatch(
      /waits: .* await this\.lock;\n +\(a sender of S\d /,
    );
  });

  it("passes over the metrics that the handler of a reply updates first", async () => {
    const handler = "if (reply !== undefined) this.handleAppendEntriesReply(peer, args, reply);";
    const cwd = copyOf("examples/lab-style", "raft.ts", handler, `this.replies = peer; ${handler}`);
    change(join(cwd, "raft.ts"), "this.commitIndex = index;", "");
    const lines = readFileSync(join(cwd, "raft.ts"), "utf8").split("\n");
    const metrics = lines.findIndex((line) => line.includes("this.replies")) + 1;
    const report = await failure(agreement, cwd);
    const [, line] = /received S\d's reply .* raft\.ts:(\d+)$/m.exec(report)!;
    expect(Number(line)).toBeGreaterThan(metrics);
  });

  it("names the wait of an applier only if a commit has not woken it", async () => {
    const wakeUp = "this.commitIndex = index;\n    this.commitIndexChanged.notifyAll();";
    const asleep = copyOf("examples/lab-style", "raft.ts", wakeUp, "this.commitIndex = index;");
    expect(await failure(agreement, asleep)).toMatch(/waits: .* await this\.commitIndexChanged/);
    const idle = copyOf("examples/lab-style", "raft.ts", "index > this.commitIndex &&", "false &&");
    expect(await failure(agreement, idle)).not.toContain("waits:");
    const bound = "this.lastApplied < this.commitIndex";
    const woken = copyOf("examples/lab-style", "raft.ts", bound, `${bound} - 1`);
    expect(await failure(agreement, woken)).not.toContain("waits:");
  });

  it("shows a refused vote if no leader is elected", async () => {
    const cwd = copyOf("examples/lab-style", "raft.ts", "Index >= lastIndex", "Index > lastIndex");
    const { answer } = await next("--raft raft.ts TestInitialElection2A -n 1", cwd);
    expect(answer).toMatch(/args.lastLogIndex > lastIndex.* no: 0 > 0$/m);
    expect(answer).not.toContain("inspect");
  });

  it("shows a snapshot that was installed but not applied", async () => {
    const restore = "this.#options.stateMachine.restore(data);\n      this";
    const cwd = copyOf("examples/existing", "node.ts", restore, "\n      this");
    const report = await failure("--raft raft.ts TestSnapshotInstallCrash2D -n 5", cwd);
    expect(report).toMatch(/moved the start of its log from index \d+ to \d+ +node\.ts:/);
  });

  it("shows the write of an entry that a restart has lost", async () => {
    const cwd = copyOf(
      "examples/lab-style",
      "log.ts",
      "this.ends.length = this.entries.length;",
      "",
    );
    const report = await failure("--raft raft.ts TestPersist22C -n 5", cwd);
    expect(report).toMatch(/replaced its entry (\d+) of term .* restarted without entry \1 /s);
  });

  it("shows the wrong majority of an adapted Raft", async () => {
    const cwd = copyOf("examples/existing", "node.ts", "[matches.length >> 1]", "[0]");
    const { answer } = await next("--raft raft.ts TestBasicAgree2B -n 1", cwd);
    expect(answer).toMatch(/const onMajority = .*\[0\]!; +onMajority = \d/);
  });

  it("shows the value that a service has appended twice", async () => {
    const cwd = copyOf("packages/kv/src", "store.ts", "number <= (", "number < (");
    const { question, answer } = await next("--kv index.ts TestUnreliableOneKey3A -n 9", cwd);
    expect(question).toMatch(/^--code \d+@(store\.ts:\d+),\d+@\1$/);
    expect(answer).toMatch(/if \(number < .* no: (\d+) < \1$/m);
  });

  it("shows the await at which a leader waits for all of its followers", async () => {
    const cwd = copyOf("examples/lab-style", "raft.ts", "    this.advanceCommitIndex();\n", "");
    const line = "this.recordMatch(this.env.me, this.log.lastIndex);";
    const spreads = `void (async () => {
      const calls = this.others.map((peer) => this.replicateTo(peer));
      await Promise.all(calls);
      this.advanceCommitIndex();
    })();`;
    change(join(cwd, "raft.ts"), line, `${line}\n${spreads}`);
    const { answer } = await next("--raft raft.ts TestFollowerFailure2B -n 3", cwd);
    expect(answer).toMatch(/await Promise.all\(calls\);\n +… still waits in #/);
  });

  it("is missing in real time", async () => {
    const cwd = copyOf("examples/lab-style", "raft.ts", "Index >= lastIndex", "Index > lastIndex");
    const report = await failure("--raft raft.ts TestInitialElection2A -n 1 --clock real", cwd);
    expect(report).toMatch(/^ {2}log: /m);
    expect(report).not.toContain("next:");
  });
});

const preset = "saved = persisted{VotedFor: none}";

/** The variable BUG selects a bug, so that the lab is compiled once. */
function labWithBugs(): string {
  const sources = goSourcesIn(fileOf("examples/go-lab"));
  sources.set("raft/bug.go", 'package raft\nimport "os"\nvar bug = os.Getenv("BUG")\n');
  const when = (name: string, code: string) => `\nif bug == "${name}" {\n${code}\n}\n`;
  const panics = when("panics", 'if index == 30 { panic("thirty") }');
  replaceIn(sources, "raft/raft.go", "rf.lastApplied = index\n", `$&${panics}`);
  // The restart and the load are then separate events, as after a preemption.
  const slowPreset = when("presets-vote", `time.Sleep(time.Microsecond)\n${preset}`);
  replaceIn(sources, "raft/raft.go", "var saved persisted", `$&${slowPreset}`);
  const countsRefusals = when(
    "counts-refusals",
    `rf.matchIndex[peer] = rf.log.last()
    if rf.matchIndex[peer] >= rf.commitIndex {
      rf.commitIndex = rf.matchIndex[peer]
    }`,
  );
  replaceIn(sources, "raft/replication.go", "\tif reply.Success {", `${countsRefusals}$&`);
  return sharedFixture("next-lab", sources);
}

describe.runIf(has("linux", "go"))("the next command for Go", () => {
  describe.each(engines)("on the engine %s", (engine) => {
    it.each([
      ["no-commit", "raft TestBasicAgree2B", /^--code /, /rf.matched\(peer, /],
      ["append-lost", "kv TestLostAppend", /^--code /, /result.op != op .* yes: \{Kind/],
      ["blocked-applier", "kv TestLateApply -T 15s", /^--code /, /waiter <- result +CHAN waiter/],
      ["no fault", "kv TestStateAfterRestart -T 100ms", /--around /, /FAIL still running/],
    ])("of %s in %s", async (BUG, test, wanted, shown) => {
      const command = `-n 2 --go ${test} --engine ${engine}`;
      const { question, answer } = await next(command, faultyLab(), { BUG });
      expect(question).toMatch(wanted);
      expect(answer).toMatch(shown);
    });
  });

  it("shows what led to a panic, and the rest on request", async () => {
    const { answer } = await next("--go raft TestUnreliableAgree2C -n 1", labWithBugs(), {
      BUG: "panics",
    });
    expect(answer).toMatch(/if index == 30 .* yes: 30 == 30$/m);
    expect(answer).toMatch(/ add --topics all$/m);
  });

  it("shows the save and the load of a vote that a restart has lost", async () => {
    const plan = "--plan 'servers:3 split:02/12 restartVoters:2 wait:1200'";
    const command = `--go raft TestElectionsUnderFire2X -n 20 ${plan}`;
    const { answer } = await next(command, labWithBugs(), { BUG: "presets-vote" });
    expect(answer).toMatch(/rf\.votedFor = 0 \(was -1\).* SAVE /s);
    expect(answer).toContain(preset);
  });

  it("begins with the write that changed commitIndex, and not with a repetition", async () => {
    const steps = "elect:0 isolate:0 submit:2 wait:100 crash:1234 restart:0 heal start:1234";
    const plan = `--plan 'servers:5 ${steps} elect:0 wait:500'`;
    const { report, question, answer } = await next(
      `--go raft TestRandomWeather2X -n 3 ${plan}`,
      labWithBugs(),
      { BUG: "counts-refusals" },
    );
    const [first] = /\d+/.exec(question)!;
    expect(report).toMatch(new RegExp(`#${first} .* set rf.commitIndex to 2`));
    expect(answer).toMatch(/rf.matchIndex\[\d\] = 2 \(was 0\)/);
    expect(answer).toContain("rf.commitIndex = 2 (was 0)");
  });

  it.runIf(has("cc"))("is absent for a data race, whose write can be asked for", async () => {
    const line = "rf.campaign()\n";
    const races = `${line}go func() {\nrf.role = rf.role\n}()\n`;
    const cwd = copyOf("examples/go-lab", "raft/raft.go", line, races);
    const report = await failure("--go raft TestInitialElection2A -n 9 -r", cwd);
    expect(report).not.toContain("next:");
    const [, write, log] = /write: +(\S+).*?log: +(\S+)/s.exec(report)!;
    const { stdout } = await execute(["logs", log!, "--grep", write!, "--around", "end"], { cwd });
    expect(stdout).toContain("SETS rf.role");
  });
});

describe.runIf(has("linux", "go"))("real servers", () => {
  const early = 'if r.PathValue("value") != "" && node.State() == raft.Leader { return "", nil }';

  /** The variable BUG selects a bug, so that the server is compiled once. */
  function server(): string {
    const sources = goSourcesIn(fileOf("examples/hashicorp-raft"));
    // The trial run ends earlier.
    const hangs = "if time.Since(began) > 30*time.Second { select {} }";
    const bugs = `if bug == "hangs" {\n${hangs}\n} else if bug == "early" {\n${early}\n}`;
    replaceIn(sources, "main.go", "\t\tif err := future.Error(); err != nil {", `${bugs}\n$&`);
    const variables = 'var began, bug = time.Now(), os.Getenv("BUG")';
    replaceIn(sources, "main.go", "func main(", `${variables}\n\n$&`);
    return sharedFixture("next-server", sources);
  }

  it("have a next command that shows the handler that never answers", async () => {
    const command = "--go . TestClusterPartitions -n 2 --plan 'cluster:3 wait:31000'";
    const { report, answer } = await next(command, server(), { BUG: "hangs" });
    expect(report).toContain("was applied, but returned no answer in time");
    expect(answer).toContain("select {}");
  });

  it("have a next command that shows the write that they have lost", async () => {
    const plan = "--plan 'cluster:3 isolate:L write:L:1 wait:1000'";
    const command = `--go . TestClusterPartitions -n 5 ${plan}`;
    const { report, answer } = await next(command, server(), { BUG: "early" });
    const [, key, value] = /but Put\((k\d+), (v\d+)\)/.exec(report)!;
    expect(answer).toContain(`${early}  yes: "${value}" != ""`);
    expect(report).toContain(`Put(${key}, ${value}) was acknowledged, but no replica applied it`);
    expect(answer.match(/(?<=Key\W+)k\d+/g)).toEqual([key]);
  });

  it("show what their library reports, and their own code", async () => {
    const [cwd, out] = [server(), newDirectory()];
    const command = `${usual} --go . TestClusterWeather --plan cluster:3 -n 1 -a`;
    await execute([...words(command), "-o", out], { cwd });
    const ask = async (question: string) =>
      (await execute(["logs", join(out, logsIn(out)[0]!), ...words(question)], { cwd })).stdout;
    const first = async (question: string) =>
      JSON.parse((await ask(`${question} --json -`)).split("\n")[0]!);
    const { event, server: leader } = await first("--field role --grep leader");
    expect(await ask(`--state ${event} --servers ${leader}`)).toMatch(/^raft.role +"leader"$/m);
    expect(await ask(`--code end --field Values --servers ${leader}`)).toMatch(
      /s\.Values\[c\.Key\] = c\.Value +s\.Values\["k\d+"\] = "v/,
    );
    const printed = await first("--grep 'entering leader state'");
    expect(printed).toMatchObject({ server: leader, topic: "LOGS" });
  });
});
