// Reads and writes the binary format of WebAssembly, as far as Go's compiler uses it.

export const ops = {
  unreachable: 0x00,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  brTable: 0x0e,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  drop: 0x1a,
  localGet: 0x20,
  localSet: 0x21,
  globalGet: 0x23,
  i64Load: 0x29,
  i64Store: 0x37,
  i32Const: 0x41,
  i64Const: 0x42,
  i32Sub: 0x6b,
  /** These two have the prefix 0xfc. */
  memoryCopy: 0xfc0a,
  memoryFill: 0xfc0b,
} as const;

export const types = { none: 0x40, i32: 0x7f, i64: 0x7e } as const;

const prefix = 0xfc;
const operands = { unknown: 0, none: 1, one: 2, two: 3, table: 4, f32: 5, f64: 6, prefixed: 7 };

/** What follows each opcode. A `fill` gets its first opcode, and its last plus one. */
const operandsOf = new Uint8Array(256)
  .fill(operands.none, 0x00, 0x02) // unreachable, nop
  .fill(operands.one, 0x02, 0x05) // block, loop, if
  .fill(operands.none, 0x05, 0x06) // else
  .fill(operands.none, 0x0b, 0x0c) // end
  .fill(operands.one, 0x0c, 0x0e) // br, br_if
  .fill(operands.table, 0x0e, 0x0f) // br_table
  .fill(operands.none, 0x0f, 0x10) // return
  .fill(operands.one, 0x10, 0x11) // call
  .fill(operands.two, 0x11, 0x12) // call_indirect
  .fill(operands.none, 0x1a, 0x1c) // drop, select
  .fill(operands.one, 0x20, 0x25) // variables
  .fill(operands.two, 0x28, 0x3f) // loads and stores
  .fill(operands.one, 0x3f, 0x43) // the memory's size, and integer constants
  .fill(operands.f32, 0x43, 0x44)
  .fill(operands.f64, 0x44, 0x45)
  .fill(operands.none, 0x45, 0xc5) // arithmetic
  .fill(operands.prefixed, prefix, prefix + 1);

export const opensLabel = (op: number) => op >= ops.block && op <= ops.if;

export class Reader {
  readonly bytes: Uint8Array;
  at: number;
  /**
   * The first operand of the latest instruction, without a sign. So a negative constant appears as
   * some positive number; see `isConstantNegative`.
   */
  operand = 0;
  /** The labels of the latest `br_table`, with the default last. */
  table: readonly number[] = [];

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  byte(): number {
    return this.bytes[this.at++]!;
  }

  /** Reads an unsigned LEB128 number. Exact up to 2^31. */
  number(): number {
    let byte = this.byte();
    let value = byte & 0x7f;
    for (let shift = 7; byte > 0x7f; shift += 7) {
      byte = this.byte();
      value |= (byte & 0x7f) << shift;
    }
    return value;
  }

  /** Whether the constant that was just read has its sign bit set. */
  get isConstantNegative(): boolean {
    return (this.bytes[this.at - 1]! & 0x40) !== 0;
  }

  /** Reads an instruction, and returns its opcode. Throws if it is unknown. */
  instruction(): number {
    const op = this.byte();
    const kind = operandsOf[op];
    if (kind === operands.none) return op;
    if (kind !== operands.one && kind !== operands.two) return this.#rareInstruction(op);
    this.operand = this.number();
    if (kind === operands.two) this.number();
    return op;
  }

  #rareInstruction(first: number): number {
    const kind = operandsOf[first];
    const op = kind === operands.prefixed ? (prefix << 8) | this.byte() : first;
    const isSaturatingConversion = op >= 0xfc00 && op <= 0xfc07;
    if (kind === operands.table) this.table = this.#labels();
    else if (kind === operands.f32) this.at += 4;
    else if (kind === operands.f64) this.at += 8;
    else if (op === ops.memoryCopy) this.at += 2;
    else if (op === ops.memoryFill) this.at += 1;
    else if (!isSaturatingConversion) throw new Error(`unknown instruction 0x${op.toString(16)}`);
    return op;
  }

  #labels(): number[] {
    const labels = [];
    for (let count = this.number(); count >= 0; count--) labels.push(this.number());
    return labels;
  }
}

/** The bytes of a size that is written before it is known. LEB128 allows such padding. */
const sizeBytes = 5;

export class Writer {
  #bytes: Uint8Array;
  #length = 0;

  constructor(expectedBytes: number) {
    this.#bytes = new Uint8Array(expectedBytes);
  }

  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  byte(value: number): void {
    if (this.#length === this.#bytes.length) this.#grow(1);
    this.#bytes[this.#length++] = value;
  }

  number(value: number): void {
    this.#numberUpTo(0x7f, value);
  }

  instruction(op: number, operand: number): void {
    this.byte(op);
    this.number(operand);
  }

  /** Writes `i32.const`. The value must not be negative. */
  constant(value: number): void {
    this.byte(ops.i32Const);
    this.#numberUpTo(0x3f, value);
  }

  copy(source: Uint8Array, from: number, to: number): void {
    if (this.#length + to - from > this.#bytes.length) this.#grow(to - from);
    const bytes = this.#bytes;
    let length = this.#length;
    // Most ranges are so short that a view for `set` would cost more.
    for (let at = from; at < to; at++) bytes[length++] = source[at]!;
    this.#length = length;
  }

  /** Writes the size of what `write` writes before it. */
  sized(write: () => void): void {
    const start = this.#length;
    for (let count = 0; count < sizeBytes; count++) this.byte(0);
    write();
    const size = this.#length - start - sizeBytes;
    for (let digit = 0; digit < sizeBytes; digit++) {
      const continues = digit < sizeBytes - 1 ? 0x80 : 0;
      this.#bytes[start + digit] = ((size >>> (7 * digit)) & 0x7f) | continues;
    }
  }

  #numberUpTo(largestLastByte: number, value: number): void {
    let rest = value;
    for (; rest > largestLastByte; rest >>>= 7) this.byte((rest & 0x7f) | 0x80);
    this.byte(rest);
  }

  #grow(count: number): void {
    const larger = new Uint8Array(2 * (this.#length + count));
    larger.set(this.#bytes);
    this.#bytes = larger;
  }
}
