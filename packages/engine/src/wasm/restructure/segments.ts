// Takes apart a function in the form that the package `wasm` of Go's assembler gives it:
//
//     global.get SP, local.set 1
//     block                          ; left to switch goroutines; may be missing
//       loop                         ; the target of every jump; may be missing
//         block block block
//           local.get 0, br_table    ; the dispatcher. Local 0 is the program counter.
//         end  SEGMENT 0  end  SEGMENT 1  end  SEGMENT 2
//       end
//       unreachable
//     end
//     i32.const 1

import { opensLabel, ops, Reader } from "./encoding.ts";

/** The locals that every function with Go's calling convention begins with. */
export const goLocals = { counter: 0, stackPointer: 1 } as const;

/** A range of bytes of the module. */
interface Span {
  readonly from: number;
  readonly to: number;
}

/**
 * Instructions of a segment that are not copied as they are. `value` is the segment of a `jump`,
 * the opcode of an `unwind`, and the bytes of a `copy` or a `clear`.
 */
export interface Edit extends Span {
  readonly kind: "jump" | "unwind" | "copy" | "clear";
  readonly value: number;
  /** How many of the segment's own labels are open. */
  readonly depth: number;
}

/** Code that is entered only at its beginning: a basic block, or the part of one after a call. */
export interface Segment extends Span {
  readonly edits: readonly Edit[];
  /** The segments that can run next. */
  readonly successors: readonly number[];
  readonly fallsThrough: boolean;
  /** Whether it calls a function unconditionally. Go ends the segment after such a call. */
  readonly hasCall: boolean;
}

interface LocalGroup {
  readonly count: number;
  readonly type: number;
}

export interface GoFunction {
  readonly locals: readonly LocalGroup[];
  /** The segment for each value of the program counter. The last is that of all larger values. */
  readonly table: readonly number[];
  readonly segments: readonly Segment[];
}

/** Copies and clears of these sizes are faster as loads and stores than as calls into V8. */
const expandedBytes = { least: 8, most: 256 };

/**
 * Reads the locals and the prologue. Returns undefined for one of the few functions of the runtime
 * that have another calling convention.
 */
function readPrologue(reader: Reader): readonly LocalGroup[] | undefined {
  const locals = [];
  for (let groups = reader.number(); groups > 0; groups--)
    locals.push({ count: reader.number(), type: reader.byte() });
  const loadsStackPointer =
    readIf(reader, ops.globalGet, 0) && readIf(reader, ops.localSet, goLocals.stackPointer);
  return loadsStackPointer ? locals : undefined;
}

/** Reads the next instruction, and reports whether it is the given one. */
function readIf(reader: Reader, op: number, operand: number): boolean {
  return reader.instruction() === op && reader.operand === operand;
}

/** The labels around the segments. */
interface Frame {
  readonly lastSegment: number;
  readonly hasLoop: boolean;
  readonly hasUnwind: boolean;
}

/** Returns undefined if the function has no dispatcher. Throws if its form is unexpected. */
export function readFunction(bytes: Uint8Array, body: Span): GoFunction | undefined {
  const reader = new Reader(bytes, body.from);
  const locals = readPrologue(reader);
  if (locals === undefined) return undefined;
  let blocks = 0;
  let hasLoop = false;
  let op = reader.instruction();
  for (; op === ops.block || op === ops.loop; op = reader.instruction()) {
    if (op === ops.loop) hasLoop = true;
    else blocks++;
  }
  if (op !== ops.localGet || reader.operand !== goLocals.counter) return undefined;
  if (reader.instruction() !== ops.brTable || reader.instruction() !== ops.end) return undefined;
  const { table } = reader;
  const lastSegment = table.at(-1)!;
  const frame = { lastSegment, hasLoop, hasUnwind: blocks === lastSegment + 2 };
  const segments = [];
  for (let index = 0; index <= lastSegment; index++)
    segments.push(readSegment(reader, index, frame));
  // Without a loop, the last segment includes the `unreachable` and the `end` after it.
  const restBytes = (hasLoop ? 2 : 0) + (frame.hasUnwind ? 3 : 0);
  if (reader.at + restBytes !== body.to) throw new Error("a function has code after its segments");
  return { locals, table, segments };
}

/** Reads up to the `end` after the segment. */
function readSegment(reader: Reader, index: number, frame: Frame): Segment {
  const from = reader.at;
  const edits: Edit[] = [];
  const successors: number[] = [];
  const constants = new RecentConstants();
  let depth = 0;
  let hasCall = false;
  let previous: number = ops.end;
  /** Where the latest `local.set 0` ends. */
  let counterSetAt = -1;
  for (;;) {
    const at = reader.at;
    const op = reader.instruction();
    const { operand, at: to } = reader;
    if (op === ops.i32Const) constants.add(at, to, reader.isConstantNegative ? -1 : operand);
    else if (op === ops.localGet) {
      // An indirect call keeps a value there. A jump no longer sets it.
      if (operand === goLocals.counter && counterSetAt < 0)
        throw new Error("a function reads its program counter");
    } else if (op === ops.localSet) {
      if (operand === goLocals.counter) counterSetAt = to;
    } else if (opensLabel(op)) depth++;
    else if (op === ops.end && depth > 0) depth--;
    else if (op === ops.end) {
      const leaves = previous === ops.br || previous === ops.return || previous === ops.unreachable;
      if (!leaves && index < frame.lastSegment) successors.push(index + 1);
      return { from, to: at, edits, successors, fallsThrough: !leaves, hasCall };
    } else if (op === ops.call || op === ops.callIndirect) {
      hasCall ||= depth === 0;
    } else if ((op === ops.br || op === ops.brIf) && operand >= depth) {
      const outerLabel = operand - depth - (frame.lastSegment - index);
      // `local.set 0` has two bytes.
      const hasConstantTarget = counterSetAt === at && constants.to === at - 2;
      if (frame.hasUnwind && outerLabel === Number(frame.hasLoop))
        edits.push({ kind: "unwind", value: op, depth, from: at, to });
      else if (frame.hasLoop && outerLabel === 0 && op === ops.br && hasConstantTarget) {
        const target = reader.table[constants.value] ?? frame.lastSegment;
        edits.push({ kind: "jump", value: target, depth, from: constants.from, to });
        successors.push(target);
      } else if (outerLabel < 0 && op === ops.br) {
        // From version 1.28 on, Go jumps forward by leaving the blocks before the target.
        const target = index + 1 + operand - depth;
        edits.push({ kind: "jump", value: target, depth, from: at, to });
        successors.push(target);
      } else throw new Error("a function has an unknown kind of jump");
    } else if (op === ops.brTable) throw new Error("a function has a second br_table");
    else if ((op === ops.memoryCopy || op === ops.memoryFill) && constants.to === at) {
      const { value } = constants;
      const isExpanded = value >= expandedBytes.least && value <= expandedBytes.most;
      if (isExpanded && op === ops.memoryCopy)
        edits.push({ kind: "copy", value, depth, from: constants.from, to });
      else if (isExpanded && constants.followsZero)
        edits.push({ kind: "clear", value, depth, from: constants.from, to });
    }
    previous = op;
  }
}

/** The latest `i32.const` of a segment. A negative one has the value -1. */
class RecentConstants {
  from = -1;
  to = -1;
  value = -1;
  /** Whether the instruction before it is `i32.const 0`. */
  followsZero = false;

  add(from: number, to: number, value: number): void {
    this.followsZero = this.to === from && this.value === 0;
    this.from = from;
    this.to = to;
    this.value = value;
  }
}

/**
 * Reports whether a goroutine can enter the function at a segment. It does so at a return address,
 * which follows a call; at the call of `deferreturn` after a recovered panic; and at the stack
 * check, which is in one of the first two segments.
 */
export function isResumable(segments: readonly Segment[], index: number): boolean {
  return index < 2 || segments[index]!.hasCall || segments[index - 1]!.hasCall;
}
