// Real servers with a hand-written Raft, through the command. packages/go/test/own-raft has the
// cases of the recognition and of each check.
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { has, pathOf } from "../../../../../scripts/programs.mjs";
import { atNight, repetition } from "../../../../../scripts/tiers.mjs";
import { waitLimitMs } from "../../../../../scripts/time-limits.mjs";
import { copyToEdit } from "../../../../go/test/support/go-directories.ts";
import { faultyServer, serverMutants } from "../../../../go/test/support/server-mutants.ts";
import { hideState, storeLogInBolt } from "../../../../go/test/support/stored-server.ts";
import { newDirectory } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { change } from "../../support/plan-faults.ts";
import { fileOf } from "../../support/rafts.ts";

const example = fileOf("examples/go-server");
const styleOf = (name: string) => fileOf(`packages/go/test/fixtures/raft-styles/${name}`);
const plan = (steps: string) => ["TestClusterWeather", "--plan", `cluster:3 ${steps}`, "-n", "1"];

const search = ["TestCluster", "-n", "20", "--bail"];

async function run(directory: string, args: readonly string[], env = {}) {
  const cwd = newDirectory();
  const options = ["--go", directory, "-p", "1", "--seed", "1", "-o", "logs"];
  const { stdout, stderr, exitCode } = await execute([...options, ...args], { cwd, env });
  return { text: `${stderr} ${stdout}`.replaceAll(/\s+/g, " "), exitCode, cwd };
}

function copyOfExample(file: string, from: string, to: string) {
  const directory = copyToEdit(example);
  change(join(directory, file), from, to);
  return directory;
}

describe.runIf(has("linux", "go"))("a hand-written Raft", () => {
  const tests = repetition({
    usual: [
      "TestClusterLeaderChurn",
      "TestClusterSnapshotCrashes",
      "TestClusterPowerLoss",
      "-n",
      "1",
    ],
    nightly: ["TestCluster", "-n", "5"],
  });

  it.each([
    { name: "the example", directory: example },
    ...atNight(
      { name: "an event loop", directory: styleOf("eventloop") },
      { name: "a log from 0", directory: styleOf("zerobased") },
      { name: "atomic fields", directory: styleOf("atomics") },
    ),
  ])("that is correct passes all invariants: $name", async ({ directory }) => {
    const { text, exitCode } = await run(directory, tests);
    expect(exitCode, text).toBe(0);
    expect(text.match(/checking \d+ invariants/g)).toEqual(["checking 13 invariants"]);
    expect(text).not.toMatch(/Log Matching|One Vote per Term|define Leads/);
  });

  it("says why it has checked fewer invariants than it announced", async () => {
    const { text } = await run(example, [...plan("wait:10"), "--skip-invariants", "commit-rule"]);
    expect(text).toContain("checking 12 invariants");
    const [, checked, missed] = /(\d+) invariants checked (\d+) invariants? not checked/.exec(
      text,
    )!;
    expect(Number(checked) + Number(missed)).toBe(12);
    expect(text).toMatch(/because no run had an event to check: [^:]*Stable Storage/);
  });

  it("has operations that can be followed into its log", async () => {
    const { cwd } = await run(example, [...plan("write:L:1 wait:200"), "--archive"]);
    const question = ["logs", "logs/TestClusterWeather_0.log", "--operation", "Put"];
    const { stdout, stderr } = await execute(question, { cwd });
    expect(stdout, stderr).toMatch(/S\d proposed it as entry \d+ +\S+\.go:\d+/);
  });

  it("is checked although its names mislead and its log is behind a store", {
    tags: "nightly",
  }, async () => {
    const directory = copyToEdit(example);
    hideState(directory);
    const correct = await run(directory, tests);
    expect(correct.text).toMatch(/checking 13 invariants .* epoch, backed, .* calls of LogStore/);
    expect(correct.text).not.toContain("--go-names");
    expect(correct.exitCode, correct.text).toBe(0);

    const env = { FAULT: "commits-alone" };
    const { text, cwd } = await run(directory, plan("kill:FG write:L:1 wait:500 start:FG"), env);
    expect(text).toContain("Durable Quorum is violated");
    const replayed = await execute(["replay", "logs", "-n", "1"], { cwd, env });
    expect(replayed.stdout).toContain("Durable Quorum is violated");
  });

  it("gets no false alarm when a power loss undoes a transaction of bbolt", {
    tags: "nightly",
  }, async () => {
    const directory = copyToEdit(example);
    storeLogInBolt(directory);
    const steps =
      "leader isolate:L write:L:1 successor heal wait:1500 leader stallDisk:FG write:L:1 wait:50 " +
      "kill:L powerOff:FG resumeDisk:FG start:FG wait:1000 leader write:L:1 wait:500";
    const correct = await run(directory, [...plan(steps), "-n", "6"]);
    expect(correct.text).toContain("may have undone the replacement of entries");
    expect(correct.exitCode, correct.text).toBe(0);

    const env = { FAULT: "commits-alone" };
    const broken = await run(directory, plan("kill:FG write:L:1 wait:500 start:FG"), env);
    expect(broken.text).toContain("Durable Quorum is violated");
  });

  describe("whose entries differ only within an interface", () => {
    /** Followers cut their logs from index 500 on, which the trial run does not reach. */
    function runWithCut(slice: string) {
      const directory = copyToEdit(styleOf(""));
      const file = join(directory, "zerobased", "main.go");
      const source = readFileSync(file, "utf8")
        .replace("Command kit.Command", "Command any; Typed kit.Command")
        .replace("Command: command", "Command: fmt.Sprint(command), Typed: command")
        .replace("].Command)", "].Typed)")
        .replace("next-1))", `$&; if c.commitIndex >= 500 { c.log = ${slice} }`);
      writeFileSync(file, source);
      return run(dirname(file), plan("write:L:60 wait:1000 ".repeat(9).trim()));
    }

    it("is caught when it deletes the last committed entry", async () => {
      const { text } = await runWithCut("c.log[:c.commitIndex]");
      expect(text).toContain("Log Truncation is violated");
    });

    it("gets no false alarm when it drops the first entry", { tags: "nightly" }, async () => {
      const { text } = await runWithCut("c.log[1:]");
      expect(text).toContain("a log was cut, and it is uncertain");
      expect(text).not.toContain("Log Truncation is violated");
    });
  });

  it("loses the checks of quorums in a plan that changes the membership", {
    tags: "nightly",
  }, async () => {
    const { text, exitCode } = await run(
      styleOf("atomics"),
      plan("add wait:2000 remove:L wait:2000"),
    );
    expect(text).toMatch(/Not covered: .*Election Quorum, .* membership changes/);
    expect(exitCode, text).toBe(0);
  });

  it("needs a majority once its joined servers have formed a cluster", async () => {
    const failed = "if !hasReplied {";
    const directory = copyOfExample(
      "replication.go",
      failed,
      `${failed} r.commitIndex = r.lastIndex()`,
    );
    appendFileSync(
      join(directory, "cluster_test.go"),
      "func (RaftStressCluster) AfterFirstStart(context.Context, int) error { return nil }",
    );
    const { text } = await run(directory, plan("kill:FG write:L:1 wait:500 start:FG"));
    expect(text).toMatch(/the servers are joined.* Durable Quorum is violated/);
  });

  const mutants = repetition<typeof serverMutants>({
    usual: serverMutants.filter(({ name }) => name === "vote-not-persisted"),
    nightly: serverMutants,
  });

  it.each(mutants)("with the bug $name violates an invariant", async (mutant) => {
    const { text, exitCode } = await run(faultyServer(), search, { FAULT: mutant.name });
    expect(text).toMatch(/is violated .* #\d+ .* \w+\.go:\d+/);
    // The report shows what wrote the state, and this bug is in a function that only saves it.
    if (mutant.name !== "entries-not-persisted") expect(text).toContain(mutant.faultyFunction);
    expect(exitCode).toBe(1);
  });

  it("shows its fields and their lines in a stall and in logs", { tags: "nightly" }, async () => {
    const env = { FAULT: "stops-committing" };
    const steps = "write:L:60 wait:200 ".repeat(9).trim();
    const { text, cwd } = await run(faultyServer(), plan(steps), env);
    expect(text).toMatch(/S\d, the leader, has committed nothing for \S+ s, although its log has/);
    expect(text).toMatch(/S\d changed its commit index \S*replication\.go:\d+/);
    const ask = (...question: string[]) =>
      execute(["logs", "logs/TestClusterWeather_0.log", ...question], { cwd, env });
    expect((await ask("--state", "end")).stdout).toMatch(/commitIndex\W+499/);
    expect((await ask("--field", "role")).stdout).toMatch(/role = Leader.*election\.go:\d+/);
  });

  it("shows the code of a violation, other objects and waiting goroutines", {
    tags: "nightly",
  }, async () => {
    const env = { FAULT: "wins-alone" };
    const { text, cwd } = await run(faultyServer(), search, env);
    const [, log, events] = /next: \S+ logs (\S+) --code (\S+)/.exec(text)!;
    const ask = async (...question: string[]) =>
      (await execute(["logs", log!, ...question], { cwd, env })).stdout.replaceAll(/ +/g, " ");
    expect(await ask("--code", events!)).toMatch(
      /yes: "wins-alone" ==.*90 │ r\.role = Leader.* r\.role = Leader \(was Candidate\)/s,
    );
    expect(await ask("--field", "nextIndex")).toMatch(/S\d g\d+ SETS r\.nextIndex/);
    expect(await ask("--state", "end")).toMatch(/Goroutines that wait.* at \S*main\.go:\d+/s);
    expect(await ask("--around", "end")).toContain("STAT leader in term");
    expect(readdirSync(cwd)).toEqual(["logs"]);
  });

  it("shows the handler that has answered a client, without the trial's notes", async () => {
    const { cwd } = await run(example, [...plan("write:L:1"), "-a"]);
    const ask = (...question: string[]) =>
      execute(["logs", "logs/TestClusterWeather_0.log", ...question], { cwd });
    const results = await ask("--topics", "RETN");
    const [, event, server] = /#(\d+) +(S\d) +RETN write .*: done/.exec(results.stdout)!;
    const { stdout, stderr } = await ask("--code", event!);
    const calls = stdout.slice(stdout.search(/^#\d+ \S+ s /m));
    expect(calls).toMatch(new RegExp(`^#\\d+ \\S+ s +${server} .*\\n\\S*(?:main|store)\\.go:`));
    expect(stderr).not.toContain("invariants");
  });

  it.runIf(has("linux", "go", "chromium"))(
    "shows them in report.html",
    { tags: "nightly" },
    async () => {
      const { cwd } = await run(faultyServer(), [...search, "--report"], { FAULT: "wins-alone" });
      const browser = await chromium.launch({
        executablePath: pathOf("chromium")!,
        timeout: waitLimitMs,
      });
      onTestFinished(() => browser.close());
      const page = await browser.newPage();
      page.setDefaultTimeout(waitLimitMs);
      await page.goto(pathToFileURL(join(cwd, "logs", "report.html")).href);
      await page.locator(".diagram").waitFor();
      expect(await page.locator("tr.leader").first().textContent()).toMatch(/^S\dleader/);
      const text = await page.locator("article").textContent();
      expect(text).toContain("votedFor");
      expect(text).toContain("r.role = Leader");
    },
  );

  it("with unusual names gets the invariants through the printed option", {
    tags: "nightly",
  }, async () => {
    const server = fileOf("packages/go/test/fixtures/cluster");
    const [, printed = ""] =
      /--go-names (\S+)/.exec((await run(server, plan("wait:10"))).text) ?? [];
    const names = printed.replace("Role=FIELD", "Role=rules");
    // The fault also violates other invariants, and the version of Go decides which comes first.
    const args = ["TestClusterPowerLoss", "-n", "30", "--go-names", names];
    const env = { FAULT: "no-folder-sync" };
    const { text, cwd } = await run(server, args, env);
    expect(text).toContain("is violated by a restart");
    expect((await execute(["replay", "logs", "-n", "1"], { cwd, env })).stdout).toContain(
      "is violated by a restart",
    );
  });

  it("is found in a program that is run from its files", async () => {
    const files = readdirSync(example).filter((name) => /(?<!_test)\.go$/.test(name));
    const directory = copyOfExample("cluster_test.go", '"."', files.map((it) => `"${it}"`).join());
    expect((await run(directory, plan("wait:10"))).text).toContain("checking 13 invariants");
  });

  it("is found in another module of the repository", async () => {
    const directory = copyToEdit(styleOf(""));
    const logModule = "example.com/raft-styles/eventloop/raftlog";
    writeFileSync(join(directory, "eventloop/raftlog/go.mod"), `module ${logModule}\ngo 1.22\n`);
    const lines = `require ${logModule} v0.0.0\nreplace ${logModule} => ./eventloop/raftlog\n`;
    appendFileSync(join(directory, "go.mod"), lines);
    const { text } = await run(join(directory, "eventloop"), plan("wait:10"));
    expect(text).toContain("checking 13 invariants");
  });

  it("runs without hooks that do not compile, and says why", async () => {
    const directory = copyOfExample(
      "raft.go",
      "type Role int",
      "type Role int\nvar raftStressState int",
    );
    const { text, exitCode } = await run(directory, plan("wait:10"));
    expect(text).toMatch(/not checking Raft's invariants, .* do not compile .* raftStressState/);
    expect(exitCode, text).toBe(0);
  });

  it.runIf(has("linux", "go", "cc"))(
    "has no data race because it is observed",
    { tags: "nightly" },
    async () => {
      const { text, exitCode } = await run(styleOf("atomics"), [...plan("load:20 wait:500"), "-r"]);
      expect(text).toContain("checking 13 invariants");
      expect(exitCode, text).toBe(0);
    },
  );

  it.runIf(has("linux", "go", "cc"))(
    "keeps a data race on its state",
    { tags: "nightly" },
    async () => {
      const args = [...plan("load:20 wait:500"), "-r"];
      const { text } = await run(faultyServer(), args, { FAULT: "races-on-role" });
      expect(text).toMatch(/data race.*becomeLeader/i);
    },
  );
});
