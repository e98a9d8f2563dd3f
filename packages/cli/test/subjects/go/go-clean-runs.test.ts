// A correct Go package gets no warning and no qualification, in every mode. The packages are those
// that other tests compile as well.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { atNight } from "../../../../../scripts/tiers.mjs";
import { start } from "../../support/command.ts";
import { project } from "../../support/project.ts";
import { fileOf } from "../../support/rafts.ts";

/** These lines depend on what is in the cache, and on the speed of the machine. */
const progress = /^raft-stress: ((still )?compiling |this includes the standard library)/;

async function run(args: readonly string[], cwd = project({}), ending = "") {
  const { stdout, stderr, exitCode } = await start(
    [...args, "-n", "1", "--strict", "--json", "lines.json"],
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

const portable = [
  ["examples/go-lab/raft", "TestBasicAgree2B", "TestPersist12C"],
  [fixture("logging"), "TestWorkers", "TestLeavesHarmlessGoroutines"],
  [fixture("outcomes"), "TestSleepsAnHour"],
];
/** For the race detector and WebAssembly. */
const portableOfTier = [portable[0]!, ...atNight(...portable.slice(1))];
const withProcesses = [[fixture("processes"), "TestOkEnds"]];
/** The field with this server's role has an unusual name. */
const withOwnRaft = [fixture("cluster"), "TestClusterPartitions"];
const onlyWithoutRace = [
  ["examples/go-lab/processes", "TestElections3A"],
  ["examples/hashicorp-raft", "TestClusterPartitions"],
];

describe.runIf(has("go", "cc", "linux"))("a correct Go package", () => {
  const argsOf = ([directory, ...tests]: string[]) => ["--go", fileOf(directory!), ...tests];

  describe.each([
    [[], [...portable, ...withProcesses, ...onlyWithoutRace]],
    [["-r"], [...portableOfTier, ...atNight(...withProcesses)]],
    [wasm, [...portableOfTier, ...atNight(["examples/go-lab/processes", "TestElections3A"])]],
  ])("with %j", (mode, subjects) => {
    it.for(subjects)("has a clean run: %s", async (subject) => {
      expect(await run([...argsOf(subject), ...mode])).toEqual(clean);
    });
  });

  it.for([[], ...atNight(["-r"])])(
    "with its own Raft is only asked for its role: %#",
    async (mode) => {
      const lines = [
        "raft-stress: not checking Raft's invariants, because no role was found in Server",
        expect.stringMatching(/ --go-names \S*,Role=FIELD,/),
      ];
      expect(await run([...argsOf(withOwnRaft), ...mode])).toEqual({ ...clean, lines });
    },
  );

  // The last package sleeps for minutes, which it would do in real time.
  it.for(portable.slice(0, 2))(
    "has a clean run as WebAssembly with -r: %s",
    { tags: "nightly" },
    async (subject) => {
      expect(await run([...argsOf(subject), ...wasm, "-r"])).toEqual(clean);
    },
  );

  it.for([[], ...atNight(["-r"], wasm)])(
    "shows the findings of go vet, and only those: %#",
    async (mode) => {
      const cwd = project({
        "go.mod": "module example.org/c\ngo 1.23\n",
        "c_test.go":
          'package c\nimport "testing"\nfunc TestC(t *testing.T) { t.Logf("%d", "x") }\n',
        "untested/untested.go": "package untested\n",
      });
      const noPass = ", but no pass: status 74";
      const { lines, ...result } = await run(["--go", "./...", ...mode], cwd, noPass);
      // Some versions of Go print the name of the package first.
      expect(lines.filter((line) => !/^# \[?example\.org\/c\b/.test(line))).toEqual([
        expect.stringMatching(/c_test\.go:3:\d+: .* wrong type string$/),
        expect.stringMatching(/^raft-stress: go test fails on the findings of go vet; /),
      ]);
      expect(result.exitCode).toBe(74);
      expect(await run(["--go", "./...", "-vet=off", ...mode], cwd)).toEqual(clean);
    },
  );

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
