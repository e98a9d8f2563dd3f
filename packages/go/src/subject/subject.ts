import { resolve } from "node:path";
import { runnableTests } from "@raft-stress/engine/arguments";
import type { Frontend, Listing, SessionRequest, Subject } from "@raft-stress/runner";
import { tableLines } from "@raft-stress/runner/jobs";
import { followAnchors } from "./anchors.ts";
import { findPackages } from "./go-packages.ts";
import { selectByFlags, selectGoTests } from "./go-select.ts";
import { openGo, sourcesOfModule } from "./go-suite.ts";
import { locate } from "./locate.ts";
import { longestDelays } from "./longest-delays.ts";
import { entriesOfDeletedTests } from "./modules.ts";
import { addedTests, type Plugins } from "./plugin.ts";
import { describePackages, moduleFiles, variablesOf } from "./sources.ts";
import { suggest } from "./suggestion.ts";
import { testsAfter } from "./test-order/later-tests.ts";

/** The tests of Go packages. What an ordinary run does not need is loaded on demand. */
export const goSubject = (plugins: Plugins): Subject => ({
  open: (opened) => openGo(plugins, opened, opened.options.go!),
  list: (...listed) => list(plugins, ...listed),
  suggest: (...finished) => suggest(plugins, ...finished),
  suggestForGap: (...finished) =>
    plugins.map((it) => it.suggestForGap?.(...finished)).findLast(Boolean),
  recorder: async (...logged) =>
    (await import("./recording/log-recorder.ts")).recorder(plugins, ...logged),
  debug: async (debugging) => (await import("./debug-go.ts")).debugGo(plugins, debugging),
  checkout: {
    describe: (request) => describePackages(plugins, request),
    patternsOf: async (request) =>
      (await findPackages(plugins, request.options.go!, request)).patterns,
    filesIn: moduleFiles,
    variablesOf,
    hasLocations: true,
  },
  watchedFiles: async (request) =>
    (await import("./watched-files.ts")).watchedFiles(plugins, request),
  releaseCache: async () => (await import("@raft-stress/engine/build/leases")).releaseLeases(),
  entriesOfDeletedTests({ acceptance, options, request, tests }) {
    const selectsTests = options.testArgs || request.patterns.some((word) => !word.startsWith("."));
    if (acceptance === undefined || selectsTests) return undefined;
    return entriesOfDeletedTests(plugins, acceptance.entries, tests, request.directory);
  },
  locate: (...logged) => locate(plugins, ...logged),
  testsAfter: ({ test, directory, options }) => testsAfter(test, resolve(directory, options.go!)),
  followSlowLines({ slowLines, go }) {
    let hasChangedLine = false;
    const sources = () => sourcesOfModule(resolve(go!));
    const followed = followAnchors(slowLines!, sources, (_, kind) => {
      hasChangedLine ||= kind === "omission";
    });
    return hasChangedLine ? undefined : followed;
  },
  longestDelays,
});

/** Reads the test names from the sources, which is faster than compiling them. */
async function list(
  plugins: Plugins,
  request: SessionRequest,
  { commandLine }: Frontend,
): Promise<Listing> {
  const { options } = request;
  const { packages, patterns, listWords } = await findPackages(plugins, options.go!, request);
  const names = packages.map(({ prefix, directory }) => {
    const added = addedTests(plugins, directory).map(({ name }) => name);
    return [prefix, [...runnableTests(directory), ...added]] as const;
  });
  const chosen = await selectByFlags(plugins, options.testArgs, packages);
  const listCommand = commandLine.format(listWords, { tags: options.tags });
  const { tests } = selectGoTests(patterns, chosen, new Map(names), listCommand);
  const isAll = patterns.length === 0 && !options.testArgs;
  const added = [...chosen.added].map(([name, test]) => ({ ...test, name }));
  const unnamed = isAll ? added.filter(({ onlyWhenNamed }) => onlyWhenNamed) : [];
  const lines = [
    ...tests.filter(({ isBeyond }) => !isBeyond).map(({ name }) => name),
    ...tableLines(tests.filter(({ isBeyond }) => isBeyond)),
  ];
  if (unnamed.length === 0) return { lines };
  const heading = `Additional fault tests (run only if selected by ${unnamed[0]!.part} or by name)`;
  return { lines, remarks: [`\n${heading}`, ...tableLines(unnamed)] };
}
