import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import type { Script } from "node:vm";
import { CachedScript } from "./code-cache.ts";

/** The exports of the command's bundle; see main-modules.ts. */
export type MainModules = Readonly<
  Record<"command" | "session" | "checkout", () => Promise<unknown>>
>;

/** The code of a worker thread: the harness, the built-in Raft, and the loader for user code. */
export type Engine = Pick<
  typeof import("@raft-stress/harness"),
  | "beyondTests"
  | "formatSeed"
  | "kvTests"
  | "labTests"
  | "paperTests"
  | "parseSeed"
  | "readProjectFiles"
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
 * The bundles that are loaded with a V8 code cache (see scripts/bundle.mjs). They halve the time of
 * a command with few runs.
 */
export const bundleNames = ["command", "engine", "go-native", "go-wasm", "go-explain"] as const;

type BundleName = (typeof bundleNames)[number];

const fileOf = (name: BundleName) => fileURLToPath(new URL(`./${name}.cjs`, import.meta.url));

export function loadEngine(): Engine {
  return loadBundle("engine") as Engine;
}

/** Runs the command line of this process, or the main module of a process that a command starts. */
export function startCommand(main: keyof MainModules = "command", script?: Script): void {
  const { mainModules } = loadBundle("command", script) as { mainModules: MainModules };
  void mainModules[main]();
}

/** Returns the code that determines the results of runs. */
export function engineCode(): Buffer {
  return readFileSync(fileOf("engine"));
}

/** Bundles are CommonJS, because Node 20 cannot use a code cache for ES modules. */
export function scriptOf(name: BundleName): CachedScript {
  return new CachedScript(
    fileOf(name),
    (text) => `(function (module, require, importMeta, importModule) {${text}\n})`,
  );
}

/** Evaluates a bundle, and returns its exports. */
export function loadBundle(name: BundleName, script = scriptOf(name).compile()): unknown {
  const evaluate = script.runInThisContext();
  const module = { exports: {} };
  evaluate(module, createRequire(fileOf(name)), import.meta, importModule);
  return module.exports;
}

const importModule = (url: string): Promise<unknown> => import(url);

/**
 * Returns the URL of a file that the build writes for a package of this repository. An installed
 * raft-stress has the same directories.
 */
export function builtFile(packageName: string, file: string): URL {
  return new URL(`../../${packageName}/dist/${file}`, import.meta.url);
}

/** The root of the repository, or of the installed package. */
export const packageRoot = new URL("../../../", import.meta.url);
