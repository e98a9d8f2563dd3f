import { expect, it } from "vitest";
import { shellWords } from "../../../src/subjects/process/shell.ts";

it.each([
  ["go test ./... 2>&1 | head -5", true],
  ["pytest -q | grep passed | wc -l", true],
  ["! go test | grep FAIL", false],
  ["go test | grep -q FAIL && exit 1; true", false],
  ["pytest | tee log", true],
  ["pytest 2>&1 |tail -n 50; echo done", true],
  ["pytest | grep -v DEBUG | tee log || exit 1", true],
  ["pytest || cat log", false],
  ["yes | ./test", false],
  ["./test | tee log | grep -q ok", false],
  ["./test | catalog", false],
])("a failure before a pipe counts in `%s`: %s", (command, counts) => {
  expect(shellWords(command).includes("pipefail")).toBe(counts);
});
