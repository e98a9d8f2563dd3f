import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newDirectory } from "../../../system/test/support/project.ts";
import { runLines, start } from "../support/command.ts";

it("--json has each run once after a killed command is resumed", async () => {
  const cwd = newDirectory();
  const [record, lines] = [join(cwd, "night", "runs.json"), join(cwd, "runs.jsonl")];
  const run = (count: string) =>
    start(["TestBasicAgree2B", "-n", count, "--resume", "night", "--json", lines], { cwd });
  await run("2");
  const saved = readFileSync(record);
  await run("5");
  // As after a kill: runs.json is behind, and the last line is incomplete.
  writeFileSync(record, saved);
  writeFileSync(lines, readFileSync(lines, "utf8").replace(/.{20}\n.*\n$/, ""));
  await run("5");
  expect(runLines(readFileSync(lines, "utf8")).map(({ iteration }) => iteration)).toEqual([
    0, 1, 2, 3, 4,
  ]);
});
