// `npm test`: runs every test file except `*.slow.test.ts`. `--all` adds those files and the static
// checks, and `--coverage` reports what the tests execute. Other arguments are for Vitest, and
// select from all files: `npm test -- packages/raft`. The last line is `N passed, N failed`. The
// lines before it say what was left out.
import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { warmUpGo } from "./go-warm-up.mjs";
import { withLock } from "./lock.mjs";
import { skipLines } from "./test-skips.mjs";

const given = process.argv.slice(2);
const forVitest = given.filter((word) => !["--all", "--coverage"].includes(word));
const isAll = given.includes("--all");
const leavesOutSlow = !isAll && forVitest.length === 0;

// These would be options of each command that a test starts. `raft-stress --exec` sets some.
for (const name of Object.keys(process.env))
  if (name.startsWith("RAFT_STRESS")) delete process.env[name];

// No check uses the network. Without this, Node would read the certificates at each start, which
// takes as long as a short run.
delete process.env.NODE_EXTRA_CA_CERTS;

const root = fileURLToPath(new URL("..", import.meta.url));
const scratch = mkdtempSync(join(tmpdir(), "raft-stress-test-"));
const vitestReport = join(scratch, "vitest.json");
const skipsFile = join(scratch, "skips.txt");
writeFileSync(skipsFile, "");

/** Runs a script of Node. Reports whether it succeeds. */
function run(tool, args, env = {}) {
  const { status } = spawnSync(process.execPath, [join(root, tool), ...args], {
    cwd: root,
    stdio: ["ignore", "inherit", "inherit"],
    env: {
      ...process.env,
      SKIPPED_TESTS_FILE: skipsFile,
      TURBO_TELEMETRY_DISABLED: "1",
      ...env,
    },
  });
  return status === 0;
}

// Arguments for turbo would be in the hash of each task, so vitest is not one of its tasks.
const { tasks } = JSON.parse(readFileSync(join(root, "turbo.json"), "utf8"));
// Checking types can rebuild the packages, which must not happen during the tests of another run.
const checksPass =
  !isAll ||
  (await withLock("checks", () => {
    const options = ["--continue=always", "--output-logs=errors-only"];
    const passes = run("node_modules/turbo/bin/turbo", ["run", ...Object.keys(tasks), ...options]);
    if (forVitest.length === 0) warmUpGo();
    return passes;
  }));

const reporters = ["minimal", "./scripts/test-reporter.mjs", "json"];
const coverage = given.includes("--coverage") ? join(scratch, "coverage") : undefined;
const testsPass = run(
  "node_modules/vitest/vitest.mjs",
  [
    "run",
    ...reporters.map((name) => `--reporter=${name}`),
    `--outputFile.json=${vitestReport}`,
    ...forVitest,
  ],
  { TEST_COVERAGE_FOLDER: coverage, TEST_EXCLUDE: leavesOutSlow ? "**/*.slow.test.ts" : undefined },
);
const isReported = !coverage || run("scripts/test-coverage.mjs", [coverage]);
if (coverage && isReported) console.log("Coverage by file: test-results/coverage/index.html");

/** Names the failed tests of a file, or the file if it has failed outside of them. */
function failureLines({ name, status, message, assertionResults }) {
  if (status !== "failed") return [];
  const lineOf = (title, error = "") =>
    `failed: ${relative(root, name)} ${title}: ${error.split("\n")[0].slice(0, 200)}`;
  const failed = assertionResults.filter((test) => test.status === "failed");
  if (failed.length === 0) return [lineOf("outside of its tests", message)];
  return failed.map(({ fullName, failureMessages }) => lineOf(fullName, failureMessages[0]));
}

/** The numbers in vitest's report; zeros if it wrote none. */
function vitestCounts() {
  try {
    const report = JSON.parse(readFileSync(vitestReport, "utf8"));
    const failed = report.numFailedTests || report.numFailedTestSuites;
    const failures = report.testResults.flatMap(failureLines);
    const skipped = report.testResults
      .flatMap((file) => file.assertionResults)
      .filter(({ status }) => status === "skipped");
    return { passed: report.numPassedTests, failed, skipped: skipped.length, failures };
  } catch {
    return { passed: 0, failed: 0, skipped: 0, failures: [] };
  }
}

const tests = vitestCounts();
const skips = skipLines(readFileSync(skipsFile, "utf8"), tests.skipped);
if (existsSync(vitestReport)) {
  mkdirSync(join(root, "test-results"), { recursive: true });
  copyFileSync(vitestReport, join(root, "test-results/vitest.json"));
}
rmSync(scratch, { recursive: true, force: true });

// turbo has named the tasks that failed.
const failed = Math.max(tests.failed, checksPass && testsPass && isReported ? 0 : 1);
if (leavesOutSlow)
  process.stdout.write("\nleft out the slow files and static checks: npm test -- --all runs them");
for (const line of skips) process.stdout.write(`\n${line}`);
// The details are far above, and CI services often show only the end of a log.
if (!checksPass) process.stdout.write("\nfailed: the static checks");
if (!testsPass && tests.failures.length === 0)
  process.stdout.write("\nfailed: Vitest, outside of any test file");
for (const line of tests.failures) process.stdout.write(`\n${line}`);
process.stdout.write(`\n${tests.passed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 && tests.passed > 0 ? 0 : 1;
