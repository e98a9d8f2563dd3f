// Rewrites a WebAssembly binary of Go so that V8 makes faster code of it. Go's compiler sends every
// jump through one `br_table`, because a goroutine must be able to resume in the middle of a
// function. Here jumps are direct, and only such a goroutine takes the table. The program writes
// the same bytes to its memory and makes the same calls to the host, so a seed has the same run.

import { Reader, Writer } from "./encoding.ts";
import { FunctionWriter, type Rewriting } from "./function-writer.ts";
import { inlinableCode } from "./inlining.ts";
import { readFunction, type Span } from "./segments.ts";

/** Part of the key of cached results. Increase it when `restructure` writes something else. */
export const restructureRevision = 3;

const headerBytes = 8;
const sections = { imports: 2, code: 10 };

/** Throws if the binary has code that the known versions of Go do not write. */
export function restructure(binary: Uint8Array): Uint8Array {
  // Not a Buffer, so that V8 sees one kind of array.
  const bytes = new Uint8Array(binary.buffer, binary.byteOffset, binary.length);
  const out = new Writer(Math.ceil(1.25 * bytes.length));
  out.copy(bytes, 0, headerBytes);
  let importedFunctions = 0;
  for (const reader = new Reader(bytes, headerBytes); reader.at < bytes.length; ) {
    const start = reader.at;
    const id = reader.byte();
    const size = reader.number();
    const end = reader.at + size;
    // Go imports nothing but functions.
    if (id === sections.imports) importedFunctions = reader.number();
    if (id === sections.code) {
      out.byte(id);
      out.sized(() => writeCode(reader, out, importedFunctions));
    } else out.copy(bytes, start, end);
    reader.at = end;
  }
  return out.written;
}

function writeCode(reader: Reader, out: Writer, importedFunctions: number): void {
  const { bytes } = reader;
  const bodies: Span[] = [];
  const inlined = new Map<number, Span>();
  for (let count = reader.number(); count > 0; count--) {
    const size = reader.number();
    const body = { from: reader.at, to: reader.at + size };
    const code = inlinableCode(bytes, body);
    if (code !== undefined) inlined.set(importedFunctions + bodies.length, code);
    bodies.push(body);
    reader.at = body.to;
  }
  out.number(bodies.length);
  for (const body of bodies) out.sized(() => writeFunction({ bytes, out, inlined }, body));
}

function writeFunction(rewriting: Rewriting, body: Span): void {
  const { bytes, out, inlined } = rewriting;
  const goFunction = readFunction(bytes, body, inlined);
  if (goFunction === undefined) out.copy(bytes, body.from, body.to);
  else new FunctionWriter(rewriting, goFunction).write();
}
