// Tests examples/existing and variants of it: one-way messages, files and the adapter together.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { coverageKeys, invariantOf } from "@raft-stress/results";
import { expect, it } from "vitest";
import { newDirectory } from "../../../system/test/support/project.ts";
import { bundle } from "../../testing/raft-thread.mjs";
import { execute } from "../support/in-process.ts";
import { fileOf, jobsOf, runAll } from "../support/rafts.ts";

type Edit = readonly [file: string, find: string, replacement: string];

function variant(edits: readonly Edit[]): string {
  const directory = newDirectory();
  cpSync(fileOf("examples/existing"), directory, { recursive: true });
  for (const [file, find, replacement] of edits) {
    const text = readFileSync(join(directory, file), "utf8");
    expect(text).toContain(find);
    writeFileSync(join(directory, file), text.replace(find, replacement));
  }
  return join(directory, "raft.ts");
}

async function run(edits: readonly Edit[], ...tests: string[]) {
  return runAll(
    await bundle(variant(edits)),
    tests.flatMap((test) => jobsOf(test, [1])),
  );
}

const sending = (code: string): Edit => [
  "raft.ts",
  "send: adapter.send",
  `send: (to, m) => ${code}`,
];
const hook = (code: string): Edit => ["raft.ts", "isCommand:", `${code}, isCommand:`];
const binary: Edit[] = [
  sending('adapter.send(to, require("v8").serialize(m))'),
  ["raft.ts", "receive(from, message)", 'receive(from, require("v8").deserialize(message))'],
];
const translation = hook(`toRaftMessage(bytes) {
  const m = require("v8").deserialize(bytes);
  const type = { vote_request: "RequestVote", vote_response: "RequestVoteReply",
    append_request: "AppendEntries", append_response: "AppendEntriesReply" }[m.type];
  return { ...m, type, voteGranted: m.granted, success: m.ok,
    prevLogIndex: m.prevIndex, prevLogTerm: m.prevTerm };
}`);
const atStart = (code: string): Edit => ["raft.ts", "return adapter.raft(", `${code}; $&`];
const ping = atStart('for (const to of adapter.peers) adapter.send(to, { type: "ping" })');
const transports: Record<string, Edit[]> = {
  "send()": [],
  "binary messages with toRaftMessage()": [...binary, translation],
  "request() with a method for each type": [
    sending("env.peers[to[1]].request(m.type, { ...m, from: adapter.id }, () => {})"),
    [
      "raft.ts",
      "return adapter.raft({",
      `const handlers = new Proxy({}, { get: () => (m) => node.receive(m.from, m) });
     return ((hooks) => ({ ...adapter.raft(hooks), handlers, toRaftMessage: undefined }))({`,
    ],
  ],
};
const saveVote = "await store.saveVote(store.term, candidate)";
const unawaitedVote: Edit = ["node.ts", saveVote, saveVote.replace("await", "void")];
const neverBacksUp: Edit = [
  "node.ts",
  "progress.sent = Math.max(progress.match, matchIndex);",
  "return;",
];

it("the guide shows the example's adapter", () => {
  const adapter = readFileSync(fileOf("examples/existing/raft.ts"), "utf8");
  expect(readFileSync(fileOf("docs/guides/typescript-raft.md"), "utf8")).toContain(
    adapter.slice(adapter.indexOf("export")),
  );
});

it("the example passes with crashes and snapshots, and its runs repeat", async () => {
  const jobs = ["TestSnapshotInit2D", "TestSnapshotCrashes2X"].flatMap((test) => jobsOf(test, [1]));
  const results = await runAll(await bundle(variant([])), jobs, { checkDeterminism: true });
  expect(results.map(({ failure }) => failure)).toEqual([undefined, undefined]);
});

it.each(Object.entries(transports))("counts, checks and explains %s", async (_, edits) => {
  const [correct] = await run(edits, "TestCount2B");
  expect(correct!.failure).toBeUndefined();
  expect(correct!.coverage![coverageKeys.indexOf("unreadableMessages")]).toBe(0);
  const [unsafe] = await run([...edits, unawaitedVote], "TestInitialElection2A");
  expect(invariantOf(unsafe!.failure)?.property).toBe("Write-Ahead Rule");
  const [stuck] = await run([...edits, neverBacksUp], "TestRejoin2B");
  expect(stuck!.failure?.findings.explanation?.sentence).toMatch(
    /^S\d rejects AppendEntries from S\d/,
  );
});

it("explains an election, although the replies to a leader fit several requests", async () => {
  const reply = 'this.#send(leader, { type: "append_response", ok, matchIndex });';
  const ignoresHeartbeats: Edit = ["node.ts", reply, `if (!ok || entries.length > 0) ${reply}`];
  const needsLongerLog: Edit = [
    "node.ts",
    "const isUpToDate = ",
    "const isUpToDate = request.lastLogIndex < store.lastIndex ? false : ",
  ];
  const [stuck] = await run([ignoresHeartbeats, needsLongerLog], "TestRejoin2B");
  expect(stuck!.failure?.findings.explanation?.sentence).toMatch(
    /refused S\d's RequestVote of term \d+, although it had neither granted nor requested/,
  );
});

it("translates and answers the calls that servers make while they start or restart", async () => {
  const edits: Edit[] = [
    // A lost call is an unhandled rejection, which fails the run.
    atStart('for (const to of adapter.peers) void adapter.call(to, "ping")'),
    ["raft.ts", "node.receive(", 'message === "ping" ? "pong" : $&'],
    hook('toRaftMessage: (m) => m === "ping" ? { type: "Other" } : undefined'),
  ];
  for (const result of await run(edits, "TestPersist12C", "TestSnapshotInit2D")) {
    expect(result.failure?.reason).toBeUndefined();
    expect(result.coverage![coverageKeys.indexOf("unreadableMessages")]).toBe(0);
  }
});

it("claims nothing about unreadable messages", async () => {
  const [count, stuck] = await run([...binary, neverBacksUp], "TestCount2B", "TestRejoin2B");
  expect(count!.failure).toBeUndefined();
  expect(stuck!.failure?.findings.explanation?.sentence).toContain("could not be read");
});

it("does not take a line in a log file for a persisted vote", async () => {
  const logged = 'store.votedFor = candidate; require("fs").appendFileSync("debug.log", "voted")';
  const [result] = await run([["node.ts", saveVote, logged]], "TestInitialElection2A");
  expect(result!.failure?.reason).toMatch(/^Write-Ahead Rule: .* with no vote/);
});

it("finds a leader that commits only when a reply arrives", async () => {
  const edit: Edit = ["node.ts", "\n    this.#commitReplicated();", ""];
  const [three, one] = await run([edit], "TestBasicAgree2B", "TestSingleServer2P");
  expect(three!.failure).toBeUndefined();
  expect(one!.failure?.reason).toContain("agreement");
});

it("passes a single server that elects itself while it starts", async () => {
  const edit: Edit = [
    "node.ts",
    "this.#resetTimer();",
    "$& this.#enqueue(() => this.#campaign());",
  ];
  const [result] = await run([edit], "TestSingleServer2P");
  expect(result!.failure?.reason).toBeUndefined();
});

it.each([0, 1])(
  "passes messages that count from 0, after bootstrap entries of term %i",
  async (term) => {
    const bootstrap = `{ await store.saveVote(${term}, null);
    await store.rewriteLog(store.snapshot, [{ term: ${term} }, { term: ${term} }]); }`;
    const shifted = (message: string, by: number) =>
      `Object.fromEntries(Object.entries(${message}).map(
      ([name, value]) => [name, /Index|Commit/.test(name) ? value + ${by} : value]))`;
    const edits: Edit[] = [
      ["store.ts", "await store.rewriteLog(store.snapshot, []);", bootstrap],
      sending(`adapter.send(to, ${shifted("m", -1)})`),
      ["raft.ts", "receive(from, message)", `receive(from, ${shifted("message", 1)})`],
    ];
    const [correct] = await run(edits, "TestRejoin2B");
    expect(correct!.failure?.reason).toBeUndefined();
    const votesForAnyLog: Edit = ["node.ts", "const isUpToDate = ", "$& true ? true : "];
    const [unsafe] = await run([...edits, votesForAnyLog], "TestRejoin2B");
    expect(unsafe!.failure?.reason).toContain("whose log is less up-to-date");
  },
);

it("finds a file that is rewritten in place", async () => {
  const inPlace: Edit = ["store.ts", "await writeFile(", "return writeFile(file, text); ("];
  const [result] = await run([inPlace], "TestCrashesAtSaves2X");
  expect(result!.failure?.findings.explanation?.facts.join()).toContain(
    "emptied data/vote.json (its last write before its crash)",
  );
});

it.each<[string, ...Edit[]]>([
  ["lastLogIndex must be an integer", hook('toRaftMessage: () => ({ type: "PreVote", term: 1 })')],
  [
    "counts log indexes from 1 in toRaftMessage(), but from 0",
    sending("adapter.send(to, { ...m, ...(m.type === 'vote_request' && { lastLogIndex: -1 }) })"),
    ["node.ts", "request.lastLogIndex >=", "request.lastLogIndex + 1 >="],
    hook(`toRaftMessage: (m) => m.type !== "append_request" ? undefined :
      { ...m, type: "AppendEntries", prevLogIndex: m.prevIndex, prevLogTerm: m.prevTerm }`),
  ],
  ['role must be "follower"', ["raft.ts", "role: node.role", "role: 0"]],
  ["cannot send to 'x': the ids are S0, S1, S2", sending('adapter.send("x", m)')],
  [
    "Apply Order",
    [
      "raft.ts",
      "apply: adapter.apply",
      "apply: (i, c) => [adapter.apply(i, c), adapter.apply(i, c)]",
    ],
  ],
])("reports the mistake: %s", async (text, ...edits) => {
  const [result] = await run(edits, "TestBasicAgree2B");
  expect(result!.failure?.reason).toContain(text);
});

it("a pass says what was off", async () => {
  const file = variant([...binary, ["raft.ts", "compact: () => node.compact(),", ""]]);
  const { exitCode, stdout, stderr } = await execute([
    "--raft",
    file,
    "TestBasicAgree2B",
    "2D",
    "-n",
    "1",
  ]);
  expect(exitCode).toBe(0);
  expect(stderr).toContain("skipped, because the Raft has no snapshots");
  expect(stdout).toMatch(/Invariants that were off: .*Election Quorum.*Write-Ahead Rule/);
  expect(stdout).toMatch(/\d+ messages could not be read/);
  expect(stdout).toContain("a missing fsync is not detected");
});

it("--strict counts unreadable messages, and the summary names their field", async () => {
  const prevTerm = "prevTerm: store.termAt(progress.sent)";
  const file = variant([["node.ts", `${prevTerm}!`, `${prevTerm} || null`], ping]);
  const args = ["--raft", file, "TestBasicAgree2B", "-n", "1", "--strict"];
  const { exitCode, stdout } = await execute(args);
  expect(stdout).toMatch(/prevTerm:null.*whose\s+prevLogTerm must be an integer/s);
  expect(stdout).toMatch(/integer:\s+make\s+your\s+Raft\s+send/);
  expect(stdout).toMatch(/ping"?}: translate it/);
  expect(stdout).not.toContain("give replies a matchIndex");
  expect(exitCode).toBe(5);
  expect((await execute([...args, "--skip-invariants", "all"])).exitCode).toBe(0);
});

it("the example passes without a qualification", async () => {
  const args = ["--raft", variant([]), "TestPersist12C", "TestSnapshotBasic2D", "-n", "1"];
  const { stdout, stderr } = await execute([...args, "--json", "-"]);
  expect(JSON.parse(stdout.split("\n").at(-1)!)).toMatchObject({ passed: 2, qualifications: [] });
  expect(stderr).toContain("the Raft stores its own snapshots");
});

it("an adapter can load the copy of a package that require() gives", async () => {
  const file = variant([hook('copy: require("dual").mustBeRequired()')]);
  const dual = join(file, "../node_modules/dual");
  mkdirSync(dual, { recursive: true });
  const exports = { require: "./a.cjs", import: "./b.mjs" };
  writeFileSync(join(dual, "package.json"), JSON.stringify({ exports }));
  writeFileSync(join(dual, "a.cjs"), "exports.mustBeRequired = () => {};");
  writeFileSync(join(dual, "b.mjs"), "export {};");
  const [result] = await runAll(await bundle(file), jobsOf("TestInitialElection2A", [1]));
  expect(result!.failure?.reason).toBeUndefined();
});
