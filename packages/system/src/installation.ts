// Finds the files of raft-stress itself.
import { readFileSync } from "node:fs";

/**
 * Returns the URL of a file that the build writes for a package of this repository. An installed
 * raft-stress has the same directories.
 */
export function builtFile(packageName: string, file: string): URL {
  return new URL(`../../${packageName}/dist/${file}`, import.meta.url);
}

/** The root of the repository, or of the installed package. */
export const packageRoot = new URL("../../../", import.meta.url);

/** Returns the version of this package. */
export function ownVersion(): string {
  const manifest = readFileSync(new URL("package.json", packageRoot), "utf8");
  return (JSON.parse(manifest) as { readonly version: string }).version;
}
