import { isOfGo } from "./frames.ts";

/** Reports whether a function of this name is Go's own, or one that raft-stress adds. */
export const isAddedOrGo = (name: string): boolean => isOfGo({ name, file: ".go", line: 0 });
