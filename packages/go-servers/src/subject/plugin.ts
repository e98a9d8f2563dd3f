import type { KindPlugin } from "@raft-stress/go/plugin";
import { namedTest } from "@raft-stress/processes";
import { shownPath } from "@raft-stress/results";
import type { TestInfo } from "@raft-stress/runner/jobs";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { clusterScenarios } from "../scenarios.ts";
import { clusterFileIn } from "../sources.ts";
import { suggestLongLog, suggestOptInTests } from "./suggestion.ts";

const ownDirectoryAdvice =
  "If this package cannot run tests, for example because it parses flags in init, move the " +
  "file with RaftStressCluster into its own directory.";

export const servers: KindPlugin = {
  addedTests: clusterTests,
  options: ["workloads", "goNames"],
  nativeOnly: { skip: skipClusterTests, advice: ownDirectoryAdvice },
  suggest: (session, inner) => suggestOptInTests(session) ?? inner,
  suggestForGap: suggestLongLog,
  load: async () => (await import("./cluster-runs.ts")).loadedServers,
};

/** Returns the fault injection tests that raft-stress adds to the package in a directory. */
function clusterTests(directory: string): readonly TestInfo[] {
  return (clusterFileIn(directory)?.tests ?? []).map((name) => ({
    ...namedTest("go", name),
    title: clusterScenarios[name]!.title,
    ...(clusterScenarios[name]!.isOptIn && { onlyWhenNamed: true, isBeyond: true }),
  }));
}

/** Reports that fault injection needs the native engine. Throws UserError if no test is left. */
function skipClusterTests(
  directory: string,
  why: string,
  selected: readonly TestInfo[],
  omit: (line: string) => void,
): void {
  const file = clusterFileIn(directory)!;
  const isClusterTest = selected.map(({ name }) => file.tests.includes(name));
  const line =
    `the fault injection tests for ${shownPath(file.path)} were skipped, because the native ` +
    `engine cannot be used: ${why}`;
  if (!isClusterTest.includes(false)) throw new UserError(line, exitCodes.notLoaded);
  if (isClusterTest.includes(true)) omit(`${line}; -skip TestCluster runs only the others`);
}
