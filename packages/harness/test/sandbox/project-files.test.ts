import realFs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { addProjectOf } from "../../src/sandbox/project-files.ts";
import { type Fs, withServers } from "../support/files.ts";

/** Creates a real file, which contains "real", in a new package. Returns its path. */
function realFile(name: string, { isProject = true } = {}): string {
  const root = realFs.mkdtempSync(join(tmpdir(), "project-"));
  const path = join(root, name);
  realFs.mkdirSync(dirname(path), { recursive: true });
  realFs.writeFileSync(join(root, "package.json"), "{}");
  realFs.writeFileSync(path, "real");
  if (isProject) addProjectOf([join(root, "src", "raft.ts")]);
  return path;
}

const onServer = <T>(code: (fs: Fs) => T | Promise<T>) =>
  withServers((fs, on) => on(0, () => code(fs)));

it.each([
  ".env",
  ".env.test",
  "src/proto/raft.proto",
  "raft.config.json",
  "config/node1.json",
  "node_modules/a/data/table.bin",
])("lets a server read %s", async (name) => {
  const path = realFile(name);
  expect(await onServer((fs) => fs.readFileSync(path, "utf8"))).toBe("real");
});

it.each([
  "state.json",
  "node1.json",
  "raft.log",
  "wal/0001",
  "data/cluster.json",
  "raft-data-1/meta.yaml",
])("hides %s, which may be a server's old data", async (name) => {
  const path = realFile(name);
  expect(await onServer((fs) => fs.existsSync(path))).toBe(false);
});

it("hides configuration outside of the project", async () => {
  const path = realFile(".env", { isProject: false });
  expect(await onServer((fs) => fs.existsSync(path))).toBe(false);
});

it.each<[string, (fs: Fs, path: string) => unknown]>([
  ["a URL", (fs, path) => fs.promises.readFile(pathToFileURL(path), "utf8")],
  ["a stream", (fs, path) => text(fs.createReadStream(path))],
  ["a descriptor", (fs, path) => fs.readFileSync(fs.openSync(path, "r"), "utf8")],
  [
    "a copy",
    (fs, path) => fs.promises.copyFile(path, "copy").then(() => fs.readFileSync("copy", "utf8")),
  ],
])("reads through %s", async (_, read) => {
  const path = realFile("a.proto");
  expect(await onServer((fs) => read(fs, path))).toBe("real");
});

it("lists a directory of configuration, and no other", async () => {
  const [config, data] = [realFile("config/default.json"), realFile("wal/meta.yaml")];
  const seen = await onServer((fs) => ({
    exists: [config, data].map((path) => fs.existsSync(dirname(path))),
    names: fs.readdirSync(dirname(config)),
    text: fs.readFileSync(config, "utf8"),
  }));
  expect(seen).toEqual({ exists: [true, false], names: ["default.json"], text: "real" });
});

it("lets a server write its own version of a file that it has only listed", async () => {
  const path = realFile("config/members.json");
  const own = await onServer((fs) => {
    fs.readdirSync(dirname(path));
    fs.appendFileSync(path, "own");
    return fs.readFileSync(path, "utf8");
  });
  expect(own).toBe("own");
});

it("lets a server create files in a directory that the project has", async () => {
  const directory = dirname(realFile("data/.gitkeep"));
  const names = await onServer((fs) => {
    fs.writeFileSync(join(directory, "state"), "own");
    return fs.readdirSync(directory);
  });
  expect([names, realFs.readdirSync(directory)]).toEqual([["state"], [".gitkeep"]]);
});

it("keeps a removal across a restart, and from the real disk and other servers", async () => {
  const path = realFile("config.json");
  const exists = await withServers(async (fs, on, cluster) => {
    await on(0, () => fs.rmSync(path, { force: true }));
    await cluster.start(0);
    const check = () => fs.existsSync(path);
    return {
      remover: await on(0, check),
      other: await on(1, check),
      real: realFs.existsSync(path),
    };
  });
  expect(exists).toEqual({ remover: false, other: true, real: true });
});

it("lets a server write its own version of a file that it has not read", async () => {
  const path = realFile("config.json");
  const own = await onServer((fs) => {
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.appendFileSync(path, "own");
    return fs.readFileSync(path, "utf8");
  });
  expect({ own, real: realFs.readFileSync(path, "utf8") }).toEqual({ own: "own", real: "real" });
});

it.each<[string, (fs: Fs, path: string) => unknown]>([
  ["overwrites", (fs, path) => fs.writeFileSync(path, "new")],
  ["removes", (fs, path) => fs.unlinkSync(path)],
  [
    "replaces",
    (fs, path) => {
      fs.writeFileSync("new", "new");
      fs.renameSync("new", path);
    },
  ],
])("stops if a server %s a file that it has read", async (_, change) => {
  const path = realFile("cluster.json");
  const run = onServer((fs) => {
    fs.readFileSync(path);
    change(fs, path);
  });
  await expect(run).rejects.toThrow(/^cannot be simulated: .*cluster\.json' and now changes it/);
  expect(realFs.readFileSync(path, "utf8")).toBe("real");
});
