// Tests --go with the real Go tool and the small module in fixtures/go-lab. Each of its tests ends
// in a different way.

import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { printed, runLines, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { standalone } from "../../support/standalone.ts";

const lab = standalone("packages/cli/test/fixtures/go-lab");
const lastLine = (stdout: string) => stdout.split("\n").at(-1);

interface GoRun {
  readonly test: string;
  readonly outcome: string;
  readonly kind?: string;
  readonly cause?: string;
  readonly reason?: string;
  readonly log?: string;
  readonly servers?: number;
  readonly commands?: number;
  readonly seconds: number;
  readonly command?: string;
}

/** Returns a directory with a copy of the lab that a test may change. */
function labCopy(): string {
  const cwd = newDirectory();
  cpSync(lab, join(cwd, "lab"), { recursive: true });
  return cwd;
}

function go(args: readonly string[], options: { readonly cwd?: string } = {}) {
  // The virtual clock is tested in virtual-go.slow.test.ts.
  return execute([...args, ...(args.includes("--go") ? ["--clock", "real"] : [])], options);
}

describe.runIf(has("go", "ps"))("--go", () => {
  it("distinguishes the ways in which a test can end", async () => {
    const cwd = newDirectory();
    const { stdout, stderr, exitCode } = await go(
      ["--go", lab, "-n", "1", "-p", "4", "-skip", "Hang", "--json", "-", "-o", "logs"],
      { cwd },
    );
    expect(exitCode).toBe(1);
    const runs = runLines(stdout) as unknown as readonly GoRun[];
    const outcomes = Object.fromEntries(
      runs.map(({ test, outcome, kind, cause }) => [test, [outcome, kind, cause]]),
    );
    expect(outcomes).toEqual({
      TestElection2A: ["pass", undefined, undefined],
      TestAgree2B: ["pass", undefined, undefined],
      TestBackup2B: [
        "fail",
        "failed",
        expect.stringMatching(/^lab_test\.go:\d+: one\(#\) failed to reach agreement after # ms$/),
      ],
      TestPanic2C: [
        "crash",
        "panic",
        expect.stringMatching(
          new RegExp(
            /^panic: runtime error: index out of range \[#\] with length # in /.source +
              /golab\.commit \(lab\.go:\d+\)$/.source,
          ),
        ),
      ],
      TestRace2C: ["pass", undefined, undefined],
      TestExit2D: [
        "crash",
        "panic",
        expect.stringMatching(/^panic: unexpected call to os\.Exit\(#\) during test/),
      ],
      TestOutOfMemory2D: [
        "crash",
        "memory",
        expect.stringMatching(/^fatal error: .*out of memory in golab\.TestOutOfMemory2D/),
      ],
      TestKilled2D: ["crash", "signal", "killed by SIGKILL"],
      TestPrintsMegabytes: ["fail", "failed", expect.stringMatching(/: printed enough$/)],
      TestGrandchild: ["fail", "failed", expect.stringMatching(/: left a grandchild behind$/)],
      TestSkipped: ["skip", undefined, undefined],
    });
    const log = (test: string) =>
      readFileSync(join(cwd, runs.find((run) => run.test === test)!.log!), "utf8");
    const megabytes = log("TestPrintsMegabytes");
    expect(megabytes.length).toBeGreaterThan(5_000_000);
    expect(megabytes).toMatch(/\n004999 x+\n +lab_test\.go:\d+: printed enough\n--- FAIL: /);
    // The test that does so has failed beside the others, and then alone.
    expect(stderr).toContain("2 runs have left processes running, which were killed");
    const artifacts = readdirSync(join(cwd, "logs")).find((name) => name.endsWith(".artifacts"))!;
    const pid = Number(readFileSync(join(cwd, "logs", artifacts, "pid"), "utf8"));
    // The process has ended, or is a zombie that init has not yet waited for.
    expect(
      spawnSync("ps", ["-o", "stat=", "-p", String(pid)], { encoding: "utf8" }).stdout.trim(),
    ).toMatch(/^(?:Z.*)?$/);
  });

  it("says where a test waits when it reaches its time limit", async () => {
    const cwd = newDirectory();
    let run: GoRun | undefined;
    // The timer is Go's own. On a busy machine it can fire before the test has begun to hang.
    for (const limit of ["1s", "8s", "59s"]) {
      const args = ["--go", lab, "TestHang2B", "-n", "1", "-T", limit, "--json", "-"];
      [run] = runLines((await go(args, { cwd })).stdout) as unknown as readonly GoRun[];
      expect(run).toMatchObject({ outcome: "timeout", kind: "timeout" });
      if (run!.cause?.includes("golab.hold")) break;
    }
    expect(run!.cause).toMatch(
      /^still running after \d+s .*, the test waits \(.*\) in golab\.hold \(lab_test\.go:\d+\)$/,
    );
    expect(readFileSync(join(cwd, run!.log!), "utf8")).toMatch(
      /\npanic: test timed out after \d+s\n[\s\S]*golab\.hold[\s\S]*golab\.waitForEver/,
    );
  });

  it("parses the line of the lab's tester, for --stats and outliers", async () => {
    const { stdout } = await go([
      "--go",
      lab,
      "TestElection2A",
      "TestAgree2B",
      "-n",
      "12",
      "-p",
      "4",
      "--stats",
    ]);
    expect(stdout).toMatch(/┃ Servers ┃ +RPCs ┃ +Bytes ┃ +Commands ┃/);
    expect(stdout).toMatch(
      /│ TestElection2A │ +0 │ +12 │ 3\.10 ± 0\.00 │.*│ +3 │ +65 ± 7 │ 13422 ± 0 │ +0 ± 0 │/,
    );
    expect(stdout).toMatch(
      new RegExp(
        /\nTestAgree2B: run 11 needed 5000 RPCs, the other 11 runs /.source +
          /100 ± 0 \(seed [0-9a-f]{16}\)\n/.source,
      ),
    );
    expect(lastLine(stdout)).toBe("24 passed, 0 failed");
  });

  it("finds the package; names, parts and patterns select as for built-in tests", async () => {
    const cwd = labCopy();
    writeFileSync(join(cwd, "go.mod"), "module example.org/above\n\ngo 1.18\n");
    mkdirSync(join(cwd, "other"));
    writeFileSync(
      join(cwd, "other", "other_test.go"),
      'package other\n\nimport "testing"\n\nfunc TestElection3A(t *testing.T) {}\n',
    );
    const rows = async (...args: readonly string[]) =>
      [...(await go([...args, "-n", "1"], { cwd })).stdout.matchAll(/^│ (\w+) /gm)].map(
        ([, name]) => name,
      );
    expect(await rows("--go", "lab", "3A", "Agree")).toEqual(["TestElection2A", "TestAgree2B"]);
    expect(await rows("--go", "TestAgree2B")).toEqual(["TestAgree2B"]);
    expect(await rows("--go", "other", "TestElection2A")).toEqual(["TestElection3A"]);
    const several = await go(["--go", "-n", "1"], { cwd });
    // The lab is a module of its own, which ./... would leave out.
    expect(several.stderr).toBe(
      "raft-stress: --go: '.' has several packages with tests: give --go lab or --go other, " +
        "or --go lab ./other for all",
    );
    expect(several.exitCode).toBe(3);
    const misspelt = await go(["--go", "lab", "TestBakup2B"], { cwd });
    expect(misspelt.stderr.replace("raft-stress: compiling lab ...\n", "")).toBe(
      "raft-stress: no test matches 'TestBakup2B'; nearest: TestBackup2B, TestBackup3B",
    );
    expect({ exitCode: misspelt.exitCode, stdout: misspelt.stdout }).toEqual({
      exitCode: 4,
      stdout: "",
    });
  });

  it("prints the compiler's output unchanged, and exits 3", async () => {
    const cwd = labCopy();
    writeFileSync(
      join(cwd, "lab", "broken.go"),
      "package golab\n\nfunc broken() int { return missing }\n",
    );
    const { stdout, stderr, exitCode } = await go(["--go", "lab"], { cwd });
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: "" });
    expect(stderr).toMatch(/\n\.\/broken\.go:3:28: undefined: missing\n?/);
    expect(stderr).not.toMatch(/^\s+at /m);
  });

  it("prints the findings of go vet once, and runs the tests", async () => {
    const cwd = labCopy();
    writeFileSync(
      join(cwd, "lab", "vet.go"),
      'package golab\n\nimport "fmt"\n\nfunc vetted() { fmt.Printf("%d", "text") }\n',
    );
    const { stdout, stderr } = await go(["--go", "lab", "2A", "-n", "3"], { cwd });
    expect(stderr.match(/fmt\.Printf format %d/g)).toHaveLength(1);
    expect(stderr).toContain("go test fails on the findings of go vet; the tests run, but");
    expect(lastLine(stdout)).toBe("3 passed, 0 failed, but no pass: status 74");
  });

  it("supports build tags", async () => {
    const cwd = labCopy();
    writeFileSync(
      join(cwd, "lab", "tagged_test.go"),
      '//go:build special\n\npackage golab\n\nimport "testing"\n\nfunc TestTagged(t ' +
        "*testing.T) {}\n",
    );
    expect((await go(["--go", "lab", "TestTagged"], { cwd })).exitCode).toBe(4);
    expect(
      lastLine(
        (await go(["--go", "lab", "TestTagged", "--tags", "special", "-n", "2"], { cwd })).stdout,
      ),
    ).toBe("2 passed, 0 failed");
  });

  it("does not pass a run in which no test was run, or none was finished", async () => {
    const cwd = labCopy();
    const main =
      'package golab\n\nimport (\n"os"\n"testing"\n)\n\nfunc TestMain(m *testing.M) {\n\tif ' +
      'os.Getenv("RAFT_STRESS") == "1" { os.Exit(0) }\n\tos.Exit(m.Run())\n}\n';
    writeFileSync(join(cwd, "lab", "main_test.go"), main);
    const { stdout, exitCode } = await go(["--go", "lab", "2A", "-n", "2"], { cwd });
    expect(exitCode).toBe(1);
    expect(stdout).toContain("\nexit status 0, but the test binary did not print PASS: ");
    const bare =
      'package golab\n\nimport (\n"flag"\n"os"\n"testing"\n)\n\nfunc TestMain(m *testing.M) ' +
      '{\n\tflag.Parse()\n\tif os.Getenv("RAFT_STRESS") == "1" { flag.Set("test.run", ' +
      '"^None$") }\n\tos.Exit(m.Run())\n}\n';
    writeFileSync(join(cwd, "lab", "main_test.go"), bare);
    expect((await go(["--go", "lab", "2A", "-n", "2"], { cwd })).stdout).toContain(
      "\nno test was run: ",
    );
  });

  it("prints a failure's exact command line, and replays it from its log", async () => {
    const cwd = newDirectory();
    const args = ["--go", lab, "TestPanic2C", "-n", "3", "-o", "logs", "--stats"];
    const { stdout } = await go(args, { cwd });
    const exactly = /\n {2}exact: {2}(.*)\n/.exec(stdout)![1]!;
    expect(exactly).toContain("RAFT_STRESS_ITERATION=0");
    expect(exactly).toContain(
      "-test.run '^TestPanic2C$' -test.v -test.paniconexit0 -test.timeout=600000ms",
    );
    expect(existsSync(join(cwd, "logs", "go-lab.test"))).toBe(true);
    const again = await execa("sh", ["-c", exactly], { cwd: newDirectory(), reject: false });
    expect(again.exitCode).toBe(2);
    expect(again.stderr).toContain("panic: runtime error: index out of range [7]");
    const replayed = await go(["replay", "logs/TestPanic2C_0.log"], { cwd });
    expect(replayed.stdout).toContain("\npanic: runtime error: index out of range");
  });

  it("reports a missing directory", async () => {
    const { stderr, exitCode } = await go(["--go", "nowhere", "2A"], { cwd: lab });
    expect(stderr).toBe("raft-stress: --go: the directory 'nowhere' does not exist");
    expect(exitCode).toBe(3);
  });

  it("stops at Ctrl-C, and leaves no process behind", async () => {
    const runs = ["TestHang2B", "-n", "20", "-p", "8", "--slow", "300ms"];
    const child = start(["--go", lab, "--clock", "real", ...runs]);
    await printed(child, /still running/);
    child.kill("SIGINT");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(130);
    expect(stdout).toMatch(/\n0 passed, 0 failed, but no pass: status 130$/);
    const { stdout: processes } = await execa("ps", ["-A", "-o", "args="]);
    expect(processes).not.toContain("-test.run ^TestHang2B$");
  });
});

it.runIf(has("go", "linux"))(
  "counts a failure that Ctrl-C keeps from being explained",
  async () => {
    const cwd = project({
      "go.mod": "module once\n\ngo 1.21\n",
      "once_test.go": `package once
      import ("os"; "testing")
      func TestOnce(t *testing.T) {
        if os.Mkdir(os.Getenv("MARK"), 0o700) == nil { t.Fatal("the first execution fails") }
        // Later executions end, or the report would wait a minute for them.
        if os.Mkdir(os.Getenv("MARK")+"-rerun", 0o700) != nil { return }
        for { os.Stat(".") }
      }`,
    });
    const env = { MARK: join(newDirectory(), "mark") };
    const child = start(["--go", ".", "-n", "1", "--slow", "1s", "-o", "logs"], { cwd, env });
    await printed(child, /explaining a failure/);
    child.kill("SIGINT");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(130);
    expect(stdout).toMatch(/the first execution fails.*\n0 passed, 1 failed$/s);
    expect(readdirSync(join(cwd, "logs"))).toContain("TestOnce_0.log");
  },
);

// The race detector needs a C compiler. Without one, Go turns cgo off.
const hasRaceDetector = has("go", "cc");

it.skipIf(!hasRaceDetector).each(["virtual", "real"])(
  "--race reports data races with both positions on the %s clock",
  async (clock) => {
    const args = ["--go", lab, "TestRace2C", "2A", "--race", "-n", "2", "--json", "-"];
    const { stdout, exitCode } = await execute([...args, "--clock", clock]);
    expect(Boolean(runLines(stdout)[0]?.traceHash)).toBe(clock === "virtual");
    expect(exitCode).toBe(1);
    expect(stdout).not.toContain("the test also fails");
    expect(runLines(stdout)).toMatchObject([
      { test: "TestElection2A", outcome: "pass" },
      { test: "TestElection2A", outcome: "pass" },
      {
        outcome: "fail",
        kind: "race",
        cause: expect.stringMatching(
          /^data race in golab\.TestRace2C\.func1 \(lab_test\.go:\d+\)$/,
        ),
      },
      { outcome: "fail", kind: "race" },
    ]);
  },
);

it.runIf(has("go"))("--race is refused without cgo", async () => {
  const options = { env: { CGO_ENABLED: "0" } };
  const { stderr, exitCode } = await execute(["--go", lab, "2A", "-r", "-n", "1"], options);
  expect(stderr).toContain("--race needs cgo: install a C compiler");
  expect(exitCode).toBe(3);
});

describe("without --go", () => {
  it.runIf(has("go"))("the package of the current directory is tested", async () => {
    const { stdout, exitCode } = await execute(["2A", "-count=1", "-short"], { cwd: lab });
    expect(stdout).toContain(" · --go ");
    expect(exitCode).toBe(0);
  });

  it.runIf(has("go"))("a path selects the Go package", async () => {
    const { stdout, exitCode } = await execute(["2A", lab, "-count=1", "-short"]);
    expect(stdout).toContain(" · --go ");
    expect(exitCode).toBe(0);
  });

  it("a missing Go tool is reported", async () => {
    const { stderr, exitCode } = await execute(["--go", lab], { env: { PATH: newDirectory() } });
    expect(stderr).toBe("raft-stress: --go needs the Go tool, and there is no 'go' on the PATH");
    expect(exitCode).toBe(3);
  });
});
