// `npm test`: runs the tasks of turbo.json and then the everyday tests, and sums them up. With
// `--all` it runs the slow tests, too. Other arguments are for vitest, and select among all tests:
// `npm test -- packages/raft`. The last line is `N passed, N failed`. The lines before it say what
// was left out.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { advice } from "./programs.mjs";

// No check uses the network. Without this, Node would read the certificates at each start, which
// takes as long as a short run.
delete process.env.NODE_EXTRA_CA_CERTS;

const root = fileURLToPath(new URL("..", import.meta.url));
const scratch = mkdtempSync(join(tmpdir(), "raft-stress-test-"));
const vitestReport = join(scratch, "vitest.json");
const missingFile = join(scratch, "missing-programs.txt");
writeFileSync(missingFile, "");

/** Runs a tool of node_modules. Reports whether it succeeds. */
function run(tool, args) {
  const { status } = spawnSync(process.execPath, [join(root, "node_modules", tool), ...args], {
    cwd: root,
    stdio: ["ignore", "inherit", "inherit"],
    env: { ...process.env, MISSING_PROGRAMS_FILE: missingFile, TURBO_TELEMETRY_DISABLED: "1" },
  });
  return status === 0;
}

// Arguments for turbo would be in the hash of each task, so vitest is not one of its tasks.
const { tasks } = JSON.parse(readFileSync(join(root, "turbo.json"), "utf8"));
const checksPass = run("turbo/bin/turbo", ["run", ...Object.keys(tasks), "--continue=always"]);
const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${vitestReport}`];
const given = process.argv.slice(2);
const isEveryday = given.length === 0;
const selection = isEveryday ? ["--project=!slow"] : given.filter((word) => word !== "--all");
const testsPass = run("vitest/vitest.mjs", ["run", ...reporters, ...selection]);

/** The numbers in vitest's report; zeros if it wrote none. */
function vitestCounts() {
  try {
    const report = JSON.parse(readFileSync(vitestReport, "utf8"));
    const failed = report.numFailedTests || report.numFailedTestSuites;
    return { passed: report.numPassedTests, failed, skipped: report.numPendingTests };
  } catch {
    return { passed: 0, failed: 0, skipped: 0 };
  }
}

const tests = vitestCounts();
const missing = [...new Set(readFileSync(missingFile, "utf8").match(/\w+/g))].sort();
rmSync(scratch, { recursive: true, force: true });

// turbo has named the tasks that failed.
const failed = Math.max(tests.failed, checksPass && testsPass ? 0 : 1);
if (isEveryday) process.stdout.write("\nleft out the slow tests: npm test -- --all runs them, too");
if (tests.skipped > 0 || missing.length > 0) {
  const checksToo = missing.includes("git") || missing.includes("go") ? " and some checks" : "";
  const why = missing.length > 0 ? `: ${advice(missing)}` : "";
  process.stdout.write(`\nleft out ${tests.skipped} tests${checksToo}${why}`);
}
process.stdout.write(`\n${tests.passed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 && tests.passed > 0 ? 0 : 1;
