// Describes what --go or --exec tests, to compare it with another machine or an earlier command.
import { dirname, relative, sep } from "node:path";
import { moduleFile } from "@raft-stress/go/arguments";
import { goSettings } from "@raft-stress/go/go-tool";
import { settingsOf } from "../../options/scopes.ts";
import { flagOf, type OptionName } from "../../options/table.ts";
import type { PackageNames, SessionRequest } from "../../running/request.ts";
import { findPackages } from "../../subjects/go/go-packages.ts";
import { commandSources, goSources, type Sources, shortHash } from "./sources.ts";

/** Values that must be equal on both machines, keyed by what they describe, such as `--tags`. */
export type Traits = Readonly<Record<string, string | undefined>>;

export interface TestSubject extends Sources {
  readonly traits: Traits;
  /** The directories whose paths may differ on another machine, with the checkout first. */
  readonly directories: readonly string[];
  /** The words of the command line that select Go tests. */
  readonly patterns: readonly string[];
  readonly packageNames?: readonly PackageNames[];
}

/** Describes the subject of a command line. Throws UserError. */
export async function subjectOf(request: SessionRequest): Promise<TestSubject> {
  const { options, directory } = request;
  const { exec, go, tags } = options;
  const named = Object.entries(settingsOf(options, ["code"])).map(([name, value]) => [
    flagOf(name as OptionName),
    value === true ? "on" : String(value),
  ]);
  const given: Traits = Object.fromEntries(named);
  if (go === undefined) {
    const sources = await commandSources(exec!, directory);
    return { ...sources, traits: given, directories: [directory], patterns: [] };
  }
  const { packages, patterns } = await findPackages(go, request);
  const directories = packages.map((each) => each.directory);
  const root = dirname(moduleFile(directories[0]!) ?? directories[0]!);
  const settings = await goSettings(directories[0]!);
  const { version, system, architecture, experiment, flags, hasCgo } = settings;
  const inRoot = (path: string) => relative(root, path).replaceAll(sep, "/") || ".";
  const traits = {
    ...given,
    "--go": directories.map(inRoot).join(" "),
    Go: `${version} ${system}/${architecture}`,
    cgo: hasCgo ? "on" : "off",
    "the hash of GOFLAGS and GOEXPERIMENT": shortHash(JSON.stringify([experiment, ...flags])),
  };
  const sources = await goSources(root, directories, tags, settings);
  const paths = [root, settings.goRoot, settings.moduleCache];
  const packageNames = packages.map(({ prefix, folderName }) => ({ prefix, folderName }));
  return { ...sources, traits, directories: paths, patterns, packageNames };
}
