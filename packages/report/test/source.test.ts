import { expect, it } from "vitest";
import { notesByLine } from "../src/page/line-notes.ts";
import { placeLabel } from "../src/page/places.ts";

it.each([
  ["src/node.go:1", "node.go:1"],
  ["a/wal/log.go:1", "a/wal/log.go:1"],
  ["src\\raft\\log.go:1", "raft/log.go:1"],
  ["log.go:7", "b/wal/log.go:7"],
  ["log.go:8", "log.go:8"],
  ["main.go:1", "main.go:1"],
  ["cmd/kv/main.go:1", "kv/main.go:1"],
])("labels %s as %s", (place, label) => {
  const logs = ["a/wal/log.go", "b/wal/log.go", "src\\raft\\log.go"];
  const files = [...logs, "src/node.go", "subnode.go", "main.go", "cmd/kv/main.go"];
  const sources = Object.fromEntries(files.map((file) => [file, ""]));
  const run = { servers: 0, packed: "", sources, stacks: [["b/wal/log.go:7"]] };
  expect(placeLabel(run, place)).toBe(label);
});

it("shows a wait at its line and at its caller, but not in a call that has returned", () => {
  const ran = (file: string, line: number, depth: number) => ({
    file,
    line,
    depth,
    event: 1,
    notes: [],
  });
  const gap = (remark: string) => ({ remark, depth: 0, isGap: true });
  const rows = [ran("a", 1, 0), ran("b", 5, 1), gap("inner"), ran("a", 2, 0), gap("outer")];
  const waitsIn = (file: string) =>
    [...notesByLine(rows, file, [])].map(([line, { waits }]) => `${line} ${[...waits]}`);
  expect(waitsIn("a")).toEqual(["1 inner", "2 outer"]);
  expect(waitsIn("b")).toEqual(["5 inner"]);
});
