// Runs all checks: types, lint, line width, import circles, dead code, tests and a short
// `raft-stress`. `npm test` installs and builds first. Arguments are passed to vitest:
// `npm test -- packages/raft`. The last line is `N passed, N failed`. The line before it names
// what was left out because a program is not installed.
import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { advice, has } from "./programs.mjs";

// No check uses the network. Without this, Node would read the certificates at each start, which
// takes as long as a short run.
delete process.env.NODE_EXTRA_CA_CERTS;

const root = fileURLToPath(new URL("..", import.meta.url));
const scratch = mkdtempSync(join(tmpdir(), "raft-stress-test-"));
const vitestReport = join(scratch, "vitest.json");
const vitestArgs = process.argv.slice(2);
const missingFile = join(scratch, "missing-programs.txt");
writeFileSync(missingFile, "");
process.env.MISSING_PROGRAMS_FILE = missingFile;

/** Returns the command line of a development tool, which works without a shell or PATH. */
const tool = (path, ...args) => [process.execPath, [join(root, "node_modules", path), ...args]];

/** These run in parallel. */
const checks = [
  ["types", ...tool("typescript/bin/tsc", "-b")],
  ["lint and format", ...tool("@biomejs/biome/bin/biome", "check", "--error-on-warnings", ".")],
  ["dead code", ...tool("knip/bin/knip.js")],
];
if (has("git")) {
  checks.push(
    ["line width", process.execPath, [join(root, "scripts", "line-width.mjs")]],
    ["import circles", process.execPath, [join(root, "scripts", "import-circles.mjs")]],
  );
}
if (has("git", "go"))
  checks.push(["gofmt and go vet", process.execPath, [join(root, "scripts", "go-checks.mjs")]]);

const steps = [
  [
    "tests",
    ...tool(
      "vitest/vitest.mjs",
      "run",
      "--reporter=default",
      "--reporter=json",
      `--outputFile.json=${vitestReport}`,
      ...vitestArgs,
    ),
  ],
  [
    "smoke run",
    process.execPath,
    [
      join(root, "scripts", "launch.mjs"),
      "TestBackup2B",
      "-n",
      "50",
      "-p",
      "4",
      "--progress",
      "none",
    ],
  ],
];

async function check([name, command, args]) {
  const startedMs = Date.now();
  const options = { cwd: root, maxBuffer: Number.POSITIVE_INFINITY };
  const end = await promisify(execFile)(command, args, options).catch((error) => error);
  process.stdout.write(`\n== ${name}\n${end.stdout ?? ""}${end.stderr ?? ""}`);
  const isFailed = end instanceof Error;
  return report(name, startedMs, isFailed ? `exit status ${end.code ?? end.signal}` : undefined);
}

function run([name, command, args]) {
  process.stdout.write(`\n== ${name}\n`);
  const startedMs = Date.now();
  const { status, signal, error } = spawnSync(command, args, {
    cwd: root,
    stdio: ["ignore", "inherit", "inherit"],
  });
  const why = error?.message ?? (signal ? `signal ${signal}` : `exit status ${status}`);
  return report(name, startedMs, status === 0 ? undefined : why);
}

function report(name, startedMs, whyFailed) {
  const seconds = ((Date.now() - startedMs) / 1000).toFixed(1);
  const passed = whyFailed === undefined;
  const how = passed ? "ok" : `FAILED (${whyFailed})`;
  process.stdout.write(`== ${name}: ${how} in ${seconds} s\n`);
  return { name, passed };
}

/** The numbers in vitest's report; zeros if it wrote none. */
function vitestCounts() {
  try {
    const { numPassedTests, numFailedTests, numPendingTests, numFailedTestSuites } = JSON.parse(
      readFileSync(vitestReport, "utf8"),
    );
    return {
      passed: numPassedTests,
      failed:
        numFailedTests === 0 && numFailedTestSuites > 0 ? numFailedTestSuites : numFailedTests,
      skipped: numPendingTests,
    };
  } catch {
    return { passed: 0, failed: 0, skipped: 0 };
  }
}

const results = [...(await Promise.all(checks.map(check))), ...steps.map(run)];
const tests = vitestCounts();
const missing = [...new Set(readFileSync(missingFile, "utf8").match(/\w+/g))].sort();
rmSync(scratch, { recursive: true, force: true });

const others = results.filter(({ name }) => name !== "tests");
const testsStepFailed = results.some(({ name, passed }) => name === "tests" && !passed);
const failed =
  others.filter(({ passed }) => !passed).length + Math.max(tests.failed, testsStepFailed ? 1 : 0);
const passed = others.filter((step) => step.passed).length + tests.passed;
const broken = results.filter((step) => !step.passed).map(({ name }) => name);
if (broken.length > 0) process.stdout.write(`\nfailed: ${broken.join(", ")}\n`);
if (tests.skipped > 0 || missing.length > 0) {
  const checksToo = missing.includes("git") ? " and 2 checks" : "";
  const why = missing.length > 0 ? `: ${advice(missing)}` : "";
  process.stdout.write(`\nleft out ${tests.skipped} tests${checksToo}${why}`);
}
process.stdout.write(`\n${passed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 && tests.passed > 0 ? 0 : 1;
