// @ts-check
// Usage: npm run set-version -- X.Y.Z
// Sets the version in the manifests, the lock file and the changelog of the current directory.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";

const version = process.argv[2] ?? "";
const unreleased = /^## Unreleased$/m;

if (!/^\d+\.\d+\.\d+(?:-[\w.]+)?$/.test(version))
  fail(`expected a version such as 1.3.0, got '${version}': run npm run set-version -- X.Y.Z`);
if (!unreleased.test(readFileSync("CHANGELOG.md", "utf8")))
  fail("CHANGELOG.md has no section '## Unreleased': describe the release there first");

const directories = [".", "examples", ...readdirSync("packages").map((name) => `packages/${name}`)];
// Replacing text instead of rewriting the JSON preserves the formatting.
for (const file of directories.map((directory) => `${directory}/package.json`).filter(existsSync))
  replaceIn(file, /(?<="(?:version|@raft-stress\/[\w-]+)": ")[^"]+/g, version);
replaceIn("pnpm-lock.yaml", /(?<='@raft-stress\/[\w-]+':\s+specifier: )\S+/g, version);
replaceIn("CHANGELOG.md", unreleased, `## ${version}`);
console.log(`The version is now ${version}. CONTRIBUTING.md lists the remaining steps.`);

/**
 * @param {string} file
 * @param {RegExp} pattern
 * @param {string} text
 */
function replaceIn(file, pattern, text) {
  writeFileSync(file, readFileSync(file, "utf8").replace(pattern, text));
}

/** @param {string} message */
function fail(message) {
  console.error(`set-version: ${message}`);
  process.exit(2);
}
