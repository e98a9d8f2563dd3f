import type {} from "./web-assembly.ts";

/** An instance whose memory has grown beyond this is left to the garbage collector. */
const maxReusedBytes = 64 * 1024 ** 2;
const chunkBytes = 16 * 1024;
const zeros = Buffer.alloc(chunkBytes);

/** An instance that is in use. */
export interface Lease {
  readonly instance: WebAssembly.Instance;
  /** The size of its memory, without the growth that earlier processes have caused. */
  usedBytes(): number;
  release(): void;
}

interface Slot {
  readonly instance: WebAssembly.Instance;
  readonly links: readonly Link[];
}

/** An import of an instance, which leads to the function of the process that has the instance. */
interface Link {
  readonly module: string;
  readonly name: string;
  call: (sp: number) => void;
}

/** Keeps an idle instance from retaining its last process. */
const unlinked = () => {};

/**
 * The instances of one program on one thread. They are reused, because V8 frees the memory of an
 * instance only in a full garbage collection, and would need about one for each process.
 */
export class InstancePool {
  readonly #module: WebAssembly.Module;
  readonly #isReusable: boolean;
  readonly #idle: Slot[] = [];
  /** A copy of the memory of a new instance. */
  #initial: Buffer | undefined;

  /** `isReusable`: whether the program runs in the same way if it starts with more memory. */
  constructor(module: WebAssembly.Module, isReusable: boolean) {
    this.#module = module;
    this.#isReusable = isReusable;
  }

  acquire(imports: WebAssembly.Imports): Lease {
    const idle = this.#idle.pop();
    const slot = idle ?? this.#create(imports);
    const { instance, links } = slot;
    const memory = () => instance.exports.mem.buffer;
    this.#initial ??= Buffer.from(memory().slice(0));
    if (idle) restore(Buffer.from(memory()), this.#initial);
    for (const link of links) link.call = imports[link.module]![link.name]!;
    const inheritedBytes = memory().byteLength - this.#initial.length;
    return {
      instance,
      usedBytes: () => memory().byteLength - inheritedBytes,
      release: () => {
        for (const link of links) link.call = unlinked;
        if (this.#isReusable && memory().byteLength <= maxReusedBytes) this.#idle.push(slot);
      },
    };
  }

  #create(imports: WebAssembly.Imports): Slot {
    const links: Link[] = [];
    const forwarded = mapValues(imports, (functions, module) =>
      mapValues(functions, (call, name) => {
        const link = { module, name, call };
        links.push(link);
        return (sp: number) => link.call(sp);
      }),
    );
    return { instance: new WebAssembly.Instance(this.#module, forwarded), links };
  }
}

/** Writes only where the memory differs, so that pages that were never used stay unallocated. */
function restore(memory: Buffer, initial: Buffer): void {
  for (let at = 0; at < memory.length; at += chunkBytes) {
    const wanted = at < initial.length ? initial.subarray(at, at + chunkBytes) : zeros;
    if (wanted.compare(memory, at, at + chunkBytes) !== 0) wanted.copy(memory, at);
  }
}

function mapValues<T, U>(object: Readonly<Record<string, T>>, map: (value: T, key: string) => U) {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value, key)]));
}
