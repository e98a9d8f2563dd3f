import { rmSync, writeFileSync } from "node:fs";
import { succeeds } from "@raft-stress/system/attempt";
import { internalFile } from "@raft-stress/system/own-files";

export function isDiskFull(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  return code === "ENOSPC" || code === "EDQUOT";
}

/**
 * A file that reserves disk space, so that the results can still be written when the disk is full.
 */
export class DiskReserve {
  #file: string | undefined;
  #bytes = 0;

  /** Reserves at least this many bytes, or as many as the disk has left. */
  reserve(directory: string, bytes: number): void {
    if (bytes <= this.#bytes) return;
    this.#file = internalFile(directory, "reserve");
    // Reserve twice as much, so that the file is rarely rewritten.
    this.#bytes = 2 * bytes;
    try {
      rmSync(this.#file, { force: true });
      writeFileSync(this.#file, Buffer.alloc(this.#bytes), { flag: "wx" });
    } catch {
      // Ignore the error: a partial reservation still helps, and no results have been lost yet.
    }
  }

  /** Frees the space. Reports whether any was held. */
  release(): boolean {
    const file = this.#file;
    if (file === undefined) return false;
    this.#file = undefined;
    this.#bytes = 0;
    return succeeds(() => rmSync(file));
  }
}
