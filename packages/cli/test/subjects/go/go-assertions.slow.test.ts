// Assertions of the Antithesis SDK in ordinary Go tests, through the command.
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines, sample } from "../../../../../scripts/test-parameters.mjs";
import { sdkPackage } from "../../../../go/src/assertions/sdk.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { change } from "../../support/plan-faults.ts";
import { fileOf } from "../../support/rafts.ts";

const fixture = fileOf("packages/go/test/fixtures/assertions");

async function expectAssertions(directory: string, ...more: string[]) {
  const cwd = newDirectory();
  const args = ["--go", directory, "-n", "1", "--assertions", "on", "--json", "lines.json"];
  const { stdout, stderr } = await execute([...args, ...more], { cwd });
  const text = stdout.replaceAll(/\s+/g, " ");
  expect(text, stderr).toMatch(/an assertion fails: never one .* details: i: 1, wait: 0x/);
  expect(text).toMatch(/at: \S*all_test\.go:24 /);
  expect(text).toContain("the test fails too");
  expect(text).toContain("1 passed, 1 failed");
  const summary = readFileSync(join(cwd, "lines.json"), "utf8").trim().split("\n").at(-1)!;
  expect(JSON.parse(summary).assertions).toEqual({
    total: 6,
    unsatisfied: [
      { type: "Sometimes", message: "a sixth round", place: expect.stringMatching(/go:14$/) },
      { type: "Reachable", message: "past the end", place: expect.stringMatching(/go:16$/) },
    ],
  });
}

describe.runIf(has("linux", "go"))("assertions in an ordinary test", () => {
  it.each(engines)("count if they are turned on, on %s", (engine) =>
    expectAssertions(fixture, "--engine", engine),
  );

  it("do not count by default", async () => {
    const { stdout } = await execute(["--go", fixture, "-n", "1"], { cwd: newDirectory() });
    expect(stdout).toContain("the test fails too");
    expect(stdout).not.toMatch(/an assertion fails|Antithesis/);
  });

  it("are reported as a lost check if the hooks do not fit the SDK", async () => {
    const cwd = newDirectory();
    cpSync(fixture, cwd, { recursive: true });
    await execa("go", ["mod", "vendor"], { cwd });
    const file = join(cwd, "vendor", sdkPackage, "assert_noop.go");
    change(file, "func Reachable(message string,", "func Reachable(message any,");
    const args = ["--go", ".", "TestHolds", "-n", "1", "--assertions", "on", "--json", "-"];
    const { stdout, stderr } = await execute(args, { cwd });
    expect(stderr).toMatch(/assertions are not checked, because the hooks do not fit/);
    expect(stdout.trim().split("\n").at(-1)).toMatch(/"lostChecks":.*assertions/);
  });

  const versions: [string, string[]][] = [
    ["v0.9.0", []],
    ["v0.3.8", []],
    ["v0.9.0", ["--tags", "no_antithesis_sdk"]],
    ["v0.9.0-default-no-op", ["--tags", "enable_antithesis_sdk"]],
    ["v0.9.0-default-no-op", []],
  ];
  // v0.3.8 of the SDK compiles only with cgo.
  it.runIf(has("cc")).each(sample(versions, 1))(
    "count with the SDK %s %j",
    async (version, more) => {
      const cwd = newDirectory();
      cpSync(fixture, cwd, { recursive: true });
      await execa("go", ["get", `github.com/antithesishq/antithesis-sdk-go@${version}`], { cwd });
      await expectAssertions(cwd, ...more);
    },
  );
});
