import { CannotCompile, goSettings } from "@raft-stress/engine/build/go-tool";
import { localModules } from "@raft-stress/engine/files/project";
import type { SessionRequest, WatchedFiles } from "@raft-stress/runner";
import { findPackages } from "./go-packages.ts";
import { sourcesOfModule } from "./go-suite.ts";
import { moduleRoot } from "./modules.ts";
import type { Plugins } from "./plugin.ts";

/** Returns the modules of the tested packages, and those that go.work or a `replace` names. */
export async function watchedFiles(
  plugins: Plugins,
  request: SessionRequest,
): Promise<WatchedFiles> {
  const { packages } = await findPackages(plugins, request.options.go!, request);
  const roots = [...new Set(packages.map(({ directory }) => moduleRoot(directory)))];
  const workspaces = await Promise.all(roots.map(workspaceOf));
  const directories = [...new Set(roots.flatMap((root, i) => localModules(root, workspaces[i])))];
  const workFiles = workspaces.filter((file) => file !== undefined);
  const sources = new Set([...directories.flatMap(sourcesOfModule), ...workFiles]);
  return { sources: [...sources], directories };
}

async function workspaceOf(root: string): Promise<string | undefined> {
  try {
    return (await goSettings(root)).workspace;
  } catch (error) {
    // The compilation reports what is wrong.
    if (error instanceof CannotCompile) return undefined;
    throw error;
  }
}
