// Tests `serve` and `worker` for --go and --exec with a real Redis. Each worker has its own
// checkout in another folder.
import { cpSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Queue } from "bullmq";
import { execa } from "execa";
import { Redis } from "ioredis";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { waitLimitMs as timeoutMs } from "../../../../../scripts/time-limits.mjs";
import { writeFiles } from "../../../../remote/src/run-files.ts";
import { Scratch } from "../../../../runner/src/running/run-directory.ts";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import {
  type CommandOptions,
  fixtures,
  logsIn,
  printed,
  runLines,
  start,
  until,
} from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { TestRedis } from "../../support/redis.ts";

let redis: TestRedis;
const ended: (() => void)[] = [];

function through(command: string, args: readonly string[], options: CommandOptions = {}) {
  const started = start([command, "--redis", redis.url, ...args], { timeoutMs, ...options });
  ended.push(() => started.kill("SIGKILL"));
  return started;
}
const serve = through.bind(undefined, "serve");
const worker = through.bind(undefined, "worker");

function copyOf(directory: string): string {
  const copy = join(newDirectory(), "another", "checkout");
  cpSync(directory, copy, { recursive: true });
  return copy;
}

/** Leaves out what depends on the order and the speed of the runs. */
const summary = (stdout: string) =>
  stdout
    .replace(/^(?:Failed test|Cause:|\d+ runs in|.*overloaded machine).*\n/gm, "")
    .replace(/\S+_\d+\.(?:log|artifacts)|first in run \d+|(?<=--check-fix )\w+/g, "");

const store = () => {
  const client = new Redis(redis.url);
  ended.push(() => client.disconnect());
  return client;
};

const goModule = {
  "go.mod": "module example.com/two\n\ngo 1.23\n",
  "a/testdata/input": "1",
  "a/a_test.go": `package a

import (
	"math/rand"
	"net"
	"os"
	"testing"
)

func TestDice(t *testing.T) {
	if rand.Intn(3) == 0 {
		os.WriteFile("dice.txt", []byte("a one"), 0o644)
		var none map[int]int
		none[1] = 1
	}
}

func TestKernel(t *testing.T) {
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	listener.(*net.TCPListener).File()
	t.Fatal("in real time")
}

func TestOptional(t *testing.T) {
	if os.Getenv("WITH_DATABASE") == "" {
		t.Skip()
	}
}
`,
  "b/b.go": `package b

func Sign(n int) int {
	if n < 0 {
		return -1
	}
	return 1
}
`,
  "b/b_test.go": `package b

import (
	"testing"
	"time"
)

func TestSign(t *testing.T) { Sign(1) }

func TestEndless(t *testing.T) {
	for {
		time.Sleep(time.Nanosecond)
	}
}
`,
};

describe.runIf(has("redis", "coreutils"))("workers with their own checkouts", () => {
  beforeEach(async () => {
    redis = await TestRedis.start();
    ended.push(() => redis.stop());
  });
  afterEach(() => {
    for (const end of ended.splice(0)) end();
  });

  it.runIf(has("go"))(
    "give the table, the causes, the files and the coverage of a local command",
    async () => {
      // With tests at the top, the names of all tests begin with that of the checkout's folder.
      const top = 'package two\n\nimport "testing"\n\nfunc TestTop(t *testing.T) {}\n';
      const cwd = project({ ...goModule, "two_test.go": top });
      const args = ["--go", "./...", "TestDice", "TestSign", "-n", "12", "--coverage"];
      const all = [...args, "--explain-budget", "0", "--json", "runs.jsonl"];
      const runs = () =>
        runLines(readFileSync(join(cwd, "runs.jsonl"), "utf8")).map(
          ({ seed, outcome, traceHash, reason }) => [seed, outcome, traceHash, reason],
        );
      const local = await execute([...all, "-o", "local"], { cwd });
      const localRuns = runs();
      const elsewhere = copyOf(cwd);
      worker(["--go", "../...", "-p", "2"], { cwd: join(elsewhere, "a") });
      const served = await serve([...all, "-o", "served"], { cwd });
      expect(served.exitCode).toBe(1);
      expect(local.stdout).toMatch(/assignment to entry in nil map.*b\/b\.go:4/s);
      expect(summary(served.stdout)).toBe(summary(local.stdout));
      expect(runs()).toEqual(localRuns);
      const logs = logsIn(join(cwd, "served")).map((name) => join(cwd, "served", name));
      expect(logs).toHaveLength(logsIn(join(cwd, "local")).length);
      expect(readFileSync(logs[0]!, "utf8")).toContain(join(cwd, "a", "a_test.go:14"));
      expect(readFileSync(logs[0]!.replace(/log$/, "artifacts/dice.txt"), "utf8")).toBe("a one");
      for (const log of logs) expect(readFileSync(log, "utf8")).not.toContain(elsewhere);
    },
    timeoutMs,
  );

  it.runIf(has("go"))(
    "name the test binary that serve keeps, whatever their folder is",
    async () => {
      const failing = 'package top\nimport "testing"\nfunc TestTop(t *testing.T) { t.Fail() }\n';
      const cwd = project({ "go.mod": goModule["go.mod"], "top_test.go": failing });
      worker(["--go", "."], { cwd: copyOf(cwd) });
      const args = ["--go", ".", "-n", "1", "--clock", "real", "-o", "logs", "--stats"];
      const { stdout } = await serve(args, { cwd });
      const kept = readdirSync(join(cwd, "logs")).find((name) => name.endsWith(".test"));
      expect(stdout).toContain(`logs/${kept}`);
    },
    timeoutMs,
  );

  it.runIf(has("go"))(
    "refuse other sources and options, name a variable, use real time, and stop with --for",
    async () => {
      const cwd = project(goModule);
      const changed = copyOf(cwd);
      writeFileSync(join(changed, "b", "b.go"), `${goModule["b/b.go"]}\n`);
      writeFileSync(join(changed, "a", "testdata", "more"), "2");
      // The test names this file, but no test a program that was built.
      for (const name of ["dice.txt", "a"]) writeFileSync(join(changed, "a", name), "2");
      const env = { WITH_DATABASE: "a secret" };
      const args = ["--go", "a", "TestOptional", "TestKernel", "-short", "-n", "2", "-o", "logs"];
      const served = serve(args, { cwd, env });
      const only = "(only on the worker)";
      const refusals = [
        [
          changed,
          "-short",
          `the sources differ: a/dice.txt ${only}, a/testdata/more ${only}, b/b.go`,
        ],
        [cwd, "-q", "--test-args is not given on the worker and '-test.short' for serve"],
      ].map(async ([cwd, flag, why]) => {
        const refusing = worker(["--go", "a", flag!], { cwd: cwd! });
        const escaped = why!.replace(/[()]/g, "\\$&");
        await Promise.all([
          printed(refusing, new RegExp(`executing no runs for \\S+ ${escaped}`)),
          printed(served, new RegExp(`is refused: ${escaped}`)),
        ]);
        refusing.kill();
      });
      await Promise.all(refusals);
      const client = store();
      const [id] = await client.smembers("raft-stress:commands");
      expect(await client.get(`raft-stress:command:${id}`)).not.toMatch(/secret|WITH_DATABASE/);
      const unaware = worker(["--go", "a", "-short"], { cwd });
      expect((await served).stderr).toContain(
        "variable WITH_DATABASE, which is not set on a worker",
      );
      expect((await served).stderr).toMatch(/in real time, because .*: TestKernel/);
      expect(readdirSync(join(cwd, "logs"))).toContain("a.test");
      unaware.kill();

      worker(["--go", "b"], { cwd });
      const endless = (seconds: number) =>
        serve(["--go", "b", "TestEndless", "--for", `${seconds}s`, "-T", "99h"], { cwd });
      let bounded = await endless(4);
      // On a busy machine, the time may be over before the worker has compiled the tests.
      for (let seconds = 8; bounded.stdout.includes("when the command ended"); seconds *= 2)
        bounded = await endless(seconds);
      expect(bounded.stdout).toContain("TestEndless has no finished run: --for stopped it");
      expect(bounded.exitCode).toBe(5);
    },
  );

  it("skip a run that ends its worker each time, and do not pass", async () => {
    const subject = ["--shell", "--exec", "[ {iter} != 1 ] || { sleep 1; kill -9 $PPID; }"];
    worker([...subject, "-p", "2"]);
    const { stdout, stderr, exitCode } = await serve([...subject, "-n", "2"]);
    expect(stderr).toMatch(/run 1 of \S+ \(seed \w+\) is skipped: its worker was lost 4 times/);
    expect(stdout).toContain("1 passed, 0 failed");
    expect(exitCode).toBe(74);
  });

  it("report the paths of serve's checkout in the output of a command", async () => {
    const cwd = project({ "locks.sh": 'echo "error: no $PWD/lock"; exit 1' });
    const subject = ["--exec", "sh locks.sh"];
    worker(subject, { cwd: copyOf(cwd) });
    const { stdout, exitCode } = await serve([...subject, "-n", "1"], { cwd });
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining(`no ${cwd}/lock`)]);
  });

  it("say if a file changes meanwhile, or a variable with a prefix differs", async () => {
    const cwd = project({ "edits.sh": 'echo "# DB_" >> edits.sh; printenv "DB_""HOST" || true' });
    const subject = ["--exec", "sh edits.sh"];
    worker(subject, { cwd: copyOf(cwd) });
    const args = [...subject, "-n", "4", "--require", "50%@90%"];
    const { stdout, stderr } = await serve(args, { cwd, env: { DB_HOST: "here" } });
    expect(stdout).toContain("Not shown: edits.sh changed during the runs");
    expect(stderr).toContain("edits.sh has changed on a worker during the command");
    expect(stderr).toContain("the variable DB_HOST, which is not set on a worker");
  });

  it("send logs and files up to a limit, and say what is left out", async () => {
    const command = `
      const { writeFileSync: write, symlinkSync: link } = require("fs");
      process.chdir(process.env.RAFT_STRESS_ARTIFACTS);
      write("small", "kept"); write("large", Buffer.alloc(9e6)); link("small", "link");
      write(1, "a line\\n".repeat(1e6) + "the end\\n"); process.exitCode = 1;`;
    const cwd = project({ "loud.cjs": command });
    worker(["--exec", "node loud.cjs"], { cwd });
    const { stderr } = await serve(["--exec", "node loud.cjs", "-n", "3", "-o", "logs"], { cwd });
    expect(stderr).toContain("a worker sends at most 8 MB of logs and files per run");
    expect(logsIn(join(cwd, "logs"))).toHaveLength(3);
    const log = join(cwd, "logs", "node_0.log");
    expect(statSync(log).size).toBeLessThan(4 * 1024 ** 2);
    expect(readFileSync(log, "utf8")).toMatch(
      /the end\nraft-stress: .* omitted: the middle of this log, large, link\n$/,
    );
    expect(readdirSync(join(cwd, "logs", "node_0.artifacts"))).toEqual(["small"]);
  });

  it.runIf(has("git"))("run only what their own command lines name", async () => {
    const cwd = project({ "data.txt": "1" });
    await execa("git", ["init", "--quiet"], { cwd });
    await execa("git", ["add", "."], { cwd });
    const changed = copyOf(cwd);
    writeFileSync(join(changed, "data.txt"), "2");
    const subject = ["--shell", "--exec", ": > {test}"];
    const own = worker([...subject, "own"], { cwd });
    const refusals = [
      [[...subject, "other"], cwd, /the worker runs only own, not other/],
      [["--exec", "sh -c ': > other'"], cwd, /--exec is ': > \{test\}' on the worker and 'sh -c/],
      [[...subject, "own"], changed, /the sources differ: data.txt/],
      [
        ["2A", "--raft", fixtures.prints],
        cwd,
        /the worker was started for --exec, but serve runs TypeScript tests/,
      ],
    ] as const;
    for (const [args, cwd, why] of refusals) {
      const served = serve(args, { cwd });
      await Promise.all([printed(own, why), printed(served, why)]);
      served.kill();
      await served;
    }

    // A unit that does not belong to its command.
    const before = ["--before", "echo >> before"];
    const served = serve([...subject, "own", ...before, "--loop"], { cwd });
    await printed(own, /executing runs/);
    const connection = store();
    const [id] = await connection.smembers("raft-stress:commands");
    served.kill("SIGSTOP");
    const queue = new Queue(id!, { connection });
    const job = { test: "other", iteration: 0, seed: "1" };
    const unit = await queue.add("runs", { jobs: [job], throughRound: 1 });
    await until(() => unit.isCompleted());
    expect((await queue.getJob(unit.id!))!.returnvalue.why).toContain("any of the worker's tests");
    expect(existsSync(join(cwd, "other"))).toBe(false);
    expect(readFileSync(join(cwd, "before"), "utf8")).toBe("\n");
  });

  it("are not waited for after the end of --for", async () => {
    const { stdout, exitCode } = await serve(["--exec", "sh -c :", "--for", "1s"]);
    expect(stdout).toContain("No finished run when the command ended");
    expect(stdout).toContain("serve had no worker when --for ended");
    expect(exitCode).toBe(5);
  });
});

it("writes the files from a worker only into the folder of their run", () => {
  const scratch = new Scratch();
  const folder = scratch.newDirectory();
  const artifacts = ["../../outside", "/inside"].map((name) => [name, "", 0o644] as const);
  writeFiles({ log: "", artifacts, bytes: 0, isComplete: true }, folder, String);
  expect(readdirSync(scratch.path)).toEqual([".raft-stress-owner", "1"]);
  expect(readdirSync(folder.artifacts)).toEqual(["inside"]);
  scratch.remove();
});
