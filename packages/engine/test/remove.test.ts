import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { removeTree } from "../../system/src/remove.ts";

it.runIf(has("unix-files"))("removes a tree whose paths are too long to use", () => {
  const newDirectory = () => fs.mkdtempSync(join(tmpdir(), "deep-"));
  let top = newDirectory();
  for (let depth = 0; depth < 30; depth++) {
    const parent = newDirectory();
    fs.renameSync(top, join(parent, "d".repeat(200)));
    top = parent;
  }
  removeTree(top);
  expect(fs.existsSync(top)).toBe(false);
});
