import { readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { go } from "../../../engine/src/build/go-tool.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { testedCommit } from "../../src/results/history/file.ts";

/** Returns a repository whose index Git would like to refresh, because a file has a new time. */
async function repository() {
  const cwd = newDirectory();
  writeFileSync(join(cwd, "go.mod"), "module example.org/m\n\ngo 1.20\n");
  writeFileSync(join(cwd, "main.go"), "package main\n\nfunc main() {}\n");
  const author = ["-c", "user.name=Test", "-c", "user.email=test@example.org"];
  for (const args of [["init"], ["add", "."], [...author, "commit", "-m", "First"]])
    await execa("git", args, { cwd });
  utimesSync(join(cwd, "main.go"), 1, 1);
  return { cwd, index: () => readFileSync(join(cwd, ".git/index")) };
}

it.runIf(has("git"))("finds the tested commit without rewriting the index", async () => {
  const { cwd, index } = await repository();
  const before = index();
  const commit = () => testedCommit(cwd, () => {});
  expect(await commit()).toMatch(/^[0-9a-f]{40}$/);
  writeFileSync(join(cwd, "go.mod"), "edited");
  expect(await commit()).toMatch(/^[0-9a-f]{40}-dirty$/);
  expect(index()).toEqual(before);
});

it.runIf(has("git", "go"))("keeps Go's VCS stamp from rewriting the index", async () => {
  const { cwd, index } = await repository();
  const before = index();
  const { all, exitCode } = await go(cwd, ["list", "-buildvcs=true", "."]);
  expect(exitCode, all).toBe(0);
  expect(index()).toEqual(before);
});
