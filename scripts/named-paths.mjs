// @ts-check
// Checks that the source files named in comments and Markdown pages exist, so that moving a file
// cannot leave a stale reference. A name may be relative to its file, or be any suffix of a path.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { has } from "./programs.mjs";

if (!has("git")) process.exit();

const root = fileURLToPath(new URL("..", import.meta.url));
const listArguments = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
const files = execFileSync("git", listArguments, { cwd: root, encoding: "utf8" })
  .split("\0")
  .filter((file) => file !== "" && existsSync(join(root, file)));
const suffixes = new Set(
  files.flatMap((file) => file.split("/").map((_, i, parts) => parts.slice(i).join("/"))),
);

const scannedFile = /\.(?:md|[cm]?[jt]sx?|go|ya?ml)$|^\.ci\//;
const comment = /^\s*(?:\/?\*|#\s).*|(?:^|\s)\/\/.*/;
/** A name that is followed by a line number is sample output, so it does not match. */
const sourcePath = /(?<![\w./*$}>-])[a-zA-Z.][\w./-]*\.(?:[cm]?tsx?|[cm]js|go)\b(?![.:]\w)/g;
/** Placeholders such as `a.go`, generated files, and files of the course. */
const foreignPath = /^\w\.\w+$|(?:^|\/)(?:dist|node_modules)\/|^config\.go$/;
/** Other pages name users' files too, so only their paths from the root are checked. */
const developerPage = /^(?:ARCHITECTURE|CONTRIBUTING|packages\/[\w-]+\/README)\.md$/;
const pathFromRoot = /^(?:\.\.?\/)*(?:packages|scripts|examples|bench|mutants|\.ci)\//;

/**
 * Returns the source files that a line names. `{a,b}.ts` stands for two.
 * @param {string} file
 * @param {string} line
 */
function namedPaths(file, line) {
  const isPage = file.endsWith(".md");
  const text = (isPage ? line : (comment.exec(line)?.[0] ?? "")).replace(
    /([\w./-]*)\{([\w,-]+)\}(\.\w+)/g,
    (_, prefix, names, extension) =>
      prefix + names.replaceAll(",", `${extension} ${prefix}`) + extension,
  );
  const paths = (text.match(sourcePath) ?? []).filter((path) => !foreignPath.test(path));
  const isForUsers = isPage && !developerPage.test(file);
  return isForUsers ? paths.filter((path) => pathFromRoot.test(path)) : paths;
}

for (const file of files.filter((each) => scannedFile.test(each))) {
  const lines = readFileSync(join(root, file), "utf8").split("\n");
  for (const [index, line] of lines.entries())
    for (const path of namedPaths(file, line)) {
      const candidates = [posix.normalize(path), posix.join(posix.dirname(file), path)];
      if (candidates.some((candidate) => suffixes.has(candidate))) continue;
      console.log(`${file}:${index + 1}: ${path} is not a file of this repository`);
      process.exitCode = 1;
    }
}
if (process.exitCode === 1)
  console.log(
    "Correct the path. If it is not ours, extend foreignPath in scripts/named-paths.mjs.",
  );
