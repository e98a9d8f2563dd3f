import type { Variation } from "@raft-stress/go";

/** Returns the part of a run's variation that all its repetitions and experiments start from. */
export function orderOf({ variation }: { readonly variation?: Variation | undefined }): Variation {
  return variation?.testOrder === undefined ? {} : { testOrder: variation.testOrder };
}
