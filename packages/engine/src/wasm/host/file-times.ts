/** The tick of a Linux kernel with 250 Hz, as in Debian. */
const kernelTickNs = 4e6;

/**
 * Returns the time that a file gets if it changes `elapsedNs` after the start of a run, in
 * nanoseconds since that start. For one seed in four it advances only once in a tick, as on Linux,
 * so files that are written in quick succession have the same time.
 *
 * The native engine does the same, for the same seeds: see `raftStressFileTime`.
 */
export function fileTimeNs(seed: string, elapsedNs: number): number {
  // The schedule is chosen by other digits.
  const isCoarse = seed.charAt(7) >= "c";
  return isCoarse ? elapsedNs - (elapsedNs % kernelTickNs) : elapsedNs;
}
