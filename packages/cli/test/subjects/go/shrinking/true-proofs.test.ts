// A proof names only what matters, and says how much it matters.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { newDirectory, start, until } from "../../../support/command.ts";
import { unhurried } from "../../../support/flaky.ts";
import { type ExecutionOptions, execute } from "../../../support/in-process.ts";

const fixtures = fileURLToPath(new URL("../../../../../go/test/fixtures/proofs", import.meta.url));
const source = readFileSync(join(fixtures, "module/something/something_test.go"), "utf8");
const placeOf = (comment: string) =>
  `something_test.go:${1 + source.split("\n").findIndex((line) => line.endsWith(`// ${comment}`))}`;

async function run(name: string, args: readonly string[], options: ExecutionOptions = {}) {
  const go = ["--go", join(fixtures, "module", name)];
  const result = await execute([...go, ...args], { env: unhurried, ...options });
  return { ...result, text: result.stdout.replaceAll(/\s+/g, " ") };
}

const isNative = () => has("linux", "go");

describe.runIf(isNative())("a proof", () => {
  const first = ["-n", "400", "-x"];

  it("names the go statement if running in turn is the bad order", {
    tags: "nightly",
  }, async () => {
    expect((await run("something", ["TestStopsEarly", ...first])).text).toMatch(
      new RegExp(
        "fails in (\\d+) of \\1 runs if no goroutine is ever preempted, and in 0 of 20 " +
          `if the goroutine from ${placeOf("has not run")} runs before its parent continues`,
      ),
    );
  });

  it("names the write that a file watcher overtakes", async () => {
    const { text } = await run("something", ["TestWatchesFile", ...first, "--schedules", "plain"]);
    expect(text).toMatch(/20 of 20 runs if the goroutine [^>]*watcher_linux_test.go:14/);
  });

  it("has the period and the width of a time", async () => {
    expect((await run("something", ["TestSeconds", ...first])).text).toContain(
      "if the test starts from 57.000 to 59.999 s into any minute, and in 0 of 20 otherwise: 3s " +
        "of each minute, so about 5% of real runs",
    );
  });

  it("leads from a dependency to the user's line, and to nothing unrelated", async () => {
    const { text } = await run("something", ["TestInDependency", ...first]);
    expect(text).toMatch(/if the goroutine (from|at) pool.go:\d+/);
    expect(text).toMatch(new RegExp(`called from \\S*${placeOf("submits")}`));
    expect(text).not.toMatch(/unrelated|try:/);
  });

  it("is made for the most frequent cause, and does not promise a fix by itself", {
    tags: "nightly",
  }, async () => {
    const { text } = await run("something", ["TestRareCauses", "TestSlowAndFrequent", "-n", "80"]);
    expect(text).toContain(`if the goroutine at ${placeOf("saves")} is overtaken`);
    expect(text).toMatch(/fixed: +\S+ replay --check-fix /);
    expect(text).toMatch(/\d more causes?: \S+ rare/);
  });

  it("has its code with -trimpath", { tags: "nightly" }, async () => {
    const env = { ...unhurried, GOFLAGS: "-trimpath" };
    const { text, stderr } = await run("something", ["TestSlowAndFrequent", ...first], { env });
    expect(text).toMatch(/lead \d: .*isSaved\.Store\(true\)/);
    expect(stderr).toContain("-trimpath in GOFLAGS is ignored");
  });

  it("is checked at its line after an edit has moved that, and not after its removal", {
    tags: "nightly",
  }, async () => {
    const { text } = await run("something", ["TestSlowAndFrequent", ...first, "--stats"]);
    const [, slow] = /--slow-lines (\S+)/.exec(text)!;
    const cwd = newDirectory();
    cpSync(fixtures, cwd, { recursive: true });
    const check = (edited: string) => {
      writeFileSync(join(cwd, "module/something/something_test.go"), edited);
      const args = ["--go", "module/something", "TestSlowAndFrequent", "--slow-lines", slow!];
      return execute([...args, "-n", "3"], { cwd });
    };
    const moved = await check(`// One more line.\n${source}`);
    expect(moved.stderr).toContain(`${placeOf("saves")} has moved to line`);
    expect(moved.stdout).toContain("0 passed, 3 failed");
    const planned = await execute(["replay", "--dry-run"], { cwd });
    expect(planned.stdout).toMatch(/to 100 runs.*\n(\w+) \(slow lines\)\n\1$/);
    writeFileSync(join(cwd, "module/something/something_test.go"), source);
    const answer = await execute(["logs", /log: +(\S+)/.exec(moved.stdout)![1]!], { cwd });
    expect(answer.stderr).toContain("has moved to line");
    expect(answer.exitCode, answer.stderr).toBe(0);
    const changed = await check(source.replace("isSaved.Store(true)", "isSaved.Swap(true)"));
    expect(changed.stdout).toContain("has been changed or removed");
    expect(changed.exitCode).not.toBe(0);
  });

  it("can have long stalls, and the summary says that they are short", async () => {
    const usual = await run("something", ["TestPatient", "-n", "30"]);
    expect(usual.text).toMatch(/Try delays of over .* --max-stall 1000ms/);
    const { text } = await run("something", ["TestPatient", ...first, "--max-stall", "1000ms"]);
    expect(text).toMatch(/20 of 20 runs if the goroutine \S+ \S+ (is|starts) 100 ms late/);
  });

  it("reaches a late visit of a busy line", async () => {
    const args = ["TestAfterBusyLine", "-n", "40", "--schedules", "Stalls"];
    const { text } = await run("something", args, { env: {} });
    expect(Number(/(\d+) failed$/.exec(text)![1])).toBeGreaterThanOrEqual(5);
  });

  it("is not needed to say why a test is slow", async () => {
    expect((await run("something", ["TestWorksUntilTimer", "-n", "1"])).text).toMatch(
      /TestWorksUntilTimer takes \S+ s of CPU time for 0.1 s .* --clock real/,
    );
  });
});

describe.runIf(isNative())("a search", () => {
  it("ends at Ctrl-C with all reports, and goes on where it has stopped", {
    tags: "nightly",
  }, async () => {
    const cwd = newDirectory();
    const env = { ...unhurried, EXECUTIONS: join(cwd, "executions") };
    const executions = () => readFileSync(env.EXECUTIONS, "utf8").length;
    const count = async (args: readonly string[]) => {
      writeFileSync(env.EXECUTIONS, "");
      const ended = await execute(args, { cwd, env });
      return { executions: executions(), note: /note: .*/.exec(ended.stdout)![0] };
    };
    writeFileSync(env.EXECUTIONS, "");
    const args = ["--go", join(fixtures, "module/nothing"), "TestInputManyLines", "-n", "200"];
    const files = ["-x", "--schedules", "plain", "-o", "out", "--junit", "junit.xml", "--report"];
    const command = start([...args, ...files, "-p", "16"], { cwd, env });
    await until(() => existsSync(join(cwd, "out/report.html")));
    // If the command were killed now, these would be there.
    expect(readFileSync(join(cwd, "junit.xml"), "utf8")).toContain("many values");
    const before = executions();
    await until(() => executions() > before + 150);
    command.kill("SIGINT");
    const { stdout, stderr, exitCode } = await command;
    expect(exitCode).toBe(130);
    expect(stderr).not.toContain("Warning");
    expect(readFileSync(join(cwd, "junit.xml"), "utf8").match(/<testsuites/g)).toHaveLength(1);
    const [, log] = /^ {2}resume: .* replay (\S+) --explain-budget \S+$/m.exec(stdout)!;
    const continued = await count(["replay", log!, "-o", "continued", "-p", "2"]);
    cpSync(join(cwd, log!), join(cwd, "copy.log"));
    const anew = await count(["replay", "copy.log", "-o", "anew", "-p", "2"]);
    expect(continued.note).toBe(anew.note);
    expect(continued.executions).toBeLessThan(anew.executions - 50);
    expect(readdirSync(join(cwd, "anew")).join()).not.toContain(".trials");
  });
});

// PROOF_SEEDS=3 PROOF_KINDS=all tries more cases.
describe.runIf(isNative())("where there is nothing to prove", () => {
  const { PROOF_SEEDS = "1", PROOF_KINDS } = process.env;
  const mix = ["", "in-turn", "plain", "locks", "points", "starts", "stalls", "slow-line", "times"];
  const groups = PROOF_KINDS ? ["TestClock*", "TestInput*", "TestWord"] : ["TestClock*"];

  it("at most 1 in 200 searches proves something", { tags: "nightly" }, async () => {
    const proofs: { type: string; test: string; lines?: object[]; sentence: string }[] = [];
    for (let seed = 1; seed <= Number(PROOF_SEEDS); seed++)
      for (const [i, kind] of (PROOF_KINDS ? mix : [""]).entries())
        for (const group of groups) {
          const options = ["-n", "40", "-p", "2", "--seed", `${seed}${i}`, "--json", "-"];
          const kinds = kind ? ["--schedules", kind] : [];
          const { stdout } = await run("nothing", [group, ...options, ...kinds]);
          proofs.push(...(JSON.parse(stdout.split("\n").at(-1)!).proofs ?? []));
        }
    // Four slow lines do make one test fail, and the order of a map another.
    const wrong = proofs.filter(
      ({ type, test, lines = [] }) =>
        ["slowLines", "timeOfDay", "inTurn", "choice"].includes(type) &&
        !(test === "TestInputMap" && type === "choice") &&
        !(test === "TestInputManyLines" && lines.length >= 4),
    );
    if (PROOF_KINDS)
      console.log(`${wrong.length} false proofs in ${proofs.length} searches`, wrong);
    expect(proofs.length).toBeGreaterThanOrEqual(4);
    expect(wrong.length, JSON.stringify(wrong)).toBeLessThanOrEqual(proofs.length / 200);
  });
});
