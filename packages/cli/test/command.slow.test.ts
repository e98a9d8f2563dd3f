import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { newDirectory } from "../../system/test/support/project.ts";
import {
  bin,
  countRuns,
  environment,
  fixtures,
  logsIn,
  printed,
  type RunLine,
  runLines,
  start,
  withDeadlineWhen,
} from "./support/command.ts";
import { execute } from "./support/in-process.ts";
import { commandStart } from "./support/portable.ts";
import { sometimesThrows } from "./support/small-rafts.ts";

describe("a command that passes", () => {
  it("saves every log with --archive, numbered by the runs finished before", async () => {
    const cwd = newDirectory();
    // -v raises the level of the trace, from none here.
    await execute(["TestBasicAgree2B", "TestCount2B", "-n", "2", "-a", "-v", "-o", "logs"], {
      cwd,
      env: { RAFT_LOG: "none" },
    });
    expect(logsIn(join(cwd, "logs")).toSorted()).toEqual([
      "TestBasicAgree2B_0.log",
      "TestBasicAgree2B_2.log",
      "TestCount2B_1.log",
      "TestCount2B_3.log",
    ]);
    const text = readFileSync(join(cwd, "logs", "TestBasicAgree2B_0.log"), "utf8");
    expect(text).toMatch(/^raft-stress log, format 1\ntest: TestBasicAgree2B\n/);
    expect(text).toMatch(/\n {2}\.\.\. Passed -- +\d+\.\d +3 +\d+ +\d+ +3\n/);
    expect(text).toMatch(/\n\d{6} [A-Z0-9]{4} /);
  });

  it("reads a configuration file and the environment", async () => {
    const cwd = newDirectory();
    const file = "export default { iter: 3, profiles: { more: { iter: 7 } } };";
    writeFileSync(join(cwd, "raft-stress.config.mjs"), file);
    const env = { RAFT_STRESS_PROFILE: "more", RAFT_LOG: "none" };
    const { stdout } = await execute(["TestBasicAgree2B", "-a", "-o", "logs"], { cwd, env });
    expect(stdout).toMatch(/\n7 passed, 0 failed$/);
    const log = readFileSync(join(cwd, "logs", "TestBasicAgree2B_0.log"), "utf8");
    expect(log).not.toMatch(/\n\d{6} [A-Z0-9]{4} /);
  });

  it("repeats rounds with --loop until --for ends them", async () => {
    const args = ["TestBasicAgree2B", "-l", "-g", "2", "-n", "1", "--json", "-"];
    const { stdout, exitCode } = await withDeadlineWhen((text) => countRuns(text) > 1, args);
    const runs = runLines(stdout);
    expect(exitCode).toBe(0);
    expect(runs.length).toBeGreaterThan(1);
    expect(runs.map(({ iteration }) => iteration)).toEqual([...runs.keys()]);
  });

  it("makes parallel runs on the real clock", async () => {
    const { stdout, exitCode } = await execute([
      "TestBasicAgree2B",
      "-n",
      "8",
      "-p",
      "8",
      "--clock",
      "real",
      "--stats",
    ]);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/\n8 runs in \d+\.\d\d s, \d+\.\d at a time; .*\n8 passed, 0 failed$/);
  });
});

describe("adversarial scheduling", () => {
  it("is shown in the header, the JSON lines, each log and the replay line", async () => {
    const cwd = newDirectory();
    const args = ["TestBasicAgree2B", "-r", "-n", "12", "--seed", "7"];
    const { stdout, exitCode } = await execute([...args, "-a", "-o", "logs", "--json", "out"], {
      cwd,
    });
    expect(exitCode).toBe(0);
    expect(stdout.split("\n")[0]).toMatch(/ · adversarial scheduling · seed 0+7$/);
    const json = readFileSync(join(cwd, "out"), "utf8");
    expect(JSON.parse(json.split("\n")[0]!)).toMatchObject({ type: "start", race: true });
    const runs = runLines(json);
    expect(new Set(runs.map(({ schedule }) => schedule)).size).toBeGreaterThan(4);
    for (const { log, schedule, seed } of runs) {
      const text = readFileSync(join(cwd, log!), "utf8");
      expect(text).toContain(`\nmode: adversarial\nschedule: ${schedule}\n`);
      expect(text).toMatch(
        new RegExp(`\nreplay: ${commandStart} TestBasicAgree2B --seed ${seed} -n 1 -r\n`),
      );
    }
    const replayed = await execute(["replay", runs[0]!.log!], { cwd });
    expect(replayed.stdout).toContain(
      `The same run as in the log: trace hash ${runs[0]!.traceHash}, `,
    );
    // Neither -p nor --check-determinism changes the runs.
    const again = await execute([...args, "-p", "4", "--check-determinism", "--json", "-"]);
    const identities = (lines: readonly RunLine[]) =>
      lines.map(({ seed, schedule, traceHash }) => [seed, schedule, traceHash]);
    expect(identities(runLines(again.stdout))).toEqual(identities(runs));
  });

  it("excuses and counts liveness failures under an unfair schedule", async () => {
    const args = ["TestInitialElection2A", "-r", "-n", "40", "--raft", fixtures.neverElects];
    const { stdout, stderr, exitCode } = await execute([...args, "--json", "-"]);
    const runs = runLines(stdout);
    const excused = runs.filter(({ excused }) => excused !== undefined);
    expect(exitCode).toBe(1);
    expect(excused.length).toBeGreaterThan(0);
    for (const { outcome, schedule } of runs) {
      expect(outcome).toBe(
        schedule!.endsWith("(unfair: only safety is checked)") ? "pass" : "fail",
      );
    }
    expect(stderr).toContain(
      `\n${excused.length} liveness failures excused, because messages were lost or late`,
    );
  });

  it("is a different subject for --resume", async () => {
    const cwd = newDirectory();
    await execute(["TestBasicAgree2B", "-n", "2", "-r", "--resume", "night"], { cwd });
    const other = await execute(["TestBasicAgree2B", "-n", "4", "--resume", "night"], { cwd });
    expect(other.exitCode).toBe(2);
    expect(other.stderr).toContain(
      "records runs of 'built-in, adversarial scheduling', but this command runs 'built-in'",
    );
  });
});

describe("a command that finds failures", () => {
  const cwd = newDirectory();
  const subject = ["TestInitialElection2A", "--raft", sometimesThrows];
  const args = [...subject, "-n", "20", "--seed", "5"];
  let found: Awaited<ReturnType<typeof start>>;
  let runs: readonly RunLine[];
  let failed: RunLine;

  beforeAll(async () => {
    found = await start([...args, "-p", "2", "-o", "logs", "--json", "runs.jsonl"], { cwd });
    runs = runLines(readFileSync(join(cwd, "runs.jsonl"), "utf8"));
    failed = runs.find(({ outcome }) => outcome !== "pass")!;
  });

  it("prints each cause once, saves every log, and exits with status 1", () => {
    const { stdout, exitCode } = found;
    expect(exitCode).toBe(1);
    const named = [...stdout.matchAll(/^Failed test (\w+) - (logs[\\/]\w+\.log)$/gm)];
    const failures = Number(/(\d+) failed$/.exec(stdout)?.[1]);
    expect(failures).toBeGreaterThan(named.length);
    expect(logsIn(join(cwd, "logs"))).toHaveLength(failures);
    for (const [, test, log] of named)
      expect(readFileSync(join(cwd, log!), "utf8")).toContain(`\ntest: ${test}\n`);
    expect(stdout).toMatch(/\n\nS0 threw .*entry lost \[\d+ runs\]\n/);
    expect(stdout).toMatch(
      new RegExp(`\n {2}log: +(\\S+)\n {2}next: .*\n {2}replay: ${commandStart} replay "?\\1"?\n`),
    );
  });

  it("repeats a failed run from its log and from its seed with the same trace hash", async () => {
    // The log overrides the environment.
    const env = { RAFT_STRESS_RAFT: fixtures.neverElects };
    const again = await execute(["replay", failed.log!, "-o", "again"], { cwd, env });
    expect(again.exitCode).toBe(1);
    expect(again.stdout).toContain(`The same run as in the log: trace hash ${failed.traceHash}, `);
    const log = readFileSync(join(cwd, "again", `${failed.test}_0.log`), "utf8");
    expect(log.split("\n\n").slice(1)).toEqual(
      readFileSync(join(cwd, failed.log!), "utf8").split("\n\n").slice(1),
    );

    const replayed = await execute(
      ["replay", failed.seed, ...subject, "--explain-budget", "0", "--json", "-"],
      { cwd },
    );
    expect(runLines(replayed.stdout)).toMatchObject([
      { traceHash: failed.traceHash, reason: failed.reason, seed: failed.seed, iteration: 0 },
    ]);
  });

  it("reports that a replay is not the same run as in the log", async () => {
    const earlier = readFileSync(sometimesThrows, "utf8").replace("random.int(10, 900)", "5");
    const raft = join(newDirectory(), "sometimes-throws.mjs");
    writeFileSync(raft, earlier);
    const again = await execute(["replay", failed.log!, "--raft", raft], { cwd });
    expect(again.stdout).toMatch(/^Not the same run as in the log, /m);
  });

  it("makes the same runs for every -p", async () => {
    const { stdout } = await execute([...args, "-p", "1", "--json", "-"]);
    const facts = (lines: readonly RunLine[]) =>
      lines.map(({ test, seed, outcome, traceHash, rpcs, bytes }) => ({
        test,
        seed,
        outcome,
        traceHash,
        rpcs,
        bytes,
      }));
    expect(runs).toHaveLength(20);
    expect(facts(runLines(stdout))).toEqual(facts(runs));
  });

  it("stops a test at its first failure with -x", async () => {
    const { stdout, exitCode } = await execute([...subject, "-n", "500", "-x", "--stats"]);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/\n {2}\d+ runs? of TestInitialElection2A(, first in run \d+)?\n/);
    expect(Number(/(\d+) passed/.exec(stdout)?.[1])).toBeLessThan(400);
  });

  it("finds nondeterministic runs with --check-determinism, and the first difference", async () => {
    const { stdout, exitCode } = await execute([
      "TestBasicAgree2B",
      "-n",
      "3",
      "--check-determinism",
      "--raft",
      fixtures.remembers,
      "--json",
      "-",
    ]);
    expect(exitCode).toBe(1);
    expect(runLines(stdout)).toMatchObject([
      { outcome: "nondeterministic" },
      { outcome: "nondeterministic" },
      { outcome: "nondeterministic" },
    ]);
    expect(runLines(stdout)[0]!.reason).toMatch(/event \d+ differs/);
  });
});

describe("other options and commands", () => {
  it("--help lists options and commands", async () => {
    const { stdout, exitCode } = await execute(["--help"]);
    expect(exitCode).toBe(0);
    for (const flag of [
      "-p, --workers",
      "-n, --iter",
      "--check-determinism",
      "-R, --no-race",
      "list",
      "replay",
    ])
      expect(stdout).toContain(flag);
    const lines = stdout.split("\n");
    expect(lines.length).toBeLessThanOrEqual(150);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it("-h fits on a screen, and names only what --help has", async () => {
    const [short, long] = await Promise.all([start(["-h"]), start(["--help"])]);
    const lines = short.stdout.split("\n");
    expect(lines.length).toBeLessThan(24);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    for (const [, flag] of short.stdout.matchAll(/^ {2}(-\S+)/gm))
      expect(long.stdout).toMatch(new RegExp(` ${flag}[ ,]`));
    const names = [...long.stdout.split(/Commands:|Examples:/)[1]!.matchAll(/^ {2}([a-z]+) /gm)];
    expect(/^Commands: (.*\n .*)/m.exec(short.stdout)![1]!.split(/\s+/).sort()).toEqual(
      names.map(([, name]) => name).sort(),
    );
  });

  it("the help of a command shows only its own options", async () => {
    const flagsOf = async (...args: string[]) =>
      (await execute(args)).stdout.match(/(?<=^ {2}(-\w, )?)--[\w-]+/gm);
    const always = ["--color", "--config", "--profile"];
    const ofInit = ["--container", "--kv", "--tests", "--go", ...always];
    expect(await flagsOf("init", "--help")).toEqual(ofInit);
    expect(await flagsOf("worker", "-h")).toEqual([
      ...["--workers", "--go", "--tags", "--test-args", "--exec", "--shell", "--before"],
      ...["--color", "--quiet", "--redis", "--config", "--profile"],
    ]);
    expect(await flagsOf("logs", "--help")).toEqual([
      ...["--code", "--field", "--state", "--grep", "--operation"],
      ..."--around --servers --topics --commit --raft --kv --tests --go".split(" "),
      ..."--tags --go-names --engine --before --verbose --json --color --quiet".split(" "),
      ...["--config", "--profile"],
    ]);
  });

  it("--version prints the version of the package", async () => {
    const { version } = JSON.parse(
      readFileSync(new URL("../package.json", import.meta.url), "utf8"),
    ) as { readonly version: string };
    expect((await start(["--version"])).stdout).toBe(version);
  });

  it("runs tests beyond the lab only if named; JSON lines have each run's servers", async () => {
    const passing = async (...args: readonly string[]) => {
      const { stdout, stderr, exitCode } = await execute([...args, "--seed", "5", "--json", "-"]);
      expect(exitCode, stderr).toBe(0);
      return runLines(stdout);
    };
    const all = await passing("2X", "-n", "1");
    expect(new Set(all.map(({ test }) => test)).size).toBeGreaterThan(10);
    const runs = await passing("TestEqualHalves2X", "TestRandomWeather2X", "-n", "4");
    const sizes = (test: string) =>
      new Set(runs.filter((run) => run.test === test).map(({ servers }) => servers));
    expect([...sizes("TestEqualHalves2X")].every((size) => size === 4 || size === 6)).toBe(true);
    expect(sizes("TestRandomWeather2X").size).toBeGreaterThan(1);
  });

  it("--progress line prints progress to stderr", async () => {
    const command = start(["TestFigure8Unreliable2C", "-l", "-p", "1", "--progress", "line"]);
    await printed(command, /\n/);
    command.kill("SIGINT");
    const { stderr, stdout } = await command;
    // The remaining time is not known before the first run has finished.
    const line = /^0:\d\d:\d\d \d+ of \d+ runs(?:, about \S+ left)?$/m;
    expect(stderr).toMatch(line);
    expect(stdout).not.toMatch(line);
  });

  it("--progress panel without a terminal falls back to lines, with a warning", async () => {
    const { stderr, exitCode } = await execute([
      "TestBasicAgree2B",
      "-n",
      "1",
      "--progress",
      "panel",
    ]);
    expect(stderr).toBe(
      "raft-stress: the panel needs a terminal, so progress is printed line by line",
    );
    expect(exitCode).toBe(0);
  });

  it("--json writes a file and does not change stdout", async () => {
    const cwd = newDirectory();
    const { stdout } = await execute(["TestBasicAgree2B", "-n", "3", "--json", "runs.jsonl"], {
      cwd,
    });
    expect(stdout).toMatch(/\n3 passed, 0 failed$/);
    const lines = readFileSync(join(cwd, "runs.jsonl"), "utf8");
    expect(runLines(lines)).toHaveLength(3);
    expect(
      lines
        .trimEnd()
        .split("\n")
        .map((line) => (JSON.parse(line) as { type: string }).type),
    ).toEqual(["start", "run", "run", "run", "summary"]);
    expect(existsSync(join(cwd, "runs.jsonl"))).toBe(true);
  });

  it("reports a file that cannot be written before it prepares anything", async () => {
    const cwd = newDirectory();
    const args = ["--exec", "true", "--before", "touch prepared", "--json"];
    const { stderr, exitCode } = await start([...args, "."], { cwd });
    expect(stderr).toMatch(/^raft-stress: --json: '.' cannot be written: .*directory.*$/);
    expect(exitCode).toBe(2);
    expect(existsSync(join(cwd, "prepared"))).toBe(false);
  });

  it.runIf(has("linux"))("reports a full disk once, and fails", async () => {
    const command = `"${process.execPath}" "${bin}" 2A -n 3 --json /dev/full > /dev/full`;
    const { stderr, exitCode } = await execa(command, {
      shell: true,
      env: environment,
      reject: false,
    });
    expect(stderr).toBe(
      "raft-stress: no space left on device; missing or incomplete: stdout, /dev/full",
    );
    expect(exitCode).toBe(74);
  });
});
