import { appendFile, mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Entry } from "./messages.ts";

interface Snapshot {
  index: number;
  term: number;
  data?: string;
}

/**
 * The persistent state of a node. Each method changes the fields only after the files, and must
 * finish before the next one is called.
 */
export class FileStore {
  term = 0;
  votedFor: string | null = null;
  snapshot: Snapshot = { index: 0, term: 0 };
  entries: Entry[] = [];
  readonly #voteFile: string;
  /** One JSON value on each line: the snapshot, then the entries. */
  readonly #logFile: string;

  private constructor(directory: string) {
    this.#voteFile = join(directory, "vote.json");
    this.#logFile = join(directory, "log.jsonl");
  }

  static async open(directory: string): Promise<FileStore> {
    await mkdir(directory, { recursive: true });
    const store = new FileStore(directory);
    const [vote, log] = [await read(store.#voteFile), await read(store.#logFile)];
    if (vote !== undefined) Object.assign(store, JSON.parse(vote));
    if (log === undefined) await store.rewriteLog(store.snapshot, []);
    else [store.snapshot, ...store.entries] = JSON.parse(`[${log.trim().replaceAll("\n", ",")}]`);
    return store;
  }

  get lastIndex(): number {
    return this.snapshot.index + this.entries.length;
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.snapshot.index - 1];
  }

  termAt(index: number): number | undefined {
    return index === this.snapshot.index ? this.snapshot.term : this.entryAt(index)?.term;
  }

  entriesAfter(index: number): Entry[] {
    return this.entries.slice(index - this.snapshot.index);
  }

  async saveVote(term: number, votedFor: string | null): Promise<void> {
    await replace(this.#voteFile, JSON.stringify({ term, votedFor }));
    this.term = term;
    this.votedFor = votedFor;
  }

  /** Replaces all entries after `index`. */
  async saveEntries(index: number, entries: Entry[]): Promise<void> {
    if (index < this.lastIndex) {
      const kept = this.entries.slice(0, index - this.snapshot.index);
      return this.rewriteLog(this.snapshot, [...kept, ...entries]);
    }
    await appendFile(this.#logFile, lines(entries), { flush: true });
    this.entries.push(...entries);
  }

  async rewriteLog(snapshot: Snapshot, entries: Entry[]): Promise<void> {
    await replace(this.#logFile, lines([snapshot, ...entries]));
    this.snapshot = snapshot;
    this.entries = entries;
  }
}

function lines(values: unknown[]): string {
  return values.map((value) => `${JSON.stringify(value)}\n`).join("");
}

/** A crash leaves either the old contents or the new ones. */
async function replace(file: string, text: string): Promise<void> {
  await writeFile(`${file}.tmp`, text, { flush: true });
  await rename(`${file}.tmp`, file);
}

async function read(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
