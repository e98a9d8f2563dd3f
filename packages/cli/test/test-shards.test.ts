import { expect, it } from "vitest";
import { splitFiles } from "../../../scripts/test-shards.mjs";

it.each(["abcde", "edcba"])("gives each of the test files %s to one balanced shard", (names) => {
  expect(splitFiles([...names], 2, { a: 10, b: 30, c: 20, deleted: 99 })).toEqual([
    { names: ["b", "d"], seconds: 32 },
    { names: ["c", "a", "e"], seconds: 32 },
  ]);
});
