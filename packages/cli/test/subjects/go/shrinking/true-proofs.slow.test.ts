// A proof names only what matters, and says how much it matters.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { sample } from "../../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { start, until } from "../../../support/command.ts";
import { unhurried } from "../../../support/flaky.ts";
import { type ExecutionOptions, execute } from "../../../support/in-process.ts";
import { standalone } from "../../../support/standalone.ts";

const fixtures = standalone("packages/go/test/fixtures/proofs");
const source = readFileSync(join(fixtures, "module/something/something_test.go"), "utf8");
const placeOf = (comment: string) =>
  `something_test.go:${1 + source.split("\n").findIndex((line) => line.endsWith(`// ${comment}`))}`;

async function run(name: string, args: readonly string[], options: ExecutionOptions = {}) {
  const go = ["--go", join(fixtures, "module", name), "-p", "1"];
  const result = await execute([...go, ...args], { env: unhurried, ...options });
  return { ...result, text: result.stdout.replaceAll(/\s+/g, " ") };
}

const isNative = () => has("linux", "go");

describe.runIf(isNative())("a proof", () => {
  const first = ["-n", "400", "-x"];

  it("names the go statement if running in turn is the bad order", async () => {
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

  it("can have long stalls, and the summary says that they are short", async () => {
    const usual = await run("something", ["TestPatient", "-n", "30"]);
    expect(usual.text).toMatch(/Try delays of over .* --max-stall 1000ms/);
    const { text } = await run("something", ["TestPatient", ...first, "--max-stall", "1000ms"]);
    expect(text).toMatch(/20 of 20 runs if the goroutine \S+ \S+ (is|starts) 100 ms late/);
  });

  it("says how its delays add up", async () => {
    const { text } = await run("something", ["TestManyDelays", ...first]);
    expect(text).toMatch(/200 times, \d+ ms/);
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

describe.runIf(isNative())("the proof of a slow line", () => {
  let search: Awaited<ReturnType<typeof run>>;
  beforeAll(async () => {
    const args = ["TestSlowAndFrequent", "-n", "400", "-x", "--stats"];
    search = await run("something", args, { env: { ...unhurried, GOFLAGS: "-trimpath" } });
  });

  it("does not promise a fix by itself", () => {
    expect(search.text).toContain(`if the goroutine at ${placeOf("saves")} is overtaken`);
    expect(search.text).toMatch(/fixed: +\S+ replay --check-fix /);
  });

  it("has its code with -trimpath", () => {
    expect(search.text).toMatch(/lead \d: .*isSaved\.Store\(true\)/);
    expect(search.stderr).toContain("-trimpath in GOFLAGS is ignored");
  });

  it("is checked at its line after an edit has moved that, and not after its removal", async () => {
    const [, slow] = /--slow-lines (\S+)/.exec(search.text)!;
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
});

it.runIf(isNative())("the most frequent cause is first, although its runs are long", async () => {
  const args = ["TestRareCauses", "TestSlowAndFrequent", "-n", "30"];
  const { text } = await run("something", args, { env: {} });
  expect(text).toMatch(/not saved \[\d+ runs.* \d more causes?: \S+ rare/);
});

describe.runIf(isNative())("a search", () => {
  it("ends at Ctrl-C with all reports, and goes on where it has stopped", async () => {
    const cwd = newDirectory();
    const [EXECUTIONS, EXECUTION_LIMIT] = [join(cwd, "executions"), join(cwd, "limit")];
    const env = { ...unhurried, EXECUTIONS, EXECUTION_LIMIT };
    const executions = () => readFileSync(EXECUTIONS, "utf8").length;
    const count = async (args: readonly string[]) => {
      writeFileSync(EXECUTIONS, "");
      const ended = await execute(args, { cwd, env });
      return { executions: executions(), rates: ended.stdout.match(/\d+ of \d+ /g) };
    };
    writeFileSync(EXECUTIONS, "");
    // The two limits have the same length, so that reading them takes the same virtual time.
    writeFileSync(EXECUTION_LIMIT, "0070");
    const args = ["--go", join(fixtures, "module/nothing"), "TestInputRare", "-n", "200"];
    const files = ["-x", "--schedules", "plain", "-o", "out", "--junit", "junit.xml", "--report"];
    const command = start([...args, ...files, "-p", "1"], { cwd, env });
    await until(() => command.exitCode !== null || executions() >= 70);
    // If the command were killed now, these would be there.
    expect(existsSync(join(cwd, "out/report.html"))).toBe(true);
    expect(readFileSync(join(cwd, "junit.xml"), "utf8")).toContain("unlucky");
    command.kill("SIGINT");
    writeFileSync(EXECUTION_LIMIT, "9999");
    const { stdout, stderr, exitCode } = await command;
    expect(exitCode).toBe(130);
    expect(stderr).not.toContain("Warning");
    expect(readFileSync(join(cwd, "junit.xml"), "utf8").match(/<testsuites/g)).toHaveLength(1);
    const [, log] = /^ {2}resume: .* replay (\S+) --explain-budget \S+$/m.exec(stdout)!;
    const continued = await count(["replay", log!, "-o", "continued", "-p", "1"]);
    cpSync(join(cwd, log!), join(cwd, "copy.log"));
    const anew = await count(["replay", "copy.log", "-o", "anew", "-p", "1"]);
    expect(anew.rates).not.toBeNull();
    expect(continued.rates).toEqual(anew.rates);
    expect(continued.executions).toBeLessThan(anew.executions - 20);
    expect(readdirSync(join(cwd, "anew")).join()).not.toContain(".trials");
  });
});

describe.runIf(isNative())("where there is nothing to prove", () => {
  const tests = readFileSync(join(fixtures, "module/nothing/nothing_test.go"), "utf8").match(
    /(?<=^func )Test\w+/gm,
  )!;
  const mix = ["", "in-turn", "plain", "locks", "points", "starts", "stalls", "slow-line", "times"];
  const sweep = [1, 2, 3].flatMap((seed) =>
    mix.flatMap((kind, i) => {
      const options = ["--seed", `${seed}${i}`, ...(kind ? ["--schedules", kind] : [])];
      return tests.map((test) => [test, ...options]);
    }),
  );

  it("at most 1 in 200 searches proves something", async () => {
    const searches = sample(sweep, 1);
    const proofs: { type: string; test: string; lines?: object[]; sentence: string }[] = [];
    for (const args of searches) {
      const { stdout } = await run("nothing", [...args, "-n", "100", "-x", "--json", "-"]);
      proofs.push(...(JSON.parse(stdout.split("\n").at(-1)!).proofs ?? []));
    }
    // Four slow lines do make one test fail, and the order of a map another.
    const wrong = proofs.filter(
      ({ type, test, lines = [] }) =>
        ["slowLines", "timeOfDay", "inTurn", "choice"].includes(type) &&
        !(test === "TestInputMap" && type === "choice") &&
        !(test === "TestInputManyLines" && lines.length >= 4),
    );
    expect(proofs.length).toBeGreaterThanOrEqual(0.8 * searches.length);
    expect(wrong.length, JSON.stringify(wrong)).toBeLessThanOrEqual(proofs.length / 200);
  });
});
