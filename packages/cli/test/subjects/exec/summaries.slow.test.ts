// Real runners that exited with status 0: Go 1.26, gotestsum 1.13, pytest 9.2, vitest 4, jest 30,
// mocha 12, Node 20, Cargo 1.95, nextest, CMake 3.25, GoogleTest and Maven 3.8.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { withRunners } from "../../../../exec/src/invocation.ts";
import { passLine, startLine } from "../../../../exec/src/runners/go-wrapper.ts";
import { pytest } from "../../../../exec/src/runners/pytest.ts";
import { judgeEnded } from "../../../../exec/test/judged.ts";
import { Project } from "../../../../runner/src/results/fingerprint/project.ts";
import { skippedTests } from "../../../../runner/src/results/qualifications/tests.ts";
import { count, emptyTally } from "../../../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../../../runner/test/support/tests.ts";
import { project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

interface Recording {
  readonly expected: string;
  readonly command: string;
  readonly output: string;
}

const recordings: readonly Recording[] = readFileSync(
  new URL("summaries.jsonl", import.meta.url),
  "utf8",
)
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line));
const sources = new Project(project({}));

function judge({ command, output }: Recording, isInScript: boolean, failOnFlaky = true) {
  const given = isInScript ? `./prepare && ${command}` : command;
  const run = { exitCode: 0, timedOut: false, output, command: given, failOnFlaky };
  return judgeEnded(run, sources);
}

function verdictOf(recording: Recording, isInScript: boolean): string {
  const { outcome, isSkipped, failure, evidence } = judge(recording, isInScript);
  const check = failure?.id?.check;
  if (!evidence!.hasEnded) return isSkipped ? "skipped" : check!;
  if (outcome === "pass") return outcome;
  return judge(recording, isInScript, false).outcome === "pass" ? "flaky" : "fail";
}

it.each(recordings)("$command gives $expected", (recording) => {
  const { command, expected } = recording;
  // Something else in a script may be the test.
  const isMissing = ["no-test", "early-exit"].includes(expected);
  expect(verdictOf(recording, true)).toBe(isMissing ? "pass" : expected);
  if (isMissing)
    expect(judge(recording, true).facts).toContainEqual(
      expect.objectContaining({ kind: "onlyExitStatus" }),
    );
  // The command would have added -v.
  if (!/^go test (?!-v|-json)/.test(command)) expect(verdictOf(recording, false)).toBe(expected);
});

it("expects no names of Go's tests from a script of package.json without -v", () => {
  const run = { exitCode: 0, timedOut: false, output: "ok  \tm\t0.1s\n", command: "go test | tee" };
  expect(judgeEnded({ ...run, isScript: true }, sources).outcome).toBe("pass");
});

it("finds the compiler's error among the events of go test -json", () => {
  const output = [
    { ImportPath: "m [m.test]", Action: "build-output", Output: "./a.go:3:9: undefined: b\n" },
    { Time: "", Action: "output", Package: "m", Output: "FAIL\tm [build failed]\n" },
  ].map((event) => `${JSON.stringify(event)}\n`);
  const run = { exitCode: 1, timedOut: false, output: output.join(""), command: "go test -json" };
  expect(judgeEnded(run, sources).failure!.reason).toContain("undefined: b");
});

it("gives pytest no setting of a plugin that the command has turned off", async () => {
  const variables = (command: string) => pytest.namingVariables!(".", command);
  expect(await variables("pytest")).toHaveProperty("PYTEST_ADDOPTS");
  expect(await variables("pytest -p no:terminal")).toEqual({});
});

it("counts the failed subtests of pytest in the row of their test", () => {
  const recording = recordings.find(({ output }) => output.includes("SUBFAILED"))!;
  const { cases, explainsFailure } = judge(recording, false).reported!;
  const failed = cases.filter(({ failure }) => failure !== undefined).map(({ name }) => name);
  expect([failed, explainsFailure]).toEqual([["test_a.py::test_peers"], true]);
});

it.each([
  ["go test -count=5 .", "go test -v -count=1 -count=5 ."],
  ["env A=b /bin/go test -C sub", "env A=b /bin/go test -C sub -v -count=1"],
  ["timeout 5m go test", "timeout 5m go test -v -count=1"],
  ["go run . test", "go run . test"],
  [
    "make && go test $(go list ./... | grep -v a)",
    "make && go test -v -count=1 $(go list ./... | grep -v a)",
  ],
  ["go test 2>&1 | tee log", "go test -v -count=1 2>&1 | tee log"],
  ["go test | wc -l; go test >log", "go test | wc -l; go test >log"],
  ["echo 'a; go test'", "echo 'a; go test'"],
  ["./run.sh vitest", "./run.sh vitest"],
])("starts %s as %s", (given, started) => {
  const named = withRunners(given, (text, runner) => runner.withTestNames?.(text, ".") ?? text);
  expect(named).toBe(started);
});

it.runIf(has("go") && has("sh"))(
  "executes a Go test in each run, also behind a script that sets GOFLAGS",
  async () => {
    const count = join(project({ count: "" }), "count");
    const cwd = project({
      "go.mod": "module coin\n",
      "test.sh": "GOFLAGS=-vet=off go test ./...",
      "coin_test.go": `package coin
import ("os"; "testing")
func TestCounted(t *testing.T) {
  file, _ := os.OpenFile(${JSON.stringify(count)}, os.O_APPEND|os.O_WRONLY, 0)
  file.WriteString("x")
}`,
    });
    const { exitCode } = await execute(["--exec", "sh test.sh", "-n", "3"], { cwd });
    expect([exitCode, readFileSync(count, "utf8")]).toEqual([0, "xxx"]);
  },
);

it.runIf(has("go", "sh", "linux"))(
  "sees skipped Go tests behind a script, and leaves the output that it parses as it is",
  async () => {
    const cwd = project({
      "go.mod": "module coin\n",
      "test.sh": `export GOFLAGS=-vet=off
case $(go test ./...) in ok*) go -C . test ./...;; *) exit 1;; esac`,
      "coin_test.go": `package coin
import "testing"
func TestStore(t *testing.T) { t.Skip("no database") }`,
    });
    expect(await execute(["--exec", "sh test.sh", "-n", "1"], { cwd })).toMatchObject({
      exitCode: 5,
    });
  },
);

it.each([
  ["a TestMain that runs nothing", "ok  \tm\t0.1s\n", ["onlyExitStatus"]],
  [
    "a test that prints a failure",
    "=== RUN   TestA\nFAIL\tother\t0.1s\n--- PASS: TestA (0.00s)\nPASS\nok  \tm\t0.1s\n",
    [],
  ],
])("reads the output of the wrapper of go for %s", (_, own, doubts) => {
  const output = `${startLine}\n${own}${passLine}\n`;
  const { outcome, facts = [] } = judge({ command: "make", output, expected: "" }, false);
  const kinds = facts.map(({ kind }) => kind).filter((kind) => !kind.startsWith("runner"));
  expect([outcome, kinds]).toEqual(["pass", doubts]);
});

it.runIf(has("go"))("calls no Go test fixed that no longer runs", async () => {
  const source = (broken: string) => `package coin
import "testing"
func TestSound(t *testing.T) {}
${broken}`;
  const cwd = project({
    "go.mod": "module coin\n",
    "coin_test.go": source('func TestBroken(t *testing.T) { t.Fatal("lost") }'),
  });
  await execute(["--exec", "go test", "-n", "1", "-o", "old", "--no-report"], { cwd });
  writeFileSync(join(cwd, "coin_test.go"), source(""));
  const { stdout, exitCode } = await execute(["replay", "--check-fix", "old"], { cwd });
  expect(stdout).toMatch(/Not shown to be gone: .*lost.*\n.* did not report coin::TestBroken/);
  expect(exitCode).toBe(5);
});

it("reports the skipped tests of a runner whose tests have no rows", () => {
  const output = "  1 passing (2ms)\n  1 pending\n";
  const { facts = [] } = judge({ command: "mocha", output, expected: "pass" }, false);
  const tally = emptyTally([testInfo("mocha", "")]);
  const run = finished({});
  count(tally, { ...run, result: { ...run.result, facts } });
  expect(skippedTests(tally)).toMatchObject([
    { text: "Passed, but the runner skipped tests: mocha" },
  ]);
});
