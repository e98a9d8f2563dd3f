// What counts as the tested code, and which runs form the control of a fix.

import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { execSubject } from "../../../exec/src/subject.ts";
import { execType } from "../../../exec/src/subject-type.ts";
import { readStoredResults } from "../../../replay/src/stored-results.ts";
import { controlOf } from "../../../runner/src/results/control.ts";
import { samplesOf } from "../../../runner/src/results/samples.ts";
import { changedVariables, variablesIn } from "../../../runner/src/results/variables.ts";
import { filesChangedSince } from "../../../runner/src/stages/control/failed-code.ts";
import { readPaths } from "../../../runner/src/stages/tested-code/read-files.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { logsIn } from "../support/command.ts";
import { asCommand, execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

function failureIn(directory: string) {
  const [results] = readStoredResults([directory], { accepted: undefined });
  const [cause] = results!.causes;
  const [tally, failed] = [results!.tally, cause!.tests[0]!];
  return { tally, failed, control: controlOf(samplesOf(tally, cause!, failed)) };
}

it.runIf(has("git"))("a control travels in its directory, and has only its own code", async () => {
  const night = project({
    "t.sh": 'echo $RAFT_STRESS_SEED >report; : "$BACKEND $GITHUB_RUN_ID"; . ./settings',
    settings: "exit 1",
    report: "",
  });
  await execa("git", ["init"], { cwd: night });
  await execa("git", ["add", "."], { cwd: night });
  const args = ["--exec", "sh t.sh", "-n", "1", "-o", "out", "--no-report"];
  const env = { GITHUB_RUN_ID: "1", OTHER: "1", BACKEND: "a-made-up-value" };
  const { stdout } = await execute(args, { cwd: night, env });
  const cwd = newDirectory();
  cpSync(night, cwd, { recursive: true });
  const out = join(cwd, "out");
  expect(readFileSync(join(out, "runs.json"), "utf8")).not.toContain(env.BACKEND);

  const words = /more:.* replay (.*)/.exec(stdout)![1]!.replaceAll(/['"]/g, "").split(" ");
  const laptop = { ...env, GITHUB_RUN_ID: "2", OTHER: "2" };
  const controlAfterMore = async (seed: string, variables = {}) => {
    const more = ["replay", ...words, "-n", "2", "--seed", seed, "--no-report"];
    await execute(more, { cwd, env: { ...laptop, ...variables } });
    return failureIn(out).control.total;
  };
  // The first run of each has a chosen seed.
  expect([await controlAfterMore("2"), await controlAfterMore("3")]).toEqual([1, 2]);
  expect(await controlAfterMore("4", { BACKEND: "other" })).toBe(2);
  writeFileSync(join(cwd, "settings"), "exit  1");
  expect(await controlAfterMore("5")).toBe(2);
  expect(readdirSync(out).filter((name) => name.startsWith("more"))).toHaveLength(4);

  const { tally, failed } = failureIn(out);
  const request = { options: { exec: "sh t.sh" }, directory: cwd } as never;
  expect(await filesChangedSince(tally, failed, request, execType)).toEqual(["settings"]);
  writeFileSync(join(cwd, "settings"), "");
  // Failures on a busy machine are no control for runs on a calm one.
  const record = readFileSync(join(out, "runs.json"), "utf8");
  writeFileSync(join(out, "runs.json"), record.replaceAll(/"load":[\d.e-]+/g, '"load":0'));
  const check = await execute(["replay", "--no-report", "--json", "-"], { cwd, env: laptop });
  expect(JSON.parse(check.stdout.split("\n").at(-1)!).fixes).toMatchObject([{ outcome: "gone" }]);
});

it("--resume counts only the variables that the project mentions", async () => {
  const cwd = project({ "t.sh": ": $BACKEND" });
  const status = async (env: Record<string, string>) =>
    (await execute(["--exec", "sh t.sh", "-n", "1", "--resume", "out"], { cwd, env })).exitCode;
  expect([await status({}), await status({ OTHER: "1" })]).toEqual([0, 0]);
  expect(await status({ BACKEND: "disk" })).toBe(5);
});

it("a file that servers read is a part of the code", async () => {
  const cwd = project({
    "raft.ts": `import { readFileSync } from "node:fs";
      readFileSync("cluster.json");
      export * from "./lab-style/raft.ts";`,
  });
  cpSync(fileOf("examples/lab-style"), join(cwd, "lab-style"), { recursive: true });
  const run = (content: string, ...more: readonly string[]) => {
    writeFileSync(join(cwd, "cluster.json"), content);
    return execute(["TestBasicAgree2B", "--raft", "raft.ts", "-n", "2", ...more], { cwd });
  };
  const statuses = [
    await run("1", "--shard", "1/2", "--resume", "a", "--archive"),
    await run("1", "--shard", "1/2", "--resume", "a"),
    await run("2", "--shard", "2/2", "-o", "b"),
    await execute(["merge", "a", "b"], { cwd }),
    await run("2", "--shard", "1/2", "--resume", "a"),
  ].map(({ exitCode }) => exitCode);
  expect(statuses).toEqual([0, 0, 0, 5, 5]);
  expect(readPaths).toContain(join(cwd, "cluster.json"));
  const log = readFileSync(join(cwd, "a", logsIn(join(cwd, "a"))[0]!), "utf8");
  expect(log).toMatch(/^hashes of files: \{"cluster.json":/m);
});

it.each([
  ["process.env.MODE", ["MODE"]],
  ["const { MODE, UNSET: other = 1 } = process.env", ["MODE", "UNSET"]],
  ['os.Getenv("UNSET"); os.environ.get("MODE")', ["MODE", "UNSET"]],
  ['setting("MODE", "UNSET")', ["MODE"]],
  ['prefix = "APP_"', ["APP_PORT"]],
  ["$(MODE) $HOME $PATH $GITHUB_RUN_ID $XDG_CACHE_HOME $RAFT_STRESS_SEED", ["MODE"]],
  ['// in this MODE\nprint("MODE is slow")', []],
])("finds the variables in %j", async (text, names) => {
  await asCommand({ env: { MODE: "1", APP_PORT: "1" } }, async () => {
    const found = variablesIn([text]);
    expect([Object.keys(found), changedVariables(found)]).toEqual([names, []]);
    Object.assign(process.env, { MODE: "2", APP_PORT: "2", UNSET: "2" });
    expect(changedVariables(found)).toEqual(names);
  });
});

it("takes variables from code, configuration and the runner, but not from prose or CI", () => {
  const files = {
    "bin/test": "#!/bin/sh\n$A",
    "package.json": "$B",
    "README.md": "$C",
    ".github/workflows/ci.yml": "$D",
  };
  const names = Object.keys(
    execSubject.checkout!.variablesOf({ exec: "$E" }, project(files), files),
  );
  expect(names.filter((name) => name.length === 1)).toEqual(["A", "B", "E"]);
  expect(names).toContain("PYTEST_ADDOPTS");
});
