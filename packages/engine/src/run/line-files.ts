// The runtime matches a slow line by the end of its path. That cannot tell a file in a module's
// root from a namesake below it without the name of the checkout, which a log must not contain.
import type { SlowLine } from "@raft-stress/results/variation";
import { uniqueSuffix } from "@raft-stress/results/variation";
import { sourcesBelow } from "../arguments.ts";

const slashed = (path: string) => path.replaceAll("\\", "/");

/**
 * Returns a function that names a line's file for the runtime. A line with an anchor is in one
 * file: the one with that path from `root`, if there is one.
 */
export function lineFileResolver(root: string): (line: SlowLine) => string {
  let sources: readonly string[] | undefined;
  return ({ file, anchor }) => {
    if (anchor === undefined) return file;
    sources ??= sourcesBelow(root).map(slashed);
    const path = `${slashed(root)}/${file}`;
    const namesakes = sources.filter((each) => each.endsWith(`/${file}`));
    return namesakes.length > 1 && namesakes.includes(path) ? uniqueSuffix(path, namesakes) : file;
  };
}
