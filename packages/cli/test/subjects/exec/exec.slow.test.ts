// Tests --exec with real commands.

import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import {
  countRuns,
  overload,
  printed,
  runLines,
  start,
  withDeadlineWhen,
} from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { exitWith, nodeScript } from "../../support/portable.ts";

/** Returns a command that runs a script with `sh`. The script must not contain a single quote. */
const sh = (script: string) => `sh -c '${script}'`;

const lastLine = (stdout: string) => stdout.split("\n").at(-1);

/** Returns the log of a run without its header. */
function body(text: string): string {
  return text.slice(text.indexOf("\n\n") + 2);
}

describe("--exec", () => {
  it("describes a run in environment variables", async () => {
    const cwd = newDirectory();
    const script = nodeScript(`
      for (const name in env)
        if (/^(RAFT_STRESS|TMPDIR|VERBOSE)/.test(name)) console.log(name + "=" + env[name]);
      for (const path of [env.TMPDIR, env.RAFT_STRESS_ARTIFACTS])
        if (fs.existsSync(path)) console.log(path);`);
    const args = ["--exec", script, "My test", "-n", "2", "-a", "-v", "-o", "logs", "--seed", "1f"];
    const { stdout } = await start([...args, "--json", "-"], { cwd });
    const [, second] = runLines(stdout);
    const text = `\n${body(readFileSync(join(cwd, second!.log!), "utf8"))}`;
    expect(second!.log).toBe(join("logs", "My_test_1.log"));
    expect(text).toContain("\nRAFT_STRESS_TEST=My test\n");
    expect(text).toContain("RAFT_STRESS=1\n");
    expect(text).toContain("\nRAFT_STRESS_ITERATION=1\n");
    expect(text).toContain("\nRAFT_STRESS_TOTAL=2\n");
    expect(text).toContain("\nRAFT_STRESS_WORKER=0\n");
    expect(text).toContain(`\nRAFT_STRESS_SEED=${second!.seed}\n`);
    expect(text).toContain("\nVERBOSE=1\n");
    const [temporary] = /(?<=^TMPDIR=).*/m.exec(text)!;
    const [artifacts] = /(?<=^RAFT_STRESS_ARTIFACTS=).*/m.exec(text)!;
    expect(text).toContain(`\n${temporary}\n`);
    expect(text).toContain(`\n${artifacts}\n`);
    expect(existsSync(temporary)).toBe(false);
  });

  it("gives parallel runs different worker numbers below -p", async () => {
    const cwd = newDirectory();
    // A second run with the same number could not make its directory.
    const script = nodeScript(`
      if (args[0] >= 3) process.exit(1);
      fs.mkdirSync(args[0]);
      setTimeout(() => fs.rmdirSync(args[0]), 200);`);
    const { stdout } = await execute(["--exec", `${script} {worker}`, "-n", "6", "-p", "3"], {
      cwd,
    });
    expect(lastLine(stdout)).toBe("6 passed, 0 failed");
  });

  it.runIf(has("coreutils"))(
    "keeps stdout and stderr complete and in order, also without a final newline",
    async () => {
      const cwd = newDirectory();
      const script =
        "i=0; while [ $i -lt 300 ]; do echo out $i; echo err $i >&2; i=$((i+1)); done; printf " +
        "end; exit 7";
      const { stdout } = await execute(["--exec", sh(script), "-n", "1", "-o", "logs"], { cwd });
      const lines = body(readFileSync(join(cwd, "logs", "sh_0.log"), "utf8")).split("\n");
      expect(lines).toEqual([
        ...Array.from({ length: 300 }, (_, i) => [`out ${i}`, `err ${i}`]).flat(),
        "end",
        "",
      ]);
      expect(stdout).toContain("(exit status 7)");
    },
  );

  it("removes the middle of a log that is too long, and marks the position", async () => {
    const cwd = newDirectory();
    const script = nodeScript(`
      for (let i = 0; i < 4000; i++) console.log("line " + i);
      process.exitCode = 1;`);
    await execute(["--exec", script, "-n", "1", "-o", "logs", "--log-limit", "8KB"], { cwd });
    const text = body(readFileSync(join(cwd, "logs", "node_0.log"), "utf8"));
    expect(text.length).toBeLessThanOrEqual(8 * 1024 + 1);
    expect(text).toMatch(/^line 0\nline 1\n/);
    expect(text).toMatch(/\nraft-stress: \d+ bytes are left out here \(--log-limit\)\n/);
    expect(text).toMatch(/\nline 3999\n$/);
  });

  it("finds the reason of a failure in UTF-16, unless other output follows", async () => {
    const cwd = newDirectory();
    const text = Buffer.from("\ufeffbegun\r\nError: no leader in Zürich\r\n", "utf16le");
    writeFileSync(join(cwd, "little"), text);
    writeFileSync(join(cwd, "big"), text.swap16());
    writeFileSync(join(cwd, "mixed"), Buffer.concat([text, Buffer.from("\nError: in UTF-8\n")]));
    const print = nodeScript(
      "process.stdout.write(fs.readFileSync(args[0])); process.exitCode = 1",
    );
    const args = ["--exec", `${print} {test}`, "big", "little", "mixed", "-n", "1"];
    const { stdout } = await execute([...args, "--json", "-"], { cwd });
    expect(runLines(stdout).map(({ reason }) => reason)).toEqual([
      "Error: no leader in Zürich (exit status 1)",
      "Error: no leader in Zürich (exit status 1)",
      "Error: in UTF-8 (exit status 1)",
    ]);
  });

  it("keeps the artifacts of failed runs only, next to their logs", async () => {
    const cwd = newDirectory();
    const script = nodeScript(`
      fs.writeFileSync(env.RAFT_STRESS_ARTIFACTS + "/dump", "kept\\n");
      fs.writeFileSync(env.TMPDIR + "/x", "x");
      process.exitCode = Number(args[0] === "1");`);
    await start(["--exec", `${script} {iter}`, "T", "-n", "3", "-o", "logs"], { cwd });
    expect(readdirSync(join(cwd, "logs")).toSorted()).toEqual([
      "T_1.artifacts",
      "T_1.log",
      "runs.json",
    ]);
    expect(readFileSync(join(cwd, "logs", "T_1.artifacts", "dump"), "utf8")).toBe("kept\n");
  });

  it.runIf(has("sh", "coreutils"))(
    "measures the processor time of a command and its children with --timing",
    async () => {
      const busy = "i=0; while [ \\$i -lt 300000 ]; do i=\\$((i+1)); done";
      const { stdout } = await start([
        "--exec",
        sh(`sh -c "${busy}"; kill -TERM $$`),
        "-n",
        "1",
        "-t",
        "--json",
        "-",
      ]);
      const [run] = runLines(stdout) as readonly {
        readonly reason?: string;
        readonly userMs?: number;
      }[];
      expect(run!.reason).toBe("killed by SIGTERM");
      expect(run!.userMs).toBeGreaterThan(10);
      const table = await execute(["--exec", "true", "-n", "2", "--timing"]);
      expect(table.stdout).toMatch(/┃ +Real Time ┃ +User Time ┃ +System Time ┃/);
      expect(table.stdout).toMatch(
        new RegExp(
          /│ true │ +0 │ +2 │ \d+\.\d\d ± \d+\.\d\d │ \d+\.\d{3} ± \d+\.\d{3} │ /.source +
            /\d+\.\d{3} ± \d+\.\d{3} │ \d+\.\d{3} ± \d+\.\d{3} │/.source,
        ),
      );
    },
  );

  it("supports --loop, --for, --max-failures and --until, as built-in tests do", async () => {
    const args = ["--exec", exitWith(0), "-l", "-g", "2", "-n", "2", "-p", "2", "--json", "-"];
    const loop = await withDeadlineWhen((text) => countRuns(text) > 2, args);
    const iterations = runLines(loop.stdout).map(({ iteration }) => iteration);
    expect(loop.exitCode).toBe(0);
    expect(iterations.length).toBeGreaterThan(2);
    expect(iterations).toEqual([...iterations.keys()]);
    const few = await execute(["--exec", exitWith(1), "-n", "50", "--max-failures", "3"]);
    expect(lastLine(few.stdout)).toBe("0 passed, 3 failed");
    const until = await execute(["--exec", exitWith(0), "--until", "10%@95%", "-p", "4"]);
    expect(lastLine(until.stdout)).toBe("29 passed, 0 failed");
  });

  it("waits for a limit that is longer than Node's timers allow", async () => {
    const { stderr, exitCode } = await execute([
      "--exec",
      nodeScript("setTimeout(() => {}, 500)"),
      "-n",
      "1",
      "-T",
      "25d",
    ]);
    expect({ stderr, exitCode }).toEqual({ stderr: "", exitCode: 0 });
  });

  it("lists slow runs", async () => {
    const command = start([
      "--exec",
      nodeScript("setInterval(() => {}, 1000)"),
      "T",
      "-n",
      "1",
      "--slow",
      "300ms",
    ]);
    await printed(command, /\n/);
    command.kill("SIGINT");
    expect((await command).stderr).toMatch(
      new RegExp(
        /^still running after \d+\.\d s: T, iteration 0, seed [0-9a-f]{16}, pid \d+, /.source +
          /log so far: .+output$/.source,
        "m",
      ),
    );
  });

  it("starts fewer runs while the machine is overloaded, but always at least one", async () => {
    const args = ["--exec", exitWith(0), "-n", "6", "-p", "6", "--load-limit", "50", "--json", "-"];
    const { stdout } = await start(args, { env: overload });
    const beside = runLines(stdout).map((run) => (run as unknown as { beside: number }).beside);
    expect(beside).toEqual([0, 0, 0, 0, 0, 0]);
  });

  it("does not pass its own --exec to a raft-stress that it starts", async () => {
    const { stdout } = await start(["-n", "1", "-q"], {
      env: { RAFT_STRESS_EXEC: nodeScript("process.exitCode = env.RAFT_STRESS_EXEC ? 1 : 0") },
    });
    expect(lastLine(stdout)).toBe("1 passed, 0 failed");
  });

  describe("a run of --exec", () => {
    it("gets its seed as a number, and has the same iteration when it is replayed", async () => {
      const cwd = newDirectory();
      const print = nodeScript("console.log(...args); process.exitCode = 1");
      const command = ["--exec", `${print} {seed:int} {worker} {iter}`];
      await execute([...command, "T", "-n", "3", "-o", "logs"], { cwd });
      const output = (log: string) => readFileSync(join(cwd, log), "utf8").split("\n\n")[1];
      expect(output("logs/T_2.log")).toMatch(/^\d+ 0 2\n$/);
      await execute(["replay", "logs/T_2.log", "-o", "again"], { cwd });
      expect(output("again/T_0.log")).toBe(output("logs/T_2.log"));
    });
  });
});
