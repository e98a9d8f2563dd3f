// Tests Apply Order and `logs` on a service like that of lab 4A; see go/test/fixtures/rsm.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { logsIn } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

async function run(command: string, BUG = "") {
  const [out, options] = [newDirectory(), { cwd: faultyLab(), env: { BUG } }];
  const args = ["-n", "1", "-p", "1", "--seed", "1", "-a", "-o", out, "--explain-budget=1ms"];
  const result = await execute([...args, "--no-report", "--go", ...command.split(" ")], options);
  const ask = async (...question: string[]) => {
    const log = join(out, logsIn(out)[0]!);
    const { stdout } = await execute(["logs", log, ...question, "--json", "-"], options);
    return stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  };
  return { ...result, ask };
}

describe.runIf(has("linux", "go"))("a Go service", () => {
  describe.each(engines)("on the engine %s", (engine) => {
    it("shows its requests, its methods and the test's state machine", async () => {
      const { ask, exitCode } = await run(`rsm TestSubmit --engine ${engine}`);
      expect(exitCode).toBe(0);
      const all = await ask();
      const matching = (pattern: RegExp) => all.filter(({ text }) => pattern.test(text));
      expect(matching(/not recorded/)).toEqual([]);
      expect(matching(/Entries\[3\] = .*Command:{Key:"k" Value:"c"}/)).toHaveLength(3);
      expect(matching(/^Start\(Null{}\)/)).toHaveLength(1);
      expect(matching(/submitted = 2/)).toMatchObject([
        { server: expect.stringMatching(/^S\d$/), stack: ["rsm/rsm.go:40"] },
      ]);

      const counts = new Map<string, number>();
      for (const { server, text, changes } of all) {
        for (const { field, value } of changes)
          if (field === "RSM.machine.count") counts.set(server, value);
        if (text.startsWith("count ")) expect(text).toBe(`count ${counts.get(server)}`);
      }
      expect(matching(/^count \d/).length).toBeGreaterThan(15);
      expect(matching(/^count 40/)).toMatchObject([{ server: "S1" }]);
      expect(matching(/counters/)).toEqual([]);

      const submits = await ask("--operation", 'Value:"c"');
      const applies = submits.map(
        ({ steps }) => steps.filter(({ text }: { text: string }) => /applied it/.test(text)).length,
      );
      // The test submits to each server, and only the leader accepts.
      expect(applies.sort()).toEqual([0, 0, 3]);
    });

    it("fails if its Raft repeats commands", async () => {
      const { stdout, exitCode } = await run(
        `rsm TestSubmit --engine ${engine} --stats`,
        "repeats",
      );
      expect(exitCode).toBe(1);
      expect(stdout).toMatch(
        /^Apply Order is violated: an old index .*\n.*\n +S\d delivered index 2 after index 4/m,
      );
      expect(stdout).toMatch(/S\d delivered index 4 +raft\/faults.go:\d+/);
      expect(stdout).toMatch(/S\d delivered index 2 +raft\/faults.go:\d+/);
      expect(stdout).toMatch(/next: .* --code \d+/);
    });
  });

  it("fails if one server skips a command, unless the invariant is skipped", async () => {
    const { stdout } = await run("rsm TestSubmit", "skips");
    expect(stdout).toMatch(/S1 delivered index 4 after index 2, but S\d delivered a command at/);
    const skipped = await run("rsm TestSubmit --skip-invariants apply-order", "skips");
    expect(skipped.exitCode).toBe(0);
  });

  it("violates Apply Order in a test that receives the commands and passes", async () => {
    const { stdout, exitCode } = await run("rsm TestReceives --stats", "repeats");
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/^Apply Order is violated.*delivered index 2 +raft\/faults.go:\d+/ms);
  });

  it("keeps the failure of a test that receives the commands", async () => {
    const counts = await run("rsm TestCounts", "repeats");
    expect(counts.stdout).toMatch(/^rsm.rsm_test.go:\d+: got \S+ commands/m);
    expect(counts.stdout).toContain("Apply Order is violated, too: S");
    const { stdout } = await run("raft TestSnapshotBasic2D --stats", "repeats");
    expect(stdout).toMatch(/apply out of order.*delivered index 4 .*deliver(?:ed)? index 2 /s);
    expect(stdout).not.toContain("Apply Order is violated");
  });
});
