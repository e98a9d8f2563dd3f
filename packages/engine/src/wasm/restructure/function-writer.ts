// Writes a function with direct jumps and real loops.

import { ops, types, type Writer } from "./encoding.ts";
import { enteredRegion, type Nesting, nestingOf, outside, type Region } from "./nesting.ts";
import { type Edit, type GoFunction, goLocals, isResumable } from "./segments.ts";

const wordBytes = 8;

/**
 * Each part of a region follows the `end` of a block that opens at the region's beginning, so any
 * earlier part can branch to it. A jump into the middle of a loop puts its position into the local
 * `entry` and goes to the loop's head, which passes it on. Other jumps to that head clear `entry`.
 */
export class FunctionWriter {
  /** The module that is read. */
  readonly #bytes: Uint8Array;
  readonly #out: Writer;
  readonly #function: GoFunction;
  readonly #nesting: Nesting;
  /** The locals that are added. */
  readonly #locals: Readonly<Record<"entry" | "target" | "source", number>>;
  /** The number of open labels. A label is known by this number just after it was opened. */
  #depth = 0;
  #unwindLabel = 0;

  constructor(bytes: Uint8Array, goFunction: GoFunction, out: Writer) {
    this.#bytes = bytes;
    this.#out = out;
    this.#function = goFunction;
    this.#nesting = nestingOf(goFunction.segments);
    const entry = goFunction.locals.reduce((sum, { count }) => sum + count, 1);
    this.#locals = { entry, target: entry + 1, source: entry + 2 };
  }

  write(): void {
    const out = this.#out;
    const { whole, regionOf } = this.#nesting;
    this.#writeLocals();
    out.instruction(ops.globalGet, 0);
    out.instruction(ops.localSet, goLocals.stackPointer);
    this.#unwindLabel = this.#open(ops.block);
    this.#openParts(whole);
    this.#writeResumption();
    this.#jump(outside, regionOf[0]!, 0);
    this.#writeParts(whole);
    this.#close();
    out.constant(1);
    out.byte(ops.end);
  }

  #writeLocals(): void {
    const groups = [
      ...this.#function.locals,
      { count: Object.keys(this.#locals).length, type: types.i32 },
    ];
    this.#out.number(groups.length);
    for (const { count, type } of groups) {
      this.#out.number(count);
      this.#out.byte(type);
    }
  }

  /** Writes the dispatcher, which now runs only if the program counter is not 0. */
  #writeResumption(): void {
    const { table, segments } = this.#function;
    const { whole, regionOf } = this.#nesting;
    this.#out.instruction(ops.localGet, goLocals.counter);
    this.#open(ops.if);
    const trapLabel = this.#open(ops.block);
    const inLoops: Region[] = [];
    const labels = segments.map((_, index) => {
      if (!isResumable(segments, index)) return trapLabel;
      const region = regionOf[index]!;
      if (region.parent === whole) return region.label;
      inLoops.push(region);
      return this.#open(ops.block);
    });
    this.#out.instruction(ops.localGet, goLocals.counter);
    this.#branchTable(table.map((index) => labels[index]!));
    for (const region of inLoops.reverse()) {
      this.#close();
      this.#branch(this.#prepareEntry(outside, region).label);
    }
    this.#close();
    this.#out.byte(ops.unreachable);
    this.#close();
  }

  #openParts({ parts }: Region): void {
    for (let index = parts.length - 1; index >= 0; index--)
      parts[index]!.label = this.#open(ops.block);
  }

  #writeParts({ parts }: Region): void {
    for (const part of parts) {
      this.#close();
      if (part.parts.length === 0) this.#writeSegment(part.first);
      else this.#writeLoop(part);
    }
  }

  #writeLoop(loop: Region): void {
    // The block before the loop is closed, and all further jumps to it go backward.
    loop.label = this.#open(ops.loop);
    this.#openParts(loop);
    if (loop.sideEntries.length > 0) this.#writeSideEntries(loop);
    this.#writeParts(loop);
    this.#close();
  }

  #writeSideEntries({ first, last, parts, sideEntries }: Region): void {
    const out = this.#out;
    const { order, regionOf } = this.#nesting;
    const labels = new Array<number>(last - first + 1).fill(parts[0]!.label);
    for (const position of sideEntries)
      labels[position - first] = enteredRegion(first, regionOf[order[position]!]!).label;
    out.instruction(ops.localGet, this.#locals.entry);
    this.#open(ops.if);
    out.instruction(ops.localGet, this.#locals.entry);
    out.constant(first);
    out.byte(ops.i32Sub);
    this.#branchTable(labels);
    this.#close();
  }

  #writeSegment(position: number): void {
    const bytes = this.#bytes;
    const { segments } = this.#function;
    const index = this.#nesting.order[position]!;
    const { from, to, edits, fallsThrough } = segments[index]!;
    let at = from;
    for (const edit of edits) {
      this.#out.copy(bytes, at, edit.from);
      this.#writeEdit(position, edit, edit.to === to);
      at = edit.to;
    }
    this.#out.copy(bytes, at, to);
    if (!fallsThrough) return;
    if (index === segments.length - 1) this.#out.byte(ops.unreachable);
    else this.#jump(position, this.#nesting.regionOf[index + 1]!, 0);
  }

  #writeEdit(position: number, { kind, value, depth }: Edit, isLast: boolean): void {
    const out = this.#out;
    if (kind === "jump") this.#jump(position, this.#nesting.regionOf[value]!, depth, isLast);
    else if (kind === "unwind") out.instruction(value, this.#depth + depth - this.#unwindLabel);
    else if (kind === "copy") this.#writeCopy(value);
    else this.#writeClear(value);
  }

  /** `depth`: the segment's own open labels. `isLast`: whether the segment ends with the jump. */
  #jump(from: number, target: Region, depth: number, isLast = true): void {
    if (target.first <= from) {
      const loop = target.parent!;
      this.#setEntry(loop, loop.first);
      this.#branch(loop.label, depth);
      return;
    }
    const entered = this.#prepareEntry(from, target);
    if (!isLast || entered.first !== from + 1) this.#branch(entered.label, depth);
  }

  /** Sets `entry` for a forward jump, and returns the region to which it must branch. */
  #prepareEntry(from: number, target: Region): Region {
    const entered = enteredRegion(from, target);
    this.#setEntry(entered, target.first);
    return entered;
  }

  #setEntry(region: Region, position: number): void {
    if (region.sideEntries.length === 0) return;
    this.#out.constant(position === region.first ? 0 : position);
    this.#out.instruction(ops.localSet, this.#locals.entry);
  }

  /** All loads precede the stores, because the ranges may overlap. */
  #writeCopy(size: number): void {
    const out = this.#out;
    const { source, target } = this.#locals;
    const offsets = wordOffsets(size);
    out.instruction(ops.localSet, source);
    out.instruction(ops.localSet, target);
    for (const offset of offsets) {
      out.instruction(ops.localGet, target);
      out.instruction(ops.localGet, source);
      this.#access(ops.i64Load, offset);
    }
    for (const offset of offsets.reverse()) this.#access(ops.i64Store, offset);
  }

  #writeClear(size: number): void {
    const out = this.#out;
    // The value to fill with is 0.
    out.byte(ops.drop);
    out.instruction(ops.localSet, this.#locals.target);
    for (const offset of wordOffsets(size)) {
      out.instruction(ops.localGet, this.#locals.target);
      out.instruction(ops.i64Const, 0);
      this.#access(ops.i64Store, offset);
    }
  }

  #access(op: number, offset: number): void {
    const unaligned = 0;
    this.#out.instruction(op, unaligned);
    this.#out.number(offset);
  }

  #open(op: number): number {
    this.#out.instruction(op, types.none);
    return ++this.#depth;
  }

  #close(): void {
    this.#out.byte(ops.end);
    this.#depth--;
  }

  #branch(label: number, depth = 0): void {
    this.#out.instruction(ops.br, this.#depth + depth - label);
  }

  #branchTable(labels: readonly number[]): void {
    this.#out.instruction(ops.brTable, labels.length - 1);
    for (const label of labels) this.#out.number(this.#depth - label);
  }
}

/** Returns the offsets of words that cover a size. The last two may overlap. */
function wordOffsets(size: number): number[] {
  const offsets = [];
  for (let at = 0; at < size; at += wordBytes) offsets.push(Math.min(at, size - wordBytes));
  return offsets;
}
