// Tests what Go's own tests cannot: the differences of Windows, and what a run must not see.
import {
  closeSync,
  mkdtempSync,
  openSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { truncateAppended } from "../../system/src/log-limit.ts";
import { makeFs, WasmFiles } from "../src/wasm/host/files.ts";
import { FileTree, virtualRunDirectory } from "../src/wasm/host/paths.ts";

const directory = mkdtempSync(join(tmpdir(), "files-"));
writeFileSync(join(directory, "file"), "");

/** Returns the files of a run that started at 1 s, and is now at 2 s. */
function openFiles() {
  const files = new WasmFiles(
    new FileTree({
      runDirectory: directory,
      layout: { source: directory, top: "work", root: "work", directory: "work" },
      binary: process.execPath,
      startMs: 1000,
      addProject() {},
    }),
    virtualRunDirectory,
    () => 2000000000n,
  );
  onTestFinished(() => files.closeAll());
  const ignore = () => {};
  const { call, constants } = makeFs(files, ignore);
  const errorOf = (name: string, ...args: unknown[]) =>
    (call(name, args)[0] as NodeJS.ErrnoException | null)?.code;
  return { files, constants, errorOf };
}

it("Go on WebAssembly opens only directories with O_DIRECTORY", () => {
  const { constants, errorOf } = openFiles();
  const errors = [".", "file", "missing"].map((path) =>
    errorOf("open", path, constants.O_DIRECTORY, 0),
  );
  expect(errors).toEqual([undefined, "ENOTDIR", "ENOENT"]);
});

it("a run sees neither the paths nor the times of the host", () => {
  const { files } = openFiles();
  files.symlink(`${virtualRunDirectory}/file`, "link");
  expect(files.readlink("link")).toBe(`${virtualRunDirectory}/file`);
  expect(files.resolve("link")).toBe(`${virtualRunDirectory}/file`);
  expect(files.stat("link")).toMatchObject({ atimeMs: 0, mtimeMs: 0, ctimeMs: 0 });
  expect(files.lstat("link")).toMatchObject({ atimeMs: 2000, mtimeMs: 2000, ctimeMs: 2000 });
  expect(files.stat(".").mtimeMs).toBe(2000);
});

it.runIf(has("unix-files"))("a file that is created through a link of the user is new", () => {
  const { files, constants } = openFiles();
  symlinkSync("created", join(directory, "dangling"));
  files.open("dangling", constants.O_CREAT, 0o600);
  expect([files.lstat("dangling").mtimeMs, files.lstat("created").mtimeMs]).toEqual([0, 2000]);
});

it.runIf(has("linux"))("what the host does not model is refused", () => {
  const { errorOf } = openFiles();
  const errors = [
    errorOf("statfs", "."),
    errorOf("open", "/proc/self/maps", 0, 0),
    errorOf("open", "/dev/urandom", 0, 0),
    errorOf("chown", "file", 7, 7),
    errorOf("stat", "\ufffd"),
    errorOf("symlink", "file", `${directory}-shared`),
  ];
  expect(errors).toEqual(Array(6).fill("UNSIMULATED"));
});

it("a log is truncated even if its descriptor lacks the right to do so", () => {
  const path = join(directory, "log");
  writeFileSync(path, "kept, removed");
  const descriptor = openSync(path, "r");
  truncateAppended(descriptor, path, 4);
  closeSync(descriptor);
  expect(readFileSync(path, "utf8")).toBe("kept");
});
