// Recognises a lab by its sources. Each command loads this, so it imports little.
import type { Build } from "@raft-stress/engine/build/instrumentation";
import type { GoPackage } from "@raft-stress/engine/build/packages";

/** Finds labrpc, also under another name, as in CMU's 15-440. */
export function networkIn(packages: readonly GoPackage[]): GoPackage | undefined {
  const marks = [/^func \(\w+ \*\w+\) MakeEnd\(/m, /^func \(\w+ \*\w+\) Call\(/m];
  const isCopy = ({ isOwn, sources }: GoPackage) =>
    isOwn && marks.every((mark) => [...sources.values()].some((text) => mark.test(text)));
  return packages.find(({ name }) => name === "labrpc") ?? packages.find(isCopy);
}

export const isLabBuild = ({ packages }: Pick<Build, "packages">) =>
  networkIn(packages) !== undefined;
