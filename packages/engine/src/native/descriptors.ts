// The file descriptors shared by all processes of a run; see
// runtime/library/runtime/shared_linux.go.

/**
 * The path of the run directory as the run's processes see it. It is the same for all runs, because
 * it may be printed, and because its length affects object addresses and therefore map iteration
 * order.
 */
export const virtualRunDirectory = "/proc/self/fd/40";

/** Returns the path of the memory that the processes of a run share. */
export function sharedMemoryOf(firstPid: number): string {
  return `/proc/${firstPid}/fd/42`;
}
