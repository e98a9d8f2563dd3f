// Tests the proofs of flaky Go tests, and the options that make them fail at will.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { logsIn, runLines } from "../../../support/command.ts";
import { atWill, flaky, placeOf, runFlaky, unhurried } from "../../../support/flaky.ts";
import { execute } from "../../../support/in-process.ts";

const overtaken = `the goroutine at ${placeOf("counts late")} is overtaken by the others`;
const failures = async (...args: string[]) => {
  const { stdout } = await runFlaky([...args, "--json", "-"], { env: {} });
  return runLines(stdout).filter(({ outcome }) => outcome !== "pass").length;
};

describe.runIf(has("linux", "go"))("a proof", () => {
  const cwd = newDirectory();
  let tickets: Awaited<ReturnType<typeof runFlaky>>;
  const uses = atWill(`the goroutine at ${placeOf("uses")} is overtaken by the others`);

  beforeAll(async () => {
    const args = ["TestTickets", "-n", "100", "-x", "-o", "out", "--report", "--json", "runs"];
    tickets = await runFlaky([...args, "--stats"], { cwd });
  });

  it("names the line and its caller, and JSON also has what the other goroutine wrote", () => {
    expect(tickets.text).toContain(uses);
    expect(tickets.text).toMatch(/lead 1: .*? called from \S*flaky_test.go:\d+ /);
    expect(tickets.text).not.toContain("lead 2");
    const json = readFileSync(join(cwd, "runs"), "utf8");
    expect(json).toMatch(/"dependence".*?"g\d+ wrote s\.tickets/);
  });

  it("is in the log, the JSON lines and the report", () => {
    const [, log] = /^ {2}log: +(\S+)/m.exec(tickets.stdout)!;
    for (const file of [log!, "runs"])
      expect(readFileSync(join(cwd, file), "utf8")).toContain(uses);
    expect(tickets.stdout).toContain("report.html");
  });

  it("gives a command that fails at will, and passes after the fix", async () => {
    const [, slow] = /replay: .* --slow-lines (\S+)/.exec(tickets.text)!;
    const args = ["TestTickets", "-n", "5", "--slow-lines", slow!.replaceAll("'", "")];
    expect((await runFlaky(args, { env: {} })).text).toContain("0 passed, 5 failed");
    const fixed = newDirectory();
    cpSync(flaky, fixed, { recursive: true });
    const source = readFileSync(join(flaky, "flaky.go"), "utf8");
    const checked = source.replace("s.tickets--", "if s.tickets > 0 { s.tickets-- }");
    writeFileSync(join(fixed, "flaky.go"), checked);
    const { stdout, exitCode } = await execute(["--go", fixed, ...args]);
    expect(stdout).toContain(`Slow line ${args.at(-1)}: s.mu.Lock()`);
    expect(exitCode).toBe(0);
  });

  it("says where a sleep makes go test fail", async () => {
    const [, line] = /put time\.Sleep\(time\.Millisecond\) before flaky\.go:(\d+)/.exec(
      tickets.text,
    )!;
    const edited = newDirectory();
    cpSync(flaky, edited, { recursive: true });
    const lines = readFileSync(join(flaky, "flaky.go"), "utf8").split("\n");
    // The machine may be busy, so the sleep is longer.
    lines.splice(Number(line) - 1, 0, "time.Sleep(time.Second)");
    writeFileSync(join(edited, "flaky.go"), lines.join("\n"));
    const args = ["test", "-vet=off", "-run", "TestTickets"];
    expect((await execa("go", args, { cwd: edited, reject: false })).stdout).toContain(
      "sold twice",
    );
  });

  it("does not take a line that no goroutine reaches for a fix", async () => {
    const { text, exitCode } = await runFlaky(["TestTickets", "--slow-lines", "flaky.go:1=0"]);
    expect(text).toContain(
      "No goroutine was delayed at flaky.go:1=0, so these runs do not verify a fix",
    );
    expect(exitCode).toBe(74);
  });

  it.each([
    ["TestDeadline", / 20 of 20 runs if the goroutine at flaky_test.go:\d+ is 10 ms late/],
    [
      "TestHour",
      / 20 of 20 runs if the test starts from 23:00:00.000 to 23:59:59.999 UTC, and in 0 of 20 /,
    ],
    ["TestInChild", atWill(overtaken)],
    [
      "TestListens --schedules starts",
      atWill(`the goroutine from ${placeOf("starts")} starts 2 ms late`),
    ],
    ["TestDice", /\d+ of 20 new runs .* even if no goroutine is ever preempted/],
  ])("is found for %s", async (test, sentence) => {
    expect((await runFlaky([...test.split(" "), "-n", "400", "-x"])).text).toMatch(sentence);
  });

  it("can be found later from a log", async () => {
    const cwd = newDirectory();
    const first = await runFlaky(["TestPages", "-n", "100", "-x", "-o", "out"], { cwd, env: {} });
    expect(first.text).not.toContain("20 of 20");
    const log = join("out", logsIn(join(cwd, "out"))[0]!);
    const { stdout } = await execute(["replay", log], { cwd, env: unhurried });
    expect(stdout.replaceAll(/\s+/g, " ")).toContain(atWill(overtaken));
  });

  it("has only the schedules that the user has chosen", async () => {
    const all = ["-n", `${scaled(20)}`, "--schedules"];
    const first = ["-n", "40", "-x", "--schedules"];
    expect(await failures("TestPages", ...all, "in-turn")).toBe(0);
    expect(await failures("TestPages", ...first, "plain")).toBe(1);
    expect(await failures("TestDeadline", "TestHour", ...all, "plain,locks,points")).toBe(0);
    expect(await failures("TestCount", ...first, "stalls")).toBe(1);
    expect(await failures("TestHour", "-n", "2", "--start-time", "23:30")).toBe(2);
  });
});
