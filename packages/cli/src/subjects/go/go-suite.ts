import { dirname, join } from "node:path";
import {
  joinFlags,
  moduleFile,
  sourcesBelow,
  splitFlags,
  withoutFlag,
} from "@raft-stress/engine/arguments";
import { type GoSettings, goSettings } from "@raft-stress/engine/build/go-tool";
import { isStateNameList } from "@raft-stress/go/names";
import type { TestInfo } from "../../jobs/select.ts";
import { noEffect } from "../../options/applicable.ts";
import { fromGoFlags } from "../../options/go-test-flags.ts";
import { pickOptions } from "../../options/scopes.ts";
import { runTimeoutMs } from "../../options/settings.ts";
import type { OptionName } from "../../options/table.ts";
import { type OpenRequest, reportNotice } from "../../running/request.ts";
import { Scratch } from "../../running/run-directory.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { prepareProcesses, processSuite } from "../process/process-suite.ts";
import { codeAtLocation, followAnchors } from "./anchors.ts";
import { clusterTests, skipClusterTests } from "./cluster/select-cluster.ts";
import { withContainerAdvice } from "./container.ts";
import { engineLines, realTimeLine, staleProgramsLine } from "./engine-lines.ts";
import { withCoverage } from "./go-coverage.ts";
import {
  compile,
  listTests,
  loadError,
  NoTests,
  rebuiltLine,
  rethrowGoError,
  withProgress,
} from "./go-package.ts";
import { compileUntested, findPackages, type NamedPackage } from "./go-packages.ts";
import { declaredAndWanted, selectByFlags, selectGoTests, testsIn } from "./go-select.ts";
import { goTarget } from "./go-target.ts";
import { maskModulePaths, moduleAndPackage } from "./modules.ts";
import type { GoSuite } from "./record-timeline.ts";
import { openPlaces } from "./run-places.ts";
import { joinSuites } from "./several-packages.ts";

/** Returns the selected tests. `names` maps each package's prefix to its tests. */
type Select = (names: ReadonlyMap<string, readonly string[]>) => readonly TestInfo[];

/** `args` are for the test binaries. `goSettings` is set if there is only one package. */
type GoRequest = OpenRequest & {
  readonly args: readonly string[];
  readonly goSettings?: GoSettings;
};

const matcherLine = "raft-stress: compiling the matcher for -run and -skip, which happens once ...";

const ownDirectoryAdvice =
  "If this package cannot run tests, for example because it parses flags in init, move the " +
  "file with RaftStressCluster into its own directory.";

/** Compiles the tests of `--go`. Throws UserError if that is not possible. */
export async function openGo(request: OpenRequest, given: string): Promise<GoSuite> {
  const suite = await openPackages(request, given);
  return request.options.coverage ? withCoverage(suite) : suite;
}

async function openPackages(request: OpenRequest, given: string): Promise<GoSuite> {
  await prepareProcesses(request);
  const { packages, patterns, untested, listCommand } = await findPackages(given, request.request);
  for (const errors of await compileUntested(untested, request.options.tags))
    request.warn(`a package without tests does not compile:\n${errors}`, "omission");
  const [first] = packages as readonly [NamedPackage];
  const settings = await goSettings(first.directory).catch(rethrowGoError);
  const directories = packages.map(({ directory }) => directory);
  maskModulePaths(directories);
  const withFlags = withMovedLines(withGoFlags(request, settings), directories);
  const selection = await selectByFlags(withFlags.options.testArgs, packages, settings, () => {
    if (!request.options.quiet) request.output.notify(matcherLine);
  });
  const opened = { ...withFlags, args: selection.args };
  const select: Select = (names) => {
    const { tests, warnings } = selectGoTests(patterns, selection, names, listCommand);
    for (const warning of warnings) opened.warn(warning);
    return tests;
  };
  const opening =
    packages.length > 1
      ? openSeveral(opened, packages, select)
      : openSingle({ ...opened, goSettings: settings }, packages, select);
  const suite = await withContainerAdvice(opened, directories, opening);
  for (const notice of unusedBy(directories, suite, request.request.given ?? []))
    reportNotice(opened, notice);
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
function unusedBy(directories: readonly string[], suite: GoSuite, given: readonly OptionName[]) {
  const namesState = isStateNameList(suite.opened.options.goNames ?? "");
  const hasCluster = () => directories.some((each) => clusterTests(each).length > 0);
  return [
    given.includes("workloads") &&
      !hasCluster() &&
      noEffect("workloads", "it needs a package that defines RaftStressCluster"),
    given.includes("goNames") &&
      suite.goRuns?.tests.isLab === false &&
      !namesState &&
      !hasCluster() &&
      noEffect("goNames", "it needs a lab that uses labrpc"),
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
  const overriding = (opened.request.given ?? []).filter((name) => name in options);
  const given = splitFlags(opened.options.testArgs ?? "");
  const testArgs = joinFlags([...args.filter((each) => !given.includes(each)), ...given]);
  const all = { ...opened.options, ...options, testArgs: testArgs || undefined };
  return { ...opened, options: { ...all, ...pickOptions(opened.options, overriding) } };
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

/** As with `go test`, a package that cannot be tested does not stop the others. */
async function openSeveral(
  opened: GoRequest,
  packages: readonly NamedPackage[],
  select: Select,
): Promise<GoSuite> {
  // Each package adds an exit listener that removes its temporary files.
  process.setMaxListeners(0);
  const wanted = select(new Map(packages.map((each) => [each.prefix, testsIn(each.directory)])));
  const suites = new Map<string, GoSuite>();
  const names = new Map<string, readonly string[]>();
  for (const each of packages) {
    const { prefix } = each;
    if (!wanted.some(({ name }) => name.startsWith(prefix))) continue;
    try {
      const suite = await openPackage(opened, each, (all) => declaredAndWanted(each, all, wanted));
      suites.set(prefix, suite);
      names.set(
        prefix,
        (await suite.select()).map(({ name }) => name),
      );
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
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
  { go, directory, prefix, folderName }: NamedPackage,
  select: (names: readonly string[]) => readonly TestInfo[],
): Promise<GoSuite> {
  const scratch = new Scratch();
  const { options, output, args } = opened;
  const { race, tags, testArgs, quiet } = options;
  const label = prefix.replace(/\.$/, ": ");
  const notify: OpenRequest["warn"] = (line, kind) => opened.warn(`${label}${line}`, kind);
  const announce = (line: string) => {
    if (!quiet) output.notify(`raft-stress: ${label}${line}`);
  };
  const printFindings = (findings: string) => {
    if (findings === "" || !options.vet) return;
    opened.facts.add({ kind: "vetFindings", runs: 0 });
    output.notify(findings);
    const advice = "the tests run, but the command cannot pass without -vet=off";
    notify(`go test fails on the findings of go vet; ${advice}`, "omission");
  };
  /** `why` is the reason if the whole package runs in real time, and not just single tests. */
  const openReal = async (print: typeof printFindings, why?: string, signal?: AbortSignal) => {
    const extension = process.platform === "win32" ? ".exe" : "";
    const binary = join(scratch.path, `${folderName}.test${extension}`);
    const places = await openPlaces(opened, directory, why === undefined ? "tests" : "package");
    for (const line of places?.warnings ?? []) notify(line);
    const build = { directory, race, tags, binary, places, usesCaller: !!places?.usesCaller };
    const { findings, builtPrograms, whyNotFresh } = await (quiet
      ? compile({ ...build, signal }, () => {})
      : withProgress(compile({ ...build, signal }, output.notify), directory, announce));
    print(findings);
    if (whyNotFresh !== undefined) notify(staleProgramsLine(whyNotFresh, build.usesCaller));
    const omit = (line: string) => opened.warn(`${label}${line}`, "omission");
    const names = await listTests(build, withoutFlag("run", args)).catch((error) => {
      if (!(error instanceof UserError) || clusterTests(directory).length === 0) throw error;
      // The only tests of the package may be those that raft-stress adds.
      if (error instanceof NoTests) return [];
      error.message += `\n${ownDirectoryAdvice}`;
      throw error;
    });
    if (why !== undefined && (options.shuffle || options.testOrder) && options.clock !== "real")
      omit("each test runs alone, because only the simulation lets tests share a process");
    if (why !== undefined) skipClusterTests(directory, why, () => select(testsIn(directory)), omit);
    const target = goTarget({ ...build, go, testArgs, args, timeoutMs: runTimeoutMs(options) });
    const warnings = () => builtPrograms().map(rebuiltLine);
    const lostChecks = [
      "the virtual clock",
      ...(options.assertions === "on" ? ["assertions"] : []),
      ...(options.checkState || options.checkFields ? ["the checks of state"] : []),
    ];
    const lost = options.clock !== "real" && { lostChecks };
    return processSuite(opened, { ...target, ...lost, warnings }, scratch, async () =>
      select(names),
    );
  };
  const packageInfo = { sourceDirectory: directory, sources: () => sourcesOfModule(directory) };
  if (options.clock === "real")
    return { ...(await openReal(printFindings, "--clock real was given")), ...packageInfo };

  const { openVirtual } = await import("./virtual-suite.ts");
  const tested = {
    go,
    directory,
    prefix,
    settings: opened.goSettings,
    scratch,
    sources: packageInfo.sources,
    select,
    notify,
    announce,
    args,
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

/** Outside a module, this is the directory itself. */
export function moduleRoot(directory: string): string {
  const file = moduleFile(directory);
  return file === undefined ? directory : dirname(file);
}
