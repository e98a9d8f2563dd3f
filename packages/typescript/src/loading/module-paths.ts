import { readFile } from "node:fs/promises";
import { builtinModules } from "node:module";
import { basename, dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import { isUtf16 } from "@raft-stress/system/text-file";
import type { Loader, Plugin, PluginBuild } from "esbuild";

/**
 * Gives each module its own `import.meta.url`, `__dirname` and the like. esbuild can define only
 * one value for a whole bundle, so each module that uses them is first compiled separately.
 */
export const modulePathsPlugin: Plugin = {
  name: "places-of-modules",
  setup(build) {
    build.onLoad({ filter: /\.[cm]?[jt]sx?$/i, namespace: "file" }, async ({ path }) => {
      const bytes = await readFile(path);
      if (isUtf16(bytes))
        return { errors: [{ text: `'${basename(path)}' is in UTF-16: save it in UTF-8` }] };
      const text = bytes.toString();
      if (!/\bimport\.meta\b|\b__(file|dir)name\b/.test(text)) return undefined;
      return { contents: await withModulePaths(path, text, build), loader: "js" };
    });
  },
};

/**
 * Tells esbuild the language of a file such as `RAFT.TS`. It recognises only lower-case extensions.
 */
export function loaderFor(file: string): Record<string, Loader> {
  const extension = extname(file);
  if (extension === extension.toLowerCase()) return {};
  return { [extension]: extension.toLowerCase().replace(/^\.[cm]?/, "") as Loader };
}

async function withModulePaths(file: string, text: string, build: PluginBuild): Promise<string> {
  const url = JSON.stringify(pathToFileURL(file).href);
  const [name, directory] = [JSON.stringify(file), JSON.stringify(dirname(file))];
  const meta =
    `var metaOfModule = { url: ${url}, filename: ${name}, dirname: ${directory}, ` +
    `resolve: ${await resolver(file, text, build)} };`;
  const { outputFiles } = await build.esbuild.build({
    entryPoints: [`./${basename(file)}`],
    absWorkingDir: dirname(file),
    loader: loaderFor(file),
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
      "import.meta": "metaOfModule",
      __filename: name,
      __dirname: directory,
    },
    banner: { js: /\bimport\.meta\b(?!\.(url|filename|dirname))/.test(text) ? meta : "" },
  });
  return outputFiles[0]!.text;
}

/**
 * Returns the code of `import.meta.resolve`. Runs cannot read files, so packages are resolved now.
 */
async function resolver(file: string, text: string, build: PluginBuild): Promise<string> {
  const found = Object.fromEntries(builtinModules.map((name) => [name, `node:${name}`]));
  const from = { resolveDir: dirname(file), kind: "import-statement" } as const;
  for (const [, name] of text.matchAll(/\bimport\.meta\.resolve\(\s*["'`]([^"'`]+)/g)) {
    const { path, namespace } = await build.resolve(name!, from);
    if (namespace === "file") found[name!] ??= pathToFileURL(path).href;
  }
  return `(name) => {
    const base = ${JSON.stringify(pathToFileURL(file).href)};
    if (/^([.]{0,2}[/]|[a-z]+:)/.test(name)) return new URL(name, base).href;
    const url = new Map(${JSON.stringify(Object.entries(found))}).get(name);
    if (url !== undefined) return url;
    throw new Error("import.meta.resolve needs a path, or an installed package in quotes, got '" +
      name + "'");
  }`;
}
