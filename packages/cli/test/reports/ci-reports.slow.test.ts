import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { completeOptions, type RawOptions } from "../../../options/src/complete.ts";
import { checkReportFiles } from "../../../report/src/outputs/report-names.ts";
import { markdownSummary, reportToGithub } from "../../../report/test/support/outputs.ts";
import { count, emptyTally } from "../../../runner/src/results/tally.ts";
import { ending, type FakeRun, finished, someTests } from "../../../runner/test/support/tests.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { start } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

const tally = emptyTally(someTests.slice(0, 3));
const runs: FakeRun[] = [
  { outcome: "crash", cause: "threw: <a & b>\u0007", place: "src/raft.ts:8:11 (vote)" },
  { outcome: "fail", cause: "no leader", events: 200, iteration: 1 },
  {},
  { test: 1 },
];
for (const run of runs) count(tally, finished(run));

describe("the GitHub report", () => {
  it("annotates the line of code for each cause, and appends to the job summary", () => {
    const file = join(newDirectory(), "summary.md");
    const lines: string[] = [];
    const environment = { GITHUB_WORKSPACE: process.cwd(), GITHUB_STEP_SUMMARY: file };
    reportToGithub(tally, ending, (line) => void lines.push(line), environment);
    expect(lines).toHaveLength(2);
    expect(lines[0]).toMatch(
      new RegExp(
        /^::error file=src\/raft\.ts,line=8,col=11,title=threw%3A <a & b>.*::1 of 3 /.source +
          /runs of TestInitialElection2A \(95%25 .*\)%0Athe reason of 0%0A/.source,
      ),
    );
    expect(lines[1]).toMatch(/^::error title=no leader::/);
    expect(readFileSync(file, "utf8")).toBe(markdownSummary(tally, ending));
  });
});

it.runIf(has("git"))("the GitHub report finds the file of a Go failure in the repository", () => {
  const failed = emptyTally(someTests.slice(0, 1));
  count(failed, finished({ outcome: "fail", cause: "agreement_test.go:20: a write is lost" }));
  const lines: string[] = [];
  const environment = { GITHUB_WORKSPACE: fileOf(".") };
  reportToGithub(failed, ending, (line) => void lines.push(line), environment);
  expect(lines[0]).toMatch(
    /^::error file=examples\/go-lab\/raft\/agreement_test\.go,line=20,title=/,
  );
});

it.runIf(has("git"))("the GitHub report annotates no line of a dependency", () => {
  const failed = emptyTally(someTests.slice(0, 1));
  const location = "agreement_test.go:20";
  const sites = ["a@v1.0.0/b.go:3", "vendor/a/b.go:3", "node_modules/a/b.js:3", "main.go:4"].map(
    (place) => ({ role: "at", place: `./${place}` }),
  );
  const failure = { id: { location }, dependencyLines: [location] };
  count(failed, finished({ outcome: "fail", cause: "one", failure }));
  count(failed, finished({ outcome: "fail", cause: "two", failure: { sites } }));
  const lines: string[] = [];
  reportToGithub(failed, ending, (line) => void lines.push(line), {});
  expect(lines.slice(0, 2).map((line) => line.split("::")[1])).toEqual([
    "error title=one",
    "error file=main.go,line=4,title=two",
  ]);
});

it("the job summary says in its title that --for has ended the runs", () => {
  const title = (options: typeof ending) => markdownSummary(tally, options).split("\n")[0];
  expect(title({ ...ending, reason: "deadline" })).toMatch(/ \(ended by --for\)$/);
  expect(title(ending)).not.toContain("--for");
});

it("the job summary stays below GitHub's limit, and says what it leaves out", async () => {
  const earlier = "x".repeat(1024 ** 2 - 4000);
  const cwd = project({ summary: earlier });
  const args = [
    "--exec",
    "echo error {test}; exit 1",
    "--shell",
    "-n",
    "1",
    ..."ghijklmnopqrstuvw",
  ];
  await start([...args, "--reporter", "github"], { cwd, env: { GITHUB_STEP_SUMMARY: "summary" } });
  const added = readFileSync(join(cwd, "summary"), "utf8").slice(earlier.length);
  expect(Buffer.byteLength(added)).toBeLessThanOrEqual(4000);
  const leftOut = Number(/^Omitted for lack of space: (\d+) causes\./m.exec(added)?.[1]);
  expect(added.match(/^### /gm)).toHaveLength(17 - leftOut);
  expect(added).toContain("| **w** | 1 | 1 |");
});

it.runIf(has("go"))(
  "a Go subtest with any letters is annotated in the tested package",
  async () => {
    const source = `package p
      import "testing"
      func TestGröße(t *testing.T) { t.Run("fall", func(t *testing.T) { t.Fatal("wrong") }) }`;
    const cwd = project({
      "go.mod": "module lab\n\ngo 1.19\n",
      "raft/test_test.go": source,
      "kv/test_test.go": source,
    });
    const { stdout } = await start(
      ["--go", "kv", "TestGröße/fall", "-n", "1", "--reporter", "github"],
      { cwd, env: { GITHUB_WORKSPACE: cwd, GITHUB_STEP_SUMMARY: undefined }, timeoutMs: 280_000 },
    );
    expect(stdout).toMatch(/^::error file=kv\/test_test\.go,line=3,/m);
    expect(stdout).toContain("│ TestGröße/fall │");
  },
);

describe("reports on stdout", () => {
  const stdout = (values: RawOptions) =>
    checkReportFiles(completeOptions([{ values, label: (name) => name }]).options);

  it("move all other output to stderr, and only one is allowed", () => {
    expect(stdout({})).toBe(false);
    expect(stdout({ json: "a", junit: "b", summary: "c", reporter: "github" })).toBe(false);
    expect(stdout({ json: "a", junit: "-" })).toBe(true);
    expect(stdout({ reporter: "markdown" })).toBe(true);
    expect(() => stdout({ reporter: "json,junit" })).toThrow(
      "--json and --junit both write to stdout: send one of them to a file",
    );
  });
});
