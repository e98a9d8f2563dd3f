// Go workspaces, checkouts of other users, and runs that are ended early or repeated.
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

const waits = `package a

import ("sync"; "testing"; "time")

func pileUp(hold func()) {
	var mu sync.Mutex
	go func() { mu.Lock(); hold(); mu.Unlock() }()
	go func() {
		for range time.Tick(time.Second) {
			go func() { mu.Lock(); mu.Unlock() }()
		}
	}()
	time.Sleep(time.Second)
	mu.Lock()
}

func TestDeadlock(t *testing.T) { pileUp(func() { make(chan bool) <- true }) }
func TestLongHold(t *testing.T) { pileUp(func() { time.Sleep(3 * time.Minute) }) }
func TestTimedHold(t *testing.T) { pileUp(func() { <-time.After(3 * time.Minute) }) }
`;
const cwd = project({
  "go.work": "go 1.21\nuse ./a\nuse ./b\n",
  "a/go.mod": "module example.org/a\ngo 1.21\n",
  "a/a_test.go": waits,
  "b/go.mod": "module example.org/b\ngo 1.21\n",
  "b/b_test.go": 'package b\nimport "testing"\nfunc TestData(t *testing.T) {}\n',
  "b/testdata/want": "good",
});
const env = { GOFLAGS: "-buildvcs=auto" };

describe.runIf(has("go", "git"))("in a workspace", () => {
  it("a deadlock ends early, but a long wait for a lock does not", async () => {
    const args = ["--go", "example.org/a/...", "TestDeadlock", "TestLongHold", "-n", "1"];
    const { stdout } = await execute([...args, "--json", "-"], { cwd, env });
    const [stuck, long] = runLines(stdout);
    expect([stuck!.outcome, long!.outcome]).toEqual(["stuck", "pass"]);
    expect(stuck!.seconds).toBeLessThan(120);
  });

  it("a test is not ended early while the holder of its lock waits for a timer", async () => {
    const { stdout } = await execute(["--go", "a", "TestTimedHold", "-n", "1"], { cwd, env });
    expect(stdout).toContain("1 passed, 0 failed");
  });

  it("--resume notices a change in the second module", async () => {
    const args = ["--go", "./a", "./b", "TestData", "-n", "1", "--resume", newDirectory()];
    expect((await execute(args, { cwd, env })).exitCode).toBe(0);
    writeFileSync(join(cwd, "b/testdata/want"), "bad");
    expect((await execute(args, { cwd, env })).exitCode).toBe(5);
  });

  it("a checkout of another user keeps the virtual clock", async () => {
    await execa("git", ["init", "-q"], { cwd });
    const other = {
      GIT_TEST_ASSUME_DIFFERENT_OWNER: "1",
      GIT_CONFIG_GLOBAL: "/dev/null",
      GIT_CONFIG_NOSYSTEM: "1",
    };
    const { stdout } = await execute(["--go", "b", "-n", "1", "--json", "-"], {
      cwd,
      env: { ...env, ...other },
    });
    expect(runLines(stdout)).toMatchObject([{ outcome: "pass", traceHash: expect.any(String) }]);
  });
});

const usesCache = `package a

import ("os"; "testing")

func TestCache(t *testing.T) {
	if entries, err := os.ReadDir("cache/keys"); err != nil || len(entries) > 0 {
		t.Fatal(entries, err)
	}
	os.WriteFile("cache/keys/k", nil, 0600)
	os.RemoveAll("cache")
	os.MkdirAll("cache/keys", 0700)
}

func check(errors ...error) {
	for _, err := range errors {
		if err != nil { panic(err) }
	}
}

func expect(path, want string) {
	if got, _ := os.ReadFile(path); string(got) != want { panic(path + " has " + string(got)) }
}

func TestCreate(t *testing.T) {
	expect("data/keys/new", "")
	check(os.WriteFile("data/keys/new", []byte("new"), 0600), os.Mkdir("data/more", 0700))
	expect("data/keys/old", "old")
}

func TestAppend(t *testing.T) {
	directory, _ := os.Getwd()
	for _, path := range []string{"state", directory + "/data/keys/old"} {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
		file.WriteString("er")
		check(err, file.Close())
		expect(path, "older")
	}
}

func TestRemove(t *testing.T) {
	expect("removed/keys/old", "old")
	if os.Remove("removed") == nil { t.Fatal("removed a directory that has files") }
	check(os.RemoveAll("removed/keys"), os.Remove("removed"))
}

func TestRename(t *testing.T) {
	check(os.Chdir("renamed"), os.Rename("keys/old", "moved"), os.Truncate("moved", 1))
	expect("../renamed/moved", "o")
}

func TestTimes(t *testing.T) {
	check(os.WriteFile("new", []byte("new"), 0600))
	before, _ := os.Stat("new")
	// The real clock of the file system must tick before the copy is made.
	for i := 0; i < 3000; i++ { os.Stat("new") }
	check(os.Truncate("state", 0))
	if after, _ := os.Stat("new"); !after.ModTime().Equal(before.ModTime()) { t.Fatal(after) }
}

func TestShared(t *testing.T) { check(create(os.Getenv("SHARED"))) }

func create(path string) error {
	_, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL, 0600)
	return err
}
`;

describe.runIf(has("go")).each(["native", "wasm"])("%s", (engine) => {
  const cwd = project({
    "go.mod": "module a\ngo 1.21\n",
    "a_test.go": usesCache,
    "data/keys/old": "old",
    "removed/keys/old": "old",
    "renamed/keys/old": "old",
    state: "old",
  });
  const args = ["--go", ".", "-n", "3", "--engine", engine, "-o", newDirectory()];

  it("what a run changes in the package is private to it", async () => {
    mkdirSync(join(cwd, "cache/keys"), { recursive: true });
    const tests = ["TestCache", "TestCreate", "TestAppend", "TestRemove", "TestRename"];
    const { stdout } = await execute([...args, ...tests, "--strict"], { cwd });
    expect(stdout).toMatch(/\n15 passed, 0 failed$/);
    expect(readdirSync(join(cwd, "cache/keys"))).toEqual([]);
    const folders = ["data", "removed", "renamed"];
    for (const folder of folders)
      expect(readdirSync(join(cwd, folder), { recursive: true })).toHaveLength(2);
    for (const file of ["state", ...folders.map((folder) => `${folder}/keys/old`)])
      expect(readFileSync(join(cwd, file), "utf8")).toBe("old");
  });

  it("a copy does not change the times of other files", async () => {
    const { stdout } = await execute([...args, "TestTimes", "--strict"], { cwd });
    expect(stdout).toMatch(/\n3 passed, 0 failed$/);
  });

  it.runIf(has("symlinks")).each(["path", "link"])("a shared %s is reported", async (kind) => {
    const outside = newDirectory();
    if (kind === "link") symlinkSync(outside, join(cwd, "link"));
    const env = { SHARED: join(kind === "link" ? "link" : outside, "lock") };
    const { stdout } = await execute([...args, "TestShared"], { cwd, env });
    expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/failed run wrote to \S+lock, which all runs/);
  });
});

const usesLocks = `package a

import ("io"; "os"; "syscall"; "testing")

func lock(file *os.File, how int) error {
	return syscall.Flock(int(file.Fd()), how|syscall.LOCK_NB)
}

func TestFile(t *testing.T) {
	reader, _ := os.Open("data/db")
	reader.Read(make([]byte, 1))
	if err := lock(reader, syscall.LOCK_SH); err != nil { t.Fatal(err) }
	if rest, _ := io.ReadAll(reader); string(rest) != "ld" { t.Fatal(rest) }
	writer, _ := os.OpenFile("data/db", os.O_RDWR, 0)
	defer writer.Close()
	if lock(writer, syscall.LOCK_EX) == nil { t.Fatal("the reader's lock had no effect") }
	reader.Close()
	if err := lock(writer, syscall.LOCK_EX); err != nil { t.Fatal(err) }
}

func TestDirectory(t *testing.T) {
	first, _ := os.Open("data")
	defer first.Close()
	if err := lock(first, syscall.LOCK_EX); err != nil { t.Fatal(err) }
	os.WriteFile("data/new", nil, 0600)
	second, _ := os.Open("data")
	if lock(second, syscall.LOCK_EX) == nil { t.Fatal("the first lock had no effect") }
}

func TestBoth(t *testing.T) { TestDirectory(t); TestFile(t) }
`;

it.runIf(has("go"))("a lock on one of the package's files works as in go test", async () => {
  const cwd = project({ "go.mod": "module a\n", "a_test.go": usesLocks, "data/db": "old" });
  const args = ["--go", ".", "-n", "4", "-p", "4", "--engine", "native", "--strict"];
  expect((await execute(args, { cwd })).stdout).toMatch(/\n12 passed, 0 failed$/);
  expect((await execa("go", ["test", "-vet=off"], { cwd })).stdout).toContain("PASS");
});

const meetsOtherRun = `package a

import ("os"; "testing")

func TestMeet(t *testing.T) {
	os.CreateTemp("cache", "")
	if entries, _ := os.ReadDir("cache"); len(entries) != 2 { t.Fatal(entries) }
}
`;

it.runIf(has("go"))("runs in real time do not share a directory of the package", async () => {
  const cwd = project({ "go.mod": "module a\n", "a_test.go": meetsOtherRun, "cache/old": "" });
  const { stdout } = await execute(["--go", ".", "--clock", "real", "-p", "2", "-n", "4"], { cwd });
  expect(stdout).toMatch(/\n4 passed, 0 failed$/);
  expect(readdirSync(join(cwd, "cache"))).toEqual(["old"]);
});
