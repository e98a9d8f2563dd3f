// @ts-check
// Replaces the links that pnpm makes on Linux, because Windows programs under Wine 8 cannot tell a
// link from a directory. Runs in the copy of the checkout.
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";

/** @param {string} directory */
const manifestOf = (directory) => JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));

/** @param {string} directory */
const entriesOf = (directory) =>
  existsSync(directory) ? readdirSync(directory).map((name) => join(directory, name)) : [];

/**
 * Returns the module of an export and its declarations, which TypeScript also finds beside it.
 * @param {string | Record<string, string>} target
 */
const filesOf = (target) =>
  typeof target === "string" ? [target, target.replace(/\.js$/, ".d.ts")] : Object.values(target);

/**
 * Returns the files that a pattern such as `./dist/*.js` will match once a package is built.
 * @param {string} pattern
 * @param {string} directory
 */
function matchesOf(pattern, directory) {
  if (!pattern.includes("*")) return [pattern];
  const sources = join(directory, pattern.slice(0, pattern.indexOf("*")).replace("dist", "src"));
  return readdirSync(sources, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts"))
    .map((name) => pattern.replace("*", name.slice(0, -".ts".length)));
}

/**
 * Replaces the link to a workspace package with modules that re-export those of the package.
 * Through the link, Node would load a second instance of each module.
 * @param {string} link
 */
function forwardPackage(link) {
  const target = realpathSync(link);
  /** @type {{ name: string, exports: Record<string, string | Record<string, string>> }} */
  const { name, exports } = manifestOf(target);
  rmSync(link);
  const patterns = Object.values(exports).flatMap(filesOf);
  for (const file of patterns.flatMap((pattern) => matchesOf(pattern, target))) {
    const path = join(link, file);
    const original = relative(dirname(path), join(target, file)).replace(/\.d\.ts$/, ".js");
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `export * from "${original}";\n`);
  }
  writeFileSync(join(link, "package.json"), JSON.stringify({ name, type: "module", exports }));
}

for (const workspace of ["examples", ...entriesOf("packages")])
  for (const path of entriesOf(join(workspace, "node_modules/@raft-stress")))
    if (lstatSync(path).isSymbolicLink()) forwardPackage(path);

// Hoisting leaves a package without this directory, and launch.mjs would then install again.
for (const workspace of entriesOf("packages"))
  mkdirSync(join(workspace, "node_modules"), { recursive: true });

// On Windows, pnpm writes a batch file for each command.
for (const name of ["@biomejs/biome", "knip", "pnpm", "typescript", "vitest"])
  for (const [command, script] of Object.entries(manifestOf(join("node_modules", name)).bin)) {
    const batch = `@node "%~dp0..\\${join(name, script).replaceAll("/", "\\")}" %*\r\n`;
    writeFileSync(`node_modules/.bin/${command}.cmd`, batch);
  }
