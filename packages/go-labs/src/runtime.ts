import { helperFiles } from "@raft-stress/go/hook-sources";

export const labRuntime = new URL("../runtime/", import.meta.url);

/** Returns the files of a helper that only labs have; see `helperFiles`. */
export const labHelperFiles = (name: string, isHidden = false) =>
  helperFiles(name, isHidden, labRuntime);
