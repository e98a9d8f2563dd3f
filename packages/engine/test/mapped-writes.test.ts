// Node cannot map a file, so these tests stand in for a mapped write: they change a file, and then
// take its new attributes for those that it had before the run.
import fs from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { findChanges, stampOf } from "../src/files/changes.ts";
import { fileEntry } from "../src/files/entries.ts";
import { hiddenWritesIn } from "../src/files/mapped-writes.ts";
import { moduleWith, write } from "./support/copies.ts";

it.each([
  ["original", false],
  ["0riginal", true],
])("compares a file that may hide a write: %s", (content, isChanged) => {
  const root = moduleWith("original");
  const [original, copy] = [join(root, "original"), join(root, "copy")];
  write(copy, content);
  const created = { entry: fileEntry(original, fs.statSync(original)), stamp: stampOf(copy) };
  expect(findChanges(copy, created, undefined, () => true) !== undefined).toBe(isChanged);
  expect(findChanges(copy, created, undefined, () => false)).toBeUndefined();
});

it.runIf(has("linux"))("suspects each file on tmpfs that a run has used", () => {
  const directory = fs.mkdtempSync("/dev/shm/mapped-");
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const file = join(directory, "file");
  write(file, "text");
  fs.utimesSync(file, 1, 1);
  const mayHideWrite = hiddenWritesIn(directory);
  fs.readFileSync(file);
  expect(mayHideWrite(fs.statSync(file))).toBe(true);
  expect(fs.readdirSync(directory)).toEqual(["file"]);
});
