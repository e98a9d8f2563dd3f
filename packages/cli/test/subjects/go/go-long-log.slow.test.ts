// examples/go-server with a threshold for snapshots that no ordinary plan reaches.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { unusualServer } from "../../../../go/test/support/server-mutants.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

describe.runIf(has("linux", "go"))("a server that takes a snapshot after 1,000 entries", () => {
  async function run(FAULT: string, ...args: string[]) {
    const logs = newDirectory();
    const options = ["-n", "1", "--seed", "1", "--explain-budget", "0", "--no-report", "-o", logs];
    const ended = await execute(["--go", unusualServer(), ...args, ...options], { env: { FAULT } });
    return { ...ended, logs, text: `${ended.stderr} ${ended.stdout}`.replaceAll(/\s+/g, " ") };
  }

  it("is advised to run a long log, which finds its lost data", async () => {
    const short = await run("drops-data", "TestClusterKills");
    expect(short.text).toMatch(/Try a long log.* TestClusterLongLog -n 2.* 1 passed, 0 failed/);
    const long = await run("drops-data", "TestClusterLongLog");
    expect(long.text).toContain("an acknowledged write is missing");
    expect(long.text).toMatch(/Get\(\w+\) returned "" at .* but Put/);
    expect(long.exitCode).toBe(1);
  });

  it("passes a long log of its own length, with the invariants and 1 GB of output", async () => {
    const { text, exitCode } = await run("prints-gigabytes", "TestClusterLongLog", "--stats");
    expect(text).toMatch(/13 invariants checked.* [23],\d\d\d acknowledged writes/);
    expect(text).toMatch(/values of up to 32,000 bytes, and states of up to [123]\d,\d{3},\d{3} /);
    expect(text).toMatch(/[1-9] snapshot installation/);
    expect(text).not.toContain("Try a long log");
    expect(exitCode).toBe(0);
  });

  it("has the long output of a failed trial run only in the log of that run", async () => {
    const { text, logs } = await run("needs-all", "TestClusterPartitions");
    expect(text).toContain("a trial run failed");
    const startsIn = (name: string) =>
      readFileSync(join(logs, name), "utf8").split("=== PLAN 0.000 s: step 1,").length - 1;
    const names = readdirSync(logs).filter((name) => name.endsWith(".log"));
    expect(new Set(names.map(startsIn))).toEqual(new Set([1]));
  });
});
