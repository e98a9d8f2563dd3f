import { statSync } from "node:fs";
import { basename, join, resolve, sep } from "node:path";
import { runTimeoutMs } from "../../options/settings.ts";
import { selectTests } from "../../plan/select.ts";
import type { OpenRequest } from "../../session/session.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { prepareProcesses, processSuite } from "../process/process-suite.ts";
import { Scratch } from "../process/run-folder.ts";
import type { Suite } from "../suite.ts";
import { builtAnew, compile, findPackage, listTests } from "./go-package.ts";
import { goTarget, goTests } from "./go-target.ts";

/** Compiles the tests of `--go`. Throws UserError if that is not possible. */
export async function openGo(opened: OpenRequest, given: string): Promise<Suite> {
  await prepareProcesses(opened);
  const scratch = new Scratch();
  const { options, request, output } = opened;
  const { directory: go, patterns } = takeDirectory(given, request);
  const { race, tags } = options;
  const directory = findPackage(go, request.directory, patterns);
  const notify = (line: string) => output.notify(`raft-stress: ${line}`);
  const select = (names: readonly string[]) => {
    // Go finds subtests only when it runs them.
    const subtests = patterns.filter((name) => names.includes(/^([^/]+)\/./.exec(name)?.[1] ?? ""));
    const { tests, warnings } = selectNamed(patterns, go, [...names, ...subtests]);
    for (const warning of warnings) notify(warning);
    return tests;
  };
  const printFindings = (findings: string) => {
    if (findings !== "")
      output.notify(`${findings}\nraft-stress: these are findings of go vet; the runs go on`);
  };
  const openReal = async (print: typeof printFindings) => {
    const extension = process.platform === "win32" ? ".exe" : "";
    const binary = join(scratch.path, `${basename(directory)}.test${extension}`);
    const build = { directory, race, tags, binary };
    const { findings, builtPrograms } = await compile(
      build,
      options.quiet ? () => {} : output.notify,
    );
    print(findings);
    const timeoutMs = runTimeoutMs(options);
    const target = goTarget({ go, directory, binary, race, tags, timeoutMs });
    const warnings = () => builtPrograms().map(builtAnew);
    return processSuite(opened, { ...target, warnings }, scratch, async () =>
      select(await listTests(directory, binary)),
    );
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

/**
 * Separates the directory of --go from the tests. In `--go TestBackup2B` the word after --go is a
 * test, unless there is such a directory.
 */
function takeDirectory(
  given: string,
  { patterns, directory }: OpenRequest["request"],
): { readonly directory: string; readonly patterns: readonly string[] } {
  const isPath =
    given.includes("/") ||
    given.includes(sep) ||
    given.startsWith(".") ||
    // Tests and parts begin with a capital or a digit.
    /^[a-z]/.test(given) ||
    statSync(resolve(directory, given), { throwIfNoEntry: false })?.isDirectory();
  return isPath
    ? { directory: given, patterns }
    : { directory: ".", patterns: [given, ...patterns] };
}

function selectNamed(patterns: readonly string[], go: string, names: readonly string[]) {
  try {
    return selectTests(patterns, goTests(names));
  } catch (error) {
    if (!(error instanceof UserError) || go !== ".") throw error;
    throw new UserError(
      `${error.message} (in the Go package of this directory; another one is --go DIR)`,
      error.exitCode,
    );
  }
}
