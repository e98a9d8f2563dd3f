import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { subjects } from "../../../options/src/subjects.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";
import { coinSubject, coinType } from "./coin.ts";

// The only line that a subject needs outside its directory.
beforeAll(() => void subjects.unshift([coinType, async () => coinSubject]));
afterAll(() => void subjects.shift());

it("a new subject gets counts, reports, logs and replays", async () => {
  const cwd = newDirectory();
  const reports = ["--json", "runs.jsonl", "--junit", "junit.xml", "-o", "logs"];
  const { exitCode } = await execute(["--exec", "coin", "--seed", "1", ...reports], { cwd });
  const lines = readFileSync(join(cwd, "runs.jsonl"), "utf8").trim().split("\n");
  const runs = lines.map((line) => JSON.parse(line)).filter(({ type }) => type === "run");
  const failed = runs.filter(({ outcome }) => outcome === "fail");
  expect([exitCode, runs.length]).toEqual([1, 10]);
  expect(failed).toEqual(runs.filter(({ seed }) => /[13579bdf]$/.test(seed)));
  expect(readFileSync(join(cwd, "junit.xml"), "utf8")).toMatch(/<failure [^>]*tails/);
  expect((await execute(["replay", failed[0].log], { cwd })).exitCode).toBe(1);
});

it("passes with its evidence", async () => {
  expect((await execute(["--exec", "coin", "--seed", "2", "-n", "1"])).exitCode).toBe(0);
});
