import { mkdirSync, readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, it, vi } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { waitLimitMs } from "../../../../scripts/time-limits.mjs";
import { watchedFiles } from "../../../go/src/subject/watched-files.ts";
import { goPlugins } from "../../../options/src/go-plugins.ts";
import { defaultOptions } from "../../../options/src/scopes.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { printed, start } from "../support/command.ts";

it("--watch survives a renamed test, and its reports say what is wrong", async () => {
  const cwd = newDirectory();
  const file = join(cwd, "own.ts");
  const declare = async (name: string) => {
    const text = `import { test } from "raft-stress/test"; test("${name}", async () => {});`;
    writeFileSync(join(cwd, ".new"), text);
    // Windows refuses to rename over a file at the moment when the command polls it.
    await vi.waitFor(() => renameSync(join(cwd, ".new"), file), { timeout: waitLimitMs });
  };
  const junit = () => readFileSync(join(cwd, "junit.xml"), "utf8");
  await declare("first");
  const args = ["--tests", "own.ts", "first", "-n", "1", "--watch", "--junit", "junit.xml"];
  const command = start(args, { cwd });
  await printed(command, /watching/);
  for (const [name, report] of [
    ["second", "no test matches"],
    ["first", 'errors="0"'],
  ] as const) {
    await Promise.all([printed(command, /watching/), declare(name)]);
    expect(junit()).toContain(report);
  }
  command.kill("SIGINT");
  expect((await command).exitCode).toBe(130);
});

it.runIf(has("go"))("--watch follows go.work and each replace", async () => {
  const root = realpathSync(newDirectory());
  const module = (name: string, rest = "") => `module example.org/${name}\n\ngo 1.23\n${rest}`;
  const files = {
    "go.work": "go 1.23\n\nuse (\n\t./app\n\t./used\n)\n",
    "app/go.mod": module("app", "replace example.org/replaced => ../replaced\n"),
    "app/app_test.go": "package app",
    "used/go.mod": module("used"),
    "replaced/go.mod": module("replaced"),
    "replaced/raft.go": "package replaced",
    "unrelated/go.mod": module("unrelated"),
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const options = { ...defaultOptions, go: "./app" };
  const { sources, directories } = await watchedFiles(goPlugins, {
    options,
    patterns: [],
    directory: root,
  });
  expect(directories.map((each) => relative(root, each))).toEqual(["app", "used", "replaced"]);
  const expected = ["app/app_test.go", "replaced/raft.go", "go.work"];
  expect(sources).toEqual(expected.map((name) => join(root, name)));
});
