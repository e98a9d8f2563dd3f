/** The memory of an instance. Its buffer is replaced when it grows. */
export interface Memory {
  readonly buffer: ArrayBuffer;
}

/**
 * Views of a process's memory. They are kept, because creating one costs more than most calls to
 * the host, and are created again when they are empty, which happens when the memory grows.
 */
export class MemoryViews {
  readonly #memory: Memory;
  #bytes = new Uint8Array();
  #words = new Int32Array();
  #data = new DataView(this.#bytes.buffer);

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  get bytes(): Uint8Array {
    if (this.#bytes.length === 0) this.#renew();
    return this.#bytes;
  }

  get words(): Int32Array {
    if (this.#bytes.length === 0) this.#renew();
    return this.#words;
  }

  get data(): DataView {
    if (this.#bytes.length === 0) this.#renew();
    return this.#data;
  }

  /** Returns a view of some bytes, which is valid until the process runs again. */
  bufferAt(address: number, length: number): Buffer {
    return Buffer.from(this.bytes.buffer, address, length);
  }

  #renew(): void {
    const { buffer } = this.#memory;
    this.#bytes = new Uint8Array(buffer);
    this.#words = new Int32Array(buffer);
    this.#data = new DataView(buffer);
  }
}
