// Describes what a run's directory must contain when the run starts.
import { createHash } from "node:crypto";
import type { Stats } from "node:fs";

export type TreeEntry = FileEntry | ContentEntry | LinkEntry | DirectoryEntry;

interface Versioned {
  /** Entries with the same version have the same content, even if they are of different scans. */
  readonly version: string;
}

export interface Attributes {
  readonly mode: number;
  readonly mtimeMs: number;
}

export interface FileEntry extends Versioned, Attributes {
  readonly kind: "file";
  readonly original: string;
}

/** A file that has no original. */
export interface ContentEntry extends Versioned {
  readonly kind: "content";
  readonly content: string | Uint8Array;
  readonly mtimeMs: number;
}

export interface LinkEntry extends Versioned {
  readonly kind: "link";
  readonly target: string;
  /** Whether the absolute path of the run's directory must be put before `target`. */
  readonly startsInRun: boolean;
  readonly mtimeMs?: number;
}

export interface DirectoryEntry extends Versioned, Attributes {
  readonly kind: "directory";
  /** In the order in which they are created. */
  readonly children: ReadonlyMap<string, TreeEntry>;
}

export function linkEntry(target: string, startsInRun = false): LinkEntry {
  return { kind: "link", target, startsInRun, version: `link ${startsInRun} ${target}` };
}

const ownAttributes: Attributes = { mode: 0o755, mtimeMs: Date.UTC(2026, 0, 1) };

export function fileEntry(original: string, { size, mode, mtimeMs, ctimeMs }: Stats): FileEntry {
  return { kind: "file", original, mode, mtimeMs, version: `${size} ${ctimeMs}` };
}

export function contentEntry(content: string | Uint8Array): ContentEntry {
  const version = createHash("sha256").update(content).digest("base64");
  return { kind: "content", content, mtimeMs: ownAttributes.mtimeMs, version };
}

/** Returns a directory that has `entry` at a relative path, and is otherwise like the given one. */
export function withEntry(
  directory: DirectoryEntry,
  path: string,
  entry: TreeEntry,
): DirectoryEntry {
  const [name = "", ...rest] = path.split("/");
  const existing = directory.children.get(name);
  const parent = existing?.kind === "directory" ? existing : directoryEntry();
  const child = rest.length === 0 ? entry : withEntry(parent, rest.join("/"), entry);
  return directoryEntry(new Map(directory.children).set(name, child), directory);
}

export function directoryEntry(
  children: ReadonlyMap<string, TreeEntry> = new Map(),
  { mode, mtimeMs }: Attributes = ownAttributes,
): DirectoryEntry {
  const content = [...children].map(([name, { version }]) => `${name}\0${version}`).join("\0");
  const version = createHash("sha256").update(`${mode}\0${content}`).digest("base64");
  return { kind: "directory", mode, mtimeMs, children, version };
}
