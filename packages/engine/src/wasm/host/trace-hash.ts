import { createHash } from "node:crypto";

const batchBytes = 16 * 1024;

/** The SHA-256 of a run's many small pieces. They are collected, because each update is slow. */
export class TraceHash {
  readonly #hash = createHash("sha256");
  readonly #batch = new Uint8Array(batchBytes);
  readonly #batchData = new DataView(this.#batch.buffer);
  #length = 0;

  /** The text must be ASCII, and short. */
  addText(text: string): void {
    if (this.#length + text.length > batchBytes) this.#flush();
    for (let at = 0; at < text.length; at++) this.#batch[this.#length++] = text.charCodeAt(at);
  }

  addWords(words: Int32Array): void {
    for (let at = 0; at < words.length; at++) {
      if (this.#length + 4 > batchBytes) this.#flush();
      this.#batchData.setInt32(this.#length, words[at]!, true);
      this.#length += 4;
    }
  }

  finish(): string {
    this.#flush();
    return this.#hash.digest("hex").slice(0, 16);
  }

  #flush(): void {
    this.#hash.update(this.#batch.subarray(0, this.#length));
    this.#length = 0;
  }
}
