import { basename, join } from "node:path";
import { declaredTests, joinFlags, splitFlags } from "@raft-stress/go/arguments";
import { goSettings } from "@raft-stress/go/go-tool";
import { fromGoFlags } from "../../options/go-test-flags.ts";
import { runTimeoutMs } from "../../options/settings.ts";
import type { TestInfo } from "../../plan/select.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { markIncomplete } from "../../terminal/output.ts";
import { prepareProcesses, processSuite } from "../process/process-suite.ts";
import { Scratch } from "../process/run-folder.ts";
import type { OpenRequest } from "../request.ts";
import type { Suite } from "../suite.ts";
import { withCoverage } from "./go-coverage.ts";
import { builtAnew, compile, listTests, NoTests, showingProgress, unusable } from "./go-package.ts";
import { findPackages, type NamedPackage } from "./go-packages.ts";
import { selectGoTests } from "./go-select.ts";
import { goTarget, goTests } from "./go-target.ts";
import { joinSuites } from "./several-packages.ts";

/** Returns the selected tests. `names`: the tests of each package, by its prefix. */
type Select = (names: ReadonlyMap<string, readonly string[]>) => readonly TestInfo[];

/** Compiles the tests of `--go`. Throws UserError if that is not possible. */
export async function openGo(request: OpenRequest, given: string): Promise<Suite> {
  const suite = await openPackages(request, given);
  return request.options.coverage ? withCoverage(suite) : suite;
}

async function openPackages(request: OpenRequest, given: string): Promise<Suite> {
  await prepareProcesses(request);
  const { packages, patterns } = await findPackages(given, request.request);
  const [first] = packages as readonly [NamedPackage];
  const opened = await withGoFlags(request, first.directory);
  const printed = new Set<string>();
  const select: Select = (names) => {
    const { tests, warnings } = selectGoTests(patterns, opened.options.testArgs, names);
    for (const warning of warnings) {
      if (!printed.has(warning)) opened.output.notify(`raft-stress: ${warning}`);
      printed.add(warning);
    }
    return tests;
  };
  if (packages.length > 1) return openSeveral(opened, packages, select);
  return openPackage(opened, first, (names) => {
    try {
      return select(new Map([["", names]]));
    } catch (error) {
      if (error instanceof UserError && first.go === ".")
        error.message += " (in the Go package of this directory; another one is --go DIR)";
      throw error;
    }
  });
}

/** Adds the flags for tests in GOFLAGS to the options, so that logs and replays have them. */
async function withGoFlags(opened: OpenRequest, directory: string): Promise<OpenRequest> {
  // The compilation reports the error.
  const settings = await goSettings(directory).catch(() => undefined);
  const { args, warnings } = fromGoFlags(settings?.flags ?? new Map());
  for (const warning of warnings) opened.output.notify(`raft-stress: ${warning}`);
  const given = splitFlags(opened.options.testArgs ?? "");
  const testArgs = joinFlags([...args.filter((each) => !given.includes(each)), ...given]);
  return { ...opened, options: { ...opened.options, testArgs: testArgs || undefined } };
}

/** As with `go test`, a package that cannot be tested does not stop the others. */
async function openSeveral(
  opened: OpenRequest,
  packages: readonly NamedPackage[],
  select: Select,
): Promise<Suite> {
  // Each package removes its temporary files when the command ends.
  process.setMaxListeners(0);
  const wanted = select(
    new Map(packages.map((each) => [each.prefix, declaredTests(each.directory)])),
  );
  const suites = new Map<string, Suite>();
  const names = new Map<string, readonly string[]>();
  for (const each of packages) {
    const { prefix } = each;
    if (!wanted.some(({ name }) => name.startsWith(prefix))) continue;
    try {
      const suite = await openPackage(opened, each, goTests);
      suites.set(prefix, suite);
      names.set(
        prefix,
        (await suite.select()).map(({ name }) => name),
      );
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      opened.output.notify(`raft-stress: ${prefix.slice(0, -1)} is left out: ${error.message}`);
      if (!(error instanceof NoTests)) markIncomplete();
    }
  }
  if (suites.size === 0) throw unusable("--go: none of the packages can be tested");
  const { go, tags } = opened.options;
  const named = go!.includes("...") ? go : packages.map((each) => each.go).join(" ");
  const subject = `--go ${named}${tags === undefined ? "" : `, tags ${tags}`}`;
  return joinSuites(suites, { subject, select: async () => select(names) });
}

async function openPackage(
  opened: OpenRequest,
  { go, directory, prefix }: NamedPackage,
  select: (names: readonly string[]) => readonly TestInfo[],
): Promise<Suite> {
  const scratch = new Scratch();
  const { options, output } = opened;
  const { race, tags, testArgs, quiet } = options;
  const label = prefix.replace(/\.$/, ": ");
  const notify = (line: string) => output.notify(`raft-stress: ${label}${line}`);
  const printFindings = (findings: string) => {
    if (findings !== "")
      output.notify(`${findings}\nraft-stress: these are findings of go vet; the runs go on`);
  };
  const openReal = async (print: typeof printFindings) => {
    const extension = process.platform === "win32" ? ".exe" : "";
    const binary = join(scratch.path, `${basename(directory)}.test${extension}`);
    const build = { directory, race, tags, binary };
    const { findings, builtPrograms } = await (quiet
      ? compile(build, () => {})
      : showingProgress(compile(build, output.notify), directory, notify));
    print(findings);
    const names = await listTests(build, splitFlags(testArgs ?? ""));
    const target = goTarget({ ...build, go, testArgs, timeoutMs: runTimeoutMs(options) });
    const warnings = () => builtPrograms().map(builtAnew);
    return processSuite(opened, { ...target, warnings }, scratch, async () => select(names));
  };
  let why: string | undefined;
  if (options.clock === "virtual") {
    const { openVirtual } = await import("./virtual-suite.ts");
    const tested = { go, directory, scratch, select, notify, openReal: () => openReal(() => {}) };
    const virtual = await openVirtual(opened, tested);
    if (!("why" in virtual)) {
      printFindings(virtual.findings);
      return { ...virtual, packageDirectory: directory };
    }
    why = virtual.why;
  }
  const suite = await openReal(printFindings);
  if (why !== undefined) notify(`the runs use real time: ${why}`);
  return { ...suite, packageDirectory: directory };
}
