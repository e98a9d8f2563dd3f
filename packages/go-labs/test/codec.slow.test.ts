// Compares the codec for the labs' package labgob with encoding/gob. Runs natively.

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { addedFiles } from "../../engine/src/build/added-files.ts";
import { goSettings, replaceableRoot } from "../../engine/src/build/go-tool.ts";
import { writeOverlay } from "../../engine/src/build/overlay.ts";
import { labHelperFiles } from "../src/runtime.ts";

const hasGo = has("go");
const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));

it.skipIf(!hasGo)(
  "the labs' codec agrees with gob on random values, floats and methods",
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "go-codec-"));
    try {
      for (const [name, source] of labHelperFiles("codec"))
        writeFileSync(
          join(folder, `${name}.go`),
          // Go's own runtime has no clock to advance.
          source
            .replace("package PACKAGE", "package codec")
            .replace("RaftStressEncoded", "KeepAlive"),
        );
      const goRoot = replaceableRoot(await goSettings(folder));
      const added = [...addedFiles("library", goRoot)].filter(([path]) => path.includes("/gob/"));
      const args = [
        "test",
        "-vet=off",
        "-overlay",
        writeOverlay(new Map(added), join(folder, "_")),
        ".",
      ];
      writeFileSync(join(folder, "go.mod"), "module codec\n\ngo 1.20\n");
      cpSync(fileOf("../../go/test/fixtures/codec"), folder, { recursive: true });
      const env = { ...process.env, GOROOT: goRoot, GOTOOLCHAIN: "local" };
      const ran = spawnSync(join(goRoot, "bin", "go"), args, {
        cwd: folder,
        env,
        encoding: "utf8",
      });
      expect(ran.stdout + ran.stderr).toMatch(/^ok/);
      expect(ran.status).toBe(0);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  },
);
