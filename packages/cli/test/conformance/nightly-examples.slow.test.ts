import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { bin, environment } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

interface Workflow {
  readonly env: Readonly<Record<string, string>>;
  readonly jobs: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}

interface Step {
  readonly name?: string;
  readonly run?: string;
}

interface CronJob {
  readonly spec: { readonly jobTemplate: Manifest };
}

const tonight = { JOB_NAME: "raft-nightly-1", JOB_UID: "5eed0001-0000-4000-8000-000000000000" };

interface Manifest {
  readonly spec: {
    readonly completions: number;
    readonly template: {
      readonly spec: { readonly containers: readonly { readonly args: readonly string[] }[] };
    };
  };
}

/** Returns the last document of a file. */
const read = (name: string): unknown =>
  parseAllDocuments(readFileSync(fileOf(`examples/nightly/${name}`), "utf8"))
    .at(-1)!
    .toJS();

const binFolder = join("node_modules", ".bin");

/** Creates a directory with `raft-stress` in the folder where npm installs it. Returns its path. */
function installed(): string {
  const cwd = newDirectory();
  mkdirSync(join(cwd, binFolder), { recursive: true });
  symlinkSync(bin, join(cwd, binFolder, "raft-stress"));
  return cwd;
}

function shell(cwd: string, command: string, env: Readonly<Record<string, string>>) {
  const PATH = `${join(cwd, binFolder)}:${process.env.PATH}`;
  return execa("sh", ["-c", command], {
    cwd,
    env: { ...environment, ...env, PATH },
    reject: false,
  });
}

describe("the examples for nightly runs", () => {
  it("GitHub Actions: runs all shards, merges the results, and writes the history", async () => {
    const { env, jobs } = read("github-actions.yml") as Workflow;
    const commandOf = (job: string, step: string) =>
      jobs[job]!.steps.find(({ name }) => name === step)!.run!;
    const cwd = installed();
    const given = {
      ...env,
      RAFT: fileOf("examples/lab-style/raft.ts"),
      TESTS: "TestReElection2A TestBasicAgree2B",
      RUNS: "8",
      GITHUB_RUN_ID: "19283746501",
    };
    expect(
      await shell(cwd, `${commandOf("gate", "run")} -n 1 -a -o "$KEPT_LOGS"`, given),
    ).toMatchObject({ exitCode: 0 });
    expect((await shell(cwd, commandOf("gate", "kept failures"), given)).stdout).toMatch(
      /\n200 passed, 0 failed$/,
    );
    mkdirSync(join(cwd, "shards"));
    for (const shard of ["1", "2", "3", "4"]) {
      const command = commandOf("shard", "run").replace(/\$\{\{.*\}\}/, shard);
      expect(await shell(cwd, command, given)).toMatchObject({ stderr: "", exitCode: 0 });
      renameSync(join(cwd, "results"), join(cwd, "shards", `shard-${shard}`));
    }
    const merged = await shell(cwd, commandOf("merge", "merge"), given);
    expect(merged).toMatchObject({ stderr: "", exitCode: 0 });
    expect(merged.stdout).toMatch(/\n16 runs in 4 shards[^\n]*\n(.*\n)*16 passed, 0 failed$/);
    expect(readFileSync(join(cwd, "history.jsonl"), "utf8").trim().split("\n")).toHaveLength(2);

    const command = commandOf("shard", "run").replace(/\$\{\{.*\}\}/, "1");
    const long = shell(cwd, command, { ...given, RUNS: "1000000" });
    await once(long.stdout, "data");
    long.kill("SIGTERM");
    expect(await long).toMatchObject({ exitCode: 143 });
  });

  // A cache cannot be overwritten, and a re-run keeps its run_id.
  it.each(["github-actions.yml", "go/github-actions.yml"])("%s caches each attempt", (name) => {
    const keys = readFileSync(fileOf(`examples/nightly/${name}`), "utf8").match(/key: .*run_id.*/g);
    expect(keys).toEqual(Array(2).fill(expect.stringContaining("github.run_attempt")));
  });

  it("Kubernetes: a restarted pod continues its shard", async () => {
    const { spec } = (read("kubernetes.yaml") as CronJob).spec.jobTemplate;
    const cwd = installed();
    const command = spec.template.spec.containers[0]!.args[0]!.replaceAll(
      "/results",
      join(cwd, "results"),
    )
      .replace("/code", fileOf("examples/lab-style"))
      .replace(/2A.*2X/, "TestReElection2A")
      .replace("-n 20000", "-n 16");
    mkdirSync(join(cwd, "results"));
    const env = { ...tonight, JOB_COMPLETION_INDEX: String(spec.completions - 1) };
    const first = await shell(cwd, command, env);
    expect(first.stdout).toMatch(/\n2 passed, 0 failed$/);
    const again = await shell(cwd, command, env);
    expect(again.stdout).toMatch(/\n2 passed, 0 failed$/);
    expect(again.stdout).toContain("after 2 earlier ones");
    const nextNight = await shell(cwd, command, { ...env, JOB_UID: "5eed0002-0000" });
    expect(nextNight.stdout).toMatch(/seed 0+5eed0002.*\n2 runs in/s);

    // Kubernetes sends SIGTERM to the shell, which `exec` replaces.
    const long = shell(cwd, command.replace("-n 16", "-n 1000000").replace("shard-", "long-"), env);
    await once(long.stdout, "data");
    long.kill("SIGTERM");
    expect(await long).toMatchObject({ exitCode: 143 });
  });
});

describe.runIf(has("go", "coreutils", "tar"))("the examples for Go", () => {
  const flakyModule = () =>
    project({
      "go.mod": "module example.com/dice\n\ngo 1.23\n",
      "dice_test.go":
        'package dice\n\nimport (\n\t"math/rand"\n\t"testing"\n)\n\n' +
        'func TestDice(t *testing.T) {\n\tif rand.Intn(2) == 0 {\n\t\tt.Fatal("a one")\n\t}\n}\n',
    });

  it("GitHub Actions: a failure fails the gate until it is accepted; a night", async () => {
    const { env, jobs } = read("go/github-actions.yml") as Workflow;
    const cwd = flakyModule();
    // As after a restored cache. Only the steps see this home, so that Go keeps its own cache.
    const home = newDirectory();
    renameSync(installed(), join(home, "raft-stress"));
    const given = {
      ...environment,
      ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, `${value}`])),
      NIGHT_RUNS: "12",
      GITHUB_RUN_ID: "19283746501",
      GITHUB_PATH: join(home, "path"),
    };
    // Each step has its own shell, which `exec` replaces.
    const script = (steps: readonly string[]) => {
      const text = steps
        .map((step) => `(${step})`)
        .join('\nPATH="$(tail -1 "$GITHUB_PATH"):$PATH"\n')
        .replaceAll("~", home);
      return execa("bash", ["-ec", text], { cwd, env: given, reject: false });
    };
    const job = (name: string, shard = "") =>
      script(
        jobs[name]!.steps.filter(
          (step) => step.name !== "kept failures" || existsSync(join(cwd, env.KEPT_LOGS!)),
        ).flatMap(({ run }) => run?.replace(/\$\{\{.*\}\}/, shard) ?? []),
      );

    const red = await job("gate");
    expect(red.stdout).toContain("dice_test.go:10: a one");
    expect(red.exitCode).toBe(1);
    await execa(process.execPath, [bin, "accept", "results", "--reason", "dice"], { cwd });
    rmSync(join(cwd, "results"), { recursive: true });
    expect(await job("gate")).toMatchObject({ exitCode: 0 });
    renameSync(join(cwd, "results"), join(cwd, env.KEPT_LOGS!));
    expect(await job("gate")).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining("as in the log"),
    });
    rmSync(join(cwd, "results"), { recursive: true });
    for (const shard of ["1", "2", "3", "4"]) {
      expect(await job("shard", shard)).toMatchObject({ exitCode: 0 });
      rmSync(join(cwd, "results"), { recursive: true });
    }
    const merged = await job("merge");
    expect(merged.stdout).toContain("12 runs in 4 shards");
    expect(merged.exitCode).toBe(0);
    expect(readFileSync(join(cwd, "junit.xml"), "utf8")).toContain("TestDice");
  });

  it("Kubernetes: a pod of the image compiles nothing", async () => {
    const cwd = flakyModule();
    const tool = installed();
    const dockerfile = readFileSync(fileOf("examples/nightly/go/Dockerfile"), "utf8");
    const fill = /^RUN (raft-stress .*)/m.exec(dockerfile)![1]!;
    expect(await shell(tool, `cd ${cwd}; ${fill}`, {})).toMatchObject({ exitCode: 0 });
    const { spec } = (read("go/kubernetes.yaml") as CronJob).spec.jobTemplate;
    const command = spec.template.spec.containers[0]!.args[0]!.replace("-n 2000", "-n 64");
    const pod = await shell(tool, `cd ${cwd}; ${command.replaceAll("/results", "results")}`, {
      ...tonight,
      JOB_COMPLETION_INDEX: "7",
    });
    expect(pod.stdout).toMatch(/ shard 8\/8 .*a one/s);
    expect(pod.stderr).not.toContain("compiling");
    expect(pod.exitCode).toBe(1);
  });
});
