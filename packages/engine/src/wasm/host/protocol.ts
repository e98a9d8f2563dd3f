// How a process calls the host. runtime/library/runtime/host_js.go is the other side.

/** A process makes a call by writing to the file descriptor of its kind. */
const callNames = [
  ...["text", "numbers", "encoded", "spend", "join", "note", "wantedNotes", "event"],
  ...["switch", "realTime"],
  ...["heading", "beginStacks", "endStacks", "nextReady", "numberOf", "setName"],
  ...["start", "wait", "kill", "listen", "dial", "accept", "read", "write", "close", "sources"],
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

/** The offsets of the fields of `raftStressState`. */
const offsets = {
  ...{ nowNs: 32, shareAtNs: 40 },
  ...{ turns: 48, number: 52, handle: 56, goroutine: 60, result: 64 },
  ...{ isViolated: 68, isFree: 69, hasPrograms: 70, printsStacks: 71, isPaused: 72 },
  mayChooseProcess: 73,
};
type TimeField = "nowNs" | "shareAtNs";
type NumberField = "turns" | "number" | "handle" | "goroutine" | "result";
type Flag = Exclude<keyof typeof offsets, TimeField | NumberField>;

/** The length of the first fields, which all processes of a run share. */
export const sharedBytes = offsets.nowNs;
const stateBytes = 80;

/** Reads and writes `raftStressState` in the memory of a process. */
export class ProcessState {
  #memory: { readonly buffer: ArrayBuffer } = { buffer: new ArrayBuffer(stateBytes) };
  #address = 0;
  #bytes = new Uint8Array();
  #view = new DataView(this.#memory.buffer);

  /** Copies the values into the process, once it has said where its variable is. */
  moveTo(memory: { readonly buffer: ArrayBuffer }, address: number): void {
    new Uint8Array(memory.buffer).set(this.#currentBytes(), address);
    this.#memory = memory;
    this.#address = address;
    this.#bytes = new Uint8Array();
  }

  /** A view of the fields that the processes share. */
  get shared(): Uint8Array {
    return this.#currentBytes().subarray(0, sharedBytes);
  }

  is(flag: Flag): boolean {
    return this.#currentBytes()[offsets[flag]] === 1;
  }

  setFlag(flag: Flag, value: boolean): void {
    this.#currentBytes()[offsets[flag]] = Number(value);
  }

  get(field: NumberField): number {
    return this.#currentView().getInt32(offsets[field], true);
  }

  set(field: NumberField, value: number): void {
    this.#currentView().setInt32(offsets[field], value, true);
  }

  setTime(field: TimeField, ns: number): void {
    this.#currentView().setFloat64(offsets[field], ns, true);
  }

  #currentBytes(): Uint8Array {
    // Create the views again if they are empty, which happens when the memory grows.
    if (this.#bytes.length === 0) {
      this.#bytes = new Uint8Array(this.#memory.buffer, this.#address, stateBytes);
      this.#view = new DataView(this.#memory.buffer, this.#address, stateBytes);
    }
    return this.#bytes;
  }

  #currentView(): DataView {
    this.#currentBytes();
    return this.#view;
  }
}
