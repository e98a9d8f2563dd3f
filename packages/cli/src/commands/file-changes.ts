// Notices the changes after which --watch reruns the tests.
import { existsSync, type Stats } from "node:fs";
import { basename, join, normalize } from "node:path";
import type { WatchedFiles } from "@raft-stress/runner";
import { isCode } from "@raft-stress/runner/results";
import { watch } from "chokidar";

/** Files are polled, because polling also works on network drives and in containers. */
const pollMs = 200;
/** `tee` still writes the end of our output to its file after the tests have ended. */
const lateOutputMs = 1000;
/** Hidden files, dependencies, and the temporary files of editors. */
const ignoredName = /^[.#]|~$|^(?:vendor|node_modules)$/;
const goModule = /\bgo\.(?:mod|work)$/;

export interface FileChanges {
  /** Resolves at the first change, or at once if code has changed while the tests ran. */
  readonly changed: Promise<void>;
  /**
   * The other files that changed while the tests ran. A test may have written them, so a rerun
   * could repeat for ever.
   */
  readonly possibleOutputs: readonly string[];
  close(): Promise<void>;
}

/** Starts to watch, after tests that began at `startedMs`. `outputs` are our own paths. */
export async function watchChanges(
  { sources, directories, depth }: WatchedFiles,
  startedMs: number,
  outputs: readonly string[],
): Promise<FileChanges> {
  const named = new Set([...sources, ...directories]);
  const isIgnored = (withSlashes: string, stats?: Stats) => {
    // chokidar gives this function forward slashes, also on Windows.
    const path = normalize(withSlashes);
    if (named.has(path)) return false;
    if (ignoredName.test(basename(path)) || outputs.includes(path)) return true;
    return stats?.isDirectory() === true && existsSync(join(path, "runs.json"));
  };
  const watcher = watch([...named], {
    backend: "polling",
    pollingInterval: pollMs,
    alwaysStat: true,
    ignorePermissionErrors: true,
    ignored: isIgnored,
    depth: depth ?? Infinity,
  });
  watcher.on("error", (error) => process.stderr.write(`raft-stress: --watch: ${error}\n`));

  const recent = new Set<string>();
  let readyMs: number | undefined;
  const laterChange = new Promise<void>((resolve) => {
    watcher.on("all", (event, path, stats) => {
      if (event === "addDir" || event === "unlinkDir") return;
      // Uses ctime, because restoring an older file can also restore its mtime.
      const changedMs = stats?.ctimeMs ?? Date.now();
      if (readyMs === undefined) {
        if (changedMs >= startedMs) recent.add(path);
        return;
      }
      const isLateOutput = recent.has(path) && changedMs < readyMs + lateOutputMs;
      if (!isLateOutput) resolve();
    });
  });
  await new Promise<void>((resolve) => watcher.once("ready", resolve));
  readyMs = Date.now();

  const isSource = (path: string) => named.has(path) || isCode(path) || goModule.test(path);
  const hasChanged = [...recent].some(isSource) || !sources.every(existsSync);
  return {
    changed: hasChanged ? Promise.resolve() : laterChange,
    possibleOutputs: hasChanged ? [] : [...recent].sort(),
    close: () => watcher.close(),
  };
}
