// How a process calls the host. runtime/library/runtime/host_js.go is the other side.
import { MemoryViews } from "./memory.ts";

/** A process makes a call by writing to the file descriptor of its kind. */
const callNames = [
  ...["text", "numbers", "encoded", "spend", "join", "note", "wantedNotes", "event"],
  ...["switch", "realTime"],
  ...["heading", "beginStacks", "endStacks", "nextReady", "numberOf", "setName"],
  ...["start", "wait", "kill", "listen", "dial", "accept", "read", "write", "close", "sources"],
  ...["refused", "listening"],
] as const;

export type CallName = (typeof callNames)[number];

/** Returns undefined for stdout and stderr. */
export function callOf(file: number): CallName | undefined {
  return file > 2 ? callNames[file - 2 ** 20] : undefined;
}

/** The result of a call that the goroutine must repeat once it has been woken. */
export const blocked = -(2 ** 31);

/** Wakes a goroutine that is blocked in a call. */
export type Wake = () => void;

/** The offsets of the fields of `raftStressState`, by their type. */
export const timeFields = { nowNs: 48, shareAtNs: 56 } as const;
export const numberFields = {
  /** The lower half of the hash that changes whenever a goroutine continues. */
  switchHash: 0,
  turns: 64,
  number: 68,
  handle: 72,
  goroutine: 76,
  result: 80,
} as const;
export const flagFields = {
  isViolated: 84,
  isFree: 85,
  hasPrograms: 86,
  printsStacks: 87,
  isPaused: 88,
  mayChooseProcess: 89,
} as const;
type OffsetIn<Fields> = Fields[keyof Fields];

/** The number of 32-bit words in the first fields, which all processes of a run share. */
export const sharedWords = timeFields.nowNs / 4;
const stateBytes = 96;

/** Reads and writes `raftStressState` in the memory of a process. */
export class ProcessState {
  #memory = new MemoryViews({ buffer: new ArrayBuffer(stateBytes) });
  #address = 0;

  /** Copies the values into the process, once it has said where its variable is. */
  moveTo(memory: MemoryViews, address: number): void {
    memory.bytes.set(this.#memory.bufferAt(this.#address, stateBytes), address);
    this.#memory = memory;
    this.#address = address;
  }

  getShared(target: Int32Array): void {
    const { words } = this.#memory;
    for (let at = 0; at < sharedWords; at++) target[at] = words[(this.#address >> 2) + at]!;
  }

  setShared(source: Int32Array): void {
    const { words } = this.#memory;
    for (let at = 0; at < sharedWords; at++) words[(this.#address >> 2) + at] = source[at]!;
  }

  is(flag: OffsetIn<typeof flagFields>): boolean {
    return this.#memory.bytes[this.#address + flag] === 1;
  }

  setFlag(flag: OffsetIn<typeof flagFields>, value: boolean): void {
    this.#memory.bytes[this.#address + flag] = Number(value);
  }

  get(field: OffsetIn<typeof numberFields>): number {
    return this.#memory.data.getInt32(this.#address + field, true);
  }

  set(field: OffsetIn<typeof numberFields>, value: number): void {
    this.#memory.data.setInt32(this.#address + field, value, true);
  }

  setTime(field: OffsetIn<typeof timeFields>, ns: number): void {
    this.#memory.data.setFloat64(this.#address + field, ns, true);
  }
}
