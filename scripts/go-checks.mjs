// @ts-check
// Checks the Go files of the repository: their format, and with `go vet` the modules that are ours
// to run. The additions to Go's library compile only with their overlay, which the tests build.
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { has } from "./programs.mjs";

if (!has("git", "go")) process.exit();

const root = fileURLToPath(new URL("..", import.meta.url));
/**
 * Runs a command, and fails the check if it fails or prints something.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {string} folder
 * @param {string} advice
 */
function expectSilence(command, args, folder, advice) {
  const { status, stdout, stderr } = spawnSync(command, args, {
    cwd: resolve(root, folder),
    encoding: "utf8",
    // The launcher is only for Linux. Without cgo, vet shares the library that tests compile.
    env: { ...process.env, GOOS: "linux", CGO_ENABLED: "0" },
  });
  if (status === 0 && stdout === "") return;
  process.stderr.write(`${advice}:\n${stdout}${stderr}`);
  process.exitCode = 1;
}

const listed = execFileSync("git", ["ls-files", "-z", "*.go"], { cwd: root, encoding: "utf8" });
const files = listed.split("\0").filter((file) => file !== "");
// Go does not skip node_modules: the user's `go test ./...` would compile a file without a module.
const modules = execFileSync("git", ["ls-files", "*/go.mod"], { cwd: root, encoding: "utf8" });
const folders = modules.match(/^.*\/(?=go\.mod$)/gm) ?? [];
for (const file of files.filter((each) => !folders.some((folder) => each.startsWith(folder)))) {
  process.stderr.write(`${file} needs a go.mod in a folder above it\n`);
  process.exitCode = 1;
}
const goRoot = execFileSync("go", ["env", "GOROOT"], { encoding: "utf8" }).trim();
expectSilence(join(goRoot, "bin", "gofmt"), ["-l", ...files], ".", "run gofmt -w on");
// Each program of a package is a module. The other fixtures have faults on purpose.
const vetted = [
  ...new Set(files.flatMap((file) => /^packages\/[\w-]+\/\w+(?=\/main\w*\.go$)/.exec(file) ?? [])),
  "packages/go/test/standard-tests",
  "packages/go/test/fixtures/processes",
  "packages/go/test/fixtures/cluster",
  "packages/go/test/fixtures/file-sequences",
  "packages/go/test/fixtures/raft-styles",
  "packages/go/test/fixtures/repository-uses/app",
  "examples/go-lab",
  "examples/go-server",
];
for (const folder of vetted) expectSilence("go", ["vet", "./..."], folder, `go vet in ${folder}`);
// The driver of part X has one file that it shares with the driver of real servers.
const driver = mkdtempSync(join(tmpdir(), "plan-driver-"));
for (const owner of ["go", "go-labs"])
  cpSync(join(root, "packages", owner, "runtime", "plan"), driver, { recursive: true });
expectSilence("go", ["vet", "./..."], driver, "go vet in packages/go-labs/runtime/plan");
rmSync(driver, { recursive: true });
