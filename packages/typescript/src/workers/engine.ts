import { loadBundle } from "@raft-stress/system/bundles";

/** The code of a worker thread: the harness, the built-in Raft, and the loader for user code. */
export type Engine = Pick<
  typeof import("@raft-stress/harness"),
  | "beyondTests"
  | "formatSeed"
  | "kvTests"
  | "labTests"
  | "paperTests"
  | "parseSeed"
  | "readProjectFiles"
  | "runIteration"
  | "runSeed"
  | "runTest"
> &
  Pick<typeof import("@raft-stress/raft"), "makeRaft" | "makeServiceRaft"> & {
    /** The built-in key/value service. */
    readonly kv: typeof import("@raft-stress/kv");
  } & Pick<typeof import("../loading/load.ts"), "loadImplementation" | "loadService"> &
  Pick<typeof import("../loading/load-tests.ts"), "loadTests">;

export function loadEngine(): Engine {
  return loadBundle("engine") as Engine;
}
