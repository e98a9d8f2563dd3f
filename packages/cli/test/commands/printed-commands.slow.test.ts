// Runs each command that an output prints, as it is printed, from the user's directory.

import {
  cpSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { delimiter, join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { programCommand } from "../../../options/src/invocation.ts";
import { relocated } from "../../../runner/src/results/relocate.ts";
import { hideDirectory } from "../../../runner/src/results/remembered-paths.ts";
import { shellWord } from "../../../system/src/shell.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { bin, environment } from "../support/command.ts";

const programs = newDirectory();
symlinkSync(bin, join(programs, "raft-stress"));
const env = { ...environment, PATH: `${programs}${delimiter}${process.env.PATH}` };

const shell = (line: string, cwd: string) =>
  execa("sh", ["-c", line], { cwd, env, all: true, reject: false, stdin: "ignore" });

/** Returns what a line prints, with its JSON lines, its summary and the headers of its logs. */
async function outputsOf(line: string, cwd: string): Promise<string> {
  const { all } = await shell(`${line} --json all.jsonl --summary all.md`, cwd);
  const read = (name: string) => readFileSync(join(cwd, name), "utf8");
  const replays = [...read("all.jsonl").matchAll(/"replay":("(?:[^"\\]|\\.)*")/g)];
  const logs = / -o logs/.test(line) ? readdirSync(join(cwd, "logs")) : [];
  // The command in a log is for the directory that the log names.
  const headers = logs
    .flatMap((name) => (name.endsWith(".log") ? read(`logs/${name}`).split("\n\n")[0]! : []))
    .filter((header) => header.includes(`directory: ${hideDirectory(realpathSync(cwd))}\n`));
  const others = replays.map(([, text]) => `replay: ${JSON.parse(text!)}`);
  return [all, read("all.md"), ...others, ...headers].join("\n");
}

/** Any line that ends with our program and its arguments, and the command of an external run. */
const commandPattern = /(?<=: +|^ +)(?:npx )?raft-stress (?!\d+\.).*|(?<=^ *exact: +)\S.*/gm;

/** Each command must repeat the failure, or else succeed. Returns the commands. */
async function expectAllWork(text: string, cwd: string, failure?: RegExp): Promise<string> {
  const printed = text.match(commandPattern)?.map((command) => command.trim()) ?? [];
  // Of those that differ only in their seed, one is enough.
  const commands = [...new Map(printed.map((it) => [it.replace(/--seed \w+/, ""), it])).values()];
  expect(commands, text).not.toEqual([]);
  for (const command of commands) {
    const { all, exitCode } = await shell(command, cwd);
    const shouldFail = failure !== undefined && !command.startsWith("raft-stress logs ");
    expect.soft(exitCode, `${command}\n${all}`).toBe(shouldFail ? 1 : 0);
    expect.soft(all, command).toMatch(shouldFail ? failure : /\S/);
    expect.soft(all, command).not.toContain("has no effect");
  }
  // Whatever else names a log must name one that exists.
  for (const [, log] of text.matchAll(/^ *(?:log|other):.* ([^ \n]+\.log)$/gm))
    expect.soft(() => readFileSync(join(cwd, log!)), log).not.toThrow();
  return commands.join("\n");
}

/** Runs two shards as on other machines, which start the program in another way, and merges. */
async function mergedOutputs(args: string, cwd: string): Promise<string> {
  for (const shard of [1, 2]) {
    const machine = newDirectory();
    cpSync(cwd, machine, { recursive: true });
    await shell(`npm_command=exec raft-stress ${args} --shard ${shard}/2 -o results`, machine);
    renameSync(join(machine, "results"), join(cwd, `shard-${shard}`));
    rmSync(machine, { recursive: true });
  }
  return outputsOf("raft-stress merge shard-1 shard-2", cwd);
}

describe.runIf(has("coreutils", "symlinks"))("the printed commands work", () => {
  const tests = `import { test } from "raft-stress/test";
    test("my test", { servers: 3 }, async (cluster) => {
      await cluster.commit("a");
      throw new Error("entry lost");
    });`;

  it("for a TypeScript test, and after merge", async () => {
    const cwd = project({ "my tests.ts": tests });
    const args = "--tests 'my tests.ts' -r -T 5m -n 2";
    const outputs = await outputsOf(`raft-stress ${args} -o logs`, cwd);
    expect(await expectAllWork(outputs, cwd, /entry lost/)).toContain("raft-stress logs ");
    await expectAllWork(await mergedOutputs(args, cwd), cwd, /entry lost/);
  });

  it("after runs that pass", async () => {
    const cwd = project({ "mine.ts": tests.replace(/throw .*/, "") });
    const { all } = await shell("raft-stress --tests mine.ts -n 2 --check-determinism", cwd);
    expect(await expectAllWork(all, cwd)).toContain("--check-determinism");
  });

  describe("for a command", () => {
    const script = 'rm built && [ "$1" != 0 ] || exit 0; echo "Error: entry lost"; exit 1';

    it("that needs its build, also in a replay from another directory", async () => {
      const cwd = project({ "sub/check.sh": script });
      const line = "raft-stress --exec 'sh check.sh' --before 'touch built' -n 1 -o logs";
      const withoutExact = (text: string) => text.replaceAll(/^ *exact:.*/gm, "");
      const sub = join(cwd, "sub");
      await expectAllWork(withoutExact(await outputsOf(line, sub)), sub, /entry lost/);
      const replayed = await outputsOf("raft-stress replay sub/logs/sh_0.log -o logs", cwd);
      await expectAllWork(withoutExact(replayed), cwd, /entry lost/);
    });

    it("that depends on the number of the run, after merge", async () => {
      const cwd = project({ "check.sh": script.replace("rm built && ", "") });
      const outputs = await mergedOutputs("--exec 'sh check.sh {iter}' -n 2", cwd);
      await expectAllWork(outputs, cwd, /entry lost/);
    });
  });

  describe.runIf(has("linux", "go"))("for Go", () => {
    it("in real time, after merge", async () => {
      const cwd = project({
        "go.mod": "module example.org/p\ngo 1.23\n",
        "p/p_test.go": 'package p\nimport "testing"\nfunc TestP(t *testing.T) { t.Fatal("lost") }',
      });
      const outputs = await mergedOutputs("--go p --clock real -n 2", cwd);
      expect(await expectAllWork(outputs, cwd, /lost/)).toContain("p.test ");
    });
  });
});

it("merge finds the logs of a shard from an earlier version, which names no directory", () => {
  const directory = project({ "A_1.log": "", "A_2.log": "" });
  const [first, second] = ["A_1.log", "A_2.log"].map((name) => join(directory, name));
  const earlier = join("results", "A_1.log");
  const origin = { program: "npx raft-stress", directory: "results" };
  const record = {
    lines: { "raft.go:1": { log: join("results", "A_2.log") } },
    proof: { goOn: `npx raft-stress replay ${shellWord(earlier)} --explain-budget 1m` },
    facts: [{ text: `a warning\n  log: ${earlier}\n  replay: npx raft-stress A` }],
    plan: { replay: "npx raft-stress --go raft __test__", ...origin },
  };
  const local = programCommand();
  expect(relocated(record, directory, local)).toEqual({
    lines: { "raft.go:1": { log: second } },
    proof: { goOn: `${local} replay ${shellWord(first!)} --explain-budget 1m` },
    facts: [{ text: `a warning\n  log: ${first}\n  replay: ${local} A` }],
    plan: { replay: `${local} --go raft __test__`, ...origin },
  });
  const exact = (output: string) => `node --test --out=${join(output, "junit-report.xml")}`;
  const shard = { command: exact("results"), plan: { replay: "", directory: "results" } };
  expect(relocated(shard, directory, local).command).toBe(exact(directory));
});
