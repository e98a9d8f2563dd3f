import { existsSync, statSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { nearestNames } from "@raft-stress/runner/jobs";
import { configName, nearestConfig } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { entriesIn } from "@raft-stress/system/files";
import { checkCodeEncoding, parseJson, readText } from "@raft-stress/system/text-file";
import type { OptionSource, RawOptions } from "./complete.ts";
import { withPathsFrom } from "./config-paths.ts";
import { kindOfCode } from "./configured-code.ts";
import { longName, type OptionName, optionNames } from "./table.ts";

/** These options select the configuration file, so the file cannot contain them. */
const commandLineOnly: readonly OptionName[] = ["config", "profile"];
export const configurableNames = optionNames.filter((name) => !commandLineOnly.includes(name));

const maxJsonBytes = 1024 ** 2;

type Section = Readonly<Record<string, unknown>>;

/**
 * Reads the options of a configuration file: first those of the profile, then those at its top
 * level. Without `file`, reads the nearest file with a default name, if there is one. Throws
 * UserError.
 */
export async function configSources(
  file: string | undefined,
  profile: string | undefined,
  directory: string,
): Promise<readonly OptionSource[]> {
  const path = file === undefined ? nearestConfig(directory) : resolve(directory, file);
  if (path === undefined) {
    if (profile === undefined) return [];
    throw new UserError(
      `--profile ${profile} needs a configuration file: give --config or create ${configName}`,
    );
  }
  const shown = file ?? relative(directory, path);
  const { profiles, $schema: _, ...top } = asSection(await read(path, shown), shown);
  const sources = [source(top, shown)];
  if (profile !== undefined) {
    const known = asSection(profiles ?? {}, `${shown}: profiles`);
    if (!Object.hasOwn(known, profile)) {
      const names = Object.keys(known);
      throw new UserError(
        `no profile '${profile}' in ${shown}; ` +
          `${names.length > 0 ? `it has ${names.join(", ")}` : "it has none"}`,
      );
    }
    sources.unshift(
      source(asSection(known[profile], `${shown}: ${profile}`), `${shown}: ${profile}`),
    );
  }
  if (file !== undefined || dirname(path) === resolve(directory)) return sources;
  const inherited = sources.map((each) => withPathsFrom(each, dirname(path), directory));
  // The package in the current directory takes precedence over the code of a parent directory.
  const isGoPackage = entriesIn(directory).some(({ name }) => name.endsWith("_test.go"));
  const namesOtherCode = isGoPackage && kindOfCode(sources.at(-1)!.values) !== undefined;
  return namesOtherCode ? inherited.toSpliced(-1, 0, source({ go: "." }, shown)) : inherited;
}

async function read(path: string, shown: string): Promise<unknown> {
  if (!existsSync(path)) throw new UserError(`configuration file '${shown}' does not exist`);
  const isCode = /\.[cm]?[jt]s$/i.test(path);
  if (isCode) checkCodeEncoding(path, "--config");
  // On Node 20, calling `stat` on a pipe without `bigint` breaks module resolution through
  // symlinks.
  else if (statSync(path, { bigint: true }).size > maxJsonBytes)
    throw new UserError(`configuration file '${shown}' is larger than 1 MB: check the path`);
  try {
    if (!isCode) return parseJson(readText(path));
    const module: unknown = await import(pathToFileURL(path).href);
    return (module as { default?: unknown }).default;
  } catch (error) {
    // A SyntaxError quotes several lines of the file.
    const why = (error instanceof Error ? error.message : String(error)).replaceAll(/\s+/g, " ");
    throw new UserError(`configuration file '${shown}' cannot be read: ${why}`);
  }
}

function asSection(value: unknown, shown: string): Section {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Section;
  throw new UserError(`${shown} must contain an object of options, such as { "iter": 50 }`);
}

/** Accepts both `checkDeterminism` and `check-determinism`. Throws UserError for other names. */
function source(section: Section, shown: string): OptionSource {
  const values: { [K in OptionName]?: unknown } = {};
  const names = configurableNames;
  for (const [key, value] of Object.entries(section)) {
    const name = names.find((candidate) => candidate === key || longName(candidate) === key);
    if (name === undefined)
      throw new UserError(
        `${shown}: there is no option '${key}'; nearest: ${nearestNames(key, names).join(", ")}`,
      );
    values[name] = value;
  }
  return { values: values as RawOptions, label: (name) => `${shown}: ${longName(name)}` };
}
