import { existsSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { Script } from "node:vm";

/** The code of a worker thread: the harness, the built-in Raft, and the loader for user code. */
export type Engine = Pick<
  typeof import("@raft-stress/harness"),
  | "beyondTests"
  | "formatSeed"
  | "kvTests"
  | "labTests"
  | "paperTests"
  | "parseSeed"
  | "runIteration"
  | "runSeed"
  | "runTest"
> &
  Pick<typeof import("@raft-stress/raft"), "makeRaft" | "makeServiceRaft"> & {
    /** The built-in key/value service. */
    readonly kv: typeof import("@raft-stress/kv");
  } & Pick<
    typeof import("./subjects/typescript/loading/load.ts"),
    "loadImplementation" | "loadService"
  > &
  Pick<typeof import("./subjects/typescript/loading/load-tests.ts"), "loadTests">;

/**
 * The bundles that the build creates, each with a V8 code cache (see scripts/bundle.mjs). They
 * halve the time of a command with few runs.
 */
type BundleName = "command" | "engine";

const fileOf = (name: BundleName) => fileURLToPath(new URL(`./${name}.cjs`, import.meta.url));

export function loadEngine(): Engine {
  return runBundle("engine", readCodeCache("engine")).exports as Engine;
}

/** Runs the command line of this process. */
export function startCommand(): void {
  runBundle("command", readCodeCache("command"));
}

/** Returns the code that determines the results of runs. */
export function engineCode(): Buffer {
  return readFileSync(fileOf("engine"));
}

/**
 * Returns the path of the file with V8's compiled code of a bundle. The name identifies the Node
 * binary, because V8 rejects the code of another version, but crashes on that of another build of
 * the same version.
 */
export function codeCache(name: BundleName): string {
  const program = statSync(process.execPath, { throwIfNoEntry: false });
  const nodeBuild = [process.version, process.arch, program?.size, program?.mtimeMs].join("-");
  return fileURLToPath(new URL(`./${name}-${nodeBuild}.cache`, import.meta.url));
}

/**
 * Compiles a bundle. Bundles are CommonJS, because Node 20 cannot use a code cache for ES modules.
 */
export function compileBundle(name: BundleName, cachedData: Buffer | undefined): Script {
  const source = readFileSync(fileOf(name), "utf8");
  return new Script(`(function (module, require, importMeta, importModule) {${source}\n})`, {
    filename: fileOf(name),
    ...(cachedData && { cachedData }),
  });
}

export function runBundle(
  name: BundleName,
  cachedData: Buffer | undefined,
): { readonly exports: unknown; readonly script: Script } {
  const script = compileBundle(name, cachedData);
  const module = { exports: {} };
  script.runInThisContext()(module, createRequire(fileOf(name)), import.meta, importModule);
  return { exports: module.exports, script };
}

const importModule = (url: string): Promise<unknown> => import(url);

export function readCodeCache(name: BundleName): Buffer | undefined {
  const file = codeCache(name);
  return existsSync(file) ? readFileSync(file) : undefined;
}

/**
 * Returns the URL of a file that the build writes for a package of this repository. An installed
 * raft-stress has the same directories.
 */
export function builtFile(packageName: string, file: string): URL {
  return new URL(`../../${packageName}/dist/${file}`, import.meta.url);
}

/** The root of the repository, or of the installed package. */
export const packageRoot = new URL("../../../", import.meta.url);
