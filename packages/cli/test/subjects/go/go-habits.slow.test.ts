// Tests that what works with `go test` works with --go.

import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it, vi } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { withProgress } from "../../../../go/src/subject/go-package.ts";
import { anyCause } from "../../../../go-output/src/any-cause.ts";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { bin, type CommandOptions, environment, runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { standalone } from "../../support/standalone.ts";

const habits = standalone("packages/go/test/fixtures/habits");
const withGoFlags = (flags: string) => ({ GOFLAGS: `${process.env.GOFLAGS ?? ""} ${flags}` });

/** Runs each test once, in the module. `results`: the reason of each test, or its outcome. */
async function go(args: readonly string[], options: CommandOptions = {}) {
  const own = ["-count=1", "--json", "-", "-o", newDirectory(), "--go"];
  const end = await execute([...own, ...args], { cwd: habits, ...options });
  const runs = runLines(end.stdout);
  const results = runs.map(({ test, outcome, reason }) => [test, reason ?? outcome]);
  return { ...end, runs, results: Object.fromEntries(results) as Record<string, string> };
}

describe.runIf(has("go"))("--go, as go test", () => {
  it.each(["virtual", "real"])("passes flags on, also in replays (%s clock)", async (clock) => {
    const flags = ["-short", "-run", "Flags|Roles/^l", "-args", "-name=a b"];
    const { results, runs, stderr } = await go([".", "--clock", clock, "--stats", ...flags]);
    const seen = "short true, name a b, version unknown";
    expect(results).toEqual({ TestFlags: expect.stringContaining(seen), TestRoles: "pass" });
    expect(stderr).toMatch(/replay: .* --test-args '-test\.short .* "-name=a b"' /);
    expect((await execute(["replay", runs[0]!.log!])).stdout).toContain(seen);
  });

  it("stops all tests with -failfast, and names the line of an Example that differs", async () => {
    const args = [".", "Example", "TestRoles", "-failfast", "-n", "3"];
    const { results, runs, exitCode } = await go(args);
    // The two have shared the first process.
    expect(runs).toHaveLength(2);
    expect(results).toEqual({
      Example_members: "Example_members printed `leader: none`, expected `leader: first`",
      TestRoles: expect.stringContaining("it is broken"),
    });
    expect(exitCode).toBe(1);
  });

  it("builds with GOFLAGS, and says which of them do not apply", async () => {
    const folder = newDirectory();
    const [source, overlay] = [join(folder, "other.go"), join(folder, "overlay.json")];
    const original = join(habits, "habits.go");
    writeFileSync(source, readFileSync(original, "utf8").replace("votes < 0", "votes == 1"));
    writeFileSync(overlay, JSON.stringify({ Replace: { [original]: source } }));
    const version = "-ldflags=-X=example.org/habits.Version=7";
    const env = withGoFlags(`-tags=integration ${version} -overlay=${overlay} -short -cover -json`);
    const { results, stderr } = await go([".", "^Test"], { env });
    expect(results).toEqual({
      TestFlags: expect.stringContaining("short true, name none, version 7"),
      TestRoles: expect.stringContaining("panic: negative votes"),
      TestOnce: "pass",
      TestSetting: "pass",
      TestTagged: "pass",
    });
    expect(stderr).toContain("-cover in GOFLAGS does not apply");
    expect(stderr).not.toContain("real time");
  });

  it("gives tests the user's variables, and says in a replay that one differs", async () => {
    const { runs, stderr } = await go([".", "TestSetting"], { env: { HABITS_TOKEN: "a secret" } });
    const log = runs[0]!.log!;
    expect(readFileSync(log, "utf8")).toMatch(/\nhashes of variables: .*HABITS_TOKEN=\w{4}\b/);
    expect(readFileSync(log, "utf8") + stderr).not.toContain("a secret");
    const replay = async (env: Record<string, string>) =>
      (await execute(["replay", log], { env })).stdout;
    expect(await replay({ HABITS_TOKEN: "a secret", OTHER: "x".repeat(9999) })).toContain(
      "The same run as in the log",
    );
    expect(await replay({})).toMatch(/Not the same run .*: the variable HABITS_TOKEN differs\./);
  });

  it("finds files beside the module, and names them by their real paths", async () => {
    const cwd = project({
      "fixtures/name.txt": "a name",
      "store/go.mod": "module example.org/store\n\ngo 1.20\n",
      "store/store_test.go": `package store

import (
	"flag"
	"os"
	"runtime"
	"testing"
)

func TestReads(t *testing.T) {
	// Ginkgo refuses this flag.
	flag.Visit(func(f *flag.Flag) {
		if f.Name == "test.parallel" {
			t.Fatal(f.Name)
		}
	})
	_, file, _, _ := runtime.Caller(0)
	text, _ := os.ReadFile("../fixtures/name.txt")
	t.Fatalf("%s in %s", text, file)
}
`,
    });
    const { runs } = await go(["store"], { cwd });
    expect(readFileSync(runs[0]!.log!, "utf8")).toContain(
      `a name in ${realpathSync(cwd)}/store/store_test.go`,
    );
  });

  it("lists the code that no run has reached, and writes a profile for Go", async () => {
    const profile = join(newDirectory(), "profile");
    const args = [".", "TestRoles", "-count=3", `-coverprofile=${profile}`];
    const { stderr, runs } = await go(args);
    expect(stderr).toContain(`missed branches:
  habits.go:11-12, in Role
    if votes < 0 {
  habits.go:17-21, never called
    func Unused(`);
    // The runs fail, and count nevertheless.
    expect(readFileSync(profile, "utf8")).toMatch(/^example.org\/habits\/habits.go:8\.\S+ 1 3$/m);
    const { stdout } = await execa("go", ["tool", "cover", "-func", profile], { cwd: habits });
    expect(stdout).toMatch(/Role\s+80.0%\n.*Unused\s+0.0%/);
    expect((await execute(["replay", runs[0]!.log!])).stdout).toContain(
      "The same run as in the log",
    );
  });

  it("runs a package in the cache of modules on the virtual clock", async () => {
    const GOMODCACHE = project({
      "small@v1.0.0/go.mod": "module small\n\ngo 1.20\n",
      "small@v1.0.0/small_test.go":
        'package small\nimport "testing"\nfunc TestLoops(*testing.T) { for range "ab" {} }\n',
    });
    const { stderr, results } = await go([join(GOMODCACHE, "small@v1.0.0")], {
      env: { GOMODCACHE },
    });
    expect(stderr).toContain("· virtual clock ·");
    expect(results).toEqual({ TestLoops: "pass" });
  });

  it("shows the message of a failure that does not repeat", async () => {
    const env = { HABITS_MARK: join(newDirectory(), "mark") };
    const { runs, stderr } = await go([".", "TestOnce"], { env });
    expect(runs[0]!.outcome).toBe("nondeterministic");
    expect(stderr).toMatch(
      /\nworld_test.go:\d+: the first run\n[\s\S]*the same seed produced a different/,
    );
  });

  it("quotes the line in which the outputs of a seed differ", async () => {
    const mark = join(newDirectory(), "mark");
    const directory = project({
      "go.mod": "module marks\n\ngo 1.21\n",
      "a_test.go": `package marks
        import ("os"; "testing")
        func TestMark(t *testing.T) {
          text, _ := os.ReadFile(os.Getenv("MARK"))
          _ = os.WriteFile(os.Getenv("MARK"), []byte("two"), 0o600)
          println(string(text))
          t.Fail()
        }`,
    });
    writeFileSync(mark, "one");
    const { stderr } = await go([directory], { env: { MARK: mark } });
    expect(stderr.replace(/\s+/g, " ")).toContain('but other output: "one", then "two"');
  });

  const isRoot = process.getuid?.() === 0;
  const canBeUser = has("linux") && (!isRoot || has("setpriv"));

  it.runIf(canBeUser)("works without the rights of root, and with a read-only cache", async () => {
    const cwd = project({
      "go.mod": "module example.org/modes\n\ngo 1.20\n",
      "modes_test.go": `package modes

import (
	"os"
	"os/exec"
	"testing"
)

var _ = exec.Command

func TestReadOnly(t *testing.T) {
	folder, _ := os.MkdirTemp("", "")
	os.WriteFile(folder+"/file", nil, 0o444)
	os.Chmod(folder, 0o555)
}

func TestUnreadable(t *testing.T) {
	os.WriteFile(os.TempDir()+"/file", nil, 0)
	_, err := os.ReadFile(os.TempDir() + "/file")
	t.Fatal(err)
}
`,
    });
    mkdirSync(join(cwd, "database"), { mode: 0 });
    const [TMPDIR, XDG_CACHE_HOME] = [newDirectory(), newDirectory()];
    chmodSync(XDG_CACHE_HOME, 0o500);
    // What interrupted compilations have left long ago.
    const cache = join(TMPDIR, `raft-stress-go-${process.getuid!()}`);
    for (let i = 0; i < 40; i++) {
      mkdirSync(join(cache, `work-raft_stress_${i}`), { recursive: true });
      utimesSync(join(cache, `work-raft_stress_${i}`), 0, 0);
    }
    const { stdout: GOCACHE } = await execa("go", ["env", "GOCACHE"]);
    const asUser = isRoot ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];
    const [file, ...args] = [...asUser, process.execPath, bin, "--go", "-n", "1", "--json", "-"];
    const env = { ...environment, TMPDIR, XDG_CACHE_HOME, GOCACHE };
    const { stdout, exitCode } = await execa(file!, args, { cwd, env, reject: false });
    chmodSync(join(cwd, "database"), 0o700);
    expect(runLines(stdout).map(({ outcome, reason }) => reason ?? outcome)).toEqual([
      "pass",
      expect.stringContaining("permission denied"),
    ]);
    expect(exitCode).toBe(1);
    expect(readdirSync(TMPDIR).filter((name) => /^raft-stress-\w{6}$/.test(name))).toEqual([]);
    expect(readdirSync(cache).filter((name) => name.startsWith("work-")).length).toBeLessThan(30);
  });

  it("has the tests of several packages in one table, and no words of TestMain", async () => {
    const { results, runs, stderr, exitCode } = await go([
      "./...",
      "-skip",
      "Flags|Example|Setting|Once",
    ]);
    expect(results).toEqual({
      "habits.TestRoles": expect.stringContaining("it is broken"),
      "habits/prints.TestRoles": "pass",
    });
    expect(stderr).toMatch(/returns was skipped: .*\nskipped: there is no cluster\n/);
    expect(stderr).not.toContain("real time");
    expect(exitCode).toBe(1);
    const replayed = await execute(["replay", runs[0]!.log!]);
    expect(replayed.stdout).toContain("The same run as in the log");
  });

  it("tests the other packages if one does not compile, and then fails", async () => {
    const cwd = newDirectory();
    cpSync(habits, cwd, { recursive: true });
    writeFileSync(join(cwd, "returns", "broken.go"), "package returns\n\nvar x int = y\n");
    const { results, stderr, exitCode } = await go(["prints", "./returns"], { cwd });
    expect(results).toEqual({ "prints.TestRoles": "pass" });
    expect(stderr).toContain("undefined: y");
    expect(exitCode).toBe(74);
    expect((await execute(["--go", "prints", "./returns", "--dry-run"], { cwd })).exitCode).toBe(
      74,
    );
  });

  it.each([
    [["./prints", "./returns"]],
    [["prints", "--go", "returns"]],
    [["example.org/habits/prints", "example.org/habits/returns"]],
  ])("finds the packages of %j", async (words) => {
    const { stdout } = await execute(["list", "--go", ...words], { cwd: habits });
    expect(stdout).toBe("prints.TestRoles\nreturns.TestRoles");
  });

  it("lists the fuzz tests and the examples that Go runs", async () => {
    const source = `package a
import ("fmt"; "testing")
func FuzzA(f *testing.F) {}
func Example_silent() {}
func Example_prints() {
  fmt.Println(1)
  // Output: 1
}`;
    const cwd = project({ "go.mod": "module a\n", "a_test.go": source });
    expect((await execute(["list"], { cwd })).stdout).toBe("FuzzA\nExample_prints");
  });
});

it("finds the message of a Ginkgo suite", () => {
  const output = `• [FAILED] [0.000 seconds]
a leader [It] is elected
  [FAILED] in [It] - /src/election_test.go:14 @ 01/01/27 00:00:00

  [FAILED] Expected
      <int>: 2
  to equal
      <int>: 1
  In [It] at: /src/election_test.go:14 @ 01/01/27 00:00:00
FAIL! -- 1 Passed | 1 Failed | 0 Pending | 0 Skipped
--- FAIL: TestElection (0.00s)
`;
  expect(anyCause(output)?.reason).toBe(
    "Expected <int>: 2 to equal <int>: 1 in election_test.go:14",
  );
});

it("shows that a long compilation is alive", async () => {
  vi.useFakeTimers();
  try {
    const lines: string[] = [];
    const compiling = new Promise((resolve) => setTimeout(resolve, 45_000));
    void withProgress(compiling, "/src/raft", (line) => lines.push(line));
    await vi.advanceTimersByTimeAsync(100_000);
    expect(lines).toEqual([20, 40].map((s) => `still compiling raft, for ${s} s now ...`));
  } finally {
    vi.useRealTimers();
  }
});
