// Go compiles the same sources again in another directory, and with them the code that raft-stress
// adds to a module. These directories keep their paths, so that the tests avoid that.
import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The texts of files, by their relative paths. */
export type Sources = Map<string, string>;

/** Returns the Go files below a directory. `prefix` is put before their paths. */
export function goSourcesIn(directory: string, prefix = ""): Sources {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.(?:go|mod|sum)$/.test(name))
    .sort();
  const read = (name: string) => readFileSync(join(directory, name), "utf8");
  return new Map(names.map((name) => [prefix + name.replaceAll("\\", "/"), read(name)]));
}

/** Replaces the first occurrence of a text in a file. `$&` in `to` stands for that text. */
export function replaceIn(sources: Sources, file: string, from: string, to: string): void {
  const source = sources.get(file);
  if (!source?.includes(from)) throw new Error(`${file} has no '${from}'`);
  sources.set(file, source.replace(from, to));
}

export function writeSources(directory: string, sources: Sources): void {
  for (const [file, text] of sources) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  }
}

/**
 * Returns a directory with these sources. It is the same for all tests and all their runs, so that
 * each package is compiled once. Tests must not write to it.
 */
export function sharedFixture(name: string, sources: Sources): string {
  const hash = createHash("sha256")
    .update(JSON.stringify([...sources]))
    .digest("hex");
  const path = `../../../../node_modules/.cache/${name}/${hash.slice(0, 12)}`;
  const directory = fileURLToPath(new URL(path, import.meta.url));
  if (existsSync(directory)) return directory;
  const own = `${directory}-${process.pid}`;
  writeSources(own, sources);
  try {
    renameSync(own, directory);
  } catch {
    // Another test has been faster.
    rmSync(own, { recursive: true });
  }
  return directory;
}

/**
 * Returns a new copy of a module, for a test that edits it. It replaces the previous copy of that
 * module in this worker, so only the edited packages are compiled again.
 */
export function copyToEdit(module: string): string {
  const directory = join(tmpdir(), `edited-${process.pid}`, basename(module));
  rmSync(directory, { recursive: true, force: true });
  cpSync(module, directory, { recursive: true });
  return directory;
}
