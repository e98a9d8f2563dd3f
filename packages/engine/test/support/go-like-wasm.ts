// Makes random WebAssembly modules whose function `main` has the form that Go's compiler gives it.
import { ops, types, Writer } from "../../src/wasm/restructure/encoding.ts";

const [i32Load, i32Store, i32Add, i32And, i32Eqz, i32WrapI64] = [
  0x28, 0x36, 0x6a, 0x71, 0x45, 0xa7,
];
const prologue = [ops.globalGet, 0, ops.localSet, 1];
/** The imported function, and a small one that calls it. */
const functions = { host: 0, small: 1, main: 2 };

/** The first bytes of the memory, which `main` changes. */
export const usedBytes = 400;

function encoded(write: (out: Writer) => void): number[] {
  const out = new Writer(16);
  write(out);
  return [...out.written];
}

const constant = (value: number) => encoded((out) => out.constant(value));
const sized = (bytes: readonly number[]) => [
  ...encoded((out) => out.number(bytes.length)),
  ...bytes,
];
const section = (id: number, ...items: readonly (readonly number[])[]) => [
  id,
  ...sized([items.length, ...items.flat()]),
];
const name = (text: string) => sized([...Buffer.from(text)]);

/** Unwinds if the host returns 1. It uses a register and the stack pointer. */
const small = [
  ...[2, 1, types.i32, 1, types.i64, ...prologue],
  ...[ops.block, types.none, ops.block, types.none, ops.block, types.none],
  ...[ops.localGet, 0, ops.brTable, 1, 0, 1, ops.end],
  ...[ops.i64Const, 7, ops.localSet, 2, ...constant(1), ops.if, types.none],
  ...[ops.localGet, 2, i32WrapI64, ops.localGet, 1, i32Add, ops.call, functions.host],
  ...[ops.brIf, 2, ops.end, ...constant(0), ops.return, ops.end],
  ...[ops.unreachable, ops.end, ...constant(1), ops.end],
];

export interface GoLikeModule {
  readonly bytes: Uint8Array;
  /** The program counters with which a goroutine may enter `main`. */
  readonly entries: readonly number[];
}

/**
 * `main` reports each segment that it enters to the import `host.call`, and jumps or unwinds if
 * that returns 1. `random` returns an integer below its argument. `extra` begins the first segment.
 */
export function goLikeModule(
  random: (below: number) => number,
  extra: readonly number[] = [],
): GoLikeModule {
  const count = 3 + random(12);
  const entries = [0];
  const segments = Array.from({ length: count }, (_, index) => {
    const loop = count - 1 - index;
    const jump = (depth: number) => {
      const target = random(count);
      // Go 1.28 jumps forward without the dispatcher.
      if (target > index && random(2) === 0) return [ops.br, target - index - 1 + depth];
      return [...constant(target), ops.localSet, 0, ops.br, loop + depth];
    };
    const askHost = [...constant(index), ops.call, functions.host];
    // The call is conditional, or each segment would be one at which a goroutine can resume.
    const ifHostAgrees = (then: readonly number[]) => [
      ...[...constant(1), ops.if, types.none, ...askHost],
      ...[ops.if, types.none, ...then, ops.end, ops.end],
    ];
    const address = () => constant(random(100));
    const size = constant(1 + random(usedBytes - 100));
    const work = [
      [...address(), ...address(), ...size, 0xfc, 0x0a, 0, 0],
      [...address(), ...constant(random(2)), ...size, 0xfc, 0x0b, 0],
      [...address(), ...constant(random(2 ** 30)), i32Store, 0, 0],
    ][random(3)]!;
    const ifMemoryIsEven = [...address(), i32Load, 0, 0, ...constant(1), i32And, i32Eqz];
    const endings = {
      fallThrough: [],
      jump: jump(0),
      branch: [...ifMemoryIsEven, ops.if, types.none, ...jump(1), ops.end],
      call: [...constant(0), ops.call, functions.small, ops.brIf, loop + 1],
      return: [...constant(0), ops.return],
    };
    const ending = index === count - 1 ? endings.return : Object.values(endings)[random(5)]!;
    if (ending === endings.call) entries.push(index, index + 1);
    return [...(index === 0 ? extra : []), ...work, ...ifHostAgrees(jump(2)), ...ending, ops.end];
  });
  const main = [
    ...[1, 1, types.i32, ...prologue, ops.block, types.none, ops.loop, types.none],
    ...segments.flatMap(() => [ops.block, types.none]),
    ...[ops.localGet, 0, ops.brTable, count - 1, ...segments.keys(), ops.end, ...segments.flat()],
    ...[ops.unreachable, ops.end, ...constant(1), ops.end],
  ];
  const bytes = Uint8Array.from([
    ...[0, ...Buffer.from("asm"), 1, 0, 0, 0],
    ...section(1, [0x60, 1, types.i32, 1, types.i32]), // types
    ...section(2, [...name("host"), ...name("call"), 0, 0]), // imports
    ...section(3, [0], [0]), // functions
    ...section(5, [0, 1]), // memory
    ...section(6, [types.i32, 1, ...constant(1000), ops.end]), // the stack pointer
    ...section(7, [...name("main"), 0, functions.main], [...name("mem"), 2, 0]), // exports
    ...section(10, sized(small), sized(main)), // code
  ]);
  return { bytes, entries };
}
