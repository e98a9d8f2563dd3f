// Tests `replay --break-at` for Go, with the real Delve.

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { printed, type RunLine, runLines, start, until } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { labWithPlanFaults } from "../../support/plan-faults.ts";

const outcomes = fileURLToPath(new URL("../../../../go/test/fixtures/outcomes", import.meta.url));

/** Stops a replay, gives Delve's client some commands, and returns what both have printed. */
async function debug(args: readonly string[], commands: readonly string[], env = {}) {
  const replay = start(["replay", ...args], { env });
  const [, address] = await printed(replay, /dlv connect ([\d.:]+)[,\n]/);
  const file = join(newDirectory(), "commands");
  // The run continues to its end without the client.
  writeFileSync(file, [...commands, "exit -c", ""].join("\n"));
  const connect = ["connect", address!, "--init", file, "--allow-non-terminal-interactive"];
  const client = await execa("dlv", connect, { stdin: "ignore", all: true, reject: false });
  return { ...(await replay), client: client.all };
}

const canDebug = has("linux", "go", "delve");

describe.runIf(canDebug)("replay --break-at for Go", () => {
  const twoVotes = { BUG: "two-votes" };
  let violation: RunLine;
  beforeAll(async () => {
    const args = ["--go", `${faultyLab()}/raft`, "TestManyElections2A", "-x", "--json", "-"];
    const { stdout } = await execute([...args, "-o", newDirectory()], { env: twoVotes });
    violation = runLines(stdout).find(({ property }) => property)!;
  });

  it("stops in the handler that votes twice, in the same run, with its variables", async () => {
    const { log, reason } = violation;
    const [, voter, first, second] = /S(\d) voted for S(\d) and for S(\d)/.exec(reason!)!;
    const commands = ["rf.me", "rf.votedFor", "args.CandidateId"].map((name) => `print ${name}`);
    const end = await debug([log!, "--break-at"], commands, twoVotes);
    expect(end.stdout).toContain("The same run as in the log");
    expect(end.stderr).not.toContain("is not deterministic");
    expect(end.stderr).toMatch(/Stopped at event \d+, .* in raft\.\(\*Raft\)\.RequestVote /);
    expect(end.client.match(/^-?\d+$/gm)).toEqual([voter, first, second]);
    expect(end.exitCode).toBe(1);
  });

  it("stops at the statement that the report gives for an event", async () => {
    const { log } = violation;
    const [, event, place] = /#(\d+) .* changed its vote .*?(\w+\.go:\d+)/.exec(
      readFileSync(log!, "utf8"),
    )!;
    const end = await debug([log!, "--break-at", event!], [], twoVotes);
    expect(end.stderr).toMatch(new RegExp(`Stopped at event ${event}, .*${place}\\)`));
  });

  it("stops where Raft delivers what the service of a plan rejects", async () => {
    const env = { BUG: "saves-snapshot-in-two-steps" };
    const plan = "servers:3 snapshots:1 elect:all wait:200 restartBeforeSave:F:3 submit:1 wait:400";
    const lab = labWithPlanFaults();
    const args = ["--go", lab, "TestEconomy2X", "--plan", plan, "-n", "1", "--seed", "1"];
    const rest = ["--explain-budget", "1ms", "--json", "-", "-o", newDirectory()];
    const { log, reason } = runLines((await execute([...args, ...rest], { env })).stdout)[0]!;
    const end = await debug([log!, "--break-at"], ["print rf.me"], env);
    expect(end.stderr).toMatch(/Stopped at .*\n(?:.*\n)*?.*>.*rf\.applyOut <- message/);
    expect(end.client.match(/^\d+$/gm)).toEqual([/^server (\d)/.exec(reason!)![1]]);
  });

  it.each(["TestFails", "TestDeadlock"])("stops in the frame of %s", async (test) => {
    const { stderr, client } = await debug(["1", test, "--go", outcomes, "--break-at"], ["stack"]);
    expect(stderr).toMatch(new RegExp(`Stopped at .* in outcomes\\.${test} \\(.*_test\\.go:\\d+`));
    expect(client).toContain(`outcomes.${test}`);
  });

  it("stops in an event of a plain test", async () => {
    const cwd = newDirectory();
    const options = ["--go", join(outcomes, "../recorded"), "--schedules", "in-turn"];
    await execute([...options, "TestNodes", "-n", "1", "--seed", "1", "-o", "logs"], { cwd });
    const log = join(cwd, "logs", "TestNodes_0.log");
    const { stdout } = await execute(["logs", log, "--grep", "node.go:37", "--servers", "1"]);
    const [, event] = /#(\d+)/.exec(stdout)!;
    const { stderr } = await debug([log, "--break-at", event!], []);
    expect(stderr).toMatch(new RegExp(`Stopped at event ${event}, .* in recorded\\.`));
  });

  it("has symbols despite -s in GOFLAGS, and ends Delve if the command is killed", async () => {
    const args = ["replay", "1", "TestFails", "--go", outcomes, "--break-at"];
    const replay = start(args, { env: { GOFLAGS: "-ldflags=-s" } });
    const [, port] = await printed(replay, /dlv connect [\d.]+:(\d+)[,\n]/);
    // A connection would be a client. 0A is the state LISTEN.
    const hex = Number(port).toString(16).padStart(4, "0");
    const listens = () =>
      new RegExp(`0100007F:${hex} \\S+ 0A`, "i").test(readFileSync("/proc/net/tcp", "utf8"));
    expect(listens()).toBe(true);
    replay.kill("SIGKILL");
    await until(() => !listens());
  });
});
