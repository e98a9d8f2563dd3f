// The cache of binaries leaves other files and those in use alone, and writes through no link.
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import {
  hashOf,
  hooksFile,
  keepInCache,
  newWorkDirectory,
  temporaryCache,
} from "../src/build/cache.ts";
import { evictUnlessLeased, releaseLeases } from "../src/build/leases.ts";

const home = mkdtempSync(join(tmpdir(), "cache-"));
const directory = join(home, "raft-stress", "go");
mkdirSync(directory, { recursive: true });
vi.stubEnv("XDG_CACHE_HOME", home);

const build = (file: string) => keepInCache(file, async () => writeFileSync(file, "binary"));

// This test is first, because a process examines the directory only once.
it.runIf(has("symlinks"))("writes through no link", async () => {
  const file = join(directory, hashOf("first"));
  const notes = join(home, "notes");
  writeFileSync(notes, "mine", { mode: 0o700 });
  for (const link of [join(directory, "executable"), `${file}.sum`]) symlinkSync(notes, link);
  await build(file);
  expect(readFileSync(notes, "utf8")).toBe("mine");
});

it.runIf(has("linux")).each<[string, (file: string) => void]>([
  ["is missing", (file) => rmSync(file)],
  ["is cut", (file) => truncateSync(file, 1)],
  ["cannot be executed", (file) => chmodSync(file, 0o644)],
  ["lacks its hooks", (file) => rmSync(hooksFile(file))],
])("builds a binary again only if it %s", async (name, damage) => {
  const file = join(directory, hashOf(name));
  const write = vi.fn(async () => {
    writeFileSync(file, "binary", { mode: 0o755 });
    writeFileSync(hooksFile(file), "{}");
  });
  await keepInCache(file, write);
  await keepInCache(file, write);
  expect(write).toHaveBeenCalledTimes(1);
  damage(file);
  await keepInCache(file, write);
  expect(write).toHaveBeenCalledTimes(2);
});

it("evicts only its own files", async () => {
  const directories = ["work-backup", "a".repeat(32)];
  const files = ["lease-agreement", "work-notes.txt"];
  const own = { binary: "b".repeat(32), work: basename(newWorkDirectory()) };
  for (const name of directories) mkdirSync(join(directory, name));
  for (const name of [...files, own.binary]) writeFileSync(join(directory, name), "");
  const old = readdirSync(directory);
  for (const name of old) utimesSync(join(directory, name), 1, 1);
  // Each counts as 3 MB.
  for (let i = 0; i < 350; i++) writeFileSync(join(directory, String(i).padStart(32, "0")), "");
  await build(join(directory, hashOf("second")));
  const left = readdirSync(directory);
  expect(old.filter((name) => !left.includes(name)).sort()).toEqual([own.binary, own.work]);
});

it.runIf(has("linux"))("holds its limit, except for what a command still uses", async () => {
  const [used, unused] = [join(directory, hashOf("used")), join(directory, hashOf("unused"))];
  await build(used);
  writeFileSync(unused, "");
  // These files are sparse.
  for (const file of [used, unused]) truncateSync(file, 2 ** 30 + 1);
  await build(join(directory, hashOf("third")));
  expect([used, unused].map(existsSync)).toEqual([true, false]);
  releaseLeases();
  await build(join(directory, hashOf("fourth")));
  expect(existsSync(used)).toBe(false);
});

it("keeps an entry that was leased after it had been chosen for eviction", async () => {
  const file = join(directory, hashOf("chosen"));
  await build(file);
  evictUnlessLeased(file, () => rmSync(file));
  expect(existsSync(file)).toBe(true);
});

it("builds an entry again that was being evicted when it was leased", async () => {
  const file = join(directory, hashOf("contested"));
  await build(file);
  releaseLeases();
  let kept: Promise<void> | undefined;
  evictUnlessLeased(file, () => {
    kept = build(file);
    rmSync(file);
  });
  await kept;
  expect(kept).toBeDefined();
  expect(readFileSync(file, "utf8")).toBe("binary");
});

it("announces an eviction while it lasts, and lets no second one begin", () => {
  const file = join(directory, hashOf("announced"));
  const second = vi.fn();
  let wasAnnounced = false;
  evictUnlessLeased(file, () => {
    evictUnlessLeased(file, second);
    wasAnnounced = existsSync(`${file}.evicting`);
  });
  expect(second).not.toHaveBeenCalled();
  expect([wasAnnounced, existsSync(`${file}.evicting`)]).toEqual([true, false]);
});

it("waits for the eviction of another process, but not for that of a killed one", async () => {
  const file = join(directory, hashOf("noticed"));
  const notice = `${file}.evicting`;
  writeFileSync(notice, "");
  const kept = build(file);
  await setImmediate();
  expect(existsSync(file)).toBe(false);
  utimesSync(notice, 1, 1);
  await kept;
  expect([file, notice].map(existsSync)).toEqual([true, false]);
});

it.runIf(has("linux"))("does not fall back to a link in TMPDIR", () => {
  const target = mkdtempSync(join(home, "mine-"));
  symlinkSync(target, join(home, `raft-stress-go-${process.getuid!()}`));
  writeFileSync(join(temporaryCache(home), "binary"), "");
  expect(readdirSync(target)).toEqual([]);
});
