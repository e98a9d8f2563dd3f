// Each way of testing nothing, on each subject. None may give status 0, and the last line and the
// reports must say so. A new subject, or a new way, gets its rows here.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { engines } from "../../../../scripts/test-parameters.mjs";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { start } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

interface Way {
  readonly way: string;
  readonly args: readonly string[];
  readonly status: number;
  readonly says: RegExp;
  readonly env?: Readonly<Record<string, string>>;
}

const way = (way: string, line: string, status: number, says: RegExp, more = {}): Way => ({
  ...{ way, args: line.split(" ").filter(Boolean), status, says },
  ...more,
});

async function expectNoPass(
  cwd: string,
  subject: readonly string[],
  given: Way,
  run: typeof execute | typeof start = execute,
) {
  const out = newDirectory();
  const reports = ["json", "junit", "summary"].flatMap((name) => [`--${name}`, join(out, name)]);
  const args = [...subject, ...given.args, "-n", "3", "-p", "1", "-o", out, ...reports];
  const { exitCode, stdout, stderr } = await run(args, { cwd, env: given.env ?? {} });
  expect(stdout + stderr).toMatch(given.says);
  expect(exitCode).toBe(given.status);
  // A command that is refused has no results.
  if (!/ passed, \d+ failed/.test(stdout)) return;
  const read = (name: string) => readFileSync(join(out, name), "utf8");
  const noPass = new RegExp(`[1-9]\\d* (of .* )?failed|no pass: status ${exitCode}`);
  expect(stdout.split("\n").at(-1)).toMatch(noPass);
  expect(read("summary").split("\n")[0]).toMatch(noPass);
  expect(read("junit")).toMatch(/<(failure|error) /);
  expect(JSON.parse(read("json").trim().split("\n").at(-1)!).status).toBe(exitCode);
}

describe("in TypeScript", () => {
  const example = (path: string) => JSON.stringify(fileOf(`examples/${path}`));
  const cwd = project({
    "raft.mjs": `import { makeRaft } from ${example("lab-style/raft.ts")};
      export default (env) => Object.assign(makeRaft(env), { snapshot() {} });`,
    "exits.mjs": "export default () => process.exit(0);",
    "tests.mjs": `import { test } from "raft-stress/test";
      test("passes", { servers: 3 }, async (cluster) => { await cluster.elect(0); });
      test.skip("skipped", { servers: 3 }, async () => {});
      test("exits", { servers: 3 }, async () => process.exit(0));`,
    "empty.mjs": "export {};",
  });
  const service = fileOf("packages/cli/test/fixtures/diverging-kv.mjs");

  it.each([
    way("no test matches", "--raft raft.mjs TestNope", 4, /TestNope/),
    way("the Raft exits", "--raft exits.mjs TestBasicAgree2B", 1, /exit/),
    way("the fault never happens", "--raft raft.mjs TestSnapshotCrashes2X", 5, /never happened/),
    way(
      "the fault of a named test never happens",
      "--raft raft.mjs TestBasicAgree2B TestSnapshotCrashes2X",
      5,
      /Named but skipped.*TestSnapshotCrashes2X/,
    ),
    way("a file has no tests", "--tests empty.mjs", 3, /empty\.mjs/),
    way("all tests are skipped", "--tests tests.mjs skipped", 4, /skip/),
    way("a named test is skipped", "--tests tests.mjs passes skipped", 5, /Named but skipped/),
    way("a test exits", "--tests tests.mjs exits", 1, /exit/),
    { ...way("no test uses the service", "TestBasicAgree2B", 5, /built-in code/), kv: true },
    { ...way("a field is misspelt", "TestBasic3A --check-fields dta", 5, /'dta'/), kv: true },
    way("no run has a service", "--raft raft.mjs TestBasicAgree2B --check-state", 5, /in no run/),
  ])("$way: status $status", (given) =>
    expectNoPass(cwd, "kv" in given ? ["--kv", service] : [], given),
  );
});

describe.runIf(has("go"))("in Go", () => {
  const files = {
    "go.mod": "module example.com/nothing\n\ngo 1.20\n",
    "a_test.go": `package a

import (
	"os"
	"syscall"
	"testing"
)

func TestMain(m *testing.M) {
	if os.Getenv("RUNS_NOTHING") == "" {
		os.Exit(m.Run())
	}
}

func TestPasses(t *testing.T)   { t.Run("a", func(*testing.T) {}) }
func TestSkips(t *testing.T)    { t.Skip() }
func TestExits(t *testing.T)    { syscall.Exit(0) }
func TestBackup2B(t *testing.T) { t.Fatal("broken") }
`,
  };
  const cwd = project(files);
  const anywhere = [
    way("no test matches", "TestNope", 4, /TestNope/),
    way("no subtest matches", "TestPasses/nope", 4, /No subtest/),
    way("all tests skip", "TestSkips", 5, /No test has run/),
    way("a named test skips", "TestPasses TestSkips", 5, /Named but skipped/),
    way("a test exits", "TestExits", 1, /exit/),
    way("TestMain runs nothing", "TestPasses", 3, /does not list/, { env: { RUNS_NOTHING: "1" } }),
    way("there is no race detector", "TestPasses -r", 3, /cgo/i, { env: { CGO_ENABLED: "0" } }),
  ];
  const simulated = [
    way("no run has a Raft", "TestPasses --check-state", 5, /in no run/),
    way("a field is misspelt", "TestPasses --check-fields dta", 5, /'dta'/),
  ];

  describe.each([
    ...engines.map((name) => ({ mode: `--engine ${name}`, ways: [...anywhere, ...simulated] })),
    { mode: "--clock real", ways: anywhere },
  ])("with $mode", ({ mode, ways }) => {
    it.each(ways)("$way: status $status", (given) =>
      expectNoPass(cwd, ["--go", ".", ...mode.split(" ")], given),
    );
  });

  it("no subject is given: status 1", () =>
    expectNoPass(cwd, [], way("", "TestBackup2B", 1, /broken/)));

  it("a package without tests does not compile: status 74", () => {
    const withBroken = project({ ...files, "b/b.go": "package b\n\nvar x = y\n" });
    return expectNoPass(withBroken, [], way("", "./... -run TestPasses", 74, /undefined/));
  });

  it.each([
    { ...way("no test matches", "", 1, /no test/i), command: "go test -run Nope ./..." },
    { ...way("all tests skip", "", 5, /skip/i), command: "go test -v -run TestSkips ." },
    {
      ...way("a pipe hides the status", "", 1, /broken/),
      command: "/bin/sh -c 'go test -run 2B . | /bin/cat'",
    },
    { ...way("a test exits", "", 1, /exit|end/), command: "go test -v -run TestExits ." },
  ])("under --exec, $way: status $status", (given) =>
    expectNoPass(cwd, ["--exec", given.command], given),
  );
});

// A process chooses its shell when it starts.
describe.runIf(has("linux", "coreutils"))("under --exec", () => {
  const cwd = project({ "make.cjs": "console.log(\"make: 'test' is up to date.\")" });

  it.each([
    { ...way("a pipe hides a missing runner", "--shell", 1, /127/), command: "pytset | cat" },
    { ...way("make has nothing to do", "", 1, /no test/), command: "node make.cjs" },
  ])("$way: status $status", (given) => expectNoPass(cwd, ["--exec", given.command], given, start));

  it("a pipe hides a failed build: status 3", () => {
    const subject = ["--exec", "true", "--before", "false | cat"];
    return expectNoPass(cwd, subject, way("", "", 3, /--before/), start);
  });
});
