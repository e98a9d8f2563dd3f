// Tells which test files have changed since a failure whose check is not all at the failing line.
import { relative } from "node:path";
import { readOrEmpty } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { withSlashes } from "@raft-stress/system/paths";
import type { Hashes } from "../tested-files.ts";
import { isTestFile } from "./check-lines.ts";
import { Project } from "./project.ts";

/** A hash of each test file of a project, and one of all its other sources. */
export interface SourceHashes {
  readonly tests: Hashes;
  readonly others: string;
}

const source = /\.(?:sh|py|rb|go|[cm]?[jt]sx?|[ch](?:c|pp)?|rs|java|kt|scala|cs|exs?|ini)$/;
/** Of a large project, only so many sources are read. */
const maxSources = 5000;

export function sourceHashes(directory: string): SourceHashes {
  const { root, files } = new Project(directory);
  const tests: Record<string, string> = {};
  const others: string[] = [];
  const paths = files.filter((path) => source.test(path)).sort();
  for (const path of paths.slice(0, maxSources)) {
    const [name, text] = [withSlashes(relative(root, path)), readOrEmpty(path)];
    if (isTestFile(name, text)) tests[name] = hexHash(text, 8);
    else others.push(hexHash(text, 8));
  }
  return { tests, others: hexHash(others.join(), 16) };
}
