// What released commits have stored about Go tests works with today's command.
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { newDirectory } from "../../system/test/support/project.ts";
import { execute } from "./support/in-process.ts";
import { summaryOf } from "./support/json-lines.ts";
import { fileOf } from "./support/rafts.ts";
import { checkoutOf, noChange, released } from "./support/released.ts";

/** Equal packages are compiled once, because all checkouts are in this directory in turn. */
const directory = newDirectory();

/** `packageOf` is a commit with the same package `flaky`, which is stored only once. */
function checkout(commit: string, packageOf = commit) {
  const copy = checkoutOf(commit, directory);
  if (packageOf !== commit)
    cpSync(released(`${packageOf}/flaky`), join(directory, "flaky"), { recursive: true });
  return copy;
}

const config = ["--config", "config.json"];
const history = ["--history", "history.jsonl"];
const accepted = ["--accepted", "accepted.json"];

describe.runIf(has("linux", "go"))("the files of Go tests", () => {
  describe.each([
    { tests: "TestUnlucky", packageOf: "2983c356", args: ["-n", "6"], histories: ["130dbe55"] },
    {
      tests: "TestLate on two schedules",
      packageOf: "70fd96d8",
      args: ["-n", "12", "--schedules", "plain,points"],
      histories: ["2fae477f", "2fe021a2"],
      lists: ["2fe021a2"],
    },
    {
      tests: "TestLate",
      packageOf: "70fd96d8",
      args: ["-n", "12"],
      histories: "2530cc26 fc176a85 6976404a 7480ec1a a8cf285c cc4e2f63 2aa542c6".split(" "),
      lists: "2530cc26 fc176a85 6976404a 7480ec1a a8cf285c cc4e2f63 2aa542c6".split(" "),
    },
    {
      tests: "five kinds of failures",
      packageOf: "e033e0a0",
      args: ["-n", "2"],
      histories: ["e033e0a0", "fe9b20ff"],
      lists: ["e033e0a0", "fe9b20ff"],
    },
  ])("today's failures of $tests", ({ packageOf, args, histories, lists = [] }) => {
    const night = newDirectory();

    beforeAll(async () => {
      const shard = ["--seed", "77", "--shard", "1/1", "-o", night];
      expect((await checkout(packageOf).run("--go", "flaky", ...args, ...shard)).exitCode).toBe(1);
    });

    it.each(histories)("are known to the history of %s", async (commit) => {
      const { stdout } = await checkoutOf(commit).run("merge", night, ...history, "--json", "-");
      expect(summaryOf(stdout).history).toMatchObject(noChange);
    });

    it.each(lists)("are accepted by the file of %s", async (commit) => {
      expect((await checkoutOf(commit).run("merge", night, ...accepted)).exitCode).toBe(0);
    });
  });

  it("of 130dbe55 have a log whose seed gives a different run", async () => {
    const { stdout } = await checkout("130dbe55", "2983c356").run("replay", "go/TestUnlucky_0.log");
    expect(stdout).toContain("earlier release");
    expect(stdout).not.toContain("did not occur");
  });

  describe("of 2983c356", () => {
    it("have runs and a history that go on, and a log that is repeated", async () => {
      const { run } = checkout("2983c356");
      const { stdout } = await run(...config, ...history, "--resume", "go", "-n", "12");
      expect(stdout).toMatch(/\n6 runs in .* after 6 earlier ones/);
      const headline = /^(?:\S+\/)?flaky_test.go:12: unlucky \[\d+ runs; known\]$/gm;
      expect(stdout.match(headline)).toHaveLength(1);
      const replayed = await run("replay", "go/TestUnlucky_0.log");
      expect(replayed.stdout).toMatch(/\n(?:The same run as|Not the same run .* version \w+ of )/);
      expect(replayed.stdout).not.toContain("did not occur");
    });

    it("keep a violation whose seed now passes", async () => {
      const args = ["--go", fileOf("examples/go-lab/raft"), "TestReElection2A", "-n", "6"];
      const { stdout } = await checkout("2983c356").run(...args, "--resume", "violation");
      expect(stdout).toMatch(/\nOne Vote per Term is violated(.*\n)+.* no longer reproduces/);
      expect(stdout).toContain("S2 voted for S2 and for S0 in term 7.");
    });
  });

  describe("of 2fae477f", () => {
    it("have runs and a proof that go on", async () => {
      const args = [...config, ...history, "--resume", "go", "-n", "24"];
      const { stdout, exitCode } = await checkout("2fae477f", "70fd96d8").run(...args);
      expect(stdout).toMatch(/\n12 runs in .* after 12 earlier ones/);
      const headline = /^\S*flaky_test.go:17: not finished \[\d+ runs; known\]$/gm;
      expect(stdout.match(headline)).toHaveLength(1);
      expect(exitCode).toBe(1);
    });

    it("have a slow line that still fails its test", async () => {
      const { run } = checkout("2fae477f", "70fd96d8");
      const { stdout, exitCode } = await run("replay", "go/TestLate_shortest.log");
      expect(stdout).toContain("Slow line flaky_test.go:13=1ms: finished.Store(true)");
      expect(exitCode).toBe(1);
    });

    it("have a plan that a fixed lab passes, in another run", async () => {
      const log = "plan/TestElectionsUnderFire2X_shortest.log";
      const lab = ["--go", fileOf("examples/go-lab/raft")];
      const { stdout } = await checkout("2fae477f").run("replay", log, ...lab);
      expect(stdout).toMatch(/\n1 passed, 0 failed/);
      expect(stdout).toMatch(/ version \w+ of /);
    });
  });

  it("of 2fe021a2 know today's failure of real servers", async () => {
    const plan =
      "cluster:3 write:L:5 wait:50 isolate:L write:L:40 successor do:snapshot:L wait:100";
    const args = ["--go", fileOf("examples/hashicorp-raft"), "TestClusterWeather", "--plan", plan];
    const { run, read } = checkout("2fe021a2");
    const bare = ["-n", "1", "--seed", "1", "--explain-budget", "0"];
    const { stdout } = await run(...args, ...bare, ...accepted, "--json", "-");
    const [{ cause }] = JSON.parse(read("accepted.json")).failures;
    expect(summaryOf(stdout).causes).toMatchObject([{ cause, standing: "known" }]);
  });

  it("of e033e0a0 accept failures before and after accept gives them ids", async () => {
    const { cwd, run, read } = checkout("e033e0a0");
    const resumed = await run(...config, ...accepted, "--resume", "go", "-n", "3");
    expect(resumed.stdout).toMatch(/All failures are accepted(.*\n)+5 runs in .* after 10 earlier/);
    expect((await run("accept", "go", ...accepted)).stdout.match(/^updated /gm)).toHaveLength(5);
    const source = "flaky/flaky_test.go";
    writeFileSync(join(cwd, source), `// The lines move.\n${read(source)}`);
    expect((await run(...config, ...accepted)).exitCode).toBe(0);
  });

  it("of fe9b20ff have a log whose failure occurs in another run", async () => {
    const { run } = checkout("fe9b20ff", "e033e0a0");
    expect((await run("replay", "go/TestAssertion_0.log")).stdout).toMatch(
      /Not the same run .* the same failure: .* from version/s,
    );
  });

  it.each(["2aa542c6", "70fd96d8"])("of %s have accepted runs that go on", async (commit) => {
    const args = ["--go", "flaky", ...history, ...accepted, "--resume", "go", "-n", "24"];
    const { stdout } = await checkout(commit, "70fd96d8").run(...args);
    expect(stdout).toMatch(/All failures are accepted(.*\n)+12 runs in .* after 12 earlier/);
  });

  it("of 70fd96d8 have a kept log with a slow line", async () => {
    const { stdout } = await checkout("70fd96d8").run("replay", "late", "-n", "5");
    expect(stdout.replaceAll(/\s+/g, " ")).toContain("slow lines, failed 5 as in the log");
  });

  it("of 70fd96d8 can check a fix", async () => {
    const { cwd, read } = checkout("70fd96d8");
    // The stored runs are a control only in their own environment.
    const env = { RAFT_STRESS_SEED: undefined, GOFLAGS: "" };
    const check = (...options: string[]) =>
      execute(["replay", "--check-fix", "go", ...options], { cwd, env });
    const before = await check();
    expect(before.stdout).toContain("Still fails");
    expect(before.exitCode).toBe(1);

    const source = "flaky/flaky_test.go";
    writeFileSync(join(cwd, source), read(source).replace(/(.*close.*\n)(.*Store.*\n)/, "$2$1"));
    // go vet has no part in a run, so turning it off does not weaken the check.
    const after = await check("-vet=off");
    expect(after.stdout).toContain("Gone");
    expect(after.exitCode).toBe(0);
  });

  describe("of 6976404a, whose failures name nodes,", () => {
    const nodes = ["--go", "nodes", "-n", "2"];

    it("accept today's failures, and know them in the history", async () => {
      const { run } = checkout("6976404a");
      await run(...nodes, "--seed", "77", "--shard", "1/1", "-o", "night");
      for (const file of ["accepted-nodes.json", "patterns.json"])
        expect((await run("merge", "night", "--accepted", file)).exitCode, file).toBe(0);
      const merged = await run("merge", "night", "--history", "history-nodes.jsonl", "--json", "-");
      expect(summaryOf(merged.stdout)).toMatchObject({ status: 1, history: noChange });
    });

    it("have kept logs whose failures are recognised", async () => {
      const { stdout } = await checkout("6976404a").run("replay", "named", "-n", "2");
      expect(stdout.match(/failed\s+2\s+as\s+in\s+the\s+log/g), stdout).toHaveLength(2);
    });

    // A stored cause keeps its text, so it is listed beside the masked one of the new runs.
    it("have runs that are accepted together with resumed ones", async () => {
      const args = [...nodes, "--resume", "named", "--accepted", "accepted-nodes.json"];
      const { stdout, exitCode } = await checkout("6976404a").run(...args);
      expect(stdout).toMatch(/All failures are accepted(.*\n)+2 runs in .* after 2 earlier/);
      expect(exitCode).toBe(0);
    });
  });
});
