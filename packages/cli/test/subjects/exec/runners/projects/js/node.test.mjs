import assert from "node:assert";
import { describe, test } from "node:test";
import { replicate } from "./faults.cjs";

describe("ledger", () => {
  test("elects", () => {});
  test("replicates", () => replicate());
  test("snapshots", { skip: true }, () => {});
  test("compacts", { todo: true }, () => assert.fail("not written yet"));
});
