// Tests --resume with external and built-in tests.

import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { FinishedIterations } from "../../../runner/src/stages/run-recorder.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import {
  type CommandOptions,
  countReads,
  runLines,
  start as startWithSeed,
  until,
} from "../support/command.ts";
import { execute as executeWithSeed } from "../support/in-process.ts";
import { sometimesThrows } from "../support/small-rafts.ts";

/** A directory records the seed of its runs, so these commands do not get the fixed one. */
const unseeded = ({ env, ...options }: CommandOptions = {}) => ({
  ...options,
  env: { ...env, RAFT_STRESS_SEED: undefined },
});
const start = (args: readonly string[], options?: CommandOptions) =>
  startWithSeed(args, unseeded(options));
const execute = (args: readonly string[], options?: CommandOptions) =>
  executeWithSeed(args, unseeded(options));
const lastLine = (stdout: string) => stdout.split("\n").at(-1);
const exec = [
  "--exec",
  "sh -c 'echo Error: no leader in term {iter}; test $(({iter} % 10)) -ne 4'",
];
const row = (stdout: string) => /│ T .*│/.exec(stdout)?.[0].replace(/\d+\.\d\d ± \d+\.\d\d/, "");

describe("--resume", () => {
  it("counts the runs in the directory, and executes only the others", async () => {
    const cwd = newDirectory();
    const args = [...exec, "T", "-p", "2", "--resume", "night", "--json", "runs.jsonl"];
    const first = await execute([...args, "-n", "20"], { cwd });
    expect(lastLine(first.stdout)).toBe("18 passed, 2 failed");
    const second = await execute([...args, "-n", "50"], { cwd });
    expect(lastLine(second.stdout)).toBe("45 passed, 5 failed");
    expect(second.stdout).toMatch(/\nError: no leader in term 4 .*\[5 runs\]\n/);
    expect(second.stdout).toMatch(/\n30 runs in \d+\.\d\d s after 20 earlier ones\n/);
    expect(second.stdout).toContain("\n  log:    night/T_4.log\n");
    // The second command appends its lines.
    const lines = readFileSync(join(cwd, "runs.jsonl"), "utf8");
    expect(new Set(runLines(lines).map(({ iteration }) => iteration))).toEqual(
      new Set(Array.from({ length: 50 }, (_, i) => i)),
    );
    const whole = await execute([...exec, "T", "-n", "50", "-p", "2", "--resume", "other"], {
      cwd,
    });
    expect(row(whole.stdout)).toBe(row(second.stdout));
    expect(readdirSync(join(cwd, "night")).filter((name) => name.endsWith(".log"))).toHaveLength(5);
    const nothingLeft = await execute([...exec, "T", "-n", "50", "--resume", "night"], { cwd });
    expect(lastLine(nothingLeft.stdout)).toBe("45 passed, 5 failed");
    expect(nothingLeft.exitCode).toBe(1);
  });

  it("warns if the code has changed since the earlier runs", async () => {
    const raft = (line: string) =>
      `import { makeRaft as builtIn } from "@raft-stress/raft";\n${line}` +
      "export const makeRaft = (env) => builtIn(env);\n";
    const cwd = project({ "raft.mjs": raft("") });
    const run = (count: string) =>
      execute(["TestBasicAgree2B", "--raft", "raft.mjs", "-n", count, "--resume", "d"], { cwd });
    await run("1");
    expect((await run("2")).stderr).toBe("");
    writeFileSync(join(cwd, "raft.mjs"), raft("export const changed = true;\n"));
    // Without a run of its own, it cannot pass, however often that is tried.
    for (const _ of [1, 2]) {
      const { stdout, exitCode } = await run("2");
      expect(stdout).toContain("No run since the code changed: TestBasicAgree2B;");
      expect(stdout).not.toContain("failure rate");
      expect(exitCode).toBe(5);
    }
    expect((await run("3")).stderr).toBe(
      "raft-stress: --resume: the code has changed since the earlier runs, which " +
        "stay in the table but do not count for --until or --require",
    );
  });

  it("shows a failure rate only with runs of today's code", async () => {
    const cwd = project({ "test.sh": "true" });
    const status = async (...args: string[]) =>
      (await execute(["--exec", "sh test.sh", "--resume", "d", ...args], { cwd })).exitCode;
    // The claim needs four runs.
    const claim = ["--require", "50%@90%"];
    expect(await status("A", "B", "-n", "4", ...claim)).toBe(0);
    writeFileSync(join(cwd, "test.sh"), "exit 0");
    expect(await status("A", "-n", "7", ...claim)).toBe(5);
    expect(await status("A", "-n", "8", ...claim)).toBe(0);
    expect(await status("B", "-n", "4")).toBe(5);
  });

  it.runIf(has("go", "git"))(
    "notices each input of a Go test, but not the files that it writes",
    async () => {
      const cwd = project({
        "a/go.mod": "module a\ngo 1.19\nrequire b v0.0.0\nreplace b => ../b\n",
        "a/a_test.go": `package a
          import (_ "a/loop"; _ "b"; _ "embed"; "os"; "testing")
          //go:embed table.txt
          var table string
          func TestA(t *testing.T) {
            os.ReadFile("fixtures/input.json")
            os.ReadFile(".env")
            log := os.Getenv("MODULE") + "/debug.log"
            file, _ := os.OpenFile(log, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
            file.WriteString("a run")
          }`,
        // Despite its name, this is an ordinary package, which gets hooks.
        "a/loop/loop.go": "package loop_test\nfunc Spin() { for {} }",
        "a/tool/main.go": 'package main\nimport _ "b/late" // for exec.Command\nfunc main() {}',
        "b/late/late.go": "package late\n",
        "a/table.txt": "",
        "a/testdata/input": "",
        "a/fixtures/input.json": "",
        "a/.env": "",
        "a/tracked.golden": "",
        "shared/input": "",
        "a/notes.txt": "",
        "b/go.mod": "module b\n",
        "b/b.go": "package b\n",
      });
      symlinkSync("../../shared", join(cwd, "a/testdata/link"));
      await execa("sh", ["-c", "git init && git add a/tracked.golden"], { cwd });
      const run = (count: number, ...folder: string[]) =>
        execute(["--go", "a", "-n", `${count}`, "--engine", "native", ...folder], {
          cwd,
          env: { MODULE: join(cwd, "a") },
        });
      await run(1, "-o", "unlisted");
      await run(1, "--resume", "d");
      appendFileSync(join(cwd, "a/notes.txt"), "\n");
      const { stderr } = await run(2, "--resume", "d");
      expect(stderr).toMatch(/^[^\n]* treated as test output: debug.log$/);
      for (const files of [
        ["../b/late/late.go", "fixtures/input.json", "table.txt", "testdata/input"],
        [".env", "testdata/link/input", "tracked.golden"],
      ]) {
        for (const file of files) appendFileSync(join(cwd, "a", file), "\n");
        const { stderr, exitCode } = await run(2, "--resume", "d");
        expect(stderr).toContain(`do not count for --until or --require: ${files.join(", ")}\n`);
        expect(exitCode).toBe(5);
      }
      expect((await run(1, "--resume", "unlisted")).exitCode).toBe(5);
    },
  );

  it.runIf(has("git"))("notices a program that Git does not track, and no history", async () => {
    const cwd = project({ "sub/T.run": "true", "h.jsonl": "" });
    chmodSync(join(cwd, "sub/T.run"), 0o755);
    await execa("sh", ["-c", "git init && git add h.jsonl"], { cwd });
    const args = ["--shell", "--exec", "cd sub && ./{test}.run", "T", "--history", "h.jsonl"];
    const status = async () => (await execute([...args, "--resume", "d"], { cwd })).exitCode;
    expect([await status(), await status()]).toEqual([0, 0]);
    writeFileSync(join(cwd, "sub/T.run"), "false");
    expect(await status()).toBe(5);
  });

  it.runIf(has("git"))("notices tracked files above it, but not those of its runs", async () => {
    const script = "echo $RAFT_STRESS_SEED > ../last-seed";
    const root = project({ "sub/t.sh": script, settings: "", "last-seed": "" });
    symlinkSync("sub", join(root, "link"));
    const git = (words: string) => execa("git", words.split(" "), { cwd: root });
    const commit = "-c user.name=a -c user.email=a@example.org commit -m a";
    for (const words of ["init", "add settings last-seed link", commit]) await git(words);
    const cwd = join(root, "sub");
    const command = ["--shell", "--exec", 'sh "$PWD/t.sh"', "T", "-n", "4"];
    const claim = ["--require", "50%@90%"];
    const run = () => execute([...command, ...claim, "--resume", "d"], { cwd });
    const output = "raft-stress: changed during the runs, and treated as test output: ../last-seed";
    expect((await run()).stderr).toContain(output);
    expect(await run()).toMatchObject({ stderr: output, exitCode: 0 });
    await git("checkout .");
    expect((await run()).exitCode).toBe(0);
    for (const index of [1, 2])
      await execute([...command, "--seed", "1", "--shard", `${index}/2`, "-o", `s${index}`], {
        cwd,
      });
    expect((await execute(["merge", "s1", "s2", ...claim], { cwd })).exitCode).toBe(0);
    await git("checkout .");
    for (const file of ["../settings", "t.sh"]) appendFileSync(join(cwd, file), "\n");
    rmSync(join(root, "link"));
    symlinkSync(".", join(root, "link"));
    const { stderr, exitCode } = await run();
    expect(stderr).toContain(
      "which stay in the table but do not count for --until or --require: ../link, " +
        "../settings, t.sh",
    );
    expect(exitCode).toBe(5);
  });

  it("takes a script that changes during the runs for an edit", async () => {
    const cwd = project({ "t.sh": "echo true > t.sh" });
    const run = () => execute(["--exec", "sh t.sh", "T", "-n", "1", "--resume", "d"], { cwd });
    expect((await run()).stderr).toContain("may have tested both versions: t.sh");
    expect((await run()).exitCode).toBe(5);
  });

  it("shows no rate for runs during an edit of a script, even if it is taken back", async () => {
    const script = 'if [ -n "$EDIT" ]; then echo true > t.sh; fi';
    const cwd = project({ "t.sh": script });
    const args = ["--exec", "sh t.sh", "T", "--require", "50%@90%", "--resume", "d", "-n"];
    const edited = await execute([...args, "4"], { cwd, env: { EDIT: "1" } });
    expect(edited.stdout).toContain("Not shown: t.sh changed during the runs");
    expect(edited.stdout).not.toMatch(/Shown:|failure rate below/);
    expect(edited.exitCode).toBe(5);
    writeFileSync(join(cwd, "t.sh"), script);
    expect((await execute([...args, "7"], { cwd })).exitCode).toBe(5);
    expect((await execute([...args, "8"], { cwd })).exitCode).toBe(0);
  });

  it.runIf(has("coreutils"))("notices an edit of a Makefile that is undone meanwhile", async () => {
    // Two reads must see the edit, and one more may have begun before it.
    const edit =
      "cp Makefile old; echo '# new' >> Makefile; : > reads; " +
      "until [ $(wc -l < reads) -ge 3 ]; do sleep 0.05; done; cp old Makefile";
    const cwd = project({ Makefile: "all:\n", "t.sh": `if [ $2 = 0 ]; then ${edit}; fi` });
    const claim = ["-n", "4", "--require", "50%@90%", "--resume", "d"];
    const { stdout, exitCode } = await start(["--exec", "sh t.sh Makefile {iter}", ...claim], {
      env: countReads,
      cwd,
    });
    expect(stdout).toContain("Not shown: Makefile changed during the runs");
    expect(exitCode).toBe(5);
  });

  it("keeps the seed, so that the runs equal those of a single command", async () => {
    const cwd = newDirectory();
    const seeds = async (args: readonly string[]) =>
      runLines((await execute(["TestBasicAgree2B", ...args, "--json", "-"], { cwd })).stdout).map(
        ({ seed }) => seed,
      );
    const together = await seeds(["-n", "9", "--seed", "5e"]);
    const apart = [
      ...(await seeds(["-n", "4", "--seed", "5e", "--resume", "d"])),
      ...(await seeds(["-n", "9", "--resume", "d"])),
    ];
    expect(apart).toEqual(together);
    const other = await execute(["TestBasicAgree2B", "-n", "9", "--resume", "d", "--seed", "1"], {
      cwd,
    });
    expect(other.exitCode).toBe(2);
    expect(other.stderr).toContain("the runs of 'd' have the seed 000000000000005e, got --seed 1");
  });

  it.runIf(has("coreutils"))("repeats the runs that an interrupt ended", async () => {
    const cwd = newDirectory();
    const child = start(
      [
        "--exec",
        "sh -c 'test {iter} -le 12 || sleep 3600'",
        "T",
        "-n",
        "20",
        "-p",
        "4",
        "--resume",
        "d",
        "--json",
        "-",
      ],
      { cwd },
    );
    let lines = "";
    child.stdout.on("data", (data) => {
      lines += data;
    });
    await until(() => lines.match(/"type":"run"/g)?.length === 13);
    child.kill("SIGINT");
    expect((await child).exitCode).toBe(130);
    const again = await execute(
      ["--exec", "sh -c 'test {iter} -le 12 || sleep 3600'", "T", "-n", "13", "--resume", "d"],
      { cwd },
    );
    expect(lastLine(again.stdout)).toBe("13 passed, 0 failed");
  });

  it("resumes from an --output directory of built-in tests that has a failure", async () => {
    const cwd = newDirectory();
    const failing = ["TestInitialElection2A", "--raft", sometimesThrows];
    const outcomes = (stdout: string) =>
      runLines(stdout).map(({ seed, outcome }) => `${seed} ${outcome}`);
    const together = await execute([...failing, "-n", "12", "--seed", "5e", "--json", "-"], {
      cwd,
    });
    const first = await execute(
      [...failing, "-n", "8", "--seed", "5e", "-o", "out", "--json", "-"],
      {
        cwd,
      },
    );
    expect(first.exitCode).toBe(1);
    const second = await execute([...failing, "-n", "12", "--resume", "out", "--json", "-"], {
      cwd,
    });
    expect([...outcomes(first.stdout), ...outcomes(second.stdout)]).toEqual(
      outcomes(together.stdout),
    );
    expect(lastLine(second.stderr)).toBe(lastLine(together.stderr));
  });

  it("resumes from an --output directory whose runs all passed", async () => {
    const cwd = newDirectory();
    await execute(["TestBasicAgree2B", "-n", "2", "-o", "out"], { cwd });
    const again = await execute(["TestBasicAgree2B", "-n", "3", "--resume", "out"], { cwd });
    expect(again.stderr).toBe("");
    expect(again.stdout).toContain("after 2 earlier ones");
    expect(lastLine(again.stdout)).toBe("3 passed, 0 failed");
  });

  it("names the files that cannot be written in one sentence at the end", async () => {
    const cwd = newDirectory();
    for (const name of ["runs.json", "report.html"])
      mkdirSync(join(cwd, "out", name), { recursive: true });
    const failing = ["--exec", "sh -c 'exit 1'"];
    const { stderr, exitCode } = await start([...failing, "-n", "1", "-o", "out"], {
      cwd,
      env: { RAFT_STRESS_REPORT: "true" },
    });
    expect(lastLine(stderr)).toBe(
      "raft-stress: illegal operation on a directory; missing or incomplete: out/runs.json, " +
        "out/report.html",
    );
    expect(exitCode).toBe(1);
  });

  it("warns if there is no directory", async () => {
    const cwd = newDirectory();
    await execute(["TestBasicAgree2B", "-n", "2"], { cwd });
    expect(readdirSync(cwd)).toEqual([]);
    const again = await execute(["TestBasicAgree2B", "-n", "3", "--resume", "out"], { cwd });
    expect(again.stderr).toBe(
      "raft-stress: --resume: 'out' has no earlier runs: starting from the beginning",
    );
    expect(lastLine(again.stdout)).toBe("3 passed, 0 failed");
    expect(
      (await execute(["TestBasicAgree2B", "-n", "4", "--resume", "out"], { cwd })).stderr,
    ).toBe("");
  });

  it.runIf(has("coreutils"))(
    "refuses a directory of another command, and an invalid record",
    async () => {
      const cwd = newDirectory();
      await execute([...exec, "T", "-n", "1", "--resume", "d"], { cwd });
      const other = await execute(["--exec", "true", "T", "-n", "2", "--resume", "d"], { cwd });
      expect(other.exitCode).toBe(2);
      expect(other.stderr).toMatch(
        /'d\/runs\.json' records runs of '--exec sh -c .*', but this command runs '--exec true'/,
      );
      const kept = JSON.parse(readFileSync(join(cwd, "d", "runs.json"), "utf8")) as object;
      const damaged = [
        { text: "{", why: " (line 1, column 2: expected '}')" },
        {
          text: JSON.stringify({ ...kept, tests: [{ name: "T" }] }),
          why: " (tests.0.next is missing)",
        },
      ];
      for (const { text, why } of damaged) {
        writeFileSync(join(cwd, "d", "runs.json"), text);
        expect((await execute([...exec, "T", "--resume", "d"], { cwd })).stderr).toBe(
          `raft-stress: 'd/runs.json' is not a valid results file${why}: restore it, or ` +
            "remove it to start again",
        );
      }
    },
  );

  it.runIf(has("coreutils"))("counts earlier failures for --max-failures", async () => {
    const cwd = newDirectory();
    await execute(["--exec", "false", "T", "-n", "2", "--resume", "d"], { cwd });
    const { stdout } = await execute(
      ["--exec", "false", "T", "-n", "20", "--max-failures", "3", "--resume", "d"],
      { cwd },
    );
    expect(lastLine(stdout)).toBe("0 passed, 3 failed");
  });
});

it("records the missing iterations", () => {
  const made = new FinishedIterations();
  for (const iteration of [0, 3, 1, 5]) made.add(iteration);
  expect(made.state()).toEqual({ next: 6, missing: [2, 4] });
  made.add(2);
  expect(new FinishedIterations(made.state()).state()).toEqual({ next: 6, missing: [4] });
});

it("does not overwrite a log that is missing in the record of a killed command", async () => {
  const cwd = newDirectory();
  const failing = ["--exec", "sh -c 'echo $0; exit 1' {seed}", "T", "-n", "1", "--resume", "d"];
  await execute([...failing, "--seed", "1"], { cwd });
  rmSync(join(cwd, "d", "runs.json"));
  writeFileSync(
    join(cwd, "d", "runs.json"),
    JSON.stringify({
      v: 2,
      subject: "--exec sh -c 'echo $0; exit 1' {seed}",
      seed: "0000000000000002",
      tests: [],
    }),
  );
  await execute(failing, { cwd });
  expect(readFileSync(join(cwd, "d", "T_0.log"), "utf8")).toMatch(/\n0000000000000001\n$/);
  expect(readFileSync(join(cwd, "d", "T_0-2.log"), "utf8")).toMatch(/\n0000000000000002\n$/);
});
