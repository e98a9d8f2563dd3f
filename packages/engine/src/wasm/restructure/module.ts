// Rewrites a WebAssembly binary of Go so that V8 makes faster code of it. Go's compiler sends every
// jump through one `br_table`, because a goroutine must be able to resume in the middle of a
// function. Here jumps are direct, and only such a goroutine takes the table. The program writes
// the same bytes to its memory and makes the same calls to the host, so a seed has the same run.

import { Reader, Writer } from "./encoding.ts";
import { FunctionWriter } from "./function-writer.ts";
import { readFunction } from "./segments.ts";

/** Part of the key of cached results. Increase it when `restructure` writes something else. */
export const restructureRevision = 4;

const headerBytes = 8;
const codeSection = 10;

/** Throws if the binary has code that the known versions of Go do not write. */
export function restructure(binary: Uint8Array): Uint8Array {
  // Not a Buffer, so that V8 sees one kind of array.
  const bytes = new Uint8Array(binary.buffer, binary.byteOffset, binary.length);
  const out = new Writer(Math.ceil(1.25 * bytes.length));
  out.copy(bytes, 0, headerBytes);
  for (const reader = new Reader(bytes, headerBytes); reader.at < bytes.length; ) {
    const start = reader.at;
    const id = reader.byte();
    const size = reader.number();
    const end = reader.at + size;
    if (id === codeSection) {
      out.byte(id);
      out.sized(() => writeCode(reader, out));
    } else out.copy(bytes, start, end);
    reader.at = end;
  }
  return out.written;
}

function writeCode(reader: Reader, out: Writer): void {
  const { bytes } = reader;
  const functions = reader.number();
  out.number(functions);
  for (let index = 0; index < functions; index++) {
    const size = reader.number();
    const body = { from: reader.at, to: reader.at + size };
    const goFunction = readFunction(bytes, body);
    out.sized(() => {
      if (goFunction === undefined) out.copy(bytes, body.from, body.to);
      else new FunctionWriter(bytes, goFunction, out).write();
    });
    reader.at = body.to;
  }
}
