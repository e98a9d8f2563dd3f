// Identifies Go tests by their module and package, which do not depend on the command line.

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { setCheckouts } from "@raft-stress/results";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { type NamedTest, testNameOf } from "@raft-stress/runner/accepted";
import type { LogHeader } from "@raft-stress/runner/results";
import { Project } from "@raft-stress/runner/results";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { withSlashes } from "@raft-stress/system/paths";
import { testsIn } from "./go-select.ts";
import type { Plugins } from "./plugin.ts";

const rootOf = (directory: string) => dirname(moduleFile(directory) ?? directory);

function modulePath(file: string): string | undefined {
  return /^\s*module\s+"?([^\s"]+)/m.exec(readFileSync(file, "utf8"))?.[1];
}

/** Returns the `module` and the `package` of the tests in a directory. */
export function moduleAndPackage(directory: string): Pick<NamedTest, "module" | "package"> {
  const file = moduleFile(directory);
  return {
    module: file && modulePath(file),
    package: withSlashes(relative(rootOf(directory), directory)) || ".",
  };
}

/** Makes the paths in causes relative to the modules of these packages. */
export function maskModulePaths(directories: readonly string[]): void {
  setCheckouts([...new Set(directories.map(rootOf))]);
}

/**
 * Returns the entries whose tests are no longer declared in the project in `directory`. This is
 * determined from the sources, because a test may also be missing from a command if it is in
 * another module or needs other build tags.
 */
export function entriesOfDeletedTests(
  plugins: Plugins,
  entries: readonly AcceptedFailure[],
  ran: readonly NamedTest[],
  directory: string,
): ReadonlySet<AcceptedFailure> {
  const modules = new Project(directory).files
    .filter((file) => basename(file) === "go.mod")
    .map((file) => ({ root: dirname(file), path: modulePath(file) }));
  const modulesOf = ({ module }: Pick<NamedTest, "module">) =>
    modules.filter(({ path }) => module === undefined || module === path);
  const isDeclared = (owner: Pick<NamedTest, "module" | "package">, name: string) =>
    modulesOf(owner)
      .map(({ root }) => join(root, owner.package ?? "."))
      .some((path) => existsSync(path) && testsIn(plugins, path).includes(name.split("/")[0]!));
  // If none of the tests that ran is declared here, the runs came from different sources.
  if (!ran.some((test) => isDeclared(test, testNameOf(test)))) return new Set();
  return new Set(
    entries.filter(
      (entry) => entry.package && modulesOf(entry).length > 0 && !isDeclared(entry, entry.test),
    ),
  );
}

/**
 * Returns the only package in the project that has the test of a log, or else the only such one
 * with the name of the log's package.
 */
export function findMoved(plugins: Plugins, { options: { go = "" }, test }: LogHeader): string {
  const files = new Project(process.cwd()).files.filter((file) => file.endsWith("_test.go"));
  const all = [...new Set(files.map(dirname))].filter((each) =>
    testsIn(plugins, each).includes(test.split("/")[0]!),
  );
  const found = all.length > 1 ? all.filter((each) => basename(each) === basename(go)) : all;
  if (found.length === 1) return `./${relative(".", found[0]!)}`;
  throw new UserError(
    `the log's package '${go}' does not exist, and ${all.length || "no"} others have ${test}: ` +
      `pass --go DIR, or correct "go" in the log's 'external:' line`,
    exitCodes.notLoaded,
  );
}

/** Outside a module, this is the directory itself. */
export function moduleRoot(directory: string): string {
  const file = moduleFile(directory);
  return file === undefined ? directory : dirname(file);
}
