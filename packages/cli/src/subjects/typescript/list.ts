import { catalogue } from "../../jobs/catalogue.ts";
import { selectTests, type TestInfo, tableLines, userSuite } from "../../jobs/select.ts";
import { openRequest } from "../../running/open-session.ts";
import type { SessionRequest } from "../../running/request.ts";
import type { Output } from "../../terminal/output.ts";
import {
  implementationFiles,
  type SupportedTests,
  startPool,
  supportedTests,
} from "./implementation.ts";
import { userTestsOf } from "./user-tests.ts";

/** Headings for the tests outside the Raft lab, by suite or edition. */
const headings: Readonly<Record<string, string>> = {
  beyond: "Additional fault tests (run only if selected by 2X, a name or a pattern)",
  paper:
    "Membership changes, reads, leadership transfer and disks (run only if selected: 2P, paper)",
  kv2024: "Key/value labs until 2024 (kv2024; kv selects all key/value labs)",
  rsm: "Replicated state machine below the key/value service (rsm)",
  kv2025: "Key/value labs since 2025 (kv2025)",
  [userSuite]: `Your tests (${userSuite})`,
};

export async function list(request: SessionRequest, output: Output): Promise<void> {
  const { patterns } = request;
  const choose = (userTests: readonly TestInfo[]) => {
    const all = [...catalogue, ...userTests];
    if (patterns.length === 0) return all;
    const { tests, warnings } = selectTests(patterns, all);
    for (const warning of warnings) output.notify(`raft-stress: ${warning}`);
    return tests;
  };
  const { tests, skipReasons } = await findSupportedTests(choose, request);
  const lines = tableLines(tests);
  const print = (includes: (test: TestInfo) => boolean) =>
    lines.filter((_, row) => includes(tests[row]!)).forEach(output.print);
  const isLabTest = ({ suite }: TestInfo) => suite === "raft";
  print(isLabTest);
  let isFirst = !tests.some(isLabTest);
  for (const [name, heading] of Object.entries(headings)) {
    const includes = ({ suite, edition = suite }: TestInfo) => edition === name;
    if (!tests.some(includes)) continue;
    output.print(isFirst ? heading : `\n${heading}`);
    print(includes);
    isFirst = false;
  }
  if (skipReasons.length > 0) output.print("");
  for (const sentence of skipReasons) output.print(sentence);
}

/** Returns the tests that the Raft of --raft can run, and why it cannot run the others. */
async function findSupportedTests(
  choose: (userTests: readonly TestInfo[]) => readonly TestInfo[],
  request: SessionRequest,
): Promise<SupportedTests> {
  const { options } = request;
  if ((options.raft ?? options.tests) === undefined) return { tests: choose([]), skipReasons: [] };
  const opened = await openRequest(request);
  const { executor } = await startPool(opened, implementationFiles(opened));
  try {
    return await supportedTests(executor, options, choose(await userTestsOf(options, executor)));
  } finally {
    await executor.close();
  }
}
