import { join } from "node:path";
import { expect } from "vitest";
import { logsIn, newDirectory, start } from "./command.ts";

/** Runs a test of `raft.mjs` in a directory, and returns functions that ask its log. */
export async function runToAsk(cwd: string, test = "TestInitialElection2A") {
  const out = newDirectory();
  const args = ["--raft", "raft.mjs", test, "-n1", "--seed=1", "-a", "-o", out, "--no-report"];
  const { stdout, stderr, exitCode } = await start(args, { cwd });
  expect(exitCode, stdout + stderr).toBe(0);
  const log = join(out, logsIn(out)[0]!);
  const lines = async (...question: string[]) => {
    const { stdout, stderr, exitCode } = await start(["logs", log, ...question], { cwd });
    expect(exitCode, stderr).toBe(0);
    return stdout.trimEnd().split("\n");
  };
  const json = async (...question: string[]) =>
    (await lines(...question, "--json", "-")).map((line) => JSON.parse(line));
  return { log, lines, json };
}
