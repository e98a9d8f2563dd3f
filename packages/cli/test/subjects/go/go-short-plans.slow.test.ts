// Part X with short plans. go-plans.slow.test.ts searches and shrinks.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import { labWithPlanFaults } from "../../support/plan-faults.ts";
import { labWithOwnTests } from "../../support/plan-own-tests.ts";
import { verbsNotExecuted } from "../../support/plan-steps.ts";

/** A new verb needs a step here. */
const everyStep = [
  "servers:3 snapshots:5 elect:0 submit:3 submitLarge:1:2000 wait:200",
  "split:01 wait:100 isolate:1 cut:0:2 wait:100 heal",
  "holdRequests:0:1 holdReplies:2:0 wait:200 pass release",
  "lose:10 lateRequests:50 lateReplies:50 lateFailures:100 twice:20 wait:300 repeat:3 calm",
  "crash:F start:all restart:L elect:all",
  "restartBeforeSave:1:1 restartAfterSave:2:1 restartVoters:0 submit:2 wait:500 calm",
  "pause:1 wait:100 resume:1 slowService:all:5 slowDisk:all:2 submit:2 wait:200 calm",
  "agree:all catchUp stepDown heartbeats economy flood",
].join(" ");

describe.runIf(has("go"))("part X", () => {
  let lab = "";
  beforeAll(() => {
    lab = labWithPlanFaults();
  });
  const opened = openedPackage(labWithPlanFaults);
  const runPlan = (plan: string, fault = "", iteration = 0) =>
    opened.run(fault, { test: "TestRandomWeather2X", plan, iteration });
  const run = async (plan: string, BUG = "", ...more: string[]) => {
    const cwd = newDirectory();
    const args = ["--go", lab, "TestRandomWeather2X", "--plan", plan, "-n", "1", "--seed", "1"];
    const options = ["-p", "1", "-o", "logs", "--explain-budget", "1ms", ...more];
    const env = { BUG };
    const ended = await execute([...args, ...options], { env, cwd });
    const log = () => readFileSync(join(cwd, "logs", "TestRandomWeather2X_0.log"), "utf8");
    const next = () => execute(/next: +\S+ (.*)/.exec(ended.stdout)![1]!.split(" "), { env, cwd });
    return { ...ended, log, next };
  };

  it("fails with its steps, its winner and its note, and passes after the fix", async () => {
    const plan = "servers:3 snapshots:1 elect:all wait:200 restartBeforeSave:F:3 submit:1 wait:400";
    const { stdout, stderr, exitCode, log } = await run(plan, "saves-snapshot-in-two-steps");
    expect(stdout, stderr).toContain("a server applies commands out of order");
    expect(stdout).toMatch(/\d s {2}wait for a leader \(S\d\)/);
    expect(stdout).toMatch(/just before save 3 of a follower \(S\d\)/);
    expect(stdout).toMatch(/note: +at its last start, S\d had no snapshot in its Persister/);
    expect(log()).toMatch(/^=== PLAN 0\.000 s: step 3, elect:all$/m);
    expect(stdout).not.toContain("is violated");
    expect(exitCode).toBe(1);
    expect((await runPlan(plan)).outcome).toBe("pass");
  });

  it("passes a plan that executes every step for labs", async () => {
    const { stdout, log } = await run(everyStep, "", "--archive");
    expect(stdout).toMatch(/\n1 passed, 0 failed$/);
    // Two are settings, which the log does not list as steps. Go has one clock.
    expect(verbsNotExecuted(everyStep, log())).toEqual(["servers", "snapshots", "clockRate"]);
  });

  describe("with other plans and selections", () => {
    it("ends a storm of refused requests", async () => {
      const plan = "servers:3 elect:0 isolate:2 submit:3 wait:200 restart:01 elect:0 catchUp";
      const { stdout } = await run(plan, "retries-at-once");
      expect(stdout).toContain("No Event Storm is violated");
      expect(stdout).toMatch(/S2 rejects AppendEntries from S0, the leader: 3\d{3} times/);
    });

    it("finds conflicting entries after a snapshot, and folds the long plan", async () => {
      const args = ["--go", lab, "TestSnapshotRaces2X", "-n", "100", "-x", "-p", "1"];
      const { stdout } = await execute(args, { env: { BUG: "keeps-conflicting-tail" } });
      expect(stdout).toMatch(/Log Terms is violated.*had installed a snapshot.*log\.go:40/s);
      expect(stdout.match(/^ +(?:plan: +)?[\d.]+ s {2}/gm)!.length).toBeLessThanOrEqual(10);
    });

    it("takes no snapshot for a command", async () => {
      const plan = "servers:3 snapshots:1 elect:0 isolate:1 submit:3 wait:300";
      expect((await runPlan(plan, "snapshot-as-command")).outcome).toBe("pass");
    });

    it.each([
      ["half-is-a-majority", "servers:4 split:01 wait:900", /\*votes == .* yes: /],
      [
        "never-saves-its-term",
        "servers:3 elect:all crash:L",
        /set rf\.currentTerm to 1\b.*restarted/s,
      ],
      [
        "stale-leader-resets-timer",
        "servers:3 elect:0 wait:300 crash:L wait:900 flood",
        /of older terms.*stale-leader-resets-timer.* yes; resetDeadline: /s,
      ],
    ])("shows the faulty line of %s", async (fault, plan, line) => {
      const { stdout, next } = await run(
        plan,
        fault,
        "--skip-invariants",
        "write-ahead-rule",
        "-n",
        "9",
        "-x",
      );
      expect(stdout + (await next()).stdout).toMatch(line);
      expect(stdout).not.toMatch(/no write to|no service sees harm|election\.go:6[48]/);
    });

    it("passes a plan of more than three minutes", async () => {
      expect((await runPlan(`servers:3 ${"wait:20000 ".repeat(10)}`)).outcome).toBe("pass");
    });

    it("sends a command of the largest size", async () => {
      // The faulty leader sends the log again, and the failure tells how large that is.
      const plan = "servers:3 elect:all submitLarge:1:1048576 economy";
      expect((await runPlan(plan, "nextIndex-starts-at-1")).text).toMatch(/log of 1048576\s+bytes/);
      const large = "servers:3 elect:all submitLarge:3:1048576 wait:1000";
      for (let iteration = 0; iteration < scaled(2); iteration++)
        expect((await runPlan(large, "", iteration)).outcome).toBe("pass");
    });

    it("says so if the lab lacks a name of --go-names", async () => {
      const { stderr } = await run("servers:3", "", "--go-names", "RequestVote=Nowhere,Term=Term");
      expect(stderr.match(/--go-names .*/g)).toEqual([
        "--go-names RequestVote=Nowhere has no effect: the lab has no method or field Nowhere",
      ]);
    });

    it.each([
      [["TestPartitions2X"], ["TestPartitions2X fail"]],
      [["-run", "Economy"], ["TestEconomy2X pass"]],
    ])("runs %j", async (words, expected) => {
      const args = [
        "--go",
        labWithOwnTests(),
        ...words,
        "-n",
        "1",
        "--json",
        "-",
        "--explain-budget",
        "1ms",
      ];
      const { stdout } = await execute(args);
      expect(runLines(stdout).map(({ test, outcome }) => `${test} ${outcome}`)).toEqual(expected);
    });

    it("has no diagram in the report of a test without servers, but its output", async () => {
      const logs = newDirectory();
      await execute([
        "--go",
        labWithOwnTests(),
        "TestPartitions2X",
        "-n",
        "1",
        "-o",
        logs,
        "--report",
      ]);
      const page = readFileSync(join(logs, "report.html"), "utf8");
      const { causes } = JSON.parse(/id="report">(.*?)<\/script>/.exec(page)![1]!);
      expect(causes).toMatchObject([{ output: expect.stringContaining("--- FAIL") }]);
      expect(causes[0]).not.toHaveProperty("run");
    });

    const listed = async (...words: string[]) => {
      const { stdout, exitCode } = await execute(["list", "--go", labWithOwnTests(), ...words]);
      return exitCode === 0 ? stdout.match(/^\w+/gm)! : exitCode;
    };

    it("leaves a lab its own tests, also as a part", async () => {
      expect(await listed()).toEqual(expect.arrayContaining(["TestPartitions2X", "TestMine2X"]));
      expect(await listed("2X")).toHaveLength(25);
      expect(await listed("3X")).toEqual(expect.arrayContaining(["TestMine2X", "TestBridges2X"]));
    });

    it("is named by -run only if that matches no test of the lab", async () => {
      expect(await listed("-run", "2X")).toEqual(["TestPartitions2X", "TestMine2X"]);
      expect(await listed("-run", "Slow")).toEqual(["TestSlowServices2X", "TestSlowDisks2X"]);
      expect(await listed("-run", "Snapshot", "-skip", "2D")).toBe(4);
      expect(await listed("-skip", "2[A-D]|Mine|Partitions")).toBe(4);
    });
  });
});
