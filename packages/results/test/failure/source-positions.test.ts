import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  blamedPosition,
  registerSourceMap,
  shownPath,
  withScriptPositions,
  withSourcePositions,
} from "../../src/failure/source-positions.ts";

const here = (name: string) => join(process.cwd(), name);
const own = join("src", "my raft.ts");
// Maps 1:1 to 12:1 in the first source, and 3:5 to 1:3 in the second.
const map = {
  version: 3,
  sources: [here("src/my raft.ts"), "/elsewhere/dep.ts"],
  names: [],
  mappings: "AAWA;;ICXE",
};
registerSourceMap("raft-stress:/a.ts", JSON.stringify(map));
registerSourceMap("raft-stress:/broken.ts", "no JSON at all");

describe("blamedPosition", () => {
  it.each(["raft-stress:/a.ts:9:1", "/app/packages/cli/dist/engine.cjs:9:1"])(
    "skips %s, which is in no source",
    (position) => {
      const stack = `Error\n    at load (${position})\n    at node_modules/a/index.js:1:2`;
      expect(blamedPosition(stack)).toBe("node_modules/a/index.js:1:2");
    },
  );

  it.each([
    [
      "raft.ts:5:11 (Store.load)",
      "Error: no\n    at Store.load (raft.ts:5:11)\n    at raft.ts:9:1",
    ],
    ["raft.ts:9:1", "Error: no\n    at raft.ts:9:1"],
    [
      "/elsewhere/a b.ts:9:1 (async run)",
      "Error: at node:x\n    at Array.map (<anonymous>)\n    at async run (/elsewhere/a b.ts:9:1)",
    ],
    ["raft.ts:9:1", "Error\n    at Object.now (node:internal/x:1:2)\n    at async raft.ts:9:1"],
    ["raft.ts:9:1", "Error: no\n    at die (node_modules/immer/a.ts:4:9)\n    at raft.ts:9:1"],
    ["node_modules/a/b.js:4:9", "Error: no\n    at node_modules/a/b.js:4:9"],
    [undefined, "Error: at raft.ts:1:1\n    at node:internal/x:1:2"],
    [undefined, ""],
  ])("returns %s", (place, stack) => {
    expect(blamedPosition(stack)).toBe(place);
  });
});

describe("positions in a script that was compiled from memory", () => {
  it("are replaced by those in its sources, anywhere in a text", () => {
    expect(
      withScriptPositions(
        "x (raft-stress:/a.ts:1:1), raft-stress:/a.ts:3:5 | at raft-stress:/a.ts:1:1",
      ),
    ).toBe(`x (${own}:12:1), /elsewhere/dep.ts:1:3 | at ${own}:12:1`);
  });

  it("are not changed if they are incomplete or not in the map", () => {
    for (const text of [
      "raft-stress:/a.ts",
      "raft-stress:/a.ts:",
      "raft-stress:/a.ts:x:1",
      "raft-stress:/a.ts:1",
      "raft-stress:/b.ts:1:1",
    ])
      expect(withScriptPositions(text)).toBe(text);
  });

  it("are the only changes of a text; maps are parsed only if needed", () => {
    fc.assert(
      fc.property(fc.string(), (text) => {
        fc.pre(!text.includes("raft-stress:/"));
        expect(withScriptPositions(text)).toBe(text);
      }),
    );
  });

  it("are the only positions that remain in a stack", () => {
    const stack = [
      "Error: at node:internal/x",
      "    at fail (raft-stress:/a.ts:1:1)",
      "    at new Raft (raft-stress:/a.ts:3:5)",
      "    at Array.map (<anonymous>)",
      "    at async raft-stress:/a.ts:1:1",
      "    at EventEmitter.emit (node:events:519:28)",
      "    at makeRaft (file:///x/packages/typescript/dist/loading/load.js:1:1)",
      "    at file:///x/a.js:1:1",
      "    at /x/a.js:1:1",
      "    at Object.run (/x/a b/c.js:1:1)",
      "    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)",
    ];
    expect(withSourcePositions(stack.join("\n")).split("\n")).toEqual([
      "Error: at node:internal/x",
      `    at fail (${own}:12:1)`,
      "    at new Raft (/elsewhere/dep.ts:1:3)",
      "    at Array.map (<anonymous>)",
      `    at async ${own}:12:1`,
      "    at EventEmitter.emit (node:events:519:28)",
    ]);
  });
});

describe("shownPath", () => {
  it("returns a relative path below the current directory, and an absolute one elsewhere", () => {
    expect(shownPath(here("a/b.ts"))).toBe(join("a", "b.ts"));
    expect(shownPath(here("..a/b.ts"))).toBe(join("..a", "b.ts"));
    expect(shownPath("/elsewhere/b.ts")).toBe("/elsewhere/b.ts");
    expect(shownPath(join(process.cwd(), "..", "b.ts"))).toBe(join(process.cwd(), "..", "b.ts"));
  });

  it("returns a relative path for a Go file in another package of the module", () => {
    const root = mkdtempSync(join(tmpdir(), "module-"));
    writeFileSync(join(root, "go.mod"), "");
    const current = vi.spyOn(process, "cwd").mockReturnValue(join(root, "a"));
    onTestFinished(() => {
      current.mockRestore();
      rmSync(root, { recursive: true });
    });
    expect(shownPath(join(root, "b", "b.go"))).toBe(join("..", "b", "b.go"));
    expect(shownPath(join(tmpdir(), "b.go"))).toBe(join(tmpdir(), "b.go"));
  });
});
