import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { holdsOtherData } from "../../../report/src/outputs/earlier-reports.ts";
import { project } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";

it.each([
  ["", false],
  ["\n", false],
  ['{"v":1,"type":"start"', false],
  ['{"event":7,"atMs":0}', false],
  ['<?xml version="1.0"?>\n<testsuite name="other">', false],
  ["## raft-stress: 3 runs passed", false],
  ["mode: set\na.go:1.1,2.2 1 1", false],
  ['{"v":3,"subject":"built-in"}', true],
  ['{"v":1,"at":"2026"}', true],
  ['{"raft":"raft.ts"}', true],
  ['<?xml version="1.0"?>\n<project>', true],
  ["# Notes\nmode: set\n", true],
])("a file with %j is kept: %s", (text, isKept) => {
  expect(holdsOtherData(join(project({ file: text }), "file"))).toBe(isKept);
});

const source = "export const helper = 1;";

it.each([
  "2A --json helper.ts",
  "2A --junit helper.ts",
  "2A --summary helper.ts",
  "2A --history helper.ts",
  "2A -o helper.ts",
  "--go . --coverprofile helper.ts",
  "merge shard --json helper.ts",
  "replay --json helper.ts",
  "2A --iter 0 --junit helper.ts",
])("%s keeps that file", async (line) => {
  const cwd = project({ "helper.ts": source });
  expect((await execute(line.split(" "), { cwd })).exitCode).toBe(2);
  expect(readFileSync(join(cwd, "helper.ts"), "utf8")).toBe(source);
});
