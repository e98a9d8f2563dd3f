import type { FailingCode } from "@raft-stress/results";
import { endsWithPath, failingCode } from "@raft-stress/runner/results";
import type { BundledRaft } from "./loading/load.ts";
import { bundlesOf, type WorkerSetup } from "./workers/task.ts";

/** Returns the user's files in a bundle, without those of packages. */
export function sourcesOf({ map }: BundledRaft): readonly string[] {
  const { sources } = JSON.parse(map) as { sources: string[] };
  return sources.filter((file) => !file.includes("node_modules"));
}

/**
 * Returns the source code at a failure's location, which identifies the failure after the file is
 * edited.
 */
export function codeAt(location: string, setup: WorkerSetup): FailingCode | undefined {
  // The tests come first, because a file of the Raft may have the name of one of theirs.
  return failingCode(
    location,
    (name) => onlySource(name, setup.tests ?? []) ?? onlySource(name, bundlesOf(setup)),
  );
}

function onlySource(name: string, bundles: readonly BundledRaft[]): string | undefined {
  const [file, another] = new Set(
    bundles.flatMap(sourcesOf).filter((it) => endsWithPath(it, name)),
  );
  return another === undefined ? file : undefined;
}
