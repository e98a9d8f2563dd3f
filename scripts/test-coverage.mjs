// @ts-check
// Merges V8's coverage of the test workers and their child processes into one report. Vitest's own
// coverage does not see child processes, and c8 counts unexecuted parts of bundles as executed.
// The report lacks Go code, code that runs in the browser, processes that are killed, and files
// that no process loads.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
// @ts-expect-error: this package has no types
import { mergeProcessCovs } from "@bcoe/v8-coverage";
import { CoverageReport } from "monocart-coverage-reports";

/** @typedef {import("node:inspector").Profiler.ScriptCoverage} ScriptCoverage */

const packages = new URL("../packages/", import.meta.url).href;

/**
 * Returns the coverage of this checkout's built files in one process or thread.
 * @param {string} file
 * @returns {ScriptCoverage[]}
 */
function scriptsIn(file) {
  /** @type {{ result: ScriptCoverage[] }} */
  let coverage;
  try {
    coverage = JSON.parse(readFileSync(file, "utf8"));
  } catch {
    console.warn(`Ignoring ${file}: its process ended while writing it`);
    return [];
  }
  return coverage.result
    .map((script) => ({
      ...script,
      url: script.url.startsWith("/") ? pathToFileURL(script.url).href : script.url,
    }))
    .filter(({ url }) => url.startsWith(packages) && existsSync(`${fileURLToPath(url)}.map`));
}

/** @param {ScriptCoverage} script */
function withSource(script) {
  const path = fileURLToPath(script.url);
  const text = readFileSync(path, "utf8");
  // The offsets of these bundles include the function that system/src/bundles.ts wraps them in.
  const source = /(?:command|engine|go-\w+)\.cjs$/.test(path)
    ? `(function (module, require, importMeta, importModule) {${text}\n})`
    : text;
  const sourceMap = JSON.parse(readFileSync(`${path}.map`, "utf8"));
  // Otherwise the report would drop the `../` of each path, and confuse the packages.
  sourceMap.sources = sourceMap.sources.map((/** @type {string} */ name) =>
    new URL(name, script.url).href.replace(packages, "packages/"),
  );
  return { ...script, source, sourceMap };
}

const [folder = ""] = process.argv.slice(2);
let merged = mergeProcessCovs([]);
for (const name of readdirSync(folder))
  merged = mergeProcessCovs([merged, { result: scriptsIn(join(folder, name)) }]);

const report = new CoverageReport({
  name: "Coverage of raft-stress",
  outputDir: "test-results/coverage",
  reports: ["console-summary", "v8", "json-summary"],
  sourceFilter: (path) => /^packages\/[\w-]+\/src\//.test(path),
  cleanCache: true,
});
await report.add(merged.result.map(withSource));
await report.generate();
