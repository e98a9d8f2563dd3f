// Inlines small functions that Go's compiler must not, such as the atomic operations. The calls
// still push their return addresses, so Go's stacks are the same, and a goroutine that resumes in
// such a function enters the original.

import { opensLabel, ops, Reader, types, usesLocal, type Writer } from "./encoding.ts";
import { goLocals, readFunction, type Span } from "./segments.ts";

const maxInlinedBytes = 120;
/** The number of 64-bit locals that a caller provides. */
export const inlinedLocals = 4;

const nothingInlined = new Map<number, never>();

/** Returns all that a call of a function runs, or undefined if it cannot be inlined. */
export function inlinableCode(bytes: Uint8Array, body: Span): Span | undefined {
  if (body.to - body.from > maxInlinedBytes) return undefined;
  const goFunction = readFunction(bytes, body, nothingInlined);
  if (goFunction === undefined) return undefined;
  const [stackPointer, registers, ...others] = goFunction.locals;
  const fits = !registers || (registers.type === types.i64 && registers.count <= inlinedLocals);
  if (stackPointer?.count !== 1 || !fits || others.length > 0) return undefined;
  const first = goFunction.segments[0]!;
  if (first.fallsThrough || first.successors.length > 0 || first.hasCall) return undefined;
  return { from: first.from, to: first.to };
}

/**
 * Writes the code in place of a `call`. It shares the caller's copy of the stack pointer, which is
 * current before a call and is loaded again after it.
 */
export function writeInlined(out: Writer, bytes: Uint8Array, code: Span, firstLocal: number): void {
  // The argument is the program counter.
  out.byte(ops.drop);
  out.instruction(ops.block, types.i32);
  out.instruction(ops.block, types.none);
  let depth = 0;
  for (const reader = new Reader(bytes, code.from); reader.at < code.to; ) {
    const from = reader.at;
    const op = reader.instruction();
    const register = reader.operand - goLocals.stackPointer - 1;
    // The code has no jumps.
    const unwinds = (op === ops.br || op === ops.brIf) && reader.operand >= depth;
    if (usesLocal(op) && register >= 0) out.instruction(op, firstLocal + register);
    else if (unwinds) out.instruction(op, depth);
    else if (op === ops.return) out.instruction(ops.br, depth + 1);
    else out.copy(bytes, from, reader.at);
    if (opensLabel(op)) depth++;
    else if (op === ops.end) depth--;
  }
  out.byte(ops.end);
  out.constant(1);
  out.byte(ops.end);
}
