/** Available on every platform. This package is compiled without platform types. */
declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  encoding: "utf-8",
  options: { readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };

/** Up to this length a loop is faster than TextEncoder and TextDecoder. */
const MAX_SHORT_TEXT = 64;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** A byte buffer that grows as it is written. */
export class ByteWriter {
  bytes: Uint8Array;
  length: number;

  constructor(capacity: number) {
    this.bytes = new Uint8Array(capacity);
    this.length = 0;
  }

  /** Makes room for `count` more bytes. */
  reserve(count: number): void {
    const needed = this.length + count;
    if (needed <= this.bytes.length) return;
    const grown = new Uint8Array(Math.max(needed, 2 * this.bytes.length));
    grown.set(this.bytes.subarray(0, this.length));
    this.bytes = grown;
  }

  byte(value: number): void {
    this.reserve(1);
    this.bytes[this.length++] = value;
  }

  /** Writes an integer in [0, 2^53) as LEB128. */
  varint(value: number): void {
    this.reserve(MAX_VARINT_BYTES);
    let rest = value;
    // Shifts work on 32 bits only.
    while (rest > 0x7fffffff) {
      this.bytes[this.length++] = (rest & 0x7f) | 0x80;
      rest = Math.floor(rest / 128);
    }
    while (rest >= 0x80) {
      this.bytes[this.length++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.bytes[this.length++] = rest;
  }

  float64(value: number): void {
    this.reserve(8);
    new DataView(this.bytes.buffer, this.bytes.byteOffset).setFloat64(this.length, value, true);
    this.length += 8;
  }

  copy(source: Uint8Array): void {
    this.reserve(source.length);
    this.bytes.set(source, this.length);
    this.length += source.length;
  }

  /** Writes the length in bytes, then the text in UTF-8. */
  text(value: string): void {
    if (value.length <= MAX_SHORT_TEXT && this.shortAscii(value)) return;
    const encoded = encoder.encode(value);
    this.varint(encoded.length);
    this.copy(encoded);
  }

  /** Returns false, and writes nothing, if a character is not ASCII. */
  private shortAscii(value: string): boolean {
    this.reserve(1 + value.length);
    let at = this.length;
    this.bytes[at++] = value.length;
    for (let i = 0; i < value.length; i += 1) {
      const unit = value.charCodeAt(i);
      if (unit >= 0x80) return false;
      this.bytes[at++] = unit;
    }
    this.length = at;
    return true;
  }
}

/** 2^53 - 1 in groups of seven bits. */
export const MAX_VARINT_BYTES = 8;

/** Reads the output of ByteWriter. */
export class ByteReader {
  readonly bytes: Uint8Array;
  offset = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  byte(): number {
    return this.bytes[this.offset++]!;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    let byte = this.byte();
    while (byte >= 0x80) {
      value += (byte & 0x7f) * scale;
      scale *= 128;
      byte = this.byte();
    }
    return value + byte * scale;
  }

  float64(): number {
    const { buffer, byteOffset } = this.copy(8);
    return new DataView(buffer, byteOffset).getFloat64(0, true);
  }

  copy(count: number): Uint8Array {
    this.offset += count;
    return this.bytes.slice(this.offset - count, this.offset);
  }

  text(): string {
    const length = this.varint();
    const start = this.offset;
    this.offset += length;
    if (length <= MAX_SHORT_TEXT) {
      let text = "";
      let i = start;
      for (; i < this.offset && this.bytes[i]! < 0x80; i += 1)
        text += String.fromCharCode(this.bytes[i]!);
      if (i === this.offset) return text;
    }
    return decoder.decode(this.bytes.subarray(start, this.offset));
  }
}
