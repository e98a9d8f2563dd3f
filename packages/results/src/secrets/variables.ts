// Finds the variables whose values are hidden. A name says nothing about whether a value is secret,
// so every value counts, except those that would make ordinary reports unreadable.
import { existsSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, delimiter, dirname, isAbsolute, join, parse, resolve, sep } from "node:path";
import { attempt } from "@raft-stress/system/attempt";
import { entriesIn, isFile, readOrEmpty } from "@raft-stress/system/files";
import { findUp, withParents } from "@raft-stress/system/paths";

export interface Variable {
  readonly name: string;
  readonly value: string;
  /** Whether it is from a `.env` file, and not from the environment. */
  readonly isInFile: boolean;
  /** Reports whether it is a phrase that the code has too. That may read the project's sources. */
  isInCode(): boolean;
}

const minLength = 8;
/** For a word or a number, such as `production` or `1.26.10`. */
const minPlainLength = 12;

export function isLongEnough(value: string): boolean {
  return (
    value.length >= (/^(?:[A-Z]?[a-z]+|[A-Z]+|[\d.]+)$/.test(value) ? minPlainLength : minLength)
  );
}

/** Returns the variables of the environment, and of the `.env` files near some directories. */
export function variablesNear(directories: readonly string[]): readonly Variable[] {
  const files = filesNear(directories);
  // Our own variables are options, which logs and commands show.
  const inEnvironment = Object.entries(process.env)
    .filter(([name]) => !name.startsWith("RAFT_STRESS"))
    .map(([name, value = ""]) => ({ name, value, isInFile: false }));
  // A password manager may provide `.env` as a pipe, which must not be read.
  const envFiles = files.filter((it) => isEnvFile(it) && isFile(it));
  const inFiles = envFiles.flatMap((file) => parseEnvFile(readOrEmpty(file)));
  const projectNames = files.filter((it) => manifests.includes(basename(it))).map(projectNameIn);
  const ownPaths = [...directories, attempt(homedir), tmpdir(), ...projectNames];
  const isOrdinary = (value: string) =>
    isPath(value) || isLocalAddress(value) || ownPaths.some((path) => path?.includes(value));
  return [...inEnvironment, ...inFiles]
    .flatMap((variable) => partsOf(variable.value).map((value) => ({ ...variable, value })))
    .filter(({ value }) => isLongEnough(value) && !isOrdinary(value))
    .map((variable) => ({ ...variable, isInCode: codeTest(variable.value, files) }));
}

/** Such as `read-only`. A random token stays hidden even if a build has inlined it. */
const phrase = /^[A-Z]?[a-z]+(?:[-_ ](?:[a-z]+|\d\d?)|[A-Z][a-z]{2,})*$/;

/** Otherwise a recorded line such as `if mode == "read-only"` would differ from its file. */
function codeTest(value: string, files: readonly string[]): () => boolean {
  let isInCode: boolean | undefined;
  const hasValue = (file: string) =>
    isSource(file) && isFile(file) && readOrEmpty(file).includes(value);
  return () => {
    isInCode ??= phrase.test(value) && files.some(hasValue);
    return isInCode;
  };
}

/** Returns a value, and the parts that programs use alone: a URL's password, a key's lines. */
function partsOf(value: string): readonly string[] {
  const password = /^[\w+]+:\/\/[^\s:/@]*:(\S+)@/.exec(value)?.[1] ?? "";
  const lines = value.split(/\r?\n|\\n/).filter((line) => !line.includes(" "));
  const decoded = attempt(() => decodeURIComponent(password)) ?? "";
  return [...new Set([value.trim(), password, decoded, ...lines])];
}

/** A key in base64 may begin with a slash, too, so the path or its directory must exist. */
function isPath(value: string): boolean {
  if (/^(?:\.\.?|~)[\\/]/.test(value) || existsSync(value)) return true;
  const exists = (path: string) =>
    path !== parse(path).root && !path.startsWith("//") && existsSync(path);
  const paths = value.split(delimiter).filter((each) => isAbsolute(each));
  return paths.some((path) => exists(path) || exists(dirname(path)));
}

const localAddress = /^(?:\w+:\/\/)?(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\])?:\d+\/?$/;

const isLocalAddress = (value: string) =>
  value.split(",").every((each) => localAddress.test(each.trim()));

/** CI and npm put the name of a project in variables, and stacks have it in every frame. */
function projectNameIn(file: string): string | undefined {
  return /^module .*|"name": *".*?"/m.exec(readOrEmpty(file))?.[0];
}

const isEnvFile = (path: string) =>
  /(?:^|[\\/])\.env[^\\/]*$|\.env$/.test(path) && !/\.(?:example|sample|template)$/.test(path);

const isSource = (path: string) => /\.(?:go|[cm]?[jt]s|py|rs|java)$/.test(path);

const manifests = ["go.mod", "package.json"];
const searchedLevels = 2;

/** Returns the files of these kinds in directories, in their projects, and above them. */
function filesNear(directories: readonly string[]): readonly string[] {
  const markers = directories.flatMap((directory) =>
    [...manifests, ".git"].flatMap((name) => findUp(directory, name) ?? []),
  );
  const starts = new Set(
    [...directories, ...markers.map((it) => dirname(it))].map((it) => resolve(it)),
  );
  const parents = new Set([...starts].flatMap(withParents));
  const files = [...parents].flatMap((it) => filesIn(it, starts.has(it) ? searchedLevels : 0));
  return [...new Set(files)];
}

function filesIn(directory: string, levels: number): readonly string[] {
  return entriesIn(directory).flatMap((entry) => {
    const { name } = entry;
    const isWanted = isEnvFile(name) || isSource(name) || manifests.includes(name);
    if (!entry.isDirectory()) return isWanted ? directory + sep + name : [];
    const isSearched = levels > 0 && !/^(?:\.git|node_modules|vendor)$/.test(name);
    return isSearched ? filesIn(join(directory, name), levels - 1) : [];
  });
}

const assignment =
  /^[ \t]*(?:export +)?([\w.-]+)[ \t]*[=:][ \t]*(?:(["'`])((?:\\.|[^\\])*?)\2|(.*))/gm;

/**
 * Returns each value as dotenv, godotenv and simple parsers read it. They disagree about `#`,
 * `NAME: value` and escapes, so Node's `parseEnv` would miss some.
 */
function parseEnvFile(text: string): readonly Omit<Variable, "isInCode">[] {
  return [...text.replace(/^\uFEFF/, "").matchAll(assignment)].flatMap((found) => {
    const [, name = "", , quoted, bare = ""] = found;
    const values =
      quoted === undefined
        ? [bare.replace(/\s#.*/, ""), bare.replace(/#.*/, "")]
        : [quoted, quoted.replaceAll(/\\(["\\$])/g, "$1")];
    const isReference = (value: string) => /^\$\{?[A-Z_][A-Z\d_]*\}?$/.test(value);
    return values
      .filter((it) => !isReference(it))
      .map((value) => ({ name, value, isInFile: true }));
  });
}
