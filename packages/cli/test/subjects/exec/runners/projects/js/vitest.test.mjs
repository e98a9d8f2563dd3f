import { describe, test } from "vitest";
import { replicate } from "./faults.cjs";

describe("ledger", () => {
  test("elects", () => {});
  test("replicates", () => replicate());
  test.skip("snapshots", () => {});
  test.todo("compacts");
});
