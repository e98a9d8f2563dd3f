// A log leads to the commit that wrote it, after the checkout has moved on.

import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { execaSync } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { codeOf } from "../../../options/src/subjects.ts";
import { readHeader } from "../../../replay/src/log-request.ts";
import { commitForLog, resetCommits } from "../../../runner/src/results/log-commits.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { logsIn, start, until } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

const author = ["-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "maintenance.auto=0"];
const git = (cwd: string, ...words: string[]) => execaSync("git", [...author, ...words], { cwd });

function write(root: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
}

function commit(cwd: string, files: Readonly<Record<string, string>>, date = ""): string {
  write(cwd, files);
  git(cwd, "add", ...Object.keys(files));
  const env = { GIT_COMMITTER_DATE: date };
  execaSync("git", [...author, "commit", "-m", "change"], { cwd, env });
  return git(cwd, "rev-parse", "HEAD").stdout;
}

function newCheckout(): string {
  const cwd = realpathSync(newDirectory());
  git(cwd, "init");
  return cwd;
}

/** Returns the time of the last change of every file and directory, including those of Git. */
function changeTimes(root: string) {
  const names = readdirSync(root, { recursive: true, encoding: "utf8" });
  return Object.fromEntries(names.map((name) => [name, statSync(join(root, name)).mtimeMs]));
}

const adviceIn = (text: string) =>
  /^ {2}.* ((?:logs|replay) .* --commit \w+)$/m.exec(text)![1]!.split(" ");

async function logOf(cwd: string, ...args: string[]): Promise<string> {
  await start([...args, "-n", "1", "--seed", "1", "--archive", "--no-report", "-o", "night"], {
    cwd,
  });
  return `night/${logsIn(join(cwd, "night"))[0]}`;
}

describe.runIf(has("git"))("the commit of a log", () => {
  it("is dirty with edited or untracked code, but not with other untracked files", () => {
    const cwd = newCheckout();
    const hash = commit(cwd, { "raft.ts": "", "kv/kv.go": "" });
    write(cwd, { "night/a.log": "", "kv/new_test.go": "" });
    resetCommits(Infinity);
    expect(commitForLog(codeOf({}), cwd)).toBeUndefined();
    expect(commitForLog(codeOf({ raft: "raft.ts" }), cwd)).toEqual({ hash, isDirty: false });
    const untrackedFile = "kv/new_test.go";
    expect(commitForLog(codeOf({ go: "kv" }), cwd)).toEqual({ hash, isDirty: true, untrackedFile });
    write(cwd, { "raft.ts": "edited" });
    expect(commitForLog(codeOf({ exec: "make" }), cwd)).toEqual({ hash, isDirty: true });
  });

  it("is not one that was made during the runs", () => {
    const cwd = newCheckout();
    const hash = commit(cwd, { "raft.ts": "" }, "2020-01-01T00:00:00Z");
    commit(cwd, { "raft.ts": "later" });
    resetCommits(Date.UTC(2021, 0));
    expect(commitForLog(codeOf({ raft: "raft.ts" }), cwd)).toEqual({ hash, isDirty: true });
  });

  it("answers in a subdirectory of another, shallow clone, and changes nothing there", async () => {
    const ci = newCheckout();
    const packages = { "node_modules/timing/index.js": "export const min = 350;" };
    const raft = readFileSync(fileOf("examples/lab-style/raft.ts"), "utf8");
    cpSync(fileOf("examples/lab-style"), join(ci, "src"), { recursive: true });
    git(ci, "add", "src");
    write(ci, packages);
    commit(ci, {
      "src/raft.ts": `import { min } from "timing";${raft.replace("min: 350", "min")}`,
    });
    const log = await logOf(ci, "--raft", "src/raft.ts", "TestInitialElection2A");
    const question = ["logs", `../${log}`, "--code", "end", "--field", "votedFor"];
    git(ci, "mv", "src", "moved");
    commit(ci, { notes: "" });

    const clone = realpathSync(newDirectory());
    git(clone, "clone", "--depth=1", pathToFileURL(ci).href, ".");
    write(clone, { ...packages, [log]: readFileSync(join(ci, log), "utf8"), notes: "unsaved" });
    const cwd = join(clone, "night");
    const { stderr } = await start(question, { cwd });
    expect(stderr).toContain("This clone lacks it");
    expect((await start(adviceIn(stderr), { cwd })).stderr).toContain("there is no commit");
    git(cwd, .../fetch origin \w+/.exec(stderr)![0].split(" "));
    rmSync(ci, { recursive: true });

    const before = changeTimes(clone);
    const env = { TMPDIR: newDirectory() };
    for (const attempt of ["first", "second"]) {
      const answer = await start(adviceIn(stderr), { cwd, env });
      expect(answer.stderr, attempt).toMatch(/^raft-stress: using a temporary copy of .* change$/);
      expect(answer.stdout, attempt).toContain("this.votedFor = ");
    }
    expect(changeTimes(clone)).toEqual(before);
    expect(readdirSync(env.TMPDIR)).toEqual([]);
  });

  it("runs a command's old script, and admits that uncommitted changes are missing", async () => {
    const cwd = newCheckout();
    commit(cwd, { "test.cjs": "process.exit(7)", notes: "" });
    write(cwd, { notes: "unsaved" });
    const log = await logOf(cwd, "--exec", "node test.cjs");
    expect((await start(["replay", log], { cwd })).stdout).not.toContain("--commit");
    commit(cwd, { "test.cjs": "" });
    const today = await start(["replay", log, "-o", "again"], { cwd });
    expect(today.stdout).toContain("with uncommitted changes. To try that commit without them");
    const reports = ["junit", "json", "summary"];
    const options = reports.flatMap((name) => [`--${name}`, name]);
    const then = await start([...adviceIn(today.stdout), ...options], { cwd });
    for (const name of reports) expect(readFileSync(join(cwd, name), "utf8")).toContain("status 7");
    expect(then.stderr).toContain("it lacks the uncommitted changes");
    expect(then.stdout).toContain("status 7");
    expect(then.stdout).toMatch(/replay: .* --commit \w+$/m);
    expect(then.stdout).not.toContain("exact:");
    const newLog = /log: +(.*)/.exec(then.stdout)![1]!;
    expect(readHeader(newLog).directory).toBe(cwd);
  });

  it("is not suggested if it lacks a tested file", async () => {
    const cwd = newCheckout();
    commit(cwd, { notes: "" });
    cpSync(fileOf("examples/lab-style"), join(cwd, "src"), { recursive: true });
    const log = await logOf(cwd, "--raft", "src/raft.ts", "TestInitialElection2A");
    const raft = readFileSync(join(cwd, "src/raft.ts"), "utf8");
    commit(cwd, { "src/raft.ts": raft.replace("min: 350", "min: 360") });
    const { stderr } = await start(["logs", log, "--code", "end"], { cwd });
    expect(stderr).toContain("Git cannot restore them, because src/raft.ts was untracked.");
    expect(stderr).not.toContain("--commit");
  });

  it("removes its copy after Ctrl-C", async () => {
    const cwd = newCheckout();
    const wait = 'require("fs").writeFileSync(process.env.READY, ""); setInterval(() => {}, 1000)';
    commit(cwd, { "test.cjs": wait });
    const log = await logOf(cwd, "--exec", "node test.cjs");
    const env = { TMPDIR: newDirectory(), READY: join(cwd, "ready") };
    const replay = start(["replay", log, "--commit", "HEAD"], { cwd, env });
    await until(() => readdirSync(cwd).includes("ready"));
    replay.kill("SIGINT");
    expect((await replay).exitCode).toBe(130);
    expect(readdirSync(env.TMPDIR)).toEqual([]);
  });
});

it.runIf(has("git", "go"))("replays a Go test that has been deleted", async () => {
  const cwd = newCheckout();
  const test = 'package a\nimport "testing"\nfunc TestOld(t *testing.T) { t.Fatal("old") }\n';
  commit(cwd, { "go.mod": "module a\ngo 1.21\n", "a/a_test.go": test });
  const log = await logOf(cwd, "--go", "a", "--explain-budget", "0");
  rmSync(join(cwd, "a"), { recursive: true });
  const { stderr } = await start(["replay", log, "--no-report", "--explain-budget", "0"], { cwd });
  expect((await start(adviceIn(stderr), { cwd })).stdout).toContain("The same run as in the log");
});
