// Go labs that are written in another way than examples/go-lab. No style may hide a fault, cause an
// accusation, or leave out a check without a word.
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, start } from "../../support/command.ts";

const example = fileURLToPath(new URL("../../../../../examples/go-lab", import.meta.url));

type Change = readonly [from: string | RegExp, to: string];

/** The variable BUG selects a fault, so that one compilation serves for several. */
const faults: readonly Change[] = [
  ["|| rf.votedFor != none &&", '|| bug != "two-votes" && rf.votedFor != none &&'],
  [/(?<=rf.votedFor = args.CandidateId\s+)rf.persist\(\)/g, 'if bug != "unsaved-vote" { $& }'],
  [/command := rf.log.*/g, '$&; if bug == "own-command" { command = rf.me }'],
];

const added = `package raft

import ("os"; "testing")

func TestStateAfterKill(t *testing.T) {
	c := makeCluster(t, 3, true, false)
	rf := c.server(c.checkOneLeader())
	rf.Kill()
	rf.GetState()
}

func init() { bug = os.Getenv("BUG") }
`;

/** Returns a function that runs the command on the example with changes in its package raft. */
function labWith(style: readonly Change[]) {
  let cwd: string | undefined;
  return async (bug: string, ...args: readonly string[]) => {
    cwd ??= writeLab([...faults, ...style, ["type role int", "$&; var bug string"]]);
    const all = ["--go", "raft", ...args, "--seed", "1"];
    const { stdout, stderr, exitCode } = await start(all, {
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
    const { text } = await restyled("unsaved-vote", "TestManyElections2A", "-n", "20", "-x");
    expect(text).toMatch(/Write-Ahead Rule is violated .* note: the test itself passes in this /);
  });

  it("is checked however its service receives, and says that the test fails, too", async () => {
    const { text } = await restyled("own-command", "TestBasicAgree2B", "-n", "1");
    expect(text).toContain("State Machine Safety is violated");
    expect(text).toMatch(/note: the test itself also fails in this run: .*commit index=1 /);
  });

  it("is checked for its votes if it is unknown whether AppendEntries is accepted", async () => {
    const withCodes = labWith([
      ["Success bool", "Code int"],
      ["reply.Success = true", "reply.Code = 1"],
      ["if reply.Success {", "if reply.Code == 1 {"],
    ]);
    const { text } = await withCodes("unsaved-vote", "TestManyElections2A", "-n", "20", "-x");
    expect(text).toContain("AppendEntries has no bool Success; not checked: Commit Rule, Durable");
    expect(text).toMatch(
      /the vote\. - S\d has not saved since it set rf\.votedFor - after a crash/,
    );
    expect(text).toMatch(/rf\.votedFor - after a crash it could vote again in that term #/);
  });

  it("names the invariants that need a field with another name", async () => {
    const withEpochs = labWith([
      [/(?<=type Entry struct \{\s+)Term/g, "Epoch"],
      [/(?<=(?:Entries\[[^\]]+\]|entry)\.)Term/g, "Epoch"],
      [/(?<=\{)Term(?=: term\})/g, "Epoch"],
    ]);
    const { text, exitCode } = await withEpochs("", "TestBasicAgree2B", "-n", "1");
    expect(text).toContain("have no field Term; not checked: Log Matching, Log Terms, Commit Rule");
    expect(text).toContain("If your lab only uses a different name, pass --go-names Term=NAME");
    expect(exitCode).toBe(0);
    const named = await withEpochs(
      "",
      "TestBasicAgree2B",
      "-n",
      "1",
      "--go-names",
      "Term=Epoch",
      "--stats",
    );
    expect(named.text).not.toContain("not checked:");
    expect(named.text).toMatch(/Log Matching\D+[1-9]/);
  });
});
