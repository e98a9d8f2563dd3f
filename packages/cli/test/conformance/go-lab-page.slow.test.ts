// Runs the example of docs/guides/go-lab.md. The transcript go-lab.txt has its output.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

const command = "--go raft 2A -n 10 --seed 1 -x -p 1 -o logs";

/** Notes the seed of each execution, if EXECUTIONS names a file. */
const counter = `package raft

import "os"

func init() {
	if file, err := os.OpenFile(os.Getenv("EXECUTIONS"), os.O_APPEND|os.O_WRONLY, 0); err == nil {
		file.WriteString(os.Getenv("RAFT_STRESS_SEED") + "\\n")
	}
}
`;

describe.runIf(has("linux", "go"))("go-lab.md", () => {
  const cwd = newDirectory();

  async function blockOf(args: readonly string[]) {
    const { stdout } = await execute([...command.split(" "), ...args], { cwd });
    return stdout.split("\n\n").find((each) => each.startsWith("One Vote per Term"))!;
  }

  beforeAll(() => {
    cpSync(fileOf("examples/go-lab"), cwd, { recursive: true });
    const file = join(cwd, "raft", "election.go");
    const comparison = " || rf.votedFor != none && rf.votedFor != args.CandidateId";
    writeFileSync(file, readFileSync(file, "utf8").replace(comparison, ""));
    writeFileSync(join(cwd, "raft", "count_test.go"), counter);
  });

  it("executes a violating seed 5 times, once for its state and once for the page", async () => {
    const block = await blockOf(["--explain-budget=0", "--stats"]);
    const [, test, seed] = /(\S+) --seed (\S+) -n 1/.exec(block)!;
    const EXECUTIONS = join(cwd, "executions");
    writeFileSync(EXECUTIONS, "");
    const args = ["--go", "raft", test!, "--seed", seed!, "-n", "1", "--explain-budget=0"];
    expect((await execute([...args, "--report"], { cwd, env: { EXECUTIONS } })).exitCode).toBe(1);
    const seeds = readFileSync(EXECUTIONS, "utf8").split("\n");
    expect(seeds.filter((each) => each === seed)).toHaveLength(7);
  });

  it("shows no variable of raft-stress with --coverage", async () => {
    const block = await blockOf(["--coverage", "-o", "covered"]);
    expect(block).toMatch(/> #\d+ .* changed its vote .*rf\.votedFor = /s);
    expect(block).not.toContain("raftStress");
  });
});
