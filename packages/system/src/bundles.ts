import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { CachedScript } from "./code-cache.ts";
import { builtFile } from "./installation.ts";

/**
 * The bundles that are loaded with a V8 code cache (see scripts/bundle.mjs). They halve the time of
 * a command with few runs.
 */
export const bundleNames = ["command", "engine", "go-native", "go-wasm", "go-explain"] as const;

type BundleName = (typeof bundleNames)[number];

const fileOf = (name: BundleName) => fileURLToPath(builtFile("cli", `${name}.cjs`));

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
