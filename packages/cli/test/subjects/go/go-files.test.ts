// A Go run sees its files as under `go test`, and never changes the checkout.
import fs from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { repetition } from "../../../../../scripts/tiers.mjs";
import { bin, environment, newDirectory, runLines, start, until } from "../../support/command.ts";
import { project } from "../../support/project.ts";

/** With the ctime, even a change that was undone shows. */
function stateOf(path: string): unknown {
  const stats = fs.lstatSync(path);
  const names = stats.isDirectory() ? fs.readdirSync(path) : [];
  return { path, ctime: stats.ctimeMs, entries: names.map((name) => stateOf(join(path, name))) };
}

const squeezed = (text: string) => text.replaceAll(/\s+/g, " ");

describe.runIf(has("go", "linux", "coreutils", "tar", "setpriv"))("random file operations", () => {
  const count = repetition({ usual: 24, nightly: 200 });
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

  // Without these capabilities, permissions apply to root as to any user.
  const unprivileged = ["setpriv", "--bounding-set=-dac_override,-dac_read_search,-fowner"];
  const users = [
    { user: "this user", prefix: [] },
    ...(process.getuid?.() === 0 ? [{ user: "an unprivileged user", prefix: unprivileged }] : []),
  ];

  it.each(users)("agree with go test on both engines, for $user", async ({ prefix }) => {
    const env = { ...environment, TRANSCRIPTS: newDirectory(), TMPDIR: newDirectory() };
    const run = (...command: string[]) =>
      execa("env", [...prefix, ...command], { cwd, env, reject: false });
    const binary = join(newDirectory(), "test");
    await execa("go", ["test", "-c", "-vet=off", "-o", binary], { cwd });
    const tests = seeds.flatMap((seed) => [`TestGo${seed}`, `TestPrograms${seed}`]);
    const record = `for test; do (${fixtures}); "$0" -test.run "^$test$"; done; ${fixtures}
      chmod -R u+rwx "$TMPDIR"; rm -r "$TMPDIR"/*`;
    expect(await run("sh", "-ec", record, binary, ...tests)).toMatchObject({ exitCode: 0 });

    const before = stateOf(checkout);
    for (const engine of ["native", "wasm"]) {
      const args = ["--go", ".", "-n", "2", "-p", "2", "--engine", engine, "-o", newDirectory()];
      const { stdout, stderr } = await run(process.execPath, bin, ...args, "--json", "-");
      const runs = runLines(stdout);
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
    const env = { READY: join(newDirectory(), "ready") };
    const command = stress(["TestEndless", "--engine", engine], env);
    await until(() => fs.existsSync(env.READY));
    command.kill("SIGKILL");
    await command;
    expect(stateOf(cwd)).toEqual(before);
    expect((await stress(["TestChange", "-n", "3", "--engine", engine])).exitCode).toBe(0);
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

  it("is used by one run at a time if the fixtures are too large to copy", async () => {
    fs.writeFileSync(join(cwd, "testdata/image"), "");
    fs.truncateSync(join(cwd, "testdata/image"), 2 ** 31);
    const { stdout, stderr } = await stress(["TestPutBack", "-n", "12", "-p", "4"]);
    expect(squeezed(stderr)).toContain("in the package's directory, one at a time");
    expect(stdout).toContain("12 passed, 0 failed");
  });

  it("is changed in real time only if the user asks for that clock", async () => {
    const { cwd, output, stress } = writingProject({
      "b_test.go":
        'package a\nimport ("io"; "runtime/pprof")\n' +
        "func init() { pprof.StartCPUProfile(io.Discard) }",
    });
    const before = stateOf(cwd);
    const { stdout, stderr } = await stress(["TestFail", "-n", "4", "-p", "2", "--json", "-"]);
    expect(stderr).toContain("the tests run in real time");
    const reasons = runLines(stdout).map(({ reason }) => reason);
    expect(reasons).toEqual(Array(4).fill(expect.stringContaining(`in ${cwd}`)));
    const replay = await start(["replay", output, "-n", "2", "-o", newDirectory()], { cwd });
    expect(replay.exitCode).toBe(1);
    expect(stateOf(cwd)).toEqual(before);
    await stress(["TestChange", "-n", "1", "--clock", "real"]);
    expect(fs.readFileSync(join(cwd, "testdata/wal"), "utf8")).toBe("new");
  });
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
