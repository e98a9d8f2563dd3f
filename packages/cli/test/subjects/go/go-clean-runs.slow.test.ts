// A correct Go package gets no warning and no qualification, in every mode. The packages are those
// that other tests compile as well.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

/** These lines depend on what is in the cache, and on the speed of the machine. */
const progress = /^raft-stress: ((still )?compiling |this includes the standard library)/;

async function run(args: readonly string[], cwd = project({}), ending = "") {
  const { stdout, stderr, exitCode } = await execute(
    [...args, "-n", "1", "-p", "1", "--strict", "--json", "lines.json"],
    { cwd },
  );
  const summary = readFileSync(join(cwd, "lines.json"), "utf8").trim().split("\n").at(-1)!;
  expect(stdout, stderr).toMatch(new RegExp(`\\n[1-9]\\d* passed, 0 failed${ending}$`));
  return {
    lines: stderr.split("\n").filter((line) => line !== "" && !progress.test(line)),
    kinds: JSON.parse(summary).qualifications.map(({ kind }: { kind: string }) => kind),
    exitCode,
  };
}

const clean = { lines: [], kinds: [], exitCode: 0 };
const wasm = ["--engine", "wasm"];
const fixture = (name: string) => `packages/go/test/fixtures/${name}`;

const lab = ["examples/go-lab/raft", "TestBasicAgree2B", "TestPersist12C"];
const plain = [fixture("logging"), "TestWorkers", "TestLeavesHarmlessGoroutines"];
const sleeping = [fixture("outcomes"), "TestSleepsAnHour"];
const withProcesses = [fixture("processes"), "TestOkEnds"];
const labWithProcesses = ["examples/go-lab/processes", "TestElections3A"];
const realServer = ["examples/hashicorp-raft", "TestClusterPartitions"];
/** The field with this server's role has an unusual name. */
const withOwnRaft = [fixture("cluster"), "TestClusterPartitions"];

const argsOf = ([directory, ...tests]: string[]) => ["--go", fileOf(directory!), ...tests];
const onEngine = (engine: string) => (engine === "wasm" ? wasm : []);

describe.runIf(has("go", "linux"))("a correct Go package", () => {
  describe.each(engines)("on %s", (engine) => {
    it.for([plain, sleeping, labWithProcesses])("has a clean run: %s", async (subject) => {
      expect(await run([...argsOf(subject), ...onEngine(engine)])).toEqual(clean);
    });
  });

  it.for([lab, withProcesses, realServer])("has a clean run: %s", async (subject) => {
    expect(await run(argsOf(subject))).toEqual(clean);
  });

  it("has a clean run as WebAssembly", async () => {
    expect(await run([...argsOf(lab), ...wasm])).toEqual(clean);
  });

  it.runIf(has("cc")).for([
    { subject: lab, engine: "native" },
    { subject: plain, engine: "native" },
    { subject: withProcesses, engine: "native" },
    { subject: plain, engine: "wasm" },
  ])("has a clean run with -r on $engine: $subject.0", async ({ subject, engine }) => {
    expect(await run([...argsOf(subject), ...onEngine(engine), "-r"])).toEqual(clean);
  });

  it("with its own Raft is only asked for its role", async () => {
    const lines = [
      "raft-stress: not checking Raft's invariants, because no role was found in Server",
      expect.stringMatching(/ --go-names \S*,Role=FIELD,/),
    ];
    expect(await run(argsOf(withOwnRaft))).toEqual({ ...clean, lines });
  });

  describe("shows the findings of go vet, and only those", () => {
    const cwd = project({
      "go.mod": "module example.org/c\ngo 1.23\n",
      "c_test.go": 'package c\nimport "testing"\nfunc TestC(t *testing.T) { t.Logf("%d", "x") }\n',
      "untested/untested.go": "package untested\n",
    });
    const findings = [
      expect.stringMatching(/c_test\.go:3:\d+: .* wrong type string$/),
      expect.stringMatching(/^raft-stress: .* go vet/),
    ];
    const vetted = async (...mode: string[]) => {
      const noPass = ", but no pass: status 74";
      const { lines, exitCode } = await run(["--go", "./...", ...mode], cwd, noPass);
      expect(exitCode).toBe(74);
      // Some versions of Go print the name of the package first.
      return lines.filter((line) => !/^# \[?example\.org\/c\b/.test(line));
    };

    it.for(engines)("on %s, unless vet is off", async (engine) => {
      expect(await vetted(...onEngine(engine))).toEqual(findings);
      expect(await run(["--go", "./...", "-vet=off", ...onEngine(engine)], cwd)).toEqual(clean);
    });

    it.runIf(has("cc"))("with -r", async () => {
      expect(await vetted("-r")).toEqual(findings);
    });
  });

  it("does not pass if a package has only a TestMain, which fails", async () => {
    const cwd = project({
      "go.mod": "module example.org/c\ngo 1.23\n",
      "c_test.go": 'package c\nimport "testing"\nfunc TestC(t *testing.T) {}\n',
      "schema/main_test.go":
        'package schema\nimport ("os"; "testing")\nfunc TestMain(*testing.M) { os.Exit(1) }\n',
    });
    expect((await run(["--go", "./..."], cwd, ", but no pass: status 74")).exitCode).toBe(74);
  });

  it("has Go's own checks of vet, also for packages without a selected test", async () => {
    const cwd = project({
      "go.mod": "module example.org/c\ngo 1.23\n",
      "c_test.go": 'package c\nimport "testing"\nfunc TestC(t *testing.T) {}\n',
      "other/other_test.go":
        'package other\nimport "testing"\nfunc TestOther(t *testing.T) { t.Logf("%d", "x") }\n',
      "untested/untested.go": "package untested\n\n//go:debug panicnil=1\nfunc Do() {}\n",
    });
    const noPass = ", but no pass: status 74";
    const { lines, exitCode } = await run(["--go", "./...", "-run=TestC"], cwd, noPass);
    expect(lines.join("\n")).toMatch(/other_test\.go:3:/);
    expect(lines.join("\n")).toMatch(/untested\.go:3:/);
    expect(exitCode).toBe(74);
  });
});
