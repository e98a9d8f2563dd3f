import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { followAnchors, lineNamer } from "../../../src/subjects/go/anchors.ts";
import { newDirectory } from "../../support/command.ts";
import { slashed } from "../../support/portable.ts";

it.each([
  ["count() read() unlock() write() unlock()", "has moved to line 4"],
  ["count() unlock() read() unlock() write()", "has been changed or removed"],
])("a slow line is not taken for an equal one in: %s", (edited, expected) => {
  const file = join(newDirectory(), "a.go");
  const write = (body: string) =>
    writeFileSync(file, `func f() {\n${body.replaceAll(" ", "\n")}\n}`);
  const sources = () => [file];
  write("read() unlock() write() unlock()");
  const { anchor } = lineNamer(sources)({ file: slashed(file), line: 3, phase: "before" });
  write(edited);
  const warnings: string[] = [];
  followAnchors(`a.go:3=0+${anchor}`, sources, (text) => warnings.push(text));
  expect(warnings).toEqual([expect.stringContaining(expected)]);
});
