// Forces snapshots in an application of hashicorp/raft that would never take one in a test.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { atNight } from "../../../../../scripts/tiers.mjs";
import { newDirectory } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

/** Only F has the last write when L is killed, so it is the one to lead and to answer reads. */
const install =
  "wait:500 isolate:F overwrite:L write:L:8 wait:500 snapshot:LG:2 write:L:2 wait:1000 " +
  "reset:F:all heal wait:3000 kill:G write:L:1 wait:500 kill:L start:G successor";
const restart = "write:L:8 wait:500 snapshot:all:2 write:L:2 wait:1000 kill:all";

describe.runIf(has("linux", "go"))("forced snapshots", () => {
  let cwd: string;
  beforeAll(() => {
    cwd = newDirectory();
    for (const name of ["go.mod", "go.sum"])
      cpSync(fileOf(`examples/hashicorp-raft/${name}`), join(cwd, name));
    for (const name of ["main.go", "cluster_test.go"])
      cpSync(fileOf(`packages/go/test/fixtures/faulty-fsm/${name}.txt`), join(cwd, name));
  });

  async function command(FAULT: string, args: readonly string[]) {
    const { stdout, stderr } = await execute([...args], { cwd, env: { FAULT } });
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

  it.each([
    ["shares-map", restart],
    ...atNight<[string, string]>(["keeps-old", install], ["omits-field", restart]),
  ])("find the bug %s", async (fault, steps) => {
    const report = await run(fault, steps);
    expect(report).toMatch(/next: \S+ logs \S+ --code '?\d+@main\.go:65\b.* 0 passed, 1 failed/);
  });

  it.each([
    ["fails", 'which returned the error "unknown format"'],
    ["hangs", "which never returned"],
  ])("name a Restore that %s, and no bug of the library", async (fault, text) => {
    const report = await run(fault, install.replace(/ heal.*/, ""));
    expect(report).toContain(text);
    expect(report).not.toContain("known bug");
  });

  it.each([
    ["batches", restart, /3 restores from snapshots.* snapshot 3/],
    ...atNight<[string, string, RegExp]>(["restores-itself", install, /1 restore from a/]),
    ["refuses", restart, /not supported\).* No passing run restored a snapshot/],
    ["own-discarding-store", restart, /discards snapshots\).* No passing run restored/],
    ["discards", "wait:1", /the SnapshotStore discards snapshots/],
    ["turned-off", "wait:1", /ForceSnapshots returns false/],
  ])("pass the correct variant %s", async (variant, steps, summary) => {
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
});
