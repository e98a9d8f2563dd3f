import { expect, it } from "vitest";
import { NoTestError } from "../../../runner/src/jobs/select.ts";
import { selectionNotices, withSuggestion } from "../../src/commands/mistaken-words.ts";
import { start } from "../support/command.ts";

it.each([
  ["lsit", "did you mean 'raft-stress list'?"],
  ["log", "did you mean 'raft-stress logs'?"],
  ["run", "tests run without a command, so leave it out"],
  ["watch", "did you mean --watch?"],
  ["verison", "did you mean --version?"],
  ["banana", "'raft-stress list' with the same options prints all tests"],
])("has advice if %s matches no test", (word, advice) => {
  const { message } = withSuggestion(new NoTestError(word, []), { args: [word], patterns: [word] });
  expect(message).toBe(`no test matches '${word}'; ${advice}`);
});

it.each([
  { args: ["-x", "2A"], patterns: ["2A"] },
  { args: ["-n", "1", "1"], patterns: ["1"] },
  { args: ["--exec", "make", "test"], patterns: ["test"] },
])("says nothing about the deliberate selection $args", (line) => {
  expect(selectionNotices(line, [{ name: "test" }])).toEqual([]);
});

it.each([
  ["repaly a.log", 4, "no test matches 'repaly'; did you mean 'raft-stress replay'?"],
  ["version", 0, "'version' selected tests by name; did you mean --version?"],
  ["--bail 1", 0, "'1' selected tests by name; --bail takes no value"],
])("keeps the exit status of raft-stress %s", async (line, exitCode, text) => {
  const result = await start([...line.split(" "), "--dry-run"]);
  expect(result).toMatchObject({ exitCode, stderr: `raft-stress: ${text}` });
});
