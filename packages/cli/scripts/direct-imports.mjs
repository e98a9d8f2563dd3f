// @ts-check
// A bundle evaluates a module when it is first imported, and an index of re-exports would evaluate
// all of its modules at once, which makes `--version` a fifth slower. So imports bypass it.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

const require = createRequire(import.meta.url);

const namedImport = /^import \{([^}]*)\} from "(@raft-stress\/([\w-]+)[^"]*)";/gm;
const reExport = /^export (?:\*|\{([^}]*)\}) from "(\.[^"]*)";/gm;
const declaration = /^export (?:async )?(?:const|function\*?|class) (\w+)/gm;

/** @param {string} list */
const namesIn = (list) => list.split(",").flatMap((name) => name.trim() || []);

/** @type {Map<string, Map<string, string>>} */
const originsByIndex = new Map();

/**
 * Returns the file of each name that an index re-exports.
 * @param {string} index
 */
function originsIn(index) {
  const known = originsByIndex.get(index);
  if (known) return known;
  /** @type {Map<string, string>} */
  const origins = new Map();
  for (const [, list, path = ""] of readFileSync(index, "utf8").matchAll(reExport)) {
    const file = join(dirname(index), path);
    const declared = () => [...readFileSync(file, "utf8").matchAll(declaration)];
    for (const name of list ? namesIn(list) : declared().map(([, each = ""]) => each))
      origins.set(name, file);
  }
  originsByIndex.set(index, origins);
  return origins;
}

/**
 * Rewrites a module's imports from those of our packages that declare `"sideEffects": false`.
 * @param {string} source
 * @param {string} path
 */
export function withDirectImports(source, path) {
  return source.replace(namedImport, (statement, list, entry, owner) => {
    if (require(`../../${owner}/package.json`).sideEffects !== false) return statement;
    const origins = originsIn(createRequire(path).resolve(entry));
    const fileOf = (/** @type {string} */ name) => origins.get(name.replace(/ as .*/, "")) ?? entry;
    return namesIn(list)
      .map((name) => `import { ${name} } from ${JSON.stringify(fileOf(name))};`)
      .join(" ");
  });
}
