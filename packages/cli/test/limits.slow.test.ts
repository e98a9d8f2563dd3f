// Tests that input which is too large, too deep or too slow is refused in a sentence.
import { expect, it } from "vitest";
import { project } from "../../system/test/support/project.ts";
import { start } from "./support/command.ts";
import { execute } from "./support/in-process.ts";

it.each([
  [String.raw`^(\w+)+x$`, "takes more than 2 s to match", 2],
  [`${"*".repeat(16)}x`, "no test matches", 4],
])("the pattern %s ends", async (pattern, sentence, status) => {
  const { stderr, exitCode } = await start([pattern, "--dry-run"]);
  expect(stderr).toContain(sentence);
  expect(exitCode).toBe(status);
});

it.each([
  ["nested lists", `{"iter": ${"[".repeat(1e5)}${"]".repeat(1e5)}}`, "a list within a list"],
  ["an object", '{"exec": {"toString": 1}}', "exec must be a command line, got an object"],
  ["a NUL", String.raw`{"exec": "a\u0000b"}`, "got text with a NUL character"],
  ["quotes without an end", `"${'\\"'.repeat(4e5)}`, "cannot be read"],
  ["comments without an end", `{} ${"/* ".repeat(3e5)}`, "cannot be read"],
  ["2 MB", " ".repeat(2e6), "is larger than 1 MB"],
])("a configuration with %s is refused", async (_, text, sentence) => {
  const cwd = project({ "raft-stress.config.json": text });
  const { stderr, exitCode } = await execute(["--dry-run"], { cwd });
  expect(stderr).toContain(sentence);
  expect(exitCode).toBe(2);
});

const header = "raft-stress log, format 1\ntest: TestBasicAgree2B\nseed: 1\n";

it("a log after a long line of backticks is found", async () => {
  const cwd = project({ log: `${"`".repeat(9e5)}\n\n${header}` });
  expect((await execute(["replay", "log"], { cwd })).stdout).toMatch(/\n1 passed, 0 failed$/);
});

it.each([String.raw`{"exec": "a\u0000b"}`, '{"exec": [1]}', "null"])(
  "a log with the command %s is refused",
  async (external) => {
    const cwd = project({ log: `${header}external: ${external}\n` });
    const { stderr, exitCode } = await execute(["replay", "log"], { cwd });
    expect(stderr).toContain("the 'external:' line in 'log' was edited");
    expect(exitCode).toBe(2);
  },
);
