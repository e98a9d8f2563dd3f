// Cluster formation and the opt-in tests of real servers. The server is go/test/fixtures/cluster.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, printed, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { project } from "../../support/project.ts";

const read = (name: string) =>
  readFileSync(new URL(`../../../../go/test/fixtures/cluster/${name}`, import.meta.url), "utf8");
/** Without State, and with the data folder as the working directory. */
const clusterFile = `${read("cluster_test.go").split("// The tests of raft-stress")[0]}
func (RaftStressCluster) AfterFirstStart(ctx context.Context, server int) error {
	if server == 2 && os.Getenv("FORGETS") != "" {
		return nil
	}
	return os.WriteFile(fmt.Sprint(os.TempDir(), "/joined", server), nil, 0o600)
}
`
  .replace('"os/exec"', '"os"; "os/exec"')
  .replace(/return (exec\.Command.*), dir\)/, 'cmd := $1, "."); cmd.Dir = dir; return cmd');
const files = {
  ...Object.fromEntries(["go.mod", "rpc.go", "storage.go"].map((name) => [name, read(name)])),
  "cluster_test.go": clusterFile,
  "main.go": read("main.go").replace("func (s *Server) lead() {", "$& inherit(len(s.Log))"),
  // The hash makes the spinning loop slower than real time on any machine.
  "inherit.go": `package main
import ("crypto/sha256"; "os")
func inherit(entries int) {
	if has("first-seed-panics") && os.Getenv("RAFT_STRESS_SEED") == "1111111111111111" {
		panic("a rare bug")
	}
	if entries > 3 && has("heir-panics") { panic("a bad inheritance") }
	for spins := 0; entries > 3 && has("heir-spins"); spins++ { sha256.Sum256(block[:]) }
	for entries > 3 && has("heir-polls") { select { case <-closed: case <-never: } }
}
var block [128]byte
var closed, never = make(chan bool), make(chan bool)
func init() { close(closed) }`,
};
const cwd = project(files);
const withPlan = (plan: string) => [
  ...["--go", ".", "TestClusterWeather", "--plan", `cluster:3 ${plan}`, "-n", "1"],
];
const run = (plan: string, env: Record<string, string> = {}, ...more: string[]) =>
  execute([...withPlan(plan), ...more], { cwd, env });

describe.runIf(has("go"))("real servers", () => {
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

  it("get their tests if they fail after a fault of the trial", async () => {
    const { exitCode, stdout, stderr } = await run("wait:1", { FAULT: "heir-panics" });
    expect(stderr).toMatch(/a trial run failed: .*a bad inheritance/);
    expect(stdout).toContain("a bad inheritance");
    expect(exitCode).toBe(1);
  });

  it("fail for a trial run alone, which can be replayed, resumed and accepted", {
    tags: "nightly",
  }, async () => {
    const [logs, accepted] = [newDirectory(), join(newDirectory(), "accepted.json")];
    const env = { FAULT: "first-seed-panics" };
    const first = await run("wait:1", env, "-o", logs);
    expect(first.stdout, first.stderr).toMatch(/a rare bug.*1 passed, 1 failed/s);
    expect(first.exitCode).toBe(1);
    const replayed = await execute(["replay", join(logs, "TestClusterWeather_1.log")], {
      cwd,
      env,
    });
    expect(replayed.stdout).toMatch(/same run.*a rare bug.*0 passed, 1 failed/s);
    expect((await run("wait:1", env, "--resume", logs)).stdout).toContain("1 passed, 1 failed");
    await execute(["accept", logs, "--accepted", accepted], { cwd });
    const last = await run("wait:1", env, "--accepted", accepted);
    expect(last.exitCode, last.stdout + last.stderr).toBe(0);
    const args = ["--go", ".", "TestClusterWeather", "-n", "2", "--accepted", accepted];
    const generated = await execute(args, { cwd, env });
    expect(generated.exitCode, generated.stdout + generated.stderr).toBe(0);
  });

  it("share their trial runs among the logs of replay DIR", { tags: "nightly" }, async () => {
    const env = { FAULT: "heir-panics" };
    const logs: string[] = [];
    for (const plan of ["wait:1", "wait:2"]) {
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

  // The advice compiles the standard library again.
  it.runIf(has("cc"))("get working advice if checkptr ends them", { tags: "nightly" }, async () => {
    const unsafeCode = `package main
import ("os"; "unsafe")
var small []byte
var large *[1 << 20]uint64
func init() {
	if len(os.Args) > 1 && os.Args[len(os.Args)-1] == "." {
		small = make([]byte, 64)
		large = (*[1 << 20]uint64)(unsafe.Pointer(&small[0]))
	}
}`;
    const cwd = project({ ...files, "unsafe.go": unsafeCode });
    const args = ["--go", ".", "TestClusterWeather", "--plan", "cluster:3 wait:1", "-n", "1", "-r"];
    const refused = await execute(args, { cwd });
    expect(refused.stderr).toContain("fatal error: checkptr");
    const [, GOFLAGS] = refused.stderr.match(/GOFLAGS=(\S+) turns that off/)!;
    const advised = await execute(args, { cwd, env: { GOFLAGS } });
    expect(advised.exitCode, advised.stdout + advised.stderr).toBe(0);
  });

  it("are not rescued by the final restart although they have no State", async () => {
    const plan = "kill:2 wait:300 start:2 finalRestart";
    const { stdout } = await run(plan, { FAULT: "hangs-once" });
    expect(stdout).toContain("a bare majority accepts no write");
    expect((await run(plan)).exitCode).toBe(0);
  });

  it("may exit after an I/O error, but must not ignore it", async () => {
    const plan = "failWrites:all:9 write:L:1 wait:80 kill:all";
    expect((await run(plan)).exitCode).toBe(0);
    const { stdout } = await run(plan, { FAULT: "ignored-error" });
    expect(stdout).toContain("an acknowledged write is missing");
  });

  it("must make progress only if a majority is healthy", async () => {
    expect((await run("kill:L progress")).exitCode).toBe(0);
    const unfair = await run("kill:L cut:F:G progress");
    expect(unfair.stdout + unfair.stderr).toContain("a progress step checked nothing");
    expect(unfair.exitCode).toBe(0);
    const { stdout } = await run("kill:all start:12 progress", { FAULT: "no-campaign" });
    expect(stdout).toContain("no write succeeds while a minority is faulty");
  });

  it.each([[[]], [["TestCluster"]], [["-run", "TestCluster"]]])(
    "get no opt-in test with %j",
    { tags: "nightly" },
    async (words) => {
      const { stdout } = await execute(
        ["--go", ".", ...words, "-skip", "Cluster[^IR]", "-n", "1"],
        {
          cwd,
        },
      );
      expect(stdout.match(/(?<=│ )Test\w+/g)).toEqual([
        "TestClusterResets",
        "TestClusterRollingRestarts",
      ]);
    },
  );
});
