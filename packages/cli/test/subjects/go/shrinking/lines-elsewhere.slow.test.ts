// Tests the proofs of flaky Go tests with the race detector, under synctest, and in a lab.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { copyToEdit } from "../../../../../go/test/support/go-directories.ts";
import { atWill, placeOf, runFlaky, unhurried } from "../../../support/flaky.ts";
import { execute } from "../../../support/in-process.ts";
import { fileOf } from "../../../support/rafts.ts";

const uses = atWill(`the goroutine at ${placeOf("uses")} is overtaken by the others`);
const firstFailure = ["-n", "100", "-x"];

describe.runIf(has("linux", "go"))("a proof", () => {
  it.runIf(has("cc"))("is found with the race detector", async () => {
    expect((await runFlaky(["TestTickets", ...firstFailure, "-r"])).text).toContain(uses);
  });

  it("is found under synctest", async ({ skip }) => {
    const [, minor] = /go1\.(\d+)/.exec((await execa("go", ["version"])).stdout)!;
    skip(Number(minor) < 25, "synctest needs Go 1.25");
    // Without delays this failure is rarer. Its gap lies between the check's unlock and the use.
    const { text } = await runFlaky(["TestInBubble", "-n", "1000", "-x"]);
    const after = atWill(`the goroutine is overtaken by the others after ${placeOf("lets go")}`);
    expect([uses, after].filter((sentence) => text.includes(sentence))).toHaveLength(1);
  });

  it("is found in a lab whose leader reads its term late", async () => {
    const cwd = copyToEdit(fileOf("examples/go-lab"));
    const file = join(cwd, "raft", "replication.go");
    const source = readFileSync(file, "utf8");
    const late = "rf.mu.Lock()\nargs.Term = rf.currentTerm\nrf.mu.Unlock()\n";
    const faulty = source.replace("\tvar reply AppendEntriesReply", `${late}$&`);
    writeFileSync(file, faulty);
    const locationOf = (code: string) =>
      `replication.go:${faulty.slice(0, faulty.indexOf(code)).split("\n").length}`;
    const args = ["--go", "raft", "TestReElection2A", "-p", "1", ...firstFailure];
    const { stdout } = await execute(args, { cwd, env: unhurried });
    const text = stdout.replaceAll(/\s+/g, " ");
    // The term must change between the go statement and the lock. Either end of that gap is right.
    expect([`from ${locationOf("go rf.sendEntries(")}`, `at ${locationOf(late)}`]).toContain(
      /fails in \d+ of \d+ runs if the goroutine (\w+ \S+)/.exec(text)?.[1],
    );
  });
});
