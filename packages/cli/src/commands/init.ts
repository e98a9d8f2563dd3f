import { readFile, rm, writeFile } from "node:fs/promises";
import { basename, dirname, extname, isAbsolute, join, relative } from "node:path";
import type { OptionName, Options } from "@raft-stress/options";
import { testCommandFor } from "@raft-stress/options";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { configName, nearestConfig } from "@raft-stress/runner/settings";
import { errorReason, exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isDirectory } from "@raft-stress/system/files";
import { builtFile } from "@raft-stress/system/installation";
import { isBelow, withSlashes } from "@raft-stress/system/paths";
import { createOutput } from "../terminal/output.ts";
import { writeContainer } from "./init-container.ts";

const templates = new URL("../../templates/", import.meta.url);

/**
 * Writes an empty Raft, or with --kv an empty service, with hints, and the types of the contract
 * beside it. Never overwrites a file. Returns the exit status. Throws UserError.
 */
export async function run(
  args: readonly string[],
  { options, given }: ChosenOptions,
  flags: { readonly container?: unknown } = {},
): Promise<number> {
  if (flags.container) return writeContainer(args, options);
  // Check only the command line, because a configuration file names existing files.
  if (given.includes("tests")) return writeTests(args, options);
  if (given.includes("go") || args[0]?.endsWith(".go")) return writeCluster(args, options);
  const isService = given.includes("kv");
  const [file = (isService && options.kv) || "my-raft.ts"] = args;
  if (![".ts", ".mts"].includes(extname(file)))
    throw new UserError(`init writes TypeScript: give a name that ends in .ts, got '${file}'`);
  const packages = isService ? (["kv", "raft"] as const) : (["raft"] as const);
  const typesFile = file.replace(/\.m?ts$/, ".types$&");
  const code = await skeleton(isService ? "my-kv.ts" : "my-raft.ts", typesFile);
  const types = await contract(packages);
  await writeNew(file, code);
  await writeNew(typesFile, types).catch(async (error: unknown) => {
    await rm(file);
    throw error;
  });
  const output = createOutput(options);
  output.print(
    `Wrote ${file}: an empty ${isService ? "service" : "Raft"} with hints for each part.`,
  );
  output.print(`Wrote ${typesFile}: the types that it imports.`);
  await recordInConfig(isService ? "kv" : "raft", file, options);
  const test = isService ? "TestBasic3A" : "TestInitialElection2A";
  output.print(`First test: ${testCommandFor(isService ? "kv" : "raft", file, test)}`);
  return exitCodes.passed;
}

/** Writes a skeleton of the user's own tests. */
async function writeTests(args: readonly string[], options: Options) {
  const [file = "", ...others] = [...options.tests!, ...args];
  if (others.length > 0 || ![".ts", ".mts"].includes(extname(file)))
    throw new UserError(
      "init --tests writes one TypeScript file: give one name that ends in .ts, got " +
        `'${[file, ...others].join(" ")}'`,
    );
  await writeNew(file, await readFile(new URL("my-tests.ts", templates), "utf8"));
  const output = createOutput(options);
  output.print(`Wrote ${file}: two tests to start from.`);
  await recordInConfig("tests", file, options);
  output.print(`First run: ${testCommandFor("tests", file)}`);
  return exitCodes.passed;
}

/** Writes the test file for real servers in Go. */
async function writeCluster([name = "cluster_test.go"]: readonly string[], options: Options) {
  if (!name.endsWith("_test.go"))
    throw new UserError(
      `init --go writes a Go test file: the name must end in _test.go, got '${name}'`,
    );
  const file = isAbsolute(name) ? name : join(options.go ?? ".", name);
  const directory = dirname(file);
  if (!isDirectory(directory))
    throw new UserError(
      `'${directory}' is not a directory: pass the directory of a Go package, or an empty ` +
        "directory",
    );
  const cluster = await import("@raft-stress/go-servers/new-file");
  const packageName = cluster.packageForCluster(directory);
  const [program = ".", ...others] = cluster.programsFor(directory);
  const text = await readFile(new URL("cluster_test.go.txt", templates), "utf8");
  const filled = text.replace("PACKAGE", packageName);
  await writeNew(
    file,
    filled.replace("PROGRAM", () => JSON.stringify(program)),
  );
  const output = createOutput(options);
  output.print(`Wrote ${file}: fill in Command, Write, Read and Delete.`);
  if (others.length > 0)
    output.print(`Command runs ${program}. The module's other programs: ${others.join(", ")}`);
  const { acceptKnownBugs } = await import("@raft-stress/go-servers/known-bugs");
  acceptKnownBugs(directory, options, output.print);
  await recordInConfig("go", directory, options);
  output.print(`First test: ${testCommandFor("go", directory, "TestClusterKills")}`);
  return exitCodes.passed;
}

const typeImports = /^(?:import type .*\n)+/m;

/** Returns a template that imports its types from a file, so that it needs no package. */
async function skeleton(template: string, typesFile: string): Promise<string> {
  const code = await readFile(new URL(template, templates), "utf8");
  // With this extension, every kind of module resolution finds the file.
  const specifier = JSON.stringify(`./${basename(typesFile).replace(/ts$/, "js")}`);
  return code.replace(typeImports, (lines) => lines.replaceAll(/".*"/g, () => specifier));
}

/** Returns the declarations of the packages' interfaces, which are next to their modules. */
async function contract(packages: readonly ("kv" | "raft")[]): Promise<string> {
  const texts = await Promise.all(
    packages.map((name) => readFile(builtFile(name, "api.d.ts"), "utf8")),
  );
  return texts.map((text) => formatLikeTemplate(text.replace(typeImports, ""))).join("\n");
}

/** Formats the compiler's declarations like the template. */
function formatLikeTemplate(types: string): string {
  const indented = types.replaceAll(/^(?: {4})+/gm, (spaces) => spaces.slice(spaces.length / 2));
  const endOfDeclaration = /^( \*\/\n(?=\/\*\*)|};?\n|export type [^{]*;\n)/gm;
  return `${indented.replaceAll(endOfDeclaration, "$1\n").trimEnd()}\n`;
}

/** Makes the new code the subject of later commands, unless there is a configuration already. */
async function recordInConfig(name: OptionName, path: string, options: Options) {
  const isInProject = isBelow(path, ".");
  if (!isInProject || (options.config ?? nearestConfig(".")) !== undefined) return;
  const value = withSlashes(relative(".", path)) || ".";
  await writeNew(configName, `${JSON.stringify({ [name]: value }, null, 2)}\n`);
  createOutput(options).print(`Wrote ${configName}, so that --${name} can be left out.`);
}

async function writeNew(file: string, text: string): Promise<void> {
  try {
    await writeFile(file, text, { flag: "wx" });
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === "EEXIST")
      throw new UserError(`'${file}' already exists: choose another file name`);
    // Remove a partly written file, which the next attempt would refuse to overwrite. After any
    // other error, the file may be the user's.
    if (syscall === "write") await rm(file).catch(() => {});
    throw new UserError(`'${file}' cannot be written: ${errorReason(error)}`);
  }
}
