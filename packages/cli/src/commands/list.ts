import { catalogue } from "../jobs/catalogue.ts";
import { formatSizes, selectTests, type TestInfo, userSuite } from "../jobs/select.ts";
import type { ChosenOptions } from "../options/applicable.ts";
import type { Options } from "../options/table.ts";
import type { SupportedTests } from "../subjects/typescript/implementation.ts";
import { exitCodes } from "../terminal/exit-codes.ts";
import { createOutput } from "../terminal/output.ts";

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

/** Prints the tests that match the patterns, or all of them. Returns the exit status. */
export async function run(
  patterns: readonly string[],
  { options }: ChosenOptions,
): Promise<number> {
  const output = createOutput(options);
  if (options.go !== undefined) {
    const { tests, unnamed } = await declaredGoTests(options.go, patterns, options);
    for (const { name } of tests.filter(({ isBeyond }) => !isBeyond)) output.print(name);
    for (const line of tableLines(tests.filter(({ isBeyond }) => isBeyond))) output.print(line);
    if (unnamed.length > 0) {
      // This goes to stderr, because scripts read stdout as the list of default tests.
      output.notify(
        `\nAdditional fault tests (run only if selected by ${unnamed[0]!.part} or by name)`,
      );
      for (const line of tableLines(unnamed)) output.notify(line);
    }
    return exitCodes.passed;
  }
  const choose = (userTests: readonly TestInfo[]) => {
    const all = [...catalogue, ...userTests];
    if (patterns.length === 0) return all;
    const { tests, warnings } = selectTests(patterns, all);
    for (const warning of warnings) output.notify(`raft-stress: ${warning}`);
    return tests;
  };
  const { tests, skipReasons } = await findSupportedTests(choose, patterns, options);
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
  return exitCodes.passed;
}

/** Reads the test names from the sources, which is faster than compiling them. */
async function declaredGoTests(go: string, args: readonly string[], options: Options) {
  const { findPackages } = await import("../subjects/go/go-packages.ts");
  const { selectByFlags, selectGoTests, testsIn } = await import("../subjects/go/go-select.ts");
  const request = { patterns: args, options, directory: process.cwd() };
  const { packages, patterns } = await findPackages(go, request);
  const names = packages.map(({ prefix, directory }) => {
    return [prefix, testsIn(directory).filter((name) => name.startsWith("Test"))] as const;
  });
  const chosen = await selectByFlags(options.testArgs, packages);
  const { tests } = selectGoTests(patterns, chosen, new Map(names));
  const isAll = patterns.length === 0 && !options.testArgs;
  const added = [...chosen.added].map(([name, test]) => ({ ...test, name }));
  return { tests, unnamed: isAll ? added.filter(({ onlyWhenNamed }) => onlyWhenNamed) : [] };
}

/** Returns the tests that the Raft of --raft can run, and why it cannot run the others. */
async function findSupportedTests(
  choose: (userTests: readonly TestInfo[]) => readonly TestInfo[],
  patterns: readonly string[],
  options: Options,
): Promise<SupportedTests> {
  if ((options.raft ?? options.tests) === undefined) return { tests: choose([]), skipReasons: [] };
  const { openRequest } = await import("../sessions/open-session.ts");
  const { implementationFiles, startPool, supportedTests } = await import(
    "../subjects/typescript/implementation.ts"
  );
  const { userTestsOf } = await import("../subjects/typescript/user-tests.ts");
  const opened = await openRequest({ patterns, options, directory: process.cwd() });
  const { executor } = await startPool(opened, implementationFiles(opened));
  try {
    return await supportedTests(executor, options, choose(await userTestsOf(options, executor)));
  } finally {
    await executor.close();
  }
}

function tableLines(tests: readonly TestInfo[]): string[] {
  const rows = tests.map((test) => [
    test.name,
    test.suite === userSuite ? "" : test.alias,
    test.part,
    `${formatSizes(test.servers)} servers`,
    test.title,
  ]);
  const widths = [0, 1, 2, 3].map((column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  "));
}
