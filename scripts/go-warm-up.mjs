// @ts-check
// Go compiles its standard library once for each way in which the tests use it. This script does
// that before the tests, because tests that start together would each compile their own copy.
// Failures are left for the tests to report.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { pathOf } from "./programs.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

export function warmUpGo() {
  if (pathOf("go") === undefined) return;
  console.log("Compiling Go's standard library, unless it is cached ...");
  const smallLab = "packages/cli/test/fixtures/go-lab";
  run("go", ["test", "-C", join(root, smallLab), "-run", "^$", "."]);
  compile("examples/go-lab/raft", ["TestInitialElection2A"]);
  compile("packages/go/test/fixtures/outcomes", ["TestSleepsAnHour", "--engine", "wasm"]);
  compile(smallLab, ["TestElection2A", "--race"]);
  // Its net/http is the largest part of the library that several tests share.
  compile("examples/hashicorp-raft", ["TestClusterWeather", "--plan", "cluster:3"]);
}

/**
 * @param {string} folder
 * @param {readonly string[]} args
 */
function compile(folder, args) {
  const command = join(root, "packages/cli/bin/raft-stress.mjs");
  run(process.execPath, [command, "--go", join(root, folder), "-n", "1", "--seed", "1", ...args]);
}

/**
 * @param {string} command
 * @param {readonly string[]} args
 */
function run(command, args) {
  const cwd = mkdtempSync(join(tmpdir(), "go-warm-up-"));
  // Only the tests of the race detector have a C compiler on their PATH.
  const cgo = args.includes("--race") ? {} : { CGO_ENABLED: "0" };
  spawnSync(command, args, { cwd, stdio: "ignore", env: { ...process.env, GOGC: "off", ...cgo } });
  rmSync(cwd, { recursive: true, force: true });
}
