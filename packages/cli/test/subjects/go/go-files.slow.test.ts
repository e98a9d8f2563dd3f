// A Go run sees its files as under `go test`, and never changes the checkout.
import fs from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines, scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import {
  bin,
  environment,
  runLines,
  start as startAsAnyone,
  until,
} from "../../support/command.ts";
import { asOrdinaryUser } from "../../support/ordinary-user.ts";

const through = asOrdinaryUser();
const start: typeof startAsAnyone = (args, options) => startAsAnyone(args, { ...options, through });

/** With the ctime, even a change that was undone shows. */
function stateOf(path: string): unknown {
  const stats = fs.lstatSync(path);
  const names = stats.isDirectory() ? fs.readdirSync(path) : [];
  return { path, ctime: stats.ctimeMs, entries: names.map((name) => stateOf(join(path, name))) };
}

const squeezed = (text: string) => text.replaceAll(/\s+/g, " ");

describe.runIf(has("go", "linux", "coreutils", "tar", "setpriv"))("random file operations", () => {
  const count = scaled(8);
  const seeds = Array.from({ length: count }, (_, seed) => seed);
  const declarations = seeds.map(
    (seed) => `func TestGo${seed}(t *testing.T) { run(t, ${seed}, goOperations) }
      func TestPrograms${seed}(t *testing.T) { run(t, ${seed}, goOperations, programs) }`,
  );
  const source = "../../../../go/test/fixtures/file-sequences/sequences_test.go";
  const checkout = project({
    ".git/HEAD": "",
    "module/go.mod": "module m\ngo 1.21\n",
    "module/sequences/sequences_test.go": fs.readFileSync(new URL(source, import.meta.url), "utf8"),
    "module/sequences/a_test.go": `package sequences\nimport "testing"\n${declarations.join("\n")}`,
  });
  const cwd = join(checkout, "module/sequences");
  const fixtures = `mkdir -p testdata; chmod -R u+rwx testdata; rm -rf testdata ../../common
    mkdir -p testdata/a/deep testdata/b testdata/empty testdata/sealed; cd testdata
    for file in wal a/1 a/deep/2 b/1 sealed/3 ../../../common; do echo $file >$file; done
    ln -s a/1 relative; ln -s "$PWD/b/1" absolute; ln -s a directory; ln -s none dangling
    ln -s "${checkout}/common" beyond; chmod a-w sealed sealed/3`;

  it("agree with go test", async () => {
    const env = { ...environment, TRANSCRIPTS: newDirectory(), TMPDIR: newDirectory() };
    const run = (...command: string[]) =>
      execa("env", [...through, ...command], { cwd, env, reject: false });
    const binary = join(newDirectory(), "test");
    await execa("go", ["test", "-c", "-vet=off", "-o", binary], { cwd });
    const tests = seeds.flatMap((seed) => [`TestGo${seed}`, `TestPrograms${seed}`]);
    const record = `for test; do (${fixtures}); "$0" -test.run "^$test$"; done; ${fixtures}
      chmod -R u+rwx "$TMPDIR"; rm -r "$TMPDIR"/*`;
    expect(await run("sh", "-ec", record, binary, ...tests)).toMatchObject({ exitCode: 0 });

    const before = stateOf(checkout);
    for (const engine of engines) {
      const args = ["--go", ".", "-n", "3", "-p", "2", "--engine", engine, "-o", newDirectory()];
      const { stdout, stderr } = await run(process.execPath, bin, ...args, "--json", "-");
      // The tests skip themselves in the first run, in which they share a process.
      const runs = runLines(stdout).filter(({ iteration }) => iteration > 0);
      expect(runs.filter(({ outcome }) => outcome !== "pass")).toEqual([]);
      expect(runs, stderr).toHaveLength(4 * count);
      expect(runs.filter((each) => each.test.startsWith("TestGo") && !each.traceHash)).toEqual([]);
      expect(stateOf(checkout)).toEqual(before);
      expect(fs.readdirSync(env.TMPDIR)).toEqual([]);
    }
    await run("chmod", "-R", "u+w", "testdata");
  });
});

const writes = `package a

import ("os"; "path/filepath"; "runtime"; "testing"; "time")

func TestMain(m *testing.M) {
	os.WriteFile("testdata/main", nil, 0600)
	m.Run()
}

func change(t *testing.T) {
	if got, _ := os.ReadFile("testdata/wal"); string(got) != "old" { t.Fatal("not restored") }
	_, source, _, _ := runtime.Caller(0)
	os.WriteFile(filepath.Dir(source)+"/testdata/wal", []byte("new"), 0600)
}

func TestChange(t *testing.T) { change(t) }

func TestPutBack(t *testing.T) {
	change(t)
	time.Sleep(20 * time.Millisecond)
	os.WriteFile("testdata/wal", []byte("old"), 0600)
}

func TestOnlyReal(t *testing.T) {
	change(t)
	if os.Getenv("RAFT_STRESS_WORKER") == "" { t.Fatal("simulated") }
}

func TestFail(t *testing.T) {
	change(t)
	directory, _ := os.Getwd()
	t.Fatal("in", directory)
}

func TestLists(t *testing.T) { os.ReadDir(".") }
func TestOpens(t *testing.T) { os.ReadFile(string([]byte{'d'}) + "ebug.txt") }

func TestEndless(t *testing.T) {
	change(t)
	os.WriteFile(os.Getenv("READY"), nil, 0600)
	for { os.Stat("testdata") }
}
`;

function writingProject(more: Record<string, string> = {}) {
  const files = { "go.mod": "module a\ngo 1.21\n", "a_test.go": writes, "testdata/wal": "old" };
  const cwd = project({ ...files, ...more });
  const output = newDirectory();
  const stress = (args: string[], env = {}) =>
    start(["--go", ".", "-o", output, ...args], { cwd, env });
  return { cwd, output, stress };
}

describe.runIf(has("go", "linux"))("the checkout", () => {
  const { cwd, output, stress } = writingProject();

  it("is not changed by a control run", async () => {
    const before = stateOf(cwd);
    const { stdout } = await stress(["TestOnlyReal", "-n", "2", "--explain-budget", "1h"]);
    expect(squeezed(stdout)).toMatch(/pass\w+ in real time/);
    expect(stateOf(cwd)).toEqual(before);
    const artifacts = join(output, "TestOnlyReal_0.artifacts");
    const saved = fs.readdirSync(artifacts, { recursive: true });
    expect(saved).toEqual(["testdata", "testdata/main", "testdata/wal"]);
  });

  it.each(["native", "wasm"])("is intact after a kill, on the %s engine", async (engine) => {
    const before = stateOf(cwd);
    const env = { READY: join(newDirectory(), "ready"), TMPDIR: newDirectory() };
    const command = stress(["TestEndless", "--engine", engine], env);
    await until(() => fs.existsSync(env.READY));
    command.kill("SIGKILL");
    await command;
    expect(stateOf(cwd)).toEqual(before);
    expect(fs.readdirSync(env.TMPDIR)).not.toEqual([]);
    expect((await stress(["TestChange", "-n", "3", "--engine", engine], env)).exitCode).toBe(0);
    expect(fs.readdirSync(env.TMPDIR)).toEqual([]);
  });

  it("is copied without a large file that no test mentions", async () => {
    fs.writeFileSync(join(cwd, "debug.txt"), "");
    fs.truncateSync(join(cwd, "debug.txt"), 2 ** 31);
    const before = stateOf(cwd);
    const { stderr, exitCode } = await stress(["TestChange", "-n", "3"]);
    expect(squeezed(stderr)).toContain("without 'debug.txt', because the limit is 100 MB");
    expect(exitCode).toBe(0);
    expect(stateOf(cwd)).toEqual(before);
  });

  it.each(engines)("does not pass a test that looks for that file, on %s", async (engine) => {
    fs.writeFileSync(join(cwd, "debug.txt"), "");
    fs.truncateSync(join(cwd, "debug.txt"), 2 ** 31);
    for (const test of ["TestLists", "TestOpens"]) {
      const { stdout, stderr, exitCode } = await stress([test, "-n", "1", "--engine", engine]);
      expect(squeezed(stdout + stderr)).toContain("A test has looked for debug.txt or listed");
      expect(exitCode).toBe(74);
    }
  });

  it("is used by one run at a time if the fixtures are too large to copy", async () => {
    fs.writeFileSync(join(cwd, "testdata/image"), "");
    fs.truncateSync(join(cwd, "testdata/image"), 2 ** 31);
    const { stdout, stderr } = await stress(["TestPutBack", "-n", "12", "-p", "4"]);
    expect(squeezed(stderr)).toContain("in the package's directory, one at a time");
    expect(stdout).toContain("12 passed, 0 failed");
  });

  it("is not changed by a package that needs real time, nor by its replay", async () => {
    const { cwd, output, stress } = writingProject({
      "b_test.go":
        'package a\nimport ("io"; "runtime/pprof")\n' +
        "func init() { pprof.StartCPUProfile(io.Discard) }",
    });
    const before = stateOf(cwd);
    const { stdout, stderr } = await stress(["TestFail", "-n", "3", "-p", "2", "--json", "-"]);
    expect(stderr).toContain("the tests run in real time");
    const reasons = runLines(stdout).map(({ reason }) => reason);
    expect(reasons).toEqual(Array(3).fill(expect.stringContaining(`in ${cwd}`)));
    const replay = await start(["replay", output, "-n", "2", "-o", newDirectory()], { cwd });
    expect(replay.exitCode).toBe(1);
    expect(stateOf(cwd)).toEqual(before);
  });
});

describe.runIf(has("go", "git", "linux"))("a module below the root of a linked worktree", () => {
  const source = new URL("../../../../go/test/fixtures/repository-uses", import.meta.url);
  const top = newDirectory();
  beforeAll(async () => {
    fs.cpSync(source, join(top, "main"), { recursive: true });
    const script = `git init; git add .; git -c user.name=A -c user.email=a@example.org commit -m a
      git worktree add ../topic`;
    await execa("sh", ["-ec", script], { cwd: join(top, "main") });
  });

  const cases = ["native", "wasm"].flatMap((engine) =>
    ["TestRelative", "TestRoot", "TestSibling", "TestPrograms"].map((test) => ({ engine, test })),
  );
  it.each(cases)("passes $test in a copy, on the $engine engine", async ({ engine, test }) => {
    const before = stateOf(top);
    const args = ["--go", ".", test, "-n", "2", "-p", "1", "--engine", engine];
    // As in a hook of Git.
    const env = { GIT_DIR: join(top, "main/.git/worktrees/topic") };
    const cwd = join(top, "topic/app");
    const { stdout } = await start([...args, "-o", newDirectory()], { cwd, env });
    expect(stdout).toContain("2 passed, 0 failed");
    expect(stdout.match(/Passing runs changed tracked files/g)).toHaveLength(1);
    expect(stateOf(top)).toEqual(before);
  });
});

it.runIf(has("go", "linux"))("what a direct system call creates is removed", async () => {
  const cwd = project({
    "go.mod": "module a\ngo 1.21\n",
    "data/kept": "",
    "a_test.go": `package a
      import ("runtime"; . "syscall"; "testing"; "unsafe")
      var names = [3][7]byte{}
      func path(i byte) uintptr {
        names[i] = [...]byte{'d', 'a', 't', 'a', '/', 'a' + i, 0}
        return uintptr(unsafe.Pointer(&names[i]))
      }
      const here = ^uintptr(99)
      func must(_, _ uintptr, err Errno) { if err != 0 { panic(err) } }
      func TestRaw(t *testing.T) { must(RawSyscall(SYS_MKDIRAT, here, path(0), 0700)) }
      func TestOpen(t *testing.T) {
        if runtime.GOARCH == "amd64" { must(Syscall(2, path(1), O_CREAT|O_EXCL, 0600)) }
      }
      func TestMknod(t *testing.T) {
        if runtime.GOARCH == "amd64" { must(Syscall(133, path(2), S_IFREG|0600, 0)) }
      }`,
  });
  const args = ["--go", ".", "-n", "3", "-p", "1", "-o", newDirectory()];
  expect((await start(args, { cwd })).stdout).toContain("9 passed, 0 failed");
});

it.runIf(has("go", "cc"))("what C code changes is restored", async () => {
  const cwd = project({
    "go.mod": "module a\ngo 1.21\n",
    "a.go": `package a
      // #include <stdio.h>
      // int drop(void) { return remove("testdata/deep/wal"); }
      import "C"
      func drop() bool { return C.drop() == 0 }`,
    "a_test.go": `package a
      import "testing"
      func TestDrop(t *testing.T) { if !drop() { t.Fatal("no file") } }`,
    "testdata/deep/wal": "",
  });
  const before = stateOf(cwd);
  const { stdout } = await start(["--go", ".", "-n", "3", "-p", "1", "-o", newDirectory()], {
    cwd,
  });
  expect(stdout).toContain("3 passed, 0 failed");
  expect(stateOf(cwd)).toEqual(before);
});
