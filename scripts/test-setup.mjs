// @ts-check
// Runs once before all tests: builds the packages, whose output the tests use, and gives the tests
// a temporary folder that is removed after them. With KEEP_TEST_FILES=1 it stays.
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export default function setUp() {
  // Vitest calls this for each project.
  if (process.env.TEST_FOLDER_OF === String(process.pid)) return undefined;
  process.env.TEST_FOLDER_OF = String(process.pid);
  const launch = fileURLToPath(new URL("launch.mjs", import.meta.url));
  execFileSync(process.execPath, [launch, "--prepare"], { stdio: "inherit" });
  // All cores are busy, so V8's other three threads only add work: 8% of a short command's CPU.
  process.env.NODE_OPTIONS = `--v8-pool-size=1 ${process.env.NODE_OPTIONS ?? ""}`.trim();
  // Set only now, so that it covers the tests and their child processes but not the build.
  if (process.env.TEST_COVERAGE_FOLDER) {
    process.env.NODE_V8_COVERAGE = process.env.TEST_COVERAGE_FOLDER;
  }
  // The name is short, because the paths of sockets have a limit. A test changes its user.
  // Commands print real paths, and the temporary directory of macOS is behind a link.
  const folder = realpathSync.native(mkdtempSync(join(tmpdir(), "t")));
  chmodSync(folder, 0o1777);
  process.env[process.platform === "win32" ? "TEMP" : "TMPDIR"] = folder;
  // Commands remove old files there.
  process.env.XDG_STATE_HOME = join(folder, "state");
  // A small --explain-budget turns the searches off, but must not cut a recording short.
  process.env.RAFT_STRESS_OVERTIME_MS = "3600000";
  return () => {
    if (process.env.KEEP_TEST_FILES) console.log(`The files of the tests are in ${folder}`);
    else remove(folder);
  };
}

/** @param {string} folder */
function remove(folder) {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {
    makeWritable(folder);
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/**
 * Tests make folders that their owner cannot read or change.
 * @param {string} folder
 */
function makeWritable(folder) {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) makeWritable(join(folder, entry.name));
}
