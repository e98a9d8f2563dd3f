// Compares the codec for the labs' package labgob with encoding/gob. Runs natively.

import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { addedFiles } from "../src/build/added-files.ts";
import { helperFiles, writeOverlay } from "../src/build/overlay.ts";

const hasGo = has("go");
const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));

it.skipIf(!hasGo)("the labs' codec agrees with gob on random values", { timeout: 240_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), "go-codec-"));
  try {
    for (const [name, source] of helperFiles("codec"))
      writeFileSync(join(folder, `${name}.go`), source.replace("package PACKAGE", "package codec"));
    const goRoot = spawnSync("go", ["env", "GOROOT"], { encoding: "utf8" }).stdout.trim();
    const added = [...addedFiles("library", goRoot)].filter(([path]) => path.includes("/gob/"));
    const args = [
      "test",
      "-vet=off",
      "-overlay",
      writeOverlay(new Map(added), join(folder, "_")),
      ".",
    ];
    writeFileSync(join(folder, "go.mod"), "module codec\n\ngo 1.20\n");
    copyFileSync(fileOf("fixtures/codec/codec_test.go"), join(folder, "codec_test.go"));
    const { stdout, status } = spawnSync("go", args, { cwd: folder, encoding: "utf8" });
    expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringMatching(/^ok/) });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
