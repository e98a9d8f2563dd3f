import { basename, dirname, extname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { isLibrary, shownPath } from "@raft-stress/results";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { builtFile } from "@raft-stress/system/installation";
import { isBelow } from "@raft-stress/system/paths";
import type { BuildFailure, BuildOptions, Message, Metafile, Plugin } from "esbuild";
import { addonLoaders } from "./addons.ts";
import { withClassNames } from "./class-names.ts";
import type { BundledRaft } from "./load.ts";
import { loaderFor, modulePathsPlugin } from "./module-paths.ts";
import type { CodeOption } from "./raft-file.ts";
import { isStateless } from "./stateless.ts";

/**
 * Bundles a TypeScript or JavaScript file in memory. `given` is the file as the user gave it with
 * `option`. `prefix` makes the name of the script unique: two files may have the same name. Throws
 * UserError with the first error.
 */
export async function bundleRaft(
  file: string,
  given: string,
  option: CodeOption = "--raft",
  prefix = option === "--kv" ? "kv-" : "",
): Promise<BundledRaft> {
  const directory = dirname(file);
  const { outputFiles, metafile, warnings } = await runEsbuild(file, given, option);
  const [map, script] = outputFiles.map(({ text }) => text) as [string, string];
  const code = withClassNames(withNodeRequire(script).replace(/^#!/, "//"));
  return {
    scriptName: `raft-stress:/${prefix}${basename(file).replaceAll(/[^\w.-]/g, "_")}`,
    given,
    code,
    map: withAbsoluteSources(map, directory),
    strict: isStrict(metafile),
    isStateless: option !== "--tests" && isStateless(code),
    warnings: warnings.map((message) => formatMessage(message, directory, option)),
    files: Object.keys(metafile.inputs)
      .map((name) => resolve(directory, name))
      .filter(isUserFile),
  };
}

function isUserFile(path: string): boolean {
  const ownDirectories = (["raft", "kv"] as const).map((owner) => builtFile(owner, "index.js"));
  const isOwn = ownDirectories.some((url) => isBelow(path, dirname(fileURLToPath(url))));
  return !isOwn && !isLibrary(path);
}

export interface ImportedFiles {
  readonly files: readonly string[];
  /** False if the code does not compile, so that the imports of some files are unknown. */
  readonly isComplete: boolean;
}

/** Returns the user's files that a bundle has, or those that were read before it failed. */
export async function importedFiles(file: string, option: CodeOption): Promise<ImportedFiles> {
  const files = new Set([file]);
  const recorder: Plugin = {
    name: "imported-files",
    setup(build) {
      build.onLoad({ filter: /./, namespace: "file" }, ({ path }) => {
        if (isUserFile(path)) files.add(path);
        return undefined;
      });
    },
  };
  const isComplete = await runEsbuild(file, file, option, [recorder]).then(
    () => true,
    () => false,
  );
  return { files: [...files], isComplete };
}

let currentBuilds = 0;

async function runEsbuild(
  file: string,
  given: string,
  option: CodeOption,
  plugins: readonly Plugin[] = [],
) {
  const esbuild = await import("esbuild");
  currentBuilds += 1;
  const options = optionsFor(file, [...plugins, ...(option === "--tests" ? [testImports] : [])]);
  try {
    return await esbuild.build(options).catch((error: unknown) => {
      const missing = optionalPackages(error);
      if (missing.length === 0) throw error;
      return esbuild.build({ ...options, external: [...options.external, ...missing] });
    });
  } catch (error) {
    const why = whyNotBundled(error, dirname(file), option);
    throw new UserError(`${option}: '${given}' cannot be loaded: ${why}`, exitCodes.notLoaded);
  } finally {
    currentBuilds -= 1;
    // Stop esbuild only when it is idle, because `stop` makes any build in progress hang.
    if (currentBuilds === 0) await esbuild.stop();
  }
}

const errorsOf = (error: unknown) =>
  error instanceof Error && "errors" in error ? (error as BuildFailure).errors : [];

/**
 * Returns what dependencies `require` although it is not installed, such as the plugins of a
 * logger. As in Node, that is an error only if the call is executed.
 */
function optionalPackages(error: unknown): readonly string[] {
  return errorsOf(error).flatMap(({ text, location }) => {
    const isOptional =
      location && isLibrary(location.file) && /\brequire\(/.test(location.lineText);
    return (isOptional && /^Could not resolve "([^.].*)"/.exec(text)?.[1]) || [];
  });
}

function optionsFor(file: string, plugins: readonly Plugin[]) {
  return {
    // Relative, because esbuild treats a * in a directory's name as a pattern.
    entryPoints: [`./${basename(file)}`],
    absWorkingDir: dirname(file),
    loader: loaderFor(file),
    bundle: true,
    write: false,
    outfile: resolve(dirname(file), "raft-under-test.cjs"),
    platform: "node",
    format: "cjs",
    target: "node20",
    // A script has no `import()`, so `import("node:os")` is converted to a require.
    supported: { "dynamic-import": false },
    sourcemap: "external",
    sourcesContent: false,
    metafile: true,
    logLevel: "silent",
    charset: "utf8",
    legalComments: "none",
    external: addonLoaders,
    alias: ownPackages(),
    plugins: [...plugins, modulePathsPlugin],
  } satisfies BuildOptions;
}

/**
 * Leaves raft-stress/test for `loadTests` to provide, and rejects imports of other test runners.
 */
const testImports: Plugin = {
  name: "test-imports",
  setup(build) {
    build.onResolve({ filter: /^(?:raft-stress|@raft-stress\/raft)\/test$/ }, () => ({
      path: "raft-stress/test",
      external: true,
    }));
    build.onResolve({ filter: /^(?:vitest|@jest\/globals|node:test|raft-stress)$/ }, ({ path }) => {
      const text =
        `'${path}' does not work in the simulator: import test from 'raft-stress/test', and ` +
        "assertions from node:assert or chai";
      return { errors: [{ text }] };
    });
  },
};

/** Maps imports of raft-stress's own packages to the versions of this command. */
function ownPackages(): Record<string, string> {
  const modules = ["raft", "kv"].flatMap((owner) =>
    ["@raft-stress", "raft-stress"].flatMap((scope) => [
      [`${scope}/${owner}/api`, builtFile(owner, "api.js")] as const,
      [`${scope}/${owner}`, builtFile(owner, "index.js")] as const,
    ]),
  );
  const adapters = ["@raft-stress", "raft-stress"].map(
    (scope) => [`${scope}/raft/adapter`, builtFile("raft", "adapter/index.js")] as const,
  );
  return Object.fromEntries(
    [...modules, ...adapters].map(([name, url]) => [name, fileURLToPath(url)]),
  );
}

/**
 * Adds what esbuild leaves out: `module.require`, which packages such as lodash use, and the search
 * for an extension if the path is computed, as in `require("./appenders/" + name)`.
 */
function withNodeRequire(code: string): string {
  // esbuild's helpers precede the first file, which begins with a comment with its name.
  const end = Math.max(0, code.search(/^\/\/ /m));
  const helper = /^(var __commonJS = [^;]*?)\{ exports: \{\} \}/m;
  const search = ["", ".js", ".json", ".ts", "/index.js"].map((it) => `map[path + "${it}"]`);
  const helpers = code
    .slice(0, end)
    .replace(helper, "$1{ exports: {}, require }")
    .replace("var fn = map[path];", `var fn = ${search.join(" ?? ")};`);
  return helpers + code.slice(end);
}

/**
 * Reports whether the whole script can be strict: all its modules are ECMAScript modules or JSON.
 * CommonJS modules have their own directives.
 */
function isStrict({ inputs }: Metafile): boolean {
  return Object.entries(inputs).every(
    ([path, { format }]) => format !== "cjs" || extname(path) === ".json",
  );
}

/** Converts the relative URLs of the sources in a source map to absolute paths. */
function withAbsoluteSources(text: string, directory: string): string {
  const map = JSON.parse(text) as { readonly sources: readonly string[] };
  const decoded = (source: string) => source.replace(/(%[0-9A-F]{2})+/g, decodeURIComponent);
  return JSON.stringify({
    ...map,
    sources: map.sources.map((source) => resolve(directory, decoded(source))),
  });
}

/** Formats the first build error as a clause to append to a sentence. */
function whyNotBundled(error: unknown, directory: string, option: CodeOption): string {
  const errors = errorsOf(error);
  const [first] = errors;
  if (first === undefined) return describeEsbuildFailure(String(error));
  const suffix = errors.length > 1 ? ` (and ${errors.length - 1} more errors)` : "";
  return `${formatMessage(first, directory, option)}${suffix}`;
}

function describeEsbuildFailure(text: string): string {
  // The esbuild binary is in a separate package for each platform.
  return text.includes("is needed by esbuild")
    ? "npm did not install the esbuild binary, which is needed to compile it: reinstall " +
        "raft-stress with npm install --include=optional"
    : `esbuild, which compiles it, failed: ${firstLine(text)}`;
}

function formatMessage({ text, location }: Message, directory: string, option: CodeOption): string {
  const position = location
    ? `${shownPath(resolve(directory, location.file))}:${location.line}:${location.column + 1}: `
    : "";
  const advice =
    option === "--tests"
      ? "move it into a test"
      : "a server boots within one event and cannot wait; move it into an async function that " +
        "makeRaft starts";
  const isAwait = /top-level await/i.test(text);
  const message = isAwait ? `top-level await is not supported: ${advice}` : firstLine(text);
  return `${position}${message}`;
}

function firstLine(text: string): string {
  return text.split("\n")[0]!;
}
