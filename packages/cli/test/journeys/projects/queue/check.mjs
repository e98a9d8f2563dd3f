import assert from "node:assert";
import { test } from "node:test";
import { newestFirst } from "./queue.mjs";

test("lists the newest job first", () => {
  assert.deepEqual(newestFirst([{ name: "a" }, { name: "b" }]), ["b", "a"]);
});
