import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { go } from "../src/build/go-tool.ts";

it.runIf(has("coreutils")).each([
  { script: "kill -9 $$", mode: 0o755, expected: "go build failed without output: SIGKILL" },
  { script: "exit 2", mode: 0o755, expected: "go build failed without output: exit status 2" },
  { script: "exit 0", mode: 0o644, expected: "go build failed without output: EACCES" },
  { script: "echo its own error; exit 1", mode: 0o755, expected: "its own error" },
])("says why the go tool has failed: $expected", async ({ script, mode, expected }) => {
  const root = mkdtempSync(join(tmpdir(), "go-tool-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "bin"));
  writeFileSync(join(root, "bin", "go"), `#!/bin/sh\n${script}\n`, { mode });
  const { exitCode, all } = await go(root, ["build"], { GOROOT: root });
  expect(exitCode).not.toBe(0);
  expect(all).toBe(expected);
});
