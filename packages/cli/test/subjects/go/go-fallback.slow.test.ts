// Tests which engine runs Go tests if the native one cannot, and what the command says about it.
// engine/test/library.slow.test.ts has each way in which a patch of the standard library can fail.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { asOnMac, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { standalone } from "../../support/standalone.ts";

const small = join(standalone("packages/cli/test/fixtures/go-select"), "b");

/** A module with a program, whose tests may start it. */
const withProgram = project({
  "go.mod": "module p\n\ngo 1.20\n",
  "p_test.go":
    'package p\n\nimport ("os/exec"; "testing")\n\n' +
    "func TestPasses(t *testing.T) { _ = exec.Command }\n",
  "server/main.go": "package main\n\nfunc main() {}\n",
});

/** Its tests do not compile as WebAssembly. */
const onlyForLinux = project({
  "go.mod": "module p\n\ngo 1.20\n",
  "p_test.go":
    'package p\n\nimport ("syscall"; "testing")\n\n' +
    "func TestPasses(t *testing.T) { _ = syscall.Flock }\n",
});

const run = (folder: string, env: Record<string, string | undefined>, ...args: string[]) =>
  execute(["--go", folder, "-n", "1", ...args], { env });
const runOnMac = (folder: string, ...args: string[]) =>
  start(["--go", folder, "-n", "1", ...args], { env: asOnMac });

/** Returns the variable for a Go that is this one, but for one file of its library. */
async function goWith(file: string, change: (text: string) => string) {
  const copy = (from: string, to: string, [next, ...rest]: readonly string[]) => {
    mkdirSync(to, { recursive: true });
    for (const name of readdirSync(from))
      if (name !== next) symlinkSync(join(from, name), join(to, name));
    const [source, target] = [join(from, next!), join(to, next!)];
    if (rest.length > 0) copy(source, target, rest);
    else writeFileSync(target, change(existsSync(source) ? readFileSync(source, "utf8") : ""));
  };
  const GOROOT = newDirectory();
  copy((await execa("go", ["env", "GOROOT"])).stdout, GOROOT, ["src", ...file.split("/")]);
  return { GOROOT };
}

const canRun = has("linux", "go");

describe.runIf(canRun)("--go without the native engine", () => {
  it("uses WebAssembly if a place is missing, unless --engine native is given", async () => {
    const env = await goWith("net/http/server.go", (text) =>
      text.replaceAll("const size =", "const size int ="),
    );
    const why = /cannot patch the standard library of \S+: in package net\/http, .*serve.*; /;
    const { stdout, stderr } = await run(small, env);
    expect(stderr).toMatch(new RegExp(`run as WebAssembly, .*${why.source}update raft-stress`));
    expect(stdout).toMatch(/ virtual clock (.*\n)+2 passed, 0 failed$/);
    const asked = await run(small, env, "--engine", "native");
    expect(asked.stderr).toMatch(new RegExp(`--engine native cannot be used: .*${why.source}`));
    expect(asked).toMatchObject({ stdout: "", exitCode: 3 });
  });

  it("uses real time if neither engine can patch the library", async () => {
    const env = await goWith("plugin/plugin.go", (text) => text.replace("func Open", "func Load"));
    const real = await run(withProgram, env);
    expect(real.stderr).toMatch(/build the programs .* yourself.*there is no func Open; /);
    expect(real.stderr).toMatch(/in real time, .* no func Open; update raft-stress/);
    expect(real.stdout).toMatch(/\n1 passed, 0 failed$/);
  });

  it("uses WebAssembly if the changed library does not compile", async () => {
    const clash = "//go:build faketime\n\npackage testing\n\nfunc raftStressFail() {}\n";
    const { stdout, stderr } = await run(small, await goWith("testing/new.go", () => clash));
    expect(stderr).toMatch(/run as WebAssembly, .* does not compile .*raftStressFail redecl/);
    expect(stdout).toMatch(/ virtual clock (.*\n)+2 passed, 0 failed$/);
  });

  it("uses WebAssembly if the changed library crashes", async () => {
    const crash = '//go:build faketime\n\npackage testing\n\nfunc init() { panic("new") }\n';
    const { stdout, stderr } = await run(small, await goWith("testing/new.go", () => crash));
    expect(stderr).toMatch(/run as WebAssembly, .* lists no tests/);
    expect(stdout).toMatch(/ virtual clock (.*\n)+2 passed, 0 failed$/);
  });

  it("goes on in real time if its change of the library does not compile", async () => {
    const clash = "package exec\n\nfunc (c *Cmd) raftStressRefresh() {}\n";
    const env = await goWith("os/exec/new.go", () => clash);
    const { stdout, stderr } = await run(withProgram, env, "--clock", "real");
    expect(stderr).toMatch(/build the programs .* does not compile .*raftStressRefresh/);
    expect(stdout).toMatch(/\n1 passed, 0 failed$/);
  });

  it("tells the user of a Mac what is lost, and how to get it", async () => {
    const advice = "use Linux in Docker, a VM or WSL \\(see raft-stress help platforms\\)$";
    const wasm = await runOnMac(small);
    expect(wasm.stderr).toMatch(new RegExp(`as WebAssembly, .* no debugger.*${advice}`, "m"));
    expect(wasm.exitCode).toBe(0);
    const docker = /in Docker:\n {2}docker compose -f \S+ run .* linux raft-stress .*--go /;
    expect(wasm.stderr).not.toMatch(docker);
    const native = await runOnMac(small, "--engine", "native");
    expect(native).toMatchObject({ exitCode: 3, stderr: expect.stringMatching(docker) });
    const real = await runOnMac(onlyForLinux, "-coverprofile", "cover.out");
    expect(real.stderr).toMatch(new RegExp(`real time, so no invariant is .*${advice}`, "m"));
    expect(real.stderr).toContain("needs the virtual clock; missing or incomplete: cover.out");
    expect(real.stderr).toMatch(docker);
    expect(real.exitCode).toBe(74);
  });

  it("does not compile natively for another machine", async () => {
    const { stderr, exitCode } = await run(small, { GOARCH: "386" }, "-q");
    expect(stderr).toMatch(/^raft-stress: the tests run as Web.* compiles for linux\/386.*$/);
    expect(exitCode).toBe(0);
  });

  it("stays native with -buildmode=pie in GOFLAGS, and leaves that out", async () => {
    const env = { GOFLAGS: "-buildmode=pie" };
    const { stdout, stderr } = await run(small, env, "--engine", "native");
    expect(stderr).toContain("-buildmode=pie in GOFLAGS is ignored");
    expect(stdout).toMatch(/ virtual clock (.*\n)+2 passed, 0 failed$/);
  });
});
