// Tests the proofs of flaky Go tests with the other builds of Go's library, and in a lab.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, start } from "../support/command.ts";
import { atWill, placeOf, runFlaky, timeoutMs, unhurried } from "../support/flaky.ts";
import { fileOf } from "../support/rafts.ts";

const uses = atWill(`the goroutine at ${placeOf("uses")} is overtaken`);
const firstFailure = ["-n", "100", "-x"];

describe.runIf(has("go") && process.platform === "linux")("a proof", { timeout: timeoutMs }, () => {
  it("is found as WebAssembly", async () => {
    const { text } = await runFlaky(["TestTickets", ...firstFailure, "--engine", "wasm"]);
    expect(text).toContain(uses);
  });

  it.runIf(has("cc"))("is found with the race detector", async () => {
    expect((await runFlaky(["TestTickets", ...firstFailure, "-r"])).text).toContain(uses);
  });

  it("is found under synctest", async ({ skip }) => {
    const [, minor] = /go1\.(\d+)/.exec((await execa("go", ["version"])).stdout)!;
    skip(Number(minor) < 25, "synctest needs Go 1.25");
    expect((await runFlaky(["TestInBubble", ...firstFailure])).text).toContain(uses);
  });

  it("is found in a lab whose leader reads its term late", async () => {
    const cwd = newDirectory();
    cpSync(fileOf("examples/go-lab"), cwd, { recursive: true });
    const file = join(cwd, "raft", "replication.go");
    const source = readFileSync(file, "utf8");
    const late = "rf.mu.Lock()\nargs.Term = rf.currentTerm\nrf.mu.Unlock()\n";
    writeFileSync(file, source.replace("\tvar reply AppendEntriesReply", `${late}$&`));
    const args = ["--go", "raft", "TestReElection2A", ...firstFailure];
    const { stdout } = await start(args, { cwd, env: unhurried, timeoutMs });
    expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/fails in \d+ of \d+ runs if the goroutine/);
  });
});
