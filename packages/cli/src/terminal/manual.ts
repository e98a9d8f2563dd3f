// Finds the pages of the manual, which every kind of installation contains.

import { readdirSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { isFile } from "@raft-stress/system/files";
import { packageRoot } from "@raft-stress/system/installation";

const root = fileURLToPath(packageRoot);

/** Returns the files of the pages by name. The directory is not part of a name. */
export function manualPages(): ReadonlyMap<string, string> {
  const guides = readdirSync(join(root, "docs"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".md"))
    .map((file) => [file === "README.md" ? "index" : basename(file, ".md"), `docs/${file}`]);
  const others = Object.entries({
    readme: "README.md",
    changelog: "CHANGELOG.md",
    examples: "examples/README.md",
    benchmarks: "bench/README.md",
    "your-own-raft": "examples/tutorials/your-own-raft.md",
    "key-value": "examples/tutorials/key-value.md",
    notices: "THIRD-PARTY-NOTICES.md",
    schema: "packages/cli/dist/config.schema.json",
  });
  return new Map([...guides, ...others].map(([name, file]) => [name!, join(root, file!)]));
}

/** Returns the command, path or URL for a link in a page; undefined if it stays in that page. */
export function describeLink(
  target: string,
  page: string,
  commands: readonly string[],
): string | undefined {
  if (target.startsWith("#")) return undefined;
  if (URL.canParse(target)) return target;
  const file = join(dirname(page), target.replace(/#.*/, ""));
  const [topic = relative(root, file)] = [...manualPages()].find(([, it]) => it === file) ?? [];
  if (findPage(topic) === undefined) return topic;
  // Without the extension, `help replay` describes the command.
  return commands.includes(topic) ? `help ${topic}.md` : `help ${topic}`;
}

/** Accepts the name of a page, or the target of a link in a page. */
export function findPage(topic: string): string | undefined {
  // The page that has the link is unknown, and so is the directory at which the link starts.
  const target = topic.replace(/#.*/, "").replace(/^(?:\.\.[/\\])+/, "");
  const pages = manualPages();
  if (!target.includes(".")) return pages.get(target);
  const files = [join(root, target), join(root, "docs", target), join(root, "examples", target)];
  // A link to a page in the same directory has only the page's name.
  return files.find(isFile) ?? pages.get(basename(target, ".md"));
}
