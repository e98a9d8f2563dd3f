// The main thread's view of the tests from --tests. Their code runs only in the worker threads.

import type { Executor, OpenRequest } from "@raft-stress/runner";
import { type TestInfo, userSuite } from "@raft-stress/runner/jobs";
import type { Settings } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { implementationFiles, loadUserCode, startPool } from "./implementation.ts";

/** Returns the tests of --tests. Throws UserError. */
export async function userTestsOf(
  options: Settings,
  executor: Executor | undefined,
): Promise<readonly TestInfo[]> {
  if (options.tests === undefined) return [];
  const { userTests = [] } = await loadUserCode(executor!, options, []);
  const { catalogue } = await import("./catalogue.ts");
  for (const test of userTests) {
    const problem = whyAmbiguous(test, userTests, catalogue);
    if (problem === undefined) continue;
    const sentence = `--tests: the name '${test.name}' at ${test.title} ${problem}: choose another`;
    throw new UserError(sentence, exitCodes.notLoaded);
  }
  return userTests;
}

/** Like `userTestsOf`, but starts its own threads. */
export async function findUserTests(opened: OpenRequest): Promise<readonly TestInfo[]> {
  if (opened.options.tests === undefined) return [];
  const { executor } = await startPool(opened, implementationFiles(opened));
  return userTestsOf(opened.options, executor).finally(() => executor.close());
}

/**
 * Returns what else the test's name would mean on a command line; undefined if it is unambiguous.
 */
function whyAmbiguous(
  test: TestInfo,
  userTests: readonly TestInfo[],
  builtIn: readonly TestInfo[],
): string | undefined {
  const { name } = test;
  const first = userTests.find((other) => other.name === name)!;
  if (first !== test) return `is also that of the test at ${first.title}`;
  const isBuiltIn = builtIn.some((other) =>
    [other.name, other.alias, other.suite, other.edition, other.part, other.aliasPart].includes(
      name,
    ),
  );
  return isBuiltIn || name === userSuite ? "already selects other tests" : undefined;
}
