// Compares a TypeScript module with its build, which may be CommonJS.
import { type TransformOptions, transform } from "esbuild";

/**
 * Reports whether two modules differ only in types, comments, layout, the names of local variables
 * and the way in which they import and export. False does not prove that they behave differently.
 */
export async function isSameCode(source: string, built: string): Promise<boolean> {
  const wanted = await canonical(built, true);
  if (wanted === undefined) return false;
  // For a target before ES2022, tsc initialises the fields of a class in its constructor.
  return wanted === (await canonical(source, true)) || wanted === (await canonical(source, false));
}

/** Returns undefined if the text does not compile. */
async function canonical(text: string, useDefineForClassFields: boolean) {
  const print = async (code: string, options: TransformOptions) =>
    (await transform(code, { legalComments: "none", ...options })).code;
  try {
    const tsconfigRaw = { compilerOptions: { useDefineForClassFields } };
    // The first step drops the comments that esbuild would keep in its usual layout.
    const plain = await print(text, { loader: "ts", tsconfigRaw, minifyWhitespace: true });
    const commonJs = await print(plain, { format: "cjs", supported: { "dynamic-import": false } });
    const script = withoutModuleSyntax(commonJs);
    return await print(script, { minifyWhitespace: true, minifyIdentifiers: true });
  } catch {
    return undefined;
  }
}

/** The statements with which tsc and esbuild emulate ECMAScript modules. */
const helpers = [
  /^"use strict";/,
  /^var __(createBinding|setModuleDefault|importStar|importDefault|exportStar) = /,
  /^var __(create|defProp|get(OwnProp\w+|ProtoOf)|hasOwnProp|export|copyProps|reExport)\d* = /,
  /^var __to(ESM|CommonJS)\d* = |^var \w+_exports = \{\};|^module\.exports = __toCommonJS\(/,
  /^Object\.defineProperty\(exports, "__esModule"|^(exports\.[\w$]+ = )+void 0;|^0 && \(module/,
];

const importing = /^(?:(?:var|const) ([\w$]+) = )?(?:__\w+\()?require\("(.*?)"\)(?:, 1)?\)?;$/;
const importingLater = /__(?:importStar|toESM\d*)\(require\("(.*?)"\)(?:, 1)?\)/g;
const exportingAll = /^__(?:exportStar|reExport)\(.*require\("(.*?)"\).*;$/;
const exportingGetter = /^Object\.defineProperty\(exports, "(.*?)", .*return (.*?);/s;
const exporting = /^exports\.([\w$]+) = (.*);$/s;

/**
 * Rewrites CommonJS as esbuild prints it. An imported module becomes a variable that is named
 * after its path, and the exports become a sorted list at the end.
 */
function withoutModuleSyntax(code: string): string {
  const statements: string[] = [];
  const exported: string[] = [];
  const modules = new Map<string, string>();
  const variableFor = (path: string) =>
    `$${Buffer.from(path.replace(/\.[cm]?[jt]s$/, "")).toString("hex")}`;
  for (const statement of code.trim().split(/\n(?=[^\s})\]])/)) {
    if (helpers.some((pattern) => pattern.test(statement))) continue;
    const [, variable, path] = importing.exec(statement) ?? [];
    const [, wholeModule] = exportingAll.exec(statement) ?? [];
    const [, name, value] = exportingGetter.exec(statement) ?? exporting.exec(statement) ?? [];
    if (path !== undefined) {
      if (variable !== undefined) modules.set(variable, variableFor(path));
      statements.push(`${variableFor(path)};`);
    } else if (wholeModule !== undefined) exported.push(`...${variableFor(wholeModule)}`);
    else if (statement.startsWith("__export("))
      for (const [, key, local] of statement.matchAll(/(\S+): \(\) => ([^\s,]+)/g))
        exported.push(`${key}: ${local}`);
    else if (name === undefined) statements.push(plainDeclaration(statement));
    else if (/^(?!\d|true$|false$|null$)[\w$.]+$/.test(value!)) exported.push(`${name}: ${value}`);
    else {
      // tsc declares no variable for an exported constant.
      const local = name === "default" ? "$" : name;
      statements.push(`let ${local} = ${value};`);
      exported.push(`${name}: ${local}`);
    }
  }
  return `${statements.join("\n")}\n({${exported.sort().join(",")}});`
    .replace(/(?<=default: )\w+_default\b/, "$$")
    .replaceAll(importingLater, (_, path: string) => variableFor(path))
    .replaceAll(/(?<![\w$.])exports\.(?=[\w$])/g, "")
    .replaceAll(/(?<![\w$])(?<![^.]\.)[\w$]+/g, (word) => modules.get(word) ?? word)
    .replaceAll(/\(0, ([\w$.]+)\)/g, "$1");
}

/** Compilers differ in the keyword of an export, and in where they put a constructor. */
function plainDeclaration(statement: string): string {
  return statement
    .replace(/^var \w+_default\b/, "let $$")
    .replace(/^const /, "let ")
    .replace(/^(class .*?)(^ {2}constructor\(.*?^ {2}\}\n)(.*)\}$/ms, "$1$3$2}");
}
