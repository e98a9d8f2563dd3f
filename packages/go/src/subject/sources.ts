// Finds the files that the tests of Go packages depend on.

import { existsSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, join, relative, sep } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { type GoSettings, go, goSettings } from "@raft-stress/engine/build/go-tool";
import { localModules } from "@raft-stress/engine/files/project";
import type { SessionRequest, TestSubject } from "@raft-stress/runner";
import type { Hashes, Sources } from "@raft-stress/runner/results";
import {
  contentOf,
  hashesOf,
  ownEntriesOf,
  recordFileName,
  runnerVariables,
  shortHash,
  trackedFiles,
  variablesIn,
} from "@raft-stress/runner/results";
import { projectTexts } from "@raft-stress/runner/stages";
import { withSlashes } from "@raft-stress/system/paths";
import { findPackages } from "./go-packages.ts";
import type { Plugins } from "./plugin.ts";

/** Returns the files and links below a directory, excluding the output directories of commands. */
function filesBelow(dir: string): readonly string[] {
  return ownEntriesOf(dir).flatMap((entry) => {
    const path = join(dir, entry.name);
    if (!entry.isDirectory()) return [path];
    const isResult = entry.name.endsWith(".artifacts") || existsSync(join(path, recordFileName));
    return isResult ? [] : filesBelow(path);
  });
}

const isSource = (path: string) => /\.go$|^go\.(?:mod|sum|work)$/.test(basename(path));

/**
 * Returns the sources of a module, and the files that its tests may read: those in `testdata`, and
 * those whose name, directory or pattern (such as `*.golden`) appears in a string literal. Hashing
 * all files would reject a worker just because somebody built a program there.
 */
export function moduleFiles(root: string): readonly string[] {
  const all = filesBelow(root);
  const code = all.filter((path) => path.endsWith(".go"));
  const strings = code.flatMap((path) => `${contentOf(path)}`.match(/(?<=")[\w./*-]+(?=")/g) ?? []);
  const tokens = new Set(["testdata", ...strings.flatMap((text) => text.split("/"))]);
  // Import paths are string literals too, so exclude package directories and the programs built in
  // them, whose names would match.
  const packages = [...new Set(code.map((path) => dirname(path) + sep))];
  const isNamed = (path: string): boolean =>
    path !== root &&
    (basename(path) === "testdata" ||
      (tokens.has(basename(path)) && !packages.some((each) => each.startsWith(path + sep))) ||
      isNamed(dirname(path)));
  const isProgram = (path: string) => basename(path) === basename(dirname(path));
  const selected = all.filter(
    (path) =>
      isSource(path) ||
      tokens.has(`*${extname(path) || "."}`) ||
      (isNamed(path) && !isProgram(path)),
  );
  // Some of the selected paths are symlinks to directories.
  return selected.flatMap((path) => [path, ...filesBelow(path)]);
}

const compiledFiles = "Go Cgo C CXX H S Syso Embed TestEmbed XTestEmbed"
  .split(" ")
  .map((kind) => `{{range .${kind}Files}}\t{{.}}{{end}}`)
  .join("");

/** Returns the files of a module, and all others that are compiled into its tests or programs. */
async function goSources(
  root: string,
  directories: readonly string[],
  tags: string | undefined,
  { moduleCache, workspace }: GoSettings,
): Promise<Sources> {
  const flags = ["-e", "-json=false", ...(tags ? ["-tags", tags] : [])];
  const format = `{{if not .Standard}}{{.Dir}}${compiledFiles}{{end}}`;
  const filesOf = async (...args: string[]) => {
    const { stdout } = await go(directories[0]!, ["list", ...flags, "-f", format, ...args]);
    return stdout.split("\n").flatMap((line) => {
      const [dir = "", ...names] = line.split("\t");
      // go.sum already covers the module cache. Generated files have absolute paths.
      if (dir.startsWith(join(moduleCache, sep))) return [];
      return names.filter((name) => !isAbsolute(name)).map((name) => join(dir, name));
    });
  };
  // In a workspace, the packages can belong to several modules.
  const roots = [...new Set(directories.map((each) => dirname(moduleFile(each) ?? each)))];
  const moduleSources = roots.flatMap(moduleFiles);
  const code = moduleSources.filter((path) => path.endsWith(".go")).map(contentOf);
  // It is only known at run time which programs the tests spawn, so include all local packages if
  // they spawn any.
  const startsPrograms = code.some((text) => text?.includes("exec.Command"));
  const trees = startsPrograms
    ? localModules(root, workspace).map((each) => join(each, "..."))
    : [];
  const packages = directories.map((each) => `./${relative(directories[0]!, each)}`);
  const compiled = [
    ...(await filesOf("-deps", "-test", ...packages)),
    ...(startsPrograms ? await filesOf("-find", ...trees) : []),
  ];
  return {
    files: hashesOf(root, [...moduleSources, ...compiled]),
    tracked: await trackedFiles(root, ...roots.map((each) => relative(root, each) || ".")),
    variables: variablesIn(code),
  };
}

export async function describePackages(
  plugins: Plugins,
  request: SessionRequest,
): Promise<TestSubject> {
  const { options } = request;
  const { packages, patterns } = await findPackages(plugins, options.go!, request);
  const directories = packages.map((each) => each.directory);
  const root = dirname(moduleFile(directories[0]!) ?? directories[0]!);
  const settings = await goSettings(directories[0]!);
  const { version, system, architecture, experiment, flags, hasCgo } = settings;
  const inRoot = (path: string) => withSlashes(relative(root, path)) || ".";
  const traits = {
    "--go": directories.map(inRoot).join(" "),
    Go: `${version} ${system}/${architecture}`,
    cgo: hasCgo ? "on" : "off",
    "the hash of GOFLAGS and GOEXPERIMENT": shortHash(JSON.stringify([experiment, ...flags])),
  };
  const sources = await goSources(root, directories, options.tags, settings);
  const paths = [root, settings.goRoot, settings.moduleCache];
  const packageNames = packages.map(({ prefix, folderName }) => ({ prefix, folderName }));
  return { ...sources, traits, directories: paths, patterns, packageNames };
}

export function variablesOf(_: unknown, root: string, files: Hashes): Hashes {
  const sources = projectTexts(root, files, (name) => name.endsWith(".go"));
  const ofGo = runnerVariables.filter((name) => /^(?:GO|TZ)/.test(name));
  return variablesIn(sources, ofGo);
}
