// Compares the answers of `raft-stress logs` with what the programs themselves print.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { plainValue, stateAt, type Timeline, textOf, valueAt } from "@raft-stress/timeline";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { engines } from "../../../../scripts/test-parameters.mjs";
import { readCached, writeCached } from "../../../debugging/src/cache.ts";
import { faultyLab } from "../../../go/test/support/faulty-lab.ts";
import { copyToEdit } from "../../../go/test/support/go-directories.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { logsIn } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { change } from "../support/plan-faults.ts";
import { fileOf } from "../support/rafts.ts";

/** Runs a test, and returns functions that ask its log. */
async function run(command: string, cwd = newDirectory(), env = {}) {
  const out = newDirectory();
  const args = ["-n", "1", "--seed", "1", "-o", out, "--no-report", "--explain-budget=0"];
  const { stdout, stderr } = await execute([...args, ...command.split(" ")], { cwd, env });
  expect(logsIn(out), stdout + stderr).not.toEqual([]);
  const log = join(out, logsIn(out)[0]!);
  const ask = (...question: string[]) => execute(["logs", log, ...question], { cwd, env });
  const json = async (...question: string[]) => {
    const { stdout, stderr, exitCode } = await ask(...question, "--json", "-");
    expect(exitCode, stderr).toBe(0);
    return stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  };
  return { report: stdout, log, ask, json };
}

/** The program prints `probe [me, value]` after each change of the field at `path`. */
async function expectPrinted({ json, log }: Awaited<ReturnType<typeof run>>, path: string[]) {
  const printed = [...readFileSync(log, "utf8").matchAll(/\bprobe (\[.*)/g)].map(([, it]) =>
    JSON.parse(it!),
  );
  expect(printed.length).toBeGreaterThan(200);
  const all = await json();
  const prints = all.filter(({ text }) => text.startsWith("probe ["));
  expect(prints.map(({ server, text }) => [server, JSON.parse(text.slice(6))])).toEqual(
    printed.map((it) => [`S${it[0]}`, it]),
  );
  expect(all.filter(({ text }) => text.includes("not recorded"))).toEqual([]);

  const counts = (await json("--field", "Count", "--servers", "1")).filter(({ text }) =>
    text.includes("(was"),
  );
  expect(counts.map(({ changes }) => changes[0].value)).toEqual(
    printed.flatMap(([me, { Count }]) => (me === 1 ? Count : [])),
  );
  expect(counts[0].stack).toEqual([
    expect.stringMatching(/probe\.(go:54|mjs:22)$/),
    expect.any(String),
  ]);
  for (const i of [30, printed.length - 20]) {
    const states = await json("--state", `${prints[i].event}`, "--field", "probe");
    const latest = (server: number) =>
      printed.findLast(([me], j) => me === server && prints[j].event <= prints[i].event)[1];
    expect(states.map(({ fields }) => fields[path.join(".")])).toEqual([0, 1, 2].map(latest));
  }
}

/** Checks the state at every print, in the timeline that report.html holds. */
function expectPrintedInPage(directory: string, path: string[]) {
  const [, packed] = /"packed":"(.*?)"/.exec(readFileSync(join(directory, "report.html"), "utf8"))!;
  const entries = JSON.parse(`${gunzipSync(Buffer.from(packed!, "base64"))}`);
  const timeline: Timeline = { entries, stacks: [], hasGroups: false };
  const prints = [...timeline.entries.entries()].filter(([, entry]) =>
    textOf(entry).startsWith("probe ["),
  );
  expect(prints.length).toBeGreaterThan(50);
  for (const [position, entry] of prints) {
    const [me, value] = JSON.parse(textOf(entry).slice(6));
    const { fields } = stateAt(timeline, position).find(({ server }) => server === me)!;
    expect(plainValue(valueAt(fields, path)!)).toEqual(value);
  }
}

describe("a TypeScript run", () => {
  function runProbe(cwd = newDirectory()) {
    cpSync(fileOf("packages/cli/test/fixtures/timeline/probe.mjs"), join(cwd, "probe.mjs"));
    return run("--raft probe.mjs TestInitialElection2A -a", cwd);
  }

  let asked: Awaited<ReturnType<typeof run>>;
  beforeAll(async () => {
    asked = await runProbe();
  });

  it("has the fields that it prints", () => expectPrinted(asked, ["Shaker", "#probe"]));

  it("has the same entries as text and in a JSON file, whatever its log holds", async () => {
    const { stdout, stderr } = await asked.ask("--topics", "RECV", "--topics", "SEND,RCV");
    expect(stderr).toContain("no entry has the topic RCV; the usual ones are SETS");
    expect(stderr).toContain("'SEND,RCV' replaces 'RECV'");
    const events = [...stdout.matchAll(/^ *\S+ #(\d+)/gm)].map(([, event]) => Number(event));
    expect(events.length).toBeGreaterThan(readFileSync(asked.log, "utf8").split(" SEND ").length);
    const file = join(newDirectory(), "new", "answer.json");
    expect((await asked.ask("--topics", "SEND", "--json", file)).exitCode).toBe(0);
    const lines = readFileSync(file, "utf8").trim().split("\n");
    expect(lines.map((line) => JSON.parse(line).event)).toEqual(events);
  });

  it.each([
    [
      "--field nope",
      /no field 'nope' was observed.*are:.*\n {2}Shaker: #probe, .*makeRaft: .*rounds/s,
    ],
    ["--state 99999", /the last recorded event is \d+, got 99999/],
    ["--state x", /--state must be an event, got 'x'/],
    ["--grep S --servers 7", /it has S0, S1, S2/],
    ["--grep S --json .", /^raft-stress: --json.*directory[^\n]*$/],
  ])("refuses %s", async (question, message) => {
    const { stderr, exitCode } = await asked.ask(...question.split(" "));
    expect([stderr.trim(), exitCode]).toEqual([expect.stringMatching(message), 2]);
  });

  it("shows a new print, but refuses to answer from another run", async () => {
    const cwd = newDirectory();
    const asked = await runProbe(cwd);
    change(join(cwd, "probe.mjs"), "let rounds = 0;", 'let rounds = 0; console.log("added");');
    const { stdout, stderr } = await asked.ask("--grep", "added", "--topics", "LOGS");
    expect(stdout).toMatch(/#\d+ +S2 INFO added {2}at probe.mjs:30/);
    expect(stderr).toContain("the code has changed");
    change(join(cwd, "probe.mjs"), "}, 40)", "}, 41)");
    for (const question of ["--grep added", "--field Count"]) {
      const refused = await asked.ask(...question.split(" "));
      expect([refused.stdout, refused.exitCode]).toEqual(["", 2]);
      expect(refused.stderr).toContain("the replay differs from the run in the log");
    }
    const partial = await asked.ask("--topics", "TEST");
    expect(partial.stdout).toMatch(/#\d+ +test TEST \S/);
    expect(partial.stderr).toMatch(/the replay differs.*this answer is partial/s);
  });
});

it("answers from another run with the same failure, if only raft-stress has changed", async () => {
  const cwd = copyToEdit(fileOf("examples/lab-style"));
  change(join(cwd, "raft.ts"), "Index >= lastIndex", "Index > lastIndex");
  const { ask, log } = await run("--raft raft.ts TestInitialElection2A", cwd);
  const edit = (field: string, value: string) =>
    writeFileSync(
      log,
      readFileSync(log, "utf8").replace(new RegExp(`^${field}: .*`, "m"), `${field}: ${value}`),
    );
  // The adapter is bundled with the user's code.
  edit("code hash", "0");
  edit("trace hash", "0");
  edit("versions", "raft-stress 1.0.0, node 20");
  const answered = await ask("--state", "end");
  expect(answered.stdout).toContain("currentTerm");
  expect(answered.stderr).toMatch(/from raft-stress 1.0.0. Questions are answered from a new run/);
  edit("cause", "another failure");
  const refused = await ask("--state", "end");
  expect([refused.stdout, refused.exitCode]).toEqual(["", 2]);
  expect(refused.stderr).toContain("logs shows what the log has stored");
  expect(answered.stderr + refused.stderr).not.toMatch(/changed|Restore|--commit/);
});

it("shows what a log has stored if its run cannot be repeated", async () => {
  const log = fileOf("packages/cli/test/released/cc4e2f63/go/TestLate_2.log");
  const file = join(newDirectory(), "real.log");
  writeFileSync(file, readFileSync(log, "utf8").replace("clock: virtual", "clock: real"));
  const whole = await execute(["logs", file]);
  expect([whole.stdout.trim(), whole.exitCode]).toEqual([readFileSync(file, "utf8").trim(), 0]);
  expect((await execute(["logs", file, "--grep", "--- fail"])).stdout).toMatch(/^--- FAIL.*$/);
});

it("shows the clients and the state of the built-in service", async () => {
  const { ask } = await run("TestOnePartition3A -a");
  const { stdout } = await ask("--state", "end", "--topics", "RETN");
  expect(stdout).toMatch(/ C\d RETN \w+\("1".*\) returned \S/);
  expect(stdout).toMatch(/^raft.role .*"leader"/m);
});

describe.runIf(has("linux", "go"))("a Go run", () => {
  const cwd = newDirectory();
  beforeAll(() => {
    cpSync(fileOf("examples/go-lab"), cwd, { recursive: true });
    cpSync(fileOf("packages/cli/test/fixtures/timeline/probe.go.txt"), join(cwd, "raft/probe.go"));
    writeFileSync(
      join(cwd, "raft/late_test.go"),
      `package raft
      import ("testing"; "time")
      func TestPanicsLate(t *testing.T) {
        c := makeCluster(t, 3, true, false)
        defer func() { for i := 0; i < 3; i++ { c.crash(i); time.Sleep(time.Second) } }()
        for i := 1; i <= 60; i++ { c.one(i, 3, false) }
        panic("late")
      }`,
    );
    change(join(cwd, "raft/raft.go"), "	pending  *ApplyMsg", "	probe probe; pending *ApplyMsg");
    change(
      join(cwd, "raft/raft.go"),
      "		if time.Now().After(",
      "		rf.shake(); if time.Now().After(",
    );
    change(
      join(cwd, "raft/election.go"),
      " || rf.votedFor != none && rf.votedFor != args.CandidateId",
      "",
    );
  });

  it.each(engines)("has the fields that it prints: %s", async (engine) => {
    const asked = await run(`--go raft TestFailAgree2B --engine ${engine} -a`, cwd);
    await expectPrinted(asked, ["Raft", "probe"]);
  });

  it("has the same events in its report, its log, the next command and the page", async () => {
    const { report, log, ask, json } = await run(
      "--go raft TestReElection2A -n 50 -x -p 1 --report",
      cwd,
    );
    const all = await json();
    // The log has all events, and the report only the most important ones.
    const listed = report + readFileSync(log, "utf8");
    const steps = [...listed.matchAll(/#(\d+) .* (S\d) (set|found|granted|voted)/g)];
    expect(report).toMatch(/#\d+ .* S\d (set|found|granted|voted)/);
    expect(steps.length).toBeGreaterThan(3);
    const topics = { set: "SETS", found: "COND", granted: "ANSW", voted: "SEND" };
    for (const [, event, server, verb] of steps)
      expect(all).toContainEqual(
        expect.objectContaining({ event: Number(event), server, topic: topics[verb as "set"] }),
      );
    const [, events] = /^events: (\d+)/m.exec(readFileSync(log, "utf8"))!;
    expect(Number(events)).toBeGreaterThanOrEqual(all.at(-1).event);
    const [, next] = /^ {2}next: .*\.log (.*)$/m.exec(report)!;
    expect((await ask(...next!.split(" "))).stdout).toMatch(/reply.VoteGranted = true/);
    expectPrintedInPage(join(log, ".."), ["Raft", "probe"]);
  });

  it("names the peer of a failed RPC that was sent long before the question's events", async () => {
    const { json } = await run("--go raft TestBackup2B -a", faultyLab());
    const drops = await json("--topics", "DROP");
    const near = await json("--around", `${drops.at(-1).event}`);
    expect(drops).toEqual(expect.arrayContaining(near.filter(({ topic }) => topic === "DROP")));
  });

  let election: ReturnType<typeof run> | undefined;
  function runElection() {
    election ??= run("--go raft TestInitialElection2A -a", cwd);
    return election;
  }

  it("shows a channel in a value as not read, instead of null", async () => {
    const { ask } = await runElection();
    const { stdout } = await ask("--topics", "CHAN", "--grep", "done");
    expect(stdout).toContain("done:<chan bool, not read>");
  });

  it("shows a write that a loop repeats, also if nothing is recorded in between", async () => {
    const { json } = await runElection();
    const writes = await json("--field", "Any", "--servers", "1", "--grep", "probe.go:57");
    expect(writes.map(({ changes }) => changes.length)).toEqual([1, 0]);
  });

  it("shows what Kill writes as a write of its server", async () => {
    const { ask } = await run("--go raft TestPersist12C -a", faultyLab());
    const { stdout } = await ask("--field", "dead", "--servers", "1");
    expect(stdout).toMatch(/S1 g\d+ +SETS rf\.dead = 1/);
  });

  it.each(engines)("ends at a panic, before a deferred cleanup: %s", async (engine) => {
    const { json } = await run(`--go raft TestPanicsLate --engine ${engine}`, cwd);
    const states = await json("--state", "end", "--field", "commitIndex");
    expect(states.map(({ down, fields }) => [down, fields["Raft.commitIndex"]])).toEqual(
      Array(3).fill([false, 60]),
    );
    const all = await json();
    expect(all.at(-1)).toMatchObject({ topic: "FAIL", event: states[0].event });
    expect(all.filter(({ topic }) => topic === "KILL")).toEqual([]);
    // A question records only a part of the run.
    const { event } = all[Math.floor(0.8 * all.length)];
    const near = await json("--around", `${event}`, "--servers", "1");
    const isNear = (it: { event: number }) =>
      near[0].event <= it.event && it.event <= near.at(-1).event;
    expect(near).toEqual(
      all.filter((it) => isNear(it) && (it.server === "S1" || it.topic === "TEST")),
    );
    const entries = all.filter(({ changes }) => changes[0]?.field.startsWith("Raft.log.Entries["));
    expect(entries).toHaveLength(3 * 60);
    expect(await json("--field", "Entries")).toEqual(expect.arrayContaining(entries));
  });

  it("caches a slow run, and records it again if a variable is set", async () => {
    const { log, ask } = await run("--go raft TestInitialElection2A -a", cwd);
    const { stdout: expected } = await ask("--field", "role");
    const text = readFileSync(log, "utf8");
    writeFileSync(log, text.replace(/^real milliseconds: .*/m, "real milliseconds: 60000"));
    const home = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");
    const cache = join(home, "raft-stress", "timelines");
    const addsFile = async (env = {}) => {
      const before = existsSync(cache) ? readdirSync(cache) : [];
      expect((await execute(["logs", log, "--field", "role"], { cwd, env })).stdout).toBe(expected);
      return readdirSync(cache).some((name) => !before.includes(name));
    };
    expect(await addsFile()).toBe(true);
    // Other tests may add files meanwhile, so only the answer is checked here.
    await addsFile();
    expect(await addsFile({ CHATTY: "1" })).toBe(true);
  });

  it("follows an operation through a service with several groups", async () => {
    const { json } = await run("--go kv TestTwoGroups -a", faultyLab());
    const calls = await json("--topics", "CALL");
    const [, value] = /, ("[^"]+")/.exec(
      calls.find(({ text }) => /^(Put|Append)/.test(text)).text,
    )!;
    const found = (await json("--grep", value!)).map(({ topic }) => topic);
    expect(found).toEqual(
      expect.arrayContaining(["CALL", "SEND", "RECV", "PROP", "APPL", "SETS", "RETN"]),
    );
    const [{ outcome, steps }] = await json("--operation", value!);
    expect(outcome).toBe("done");
    const effect = /^S\d of group \d+ applied it as entry \d+, and set kv.data/;
    expect(steps.filter(({ text }: { text: string }) => effect.test(text)).length).toBe(1);
    const states = await json("--state", "end");
    expect(states.filter(({ down }) => down)).toEqual([]);
    expect(new Set(states.map(({ server }) => server.split("/")[0])).size).toBe(2);
  });
});

it("the cache is bounded, and a failed write leaves no file", () => {
  const directory = newDirectory();
  vi.stubEnv("XDG_CACHE_HOME", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  const timeline = { entries: [], stacks: [], hasGroups: false };
  writeCached("key", timeline);
  expect(readCached("key")).toEqual(timeline);
  // A directory in place of the file makes the last step of a write fail.
  const cache = join(directory, "raft-stress", "timelines");
  const [name] = readdirSync(cache);
  const bytes = statSync(join(cache, name!)).size;
  rmSync(join(cache, name!));
  mkdirSync(join(cache, name!));
  expect(() => writeCached("key", timeline)).toThrow();
  expect(readdirSync(cache)).toEqual([name]);
  rmSync(cache, { recursive: true });
  for (let key = 0; key < 10; key++) writeCached(key, timeline, 2.5 * bytes);
  expect(readdirSync(cache)).toHaveLength(2);
});
