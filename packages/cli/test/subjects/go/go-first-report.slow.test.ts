// What the first report of a Go test says, without a search.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

const fixture = fileURLToPath(new URL("../../../../go/test/fixtures/reports", import.meta.url));
const logOf = (stdout: string) => /^ {2}log: +(.*)/m.exec(stdout)![1]!;

describe.runIf(has("go")).each(engines)("the first report on %s", (engine) => {
  async function run(...args: readonly string[]) {
    const output = join(newDirectory(), "logs");
    const common = ["-p", "1", "--no-report", "-o", output];
    return (await execute([...args, ...common], { cwd: fixture })).stdout;
  }
  const report = (...args: readonly string[]) =>
    run("--go", ".", "--engine", engine, "--seed", "1", "--explain-budget", "0", ...args);
  const stalls = ["--schedules", "stalls", "-n", "1000", "--bail"];

  it("names blocked goroutines while a timer ticks, and idle ones last", async () => {
    const stdout = await report("TestHangs", "-n", "1");
    expect(stdout.match(/(?<=waits: +)\S+|\(chan \w+ for .*/g)).toEqual([
      "node.go:22",
      "(chan send for 599.0 s, one of 2 goroutines)",
      "node_test.go:15",
      "(chan receive for 600.0 s)",
    ]);
    expect(stdout).toMatch(/at: +node_test.go:19/);
  });

  it("names the stalls before the failure, with their callers", async () => {
    const stdout = await report("TestLease", ...stalls);
    const stall =
      /\d+ ms, (before|after) node.go:1[123], called from\s+node.go:17, node_test.go:25/;
    const log = readFileSync(logOf(stdout), "utf8");
    expect(stdout).toMatch(stall);
    expect(stdout).toContain("node_test.go:27: the lease ran out");
    expect(log).toMatch(stall);
    expect(log).not.toContain("node_test.go:30");
  });

  it("names the caller of a go statement that stalls", async () => {
    expect(await report("TestStart", ...stalls)).toMatch(
      /at the start of the goroutine of\s+node.go:26, called from node_test.go:36/,
    );
  });

  it("names the call of an embedded method, and not its wrapper", async () => {
    expect(await report("TestEmbedded", ...stalls)).toMatch(/(?:before|after)\s+node.go:3[89],/);
  });
});
