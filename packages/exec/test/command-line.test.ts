import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { shQuote } from "../../system/src/shell.ts";
import { fillIn, splitWords } from "../src/command-line.ts";

describe("the words of --exec", () => {
  it.each([
    ["./a.sh", ["./a.sh"]],
    ["a  b\tc", ["a", "b", "c"]],
    ["a 'b c' \"d e\"f", ["a", "b c", "d ef"]],
    ["go test -run '^{test}$'", ["go", "test", "-run", "^{test}$"]],
    [String.raw`"c\"d" 'e\f'`, ['c"d', "e\\f"]],
    // On Windows, a backslash separates directories.
    ["a\\ b", process.platform === "win32" ? ["a\\", "b"] : ["a b"]],
    ["a '' b", ["a", "", "b"]],
    ["sh -c 'echo $HOME | cat'", ["sh", "-c", "echo $HOME | cat"]],
    ["grep a$", ["grep", "a$"]],
  ])("%s", (text, words) => {
    expect(splitWords(text)).toEqual(words);
  });

  it("are those of a shell", () => {
    fc.assert(
      fc.property(fc.array(fc.string(), { minLength: 1 }), (words) => {
        expect(splitWords(words.map(shQuote).join(" "))).toEqual(words);
      }),
    );
  });

  it.each([
    "a | b",
    "a && b",
    "a > b",
    "a; b",
    "echo $HOME",
    "echo $(date)",
    "echo `date`",
    'echo "$(date)"',
    "(a)",
  ])("%s is refused, because it needs a shell", (text) => {
    const advice = process.platform === "win32" ? 'write --exec "cmd /c' : "add --shell";
    expect(() => splitWords(text)).toThrow(
      new RegExp(`--exec runs without a shell, and '.' needs one: ${advice}`),
    );
  });

  it("must not be missing, and quotes must be closed", () => {
    expect(() => splitWords("  ")).toThrow("--exec must be a command line");
    expect(() => splitWords("a 'b")).toThrow("the quote ' is not closed in: a 'b");
  });

  it("have placeholders; for a shell each value is one word", () => {
    const values = {
      test: "a b",
      seed: "1f",
      iter: "3",
      "seed:int": "5",
      worker: "0",
      junit: "r.xml",
    };
    expect(fillIn("{test}-{seed}-{iter}-{other}", values)).toBe("a b-1f-3-{other}");
    expect(fillIn("run {test} | tee {iter}", values, shQuote)).toBe("run 'a b' | tee 3");
  });
});
