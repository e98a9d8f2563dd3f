import { declaredTests, type TestFile, type UserTest } from "@raft-stress/harness";
import type { ClockKind } from "@raft-stress/results";
import { NotLoaded } from "./exported.ts";
import { type BundledRaft, checkEvaluation, loadModule } from "./load.ts";

/** Returns the tests in the files of --tests. Throws NotLoaded, whose `what` names the file. */
export async function loadTests(
  bundles: readonly BundledRaft[],
  clock: ClockKind,
): Promise<readonly UserTest[]> {
  const tests: UserTest[] = [];
  for (const bundle of bundles) {
    try {
      tests.push(...(await testsIn(bundle, clock)));
    } catch (error) {
      if (error instanceof NotLoaded) Object.assign(error, { what: `--tests: '${bundle.given}'` });
      throw error;
    }
  }
  return tests;
}

async function testsIn(bundle: BundledRaft, clock: ClockKind): Promise<readonly UserTest[]> {
  let api: object | undefined;
  const provided = (name: string) => (name === "raft-stress/test" ? api : undefined);
  const { evaluate } = loadModule(bundle, clock, () => undefined, provided);
  const file: TestFile = {
    scriptName: bundle.scriptName,
    evaluate(test) {
      api = { test };
      evaluate();
    },
  };
  let tests: readonly UserTest[] = [];
  await checkEvaluation(() => (tests = declaredTests(file)), clock);
  if (tests.length > 0) return tests;
  throw new NotLoaded("declares no test: import test from 'raft-stress/test', and call it");
}
