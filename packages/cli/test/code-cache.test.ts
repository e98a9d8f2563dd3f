import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { CachedScript } from "../../system/src/code-cache.ts";
import { newDirectory } from "../../system/test/support/project.ts";

/** Creates a bundle without compiled code, as in an installed package, and an empty home. */
function install() {
  const home = newDirectory();
  const bundle = join(newDirectory(), "sample.cjs");
  const directory = join(home, ".cache", "raft-stress", "code");
  vi.stubEnv("XDG_CACHE_HOME", join(home, ".cache"));
  vi.stubEnv("USERPROFILE", home);
  vi.stubEnv("NODE_V8_COVERAGE", "");
  writeFileSync(bundle, "return 1;");
  const start = () => {
    const script = new CachedScript(bundle, (text) => `(function () {${text}})`).compile();
    return { result: script.runInThisContext()(), isCached: script.cachedDataRejected === false };
  };
  const cacheFile = () => join(directory, readdirSync(directory)[0]!);
  return { home, bundle, directory, start, cacheFile };
}

const compiled = { result: 1, isCached: false };
const cached = { result: 1, isCached: true };

it("compiles a bundle once, and again after a change that keeps its length", () => {
  const { bundle, start } = install();
  expect([start(), start()]).toEqual([compiled, cached]);
  writeFileSync(bundle, "return 2;");
  expect(start()).toEqual({ result: 2, isCached: false });
});

it("keeps separate code for another build of Node", () => {
  const { bundle, start } = install();
  start();
  const { execPath } = process;
  process.execPath = bundle;
  try {
    expect([start(), start()]).toEqual([compiled, cached]);
  } finally {
    process.execPath = execPath;
  }
  expect(start()).toEqual(cached);
});

it.each<[string, (content: Buffer) => Buffer]>([
  ["empty", () => Buffer.alloc(0)],
  ["truncated", (content) => content.subarray(0, -8)],
  ["partly zeroed", (content) => content.fill(0, content.length - 100)],
])("replaces a file that is %s", (_, damage) => {
  const { start, cacheFile } = install();
  start();
  writeFileSync(cacheFile(), damage(readFileSync(cacheFile())));
  expect([start(), start()]).toEqual([compiled, cached]);
});

it.runIf(has("linux"))("reads nothing that other users can write, and follows no link", () => {
  const { home, directory, start, cacheFile } = install();
  start();
  chmodSync(cacheFile(), 0o664);
  expect([start(), start()]).toEqual([compiled, cached]);
  chmodSync(directory, 0o707);
  expect([start(), start()]).toEqual([compiled, compiled]);
  chmodSync(directory, 0o700);
  const file = cacheFile();
  renameSync(file, join(home, "moved"));
  symlinkSync(join(home, "moved"), file);
  expect([start(), start()]).toEqual([compiled, cached]);
});

it.runIf(process.getuid?.() === 0)("neither reads nor creates a cache of another user", () => {
  const { home, directory, start, cacheFile } = install();
  chownSync(home, 1, 1);
  expect(start()).toEqual(compiled);
  expect(readdirSync(home)).toEqual([]);
  chownSync(home, 0, 0);
  start();
  chownSync(cacheFile(), 1, 1);
  expect([start(), start()]).toEqual([compiled, cached]);
  chownSync(directory, 1, 1);
  expect([start(), start()]).toEqual([compiled, compiled]);
});

it("works if the cache cannot be created", () => {
  const { home, start } = install();
  writeFileSync(join(home, ".cache"), "");
  expect([start(), start()]).toEqual([compiled, compiled]);
});

it("removes its oldest files above 100 MB, and no others", () => {
  const { directory, start } = install();
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const oldestFirst = ["notes.txt", ".raft-stress-draft-7", "command-2.cache", "command-3.cache"];
  for (const [second, name] of oldestFirst.entries()) {
    writeFileSync(join(directory, name), "");
    truncateSync(join(directory, name), 60 * 2 ** 20);
    utimesSync(join(directory, name), second, second);
  }
  start();
  const left = oldestFirst.filter((name) => existsSync(join(directory, name)));
  expect(left).toEqual(["notes.txt", "command-3.cache"]);
  expect(start()).toEqual(cached);
});
