export interface Reduced<T> {
  readonly kept: readonly T[];
  /** Whether every item of `kept` is needed. False if time ran out before that was known. */
  readonly isMinimal: boolean;
}

export interface ReduceOptions<T> {
  /** Reports for each candidate whether its items are enough. It can try them in parallel. */
  isEnough(candidates: readonly (readonly T[])[]): Promise<readonly boolean[]>;
  /** Number of candidates that are tried together. */
  readonly width: number;
  /** Reports whether to stop and return the best result so far. */
  isOver(): boolean;
}

/**
 * Removes items that are not needed: first large groups, then smaller ones, then single items. This
 * is delta debugging. All `items` together must be enough.
 */
export async function leaveOut<T>(
  items: readonly T[],
  { isEnough, width, isOver }: ReduceOptions<T>,
): Promise<Reduced<T>> {
  let kept = items;
  let size = Math.max(1, Math.ceil(kept.length / 2));
  while (kept.length > 0) {
    const before = kept.length;
    let at = 0;
    while (at < kept.length) {
      if (isOver()) return { kept, isMinimal: false };
      const all = kept;
      const without = (starts: readonly number[]) =>
        all.filter((_, i) => !starts.some((start) => start <= i && i < start + size));
      const starts = Array.from({ length: width }, (_, i) => at + i * size).filter(
        (start) => start < all.length,
      );
      const areNotNeeded = await isEnough(starts.map((start) => without([start])));
      const unneeded = starts.filter((_, i) => areNotNeeded[i]);
      // Each of these groups can be removed alone, but perhaps not together with the others. Remove
      // the longest possible list of them, from the first one on.
      const several = unneeded.slice(1).map((_, i) => unneeded.slice(0, i + 2));
      const canGo = several.length === 0 ? [] : await isEnough(several.map(without));
      const left = several[canGo.lastIndexOf(true)] ?? unneeded.slice(0, 1);
      kept = without(left);
      at += (starts.length - left.length) * size;
    }
    if (size > 1) size = Math.ceil(size / 2);
    else if (kept.length === before) break;
  }
  return { kept, isMinimal: true };
}
