export interface Reduced<T> {
  readonly kept: readonly T[];
  /** Whether every item of `kept` is needed. False if time ran out before that was known. */
  readonly isMinimal: boolean;
}

export interface ReduceOptions<T> {
  /**
   * Reports for each candidate whether its items reproduce the failure. It may try them in
   * parallel.
   */
  isEnough(candidates: readonly (readonly T[])[]): Promise<readonly boolean[]>;
  /** Number of candidates that are tried together. */
  readonly width: number;
  /** Reports whether to stop and return the best result so far. */
  isOver(): boolean;
}

/**
 * Removes items that are not needed: first large groups, then smaller ones, then single items. This
 * is delta debugging. All `items` together must reproduce the failure.
 */
export async function leaveOut<T>(
  items: readonly T[],
  { isEnough, width, isOver }: ReduceOptions<T>,
): Promise<Reduced<T>> {
  let kept = items;
  let size = Math.max(1, Math.ceil(kept.length / 2));
  while (kept.length > 0) {
    const before = kept.length;
    let offset = 0;
    while (offset < kept.length) {
      if (isOver()) return { kept, isMinimal: false };
      const all = kept;
      const without = (starts: readonly number[]) =>
        all.filter((_, i) => !starts.some((start) => start <= i && i < start + size));
      const starts = Array.from({ length: width }, (_, i) => offset + i * size).filter(
        (start) => start < all.length,
      );
      const isUnneeded = await isEnough(starts.map((start) => without([start])));
      const unneeded = starts.filter((_, i) => isUnneeded[i]);
      // Each of these groups can be removed on its own, but perhaps not together with the others.
      // Remove the longest prefix of them that still reproduces the failure.
      const prefixes = unneeded.slice(1).map((_, i) => unneeded.slice(0, i + 2));
      const isRemovable = prefixes.length === 0 ? [] : await isEnough(prefixes.map(without));
      const removed = prefixes[isRemovable.lastIndexOf(true)] ?? unneeded.slice(0, 1);
      kept = without(removed);
      offset += (starts.length - removed.length) * size;
    }
    if (size > 1) size = Math.ceil(size / 2);
    else if (kept.length === before) break;
  }
  return { kept, isMinimal: true };
}
