// Real servers with a hand-written Raft. packages/go/test/own-raft has the
// cases of the recognition and of each check.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parsePage } from "@raft-stress/report";
import { invariantOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { sample, scaled } from "../../../../../scripts/test-parameters.mjs";
import {
  copyToEdit,
  goSourcesIn,
  replaceIn,
  sharedFixture,
} from "../../../../go/test/support/go-directories.ts";
import {
  faultyServer,
  serverMutants,
  unusualServer,
} from "../../../../go/test/support/server-mutants.ts";
import { hideState, storeLogInBolt } from "../../../../go/test/support/stored-server.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import { change } from "../../support/plan-faults.ts";
import { fileOf } from "../../support/rafts.ts";
import { smallServer } from "../../support/small-server.ts";

const example = fileOf("examples/go-server");
const styles = fileOf("packages/go/test/fixtures/raft-styles");
const plan = (steps: string) => ["TestClusterWeather", "--plan", `cluster:3 ${steps}`, "-n", "1"];

const search = ["TestCluster", "-n", "20", "--bail"];

async function run(directory: string, args: readonly string[], env = {}) {
  const cwd = newDirectory();
  const options = ["--go", directory, "-p", "1", "--seed", "1", "-o", "logs"];
  const { stdout, stderr, exitCode } = await execute([...options, ...args], { cwd, env });
  return { text: `${stderr} ${stdout}`.replaceAll(/\s+/g, " "), exitCode, cwd };
}

/** Returns the directory of a server in raft-styles, after changes that FAULT turns on. */
function styleOf(name: string): string {
  const sources = goSourcesIn(styles);
  // The log of the event loop is in another module of the repository.
  const logModule = "example.com/raft-styles/eventloop/raftlog";
  sources.set("eventloop/raftlog/go.mod", `module ${logModule}\ngo 1.22\n`);
  const required = `require ${logModule} v0.0.0\nreplace ${logModule} => ./eventloop/raftlog\n`;
  sources.set("go.mod", sources.get("go.mod") + required);
  // The entries of the log from 0 differ only within an interface.
  for (const [from, to] of [
    ["Command kit.Command", "Command any; Typed kit.Command"],
    ["Command: command", "Command: fmt.Sprint(command), Typed: command"],
    ["].Command)", "].Typed)"],
    [
      "next-1))",
      `$&; if c.commitIndex >= 20 { switch os.Getenv("FAULT") {
        case "cuts-last": c.log = c.log[:c.commitIndex]
        case "cuts-first": c.log = c.log[1:] } }`,
    ],
  ] as const)
    replaceIn(sources, "zerobased/main.go", from, to);
  const race = `if os.Getenv("FAULT") == "races" {
    for range 2 { go func() { s.votedFor = s.addr }() } }`;
  replaceIn(sources, "atomics/main.go", "s.setRole(RoleLeader)", `$&; ${race}`);
  return join(sharedFixture("raft-styles", sources), name);
}

describe.runIf(has("linux", "go"))("a hand-written Raft", () => {
  function expectAllInvariants({ text, exitCode }: Awaited<ReturnType<typeof run>>) {
    expect(exitCode, text).toBe(0);
    expect(text.match(/checking \d+ invariants/g)).toEqual(["checking 13 invariants"]);
    expect(text).not.toMatch(/Log Matching|One Vote per Term|define Leads/);
  }

  const correctServers = [
    { name: "the example", directory: faultyServer },
    ...["eventloop", "zerobased", "atomics"].map((name) => ({
      name,
      directory: () => styleOf(name),
    })),
  ];

  it.each(sample(correctServers, 1))("passes generated plans: $name", async ({ directory }) => {
    const tests = ["LeaderChurn", "SnapshotCrashes", "PowerLoss"].map((it) => `TestCluster${it}`);
    expectAllInvariants(await run(directory(), [...tests, "-n", `${scaled(1)}`]));
  });

  it("passes as an event loop whose log is in another module", async () => {
    const steps = "isolate:L write:L:2 successor heal wait:500 kill:all";
    expectAllInvariants(await run(styleOf("eventloop"), plan(steps)));
  });

  it("says why it has checked fewer invariants than it announced", async () => {
    const { text } = await run(faultyServer(), [
      ...plan("wait:10"),
      "--skip-invariants",
      "commit-rule",
    ]);
    expect(text).toContain("checking 12 invariants");
    const [, checked, missed] = /(\d+) invariants checked (\d+) invariants? not checked/.exec(
      text,
    )!;
    expect(Number(checked) + Number(missed)).toBe(12);
    expect(text).toMatch(/because no run had an event to check: [^:]*Stable Storage/);
  });

  it("is checked although its names mislead and its log is behind a store", async () => {
    const directory = copyToEdit(example);
    hideState(directory);
    const env = { FAULT: "commits-alone" };
    const steps = [...plan("kill:FG write:L:1 wait:500 start:FG"), "--explain-budget", "0"];
    const { text } = await run(directory, steps, env);
    expect(text).toMatch(/checking \d+ invariants .* epoch, backed, .* calls of LogStore/);
    expect(text).not.toContain("--go-names");
    expect(text).toContain("Durable Quorum is violated");
    const correct = await run(directory, plan("isolate:L write:L:2 successor heal kill:all"));
    expectAllInvariants(correct);
  });

  describe("whose log is in bbolt", () => {
    const { runSteps } = openedPackage(() => {
      const directory = copyToEdit(example);
      storeLogInBolt(directory);
      return directory;
    });

    it("gets no false alarm when a power loss undoes a transaction", async () => {
      const steps =
        "leader isolate:L write:L:1 successor heal wait:1500 leader stallDisk:FG write:L:1 " +
        "wait:50 kill:L powerOff:FG resumeDisk:FG start:FG wait:1000 leader write:L:1 wait:500";
      let isUndone = false;
      for (let iteration = 0; iteration < 12 && !isUndone; iteration++) {
        const { outcome, text, facts } = await runSteps(steps, "", iteration);
        expect(outcome, text).toBe("pass");
        isUndone = JSON.stringify(facts).includes("may have undone the replacement of entries");
      }
      expect(isUndone).toBe(true);
    });

    it("is caught when it commits alone", async () => {
      const { failure } = await runSteps("kill:FG write:L:1 wait:500 start:FG", "commits-alone");
      expect(invariantOf(failure)?.property).toBe("Durable Quorum");
    });
  });

  describe("whose entries differ only within an interface", () => {
    const { runSteps } = openedPackage(() => styleOf("zerobased"));
    const steps = "write:L:30 wait:1000";

    it("passes, with a log that begins at 0, if it cuts nothing", async () => {
      const { outcome, text, run } = await runSteps(`isolate:L ${steps} successor heal kill:all`);
      expect(run.ownRaft?.isRead).toBe(true);
      expect(outcome, text).toBe("pass");
    });

    it("is caught when it deletes the last committed entry", async () => {
      expect((await runSteps(steps, "cuts-last")).text).toContain("Log Truncation is violated");
    });

    it("gets no false alarm when it drops the first entry", async () => {
      const { text, facts, run } = await runSteps(steps, "cuts-first");
      expect(JSON.stringify([facts, run.ownRaft])).toContain("a log was cut, and it is uncertain");
      expect(text).not.toContain("Log Truncation is violated");
    });
  });

  describe.runIf(has("cc"))("with the race detector", () => {
    const { runSteps } = openedPackage(() => styleOf("atomics"), { race: true });

    it("has no data race because it is observed", async () => {
      const { outcome, text, run } = await runSteps("load:20 wait:500");
      expect(run.ownRaft?.isRead).toBe(true);
      expect(outcome, text).toBe("pass");
    });

    it("keeps a data race on its state", async () => {
      const { failure, text } = await runSteps("load:20 wait:500", "races");
      expect(failure?.kind, text).toBe("race");
    });
  });

  it("loses the checks of quorums in a plan that changes the membership", async () => {
    const steps = "add wait:2000 remove:L wait:2000";
    const { text, exitCode } = await run(styleOf("atomics"), plan(steps));
    expect(text).toMatch(/Not covered: .*Election Quorum, .* membership changes/);
    expect(exitCode, text).toBe(0);
  });

  it("is found in a program of files, and needs a majority once it is joined", async () => {
    const steps = plan("kill:FG write:L:1 wait:500 start:FG");
    const { text } = await run(unusualServer(), steps, { FAULT: "commits-alone" });
    expect(text).toMatch(/checking \d+ invariants/);
    expect(text).toMatch(/the servers are joined.* Durable Quorum is violated/);
  });

  const mutants = sample(serverMutants, 1);

  it.each(mutants)("with the bug $name violates an invariant", async (mutant) => {
    const { text, exitCode } = await run(faultyServer(), search, { FAULT: mutant.name });
    expect(text).toMatch(/is violated .* #\d+ .* \w+\.go:\d+/);
    // The report shows what wrote the state, and this bug is in a function that only saves it.
    if (mutant.name !== "entries-not-persisted") expect(text).toContain(mutant.faultyFunction);
    expect(exitCode).toBe(1);
  });

  it("shows its fields and their lines in a stall and in logs", async () => {
    const env = { FAULT: "stops-committing" };
    const steps = "write:L:60 wait:200 ".repeat(3).trim();
    const { text, cwd } = await run(faultyServer(), plan(steps), env);
    expect(text).toMatch(/S\d, the leader, has committed nothing for \S+ s, although its log has/);
    expect(text).toMatch(/S\d changed its commit index \S*replication\.go:\d+/);
    const ask = (...question: string[]) =>
      execute(["logs", "logs/TestClusterWeather_0.log", ...question], { cwd, env });
    expect((await ask("--state", "end")).stdout).toMatch(/commitIndex\W+149/);
    expect((await ask("--field", "role")).stdout).toMatch(/role = Leader.*election\.go:\d+/);
  });

  it("shows the code of a violation, other objects and waiting goroutines", async () => {
    const env = { FAULT: "wins-alone" };
    const { text, cwd } = await run(faultyServer(), [...search, "--report"], env);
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
    const [cause] = parsePage(readFileSync(join(cwd, "logs", "report.html"), "utf8")).causes;
    expect(JSON.stringify(cause)).toContain("r.role = Leader");
  });

  it("shows a client's entry and its handler, without the trial's notes", async () => {
    const { cwd } = await run(faultyServer(), [...plan("write:L:1 wait:200"), "-a"]);
    const ask = (...question: string[]) =>
      execute(["logs", "logs/TestClusterWeather_0.log", ...question], { cwd });
    const operation = await ask("--operation", "Put");
    expect(operation.stdout, operation.stderr).toMatch(/S\d proposed it as entry \d+ +\S+\.go:\d+/);
    const results = await ask("--topics", "RETN");
    const [, event, server] = /#(\d+) +(S\d) +RETN write .*: done/.exec(results.stdout)!;
    const { stdout, stderr } = await ask("--code", event!);
    const calls = stdout.slice(stdout.search(/^#\d+ \S+ s /m));
    expect(calls).toMatch(
      new RegExp(`^#\\d+ \\S+ s +${server} .*\\n\\S*(?:main|store|faults)\\.go:`),
    );
    expect(stderr).not.toContain("invariants");
  });

  describe("with unusual names", () => {
    const names = (role: string) =>
      `CurrentTerm=saved.Term,VotedFor=saved.Vote,Role=${role},CommitIndex=commit,` +
      "Log=saved.Log,EntryTerm=Term";
    const server = openedPackage(() => smallServer, { goNames: names("rules") });

    it("gets the invariants through the printed option", async () => {
      const { text } = await run(smallServer, plan("wait:10"));
      expect(text).toContain(`--go-names ${names("FIELD")} `);
      const steps = "cluster:3 looseFolders write:L:1 wait:30 powerOff:all";
      const each = { test: "TestClusterWeather", plan: steps };
      expect((await server.search("no-folder-sync", each, 5)).text).toMatch(
        /violated by a restart/,
      );
    });
  });

  it("runs without hooks that do not compile, and says why", async () => {
    const directory = join(copyToEdit(styles), "zerobased");
    change(join(directory, "main.go"), "func main()", "var raftStressState int\n$&");
    const { text, exitCode } = await run(directory, plan("wait:10"));
    expect(text).toMatch(/not checking Raft's invariants, .* do not compile .* raftStressState/);
    expect(exitCode, text).toBe(0);
  });
});
