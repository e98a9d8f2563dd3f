// Runs an application of hashicorp/raft whose state machine is on disk, and which can delete keys.
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { serverWithStateMachine } from "../../support/hashicorp-servers.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";

const lag =
  "write:L:8 wait:200 isolate:F delete:L:1 write:L:8 wait:200 snapshot:LG:2 write:L:2 wait:400 " +
  "reset:F:all heal";
/** Only F has the last write when L is cut off, so it is the one to lead and to answer reads. */
const readThroughF =
  "heal wait:1000 isolate:G fill:2 reset:G:all heal isolate:L successor readAll:F";
const crash = (step: string) => `${lag} ${step} isolate:L start:F successor wait:600`;
const outage = "kill:F write:L:4 wait:200 outage:1 blackout:600 fill:1";

describe.runIf(has("linux", "go"))("a state machine on disk", () => {
  const { runSteps } = openedPackage(() => serverWithStateMachine("disk-fsm"));
  const run = (fault: string, steps: string) => runSteps(`${steps} ${readThroughF}`, fault);

  it.each([
    ["merges", `${lag} wait:1000`, /a deleted key is back after the faults.*Delete\("k\d+"\)/],
    ["trusts-disk", crash("killInRestore:F:1"), /(is missing|is back) after the faults/],
    ["expires", outage, /an acknowledged write is missing after the faults/],
  ])("fails with the bug %s", async (fault, steps, report) => {
    expect((await run(fault, steps)).text).toMatch(report);
  });

  it("fails if a server bootstraps other members", async () => {
    const args = ["--go", serverWithStateMachine("disk-fsm"), "TestClusterKills", "-n", "1"];
    const options = ["--plan", "cluster:3 wait:1", "--explain-budget", "0"];
    const env = { FAULT: "other-members" };
    const { stdout, stderr } = await execute([...args, ...options], { env });
    expect(`${stderr} ${stdout}`.replaceAll(/\s+/g, " ")).toMatch(
      /different members.* S2 bootstrapped the voters \{S1, S2\}/,
    );
  });

  it.each([
    [
      { blackout: 1, delete: 1, killInRestore: 1, outage: 1 },
      `${crash("killInRestore:F:1")} heal leader ${outage}`,
    ],
    [{ powerOffInInstall: 1 }, crash("powerOffInInstall:F:3")],
    [{ killInInstall: 1 }, crash("killInInstall:F:1000")],
    [{ powerOffInRestore: 1 }, crash("powerOffInRestore:F:2")],
  ])("passes without a bug after %j", async (effects, steps) => {
    const ended = await run("", steps);
    expect(ended.outcome, ended.text).toBe("pass");
    expect(ended.run.faultCounts).toMatchObject(effects);
  });
});
