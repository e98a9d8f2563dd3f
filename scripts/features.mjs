// @ts-check
// The features of the operating system that some tests need. A test declares them with `has`, like
// the programs in programs.mjs, and is skipped on a system that lacks one.
import { spawnSync } from "node:child_process";
import { lstatSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const isUnix = () => process.platform !== "win32";

/** The options of `unshare` for a command without a network, whose processes all end with it. */
export const isolation = [
  ...(process.getuid?.() === 0 ? [] : ["--map-root-user"]),
  ...["--net", "--pid", "--fork", "--mount-proc", "--kill-child"],
];

/** `name` completes the sentence "12 tests need ...". */
export const features = {
  linux: {
    name: "Linux, for the native Go engine or /proc",
    isPresent: () => process.platform === "linux",
  },
  namespaces: {
    name: "unshare, and the right to create network and PID namespaces",
    isPresent: (/** @type {(name: string) => string | undefined} */ find) =>
      spawnSync(find("unshare") ?? "unshare", [...isolation, "/bin/true"]).status === 0,
  },
  // Not a program of programs.mjs, because Debian has no package of it for .ci/run to install.
  powershell: {
    name: "PowerShell 7",
    isPresent: (/** @type {(name: string) => unknown} */ find) => find("pwsh") !== undefined,
  },
  signals: { name: "Unix signals", isPresent: isUnix },
  sh: { name: "/bin/sh or executable scripts", isPresent: isUnix },
  "unix-files": { name: "Unix file permissions, devices or file names", isPresent: isUnix },
  symlinks: { name: "symbolic links", isPresent: () => isUnix() || canLink() },
};

/** @type {boolean | undefined} */
let linksWork;

/** Windows allows links only to some users. Wine 8 reports success, and creates nothing. */
function canLink() {
  if (linksWork !== undefined) return linksWork;
  const directory = mkdtempSync(join(tmpdir(), "link-"));
  try {
    symlinkSync(process.execPath, join(directory, "link"));
    linksWork = lstatSync(join(directory, "link")).isSymbolicLink();
  } catch {
    linksWork = false;
  }
  rmSync(directory, { recursive: true, force: true });
  return linksWork;
}
