import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { createPaints } from "../../../report/src/outputs/paints.ts";
import { describeLink, findPage, manualPages } from "../../src/terminal/manual.ts";
import { formatMarkdown } from "../../src/terminal/markdown.ts";

const format = (markdown: string, width: number) =>
  formatMarkdown(markdown, { width, paint: createPaints(false), describeLink: () => undefined });

it("wraps text and lists, but not code", () => {
  const page = "# A\n\n<!-- no -->\n\n    a command that stays whole\n\n- **one** `a<b`\n  & two 3";
  expect(format(page, 16)).toBe("A\n═\n\n  a command that stays whole\n\n• one `a<b` &\n  two 3\n");
});

it("keeps the numbers of a list", () => {
  expect(format("1. a\n2. b\n\ntext\n\n3. c", 16)).toBe("1. a\n2. b\n\ntext\n\n3. c\n");
});

it("wraps the cells of a wide table, or else lists its rows", () => {
  const table = "| key | effect |\n| - | - |\n| Enter | reruns all the tests that you selected |";
  expect(format(table, 34)).toContain("\nEnter  reruns all the tests that\n       you selected\n");
  expect(format(table, 28)).toBe(
    "Enter\n    effect: reruns all the\n    tests that you selected\n",
  );
});

it("fits the manual into 80 columns, except for its code", () => {
  for (const file of [...manualPages().values()].filter((each) => each.endsWith(".md"))) {
    const source = readFileSync(file, "utf8");
    const lines = format(source, 80).split("\n");
    const tooWide = lines.filter((line) => line.length > 80 && !source.includes(line.trim()));
    expect(tooWide, file).toEqual([]);
  }
});

it.each([
  ["docs/README.md#part", "help index"],
  ["CHANGELOG.md", "help changelog.md"],
  ["https://example.com/a", "https://example.com/a"],
  ["#part", undefined],
])("says how to follow the link %s", (target, expected) => {
  expect(describeLink(target, findPage("readme")!, ["changelog"])).toBe(expected);
});
