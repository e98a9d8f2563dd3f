// Orders the segments of a function, and finds its loops.

import { isResumable, type Segment } from "./segments.ts";

/**
 * A segment, or a range of them that is a loop or the whole function. A **position** is an index
 * in the new order of the segments. Regions nest, and every jump goes either forward or to the
 * first position of a loop around it. Unlike in WebAssembly, a forward jump or a goroutine that
 * resumes may enter a loop in the middle.
 */
export interface Region {
  readonly first: number;
  readonly last: number;
  readonly parent: Region | undefined;
  /** The parts, in order. A segment has none. */
  readonly parts: Region[];
  /** The positions other than the first at which a loop is entered from outside. */
  readonly sideEntries: number[];
  /** While the function is written, the depth of the label that leads to the region. */
  label: number;
}

export interface Nesting {
  readonly whole: Region;
  /** The segment at each position. Those that nothing leads to are left out. */
  readonly order: readonly number[];
  /** The region of each segment. */
  readonly regionOf: readonly Region[];
}

/** The position from which a goroutine enters a function. */
export const outside = -1;

export function nestingOf(segments: readonly Segment[]): Nesting {
  const order = reversePostorder(segments);
  const positions = new Int32Array(segments.length);
  for (const [position, index] of order.entries()) positions[index] = position;
  const loopEnds = loopEndsOf(segments, order, positions);
  const regionOf = new Array<Region>(segments.length);

  function addParts(region: Region): Region {
    for (let first = region.first; first <= region.last; first = region.parts.at(-1)!.last + 1) {
      const isOwnHead = first === region.first && region.parent !== undefined;
      const isLoop = loopEnds[first] !== noLoop && !isOwnHead;
      const part = newRegion(first, isLoop ? loopEnds[first]! : first, region);
      region.parts.push(part);
      if (isLoop) addParts(part);
      else regionOf[order[first]!] = part;
    }
    return region;
  }

  const whole = addParts(newRegion(0, order.length - 1, undefined));
  for (const index of order) {
    if (isResumable(segments, index)) addSideEntry(outside, regionOf[index]!);
    for (const next of segments[index]!.successors)
      addSideEntry(positions[index]!, regionOf[next]!);
  }
  return { whole, order, regionOf };
}

function newRegion(first: number, last: number, parent: Region | undefined): Region {
  return { first, last, parent, parts: [], sideEntries: [], label: 0 };
}

/** Returns the largest region that a forward jump enters: its target, or a loop around that. */
export function enteredRegion(from: number, target: Region): Region {
  let region = target;
  while (region.parent!.first > from && region.parent!.parent !== undefined)
    region = region.parent!;
  return region;
}

function addSideEntry(from: number, target: Region): void {
  for (let loop = target.parent!; loop.parent && loop.first > from; loop = loop.parent)
    if (loop.first !== target.first) loop.sideEntries.push(target.first);
}

/** In this order, only the jumps that close a cycle go backward. */
function reversePostorder(segments: readonly Segment[]): number[] {
  const finished: number[] = [];
  const isSeen = new Uint8Array(segments.length);
  const path: number[] = [];
  for (let root = 0; root < segments.length; root++) {
    if (isSeen[root] || !isResumable(segments, root)) continue;
    isSeen[root] = 1;
    path.push(root);
    while (path.length > 0) {
      // Taking the latest successor first keeps Go's order, in which an exit follows its loop.
      let next = -1;
      for (const each of segments[path[path.length - 1]!]!.successors)
        if (!isSeen[each] && each > next) next = each;
      if (next < 0) finished.push(path.pop()!);
      else {
        isSeen[next] = 1;
        path.push(next);
      }
    }
  }
  return finished.reverse();
}

const noLoop = -1;

/** Returns the last position of the loop that begins at each position. */
function loopEndsOf(
  segments: readonly Segment[],
  order: readonly number[],
  positions: Int32Array,
): Int32Array {
  const ends = new Int32Array(order.length).fill(noLoop);
  for (const [position, index] of order.entries())
    for (const next of segments[index]!.successors)
      if (positions[next]! <= position) ends[positions[next]!] = position;
  // Extend each loop to the ends of those that begin within it, so that loops nest.
  for (let head = order.length - 1; head >= 0; head--)
    for (let inner = head + 1; inner <= ends[head]!; inner = Math.max(ends[inner]!, inner) + 1)
      ends[head] = Math.max(ends[head]!, ends[inner]!);
  return ends;
}
