// Go labs that are written in another way than examples/go-lab. No style may hide a fault, cause an
// accusation, or leave out a check without a word.
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

const example = fileURLToPath(new URL("../../../../../examples/go-lab", import.meta.url));

type Change = readonly [from: string | RegExp, to: string];

/** The variable BUG selects a fault, so that one compilation serves for several. */
const faults: readonly Change[] = [
  ["|| rf.votedFor != none &&", '|| bug != "two-votes" && rf.votedFor != none &&'],
  [/(?<=rf.votedFor = args.CandidateId\s+)rf.persist\(\)/g, 'if bug != "unsaved-vote" { $& }'],
  [/command := rf.log.*/g, '$&; if bug == "own-command" { command = rf.me }'],
  [/majority := match.*/g, '$&; if bug == "own-majority" { majority = rf.log.last() }'],
  [/^func \(rf \*Raft\) Start\(.*/gm, '$&\nif bug == "exits" { giveUp() }'],
];

const added = `package raft

import ("os"; "strings"; "testing")

func TestStateAfterKill(t *testing.T) {
	c := makeCluster(t, 3, true, false)
	rf := c.server(c.checkOneLeader())
	rf.Kill()
	rf.GetState()
}

func giveUp() { println("lock taken twice"); os.Exit(2) }

func init() {
	bug = os.Getenv("BUG")
	name, mark, isOnce := strings.Cut(bug, " once ")
	if isOnce && os.Args[1] != "-test.list" && os.Mkdir(mark, 0o700) == nil { bug = name }
	if bug == "exits-in-trial" && os.Getenv("RAFT_STRESS_SEED") == "0000000000000001" {
		bug = "exits"
	}
}
`;

/** Returns a function that runs the command on the example with changes in its package raft. */
function labWith(style: readonly Change[]) {
  let cwd: string | undefined;
  return async (bug: string, ...args: readonly string[]) => {
    cwd ??= writeLab([...faults, ...style, ["type role int", "$&; var bug string"]]);
    const all = ["--go", "raft", "--seed", "1", ...args];
    const { stdout, stderr, exitCode } = await execute(all, {
      cwd,
      env: { BUG: bug },
    });
    return { exitCode, text: `${stderr}\n${stdout}`.replaceAll(/\s+/g, " ") };
  };
}

function writeLab(changes: readonly Change[]): string {
  const lab = newDirectory();
  cpSync(example, lab, { recursive: true });
  const paths = readdirSync(join(lab, "raft")).map((name) => join(lab, "raft", name));
  let texts = paths.map((path) => readFileSync(path, "utf8"));
  for (const [from, to] of changes) {
    const changed = texts.map((text) => text.replaceAll(from, to));
    if (changed.join() === texts.join()) throw new Error(`the example has no ${from}`);
    texts = changed;
  }
  for (const [i, path] of paths.entries()) writeFileSync(path, texts[i]!);
  writeFileSync(join(lab, "raft/added_test.go"), added);
  return lab;
}

describe.skipIf(!has("go"))("a Go lab in another style", () => {
  const parameters = "ends []*labrpc.ClientEnd,\nid int,\ndisk *Persister,\nout chan ApplyMsg,\n";
  const restyled = labWith([
    [/(?<!func )\bMake\(/g, "StartNode("],
    [
      "func Make(",
      `func StartNode(\n${parameters}) *Raft { return build(ends, id, disk, out) }\n$&`,
    ],
    ["func Make(", "func build("],
    [/\bRaft\b/g, "Node"],
    [/\bpeers\b/g, "others"],
    [
      "GetState() (int, bool) {",
      "GetState() (term int, ok bool) { if rf.killed() { return -1, ok }",
    ],
    [/(?<=rf.resetDeadline\(\)\s+reply.Term = )rf.currentTerm/g, "0"],
    [
      "for message := range applyCh {",
      "for { var message ApplyMsg; if i == 0 { message = <-applyCh } else { " +
        "select { case message = <-applyCh: case <-make(chan int): } }",
    ],
  ]);

  it("passes without a term in its replies, and with any state after Kill", async () => {
    const tests = ["TestPersist12C", "TestStateAfterKill"];
    const { text, exitCode } = await restyled("", ...tests, "-n", "2", "--stats");
    expect(text).toMatch(/15 invariants checked(?!,)/);
    expect(text).toMatch(/Not checked in Go: .*Entry Origin, .*Start Contract/);
    expect(text).not.toMatch(/not checked:|Not exercised/);
    expect(exitCode).toBe(0);
  });

  it("is checked whatever its constructor is called and however it is formatted", async () => {
    const { text } = await restyled("two-votes", "TestManyElections2A", "-n", "4");
    expect(text).toContain("One Vote per Term is violated");
  });

  it("says that the test itself does not see a vote that is not saved", async () => {
    const options = ["-n", "20", "--explain-budget", "1h"];
    const { text } = await restyled("unsaved-vote", "TestManyElections2A", ...options);
    expect(text).toMatch(
      /Write-Ahead Rule is violated: an unsaved .* note: the test itself passes in this /,
    );
    expect(text).toMatch(/go test passes (\d+ such runs|such a run)\]/);
    expect(text).toContain("chance that go test passes this test: 83 to 100% (95% interval)");
  });

  it("is checked however its service receives, and says that the test fails, too", async () => {
    const { text } = await restyled("own-command", "TestBasicAgree2B", "-n", "1");
    expect(text).toContain("State Machine Safety is violated");
    expect(text).toMatch(/note: the test itself also fails in this run: .*commit index=1 /);
  });

  it("is named by the line that exits, in every test", async () => {
    const { text } = await restyled("exits", "TestBasicAgree2B", "TestFailAgree2B", "-n", "1");
    expect(text).toMatch(
      /os.Exit was called in raft.giveUp \S+ \[2 runs; [^\]]+] lock taken twice .*raft.go:/,
    );
  });

  const renamed = labWith([
    ["rf.log.last(), rf.log.lastTerm()}", "Position{rf.log.last(), rf.log.lastTerm()}}"],
    [/LastLogIndex +int\s+LastLogTerm +int/g, "Tail Position"],
    ["args.LastLogIndex", "args.Tail.At"],
    ["args.LastLogTerm", "args.Tail.Era"],
    [/(?<=type RequestVote\w+ struct \{\s+)Term +int/g, "Envelope"],
    ["RequestVoteArgs{rf.currentTerm,", "RequestVoteArgs{Envelope{rf.currentTerm},"],
    ["PrevLogIndex", "Anchor"],
    ["PrevLogTerm", "Seal"],
    ["LeaderCommit", "Safe"],
    [/(?<=Seal +int\s+)Entries +\[]Entry/g, "*Batch"],
    [/Entries: +(.*),$/gm, "Batch: &Batch{0, $1},"],
    ["Success bool", "Status status"],
    ["reply.Success = true", "reply.Status = accepted"],
    ["if reply.Success {", "if reply.Status == accepted {"],
    [/(?<=type Entry struct \{\s+)Term/g, "Epoch"],
    [/(?<=(?:Entries\[[^\]]+\]|entry)\.)Term/g, "Epoch"],
    [/(?<=\{)Term(?=: term\})/g, "Epoch"],
    [/\bInstallSnapshot\b/g, "TakeImage"],
    ["LastIncluded", "Image"],
    [
      "type role int",
      `$&; type Envelope struct{ Term int }; type Position struct{ At, Era int }
      type Batch struct{ Id int; Entries []Entry }
      type status int; const ( refused status = iota; accepted )`,
    ],
  ]);

  it("gets every invariant with its own names, nested fields and a status", async () => {
    const tests = ["TestPersist12C", "TestSnapshotInstall2D"];
    const { text, exitCode } = await renamed("", ...tests, "-n", "1", "--strict");
    expect(text.match(/inferred from your code[^:]*: \S+/g)).toEqual([
      "inferred from your code, and confirmed on its messages: PrevLogIndex=Anchor," +
        "PrevLogTerm=Seal,LeaderCommit=Safe,Term=Batch.Entries.Epoch,Success=Status:accepted," +
        "LastLogIndex=Tail.At,LastLogTerm=Tail.Era,InstallSnapshot=TakeImage," +
        "LastIncludedIndex=ImageIndex,LastIncludedTerm=ImageTerm",
    ]);
    expect(text).toMatch(/15 invariants checked(?!,)/);
    expect(exitCode).toBe(0);
  });

  it("fails for a run that confirms those fields, if its test is selected", async () => {
    const runOnce = (test: string) => renamed("exits-in-trial", test, "-n", "1", "--seed", "2");
    expect((await runOnce("TestBasicAgree2B")).text).toMatch(/trial run.*1 passed, 1 failed/);
    expect((await runOnce("TestInitialElection2A")).exitCode).toBe(0);
  });

  it("counts a violation that the rerun for its stack does not repeat", async () => {
    const bug = `own-command once ${join(newDirectory(), "mark")}`;
    const { text, exitCode } = await restyled(bug, "TestBasicAgree2B", "-n", "1");
    expect(text).toContain("is violated");
    expect(exitCode).toBe(1);
  });

  it("is found at fault through those fields", async () => {
    const votes = await renamed("two-votes", "TestManyElections2A", "-n", "4");
    expect(votes.text).toContain("One Vote per Term is violated");
    const commits = await renamed("own-majority", "TestFailNoAgree2B", "-n", "1");
    expect(commits.text).toContain("Commit Before Apply is violated");
  });

  // The name Committed suggests LeaderCommit, but the field is the end of the leader's log.
  const misleading = labWith([
    ["Success bool", "Code int"],
    ["reply.Success = true", "reply.Code = 1 + 0*rf.me"],
    ["if reply.Success {", "if reply.Code == 1 {"],
    [/LeaderCommit +int/g, "Safe, Committed int"],
    [/LeaderCommit: +rf.commitIndex/g, "Safe: rf.safe(), Committed: rf.end()"],
    ["args.LeaderCommit", "args.Safe"],
    [
      "type role int",
      `$&; func (rf *Raft) safe() int { return rf.commitIndex }
      func (rf *Raft) end() int { return rf.log.last() }`,
    ],
  ]);

  it("gets no false alarm from a wrong inference, and takes --go-names instead", async () => {
    const { text, exitCode } = await misleading("", "TestPersist12C", "-n", "1");
    expect(text).toMatch(
      /Committed did not fit.* --go-names LeaderCommit=Committed,Success=Code:1 /,
    );
    expect(exitCode).toBe(0);
    const names = ["--go-names", "LeaderCommit=Safe,Success=Code:1"];
    const named = await misleading("", "TestPersist12C", "-n", "1", ...names);
    expect(named.text).toMatch(/15 invariants checked.* 1 passed/);
  });

  it("is checked for its votes if it is unknown whether AppendEntries is accepted", async () => {
    const { text } = await misleading("unsaved-vote", "TestManyElections2A", "-n", "20", "-x");
    expect(text).toMatch(/persisted the vote\. S\d has not saved since it set rf\.votedFor #/);
  });
});
