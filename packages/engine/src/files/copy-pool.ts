import { join } from "node:path";
import { removeTree } from "@raft-stress/system/remove";
import { createTemporaryDirectory, removeTemporaryDirectory } from "@raft-stress/system/temporary";
import type { DirectoryEntry } from "./entries.ts";
import type { RunLayout } from "./layout.ts";
import { realPath } from "./paths.ts";
import { type CopyStyle, WorkingCopy } from "./working-copy.ts";

/** Pools are shared, because one command may test a hundred packages of a module. */
const pools = new Map<string, CopyPool>();

/** The copies of one directory of the user. There is at most one for each parallel run. */
export class CopyPool {
  /** Whether the copies have more than the module. They keep it, or packages would take turns. */
  hasProject = false;
  readonly #key: string;
  readonly #firstModule: string;
  readonly #style: CopyStyle;
  readonly #idle: WorkingCopy[] = [];
  readonly #closing = new AbortController();
  #directory: string | undefined;
  #count = 0;
  #users = 0;
  /** New copies are made in turn. A short run often frees its copy before the next is begun. */
  #lastCreation: Promise<unknown> = Promise.resolve();

  /** Each call needs one call of `close`. */
  static open({ source, root }: RunLayout, style: CopyStyle): CopyPool {
    const key = `${style.name} ${source}`;
    const pool = pools.get(key) ?? new CopyPool(key, root, style);
    pools.set(key, pool);
    pool.#users++;
    pool.hasProject ||= root !== pool.#firstModule;
    return pool;
  }

  private constructor(key: string, firstModule: string, style: CopyStyle) {
    this.#firstModule = firstModule;
    this.#key = key;
    this.#style = style;
  }

  /** Returns a directory with the wanted content, or undefined if the pool was closed first. */
  acquire(wanted: () => DirectoryEntry): Promise<WorkingCopy | undefined> {
    if (this.#idle.length > 0) return this.#prepare(wanted);
    const creation = this.#lastCreation.then(() => this.#prepare(wanted));
    this.#lastCreation = creation.catch(() => {});
    return creation;
  }

  async #prepare(wanted: () => DirectoryEntry): Promise<WorkingCopy | undefined> {
    const { signal } = this.#closing;
    if (signal.aborted) return undefined;
    const copy = this.#idle.pop() ?? new WorkingCopy(this.#newPath(), this.#style, signal);
    try {
      await copy.restore(wanted());
      return copy;
    } catch (error) {
      // On a full disk, the command needs this space to save its results.
      tryToRemove(copy.path);
      if (signal.aborted) return undefined;
      throw error;
    }
  }

  #newPath(): string {
    if (this.#directory === undefined) {
      this.#directory = realPath(createTemporaryDirectory());
      process.once("exit", this.#removeAll);
    }
    this.#count++;
    // No path may be the beginning of another one.
    return join(this.#directory, `${this.#count}.run`);
  }

  release(copy: WorkingCopy): void {
    this.#idle.push(copy);
  }

  discard(copy: WorkingCopy): void {
    tryToRemove(copy.path);
  }

  close(): void {
    this.#users--;
    if (this.#users > 0) return;
    pools.delete(this.#key);
    this.#closing.abort();
    this.#removeAll();
  }

  readonly #removeAll = () => {
    if (this.#directory === undefined) return;
    const isRemoved = tryToRemove(this.#directory, removeTemporaryDirectory);
    if (isRemoved) process.off("exit", this.#removeAll);
  };
}

/** Other runs may hold all descriptors. The command must still report its results. */
function tryToRemove(path: string, remove = removeTree): boolean {
  try {
    remove(path);
    return true;
  } catch {
    return false;
  }
}
