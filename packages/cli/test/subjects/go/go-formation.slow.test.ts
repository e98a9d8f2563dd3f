// The trial runs and the formation of a cluster, for servers without State.
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { printed, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";
import { serverWithFewMethods } from "../../support/small-server.ts";

const cwd = newDirectory();
const unexplained = ["--explain-budget", "0"];
const weather = () => ["--go", serverWithFewMethods(), "TestClusterWeather"];
const withPlan = (plan: string) => [...weather(), "--plan", `cluster:3 ${plan}`, "-n", "1"];
const run = (plan: string, env: Record<string, string> = {}, ...more: string[]) =>
  execute([...withPlan(plan), ...unexplained, ...more], { cwd, env });

describe.runIf(has("go"))("real servers", () => {
  const { runSteps } = openedPackage(serverWithFewMethods);

  it.each(["late-join", "needs-join"])("get no fault before all take part: %s", async (FAULT) => {
    const { exitCode, stdout, stderr } = await run("kill:0 wait:2000", { FAULT });
    expect(exitCode, stdout + stderr).toBe(0);
  });

  it("that never form a cluster are a set-up error", async () => {
    const { exitCode, stderr } = await run("wait:1", { FAULT: "needs-join", FORGETS: "1" });
    expect(stderr).toContain("writes have left no trace on S2");
    expect(stderr).toContain("the trial had isolated S0");
    expect(stderr).not.toContain("without any fault");
    expect(exitCode).toBe(3);
  });

  it("fail for a trial run alone, which can be replayed, resumed and accepted", async () => {
    const [logs, accepted] = [newDirectory(), join(newDirectory(), "accepted.json")];
    const env = { FAULT: "first-seed-panics" };
    const first = await run("wait:1", env, "-o", logs);
    expect(first.stdout, first.stderr).toMatch(/a rare bug.*1 passed, 1 failed/s);
    expect(first.exitCode).toBe(1);
    const log = join(logs, "TestClusterWeather_1.log");
    const replayed = await execute(["replay", log, ...unexplained], { cwd, env });
    expect(replayed.stdout).toMatch(/same run.*a rare bug.*0 passed, 1 failed/s);
    expect((await run("wait:1", env, "--resume", logs)).stdout).toContain("1 passed, 1 failed");
    await execute(["accept", logs, "--accepted", accepted], { cwd });
    const last = await run("wait:1", env, "--accepted", accepted);
    expect(last.exitCode, last.stdout + last.stderr).toBe(0);
    const args = [...weather(), "-n", "2", ...unexplained, "--accepted", accepted];
    const generated = await execute(args, { cwd, env });
    expect(generated.exitCode, generated.stdout + generated.stderr).toBe(0);
  });

  it("get their tests if they fail after a fault of the trial", async () => {
    const { exitCode, stdout, stderr } = await run("wait:1", { FAULT: "heir-panics" });
    expect(stderr).toMatch(/a trial run failed: .*a bad inheritance/);
    expect(stdout).toContain("a bad inheritance");
    expect(exitCode).toBe(1);
  });

  it("share their trial runs among the logs of replay DIR", async () => {
    const env = { FAULT: "exit" };
    const logs: string[] = [];
    for (const plan of ["kill:0", "kill:1"]) {
      const output = newDirectory();
      await run(plan, env, "-o", output);
      logs.push(join(output, "TestClusterWeather_0.log"));
    }
    const args = ["replay", ...logs, "-n", "1"];
    const { stdout } = await execute(args, { env });
    expect(stdout.replaceAll(/\s+/g, " ").match(/gives the same run/g), stdout).toHaveLength(2);
    // Each log has two rows. Its ordinary runs need another trial, which includes the workloads.
    const json = await execute([...args, "--json", "-"], { env: { FAULT: "first-seed-panics" } });
    expect(json.stdout.match(/"type":"run".*--plan trial/g), json.stdout).toHaveLength(2);
  });

  it("are told where they spin while the run goes on", async () => {
    const command = start(withPlan("wait:1"), { cwd, env: { FAULT: "heir-spins" } });
    await printed(command, /busy in the loop at inherit.go:8/);
    command.kill("SIGINT");
    await command;
  });

  it("end although one polls for ever, and name its loop", async () => {
    const { stdout, stderr, exitCode } = await run("wait:1", { FAULT: "heir-polls" });
    expect(stdout + stderr).toMatch(/busy loop (?:in|polls at) [^\n]*inherit.go:9/);
    expect(exitCode, stdout + stderr).toBe(1);
  });

  it("are not rescued by the final restart although they have no State", async () => {
    const plan = "kill:2 wait:300 start:2 finalRestart";
    expect((await runSteps(plan, "hangs-once")).text).toContain("a bare majority accepts no write");
    expect((await runSteps(plan)).outcome).toBe("pass");
  });

  it("may exit after an I/O error, but must not ignore it", async () => {
    const plan = "failWrites:all:9 write:L:1 wait:80 kill:all";
    expect((await runSteps(plan)).outcome).toBe("pass");
    expect((await runSteps(plan, "ignored-error")).failure?.id?.check).toBe("lost-write");
  });

  it("must make progress only if a majority is healthy", async () => {
    expect((await runSteps("kill:L progress")).outcome).toBe("pass");
    const unfair = await runSteps("kill:L cut:F:G progress");
    const text = expect.stringContaining("progress step");
    expect(unfair.facts).toContainEqual({ kind: "warning", qualifies: "noEffect", text });
    expect(unfair.outcome).toBe("pass");
    const stuck = await runSteps("kill:all start:12 progress", "no-campaign");
    expect(stuck.text).toContain("no write succeeds while a minority is faulty");
  });

  it.each([[[]], [["TestCluster"]], [["-run", "TestCluster"]]])(
    "get no opt-in test with %j",
    async (words) => {
      const args = ["list", "--go", serverWithFewMethods(), ...words, "-skip", "Cluster[^IR]"];
      const { stdout } = await execute(args);
      expect(stdout.match(/^Test\w+/gm)).toEqual([
        "TestClusterResets",
        "TestClusterRollingRestarts",
      ]);
    },
  );
});
