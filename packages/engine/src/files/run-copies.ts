// Gives each run of a package its copy of the user's files, on both engines and in real time.

import { posix } from "node:path";
import type { LeftFile } from "@raft-stress/system/files";
import { CopyPool } from "./copy-pool.ts";
import { DiscardedChanges } from "./discarded.ts";
import { type DirectoryEntry, directoryEntry, type TreeEntry } from "./entries.ts";
import type { Lookups } from "./file-uses.ts";
import { pathInRun } from "./layout.ts";
import { filesLeftIn } from "./left-files.ts";
import type { FileSelection } from "./selection.ts";
import type { CopyStyle, WorkingCopy } from "./working-copy.ts";

export class RunCopies {
  readonly files: FileSelection;
  readonly discarded = new DiscardedChanges();
  readonly pool: CopyPool;
  /** What a run's directory has besides the user's files. */
  readonly ownEntries: ReadonlyMap<string, TreeEntry>;
  readonly #contents = new Map<DirectoryEntry, DirectoryEntry>();

  constructor(
    files: FileSelection,
    style: CopyStyle,
    ownEntries: ReadonlyMap<string, TreeEntry> = new Map(),
  ) {
    this.files = files;
    this.ownEntries = ownEntries;
    this.pool = CopyPool.open(files.layout, style);
  }

  /** What the directory of a run starts with. */
  get content(): DirectoryEntry {
    const { content } = this.pool.hasProject ? this.files.project : this.files.module;
    if (!this.#contents.has(content)) {
      const entries = new Map([...this.ownEntries, ...content.children]);
      this.#contents.set(content, directoryEntry(entries));
    }
    return this.#contents.get(content)!;
  }

  /**
   * `isObserved` is whether the run will call `addProject` before it uses more than its module.
   * Returns undefined if the pool was closed first.
   */
  async acquire({ isObserved }: { isObserved: boolean }): Promise<RunCopy | undefined> {
    const usesProject = !isObserved || this.files.hasLinkBeyondModule;
    this.pool.hasProject ||= usesProject;
    const copy = await this.pool.acquire(() => this.content);
    return copy && new RunCopy(this, copy, usesProject);
  }

  close(): void {
    this.pool.close();
  }
}

/** The copy that one run has to itself. */
export class RunCopy {
  readonly path: string;
  /** Whether the run may still be writing, so that no other one can use the copy. */
  isAbandoned = false;
  readonly #copies: RunCopies;
  readonly #copy: WorkingCopy;
  #usesProject: boolean;
  #copying: Promise<void> = Promise.resolve();

  constructor(copies: RunCopies, copy: WorkingCopy, usesProject: boolean) {
    this.path = copy.path;
    this.#copies = copies;
    this.#copy = copy;
    this.#usesProject = usesProject;
  }

  /** Sentences about the files beyond the module that this run may have missed. */
  get warnings(): readonly string[] {
    return this.#usesProject ? this.#copies.files.project.warnings : [];
  }

  /** Returns the real path of a part that the copy lacks, and that the run has looked for. */
  missedPart({ missing, listed }: Lookups): string | undefined {
    const { files } = this.#copies;
    const leftOut = [...files.module.leftOut, ...(this.#usesProject ? files.project.leftOut : [])];
    return leftOut.find((real) => {
      const part = pathInRun(files.layout, real);
      const isInPart = (path: string) => `${path}/`.startsWith(`${part}/`);
      return listed.includes(posix.dirname(part)) || missing.some(isInPart);
    });
  }

  /** Adds the rest of the project. The run must wait meanwhile. */
  addProject(): Promise<void> {
    this.#usesProject = true;
    this.#copies.pool.hasProject = true;
    return this.#enqueue(() => this.#copy.extend(this.#copies.content));
  }

  /** Prepares for another execution of the same run. */
  restore(): Promise<void> {
    return this.#enqueue(() => this.#copy.restore(this.#copies.content));
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#copying = this.#copying.then(work);
    return this.#copying;
  }

  /** A run that is stopped does not wait for its files, and the next must not begin before. */
  async settle(): Promise<void> {
    try {
      await this.#copying;
    } catch {
      // Whoever has asked for the files reports the error.
      this.isAbandoned = true;
    }
  }

  /** Limits the search for changes to these paths, unless they are unknown. See FileUses. */
  setWritten(paths: readonly string[] | undefined): void {
    this.#copy.suspects = paths && [...this.#copies.ownEntries.keys(), ...paths];
  }

  filesLeft(): ReadonlyMap<string, LeftFile> {
    return filesLeftIn(this.#copy, this.#copies.files.layout);
  }

  /** Returns the real path of a tracked file that the run has changed in its copy. */
  discardedChange(): string | undefined {
    return this.#copies.discarded.exampleIn(this.#copy);
  }

  release(): void {
    if (this.isAbandoned) this.#copies.pool.discard(this.#copy);
    else this.#copies.pool.release(this.#copy);
  }
}
