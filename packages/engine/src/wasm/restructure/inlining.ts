// Inlines small functions. Go's compiler leaves calls to those that it expects to be intrinsics or
// assembly, such as the atomic operations. A goroutine that resumes in one enters the original.

import { opensLabel, ops, Reader, types, usesLocal, type Writer } from "./encoding.ts";
import { goLocals, readPrologue, type Span } from "./segments.ts";

const maxInlinedBytes = 120;
/** The number of 64-bit locals that a caller provides. */
export const inlinedLocals = 4;

/** Returns the code of a function after its prologue, or undefined if it cannot be inlined. */
export function inlinableCode(bytes: Uint8Array, body: Span): Span | undefined {
  if (body.to - body.from > maxInlinedBytes) return undefined;
  const reader = new Reader(bytes, body.from);
  const [stackPointer, registers, ...others] = readPrologue(reader) ?? [];
  const fits = !registers || (registers.type === types.i64 && registers.count <= inlinedLocals);
  if (stackPointer?.count !== 1 || !fits || others.length > 0) return undefined;
  const from = reader.at;
  while (reader.at < body.to) {
    const op = reader.instruction();
    if (usesLocal(op) && reader.operand === goLocals.counter) return undefined;
  }
  return { from, to: body.to };
}

/**
 * Writes the code in place of a `call`. It shares the caller's copy of the stack pointer, which is
 * current before a call and is loaded again after it.
 */
export function writeInlined(out: Writer, bytes: Uint8Array, code: Span, firstLocal: number): void {
  // The argument is the program counter.
  out.byte(ops.drop);
  // The function's own `end` closes this block.
  out.instruction(ops.block, types.i32);
  let depth = 0;
  for (const reader = new Reader(bytes, code.from); reader.at < code.to; ) {
    const from = reader.at;
    const op = reader.instruction();
    const register = reader.operand - goLocals.stackPointer - 1;
    if (usesLocal(op) && register >= 0) out.instruction(op, firstLocal + register);
    else if (op === ops.return) out.instruction(ops.br, depth);
    else out.copy(bytes, from, reader.at);
    if (opensLabel(op)) depth++;
    else if (op === ops.end) depth--;
  }
}
