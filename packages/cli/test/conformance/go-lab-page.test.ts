// Checks that the block in docs/go-lab.md is what the command prints. To write it again:
//
//     npx vitest run go-lab-page -u
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, start } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

const page = fileOf("docs/go-lab.md");

/** Numbers change with each change of the simulation. The page need not. */
const withoutNumbers = (block: string) =>
  block.replaceAll(/\b[\da-f]{16}\b|[\d.]*\d/g, "#").replaceAll(/\s+/g, " ");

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
  const text = readFileSync(page, "utf8");
  const [, command, shown] = /^\$ raft-stress (.*)\n\.\.\.\n([\s\S]*?)^```$/m.exec(text)!;

  async function blockOf(args: readonly string[], env = {}) {
    const { stdout } = await start([...command!.split(" "), ...args], { cwd, env });
    const block = stdout.split("\n\n").find((each) => each.startsWith("One Vote per Term"))!;
    return `${block.replaceAll(/((?:replay|next): +)\S+/g, "$1raft-stress")}\n`;
  }

  beforeAll(() => {
    cpSync(fileOf("examples/go-lab"), cwd, { recursive: true });
    const file = join(cwd, "raft", "election.go");
    const comparison = " || rf.votedFor != none && rf.votedFor != args.CandidateId";
    writeFileSync(file, readFileSync(file, "utf8").replace(comparison, ""));
    writeFileSync(join(cwd, "raft", "count_test.go"), counter);
  });

  it("shows the block of a double vote", async () => {
    const block = await blockOf([], { RAFT_STRESS_EXPLAIN_BUDGET: "1h" });
    expect(block.split("\n")[0]).toBe(shown!.split("\n")[0]);
    // With another Go, the seed gives other runs.
    if (!/ go1\.26\S* linux\/amd64/.test((await execa("go", ["version"])).stdout)) return;
    const isSame = withoutNumbers(block) === withoutNumbers(shown!);
    await expect(isSame ? text : text.replace(shown!, () => block)).toMatchFileSnapshot(page);
  });

  it("executes a violating seed 5 times before any experiment, and once for the page", async () => {
    const [, test, seed] = /(\S+) --seed (\S+) -n 1/.exec(await blockOf(["--explain-budget=0"]))!;
    const EXECUTIONS = join(cwd, "executions");
    writeFileSync(EXECUTIONS, "");
    const args = ["--go", "raft", test!, "--seed", seed!, "-n", "1", "--explain-budget=0"];
    expect((await start([...args, "--report"], { cwd, env: { EXECUTIONS } })).exitCode).toBe(1);
    const seeds = readFileSync(EXECUTIONS, "utf8").split("\n");
    expect(seeds.filter((each) => each === seed)).toHaveLength(6);
  });

  it("shows no variable of raft-stress with --coverage", async () => {
    const block = await blockOf(["--coverage", "-o", "covered"]);
    expect(block).toContain(" set rf.votedFor to ");
    expect(block).not.toContain("raftStress");
  });
});
