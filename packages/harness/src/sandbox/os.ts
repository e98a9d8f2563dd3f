import { currentHost } from "../sim/current-run.ts";
import { osResources } from "./idle-machine.ts";
import { homeDirectory, temporaryDirectory } from "./volume.ts";

/** The functions of `node:os` that loggers and storage code call, with fixed results. */
export const simulatedOs = {
  hostname: () => `s${currentHost()?.incarnation.server ?? 0}`,
  tmpdir: () => temporaryDirectory,
  homedir: () => homeDirectory,
  release: () => "0.0.0",
  userInfo: () => ({ username: "raft", uid: 1000, gid: 1000, shell: null, homedir: homeDirectory }),
  ...osResources,
};
