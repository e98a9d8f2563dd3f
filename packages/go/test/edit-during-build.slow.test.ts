import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { compileTests } from "../src/compile.ts";

const testFile = `package p

import (
	"p/text"
	"testing"
)

func TestText(t *testing.T) { t.Log(text.Text) }
`;

it.runIf(has("go"))("does not reuse a binary with an edit that was undone", async () => {
  const directory = mkdtempSync(join(tmpdir(), "module-"));
  mkdirSync(join(directory, "text"));
  writeFileSync(join(directory, "go.mod"), "module p\n\ngo 1.20\n");
  writeFileSync(join(directory, "p_test.go"), testFile);
  const save = (text: string) =>
    writeFileSync(join(directory, "text", "text.go"), `package text\n\nconst Text = "${text}"\n`);
  const hasEdit = async (onCompile?: () => void) => {
    const { file } = await compileTests({ kinds: [], directory, tags: undefined, onCompile });
    return readFileSync(file).includes("saved during the build");
  };
  save("original");
  expect(await hasEdit(() => save("saved during the build"))).toBe(true);
  save("original");
  expect(await hasEdit()).toBe(false);
});
