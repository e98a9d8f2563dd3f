import { readFile } from "node:fs/promises";
import { builtinModules } from "node:module";
import { basename, dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import type { Plugin, PluginBuild } from "esbuild";
import { encodingOf } from "../results/text-file.ts";

/**
 * Gives each module its own `import.meta.url`, `__dirname` and the like. In a bundle esbuild has
 * only one text for all modules, so it compiles each module that uses them separately first.
 */
export const placesOfModules: Plugin = {
  name: "places-of-modules",
  setup(build) {
    build.onLoad({ filter: /\.[cm]?[jt]sx?$/, namespace: "file" }, async ({ path }) => {
      const bytes = await readFile(path);
      if (encodingOf(bytes) !== "utf-8")
        return { errors: [{ text: `'${basename(path)}' is in UTF-16: save it in UTF-8` }] };
      const text = bytes.toString();
      if (!/\bimport\.meta\b|\b__(file|dir)name\b/.test(text)) return undefined;
      return { contents: await withOwnPlace(path, text, build), loader: "js" };
    });
  },
};

async function withOwnPlace(file: string, text: string, { esbuild }: PluginBuild): Promise<string> {
  const url = JSON.stringify(pathToFileURL(file).href);
  const [name, directory] = [JSON.stringify(file), JSON.stringify(dirname(file))];
  const { outputFiles } = await esbuild.build({
    entryPoints: [`./${basename(file)}`],
    absWorkingDir: dirname(file),
    write: false,
    outfile: `${file.slice(0, -extname(file).length)}.place.js`,
    allowOverwrite: true,
    platform: "node",
    target: "node20",
    sourcemap: "inline",
    sourcesContent: false,
    charset: "utf8",
    logLevel: "silent",
    define: {
      "import.meta.url": url,
      "import.meta.filename": name,
      "import.meta.dirname": directory,
      "import.meta.resolve": "resolveFromHere",
      __filename: name,
      __dirname: directory,
    },
    footer: { js: text.includes("import.meta.resolve") ? resolver(url) : "" },
  });
  return outputFiles[0]!.text;
}

/** Returns `import.meta.resolve` for a module. The packages that it imports are in the bundle. */
function resolver(url: string): string {
  return `function resolveFromHere(name) {
    if (/^([.]{0,2}[/]|[a-z]+:)/.test(name)) return new URL(name, ${url}).href;
    if (${JSON.stringify(builtinModules)}.includes(name)) return "node:" + name;
    throw new Error("import.meta.resolve finds only files and Node's modules, got '" + name + "'");
  }`;
}
