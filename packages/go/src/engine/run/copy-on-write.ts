// A run's directory starts as links to the user's files; see run-layout.ts. Before a run changes
// anything behind a link, it gets its own version. So runs that only read pay nothing.
import fs from "node:fs";
import { dirname, join, sep } from "node:path";
import { createLink, linkMark, type RunLayout } from "./run-layout.ts";

/**
 * What a run is about to do: create, move, remove or enter a `name`, change the `content` or the
 * attributes of a file, or `watch` a file or the files of a directory.
 */
export type FileUse = "name" | "content" | "watch";

type OnCopy = (original: string, copy: string) => void;

export class CopyOnWrite {
  /** The first file that the run has changed although other runs see it. */
  sharedFile: string | undefined;
  readonly #root: string;
  readonly #onCopy: OnCopy | undefined;

  constructor(runDirectory: string, onCopy?: OnCopy) {
    this.#root = fs.realpathSync.native(runDirectory);
    this.#onCopy = onCopy;
  }

  /** Replaces the links along `path`, which starts in the real directory `base`. */
  prepare(use: FileUse, path: string, base = this.#root): void {
    let current = base;
    let isPrivate = true;
    for (const name of path.split("/")) {
      current = join(current, name);
      // Behind a link that remains, the entries are the user's own.
      if (isPrivate) isPrivate = this.#makePrivate(current, use);
    }
    if (!isPrivate && use === "content") this.noteIfShared(current);
    // A later copy would look like an event to the watcher.
    if (isPrivate && use === "watch")
      for (const name of namesIn(current)) this.#makePrivate(join(current, name), use);
  }

  /**
   * Makes the link `locked` lead to the run's own version of a file or directory that it has opened
   * for reading. Returns false if the run does not mirror `original`.
   */
  prepareLock(original: string, { source, top }: RunLayout): boolean {
    if (!original.startsWith(source + sep)) return false;
    const path = top + original.slice(source.length);
    this.prepare("content", path);
    const link = join(this.#root, "locked");
    // Renaming replaces the link of an earlier lock.
    fs.symlinkSync(path, `${link}.new`);
    fs.renameSync(`${link}.new`, link);
    return true;
  }

  /** Records that a file is about to be changed where it is. */
  noteIfShared(path: string): void {
    if (this.sharedFile !== undefined || /^\/(?:dev|proc)\//.test(path)) return;
    // os.CreateTemp and os.MkdirTemp choose a number that no other run is using.
    if (/\d{8,10}/.test(path.split(sep).slice(-2).join())) return;
    const existing = [path, dirname(path)].find((each) => fs.existsSync(each));
    if (existing === undefined) return;
    const real = fs.realpathSync.native(existing);
    if (!this.#contains(real)) this.sharedFile = real + path.slice(existing.length);
  }

  #contains(path: string): boolean {
    return (path + sep).startsWith(this.#root + sep);
  }

  /** Reports whether the entry is now the run's own. The directory above it must be no link. */
  #makePrivate(path: string, use: FileUse): boolean {
    if (!this.#contains(path)) return false;
    try {
      if (!fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return true;
      const original = fs.readlinkSync(path);
      if (sep === "/" && !original.startsWith(`${linkMark}/`)) return false;
      const stats = fs.statSync(original);
      if (stats.isDirectory()) this.#copyDirectory(original, path, stats.mode);
      else if (stats.isFile() && use !== "name") this.#copyFile(original, path);
      else return false;
      this.#onCopy?.(original, path);
      return true;
    } catch (error) {
      // The test's own call gets such an error, or else the file is reported as shared.
      if (pathErrors.has((error as NodeJS.ErrnoException).code)) return false;
      throw error;
    }
  }

  #copyFile(original: string, path: string): void {
    const draft = join(this.#root, "copy");
    fs.copyFileSync(original, draft, fs.constants.COPYFILE_FICLONE);
    fs.renameSync(draft, path);
  }

  /** Copies one level. The entries are links again. */
  #copyDirectory(original: string, path: string, mode: number): void {
    const entries = fs.readdirSync(original, { withFileTypes: true });
    fs.unlinkSync(path);
    fs.mkdirSync(path);
    for (const entry of entries) {
      const from = join(original, entry.name);
      const to = join(path, entry.name);
      if (entry.isSymbolicLink() && sep === "/") copyLink(from, to);
      else createLink(linkMark + from, to);
      this.#onCopy?.(from, to);
    }
    fs.chmodSync(path, mode);
  }
}

const pathErrors = new Set<unknown>(["EACCES", "EPERM", "ENOENT", "ENOTDIR", "ENAMETOOLONG"]);

/** A link of the user keeps its text, unless that leads out of what the run mirrors. */
function copyLink(original: string, path: string): void {
  const target = fs.readlinkSync(original);
  const leadsOut =
    target.startsWith("../") &&
    fs.existsSync(original) &&
    !fs.existsSync(join(dirname(path), target));
  fs.symlinkSync(leadsOut ? original : target, path);
}

function namesIn(directory: string): readonly string[] {
  try {
    return fs.readdirSync(directory);
  } catch {
    // It is a file, or the test's own call gets the error.
    return [];
  }
}
