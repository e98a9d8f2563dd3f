// Runs an application of hashicorp/raft whose state machine is on disk, and which can delete keys.
import { readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { atNight } from "../../../../../scripts/tiers.mjs";
import { newDirectory } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { project } from "../../support/project.ts";
import { fileOf } from "../../support/rafts.ts";

const read = (path: string) => readFileSync(fileOf(path), "utf8");
const fixture = "packages/go/test/fixtures/disk-fsm";

const lag =
  "write:L:8 wait:200 isolate:F delete:L:1 write:L:8 wait:200 snapshot:LG:2 write:L:2 wait:400 " +
  "reset:F:all heal";
/** Only F has the last write when L is cut off, so it is the one to lead and to answer reads. */
const readThroughF =
  "heal wait:1000 isolate:G fill:2 reset:G:all heal isolate:L successor readAll:F";
const crash = (step: string) => `${lag} ${step} isolate:L start:F successor wait:600`;
const outage = "kill:F write:L:4 wait:200 outage:1 blackout:600 fill:1";

describe.runIf(has("linux", "go"))("a state machine on disk", () => {
  let cwd: string;
  beforeAll(() => {
    cwd = project({
      "go.mod": read("examples/hashicorp-raft/go.mod"),
      "go.sum": read("examples/hashicorp-raft/go.sum"),
      "main.go": read(`${fixture}/main.go.txt`),
      "cluster_test.go": read(`${fixture}/cluster_test.go.txt`),
    });
  });

  async function run(FAULT: string, steps: string) {
    const plan = ["--plan", `cluster:3 ${steps} ${readThroughF}`, "--explain-budget", "0"];
    const args = ["--go", ".", "TestClusterKills", ...plan, "-n", "1", "--stats"];
    const { stdout, stderr } = await execute([...args, "-o", newDirectory()], {
      cwd,
      env: { FAULT },
    });
    return `${stderr} ${stdout}`.replaceAll(/\s+/g, " ");
  }

  it.each([
    ["merges", `${lag} wait:1000`, /a deleted key is back after the faults.*Delete\("k\d+"\)/],
    ["trusts-disk", crash("killInRestore:F:1"), /(is missing|is back) after the faults/],
    ["expires", outage, /an acknowledged write is missing after the faults/],
    ["other-members", "wait:1", /different members.* S2 bootstrapped the voters \{S1, S2\}/],
  ])("fails with the bug %s", async (fault, steps, report) => {
    expect(await run(fault, steps)).toMatch(report);
  });

  it.each([
    [
      `${crash("killInRestore:F:1")} heal leader ${outage}`,
      /blackout 1, delete 1,.* killInRestore 1, outage 1/,
    ],
    [crash("powerOffInInstall:F:3"), /powerOffInInstall 1/],
    ...atNight<[string, RegExp]>(
      [crash("killInInstall:F:1000"), /killInInstall 1/],
      [crash("powerOffInRestore:F:2"), /powerOffInRestore 1/],
    ),
  ])("passes without a bug: %s", async (steps, effects) => {
    const report = await run("", steps);
    expect(report).toContain("1 passed, 0 failed");
    expect(report).toMatch(effects);
  });
});
