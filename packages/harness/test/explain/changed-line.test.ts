import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { lineOf } from "../../src/explain/changed-line.ts";

const source = `install() {
  if (isNewer) {
    this.commitIndex = base;
    this.lastApplied = base;
    this.env.apply(snapshot);
  }
  this.persist();
  await sleep(20);
}
lead() {
  this.role = "leader";
  for (const peer of peers) {
    send(peer);
  }
}
send = (peer) => peers[peer].request();
`;

it.each([
  ["S0's commitIndex decreased", [5], 3],
  ["S0's lastApplied decreased", [5], 4],
  ["S0's currentTerm decreased", [5], undefined],
  ["S0's commitIndex decreased after a block that may not have run", [7], undefined],
  ["S0 leads term 1", [16, 13], 11],
  ["S0 leads term 1", [16], undefined],
  ["S0 stored entry 7", [7], 7],
  ["S0 stored entry 7 before it began to wait", [8], undefined],
  ["S0 threw after it had saved", [7], undefined],
])("%s: seen at lines %j, changed at line %s", (text, seen, changed) => {
  const file = join(mkdtempSync(join(tmpdir(), "places-")), "raft.ts");
  writeFileSync(file, source);
  const places = seen.map((line) => `${file}:${line}`);
  expect(lineOf(text, places)).toBe(changed && `${file}:${changed}`);
});
