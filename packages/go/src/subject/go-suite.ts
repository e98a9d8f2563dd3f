import { hasTestMain, sourcesBelow } from "@raft-stress/engine/arguments";
import { type GoSettings, goSettings } from "@raft-stress/engine/build/go-tool";
import { prepareProcesses } from "@raft-stress/processes";
import { joinFlags, splitFlags } from "@raft-stress/results/variation";
import { type OpenRequest, reportNotice, Scratch } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { SettingName } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { isStateNameList } from "../raft/state-names.ts";
import { codeAtLocation, followAnchors } from "./anchors.ts";
import { withContainerAdvice } from "./container.ts";
import { engineLines, realTimeLine } from "./engine-lines.ts";
import { withCoverage } from "./go-coverage.ts";
import { loadError, NoTests, rethrowGoError } from "./go-package.ts";
import { findPackages, type NamedPackage } from "./go-packages.ts";
import { declaredAndWanted, selectByFlags, selectGoTests, testsIn } from "./go-select.ts";
import { fromGoFlags } from "./go-test-flags.ts";
import { maskModulePaths, moduleAndPackage, moduleRoot } from "./modules.ts";
import { type Plugins, usesOption } from "./plugin.ts";
import { openRealTime } from "./real-time-suite.ts";
import type { GoSuite } from "./record-timeline.ts";
import { joinSuites } from "./several-packages.ts";
import { checkUnselected, reportFindings } from "./unselected-packages.ts";

/** Returns the selected tests. `names` maps each package's prefix to its tests. */
type Select = (names: ReadonlyMap<string, readonly string[]>) => readonly TestInfo[];

/** `args` are for the test binaries. `goSettings` is set if there is only one package. */
type GoRequest = OpenRequest & {
  readonly plugins: Plugins;
  readonly args: readonly string[];
  readonly goSettings?: GoSettings;
};

const matcherLine = "raft-stress: compiling the matcher for -run and -skip, which happens once ...";

/** Compiles the tests of `--go`. Throws UserError if that is not possible. */
export async function openGo(
  plugins: Plugins,
  request: OpenRequest,
  given: string,
): Promise<GoSuite> {
  const suite = await openPackages(plugins, request, given);
  return request.options.coverage ? withCoverage(suite) : suite;
}

async function openPackages(
  plugins: Plugins,
  request: OpenRequest,
  given: string,
): Promise<GoSuite> {
  await prepareProcesses(request);
  const found = await findPackages(plugins, given, request.request);
  const { packages, patterns, untested, listWords } = found;
  const listCommand = request.commandLine.format(listWords, { tags: request.options.tags });
  const [first] = packages as readonly [NamedPackage];
  const settings = await goSettings(first.directory).catch(rethrowGoError);
  const directories = packages.map(({ directory }) => directory);
  maskModulePaths(directories);
  const withFlags = withMovedLines(withGoFlags(request, settings), directories);
  const selection = await selectByFlags(
    plugins,
    withFlags.options.testArgs,
    packages,
    settings,
    () => {
      if (!request.options.quiet) request.output.notify(matcherLine);
    },
  );
  const opened = { ...withFlags, plugins, args: selection.args };
  const select: Select = (names) => {
    const { tests, warnings } = selectGoTests(patterns, selection, names, listCommand);
    for (const warning of warnings) opened.warn(warning);
    return tests;
  };
  const unselected = [...untested];
  const opening =
    packages.length > 1
      ? openSeveral(opened, packages, select, unselected)
      : openSingle({ ...opened, goSettings: settings }, packages, select);
  const suite = await withContainerAdvice(plugins, opened, directories, opening);
  await checkUnselected(opened, unselected);
  for (const notice of unusedBy(opened, directories, suite)) reportNotice(opened, notice);
  const directoryOf = ({ prefix = "" }: TestInfo) =>
    packages.find((each) => each.prefix === prefix)!.directory;
  return {
    ...suite,
    select: async () =>
      (await suite.select()).map((test) => ({ ...test, ...moduleAndPackage(directoryOf(test)) })),
    codeOf: (test, location) =>
      codeAtLocation(location, directoryOf(test), sourcesOfModule(directoryOf(test))),
  };
}

/** Reports the given options that need a kind of package, which only its sources show. */
function unusedBy({ plugins, request }: GoRequest, directories: readonly string[], suite: GoSuite) {
  const namesState = isStateNameList(suite.opened.options.goNames ?? "");
  const isUnused = (name: SettingName) =>
    request.given?.includes(name) === true &&
    !directories.some((each) => usesOption(plugins, each, name));
  return [
    isUnused("workloads") && {
      text: "--workloads has no effect: it needs a package that defines RaftStressCluster",
      qualifies: "missing" as const,
    },
    isUnused("goNames") &&
      suite.goRuns?.tests.isLab === false &&
      !namesState && { text: "--go-names has no effect: it needs a lab that uses labrpc" },
  ].filter((notice) => notice !== false);
}

function openSingle(opened: GoRequest, packages: readonly NamedPackage[], select: Select) {
  const first = packages[0]!;
  return openPackage(opened, first, (names) => {
    try {
      return select(new Map([["", names]]));
    } catch (error) {
      if (error instanceof UserError && first.go === ".")
        error.message +=
          " (in the current directory's Go package; use --go DIR for another package)";
      throw error;
    }
  });
}

/**
 * Copies the test flags from GOFLAGS into the options, so that logs and replay commands include
 * them.
 */
function withGoFlags(opened: OpenRequest, settings: GoSettings): OpenRequest {
  const { args, options, warnings } = fromGoFlags(settings.flags);
  for (const warning of warnings) opened.warn(warning);
  const overriding = (opened.request.given ?? [])
    .filter((name) => name in options)
    .map((name) => [name, opened.options[name]]);
  const given = splitFlags(opened.options.testArgs ?? "");
  const testArgs = joinFlags([...args.filter((each) => !given.includes(each)), ...given]);
  const all = { ...opened.options, ...options, testArgs: testArgs || undefined };
  return { ...opened, options: { ...all, ...Object.fromEntries(overriding) } };
}

function withMovedLines(opened: OpenRequest, directories: readonly string[]): OpenRequest {
  const { options, warn, output } = opened;
  if (options.slowLines === undefined) return opened;
  const sources = () => [...new Set(directories.flatMap(sourcesOfModule))];
  // A line that has only moved is still slow, so the result needs no qualification.
  const slowLines = followAnchors(options.slowLines, sources, (text, kind) =>
    kind ? warn(text, kind) : output.notify(`raft-stress: ${text}`),
  );
  return { ...opened, options: { ...options, slowLines } };
}

/**
 * As with `go test`, a package that cannot be tested does not stop the others. The directories of
 * those without a selected test are added to `unselected`.
 */
async function openSeveral(
  opened: GoRequest,
  packages: readonly NamedPackage[],
  select: Select,
  unselected: string[],
): Promise<GoSuite> {
  // Each package adds an exit listener that removes its temporary files.
  process.setMaxListeners(0);
  const testsOf = ({ directory }: NamedPackage) => testsIn(opened.plugins, directory);
  const wanted = select(new Map(packages.map((each) => [each.prefix, testsOf(each)])));
  const suites = new Map<string, GoSuite>();
  const names = new Map<string, readonly string[]>();
  for (const each of packages) {
    const { prefix } = each;
    // Listing the tests runs TestMain, which may be all that a package has to test.
    const hasOnlyMain = testsOf(each).length === 0 && hasTestMain(each.directory);
    if (!hasOnlyMain && !wanted.some(({ name }) => name.startsWith(prefix))) {
      unselected.push(each.directory);
      continue;
    }
    try {
      const suite = await openPackage(opened, each, (all) =>
        declaredAndWanted(opened.plugins, each, all, wanted),
      );
      suites.set(prefix, suite);
      names.set(
        prefix,
        (await suite.select()).map(({ name }) => name),
      );
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      if (hasOnlyMain && error instanceof NoTests) continue;
      const kind = error instanceof NoTests ? "skippedTests" : "omission";
      opened.warn(`${prefix.slice(0, -1)} was skipped: ${error.message}`, kind);
    }
  }
  if (suites.size === 0) throw loadError("--go: none of the packages can be tested");
  const { go, tags } = opened.options;
  const named = go!.includes("...") ? go : packages.map((each) => each.go).join(" ");
  const subject = `--go ${named}${tags === undefined ? "" : `, tags ${tags}`}`;
  return joinSuites(suites, { subject, select: async () => select(names) });
}

async function openPackage(
  opened: GoRequest,
  named: NamedPackage,
  select: (names: readonly string[]) => readonly TestInfo[],
): Promise<GoSuite> {
  const { directory, prefix } = named;
  const scratch = new Scratch();
  const { options, output, args, plugins } = opened;
  const label = prefix.replace(/\.$/, ": ");
  const notify: OpenRequest["warn"] = (line, kind) => opened.warn(`${label}${line}`, kind);
  const announce = (line: string) => {
    if (!options.quiet) output.notify(`raft-stress: ${label}${line}`);
  };
  const printFindings = (findings: string) => reportFindings(opened, findings, label);
  const common = { ...named, plugins, scratch, args, select, notify, announce };
  const openReal = (print: typeof printFindings, why?: string, signal?: AbortSignal) =>
    openRealTime(opened, common, { print, why, signal });
  const packageInfo = { sourceDirectory: directory, sources: () => sourcesOfModule(directory) };
  if (options.clock === "real")
    return { ...(await openReal(printFindings, "--clock real was given")), ...packageInfo };

  const { openVirtual } = await import("./virtual-suite.ts");
  const tested = {
    ...common,
    settings: opened.goSettings,
    sources: packageInfo.sources,
    openReal: (signal?: AbortSignal) => openReal(() => {}, undefined, signal),
  };
  const onVirtualClock = (suite: GoSuite & { findings: string }, whyNotNative?: string) => {
    const { tests } = suite.goRuns!;
    const shown = { ...tests, whyNotNative: whyNotNative ?? tests.whyNotNative };
    for (const line of tests.ignoredFlags) notify(line);
    for (const line of engineLines(shown)) notify(line, "fallbacks");
    printFindings(suite.findings);
    return { ...suite, ...packageInfo };
  };
  const virtual = await openVirtual(opened, tested);
  if (!("why" in virtual)) return onVirtualClock(virtual);
  // If the user's code is at fault, this throws with all compiler errors.
  let findings = "";
  const real = await openReal((text) => (findings = text), virtual.why);
  if (options.engine !== "auto") {
    await real.close();
    const remedy = "Leave out --engine to fall back to another engine or to real time.";
    throw loadError(`--engine ${options.engine} cannot be used: ${virtual.why}\n${remedy}`);
  }
  // With a new Go version, the patches may compile but fail at run time, so fall back to
  // WebAssembly.
  if (virtual.hasFailedNatively) {
    const wasm = await openVirtual({ ...opened, options: { ...options, engine: "wasm" } }, tested);
    if (!("why" in wasm)) return onVirtualClock(wasm, virtual.why);
  }
  printFindings(findings);
  notify(realTimeLine(virtual.why), "fallbacks");
  return { ...real, ...packageInfo };
}

/** Returns the Go files of a directory's module or, without a module, those below it. */
export function sourcesOfModule(directory: string): readonly string[] {
  return sourcesBelow(moduleRoot(directory));
}
