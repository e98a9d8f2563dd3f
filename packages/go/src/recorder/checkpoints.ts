import type { Checkpoint } from "@raft-stress/results";

/** Reports whether a run was the same as another up to one of the other's checkpoints. */
export function passesThrough(
  { checkpoints = [] }: { readonly checkpoints?: readonly Checkpoint[] | undefined },
  { event, hash }: Checkpoint,
): boolean {
  return checkpoints.some((each) => each.event === event && each.hash === hash);
}
