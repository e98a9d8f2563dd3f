// Finds lines with more than 100 columns. The formatter cannot break strings and comments. Markdown
// tables, code blocks and links may be longer.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { has } from "./programs.mjs";

if (!has("git")) process.exit();

const maxColumns = 100;
const root = fileURLToPath(new URL("..", import.meta.url));

const names = execFileSync(
  "git",
  ["ls-files", "*.ts", "*.mts", "*.cts", "*.js", "*.mjs", "*.cjs", "*.go", "*.md"],
  {
    cwd: root,
    encoding: "utf8",
  },
);
const wide = names
  .split("\n")
  .filter((name) => name !== "")
  .flatMap((name) => wideLines(name, readFileSync(join(root, name), "utf8").split("\n")));
for (const { name, line, columns } of wide) {
  console.log(`${name}:${line}: ${columns} columns, at most ${maxColumns} are allowed`);
}
process.exitCode = wide.length === 0 ? 0 : 1;

function wideLines(name, lines) {
  const isProse = name.endsWith(".md");
  let isLiteral = false;
  return lines.flatMap((text, index) => {
    if (isProse && text.trimStart().startsWith("```")) isLiteral = !isLiteral;
    const columns = [...text].length;
    if (columns <= maxColumns || /^\W*https?:\S+$/.test(text)) return [];
    if (isProse && (isLiteral || /^(\||\s{4})/.test(text))) return [];
    return [{ name, line: index + 1, columns }];
  });
}
