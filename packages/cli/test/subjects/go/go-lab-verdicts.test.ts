// What a lab's pass has not tested, and a failure that is not the lab's. Both share one build.
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { copyToEdit } from "../../../../go/test/support/go-directories.ts";
import { newDirectory } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { change, labWithPlanFaults } from "../../support/plan-faults.ts";

/** Restarts a leader while it applies a burst of commands. */
const bounceTest = `package raft

import (
	"testing"
	"time"
)

func TestBounce2C(t *testing.T) {
	c := makeCluster(t, 3, true, false)
	for round := 0; round < 8; round++ {
		leader := c.checkOneLeader()
		for n := 0; n < 20; n++ {
			c.server(leader).Start(round*100 + n)
		}
		for applied, polls := 0, 0; applied < round*20+2 && polls < 2000; polls++ {
			time.Sleep(20 * time.Microsecond)
			c.mu.Lock()
			applied = c.top[leader]
			c.mu.Unlock()
		}
		c.start(leader)
		c.connect(leader)
	}
	c.passed()
}

func TestBounceWithRace2C(t *testing.T) {
	total, done := 0, make(chan bool)
	go func() { total++; done <- true }()
	total++
	<-done
	TestBounce2C(t)
}
`;

/** Prints more than the megabyte of output that stays in memory. */
const longOutput = `package raft

import (
	"os"
	"strings"
)

func init() {
	if os.Getenv("LONG_OUTPUT") != "" {
		os.Stdout.WriteString("the first line\\n" + strings.Repeat("another line\\n", 100_000))
	}
}
`;

describe.runIf(has("go"))("a lab", () => {
  let lab = "";
  beforeAll(() => {
    lab = join(copyToEdit(dirname(labWithPlanFaults())), "raft");
    writeFileSync(join(lab, "bounce_test.go"), bounceTest);
    writeFileSync(join(lab, "output_test.go"), longOutput);
    // Like the course's tester of 2025, this one then takes any instance for the current one.
    change(join(lab, "service_test.go"), "c.rafts[i] != rf ||", "c.rafts[i] == nil ||");
  });
  const run = (BUG: string, args: readonly string[], cwd = newDirectory()) =>
    execute(["--go", lab, ...args, "--seed", "1", "-p", "1"], { env: { BUG }, cwd });

  it("skips the tests of part X that have seen none of their snapshots", {
    tags: "nightly",
  }, async () => {
    const tests = ["TestSnapshotCrashes2X", "TestSnapshotTransfers2X", "TestCrashesAtSaves2X"];
    const args = [...tests, "-n", "3"];
    expect((await run("", [...args, "--strict"])).exitCode).toBe(0);
    const { exitCode, stdout } = await run("takes-no-snapshots", args);
    expect(stdout.match(/(?<=^Skipped, because its fault never happened: ).*$/gm)).toEqual([
      "TestSnapshotCrashes2X (no server restarted from a snapshot)",
      "TestSnapshotTransfers2X (no follower installed a snapshot)",
    ]);
    expect(exitCode).toBe(5);
  });

  it("has its long output once in the log of a violation, which runs twice", async () => {
    const cwd = newDirectory();
    const args = ["--go", lab, "TestEqualHalves2X", "-n", "20", "--bail", "--seed", "1", "-p", "1"];
    const env = { BUG: "half-is-a-majority", LONG_OUTPUT: "1" };
    const { stdout } = await execute([...args, "-o", "logs", "--no-report"], { env, cwd });
    const log = /logs\/TestEqualHalves2X_\d+\.log/.exec(stdout)![0];
    expect(readFileSync(join(cwd, log), "utf8").match(/the first line/g)).toHaveLength(1);
  });

  it("has its tester's race counted apart, but fails if it applies out of order", async () => {
    const args = ["TestBounce2C", "-n", "3", "--no-report"];
    const raced = await run("", [...args, "--strict"]);
    expect(raced.stdout).toMatch(/Not counted: \d+ runs? ended by a race in the course's tester/);
    expect(raced.stdout).toMatch(/\n3 passed, 0 failed$/);
    expect(raced.exitCode).toBe(0);
    const faulty = await run("skips-first-command-after-restart", args);
    expect(faulty.stdout).toMatch(/apply out of order: index 2 after 0[\s\S]*fixed:/);
    expect(faulty.exitCode).toBe(1);
  });

  it.runIf(has("cc", "linux"))(
    "has its own data race reported beside its tester's race",
    { tags: "nightly" },
    async () => {
      const args = ["TestBounceWithRace2C", "-r", "-n", "6", "--no-report"];
      const { stdout, exitCode } = await run("", args);
      expect(stdout).toMatch(/data race in .*\n.*\[6 runs; go test -race reports it too\]/);
      expect(stdout).not.toContain("Not counted");
      expect(exitCode).toBe(1);
    },
  );
});
