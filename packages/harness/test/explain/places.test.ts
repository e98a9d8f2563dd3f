import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { assignment } from "../../src/explain/places.ts";

const source = `if (isNewer) {
  this.commitIndex = base;
  this.lastApplied = base;
  this.env.apply(snapshot);
}
this.persist();
await sleep(20);
`;

it.each([
  ["S0's commitIndex decreased", 4, 2],
  ["S0's lastApplied decreased", 4, 3],
  ["S0's currentTerm decreased", 4, 4],
  ["S0's commitIndex decreased after a block that may not have run", 6, 6],
])("%s: seen at line %i, changed at line %i", (text, seen, changed) => {
  const file = join(mkdtempSync(join(tmpdir(), "places-")), "raft.ts");
  writeFileSync(file, source);
  expect(assignment(`${file}:${seen}`, text)).toBe(`${file}:${changed}`);
});

it("a line at which the server begins to wait is not that of a change", () => {
  const file = join(mkdtempSync(join(tmpdir(), "places-")), "raft.ts");
  writeFileSync(file, source);
  expect(assignment(`${file}:6`, "S0 leads term 1")).toBe(`${file}:6`);
  expect(assignment(`${file}:7`, "S0 leads term 1")).toBeUndefined();
});
