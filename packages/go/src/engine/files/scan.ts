// Reads the names and attributes of the user's files, and decides where their links lead in a copy.
import { lstatSync, readdirSync, readlinkSync, type Stats } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { repositoryOf } from "../build/file-needs.ts";
import { directoryEntry, type Entry, linkEntry } from "./entries.ts";
import { linkedDirectory, type RunLayout } from "./layout.ts";
import { isBelow, isDenied, isMissing, namesBetween, realPath, statOf } from "./paths.ts";

export interface Size {
  bytes: number;
  entries: number;
}

export function exceeds(size: Size, limit: Size): boolean {
  return size.bytes > limit.bytes || size.entries > limit.entries;
}

/** A file takes whole blocks of about this size. */
const blockBytes = 4096;

/** The scan of one file or directory. It stops, incomplete, when `size` exceeds the limit. */
export class Scan {
  readonly path: string;
  readonly entry: Entry | undefined;
  readonly size: Size = { bytes: 0, entries: 0 };
  /** What its links name in the checkout but outside the copied directory, by name in the copy. */
  readonly linked = new Map<string, Entry | undefined>();
  /** The real paths that its links name. */
  readonly linkTargets: string[] = [];
  /** Sockets, pipes, devices, and files with names that Node cannot represent. */
  readonly uncopyable: string[] = [];
  hasGoFiles = false;
  readonly #scope: ScanScope;
  readonly #limit: Size;

  constructor(path: string, scope: ScanScope, limit: Size) {
    this.path = path;
    this.#scope = scope;
    this.#limit = limit;
    this.entry = this.#read(path, scope.source);
  }

  /** `top` is the topmost directory that is copied together with `path`. */
  #read(path: string, top: string): Entry | undefined {
    if (exceeds(this.size, this.#limit)) return undefined;
    try {
      const stats = lstatSync(path);
      this.size.entries++;
      if (stats.isDirectory()) return this.#directory(path, top, stats);
      if (stats.isSymbolicLink()) return this.#link(path, top);
      if (stats.isFile()) return this.#file(path, stats);
    } catch (error) {
      const wasRemoved = isMissing(error) && !path.includes("\ufffd");
      if (wasRemoved || isDenied(error)) return undefined;
      const isTooLong = (error as NodeJS.ErrnoException).code === "ENAMETOOLONG";
      if (!isMissing(error) && !isTooLong) throw error;
    }
    this.uncopyable.push(path);
    return undefined;
  }

  #file(original: string, { size, mode, mtimeMs, ctimeMs }: Stats): Entry {
    this.size.bytes += Math.ceil(size / blockBytes) * blockBytes;
    this.hasGoFiles ||= original.endsWith(".go");
    return { kind: "file", original, mode, mtimeMs, version: `${size} ${ctimeMs}` };
  }

  #directory(path: string, top: string, stats: Stats): Entry | undefined {
    const names = namesIn(path);
    if (names === undefined) return directoryEntry(new Map(), { ...stats, mode: 0 });
    if (this.#scope.isUnrelated(path, names, this.path)) return undefined;
    this.size.bytes += blockBytes;
    const children = new Map<string, Entry>();
    for (const name of names) {
      const child = this.#read(path + sep + name, top);
      if (child !== undefined) children.set(name, child);
    }
    return directoryEntry(children, stats);
  }

  #link(path: string, top: string): Entry {
    // On Windows, not all users may create links to files.
    const followed = process.platform === "win32" ? statOf(path) : undefined;
    if (followed?.isFile()) return this.#file(path, followed);

    const text = readlinkSync(path);
    const target = realPath(statOf(path) ? path : resolve(dirname(path), text));
    this.linkTargets.push(target);
    if (staysBelow(top, dirname(path), text)) return linkEntry(text);

    const { source, checkout, layout } = this.#scope;
    if (isBelow(source, target))
      return linkEntry([layout.top, ...namesBetween(source, target)].join("/"), true);
    if (!isBelow(checkout, target)) return linkEntry(isAbsolute(text) ? text : target);

    const name = ["checkout", ...namesBetween(checkout, target)].join("+");
    if (!this.linked.has(name)) {
      // The name is taken first, because links may form a cycle.
      this.linked.set(name, undefined);
      this.linked.set(name, this.#read(target, target));
    }
    return linkEntry(`${linkedDirectory}/${name}`, true);
  }
}

/** Reports whether no step of a link's text leaves `top`, so that it means the same in a copy. */
function staysBelow(top: string, directory: string, text: string): boolean {
  if (isAbsolute(text)) return false;
  let current = directory;
  for (const name of text.split(sep)) {
    current = join(current, name);
    if (!isBelow(top, current)) return false;
  }
  return true;
}

/** Returns undefined if the directory may not be read. */
export function namesIn(directory: string): readonly string[] | undefined {
  try {
    return readdirSync(directory).sort();
  } catch (error) {
    if (isDenied(error)) return undefined;
    throw error;
  }
}

/** What the scans for one package have in common. */
export class ScanScope {
  readonly layout: RunLayout;
  readonly source: string;
  /** No link of a copy leads here. */
  readonly checkout: string;
  readonly mentionedNames: ReadonlySet<string>;
  readonly #temporary = realPath(tmpdir());

  constructor(layout: RunLayout, mentionedNames: readonly string[]) {
    this.layout = layout;
    this.source = realPath(layout.source);
    this.checkout = repositoryOf(this.source) ?? this.source;
    this.mentionedNames = new Set(["testdata", ...mentionedNames]);
  }

  /** Reports whether a directory with these entries belongs to a tool, and not to the tests. */
  isUnrelated(path: string, names: readonly string[], scanned: string): boolean {
    const name = basename(path);
    if (dirname(path) === this.#temporary && name.startsWith("raft-stress-")) return true;
    const isOutput = names.includes("runs.json") && names.every((each) => outputName.test(each));
    if (!isOutput && name !== ".git" && name !== "node_modules") return false;
    // A fixture may contain such a directory.
    return !namesBetween(dirname(scanned), path).some((each) => this.mentionedNames.has(each));
  }
}

/** What a command writes to its output directory. */
const outputName =
  /^runs\.json$|^\.raft-stress-|\.(?:log|trials|branches|artifacts|html|test|exe|out)$/;
