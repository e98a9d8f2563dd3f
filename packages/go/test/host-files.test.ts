// Tests the file operations that Windows does differently.
import { closeSync, mkdtempSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { truncateAppended } from "../src/engine/run/log-limit.ts";
import { makeFs, virtualRunDirectory, WasmFiles } from "../src/engine/wasm/host/files.ts";

const directory = mkdtempSync(join(tmpdir(), "files-"));

it("Go on WebAssembly opens only directories with O_DIRECTORY", () => {
  writeFileSync(join(directory, "file"), "");
  const files = new WasmFiles(directory, virtualRunDirectory);
  const fs = makeFs(
    files,
    () => {},
    () => {},
  ) as {
    constants: { O_DIRECTORY: number };
    open(...args: unknown[]): [NodeJS.ErrnoException | null];
  };
  const errors = [".", "file", "missing"].map(
    (path) => fs.open(path, fs.constants.O_DIRECTORY, 0)[0]?.code,
  );
  files.close();
  expect(errors).toEqual([undefined, "ENOTDIR", "ENOENT"]);
});

it("a log is truncated even if its descriptor lacks the right to do so", () => {
  const path = join(directory, "log");
  writeFileSync(path, "kept, removed");
  const descriptor = openSync(path, "r");
  truncateAppended(descriptor, path, 4);
  closeSync(descriptor);
  expect(readFileSync(path, "utf8")).toBe("kept");
});
