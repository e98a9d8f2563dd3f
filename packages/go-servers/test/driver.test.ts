// The driver of real servers compiles only against the changed standard library, so
// scripts/go-checks.mjs cannot vet it.

import { cpSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { go, goSettings } from "../../engine/src/build/go-tool.ts";
import { writeOverlay } from "../../engine/src/build/overlay.ts";
import { nativeTarget } from "../../engine/src/native/target.ts";
import { runtimeSource } from "../src/runtime.ts";

it.runIf(has("linux", "go"))("the driver passes go vet", async ({ skip }) => {
  const folder = mkdtempSync(join(tmpdir(), "go-driver-"));
  const runtime = fileURLToPath(new URL("../runtime", import.meta.url));
  cpSync(join(runtime, "cluster"), folder, { recursive: true });
  const shared = runtimeSource("plan/report.go");
  writeFileSync(join(folder, "report.go"), shared.replace("raftStressPlan", "raftStressCluster"));
  const settings = await goSettings(folder);
  skip(settings.minorVersion <= 23, "this vet does not find the files that an overlay adds");
  const target = nativeTarget(settings, new Map());
  const overlay = writeOverlay(await target.library(), join(folder, "_overlay"));
  const args = ["vet", "-overlay", overlay, ...target.flags, "."];
  expect(await go(folder, args, target.environment)).toMatchObject({ all: "", exitCode: 0 });
});
