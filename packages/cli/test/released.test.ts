// Programs and data of released commits work with today's command. Those in the folder of a commit
// were written for it or by it.
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { scenarios } from "@raft-stress/plans";
import { describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { atNight, includesTier } from "../../../scripts/tiers.mjs";
import { newDirectory } from "./support/command.ts";
import { execute } from "./support/in-process.ts";
import { fileOf } from "./support/rafts.ts";

const released = fileURLToPath(new URL("released", import.meta.url));

const commits = [
  "a6089d0",
  "b704044",
  "130dbe55",
  "2983c356",
  "2fae477f",
  "2fe021a2",
  "e033e0a0",
  "fe9b20ff",
  "2530cc26",
  "fc176a85",
  "6976404a",
  "7480ec1a",
  "a8cf285c",
  "cc4e2f63",
  "2aa542c6",
  "70fd96d8",
];

/** The earlier runs determine the seed. */
const env = { RAFT_STRESS_SEED: undefined };

function copyOf(commit: string): string {
  const cwd = newDirectory();
  cpSync(join(released, commit), cwd, { recursive: true });
  return cwd;
}

/** These wrote the versions 1, 2 and 3 of runs.json. */
const commitsOfCi = [...commits.slice(0, 2), commits.at(-1)!];

it.each(includesTier("nightly") ? commits : commitsOfCi)(
  "continues and repeats the runs of %s",
  async (commit) => {
    const cwd = copyOf(commit);
    const args = ["TestReElection2A", "--raft", "built-in", "-n", "5", "--resume", "built-in"];
    const resumed = await execute(args, { cwd, env });
    expect(resumed).toMatchObject({ stderr: "", exitCode: 0 });
    expect(resumed.stdout).toMatch(
      /\n1 run in .* after 4 earlier ones.*\n(.*\n)*5 passed, 0 failed$/,
    );
    expect((await execute(["replay", "passed.log"], { cwd })).stdout).toMatch(
      /\n1 passed, 0 failed$/,
    );
    expect((await execute(["logs", "passed.log"], { cwd })).stdout).toContain("LEAD T1 leader");
  },
);

it("reads the failures in a record of version 1", async () => {
  const command = ["--exec", 'sh -c "exit {iter}"', "A", "B", "-n", "3", "--resume", "exec"];
  const { stdout } = await execute(command, { cwd: copyOf("a6089d0"), env });
  expect(stdout).toMatch(/\nexit status 2 \[2 runs\]\n(.*\n)*2 passed, 4 failed$/);
});

it("runs a Raft and a configuration of a6089d0", async () => {
  const cwd = copyOf("a6089d0");
  const args = ["3A", "--raft", "raft.ts", "-n", "1", "--archive", "-o", "logs", "--json", "-"];
  const { stdout, stderr } = await execute([...args, "--config", "config.json"], {
    cwd,
    env: { RAFT_STRESS_FOO: "1" },
  });
  expect(stderr).toContain(
    "raft-stress: RAFT_STRESS_FOO does not correspond to an option; nearest: RAFT_STRESS_",
  );
  const lines = stdout.split("\n").map((line) => JSON.parse(line) as Record<string, unknown>);
  expect(lines[0]!.tests).toEqual(
    ["InitialElection", "ReElection", "ManyElections"].map((name) => `Test${name}2A`),
  );
  expect(lines.at(-1)).toMatchObject({ passed: 3, checks: expect.any(Object) });
  const log = readFileSync(join(cwd, "logs", "TestInitialElection2A_0.log"), "utf8");
  expect(log).toMatch(
    / place\.ts raft\.ts place\.ts \S+ RangeError: unknown Raft option 'heartbeatMs'/,
  );
});

it("runs a service and shows a history of b704044", async () => {
  const cwd = copyOf("b704044");
  const { stdout } = await execute(["kv:TestBasic3A", "--kv", "kv.ts", "-n", "1"], { cwd });
  expect(stdout).toMatch(/\n1 passed, 0 failed$/);
  expect((await execute(["history", "history.jsonl"], { cwd })).stdout).toContain(
    "· 1 nightly run ·",
  );
});

it.runIf(has("go"))("continues the Go runs and the history of 130dbe55", async () => {
  const cwd = copyOf("130dbe55");
  const args = ["--config", "config.json", "--profile", "nightly", "--history", "history.jsonl"];
  const { stdout, exitCode } = await execute([...args, "--resume", "go", "-n", "12"], { cwd, env });
  expect(stdout).toMatch(/\n6 runs in .* after 6 earlier ones/);
  // Old and new failures have one cause, and the history knows it.
  expect(stdout.match(/^(?:\S+\/)?flaky_test.go:12: unlucky$/gm)).toHaveLength(1);
  expect(exitCode).toBe(1);
  expect((await execute(["history", "history.jsonl"], { cwd })).stdout).toContain("TestUnlucky");
});

it.runIf(has("go"))(
  "says that the seed of a Go log of 130dbe55 gives a different run",
  async () => {
    const { stdout } = await execute(["replay", "go/TestUnlucky_0.log"], {
      cwd: copyOf("130dbe55"),
    });
    expect(stdout).toContain("the log is from an earlier release of raft-stress");
    expect(stdout).not.toContain("did not occur");
  },
);

it("merges the shards of 2983c356", async () => {
  const cwd = copyOf("2983c356");
  const { stdout } = await execute(["merge", "shard1", "shard2", "--stats"], { cwd });
  expect(stdout).toMatch(/replay: .* --go flaky TestUnlucky --seed (.*\n)+2 passed, 2 failed$/);
});

it.runIf(has("go"))(
  "continues and repeats the Go runs of 2983c356",
  { tags: "nightly" },
  async () => {
    const options = { cwd: copyOf("2983c356"), env };
    const args = ["--config", "config.json", "--history", "history.jsonl", "--resume", "go"];
    const { stdout } = await execute([...args, "-n", "12"], options);
    expect(stdout).toMatch(/\n6 runs in .* after 6 earlier ones/);
    expect(
      stdout.match(/^(?:\S+\/)?flaky_test.go:12: unlucky \[\d+ runs; known\]$/gm),
    ).toHaveLength(1);
    for (const log of ["go/TestUnlucky_0.log", "wasm.log"]) {
      const replayed = await execute(["replay", log], options);
      expect(replayed.stdout).toMatch(/\n(?:The same run as|Not the same run .* version \w+ of )/);
      expect(replayed.stdout).not.toContain("did not occur");
    }
  },
);

it.runIf(has("go"))("keeps a violation of 2983c356 whose seed now passes", async () => {
  const cwd = copyOf("2983c356");
  const args = ["--go", fileOf("examples/go-lab/raft"), "TestReElection2A", "-n", "6"];
  const { stdout } = await execute([...args, "--resume", "violation"], { cwd, env });
  expect(stdout).toMatch(/\nOne Vote per Term is violated(.*\n)+.* its seed no longer reproduces/);
  expect(stdout).toContain("S2 voted for S2 and for S0 in term 7.");
});

describe.runIf(has("linux", "go"))("2fae477f", () => {
  const options = { cwd: copyOf("2fae477f"), env };

  it("has runs, a proof and a history that go on", async () => {
    const args = ["--config", "config.json", "--history", "history.jsonl", "--resume", "go"];
    const { stdout, exitCode } = await execute([...args, "-n", "24"], options);
    expect(stdout).toMatch(/\n12 runs in .* after 12 earlier ones/);
    const headline = /^\S*flaky_test.go:17: not finished \[\d+ runs; known\]$/gm;
    expect(stdout.match(headline)).toHaveLength(1);
    expect(exitCode).toBe(1);
  });

  it("has a slow line that still fails its test", async () => {
    const { stdout, exitCode } = await execute(["replay", "go/TestLate_shortest.log"], options);
    expect(stdout).toContain("Slow line flaky_test.go:13=1ms: finished.Store(true)");
    expect(exitCode).toBe(1);
  });

  it("has a plan that a fixed lab passes, in another run", { tags: "nightly" }, async () => {
    cpSync(fileOf("examples/go-lab"), join(options.cwd, "lab"), { recursive: true });
    const log = "plan/TestElectionsUnderFire2X_shortest.log";
    const { stdout } = await execute(["replay", log], options);
    expect(stdout).toMatch(/\n1 passed, 0 failed/);
    expect(stdout).toMatch(/ version \w+ of /);
  });
});

describe.runIf(has("linux", "go"))("2fe021a2", () => {
  const options = { cwd: copyOf("2fe021a2"), env };
  const accepted = ["--accepted", "accepted.json"];

  it("has runs, a history and accepted failures that can be continued", async () => {
    const args = ["--config", "config.json", "--history", "history.jsonl", "--resume", "go"];
    const { stdout, exitCode } = await execute([...args, ...accepted, "-n", "24"], options);
    expect(stdout).toMatch(/\n12 runs in .* after 12 earlier ones/);
    expect(stdout).toMatch(/All failures are accepted.*\n {2}TestLate, \d+ of 24 runs/);
    expect(exitCode).toBe(0);
  });

  it("has a slow line that still fails its test", async () => {
    const { stdout, exitCode } = await execute(["replay", "go/TestLate_shortest.log"], options);
    expect(stdout).toContain("flaky_test.go:17: not finished");
    expect(exitCode).toBe(1);
  });

  it("has a failure of real servers whose cause is unchanged", { tags: "nightly" }, async () => {
    cpSync(fileOf("examples/hashicorp-raft"), join(options.cwd, "server"), { recursive: true });
    const replayed = await execute(["replay", "cluster/TestClusterWeather_0.log"], options);
    expect(replayed.stdout).toMatch(/Not the same run .* version \w+ of /);
    const plan =
      "cluster:3 write:L:5 wait:50 isolate:L write:L:40 successor do:snapshot:L wait:100";
    const args = ["--go", "server", "TestClusterWeather", "--plan", plan, "--resume", "cluster"];
    const { stdout } = await execute([...args, "-n", "6"], options);
    expect(stdout).toMatch(/\n4 runs in .* after 2 earlier ones/);
    const [{ cause }] = JSON.parse(
      readFileSync(join(options.cwd, "accepted.json"), "utf8"),
    ).failures;
    const [{ causes }] = JSON.parse(
      readFileSync(join(options.cwd, "cluster/runs.json"), "utf8"),
    ).tests;
    expect(causes[0].cause).toBe(cause);
    expect(causes[0].count).toBeGreaterThan(2);
  });
});

describe.runIf(has("linux", "go"))("e033e0a0", () => {
  const options = { cwd: copyOf("e033e0a0"), env };
  const config = ["--config", "config.json"];
  const accepted = ["--accepted", "accepted.json"];

  it("has a history that knows today's failures, which have ids", async () => {
    const { stdout } = await execute([...config, "--history", "history.jsonl"], options);
    expect(stdout).toContain("No new cause");
  });

  it("has accepted failures that match before and after accept gives them ids", async () => {
    const resumed = await execute([...config, ...accepted, "--resume", "go", "-n", "3"], options);
    expect(resumed.stdout).toMatch(/All failures are accepted(.*\n)+5 runs in .* after 10 earlier/);
    const { stdout } = await execute(["accept", "go", ...accepted], options);
    expect(stdout.match(/^updated /gm)).toHaveLength(5);
    const source = join(options.cwd, "flaky/flaky_test.go");
    writeFileSync(source, `// The lines move.\n${readFileSync(source, "utf8")}`);
    expect((await execute([...config, ...accepted], options)).exitCode).toBe(0);
  });
});

describe("fe9b20ff", () => {
  const options = { cwd: copyOf("fe9b20ff"), env };

  it("has a user's test that replays exactly, can be queried, and is still accepted", async () => {
    const run = (...args: string[]) => execute(args, options);
    expect((await run("replay", "user/lost_0.log")).stdout).toContain("The same run as in the log");
    expect((await run("replay", "user", "-n", "3")).stdout).toContain("failed 3 as in the log");
    expect((await run("logs", "user/lost_0.log", "--field", "role")).stdout).toContain("leader");
    const accepted = ["--tests", "tests.mjs", "--accepted", "accepted-user.json"];
    expect((await run(...accepted, "--resume", "user")).exitCode).toBe(0);
  });

  it.runIf(has("linux", "go"))("has Go results, a history and accepted failures", async () => {
    const run = (...args: string[]) => execute([...args, "--config", "config.json"], options);
    expect((await run("--history", "history.jsonl")).stdout).toContain("No new cause");
    const resumed = await run("--accepted", "accepted.json", "--resume", "go", "-n", "3");
    expect(resumed.stdout).toMatch(/All failures are accepted(.*\n)+5 runs in .* after 10 earlier/);
    expect((await run("replay", "go/TestAssertion_0.log")).stdout).toMatch(
      /Not the same run as in the log, but the same failure: .*the log is from version/s,
    );
  });
});

describe.each([
  ...atNight("2530cc26", "fc176a85", "6976404a", "7480ec1a", "a8cf285c", "cc4e2f63", "2aa542c6"),
  "70fd96d8",
])("%s", (commit) => {
  const options = { cwd: copyOf(commit), env };
  const run = (...args: string[]) => execute(args, options);
  const unwrapped = (text: string) => text.replaceAll(/\s+/g, " ");

  it("has a kept log of a user's Raft that replays exactly", async () => {
    const { stdout, exitCode } = await run("replay", "kept", "-n", "3");
    expect(unwrapped(stdout)).toContain("failed 3 as in the log; its own seed gives the same run");
    expect(exitCode).toBe(1);
  });

  it.each([
    ["writes.jsonl", ["--field", "beats"]],
    ["state.jsonl", ["--state", "5", "--field", "beats"]],
  ])("has answers of logs that are still the same: %s", async (file, question) => {
    const { stdout } = await run("logs", "kept/watchdog.log", ...question, "--json", "-");
    const parsed = (text: string) =>
      text
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line));
    expect(parsed(stdout)).toMatchObject(parsed(readFileSync(join(options.cwd, file), "utf8")));
  });

  it("has shards that can be merged, with accepted failures and its history", async () => {
    const merge = (...more: string[]) => run("merge", "shard1", "shard2", ...more);
    const { stdout } = await merge("--history", "history.jsonl");
    const counts = commit === "70fd96d8" ? "10 passed, 2 failed" : "9 passed, 3 failed";
    expect(stdout).toMatch(RegExp(`No new cause(.*\\n)+${counts}$`));
    expect((await merge("--accepted", "accepted.json")).exitCode).toBe(0);
  });

  it.runIf(has("linux", "go"))("has Go results and a kept log with a slow line", async () => {
    const args = ["--config", "config.json", "--history", "history.jsonl", "--resume", "go"];
    const resumed = await run(...args, "--accepted", "accepted.json", "-n", "24");
    expect(resumed.stdout).toMatch(
      /All failures are accepted(.*\n)+12 runs in .* after 12 earlier/,
    );
    const { stdout } = await run("replay", "late", "-n", "5");
    expect(unwrapped(stdout)).toContain("of 5 runs of its slow lines, failed 5 as in the log");
  });
});

describe.each([...atNight("cc4e2f63", "2aa542c6"), "70fd96d8"])("results of %s", (commit) => {
  it("can be accepted from the directory of a merge, without its shards", async () => {
    const cwd = copyOf(commit);
    for (const shard of ["shard1", "shard2"]) rmSync(join(cwd, shard), { recursive: true });
    await execute(["accept", "merged", "--accepted", "new.json"], { cwd, env });
    const idsIn = (file: string) =>
      JSON.parse(readFileSync(join(cwd, file), "utf8")).failures.map(
        ({ id }: { id: unknown }) => id,
      );
    expect(idsIn("new.json")).toEqual(idsIn("accepted.json"));
  });

  it.runIf(has("linux", "go"))("can check a fix", async () => {
    const cwd = copyOf(commit);
    // The stored runs are a control only in their own environment.
    const check = (...options: string[]) =>
      execute(["replay", "--check-fix", "go", ...options], { cwd, env: { ...env, GOFLAGS: "" } });
    const before = await check();
    expect(before.stdout).toContain("Still fails");
    expect(before.exitCode).toBe(1);

    const source = join(cwd, "flaky/flaky_test.go");
    const swapped = readFileSync(source, "utf8").replace(/(.*close.*\n)(.*Store.*\n)/, "$2$1");
    writeFileSync(source, swapped);
    // go vet has no part in a run, so turning it off does not weaken the check.
    const after = await check("-vet=off");
    expect(after.stdout).toContain("Gone");
    expect(after.exitCode).toBe(0);
  });
});

it("calls no failure gone that only the simulation of 70fd96d8 has shown", async () => {
  const cwd = copyOf("70fd96d8");
  writeFileSync(join(cwd, "raft.mjs"), 'export { makeRaft } from "raft-stress/raft";');
  const { stdout, exitCode } = await execute(["replay", "--check-fix", "crashes"], { cwd, env });
  expect(stdout).toMatch(/Not shown to be gone.*simulation\s+of\s+raft-stress\s+2\.0\.0/s);
  expect(exitCode).toBe(5);
});

it("runs the whole part for a kept log of part X of 70fd96d8, which has no plan", async () => {
  const cwd = copyOf("70fd96d8");
  cpSync(join(cwd, "part-x.log"), join(cwd, "old-part", "crashes.log"));
  await execute(["replay", "old-part", "-n", "1", "-o", "part", "--no-report"], { cwd });
  const { tests } = JSON.parse(readFileSync(join(cwd, "part/runs.json"), "utf8"));
  expect(tests).toHaveLength(1 + Object.keys(scenarios).length);
});

it("says that a seed of part X of 70fd96d8 gives another run", async () => {
  const { stdout } = await execute(["replay", "part-x.log"], { cwd: copyOf("70fd96d8") });
  expect(stdout).toContain("Not the same run as in the log: the log is from raft-stress 2.0.0");
});

it.each(["2aa542c6", "70fd96d8"])("knows the failures of a command of %s", async (commit) => {
  const options = { cwd: copyOf(commit), env };
  const run = (...args: string[]) =>
    execute(["--exec", "node errors.mjs {iter}", "-n", "2", ...args], options);
  expect((await run("--accepted", "accepted-exec.json")).exitCode).toBe(0);
  expect((await run("--history", "history-exec.jsonl")).stdout).toContain("No new cause");
  const { stdout } = await execute(["replay", "--check-fix", "exec"], options);
  expect(stdout).toContain("Still fails: Error: entry");
});

describe.runIf(has("linux", "go"))("failures of 6976404a that name nodes", () => {
  const options = { cwd: copyOf("6976404a"), env };
  const run = (...args: string[]) => execute(["--go", "nodes", "-n", "2", ...args], options);

  it.each(["accepted-nodes.json", "patterns.json"])("are still accepted by %s", async (file) => {
    const { stdout, exitCode } = await run("--accepted", file);
    expect(stdout).toContain("All failures are accepted");
    expect(exitCode).toBe(0);
  });

  it("are known to the history", async () => {
    expect((await run("--history", "history-nodes.jsonl")).stdout).toContain("No new cause");
  });

  it("are the failures of their kept logs", async () => {
    const { stdout } = await execute(["replay", "named", "-n", "2"], options);
    expect(stdout.match(/failed\s+2\s+as\s+in\s+the\s+log/g), stdout).toHaveLength(2);
  });

  // A stored cause keeps its text, so it is listed beside the masked one of the new runs.
  it("are accepted together with resumed runs", async () => {
    const args = ["--go", "nodes", "-n", "2", "--resume", "named"];
    const { stdout, exitCode } = await execute([...args, "--accepted", "accepted-nodes.json"], {
      cwd: copyOf("6976404a"),
      env,
    });
    expect(stdout).toMatch(/All failures are accepted(.*\n)+2 runs in .* after 2 earlier/);
    expect(exitCode).toBe(0);
  });
});
