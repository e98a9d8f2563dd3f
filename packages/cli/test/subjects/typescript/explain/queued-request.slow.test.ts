import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { logsIn } from "../../../support/command.ts";
import { execute } from "../../../support/in-process.ts";
import { change } from "../../../support/plan-faults.ts";
import { fileOf } from "../../../support/rafts.ts";

it("does not blame a correct append that waited behind another", async () => {
  const cwd = newDirectory();
  cpSync(fileOf("examples/existing"), cwd, { recursive: true });
  // The only bug: a leader counts the acknowledgements of earlier terms.
  change(join(cwd, "node.ts"), 'isCurrent && this.role === "leader"', 'this.role === "leader"');
  const tests = fileOf("packages/cli/test/fixtures/user-tests/old-acknowledgement.ts");
  const args = "--raft raft.ts -n 10 --seed 99fb7c88475fa1be -o logs --no-report".split(" ");
  const { stdout } = await execute([...args, "--tests", tests], { cwd });
  expect(stdout).toContain("Durable Quorum is violated");
  const logs = logsIn(join(cwd, "logs")).map((log) => readFileSync(join(cwd, "logs", log), "utf8"));
  expect(stdout + logs.join()).not.toMatch(/accepted S.'s AppendEntries of term \d+ with/);
});
