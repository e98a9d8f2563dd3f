import { CommanderError } from "commander";
import { describe, expect, it } from "vitest";
import { exitCodes, UserError } from "../../../system/src/exit-codes.ts";
import { describeError } from "../../src/terminal/error-text.ts";

describe("the message for an error that ended the command", () => {
  it("is one sentence if the user can correct the error", () => {
    expect(describeError(new UserError("no such test", exitCodes.noTest))).toEqual({
      text: "raft-stress: no such test",
      exitCode: 4,
    });
    expect(
      describeError(
        new CommanderError(1, "x", "error: unknown option '--iterr'\n(Did you mean --iter?)"),
      ),
    ).toEqual({
      text:
        "raft-stress: unknown option '--iterr'; nearest: --iter; raft-stress --help " +
        "lists the options",
      exitCode: 2,
    });
    expect(describeError(new CommanderError(0, "commander.help", "(outputHelp)"))).toEqual({
      text: "",
      exitCode: 0,
    });
  });

  it.each([
    ["a quoted value", `'${"kill:L ".repeat(20_000)}'`],
    ["a word", "f".repeat(100_000)],
    ["a list", "Test ".repeat(20_000)],
  ])("does not repeat %s that is huge", (_, input) => {
    const { text } = describeError(new UserError(`--option: got ${input}; give a shorter one`));
    expect(text).toMatch(/^raft-stress: --option: got .*characters\).*; give a shorter one$/);
    expect(text.length).toBeLessThan(1000);
  });

  it("is one sentence if the machine lacks something", () => {
    expect(describeError(new Error("spawn node EMFILE"))).toEqual({
      text: "raft-stress: too many open files: raise `ulimit -n` or lower -p",
      exitCode: 74,
    });
  });

  it("does not show the password of a misplaced URL", () => {
    const error = new CommanderError(1, "x", "error: unknown option '--rds=redis://:a@b@host'");
    expect(describeError(error).text).toContain("'--rds=redis://host'");
  });

  it("contains the stack of a bug", () => {
    const { text, exitCode } = describeError(new TypeError("x is not a function"));
    expect(exitCode).toBe(70);
    expect(text).toMatch(/^TypeError: x is not a function\n +at .*error-text\.test\.ts/);
    expect(text).toMatch(
      /\nraft-stress: this is a bug in raft-stress, .* report it with the lines above$/,
    );
    expect(describeError("a string that was thrown").text).toMatch(/^a string that was thrown\n/);
  });
});
