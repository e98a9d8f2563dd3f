// @ts-check
// Prepares a GOROOT with the patched standard library, in which gopls understands runtime/library.
// Its added files are links to those of the repository, so they can be edited there.
import fs from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { removeTree, restorePermissions } from "../../system/dist/remove.js";
import { CannotCompile, goSettings, replaceableRoot } from "../dist/build/go-tool.js";
import { nativeTarget } from "../dist/native/target.js";
import { wasmTarget } from "../dist/wasm/target.js";

const library = fileURLToPath(new URL("../runtime/library", import.meta.url));
const markerName = ".raft-stress-goroot";

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(`goroot: ${message}`);
  process.exit(2);
}

/**
 * @param {string} original
 * @param {string} root
 */
function copyToolchain(original, root) {
  removeTree(root);
  fs.mkdirSync(root, { recursive: true });
  fs.writeFileSync(join(root, markerName), "");
  for (const name of fs.readdirSync(original)) {
    const from = join(original, name);
    // The go tool finds its GOROOT from its own real path.
    const isCopied = name === "src" || name === "bin" || fs.statSync(from).isFile();
    if (isCopied) fs.cpSync(from, join(root, name), { recursive: true, dereference: true });
    else fs.symlinkSync(from, join(root, name), "junction");
  }
  // A toolchain that Go has downloaded is read-only.
  restorePermissions(join(root, "src"));
}

/**
 * @param {string} root
 * @param {string} name The path below the `src` of a GOROOT.
 * @param {string} text
 */
function place(root, name, text) {
  const path = join(root, "src", name);
  const source = join(library, dirname(name), basename(name).replace(/^zz_raft_stress_/, ""));
  const isAdded = basename(source) !== basename(name) && fs.existsSync(source);
  fs.mkdirSync(dirname(path), { recursive: true });
  if (isAdded && fs.readFileSync(source, "utf8") === text) {
    fs.symlinkSync(source, path);
    return;
  }
  fs.writeFileSync(path, text);
  if (isAdded) console.log(`src/${name} is generated, so edit ${source} instead.`);
}

/**
 * @param {string} root
 * @param {string} engine
 */
async function prepare(root, engine) {
  const settings = await goSettings(library);
  if (fs.existsSync(join(settings.goRoot, markerName)))
    fail(`'${settings.goRoot}' is patched already: use a shell with your usual Go`);
  const target = (engine === "wasm" ? wasmTarget : nativeTarget)(settings, new Map());
  const overlay = await target.library();
  const original = replaceableRoot(settings);
  copyToolchain(original, root);
  for (const [path, text] of overlay) place(root, relative(join(original, "src"), path), text);

  const tags = target.flags.find((flag) => flag.startsWith("-tags=")) ?? "";
  const platform = engine === "wasm" ? " GOOS=js GOARCH=wasm" : "";
  console.log(`Open ${join(root, "src")} in an editor that has these variables:`);
  console.log(`GOROOT="${root}" PATH="${join(root, "bin")}:$PATH" GOFLAGS=${tags}${platform}`);
}

const [given, engine = "native"] = process.argv.slice(2);
if (given === undefined || given.startsWith("-") || !["native", "wasm"].includes(engine))
  fail(`expected DIRECTORY [native|wasm], got '${process.argv.slice(2).join(" ")}'`);
const root = resolve(given);
if (fs.existsSync(root) && !fs.existsSync(join(root, markerName)))
  fail(`'${given}' exists, and was not made by this command: give a new directory`);
try {
  await prepare(root, engine);
} catch (error) {
  if (!(error instanceof CannotCompile)) throw error;
  fail(error.message);
}
