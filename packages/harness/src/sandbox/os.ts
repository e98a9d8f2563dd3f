import { currentHost } from "../sim/current-run.ts";
import { homeDirectory, temporaryDirectory } from "./volume.ts";

/** The functions of `node:os` that loggers and storage code call, with fixed results. */
export const simulatedOs = {
  hostname: () => `s${currentHost()?.incarnation.server ?? 0}`,
  tmpdir: () => temporaryDirectory,
  homedir: () => homeDirectory,
  release: () => "0.0.0",
  availableParallelism: () => 1,
};
