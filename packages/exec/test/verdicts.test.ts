// The rules of docs/guides/exec.md, for the combinations that no recording has.
import type { FactOf } from "@raft-stress/results/facts";
import { expect, it } from "vitest";
import type { ProcessExit } from "../../processes/src/outcome.ts";
import { Project } from "../../runner/src/results/fingerprint/project.ts";
import { project } from "../../system/test/support/project.ts";
import { junitReader } from "../src/junit/xml.ts";
import { judgeEnded } from "./judged.ts";

type Run = Partial<ProcessExit> & {
  xml?: string;
  output?: string;
  failOnFlaky?: boolean;
  command?: string;
  isCut?: boolean;
};
const readJunit = await junitReader();
const scripts = { test: "jest", all: "jest && node e2e.js", checked: "jest", postchecked: "e2e" };
const sources = new Project(project({ "package.json": JSON.stringify({ scripts }) }));
const suite = (xml: string) => `<testsuite>${xml}</testsuite>`;

/**
 * A failure is that of "tests" if accepting those accepts the run, and else of the "command". With
 * "status", the run has passed, but only its exit status was checked.
 */
function verdictOf({ xml, output = "", ...given }: Run): string {
  const junit = xml && readJunit(project({ "a.xml": suite(xml) }));
  const run = { exitCode: 0, timedOut: false, ...given, output, junit };
  const { outcome, isSkipped, reported, facts } = judgeEnded(run, sources, "TestA");
  if (outcome === "timeout") return reported?.explainsFailure ? "tests" : outcome;
  if (outcome !== "pass") return reported?.explainsFailure ? "tests" : "command";
  if (isSkipped) return "skipped";
  const flaky = (facts?.[0] as FactOf<"warning"> | undefined)?.qualifies;
  return flaky ?? (facts?.some(({ kind }) => kind === "onlyExitStatus") ? "status" : outcome);
}

const test = (body: string, name = "a") => `<testcase name="${name}">${body}</testcase>`;
const withStatus = (status: string, body = "") => test(body).replace(">", ` status="${status}">`);
const lost = '<failure message="lost"/>';
const [passed, failed, skipped] = [test(""), test(lost), test("<skipped/>")];
const jvmExit = "Process 'Gradle Test Executor 1' finished with non-zero exit value 3";
const cargo = `running 1 test
test a ... FAILED

failures:
    a

test result: FAILED. 0 passed; 1 failed
`;
const noTests = "running 0 tests\n\ntest result: ok. 0 passed\n";
const pytest = "= short test summary info =\nFAILED a.py::test_a\n= 1 failed in 0.10s =\n";
const session = "= test session starts =\n";
const goPass = "=== RUN   TestB\n--- PASS: TestB (0.00s)\nPASS\n";
const vitestPass = " RUN  v4.0.0\n Test Files  1 passed\n      Tests  1 passed\n";
const idleMake = "make: 'test' is up to date.\n";
const noJestTests = "No tests found related to files changed since last commit.\n";
const surefire = "[INFO] --- surefire:3.2.5:test (default-test) @ a ---\n";
const onlyFile = "✔ a.test.js (41.2ms)\nℹ tests 1\nℹ suites 0\nℹ pass 1\nℹ fail 0\n";
const rerun = "= 1 passed, 1 rerun in 0.10s =\n";
const vitest = " RUN  v4.0.0\n⎯ Failed Tests 1 ⎯\n FAIL  a.js > a\nError: lost\n";

it.each<[string, Run]>([
  ["pass", { xml: skipped + test("", "b") }],
  ["skipped", { xml: withStatus("disabled") }],
  ["skipped", { xml: withStatus("notrun") }],
  ["skipped", { xml: "<testcase/>" }],
  ["skipped", { xml: test(`<skipped type="todo"/>${lost}`) }],
  ["skipped", { xml: test('<skipped message="Required service is absent"/>') }],
  ["tests", { xml: withStatus("notrun", '<skipped message="Unable to find executable"/>') }],
  ["tests", { xml: withStatus("notrun", '<skipped message="Required Files Missing"/>') }],
  ["tests", { xml: withStatus("notrun", '<skipped message="Fixture dependency failed"/>') }],
  ["tests", { xml: test(`<skipped/>${lost}`) }],
  ["tests", { xml: test('<error message="lost"/>') }],
  ["tests", { xml: lost + passed }],
  ["tests", { xml: passed + suite(test(lost, "b")) }],
  ["command", { xml: `<testsuite failures="1">${passed}</testsuite>` }],
  ["command", { xml: skipped, exitCode: 1 }],
  ["command", { xml: passed, output: jvmExit }],
  ["command", { xml: failed, output: jvmExit }],
  // Equal names are attempts only if the last one passed, and the runner agrees.
  ["pass", { xml: failed + passed }],
  ["pass", { xml: passed + passed, failOnFlaky: true }],
  ["tests", { xml: failed + passed, failOnFlaky: true }],
  ["tests", { xml: failed + passed, exitCode: 1 }],
  ["tests", { xml: passed + failed }],
  ["tests", { xml: failed + skipped }],
  ["tests", { xml: test("<flakyError/>"), failOnFlaky: true }],
  ["command", { xml: test("<flakyError/>"), failOnFlaky: true, exitCode: 1 }],
  ["flakyTests", { output: rerun }],
  ["command", { output: rerun, failOnFlaky: true }],
  ["tests", { xml: failed, exitCode: 123 }],
  ["command", { xml: failed, exitCode: 124 }],
  ["command", { xml: failed, exitCode: undefined, signal: "SIGKILL" }],
  ["timeout", { xml: failed, exitCode: 1, timedOut: true }],
  ["timeout", { xml: passed, timedOut: true }],
  ["timeout", { xml: "<", timedOut: true }],
  ["tests", { output: cargo }],
  ["tests", { output: cargo, exitCode: 2 }],
  ["command", { output: cargo, exitCode: 3 }],
  ["command", { output: `${cargo}running 2 tests\n`, exitCode: 101 }],
  ["tests", { output: pytest, exitCode: 1 }],
  ["command", { output: `${pytest}= test session starts =\n`, exitCode: 1 }],
  ["command", { output: `INTERNALERROR> KeyError\n${pytest}`, exitCode: 1 }],
  ["command", { output: `!! KeyboardInterrupt !!\n${pytest}`, exitCode: 2 }],
  ["tests", { output: `${vitest}      Tests  1 failed`, exitCode: 1 }],
  ["command", { output: `${vitest}      Tests  2 failed`, exitCode: 1 }],
  ["command", { output: vitest, exitCode: 1 }],
  ["command", { output: `${vitestPass}⎯ Unhandled Rejection ⎯\nError: late` }],
  // What is missing counts only if nothing else can be the test, and the output is whole.
  ["command", { xml: passed, output: session, command: "pytest" }],
  ["command", { output: session, command: "cd a && . env/bin/activate; pytest 2>&1 | tee log" }],
  ["status", { output: session, command: "pytest | head" }],
  ["status", { output: session, command: "pytest >log; cat log" }],
  ["status", { output: session }],
  ["status", { output: session, isCut: true, command: "pytest" }],
  ["status", { output: noTests, isCut: true, command: "cargo test" }],
  ["status", { output: noTests, command: "cargo test | tail -n 3" }],
  ["command", { output: idleMake, command: "make test" }],
  ["status", { output: idleMake, command: "make && ./check" }],
  ["status", { output: noTests, command: "make test" }],
  ["command", { output: noJestTests, command: "npx jest -o" }],
  ["command", { output: noJestTests, command: "npm test -- -o" }],
  ["status", { output: noJestTests, command: "npm run all" }],
  ["status", { output: noJestTests, command: "npm run checked" }],
  ["status", { output: noJestTests, command: "jest --passWithNoTests && node e2e.js" }],
  ["command", { output: surefire, command: "mvn test" }],
  ["status", { output: `${surefire}[INFO] --- scalatest:2.2.0:test (a)\n`, command: "mvn test" }],
  ["command", { output: onlyFile, command: "node --test --test-name-pattern=nope" }],
  ["pass", { output: onlyFile, command: "node --test" }],
  [
    "status",
    { output: "3 requests failed, 2 errors in 0.50s\nrunning 3 tests\nnot ok 1\nFAIL\n..." },
  ],
  // What a runner reports always counts.
  ["skipped", { output: "ok  \ta\t0.1s\nok  \tb\t(cached)\n" }],
  ["pass", { output: "ok  \ta\t0.1s\nok  \ta\t(cached)\n" }],
  ["skipped", { output: "> Task :core:test UP-TO-DATE\n", command: "./gradlew test" }],
  ["skipped", { output: "> Task :core:test UP-TO-DATE\n", command: "make test" }],
  ["skipped", { output: " Tasks:    2 successful, 2 total\nCached:    1 cached, 2 total\n" }],
  ["status", { output: " Tasks:    2 successful, 2 total\nCached:    0 cached, 2 total\n" }],
  [
    "command",
    {
      output:
        "a:test:   0 passing (1ms)\nb:test: x\na:test:   1 failing\n Tasks:    2 successful, ",
    },
  ],
  ["skipped", { output: "Nx read the output from the cache instead of running the command" }],
  // A test may start a runner, and expect it to fail.
  ["pass", { output: `${session}${session}${pytest}= 1 passed in 0.20s =\n` }],
  ["pass", { output: `${session}1 failed in 0.10s\n= 1 passed in 0.20s =\n` }],
  ["pass", { output: `${session}${pytest}1 passed in 0.20s\n`, command: "pytest" }],
  ["tests", { output: `${session}${pytest}${session}= 1 passed in 0.20s =\n` }],
  ["pass", { output: `FAIL\tb\t0.1s\n${goPass}ok  \ta\t0.1s\n`, command: "go test" }],
  ["pass", { output: cargo + vitestPass, command: "vitest" }],
  ["command", { output: noTests, command: "cargo test" }],
  ["pass", { output: noTests.replaceAll("0", "2") + noTests }],
  [
    "command",
    { output: "testing: warning: no tests to run\nPASS\n", command: "./a.test -test.run B" },
  ],
  ["skipped", { output: "=== RUN   TestA\n--- SKIP: TestA (0.00s)\nPASS\n" }],
])("the verdict is '%s' for %j", (expected, run) => {
  expect(verdictOf(run)).toBe(expected);
});

it("reads all reports below a directory, and refuses them if one is cut off", () => {
  const files = { "a.xml": suite(passed), "b/c.xml": suite(failed), "d.xml": "<summary/>" };
  expect(readJunit(project(files))).toHaveLength(2);
  expect(readJunit(project({ ...files, "e.xml": "<testsuite>" }))).toContain("not valid XML");
});
