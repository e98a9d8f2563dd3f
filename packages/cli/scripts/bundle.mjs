// Bundles each program into one file, and keeps V8's compiled code of the larger ones beside: see
// system/src/bundles.ts. Part of the build, after tsc.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { build } from "esbuild";
import { configSchema } from "../../options/dist/schema.js";
import { bundleNames, loadBundle, scriptOf } from "../../system/dist/bundles.js";
import { describeTests } from "../../typescript/dist/describe-tests.js";
import { startCommand } from "../dist/start.js";
import { withDirectImports } from "./direct-imports.mjs";
import { noticesOf } from "./notices.mjs";

const here = fileURLToPath(new URL(".", import.meta.url));
const dist = fileURLToPath(new URL("../dist/", import.meta.url));
const packages = fileURLToPath(new URL("../../", import.meta.url));

/**
 * Modules keep the URL that they have without a bundle, from which they find files beside them.
 * `importMeta` is that of a file in the folder `dist` of a package, and `importModule` is
 * `import()` there: compiled code has neither.
 */
const placesOfModules = {
  name: "places-of-modules",
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]dist[\\/].*\.js$/ }, ({ path }) => {
      const [owner, , ...file] = relative(packages, path).split(sep);
      if (owner === "..") return undefined;
      const place = JSON.stringify(`../../${owner}/dist/${file.join("/")}`);
      const url = `new URL(${place}, importMeta.url).href`;
      const contents = withDirectImports(readFileSync(path, "utf8"), path)
        .replace(/(?<!")import\.meta\.url/g, url)
        .replace(/(?<!")import\.meta\b/g, "importMeta")
        // The name of the file is known only at run time.
        .replace(/\bimport\((?!")/g, "importModule(");
      return { contents, resolveDir: dirname(path) };
    });
  },
};

const shared = {
  bundle: true,
  platform: "node",
  target: "node20",
  sourcemap: true,
  metafile: true,
  plugins: [placesOfModules],
  external: [
    "@rgrove/parse-xml",
    "bullmq",
    "esbuild",
    "hash-wasm",
    "ioredis",
    "jsonc-parser",
    "piscina",
  ],
  logLevel: "warning",
};

const commonJsImportMeta =
  'const importMeta = { url: require("node:url").pathToFileURL(__filename) };';

const goKinds = "cli/dist/go-workers/";
/** The threads of Go tests: for each bundle, its main module and the file that Piscina loads. */
const goThreads = [
  { bundle: "go-native", main: `${goKinds}native-worker.js`, loader: "go/dist/native-worker" },
  { bundle: "go-wasm", main: `${goKinds}wasm-worker.js`, loader: "go/dist/wasm-worker" },
  {
    bundle: "go-explain",
    main: "go-labs/dist/explain/worker.js",
    loader: "go-labs/dist/explain-worker",
  },
];

for (const name of readdirSync(dist)) if (name.includes(".cache")) rmSync(dist + name);
const bundles = await Promise.all([
  // Only for its list of packages: bundle-page.mjs builds the page.
  build({
    entryPoints: [`${packages}report/src/page/main.tsx`],
    bundle: true,
    metafile: true,
    write: false,
  }),
  build({
    ...shared,
    stdin: {
      contents: `
        export {
          beyondTests, formatSeed, kvTests, labTests, paperTests, parseSeed, runIteration, runSeed,
          readProjectFiles, runTest
        } from "@raft-stress/harness";
        export { makeRaft, makeServiceRaft } from "@raft-stress/raft";
        export * as kv from "@raft-stress/kv";
        export { loadImplementation, loadService }
          from "../../typescript/dist/loading/load.js";
        export { loadTests } from "../../typescript/dist/loading/load-tests.js";`,
      resolveDir: here,
    },
    outfile: `${dist}engine.cjs`,
    format: "cjs",
    // As modules are: what an implementation takes for Node's functions comes from here, and must
    // look and behave like them.
    banner: { js: '"use strict";' },
  }),
  build({
    ...shared,
    entryPoints: [
      { in: `${dist}main-modules.js`, out: "command" },
      ...goThreads.map(({ bundle, main }) => ({ in: packages + main, out: bundle })),
    ],
    outdir: dist,
    outExtension: { ".js": ".cjs" },
    format: "cjs",
    supported: { "dynamic-import": false },
    banner: { js: '"use strict";' },
  }),
  build({
    ...shared,
    entryPoints: [`${packages}typescript/dist/workers/recording.js`],
    outfile: `${dist}recording.cjs`,
    format: "cjs",
  }),
  build({
    ...shared,
    entryPoints: {
      "cli/dist/child": `${packages}typescript/dist/workers/child.js`,
      "cli/dist/debugged": `${packages}typescript/dist/workers/debugged.js`,
    },
    outdir: packages,
    outExtension: { ".js": ".mjs" },
    format: "esm",
    banner: {
      // Packages in CommonJS call `require`, which modules do not have.
      js:
        'import { createRequire as requireFrom } from "node:module"; ' +
        "const importMeta = import.meta; const require = requireFrom(importMeta.url);",
    },
  }),
  // What a command loads before its code cache. It is CommonJS, because `import` would load every
  // export of Node's modules, which takes as long as reading the cached code.
  build({
    ...shared,
    entryPoints: [`${dist}start.js`],
    outfile: `${dist}loader.cjs`,
    format: "cjs",
    plugins: [],
    define: { "import.meta": "importMeta" },
    banner: { js: `"use strict"; ${commonJsImportMeta}` },
  }),
  // Piscina loads these with `require`. If they were ES modules, terminating a thread that is still
  // loading could abort the whole process, as it does in Node 20.
  build({
    ...shared,
    entryPoints: [`${packages}typescript/dist/workers/worker.js`],
    outfile: `${dist}worker.cjs`,
    format: "cjs",
    banner: { js: `"use strict"; ${commonJsImportMeta}` },
  }),
  ...goThreads.map(({ bundle, loader }) =>
    build({
      ...shared,
      stdin: {
        contents: `const { loadBundle } = require("@raft-stress/system/bundles");
          module.exports = loadBundle("${bundle}");`,
        resolveDir: here,
      },
      outfile: `${packages}${loader}.cjs`,
      format: "cjs",
      banner: { js: `"use strict"; ${commonJsImportMeta}` },
    }),
  ),
  // CommonJS for both `import` and `require`: Jest loads no modules unless it is configured to.
  build({
    ...shared,
    entryPoints: [`${dist}api/stress.js`],
    outfile: `${dist}stress.cjs`,
    format: "cjs",
    sourcemap: false,
    banner: { js: commonJsImportMeta },
  }),
]);

for (const main of ["session", "checkout"])
  writeFileSync(
    `${dist}${main}.mjs`,
    'const { createRequire } = process.getBuiltinModule("node:module");\n' +
      `createRequire(import.meta.url)("./loader.cjs").startCommand("${main}");\n`,
  );

writeFileSync(
  `${packages}../THIRD-PARTY-NOTICES.md`,
  noticesOf(bundles.map(({ metafile }) => metafile)),
);
writeFileSync(`${dist}config.schema.json`, `${JSON.stringify(configSchema(), null, 2)}\n`);

// One file, because the types of a CommonJS module cannot import those of a module.
const [types, functions] = ["types", "stress"].map((name) =>
  readFileSync(`${dist}api/${name}.d.ts`, "utf8").replace(/^(import .*|export \{\};)\n/gm, ""),
);
writeFileSync(
  `${dist}stress.d.cts`,
  `/// <reference path="../modules.d.ts" />\n${types}${functions}export {};\n`,
);

// For the same reason, CommonJS projects get a copy of the other types.
for (const owner of ["raft", "kv"]) {
  const names = readdirSync(`${packages}${owner}/dist`, { recursive: true });
  for (const name of names.filter((each) => each.endsWith(".d.ts"))) {
    const copy = `${dist}commonjs/${owner}/${name.replace(/ts$/, "cts")}`;
    const text = readFileSync(`${packages}${owner}/dist/${name}`, "utf8")
      .replace(/"(\.[^"]*)\.[jt]s"/g, '"$1.cjs"')
      .replaceAll('"@raft-stress/', '"raft-stress/');
    mkdirSync(dirname(copy), { recursive: true });
    writeFileSync(copy, text);
  }
}

// Source of ASCII characters alone loads several times as fast. esbuild leaves others in comments
// and regular expressions.
for (const name of bundleNames) {
  const source = readFileSync(`${dist}${name}.cjs`, "utf8");
  const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  writeFileSync(`${dist}${name}.cjs`, source.replace(/[^\0-\x7f]/g, escaped));
}

// The runner of WebAssembly changes V8's flags, so its threads could not use code from here.
for (const name of ["go-native", "go-explain"]) scriptOf(name).save(dist);

// The other bundles can run here, so only the functions that they call are saved, which load faster
// than all. Every test once calls all that matters.
const engineCache = scriptOf("engine");
const engineScript = engineCache.script();
const engine = loadBundle("engine", engineScript);
writeFileSync(`${dist}catalogue.json`, JSON.stringify(describeTests(engine)));
for (const { name } of engine.labTests) {
  const seed = engine.formatSeed(engine.runSeed(engine.parseSeed("5eed"), name, 0));
  const settings = {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
    synchronous: true,
  };
  const { outcome, failure } = await engine.runIteration(
    { test: name, iteration: 0, seed },
    engine.makeRaft,
    settings,
  );
  if (outcome !== "pass") throw new Error(`the built-in Raft fails ${name}: ${failure.reason}`);
}
engineCache.save(dist, engineScript);

// A command ends its process, so this is the last thing that happens here. Its output is of no use.
process.stdout.write = () => true;
// With --for, the command does not set the flags of `tuneForFewRuns`.
process.argv = [process.execPath, "raft-stress", "TestBasicAgree2B", "-n1", "-q", "--for=1m"];
const commandCache = scriptOf("command");
const commandScript = commandCache.script();
startCommand("command", commandScript);
process.on("exit", () => {
  // V8 takes compiled code only with the flags that it had; worker threads change this one.
  setFlagsFromString("--allocation-site-pretenuring");
  commandCache.save(dist, commandScript);
});
