import { expect, it } from "vitest";
import { anyCause } from "../src/any-cause.ts";
import { wrongValueIn } from "../src/wrong-value.ts";

it.each([
  ["KGoQ2pLKx9", "KGoQ2KGoQ2pLKx9", "twice"],
  ["x 0 1 yx 0 2 y", "x 0 1 yx 0 2 yx 0 2 y", "twice"],
  ["(two)", "(two)(one)", "other"],
  ["KGoQ2pLKx9", "pLKx9", "missing"],
  ["KGoQ2pLKx9", "", "missing"],
  ["KGoQ2pLKx9", "pLKx9KGoQ2", "order"],
  ["KGoQ2pLKx9", "KGoQ2pLKx9abcde", "other"],
])("compares %s with %s", (expected, received, difference) => {
  const lines = ["Get(0): expected:", expected, "received:", received].filter((line) => line);
  const message = `${lines.join("\n        ")}\nFAIL\n`;
  expect(wrongValueIn(message)).toEqual({ difference, expected, received });
});

it("reads a message in which the expected value is empty", () => {
  const lines = ["kv_test.go:9: get wrong value, key 0, wanted:", "", ", got", "x 0 0 y"];
  const output = `--- FAIL: TestBasic3A (1.00s)\n    ${lines.join("\n        ")}\nFAIL\n`;
  expect(anyCause(output)?.cause).toBe("kv_test.go:9: Get returned a wrong value");
});

it("takes the part that a tester names", () => {
  expect(wrongValueIn("3 missing element x 3 1 y in Append result x 3 0 y")).toEqual({
    difference: "missing",
    part: "x 3 1 y",
    received: "x 3 0 y",
  });
});
