import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { newDirectory } from "../../../system/test/support/project.ts";
import { logsIn, start } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

const raft = fileOf("examples/lab-style/raft.ts");
const run = ["replay", "1", "TestInitialElection2A", "--raft", raft];

/**
 * Attaches Node's debugger, and continues the run once it has stopped. The debugger refuses `cont`
 * before the stop, and loses it before its first prompt.
 */
function attach(address: string) {
  const client = execa(process.execPath, ["inspect", address], { reject: false });
  let hasStopped = false;
  client.stdout.on("data", (text: Buffer) => {
    hasStopped ||= text.includes("break in");
    if (hasStopped && text.includes("debug>")) client.stdin.write("cont\n");
  });
  return client;
}

describe("replay --break-at", () => {
  it("waits before the event, and stops a debugger in the user's code", async () => {
    const command = start([...run, "--break-at", "20"]);
    let seen = "";
    let client: ReturnType<typeof attach> | undefined;
    command.stderr.on("data", (text: Buffer) => {
      seen += text.toString();
      const address = /node inspect (127\.0\.0\.1:\d+)/.exec(seen)?.[1];
      if (address === undefined || client !== undefined) return;
      client = attach(address);
      // If the debugger cannot attach, the run would wait for ever.
      void client.then(({ stdout }) => stdout.includes("break in") || command.kill());
    });
    const { stderr, exitCode } = await command;
    client?.kill();
    expect((await client)?.stdout).toContain("break in");
    expect(stderr).toMatch(/^The run waits before event 20, at \d+\.\d{3} s, for a debugger on /m);
    expect(stderr).toMatch(/^Stopped in event 2\d( \(.*\))? at \S+ \(.*raft\.ts:\d+:\d+\)\n/m);
    expect(stderr).toMatch(/^> +\d+ {2}.*\w/m);
    expect(stderr).toMatch(/^The run passed after \d+ events\.$/m);
    expect(exitCode).toBe(0);
  });
});

describe("replay --step", () => {
  it("says whether it shows the run of the log", async () => {
    const logs = newDirectory();
    await start(["TestInitialElection2A", "--raft", raft, "-n", "1", "--archive", "-o", logs]);
    const log = join(logs, logsIn(logs)[0]!);
    const step = async () => (await start(["replay", log, "--step"])).stderr;
    expect(await step()).toMatch(/^The same run as in the log: .*$/);
    writeFileSync(log, readFileSync(log, "utf8").replace(/^trace hash: .*/m, "trace hash: 1"));
    expect(await step()).toContain("Not the same run as in the log");
  });

  it("refuses an invalid event number, and several tests", async () => {
    const wrong = await start([...run, "--break-at", "first"]);
    expect(wrong.stderr).toMatch(/--break-at must be an event number, got 'first'/);
    const several = await start(["replay", "1", "2A", "--raft", raft, "--step"]);
    expect(several.stderr).toMatch(/need one test, got 3/);
  });
});
