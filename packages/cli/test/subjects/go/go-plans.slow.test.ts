// Part X for Go labs.
import { appendFileSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { sample } from "../../../../../scripts/test-parameters.mjs";
import { copyToEdit } from "../../../../go/test/support/go-directories.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import { change, labWithPlanFaults, planFaults } from "../../support/plan-faults.ts";

const example = fileURLToPath(new URL("../../../../../examples/go-lab", import.meta.url));
const run = (args: readonly string[], env = {}, cwd = newDirectory()) =>
  execute([...args, "-p", "1"], { env, cwd });

/** Returns the folder of the package raft in a changed copy of the example. */
function exampleWith(changes: readonly (readonly [file: string, from: string, to: string])[]) {
  const folder = copyToEdit(example);
  for (const [file, from, to] of changes) change(join(folder, file), from, to);
  return join(folder, "raft");
}

describe.runIf(has("go"))("a lab with one-line faults", () => {
  let lab = "";
  beforeAll(() => {
    lab = labWithPlanFaults();
  });

  it("passes all of part X without them, under the name of either year", async () => {
    const { stdout, stderr, exitCode } = await run(["--go", lab, "3X", "-n", "2", "--json", "-"]);
    expect(runLines(stdout).map(({ outcome }) => outcome)).toEqual(Array(48).fill("pass"));
    expect(stderr).toMatch(/combined\s+simulated\s+failure\s+rate\s+below\s+6.1%/);
    expect(exitCode).toBe(0);
  });

  const search = (test: string) => ["--go", lab, `Test${test}2X`, "-n", "200", "-x"];
  const opened = openedPackage(labWithPlanFaults);

  it.each(planFaults)("$name is found", async ({ name, test, cause }) => {
    const { text } = await opened.search(name, { test: `Test${test}2X` }, 200);
    expect(text).toMatch(cause);
  });

  it.each(sample(planFaults, 1))("$name is shrunk", async ({ name, test, cause }) => {
    const args = [...search(test), "--explain-budget", "1h", "--stats"];
    const { stdout } = await run(args, { BUG: name });
    expect(stdout).toMatch(cause);
    expect(stdout).toMatch(/plan: +0\.000 s {2}start \d servers/);
    const plan = /--plan '([^']*)'/.exec(stdout)![1]!;
    expect(plan.split(" ").length).toBeLessThanOrEqual(12);
  });

  it("replays a small plan, which passes after the fix", async () => {
    const cwd = newDirectory();
    const plan = "servers:4 split:01 wait:900";
    const args = ["--go", lab, "TestEqualHalves2X", "--plan", plan, "-n", "2", "-o", "logs"];
    const env = { BUG: "half-is-a-majority" };
    const { stdout } = await run(args, env, cwd);
    expect(stdout).toContain("partition the network: S0 and S1 | the others");
    expect(stdout).toContain("the course's tests never have an even number of servers");
    const log = join("logs", "TestEqualHalves2X_0.log");
    expect(readFileSync(join(cwd, log), "utf8")).toContain(plan);
    const replayed = await execute(["replay", log], { env, cwd });
    expect(replayed.stdout + replayed.stderr).toContain("The same run as in the log");
    expect((await opened.run("", { test: "TestEqualHalves2X", plan })).outcome).toBe("pass");
  });

  it("stops the goroutines of a crashed Raft that ignores Kill", async () => {
    const eventsAfter = async (restarts: number) => {
      const plan = `servers:3 ${"restart:all ".repeat(restarts)}wait:10000`;
      const { result } = await opened.run("no-kill", { test: "TestClusterCrashes2X", plan });
      return result.events!;
    };
    expect(await eventsAfter(10)).toBeLessThan(1.3 * (await eventsAfter(0)));
  });

  it("runs part X only if it is named, and suggests it", async () => {
    const own = await run(["--go", lab, "2A", "-n", "2"]);
    expect(own.stdout).toMatch(/faults that the lab's tests never inject.*--go \S+ 2X/s);
    const listed = await execute(["list", "--go", lab]);
    expect(listed.stdout).not.toContain("2X");
    expect(listed.stderr).toMatch(/TestPartitions2X +TestPartitions3X +2X +3, 5, 7 servers/);
    expect((await execute(["list", "--go", lab, "Snapshot"])).stdout).not.toContain("2X");
  });

  it.each([
    [["TestEconomy2X", "--plan", "servers:3 crash:5"], "--plan: in step 2, 'crash:5'"],
    [["2A", "--plan", "servers:3"], "--plan needs a part X test"],
  ])("refuses %j", async (args, message) => {
    const { stderr, exitCode } = await run(["--go", lab, ...args]);
    expect(stderr).toContain(message);
    expect(exitCode).toBe(2);
  });
});

describe.runIf(has("go"))("other labs", () => {
  it("get no false alarm for what their own tester accepts, also as WebAssembly", async () => {
    const lab = exampleWith([
      // As in the course, the reply goes to a channel in the request.
      ["labrpc/labrpc.go", "args   []byte\n", "args   []byte\n\treplies chan []byte\n"],
      [
        "labrpc/labrpc.go",
        "answer, ok = e.network.deliver(reqMsg{",
        "replies := make(chan []byte)\n\t\tgo e.network.process(reqMsg{replies: replies, ",
      ],
      [
        "labrpc/labrpc.go",
        "encoded.Bytes()})\n",
        "$&\t\tanswer = <-replies\n\t\tok = answer != nil\n",
      ],
      [
        "labrpc/labrpc.go",
        "// deliver sends",
        "func (n *Network) process(r reqMsg) { reply, _ := n.deliver(r); r.replies <- reply }\n$&",
      ],
      // As in 2021, the tester accepts old commands, and asks before it installs a snapshot.
      ["raft/service_test.go", "index != c.top[i]+1", "index > c.top[i]+1"],
      [
        "raft/service_test.go",
        "range applyCh {\n",
        "$&\t\trf.CondInstallSnapshot(message.SnapshotIndex, message.IsReal)\n",
      ],
      ["raft/raft.go", "SnapshotIndex int\n", "$&\tIsReal bool\n"],
      ["raft/replication.go", "SnapshotValid: true,", "$& IsReal: true,"],
      [
        "raft/raft.go",
        "rf.unlocked(func() { rf.applyOut <- message })\n\t\t} else {",
        "rf.unlocked(func() { rf.applyOut <- message; rf.applyOut <- message; " +
          "rf.applyOut <- ApplyMsg{SnapshotValid: true, SnapshotIndex: index} })\n\t\t} else {",
      ],
    ]);
    appendFileSync(
      join(lab, "raft.go"),
      "\nfunc (rf *Raft) CondInstallSnapshot(index int, isReal bool) bool { return isReal }\n",
    );
    // As in 2026, the lab's own tests start programs.
    const starts = 'package raft\n\nimport "os/exec"\n\nvar _ = exec.Command\n';
    writeFileSync(join(lab, "start_test.go"), starts);
    const args = ["--go", lab, "TestSnapshot*2X", "-n", "1", "--engine", "wasm", "--json", "-"];
    const { stdout, stderr } = await run(args);
    expect(runLines(stdout).map(({ outcome }) => outcome)).toEqual(["pass", "pass", "pass"]);
    expect(stderr).toContain("virtual clock");
  });

  it("may have their own forms of snapshots, as before 2021", async () => {
    const file = "raft/replication.go";
    const lab = exampleWith([
      // To one follower, the snapshot travels in an AppendEntries, whose entries follow it.
      [file, "LeaderCommit int\n", "$&\tBase *InstallSnapshotArgs\n"],
      [
        file,
        "go rf.sendSnapshot(peer, args)",
        "if peer == 1 { $&; continue }; go rf.sendEntries(peer, AppendEntriesArgs{" +
          "args.Term, rf.me, 0, 0, rf.log.after(rf.log.Base), rf.commitIndex, &args})",
      ],
      [file, "if reply.Success {", "args.rebase(); $&"],
      [
        file,
        "reply *AppendEntriesReply) {",
        "$& if args.rebase(); args.Base != nil { " +
          "rf.InstallSnapshot(args.Base, &InstallSnapshotReply{}) }",
      ],
      // On applyCh, it is a command without a telling name.
      ["raft/raft.go", "SnapshotValid bool", "IsWhole bool; Data []byte"],
      [file, "SnapshotValid: true,", "IsWhole: true, CommandValid: true, CommandIndex: 1,"],
      [file, "Snapshot:      args.Data,", "Data: args.Data, Command: -1,"],
      ["raft/service_test.go", "message.SnapshotValid", "message.IsWhole"],
      ["raft/service_test.go", "message.Snapshot)", "message.Data)"],
    ]);
    appendFileSync(
      join(lab, "replication.go"),
      "func (a *AppendEntriesArgs) rebase() { if b := a.Base; b != nil { " +
        "a.PrevLogIndex, a.PrevLogTerm = b.LastIncludedIndex, b.LastIncludedTerm } }\n",
    );
    const { stdout, stderr } = await run(["--go", lab, "TestSnapshotInstall2D", "-n", "3"]);
    expect(stderr).toContain("AppendEntries can also install a snapshot");
    expect(stderr).toContain("not checked: each command whose ApplyMsg looks like a snapshot");
    expect(stdout).toContain("3 passed, 0 failed");
  });

  it("get the plans that they can pass if they are unfinished", async () => {
    const lab = exampleWith([
      ["raft/raft.go", "{ rf.persister.Save(rf.encoded(), rf.persister.ReadSnapshot()) }", "{}"],
      ["raft/raft.go", "rf.log.discard(index, rf.log.term(index))", ""],
      ["raft/raft.go", "rf.persister.Save(rf.encoded(), snapshot)", ""],
      ["raft/replication.go", "rf.persister.Save(rf.encoded(), args.Data)", ""],
    ]);
    const { stdout, stderr } = await run(["--go", lab, "2X", "-n", "1", "--json", "-"]);
    expect(stderr).toMatch(
      /part X has no crashes or snapshots, because this Raft persists nothing/,
    );
    expect(stderr).toMatch(/skipped: TestCrashesAtSaves2X, .*TestSnapshotRaces2X/);
    expect(runLines(stdout).map(({ outcome }) => outcome)).toEqual(Array(17).fill("pass"));
  });

  it("keep their own tests if part X does not compile for them", async () => {
    const lab = exampleWith([["raft/persister.go", "Copy()", "Copy(why string)"]]);
    const tester = join(lab, "cluster_test.go");
    writeFileSync(tester, readFileSync(tester, "utf8").replaceAll(".Copy()", '.Copy("")'));
    const args = ["--go", lab, "TestInitialElection2A", "2X", "-n", "1", "--json", "-"];
    const { stdout, stderr } = await run(args);
    expect(stderr).toMatch(/part X cannot test this Raft: .*not enough arguments/);
    expect(runLines(stdout)).toMatchObject([{ test: "TestInitialElection2A", outcome: "pass" }]);
  });

  it("are told that nothing is checked if their network has other names", async () => {
    const folder = newDirectory();
    cpSync(join(example, "go.mod"), join(folder, "go.mod"));
    const network = `package rpc

type Network struct{}
type ClientEnd struct{}

func (n *Network) MakeEnd() *ClientEnd { return nil }
func (e *ClientEnd) Call() bool { return false }
`;
    writeFileSync(join(folder, "rpc.go"), network);
    const test = 'package rpc\n\nimport "testing"\n\nfunc TestNothing(t *testing.T) {}\n';
    writeFileSync(join(folder, "rpc_test.go"), test);
    const { stderr, exitCode } = await run(["--go", folder, "-n", "1"]);
    expect(stderr).toContain("no invariant is checked: package rpc looks like labrpc");
    expect(exitCode).toBe(0);
  });
});
