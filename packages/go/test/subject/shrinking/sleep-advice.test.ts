import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { clauseOf, sleepAdvice } from "../../../src/subject/shrinking/lines/wording.ts";

const sleep = "time.Sleep(time.Millisecond)";

it.each([
  ["go func() {", "after", `put ${sleep} after the end of the whole statement at a.go:1`],
  ["out <- result{", "after", `put ${sleep} after the end of the whole statement at a.go:1`],
  ["defer close(", "before", `put defer ${sleep} after the end of the whole statement at a.go:1`],
  ["for job := range jobs {", "after", `put ${sleep} at the start of the body of a.go:1`],
  ["if <-ready {", "after", `put ${sleep} at the start of each branch of a.go:1`],
  ["select {", "after", `put ${sleep} at the start of each case of a.go:1`],
  ["os.Mkdir(path, 0o700)", "before", `put ${sleep} before a.go:1`],
  ["os.WriteFile(path, text, 0o600)", "before", undefined],
  ["}", "before", undefined],
  ["go wg.Done()", "before", `put ${sleep} at the start of the goroutine from a.go:1`],
  ["time.Sleep(d)", "timer", "add time.Millisecond to the timer of a.go:1"],
  ["t := time.NewTicker(d)", "timer", undefined],
])("places the sleep for `%s`", (source, phase, advice) => {
  const file = join(newDirectory(), "a.go");
  writeFileSync(file, `\t${source}\n`);
  const slow = { found: { file, line: 1 }, phase } as Parameters<typeof sleepAdvice>[0];
  expect(sleepAdvice(slow, 1)).toBe(advice);
});

it("counts a line's operations, because one execution may have several", () => {
  const line = { file: "a.go", line: 1 };
  const slow = { ...line, found: line, phase: "before", delayMs: 5, visit: 4 };
  expect(clauseOf(slow as Parameters<typeof clauseOf>[0])).toBe(
    "the goroutine at a.go:1 is 5 ms late (only at the line's 4th operation)",
  );
});
