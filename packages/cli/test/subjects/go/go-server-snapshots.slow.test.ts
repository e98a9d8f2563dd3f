// Forces snapshots in an application of hashicorp/raft that would never take one in a test.
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { serverWithStateMachine } from "../../support/hashicorp-servers.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";

/** Only F has the last write when L is killed, so it is the one to lead and to answer reads. */
const install =
  "wait:500 isolate:F overwrite:L write:L:8 wait:500 snapshot:LG:2 write:L:2 wait:1000 " +
  "reset:F:all heal wait:3000 kill:G write:L:1 wait:500 kill:L start:G successor";
const restart = "write:L:8 wait:500 snapshot:all:2 write:L:2 wait:1000 kill:all";

describe.runIf(has("linux", "go"))("forced snapshots", () => {
  const directory = () => serverWithStateMachine("faulty-fsm");
  const { runSteps } = openedPackage(directory);

  async function command(FAULT: string, args: readonly string[]) {
    const { stdout, stderr } = await execute([...args], { cwd: directory(), env: { FAULT } });
    return `${stderr} ${stdout}`.replaceAll(/\s+/g, " ");
  }

  function run(fault: string, steps: string) {
    const plan = ["--plan", `cluster:3 ${steps}`];
    const options = ["-n", "1", "-p", "1", "--stats", "-o", newDirectory()];
    return command(fault, ["--go", ".", "TestClusterKills", ...plan, ...options]);
  }

  it("find a Restore that drops its data, and lead to it", async () => {
    const report = await run("drops-data", install);
    expect(report).toMatch(/restored a snapshot .*? Restore did not change .*?main\.go:\d+/);
    expect(report).toContain("without it, after it had got a snapshot");
    expect(report).toMatch(/got a snapshot of [1-9]\d+ bytes/);
    const [, log, code] = /next: \S+ logs (\S+) --code '?([^' ]+)/.exec(report)!;
    const answer = await command("drops-data", ["logs", log!, "--code", code!]);
    expect(answer).toContain("Decode(&restored)");
    expect(answer).not.toContain("was not seen to run");
    const [call] = /Put\(k\d+, v\d+\)(?= was acknowledged)/.exec(report)!;
    expect(await command("drops-data", ["logs", log!, "--operation", call])).toMatch(
      /proposed it as entry (\d+) main\.go:.* applied it as entry \1 main\.go:/,
    );
  });

  it("lead to the Restore of a snapshot that shares a map", async () => {
    const report = await run("shares-map", restart);
    expect(report).toMatch(/next: \S+ logs \S+ --code '?\d+@main\.go:65\b.* 0 passed, 1 failed/);
  });

  it.each([
    ["keeps-old", install],
    ["omits-field", restart],
  ])("find the bug %s", async (fault, steps) => {
    expect((await runSteps(steps, fault)).text).toMatch(/restored a snapshot .*main\.go:65\b/);
  });

  it.each([
    ["fails", 'which returned the error "unknown format"'],
    ["hangs", "which never returned"],
  ])("name a Restore that %s, and no bug of the library", async (fault, words) => {
    const { text, failure } = await runSteps(install.replace(/ heal.*/, ""), fault);
    expect(text).toContain(words);
    expect(failure!.findings.knownBug).toBeUndefined();
  });

  it.each([
    ["batches", restart, 3],
    ["restores-itself", install, 1],
  ])("pass the correct variant %s, and count its restores", async (variant, steps, count) => {
    const { outcome, text, run } = await runSteps(steps, variant);
    expect(outcome, text).toBe("pass");
    expect(run.covered).toContainEqual(expect.objectContaining({ event: "restores", count }));
  });

  it.each([
    ["refuses", restart, /not supported\).* No passing run restored a snapshot/],
    ["own-discarding-store", restart, /discards snapshots\).* No passing run restored/],
    ["discards", "wait:1", /the SnapshotStore discards snapshots/],
    ["turned-off", "wait:1", /ForceSnapshots returns false/],
  ])("pass the correct variant %s, and say why it has none", async (variant, steps, summary) => {
    const report = await run(variant, steps);
    expect(report).toContain("1 passed, 0 failed");
    expect(report).toMatch(summary);
  });

  it("let the replicas be compared without a State method", async () => {
    const args = ["--go", ".", "TestClusterSnapshotCrashes", "--plan", `cluster:3 ${restart}`];
    const check = (fault: string) =>
      command(fault, [...args, "-n", "1", "--check-fields", "Counts", "-o", newDirectory()]);
    expect(await check("batches")).toMatch(/between replicas: \S+Counts.* 1 passed, 0 failed/);
    const report = await check("shares-map");
    expect(report).toContain("store.state.Counts differs between replicas after a restore");
    expect(report).toMatch(/Restore set state\.Counts/);
  });

  it("are refused for servers that have disabled them", async () => {
    expect(await run("never", restart)).toContain("--plan: the step snapshot needs");
  });

  it("need no method Leads, because the hooks show the leader", async () => {
    const { log } = await runSteps("isolate:L successor heal");
    const [, during, leader] = /, successor\n(.*?)=== PLAN S(\d) leads/s.exec(log)!;
    expect(during).not.toContain("< write");
    expect(log).toMatch(new RegExp(`S${leader} \\| .*election won: term=[3-9]`));
  });
});
