// The comparison of a TypeScript service's replicas, through the command.
import { describe, expect, it } from "vitest";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const service = fileOf("packages/cli/test/fixtures/diverging-kv.mjs");
const test = ["--kv", service, "TestSnapshotRPC3B", "-n", "1", "--seed", "1"];

async function run(BUG: string, args: readonly string[], cwd = newDirectory()) {
  const { stdout, exitCode } = await execute(args, { cwd, env: { BUG } });
  return { text: stdout.replaceAll(/\s+/g, " "), exitCode };
}

describe("the replicas of a TypeScript service", () => {
  it("are equal in a correct one, apart from its local fields", async () => {
    const { text, exitCode } = await run("", [...test, "--check-fields", "values,latest"]);
    expect(exitCode, text).toBe(0);
    expect(text).toMatch(/Compared between replicas: .*table\.#values/);
    expect(text).not.toMatch(/Warning|requests/);
  });

  it("give a warning if a command reads the clock", async () => {
    const { text, exitCode } = await run("clock", [...test, "--check-state"]);
    expect(exitCode).toBe(0);
    expect(text).toMatch(/changed stats\.changedMs for the command at index 1, at \S+\.mjs:37/);
  });

  it("fail for a named field, which can be replayed and accepted", async () => {
    const cwd = newDirectory();
    const args = [...test, "--check-fields", "writes"];
    const { text } = await run("omits-field", [...args, "-o", "out"], cwd);
    expect(text).toContain("restore did not change stats.writes");
    const [, log, code] = /next: \S+ logs (\S+) --code "?([^ "]+)/.exec(text)!;
    const answer = await run("omits-field", ["logs", log!, "--code", code!], cwd);
    expect(answer.text).toContain("table.load(pairs)");
    const replayed = await run("omits-field", ["replay", log!], cwd);
    expect(replayed.text).toContain("stats.writes differs between replicas after a restore");
    await run("", ["accept", "out", "--accepted", "known.json"], cwd);
    const known = await run("omits-field", [...args, "-n", "2", "--accepted", "known.json"], cwd);
    expect(known.exitCode).toBe(0);
  });

  it("explain a wrong result, without an option", async () => {
    const name = "kv2024:TestSnapshotUnreliableRecoverConcurrentPartition3B";
    const { text } = await run("keeps-old", [...test.with(2, name), "--explain-budget", "1ms"]);
    expect(text).toMatch(/The replicas differ .*restore did not change table\.#values/);
    expect(text).toMatch(/next: .* --code "?\d+@diverging-kv\.mjs:45/);
  });
});
