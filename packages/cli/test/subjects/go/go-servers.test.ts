// Real servers under faults, through the command. The server is go/test/fixtures/cluster.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { atNight, includesTier } from "../../../../../scripts/tiers.mjs";
import { copyToEdit } from "../../../../go/test/support/go-directories.ts";
import { newDirectory, runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { change } from "../../support/plan-faults.ts";

const small = fileURLToPath(new URL("../../../../go/test/fixtures/cluster", import.meta.url));
const run = (args: readonly string[], FAULT = "", cwd = newDirectory()) =>
  execute([...args, "-p", "1"], { env: { FAULT }, cwd });
/** Blocks wrap their sentences. */
const flat = (text: string) => text.replaceAll(/\s+/g, " ");
const withPlan = (plan: string, folder = small) => [
  ...["--go", folder, "TestClusterWeather", "--plan", `cluster:3 ${plan}`, "-x", "-n", "10"],
];

/** Returns a copy of the server whose test file has only the first methods, and `more`. */
function withFewMethods(more: string): string {
  const folder = copyToEdit(small);
  const file = join(folder, "cluster_test.go");
  writeFileSync(file, readFileSync(file, "utf8").split("// The tests of raft-stress")[0] + more);
  return folder;
}

/** Each variant is compiled, so several tests share this one. */
function withFewest(): string {
  return withFewMethods(`
func (RaftStressCluster) StaleReads() bool { return has("stale-read") || has("forgetful-reader") }

func (RaftStressCluster) Refused(error) bool {
	if has("panic-in-file") {
		panic(7)
	}
	return false
}
`);
}

describe.runIf(has("go"))("a small server", () => {
  it("passes each test if it is correct, and each run repeats exactly", async () => {
    const few = ["TestClusterWeather", "TestClusterPowerLoss", "TestClusterMembers"];
    const { tests, runs } = includesTier("nightly")
      ? { tests: [], runs: 23 }
      : { tests: few, runs: 2 };
    const args = ["--go", small, ...tests, "-n", "1", "--check-determinism", "--json", "-"];
    const { stdout, stderr, exitCode } = await run(args);
    expect(runLines(stdout).map(({ outcome }) => outcome)).toEqual(Array(runs).fill("pass"));
    expect(stderr).toContain("TestClusterMembers needs AddMember or RemoveMember");
    expect(exitCode).toBe(0);
  });

  const stepsIn = (stdout: string) => /--plan '([^']*)'/.exec(stdout)![1]!.split(" ");
  const search = (test: string) => ["--go", small, `TestCluster${test}`, "-n", "60", "-x"];

  const shrink = ["--explain-budget", "1h", "--stats"];

  describe.each([
    ["exit", "Kills", /a server exits: the file state exists already .* log\.Fatal\("the file/],
    ["no-replay", "Kills", /Replicas diverged at applied index \d+/],
    [
      "transfer-waits",
      "Transfers",
      /a transfer is under way .* waited since .* <-make\(chan bool\)/,
    ],
  ])("with the fault %s", (fault, test, block) => {
    it("fails", async () => {
      const { stdout, exitCode } = await run(search(test), fault);
      expect(flat(stdout)).toMatch(block);
      expect(exitCode).toBe(1);
    });

    it("has its plan shrunk", { tags: fault === "exit" ? "ci" : "nightly" }, async () => {
      const { stdout, exitCode } = await run([...search(test), ...shrink], fault);
      expect(flat(stdout)).toMatch(block);
      expect(stepsIn(stdout).length).toBeLessThanOrEqual(8);
      expect(exitCode).toBe(1);
    });
  });

  // To shrink their random plans would take a minute each, because few of their parts always fail.
  describe.each([
    {
      fault: "stale-read",
      test: "StaleLeaders",
      plan: "reset:L:F isolate:L successor write:FG:1 wait:60 read:L wait:20",
      block: /not linearizable .*Get\(k\d+\) returned .* had returned (?:v\d+ )?at/,
    },
    {
      fault: "no-sync",
      test: "PowerLoss",
      plan: "reset:L:F powerOff:all start:all powerOff:all",
      block: /S\d lost .* \(restart at [\d.]+ s\)/,
    },
    {
      fault: "no-back-up",
      test: "Kills",
      plan: "reset:L:F kill:F write:L:1 wait:50 kill:L",
      block: /after the faults.* S\d leads, but .* logged \d+ times from here on: error: no entry/,
      // After this plan the other two servers have a majority, so only one server is stuck.
      blockOfPlan: /stays behind after the faults.* S\d logged this \d+ times .*: error: no entry/,
    },
  ])("with the fault $fault", ({ fault, test, plan, block, blockOfPlan = block }) => {
    it("fails", async () => {
      expect(flat((await run(search(test), fault)).stdout)).toMatch(block);
    });

    it("has a given plan shrunk", { tags: "nightly" }, async () => {
      const { stdout } = await run([...withPlan(plan), ...shrink], fault);
      expect(flat(stdout)).toMatch(blockOfPlan);
      expect(stepsIn(stdout)).not.toContain("reset:L:F");
    });
  });

  it.each([
    ...atNight({ fault: "exit", plan: "kill:F", code: /log\.Fatal\("the file/ }),
    {
      fault: "stale-read",
      plan: "isolate:L successor write:FG:1 wait:60 read:L wait:20",
      code: /&& readsLocally \{ .*yes: readsLocally/,
    },
  ])("has the code of its fault $fault shown by next:", async ({ fault, plan, code }) => {
    const cwd = newDirectory();
    const { stdout } = await run(withPlan(plan), fault, cwd);
    const question = /next: .* (logs \S+ --code \S+)$/m.exec(stdout)?.[1];
    expect(question, stdout).toBeDefined();
    const answer = await execute(question!.split(" "), { env: { FAULT: fault }, cwd });
    expect(answer.stdout, answer.stderr).toMatch(code);
  });

  it("has its panic shown with its line", async () => {
    const { stdout } = await run(withPlan("kill:F write:L:1 wait:50 kill:L"), "panic");
    expect(flat(stdout)).toMatch(/panic: .* index out of range .* at: \S+main\.go:\d+ if m\.Index/);
  });

  it.each([
    ["late-exit", /a server exits: it is time to go/],
    ["handler", /panic in an HTTP handler: assignment to entry in nil map in main\.misbehave/],
  ])("fails for its fault %s, which no client sees", async (fault, block) => {
    expect(flat((await run(withPlan("kill:F"), fault)).stdout)).toMatch(block);
  });

  it("fails for a panic in a handler of net/http, wherever it logs", async () => {
    const folder = withFewMethods("");
    change(join(folder, "main.go"), "go misbehave()", "go serveBadly()");
    const source = `package main
      import ("io"; "log"; "net"; "net/http")
      func handle(http.ResponseWriter, *http.Request) { panic("bad handler") }
      func serveBadly() {
        log.SetOutput(io.Discard)
        listener, _ := net.Listen("tcp", "127.0.0.1:7100")
        go http.Serve(listener, http.HandlerFunc(handle))
        http.Get("http://127.0.0.1:7100")
      }`;
    writeFileSync(join(folder, "web.go"), source);
    const { stdout } = await run(withPlan("kill:L", folder));
    expect(flat(stdout)).toMatch(/panic: bad handler.* in main\.handle \(web\.go:3\)/);
  });

  it("loses a rename with loose folders, as its log and its report show", {
    tags: "nightly",
  }, async () => {
    const [cwd, steps] = [newDirectory(), "write:L:1 wait:30 powerOff:all"];
    const args = [...withPlan(`looseFolders ${steps}`), "-o", "logs", "--report"];
    const { stdout } = await run(args, "no-folder-sync", cwd);
    expect(flat(stdout)).toContain("lost the rename of state.new to state");
    const log = /log: +(\S+)/.exec(stdout)![1]!;
    expect(readFileSync(join(cwd, log), "utf8")).toMatch(/^ +[\d.]+ S\d \| .* leads in term 1$/m);
    const page = readFileSync(join(cwd, "logs", "report.html"), "utf8");
    const packed = Buffer.from(/"packed":"([^"]+)"/.exec(page)![1]!, "base64");
    const topics = JSON.parse(gunzipSync(packed).toString()).map(
      (entry: { topic: string }) => entry.topic,
    );
    expect(topics).toEqual(
      expect.arrayContaining(["TEST", "CALL", "LEAD", "LOGS", "DISK", "FAIL"]),
    );
    const replayed = await execute(["replay", log], {
      env: { FAULT: "no-folder-sync" },
      cwd,
    });
    expect(replayed.stdout + replayed.stderr).toContain("The same run as in the log");
    expect((await run([...withPlan(`looseFolders ${steps}`), "-n", "4"])).exitCode).toBe(0);
  });

  it.runIf(has("go", "cc"))("has its data race reported", { tags: "nightly" }, async () => {
    const { stdout } = await run([...withPlan("load:5 wait:100"), "-r"], "race");
    expect(stdout).toMatch(/data race in main\.\(\*Server\)\.Submit/);
  });

  it("is checked without Leads, State and Transfer", { tags: "nightly" }, async () => {
    const folder = withFewest();
    const behind = await run(withPlan("kill:F write:L:1 wait:50 kill:L", folder), "no-back-up");
    expect(behind.stdout, behind.stderr).toMatch(
      /no write succeeds after the faults|a bare majority accepts no write/,
    );
    expect(behind.stderr).toContain("comparing replicas needs State");
    const alone = await run(withPlan("wait:10", folder), "no-replicas");
    expect(alone.stderr).toMatch(/does not form|a bare majority accepts no write/);
    expect(alone.stderr).toMatch(/next: .* logs \S+trial\.log --state end/);
    expect(alone.exitCode).toBe(3);
    const lost = await run(withPlan("write:L:1 wait:30 powerOff:all", folder), "no-sync");
    expect(lost.stdout).toContain("an acknowledged write is missing after the faults");
    expect(lost.stdout).toMatch(/files: +\S+\.artifacts/);
    expect((await run(["--go", folder, "TestClusterWeather", "-n", "3"])).exitCode).toBe(0);
    const { stderr } = await run(withPlan("transfer:L:F", folder));
    expect(stderr).toContain("the step transfer needs the method Transfer");
  });

  it("is read through its followers at the end, if it has no State", async () => {
    const plan = withPlan("write:L:1 wait:100 kill:F start:F wait:100", withFewest());
    const { stdout } = await run([...plan, "-n", "1"], "forgetful-reader");
    expect(stdout).toContain("an acknowledged write is missing after the faults");
  });

  it("is read under each leader at the end", async () => {
    const plan = [...withPlan("write:L:2 wait:100"), "-n", "1"];
    const { stdout, stderr, exitCode } = await run(plan, "empty-replica");
    expect(flat(stdout), stderr).toMatch(/write is missing .* final check, through S2/);
    expect(exitCode).toBe(1);
  });

  it("has a misspelt plan rejected before anything is compiled", async () => {
    const { stderr, exitCode } = await run(withPlan("isolat:L", withFewMethods("// new")));
    expect(stderr).toMatch(/^raft-stress: --plan: in step 2, 'isolat:L'/);
    expect(exitCode).toBe(2);
  });

  it("gets both explanations for a stale read in the trial", async () => {
    const { stderr, exitCode } = await run(withPlan("wait:10"), "answers-early");
    expect(flat(stderr)).toMatch(/before it was committed.* add a method StaleReads/);
    expect(exitCode).toBe(3);
  });

  it("may have stale reads if its file says so", async () => {
    const folder = withFewest();
    const plan = "isolate:L successor write:FG:1 wait:50 read:L";
    expect((await run([...withPlan(plan, folder), "-n", "2"], "stale-read")).exitCode).toBe(0);
  });

  it.each([
    ["func (RaftStressCluster) Leader() {}", /it has a method Leader, but .* among Command, Write/],
    ["func (RaftStressCluster) Servers() uint { return 3 }", /Servers must be a func\(\) int, not/],
    ["", /it panics in .*Refused \(cluster_test/],
  ])("is not blamed for a mistake in its file: %s", async (more, message) => {
    const folder = more === "" ? withFewest() : withFewMethods(more);
    const { stdout, stderr, exitCode } = await run(["--go", folder], "panic-in-file");
    expect(stderr).toMatch(message);
    expect([stdout, exitCode]).toEqual(["", 3]);
  });

  it("shows its output if it never works, or does not compile", async () => {
    const folder = withFewMethods("");
    change(join(folder, "cluster_test.go"), "fmt.Sprint(server)", "fmt.Sprint(server/2)");
    const { stderr, exitCode } = await run(["--go", folder]);
    expect(stderr).toMatch(
      /does not work even without any fault.*S\d \| .*address already in use/s,
    );
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(/\n {2}log: \S+trial\.log\n {2}replay: .* --plan trial /);
    const replayed = await run(["--go", folder, "--plan", "trial", "TestClusterKills", "-n", "1"]);
    expect(replayed).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("already in use"),
    });
    change(join(folder, "cluster_test.go"), '"run", "."', '"run", "./server"');
    mkdirSync(join(folder, "server"));
    writeFileSync(join(folder, "server", "main.go"), "package main\nfunc main() { nothing() }\n");
    expect((await run(["--go", folder])).stderr).toContain("undefined: nothing");
  });

  it("needs the native engine", async () => {
    const { stderr, exitCode } = await run(["--go", small, "--clock", "real"]);
    expect(stderr).toContain("native engine cannot be used: --clock real was given");
    expect(exitCode).toBe(3);
  });

  it("gets a skeleton from init, which passes go vet and go test", async () => {
    const cwd = newDirectory();
    for (const name of ["go.mod", "main.go", "rpc.go", "storage.go"])
      cpSync(join(small, name), join(cwd, name));
    expect((await execute(["init", "--go", "."], { cwd })).stdout).toContain(
      "Wrote cluster_test.go",
    );
    for (const command of ["vet", "test"]) await execa("go", [command, "."], { cwd });
    expect((await execute(["init", "other_test.go"], { cwd })).stderr).toContain(
      "already declares",
    );
    expect((await execute(["list", "--go", "."], { cwd })).stdout).toContain(
      "TestClusterPowerLoss",
    );
  });
});
