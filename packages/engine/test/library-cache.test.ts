// What is kept about the standard library between builds must follow all of its inputs.
import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { newWorkDirectory } from "../src/build/cache.ts";
import type { GoSettings } from "../src/build/go-tool.ts";
import { cachedAnswer } from "../src/build/library-answers.ts";
import { keepOverlay, writeOverlay } from "../src/build/overlay.ts";

const newDirectory = () => mkdtempSync(join(tmpdir(), "library-"));
vi.stubEnv("XDG_CACHE_HOME", newDirectory());

const settings = { toolchainIdentity: "one" } as GoSettings;

it("asks again only if the input, the toolchain, a variable or a source has changed", async () => {
  const directory = newDirectory();
  const write = (name: string, text: string) => {
    writeFileSync(join(directory, name), text);
    utimesSync(join(directory, name), 1, 1);
  };
  let answers = 0;
  const ask = (input = "patch", toolchain = settings) =>
    cachedAnswer(toolchain, { input, directories: [directory] }, async () => ++answers);
  write("proc.go", "old");
  expect([await ask(), await ask()]).toEqual([1, 1]);
  expect(await ask("other patch")).toBe(2);
  expect(await ask("patch", { ...settings, toolchainIdentity: "two" })).toBe(3);
  write("added.go", "");
  expect(await ask()).toBe(4);
  // The size and the mtime stay the same. The clock of a file system has coarse ticks.
  await sleep(20);
  write("proc.go", "new");
  expect(await ask()).toBe(5);
  vi.stubEnv("CGO_ENABLED", "changed");
  expect([await ask(), await ask()]).toEqual([6, 6]);
});

it("keeps no error", async () => {
  const question = { input: "fails once", directories: [join(newDirectory(), "missing")] };
  const failure = cachedAnswer(settings, question, () => Promise.reject(new Error("killed")));
  await expect(failure).rejects.toThrow("killed");
  expect(await cachedAnswer(settings, question, async () => "answer")).toBe("answer");
});

const library = new Map([
  ["/go/a.go", "package a"],
  ["/go/b.go", "package b"],
]);

it("repairs the kept files of an overlay, and shares none with another overlay", async () => {
  const keep = async (overlay = library) => [...(await keepOverlay(overlay)).values()];
  const files = await keep();
  writeFileSync(files[0]!, "package");
  rmSync(files[1]!);
  expect(await keep()).toEqual(files);
  await keep(new Map([...library, ["/go/a.go", "package c"]]));
  expect(files.map((file) => readFileSync(file, "utf8"))).toEqual([...library.values()]);
});

it("lets an overlay replace a kept file", async () => {
  const work = newWorkDirectory();
  const list = writeOverlay(new Map([["/go/a.go", "hooked"]]), work, await keepOverlay(library));
  const files = Object.values<string>(JSON.parse(readFileSync(list, "utf8")).Replace);
  expect(files.map((file) => readFileSync(file, "utf8"))).toEqual(["hooked", "package b"]);
});
