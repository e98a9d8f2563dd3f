import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createTemporaryDirectory, removeOrphans } from "../../system/src/temporary.ts";
import { read, write } from "./support/copies.ts";

const ended = spawnSync(process.execPath, ["--version"]).pid;
const own = JSON.parse(read(createTemporaryDirectory(), ".raft-stress-owner"));

it.each([
  { whose: "a command that has ended", owner: { pid: ended }, days: 0, stays: false },
  { whose: "a suspended command", owner: { pid: process.ppid }, days: 9, stays: true },
  { whose: "this command", owner: {}, days: 0, stays: true },
  { whose: "another container", owner: { pid: ended, namespace: "b" }, days: 2, stays: true },
  { whose: "a silent container", owner: { namespace: "b" }, days: 4, stays: false },
  { whose: "the user", owner: undefined, days: 9, stays: true },
])("a temporary directory of $whose stays: $stays", ({ owner, days, stays }) => {
  const parent = fs.mkdtempSync(join(tmpdir(), "orphans-"));
  const directory = join(parent, "raft-stress-master");
  const file = join(directory, owner ? ".raft-stress-owner" : "notes");
  write(file, JSON.stringify({ ...own, ...owner }));
  write(join(directory, "1.run/file"), "");
  fs.utimesSync(file, 0, Date.now() / 1000 - days * 86_400);
  removeOrphans(parent);
  expect(fs.existsSync(directory)).toBe(stays);
});
