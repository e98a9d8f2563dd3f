// Runs examples/hashicorp-raft, a real server that has membership changes and actions.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { has, pathOf } from "../../../../../scripts/programs.mjs";
import { waitLimitMs } from "../../../../../scripts/time-limits.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { exampleWithFaults } from "../../support/hashicorp-servers.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import { verbsNotExecuted } from "../../support/plan-steps.ts";

const example = () => ["--go", exampleWithFaults()];

/** A new verb needs a step here. */
const everyStep = [
  "cluster:3 oldVersion upgrade:all leader latency:1 load:100 write:L:2 read:L wait:200",
  "values:100 overwriteSlow:100 fill:4 grow:1 fillUpTo:2 catchUp:F readAll:L",
  "do:snapshot:L wait:100 snapshot:all:4 wait:200 transfer:L:F wait:300 leader",
  "isolate:L successor heal wait:500 leader split:F wait:50 heal",
  "cut:L:F wait:50 mend:L:F slow:L:G:20 reset:L:F wait:50 heal",
  "pause:F wait:50 resume:F stallDisk:G wait:50 resumeDisk:G",
  "kill:F start:F wait:500 killAtWrite:F:1 wait:1000 killAtSync:G:1 wait:1000",
  "powerOff:F start:F wait:500 tornWrites looseFolders powerOffAt:G:1 wait:1000",
  "leader failWrites:F:1 wait:300 failSyncs:G:1 wait:300 fillDisk:F wait:100 freeDisk:F",
  "start:all wait:1000 leader throttle:L:F:100 writeLarge:L:1 wait:300 heal",
  "drop:Heartbeat:L:F:50 duplicate:all:L:G:30 wait:100 heal",
  "reorder:AppendEntries:L:F:20 delay:AppendEntriesReply:G:L:20 write:L:2 wait:200 heal",
  "kill:F failRead:F:1 start:F awaitError:F wait:1000",
  "stop:F start:F wait:300 restart:G reboot:F clockAhead:F:5000 clockBehind:G:5000",
  "overwrite:L wait:500 resetClock:all wait:500 shutDown:G start:G wait:500 progress overlap",
  "leader add wait:1000 addLearner wait:1000 isolate:4 heal promote:4 wait:1000",
  "remove:0 wait:1000 quiet truncateFile:1 flipBit:1 wipeDisk:1 buffers:64 finalRestart",
  "endAtKnownStall",
].join(" ");

describe.runIf(has("linux", "go"))("hashicorp/raft", () => {
  const server = openedPackage(exampleWithFaults);
  const weather = (plan: string) => ({ test: "TestClusterWeather", plan });

  it("passes a plan that executes every step for real servers", async () => {
    const logs = newDirectory();
    const args = ["TestClusterWeather", "--plan", everyStep, "-n", "1", "--archive", "-o", logs];
    const { stdout, stderr } = await execute([...example(), ...args]);
    expect(stdout, stderr).toMatch(/\n1 passed, 0 failed$/);
    const log = readFileSync(join(logs, "TestClusterWeather_0.log"), "utf8");
    // go-server-workloads.slow.test.ts and go-server-disk-state.slow.test.ts execute the others.
    expect(verbsNotExecuted(everyStep, log).toSorted()).toEqual([
      "blackout", "delete", "invoke", "killInInstall", "killInRestore", "outage",
      "powerOffInInstall", "powerOffInRestore", "workload",
    ]); // biome-ignore format: a list
    for (const request of ["snapshot", "transfer to S\\d", "add S3", "promote S4", "remove S0"])
      expect(log).toMatch(new RegExp(`S\\d < ${request}: done`));
    expect(log).toMatch(/S3 \| .*entering follower state/);
    for (const verb of ["killAtWrite", "killAtSync", "powerOffAt"]) {
      const during = new RegExp(`step \\d+, ${verb}:(\\d).*?wait:1000(.*?)=== PLAN`, "s");
      const [, server, output] = during.exec(log)!;
      expect(output, verb).toContain(`S${server} has ended`);
    }
  });

  it("passes a random plan of membership changes, and repeats it exactly", async () => {
    const { outcome, text, run } = await server.run("", { test: "TestClusterMembers" });
    expect(outcome, text).toBe("pass");
    const { traceHash, outputHash } = run;
    const again = await server.run("", { test: "TestClusterMembers" });
    expect(again.run).toMatchObject({ traceHash, outputHash });
  });

  it("starts a new member if no leader can be elected without its vote", async () => {
    // The first leader has removed the second from its configuration, and refuses to vote for it.
    const plan =
      "cluster:3 overlap latency:16 remove:F split:L write:L:7 successor leader add write:L:1 " +
      "wait:96 heal split:L write:L:1 kill:F start:F successor";
    let hasStarted = false;
    for (let iteration = 0; iteration < 24 && !hasStarted; iteration++) {
      const { outcome, text, log } = await server.run("", { ...weather(plan), iteration });
      expect(outcome, text).toBe("pass");
      hasStarted = log.includes("before AddMember succeeded");
    }
    expect(hasStarted).toBe(true);
  });

  it("shows starts, crashes, commits and snapshots under their topics", async () => {
    const plan = "cluster:3 kill:F write:L:60 wait:300 do:snapshot:L wait:100 start:F wait:1000";
    const [logs, test] = [newDirectory(), "TestClusterCatchUp"];
    await execute([...example(), test, "--plan", plan, "-n", "1", "--archive", "-o", logs]);
    const ask = async (...question: string[]) => {
      const log = join(logs, `${test}_0.log`);
      const { stdout, stderr } = await execute(["logs", log, ...question, "--json", "-"]);
      expect(stdout, stderr).not.toBe("");
      return stdout.split("\n").map((line) => JSON.parse(line));
    };
    const all = await ask();
    const kill = all.findIndex(({ topic }) => topic === "KILL");
    const later = all.slice(kill).filter(({ server }) => server === all[kill].server);
    expect(later.map(({ topic, text }) => `${topic} ${text}`).join("\n")).toMatch(
      /^BOOT reads term \d.*^SNAP has a snapshot up to index 6\d.*^CMIT /ms,
    );
    expect(later.some(({ text }) => text.startsWith("log entries"))).toBe(true);
    const printed = all.findLast(({ topic }) => topic === "LOGS");
    const [state] = await ask("--state", `${printed.event}`);
    expect(state.atMs).toBe(all.find(({ event }) => event === printed.event).atMs);
  });

  it("names the issue of a known bug, and still fails", async () => {
    const plan = "cluster:3 isolate:L write:L:64 successor write:FG:15 wait:178 do:snapshot:all";
    const { failure, text } = await server.search("", weather(plan), 20);
    const name = "hashicorp-raft-conflict-after-snapshot";
    expect(failure?.findings.knownBug, text).toMatchObject({ name, issue: 697 });
  });

  it("ends a run at a known stall only on request, with the same diagnosis", async () => {
    const plan =
      "cluster:3 write:L:5 wait:50 isolate:L write:L:40 successor do:snapshot:L wait:100";
    const secondsOf = async (end: string) => {
      const { failure, result } = await server.search("", weather(plan + end), 10);
      const { seconds } = result;
      expect(failure?.findings.knownBug?.name).toBe("hashicorp-raft-compacted-entry");
      expect(Number(/after ([\d.]+) s: /.exec(failure!.reason)![1])).toBeLessThan(seconds!);
      return seconds;
    };
    expect(await secondsOf("")).toBeGreaterThan(30);
    expect(await secondsOf(" endAtKnownStall")).toBeLessThan(10);
  });

  it("waits for a snapshot from a silent leader until TCP's keepalive ends that", async () => {
    const plan =
      "cluster:3 kill:F writeLarge:L:32 wait:600 snapshot:LG:4 wait:400 throttle:L:F:20 " +
      "start:F wait:3000 isolate:L";
    const endingWith = (end: string) => ({ test: "TestClusterCatchUp", plan: `${plan} ${end}` });
    const { failure, result } = await server.search("", endingWith("progress"), 4);
    expect(failure?.findings.knownBug?.name).toBe("hashicorp-raft-stalled-snapshot");
    const patient = endingWith("wait:60000 wait:60000 wait:9000 progress");
    const { outcome, text } = await server.run("", { ...patient, iteration: result.job.iteration });
    expect(outcome, text).toBe("pass");
  });

  it.runIf(has("chromium"))("has a report that opens where progress was lost", async () => {
    // A defect of v1.8.0: the follower's own snapshot ends just before the leader's entries.
    const plan =
      "cluster:3 write:L:5 wait:50 isolate:L write:L:40 successor do:snapshot:L wait:100";
    const logs = newDirectory();
    const args = ["TestClusterWeather", "--plan", plan, "-n", "20", "-x", "-p", "1"];
    const { stdout } = await execute([...example(), ...args, "-o", logs, "--report"]);
    expect(stdout).toContain("a server stays behind");
    expect(stdout).toContain("a known bug of hashicorp/raft: a follower rejects");

    const executablePath = pathOf("chromium")!;
    const browser = await chromium.launch({ executablePath, timeout: waitLimitMs });
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(waitLimitMs);
    const errors: Error[] = [];
    page.on("pageerror", (error) => errors.push(error));
    await page.goto(pathToFileURL(join(logs, "report.html")).href);
    expect(errors).toEqual([]);
    await page.locator(".diagram").waitFor();
    const text = (selector: string) => page.locator(selector).textContent();
    expect(await text('.events [aria-current="true"]')).toMatch(/S\d LOGS .*log not found/);
    expect(await page.getByRole("heading", { name: /^a server stays behind/ }).count()).toBe(1);
    expect(await text("tr.leader")).toMatch(/^S\dleader/);
    expect(await text(".legend")).toContain("call done");
    expect(await text("article")).toContain("isolate L");
    expect(errors).toEqual([]);
  });
});
