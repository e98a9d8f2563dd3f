// @ts-check
// Collects the licences of the packages that the bundles contain.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns the text of THIRD-PARTY-NOTICES.md. Throws if a package names no licence.
 * @param {readonly import("esbuild").Metafile[]} metafiles
 */
export function noticesOf(metafiles) {
  const directories = metafiles
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [])
    // Our own packages are found there too, if their links are not resolved.
    .filter((directory) => !/@raft-stress\/[^/]+$/.test(directory));
  const notices = [...new Set(directories)].map((directory) => {
    /** @param {string} file */
    const read = (file) => readFileSync(join(directory, file), "utf8").trim();
    const { name, version, license } = JSON.parse(read("package.json"));
    const texts = readdirSync(directory)
      .filter((file) => /^(?:licen[cs]e|notice|copy)/i.test(file))
      .map(read);
    if (texts.length === 0 && !license) throw new Error(`${name} is bundled, but has no licence`);
    const text = texts.join("\n\n") || "The package contains no licence file.";
    return `## ${name} ${version} (${license})\n\n${text.replaceAll(/^(?=.)/gm, "    ")}\n`;
  });
  const title = "# Third-party notices\n\nraft-stress and its reports contain these packages.\n";
  return [title, ...new Set(notices.sort())].join("\n");
}
