// Tests that logs are read as people save them.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { parseJson } from "../../../system/src/text-file.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { bundleRaft } from "../../../typescript/src/loading/bundle.ts";
import { execute } from "../support/in-process.ts";
import { election } from "../support/small-rafts.ts";

const cwd = newDirectory();
let log: string;
let trace: string;

beforeAll(async () => {
  await execute(["TestInitialElection2A", "-n", "1", "-a", "-o", "logs"], { cwd });
  log = readFileSync(join(cwd, "logs", "TestInitialElection2A_0.log"), "utf8");
  trace = (await execute(["logs", "logs/TestInitialElection2A_0.log"], { cwd })).stdout;
  expect(trace.split("\n").length).toBeGreaterThan(10);
});

const windows = (text: string) => text.replaceAll("\n", "\r\n");
/** Quotes text as a mail program does. Spaces at the end of a line are lost. */
const quoted = (text: string) => text.replaceAll(/^/gm, "> ").replaceAll(/ +$/gm, "");

it.each<[string, (text: string) => Buffer]>([
  ["in UTF-16", (text) => Buffer.from(`\uFEFF${windows(text)}`, "utf16le")],
  ["with a byte order mark", (text) => Buffer.from(`\uFEFF\n\n${text}`)],
  ["in a job's log", (text) => Buffer.from(text.replaceAll(/^/gm, "2026-01-02T03:04:05.67Z "))],
  [
    "in an issue",
    (text) => Buffer.from(quoted(`It fails:\n\n\`\`\`text\n${text}\`\`\`\n000001 INFO #1 x\n`)),
  ],
])("reads a log %s", async (_, save) => {
  writeFileSync(join(cwd, "saved.log"), save(log));
  expect((await execute(["logs", "saved.log"], { cwd })).stdout).toBe(trace);
});

it("replays a log of another machine, also with spaces at the end of its lines", async () => {
  const raft = { "src/raft.mjs": election.faulty };
  const [theirs, ours] = [project(raft), project(raft)];
  const args = ["TestInitialElection2A", "-n", "1", "-o", "logs", "--raft", "src/raft.mjs"];
  await execute(args, { cwd: theirs });
  const file = join(ours, "saved.log");
  const text = readFileSync(join(theirs, "logs", "TestInitialElection2A_0.log"), "utf8");
  const moved = text.replace(/^directory: .*$/m, "directory: D:\\a\\repo");
  writeFileSync(file, moved.replaceAll("\n", "  \n"));
  for (const folder of [ours, join(ours, "src")])
    expect((await execute(["replay", file], { cwd: folder })).stdout).toContain(
      "The same run as in",
    );
});

it.each(["logs", "replay"])("%s names UTF-16 without a byte order mark", async (command) => {
  writeFileSync(join(cwd, "wide.log"), log, "utf16le");
  const { stderr } = await execute([command, "wide.log"], { cwd });
  expect(stderr).toContain("in UTF-16 without a byte order mark: save it in UTF-8");
});

it("names the encoding of a Raft in UTF-16", async () => {
  const directory = newDirectory();
  writeFileSync(join(directory, "raft.ts"), "\uFEFFexport default 1;\r\n", "utf16le");
  const { stderr, exitCode } = await execute(["--raft", "raft.ts"], { cwd: directory });
  expect(stderr).toBe("raft-stress: --raft: 'raft.ts' is in UTF-16: save it in UTF-8");
  expect(exitCode).toBe(3);
});

it("names the encoding of a module that a Raft imports", async () => {
  const directory = project({ "raft.ts": 'import "./log.ts";' });
  writeFileSync(join(directory, "log.ts"), "\uFEFFexport default 1;\r\n", "utf16le");
  await expect(bundleRaft(join(directory, "raft.ts"), "raft.ts")).rejects.toThrow(
    "'log.ts' is in UTF-16",
  );
});

it.each([
  ['{\n  "iter": 5\n  "seed": 1\n}', "line 3, column 3: expected ','"],
  ['/* a\n b */ {\n  "iter": five }', "line 3, column 11: expected a value"],
  ['> {\n>   "go": "C:\\labs"\n> }', "line 2, column 11: the string has an unknown escape"],
  ['{ "a": [1,],\n', "line 2, column 1: expected"],
])("an error in the JSON %j has its line and column", (text, message) => {
  expect(() => parseJson(text)).toThrow(message);
});

it("names the line and column of an error in a configuration file", async () => {
  writeFileSync(join(cwd, "broken.json"), "{\n  iter: 5\n}");
  const { stderr } = await execute(["2A", "--config", "broken.json"], { cwd });
  expect(stderr).toContain("'broken.json' cannot be read: line 2, column 3: expected a value or");
});
