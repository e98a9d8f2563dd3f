// No command follows a link at a name that it chose, or destroys a file that it did not create.

import {
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { writeCached } from "../../../debugging/src/cache.ts";
import { readTrials, saveTrials } from "../../../go/src/subject/shrinking/trial-store.ts";
import { keepBinary } from "../../../processes/src/kept-binary.ts";
import { writeAccepted } from "../../../runner/src/results/accepted/edit-file.ts";
import { DiskReserve } from "../../../runner/src/results/disk-reserve.ts";
import { appendHistory, checkHistory } from "../../../runner/src/results/history/file.ts";
import { LogStore } from "../../../runner/src/results/log-store.ts";
import { writeRecord } from "../../../runner/src/results/runs-record.ts";
import { unwrittenSentences } from "../../../system/src/unwritten-files.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { start } from "../support/command.ts";
import { nodeScript } from "../support/portable.ts";
import { obstacles, plant, stateOf } from "../support/user-files.ts";

const failing = ["--exec", nodeScript("process.exit(1)"), "T", "-n", "1"];
const env = { RAFT_STRESS_REPORT: "true" };
const record = { subject: "built-in", seed: "1", tests: [] };

describe.runIf(has("symlinks"))("an output directory", () => {
  it.each(["file", "link"] as const)("keeps a user's %s of any name", async (obstacle) => {
    const cwd = newDirectory();
    const names = ["lock", ".reserve", "runs.json.new", "report.html", "T_0.log"];
    const paths = names.map((name) => join(cwd, name));
    const before = paths.map((path) => plant(obstacle, path));
    const { stderr, exitCode } = await start([...failing, "-o", "."], { cwd, env });
    expect(paths.map(stateOf)).toEqual(before);
    expect(readdirSync(cwd).sort()).toEqual([...names, "T_0-2.log", "runs.json"].sort());
    expect(stderr).toMatch(/did not write is in the way: .*; missing or incomplete: report\.html$/);
    expect(exitCode).toBe(1);
  });

  it("is refused before the runs if its runs.json is the user's", async () => {
    const cwd = newDirectory();
    plant("file", join(cwd, "runs.json"));
    const { stderr, exitCode } = await start([...failing, "-o", "."], { cwd });
    expect(stateOf(cwd)).toEqual({ "runs.json": "mine" });
    expect(stderr).toMatch(/^raft-stress: 'runs.json' cannot be written: .* different --output$/);
    expect(exitCode).toBe(2);
  });

  it("can be a link, like a named report, and can be used again", async () => {
    const cwd = newDirectory();
    plant("link to a directory", join(cwd, "out"));
    plant("dangling link", join(cwd, "json"));
    const run = () => start([...failing, "-o", "out", "--json", "json"], { cwd, env });
    await run();
    linkSync(join(cwd, "out", "report.html"), join(cwd, "backup"));
    const first = stateOf(join(cwd, "backup"));
    expect((await run()).stderr).toBe("");
    expect(stateOf(join(cwd, "backup")) === first).toBe(true);
    expect(stateOf(join(cwd, "out", "report.html")) === first).toBe(false);
    expect(stateOf(join(cwd, "json"))).toEqual({ link: expect.stringContaining('"summary"') });
  });

  it("has a lock and a reserve that write through no link", () => {
    const directory = newDirectory();
    const notes = join(directory, "notes");
    plant("file", notes);
    for (const name of [".raft-stress-lock", ".raft-stress-reserve"])
      symlinkSync(notes, join(directory, name));
    new LogStore(directory).claim(true);
    new DiskReserve().reserve(directory, 10);
    expect(stateOf(notes)).toBe("mine");
  });

  describe.each(obstacles)("keeps a %s in place of", (obstacle) => {
    it("artifacts, also when logs are removed from a full disk", () => {
      const logs = new LogStore(newDirectory());
      logs.isCreated = true;
      const before = plant(obstacle, join(logs.directory, "T_0.artifacts"));
      const artifactsDirectory = newDirectory();
      writeFileSync(join(artifactsDirectory, "notes"), "of the run");
      const log = logs.save("T_0", { text: "", artifactsDirectory });
      logs.removeNewest(new Set(), "full");
      expect(stateOf(logs.directory)).toEqual({ "T_0.artifacts": before });
      expect(log).toBe(join(logs.directory, "T_0-2.log"));
    });

    it("runs.json", () => {
      const directory = newDirectory();
      const before = plant(obstacle, join(directory, "runs.json"));
      const error = writeRecord(directory, record);
      expect(stateOf(directory)).toEqual({ "runs.json": before });
      expect(String(error)).toContain("in the way");
    });

    it("the test binary, and replaces only its own copy", () => {
      const binary = join(newDirectory(), "raft.test");
      const directory = newDirectory();
      const before = plant(obstacle, join(directory, "raft.test"));
      const notify = vi.fn();
      const keep = (content: string) => {
        writeFileSync(binary, content);
        keepBinary(binary, directory, notify);
      };
      keep("first");
      keep("second");
      expect(stateOf(directory)).toMatchObject({ "raft.test": before, "raft-2.test": "second" });
      expect(notify).toHaveBeenLastCalledWith(expect.stringContaining("raft-2.test"));
      writeFileSync(join(directory, "raft-2.test"), "mine");
      keep("third");
      expect(stateOf(directory)).toMatchObject({ "raft-2.test": "mine", "raft-3.test": "third" });
    });

    it("the trials of a search", () => {
      const base = join(newDirectory(), "T_0");
      const before = plant(obstacle, `${base}.trials`);
      saveTrials(`${base}.log`, "code", new Map());
      expect(stateOf(`${base}.trials`)).toEqual(before);
      expect(unwrittenSentences().join()).toContain(`${base}.trials`);
    });
  });
});

it.each([
  ["cut off", '{"v":2,"subject":"bui'],
  ["reformatted", Buffer.from(`\uFEFF${JSON.stringify({ ...record, v: 2 })}`, "utf16le")],
])("replaces its own runs.json that was %s", (_, content) => {
  const directory = newDirectory();
  writeFileSync(join(directory, "runs.json"), content);
  expect(writeRecord(directory, record)).toBeUndefined();
});

it("replaces its own trials, even if they are cut off", () => {
  const base = join(newDirectory(), "T_0");
  saveTrials(`${base}.log`, "old code", new Map());
  writeFileSync(`${base}.trials`, readFileSync(`${base}.trials`).subarray(0, -12));
  saveTrials(`${base}.log`, "new code", new Map());
  expect(readTrials(`${base}.log`, "new code")).toEqual(new Map());
});

describe.runIf(has("symlinks"))("a file that the user names", () => {
  it("stays a link when the last line of a history is repaired", () => {
    const file = join(newDirectory(), "history");
    plant("link", file);
    plant("file", `${file}.new`);
    appendHistory(file, []);
    expect([file, `${file}.new`].map(stateOf)).toEqual([{ link: "mine\n" }, "mine"]);
  });

  it.each(["mine", '{"mine": 1,'])("is not taken for a cut history: %s", (text) => {
    const file = join(newDirectory(), "notes");
    writeFileSync(file, text);
    expect(() => checkHistory(file)).toThrow();
    expect(stateOf(file)).toBe(text);
  });

  it("stays a link when accept creates and edits it", () => {
    const file = join(newDirectory(), "accepted.json");
    plant("dangling link", file);
    writeAccepted(file, [], []);
    writeAccepted(file, [], []);
    expect(stateOf(file)).toEqual({ link: expect.stringContaining("failures") });
  });

  it("keeps its permissions and its neighbours when accept edits it", () => {
    const file = join(newDirectory(), "accepted.json");
    writeFileSync(file, '{ "version": 1, "failures": [] }', { mode: 0o600 });
    const { mode } = statSync(file);
    const before = plant("link", `${file}.new`);
    writeAccepted(file, [], []);
    expect([statSync(file).mode, stateOf(`${file}.new`)]).toEqual([mode, before]);
  });
});

describe.runIf(has("symlinks"))("init", () => {
  it.each([
    { args: [], name: "my-raft.ts", obstacle: "dangling link" },
    { args: ["--container"], name: ".devcontainer", obstacle: "link to a directory" },
    { args: ["--container"], name: ".devcontainer/Dockerfile", obstacle: "dangling link" },
  ] as const)("writes nothing if $name is a link", async ({ args, name, obstacle }) => {
    const cwd = newDirectory();
    mkdirSync(join(cwd, name, ".."), { recursive: true });
    plant(obstacle, join(cwd, name));
    const before = stateOf(cwd);
    const { exitCode } = await start(["init", ...args], { cwd });
    expect([exitCode, stateOf(cwd)]).toEqual([2, before]);
  });
});

it.runIf(has("symlinks"))("evicts only timelines from their cache", () => {
  const home = newDirectory();
  vi.stubEnv("XDG_CACHE_HOME", home);
  onTestFinished(() => void vi.unstubAllEnvs());
  const cache = join(home, "raft-stress", "timelines");
  mkdirSync(cache, { recursive: true });
  plant("file", join(cache, "notes.gz"));
  plant("link", join(cache, "0123456789ab.gz"));
  const before = stateOf(home);
  writeCached("key", { entries: [], stacks: [], hasGroups: false }, 0);
  expect(stateOf(home)).toEqual(before);
});

it.runIf(has("symlinks", "redis"))("serve starts no Redis in a linked directory", async () => {
  const XDG_CACHE_HOME = newDirectory();
  const link = join(XDG_CACHE_HOME, "raft-stress", "redis");
  mkdirSync(join(link, ".."));
  plant("link to a directory", link);
  plant("file", join(link, "lock"));
  const before = stateOf(link);
  const { stderr } = await start(["serve", "2A", "--for", "1s"], { env: { XDG_CACHE_HOME } });
  expect(stateOf(link)).toEqual(before);
  expect(stderr).toContain("is a symbolic link");
});
