import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { RawOptions } from "../../../options/src/complete.ts";
import { chooseCode } from "../../../options/src/user-code.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { readOptions } from "../../src/commands/read-options.ts";
import { logsIn, start } from "../support/command.ts";
import { asCommand, execute } from "../support/in-process.ts";

const test = (...names: string[]) =>
  `package p\n\n${names.map((name) => `func ${name}(t *testing.T) {}\n`).join("")}`;
const raft = "export const makeRaft = (env) => new Raft(env);";

const root = project({
  "module/go.mod": "",
  "module/a/a_test.go": test("TestGet", "TestBoth"),
  "module/a/inner/inner_test.go": test("TestGet", "TestInner"),
  "module/b/b_test.go": test("TestPut", "TestBoth"),
  "module/cmd/main.go": "",
  "lab/.git/HEAD": "",
  "lab/docs/notes.md": "",
  "lab/src/go.mod": "",
  "lab/src/raft1/raft.go": "",
  "lab/src/raft1/raft_test.go": test("TestBackup3B"),
  "lab/src/kv/kv_test.go": test("TestBasic4A"),
  "work/go.work": "",
  "work/a/go.mod": "",
  "work/a/a_test.go": test("TestGet"),
  "work/b/go.mod": "",
  "work/b/b_test.go": test("TestPut"),
  "untested/go.mod": "",
  "untested/main.go": "",
  "rust/src/raft.rs": "voted_for: Option<usize>",
  "script/package.json": "{}",
  "script/src/raft.ts": raft,
  "script/build/raft.js": raft,
  "script/test/raft.test.ts": raft,
  "script/node_modules/other/index.js": raft,
  "two/a.ts": raft,
  "two/b.cjs": "module.exports = { makeRaft };",
  "service/raft.ts": raft,
  "service/kv.ts": "export function makeClerk() {}",
  "clone/.git/HEAD": "",
  "clone/package.json": '{ "name": "raft-stress" }',
  "clone/pnpm-workspace.yaml": "",
  "clone/docs/guide.md": "",
  "clone/packages/raft/index.ts": raft,
  "clone/examples/a/raft.ts": raft,
  "none/package.json": "{}",
  "none/index.ts": 'import { makeRaft } from "other";',
  "none/checkout/.git/HEAD": "",
  "none/checkout/raft.ts": raft,
});

describe("without a subject", () => {
  const choose = async (path: string, patterns: readonly string[]) => {
    const chosen = await chooseCode({ cwd: join(root, path), args: patterns, patterns });
    return chosen && `--${chosen.option} ${chosen.paths.join(" ")}`;
  };

  it.each([
    ["lab/src/raft1", ["TestBackup2B"], "--go ."],
    ["lab/src", ["TestBackup2B"], "--go raft1"],
    ["lab", ["2B"], "--go src/raft1"],
    ["lab", ["TestBasic4A"], "--go src/kv"],
    ["lab/docs", ["3B"], "--go ../src/raft1"],
    ["module", ["Put"], "--go b"],
    ["module", ["TestInner", "TestPut"], "--go b ./a/inner"],
    ["module/a", ["TestGet"], "--go ."],
    ["module/a", ["TestInner"], "--go inner"],
    ["module/b", ["Unknown"], "--go ."],
    ["module/cmd", ["TestPut"], "--go ../b"],
    ["script", ["2A"], "--raft src/raft.ts"],
    ["script/test", [], "--raft ../src/raft.ts"],
    ["service", ["2A"], "--raft raft.ts"],
    ["none", ["2A"], undefined],
    ["clone", ["2A"], undefined],
    ["clone/docs", ["2A"], undefined],
    ["clone/packages/raft", ["2A"], undefined],
    ["clone/examples/a", ["2A"], "--raft raft.ts"],
  ])("in %s, %j tests %s", async (path, patterns, expected) => {
    expect(await choose(path, patterns)).toBe(expected);
  });

  it.each([
    [
      "module",
      ["TestBoth"],
      2,
      /--go \.\/\.\.\.\n.* TestBoth --go a\n.*--go b\n.*--raft built-in$/,
    ],
    ["work", [], 2, /--go a \.\/b\n/],
    ["two", ["2A"], 2, /--raft a\.ts\n.*--raft b\.cjs\n/],
    ["service", ["TestBasic3A"], 2, /--kv kv\.ts/],
    ["untested", ["2A"], 2, /such as main\.go/],
    ["rust", ["2A"], 2, /raft\.rs.*--exec CMD/],
    ["module", ["2A"], 4, /list --go \.\/\.\.\./],
  ])("in %s, %j is refused with status %i", async (path, patterns, exitCode, message) => {
    await expect(choose(path, patterns)).rejects.toMatchObject({
      exitCode,
      message: expect.stringMatching(message),
    });
  });

  it("`list` has the tests of the lab", async () => {
    const { stdout } = await execute(["list", "2B"], { cwd: join(root, "lab") });
    expect(stdout.trim()).toBe("TestBackup3B");
  });
});

describe("a configuration in a parent directory", () => {
  const read = async (config: object, values: RawOptions = {}, files = {}, from = "sub") => {
    const text = JSON.stringify(config);
    const top = project({ "raft-stress.config.json": text, [`${from}/file`]: "", ...files });
    const command = { kind: "run", values, words: [], args: [] } as const;
    const cwd = join(top, from);
    return (await asCommand({ cwd }, () => readOptions(command, () => {}))).result.chosen;
  };

  it("keeps the meaning of its paths", async () => {
    const paths = { raft: "r.ts", tests: "a.ts,sub/b.ts", output: "out", json: "-" };
    expect((await read({ ...paths, accepted: "none" })).options).toMatchObject({
      raft: "../r.ts",
      tests: ["../a.ts", "b.ts"],
      output: "../out",
      json: "-",
      accepted: "none",
    });
  });

  it.each([
    ["./...", "../..."],
    ["./sub/...", "./..."],
    [true, ".."],
    ["example.org/m/a", "example.org/m/a"],
  ])("reads the package %s as %s", async (go, expected) => {
    const { options } = await read({ go, before: "make" });
    expect(options).toMatchObject({ go: expected, before: "cd .. && make" });
  });

  it("runs its command in its own directory", async () => {
    const { options, directory } = await read({ exec: "./test", before: "make" });
    expect(options.before).toBe("make");
    expect(existsSync(join(directory!, "raft-stress.config.json"))).toBe(true);
  });

  it("yields to another kind of subject on the command line", async () => {
    const { options } = await read({ go: ".", tags: "x", iter: 3 }, { raft: "built-in" });
    expect(options).toMatchObject({ go: undefined, raft: undefined, tags: undefined, iter: 3 });
  });

  it("is not read from outside the repository", async () => {
    expect((await read({ iter: 3 }, {}, { "sub/.git/HEAD": "" })).options.iter).toBe(10);
  });

  it("does not test its Raft from within a Go package", async () => {
    const { options } = await read({ raft: "r.ts" }, {}, { "sub/a_test.go": test("TestGet") });
    expect(options).toMatchObject({ go: ".", raft: undefined });
    const below = { "sub/kv/a_test.go": test("TestGet") };
    await expect(read({ raft: "r.ts" }, {}, below)).rejects.toThrow(/--go .*kv\n.*--raft \.\.\/r/);
  });
});

it("tests the skeleton of `init`, and the built-in Raft only by name", async () => {
  const cwd = newDirectory();
  await execute(["init"], { cwd });
  await execute(["init", "--kv"], { cwd });
  const config = readFileSync(join(cwd, "raft-stress.config.json"), "utf8");
  expect(JSON.parse(config)).toEqual({ raft: "my-raft.ts" });
  const args = ["TestInitialElection2A", "-n", "1"];
  expect((await start(args, { cwd })).exitCode).toBe(1);

  const builtIn = await execute([...args, "--raft", "built-in", "-a", "-o", "logs"], { cwd });
  expect(builtIn.exitCode).toBe(0);
  const log = join("logs", logsIn(join(cwd, "logs"))[0]!);
  expect((await execute(["replay", log, "-o", "again"], { cwd })).exitCode).toBe(0);
  for (const directory of ["logs", "again"].map((name) => join(cwd, name)))
    expect(readFileSync(join(directory, logsIn(directory)[0]!), "utf8")).toMatch(
      /^replay: .* --raft built-in$/m,
    );
});
