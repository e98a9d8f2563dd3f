// Finds imports that run in a circle, also those of types, which the linter allows. A circle may
// have up to three files of one folder. The folders of a package's src/ form no circle at all,
// not even through a file directly in src/.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { has } from "./programs.mjs";

if (!has("git")) process.exit();

const maxFiles = 3;
const root = fileURLToPath(new URL("..", import.meta.url));

const patterns = ["packages/*/src/*.ts", "packages/*/src/*.tsx"];
const names = execFileSync("git", ["ls-files", ...patterns], { cwd: root, encoding: "utf8" });
const localImport = /(?:^(?:import|export) [^;"]*from |import\(\s*)"(\.[^"]+)"/gm;
const imports = names
  .split("\n")
  .filter((name) => name !== "")
  .flatMap((name) =>
    [...readFileSync(join(root, name), "utf8").matchAll(localImport)].map(([, path]) => [
      name,
      posix.join(posix.dirname(name), path),
    ]),
  );

const folderOf = (name) => /^packages\/[\w-]+\/src\/[^/]+\//.exec(name)?.[0] ?? name;
const betweenFolders = imports.map((pair) => pair.map(folderOf));
const found = [
  ...circles(betweenFolders).filter((members) => members.some((name) => name.endsWith("/"))),
  ...circles(imports).filter(
    (files) => files.length > maxFiles || new Set(files.map(posix.dirname)).size > 1,
  ),
];
for (const members of found) console.log(`these import each other: ${members.join(", ")}`);
if (found.length > 0) process.exitCode = 1;

/** Returns the groups of nodes that all reach each other. */
function circles(edges) {
  const next = new Map(edges.flat().map((node) => [node, []]));
  for (const [from, to] of edges) next.get(from).push(to);
  const reached = new Map();
  for (const node of next.keys()) {
    const all = new Set([node]);
    for (const each of all) for (const to of next.get(each)) all.add(to);
    reached.set(node, all);
  }
  return [...reached]
    .map(([node, all]) => [node, [...all].filter((each) => reached.get(each).has(node)).sort()])
    .filter(([node, group]) => group.length > 1 && group[0] === node)
    .map(([, group]) => group);
}
