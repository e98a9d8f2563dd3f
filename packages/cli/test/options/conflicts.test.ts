import { expect, it } from "vitest";
import {
  commandLineSource,
  completeOptions,
  type RawOptions,
} from "../../../options/src/complete.ts";
import { newDirectory } from "../../../system/test/support/project.ts";
import { frontendFor } from "../../src/reporter/frontend.ts";

const optionsOf = (values: RawOptions) => completeOptions([commandLineSource(values)]).options;

it.each([
  [{}, "needs --raft"],
  [{ exec: "make" }, "--exec"],
  [{ go: ".", dryRun: true }, "--dry-run"],
  [{ go: ".", resume: "out" }, "--resume"],
  [{ go: ".", loop: true }, "--loop"],
])("refuses --watch with %o", (values, text) => {
  expect(() => optionsOf({ watch: true, ...values })).toThrow(text);
});

it.each([{ for: "1m" }, { bail: true }, { failFast: true }])("watches a loop with %o", (end) => {
  expect(optionsOf({ watch: true, go: ".", loop: true, ...end }).watch).toBe(true);
});

it("refuses options that would overwrite each other's file", async () => {
  const output = newDirectory();
  const json = `${output}/runs.json`;
  for (const other of [{ junit: json }, { history: `${output}/./runs.json` }, { output }]) {
    expect(() => frontendFor(optionsOf({ json, ...other }))).toThrow("give each its own file");
  }
});
