// The state of the nodes in labs and plain Go tests, through the command.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parsePage } from "@raft-stress/report";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import {
  goSourcesIn,
  replaceIn,
  sharedFixture,
} from "../../../../go/test/support/go-directories.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const fixture = fileOf("packages/go/test/fixtures/node-state");

/** Returns the package of the example lab, with changes that BUG turns on. */
function lab(): string {
  const sources = goSourcesIn(fileOf("examples/go-lab"));
  sources.set("raft/bug.go", 'package raft; import "os"; var bug = os.Getenv("BUG")');
  const lateHeartbeat = 'if bug == "late-heartbeat" && rf.nextIndex != nil { rf.sendToAll() }';
  replaceIn(sources, "raft/raft.go", "rf.campaign()", `$&; ${lateHeartbeat}`);
  const vote = 'rf.votedFor = args.CandidateId; rf.persist(); reply.VoteGranted = bug == "grants"';
  const earlyVote = `if bug == "early-vote" || bug == "grants" { ${vote} }`;
  replaceIn(sources, "raft/election.go", "lastTerm :=", `${earlyVote}; $&`);
  return join(sharedFixture("state-faults", sources), "raft");
}

async function run(directory: string, ...more: string[]) {
  const cwd = newDirectory();
  const args = ["--go", directory, "-n", "1", "--seed", "1", "--json", "lines.json", ...more];
  const { stdout } = await execute(args, { cwd });
  const lines = readFileSync(join(cwd, "lines.json"), "utf8").trim().split("\n");
  return { cwd, text: stdout.replaceAll(/\s+/g, " "), summary: JSON.parse(lines.at(-1)!) };
}

describe.runIf(has("linux", "go"))("the state as evidence", () => {
  it.each(engines)("names the first violation of a plain test on %s", async (engine) => {
    const { text, summary } = await run(fixture, "TestAgreement", "--report", "--engine", engine);
    expect(text).toContain("The state first violates Election Restriction");
    expect(text).toMatch(/next: .* --code "?\d+@node\.go:44\b/);
    expect(summary.causes).toMatchObject([
      {
        cause: expect.stringContaining("the replicas disagree"),
        state: { property: "Election Restriction" },
      },
    ]);
  });

  it("does not say that a lab's candidate leads", async () => {
    const args = ["--go", lab(), "TestManyElections2A", "-n", "40", "--bail"];
    const { stdout } = await execute(args, { env: { BUG: "late-heartbeat" } });
    const text = stdout.replaceAll(/\s+/g, " ");
    expect(text).toMatch(/S\d sent AppendEntries in term \d+/);
    expect(text).toMatch(/The state shows that S\d was a candidate/);
    expect(text).not.toContain("leads term");
  });
});

describe.runIf(has("linux", "go"))("--check-state", () => {
  it("fails the runs with a violation, and says why others are not checked", async () => {
    const { cwd, text, summary } = await run(fixture, "--check-state", "-o", "out");
    const checked = (failed: number) => ({ failed, stateChecks: { checked: 1, partly: [] } });
    const unchecked = (why: string) => ({
      failed: 0,
      stateChecks: { checked: 0, unchecked: [{ why: expect.stringContaining(why), runs: 1 }] },
    });
    const cut = (why: string) => ({
      failed: 0,
      stateChecks: { checked: 1, partly: [{ why: expect.stringContaining(why), runs: 1 }] },
    });
    const byName = Object.fromEntries(summary.tests.map((it: { test: string }) => [it.test, it]));
    expect(byName).toMatchObject({
      TestRestart: checked(0),
      TestUnnoticed: checked(1),
      TestAgreement: checked(1),
      TestWithoutTime: unchecked("unit test"),
      TestByHand: cut("sets a node's state"),
      TestShrinking: cut("membership"),
      TestSecondCluster: cut("new cluster"),
      TestTwoGroups: unchecked("one Raft group"),
    });
    expect(text).toContain("State checked: 7 of 9 tests");
    expect(text).toContain(
      "in 1 run, without later events, because the membership may change: TestShrinking",
    );

    const { stdout } = await execute(["replay", "out/TestUnnoticed_1.log"], { cwd });
    expect(stdout).toContain("Election Restriction is violated");
    expect(stdout).toContain("S1 has restarted as the node that logs calls S3");
  });

  it("does not let an accepted violation hide the test's own failure", async () => {
    const { cwd } = await run(fixture, "TestAgreement", "--check-state", "-o", "out");
    await execute(["accept", "out", "--accepted", "known.json"], { cwd });
    const file = join(cwd, "known.json");
    const args = ["--go", fixture, "TestAgreement", "-n", "2", "--accepted", file];
    // The test's failure has the same identity without the option.
    const plain = await execute(args, { cwd });
    expect(plain.exitCode, plain.stdout).toBe(0);

    const known = JSON.parse(readFileSync(file, "utf8"));
    const failures = known.failures.filter((it: { cause: string }) => /violated/.test(it.cause));
    writeFileSync(file, JSON.stringify({ ...known, failures }));
    const { stdout, exitCode } = await execute([...args, "--check-state"], { cwd });
    expect(exitCode).toBe(1);
    expect(stdout).toContain("node_test.go:32: the replicas disagree [2 runs]");
    expect(stdout).not.toContain("recorded its vote");
  });

  it("explains both causes of a run, and does not doubt the simulation", async () => {
    const options = ["--check-state", "--report", "--explain-budget", "1h", "-o", "out"];
    const { cwd, text } = await run(fixture, "TestAgreement", "TestUnnoticed", ...options);
    expect(text).toContain("the test itself passes in this run");
    expect(text).not.toContain("The simulation may be at fault");
    expect(text).toMatch(/comes before 1 more failure: - node_test.go:32: the replicas disagree/);
    const page = parsePage(readFileSync(join(cwd, "out/report.html"), "utf8"));
    const files = page.causes.map((cause) => Object.keys(cause.run?.sources ?? {}));
    const node = expect.arrayContaining([expect.stringMatching(/node\.go$/)]);
    expect(files).toEqual([node, node]);
    const checks = page.causes[1]!.keyEvents.filter(({ text }) => text.includes("disagree"));
    expect(checks).toMatchObject([{ place: expect.stringMatching(/node_test\.go:32$/) }]);
  });

  it("counts a lab's vote only if the reply grants it", async () => {
    const args = ["--go", lab(), "TestRejoin2B", "TestFailAgree2B"];
    const options = ["--check-state", "-n", "4", "--seed", "1", "--bail"];
    const runWith = (BUG: string) => execute([...args, ...options], { env: { BUG } });
    expect((await runWith("early-vote")).stdout).toContain("8 passed");
    const { stdout } = await runWith("grants");
    expect(stdout).toMatch(/violates Election Restriction|Election Restriction is violated/);
    expect(stdout).not.toContain("only the field is observed");
  });

  it("checks a correct lab with restarts and snapshots", async () => {
    const { summary } = await run(lab(), "TestSnapshotAllCrash2D", "--check-state");
    expect(summary.tests).toMatchObject([{ failed: 0, stateChecks: { checked: 1, partly: [] } }]);
  });

  it.runIf(has("cc"))("neither hides nor causes a data race", async () => {
    const tests = ["TestRace", "TestTwoGroups"];
    const { summary } = await run(fixture, ...tests, "--check-state", "-r");
    expect(summary.failed).toBe(1);
    expect(summary.causes[0].cause).toMatch(/data race/i);
  });
});
