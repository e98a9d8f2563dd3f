import type { Frontend, Listing, SessionRequest } from "@raft-stress/runner";
import { openRequest } from "@raft-stress/runner";
import { selectTests, type TestInfo, tableLines, userSuite } from "@raft-stress/runner/jobs";
import { catalogue } from "./catalogue.ts";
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

export async function list(request: SessionRequest, frontend: Frontend): Promise<Listing> {
  const { patterns } = request;
  const choose = (userTests: readonly TestInfo[]) => {
    const all = [...catalogue, ...userTests];
    if (patterns.length === 0) return all;
    const { tests, warnings } = selectTests(patterns, all);
    for (const warning of warnings) frontend.output.notify(`raft-stress: ${warning}`);
    return tests;
  };
  const { tests, skipReasons } = await findSupportedTests(choose, request, frontend);
  const rows = tableLines(tests);
  const rowsOf = (includes: (test: TestInfo) => boolean) =>
    rows.filter((_, row) => includes(tests[row]!));
  const lines = rowsOf(({ suite }) => suite === "raft");
  for (const [name, heading] of Object.entries(headings)) {
    const section = rowsOf(({ suite, edition = suite }) => edition === name);
    if (section.length > 0) lines.push(lines.length > 0 ? `\n${heading}` : heading, ...section);
  }
  return { lines: skipReasons.length > 0 ? [...lines, "", ...skipReasons] : lines };
}

/** Returns the tests that the Raft of --raft can run, and why it cannot run the others. */
async function findSupportedTests(
  choose: (userTests: readonly TestInfo[]) => readonly TestInfo[],
  request: SessionRequest,
  frontend: Frontend,
): Promise<SupportedTests> {
  const { options } = request;
  if ((options.raft ?? options.tests) === undefined) return { tests: choose([]), skipReasons: [] };
  const opened = await openRequest(request, frontend);
  const { executor } = await startPool(opened, implementationFiles(opened));
  try {
    return await supportedTests(executor, options, choose(await userTestsOf(options, executor)));
  } finally {
    await executor.close();
  }
}
