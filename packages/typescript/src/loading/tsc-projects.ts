// Finds the tsconfig.json from which a file was built, and repeats that build elsewhere.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, parse, resolve } from "node:path";
import { directoriesUpToRoot } from "@raft-stress/runner/results";
import { attempt } from "@raft-stress/system/attempt";
import { entriesIn, isDirectory } from "@raft-stress/system/files";
import { findUp, isBelow } from "@raft-stress/system/paths";
import { parseJson } from "@raft-stress/system/text-file";

interface TsConfig {
  readonly compilerOptions?: { readonly outDir?: string; readonly rootDir?: string };
  readonly include?: readonly string[];
  readonly files?: readonly string[];
}

export interface TscProject {
  readonly config: string;
  readonly outDir: string;
  /** The directories that may correspond to `outDir`, the most likely first. */
  readonly sourceDirectories: readonly string[];
}

/** Returns the projects whose `outDir` contains a file. */
export function projectsWriting(file: string): readonly TscProject[] {
  return directoriesUpToRoot(dirname(file))
    .flatMap((directory) =>
      entriesIn(directory)
        .filter(({ name }) => /^tsconfig.*\.json$/.test(name))
        .flatMap(({ name }) => attempt(() => projectOf(join(directory, name))) ?? []),
    )
    .filter(({ outDir }) => isBelow(file, outDir));
}

function projectOf(config: string): TscProject | undefined {
  const text = readFileSync(config, "utf8").replace(/^\uFEFF/, "");
  const { compilerOptions = {}, include = [], files = [] } = parseJson(text) as TsConfig;
  const { outDir, rootDir } = compilerOptions;
  if (outDir === undefined) return undefined;
  const root = dirname(config);
  // Without rootDir, tsc takes the deepest directory that contains all sources.
  const listed = [...include.map((it) => it.replace(/[^/]*\*.*/, "")), ...files.map(dirname)];
  const inferred = listed.length > 0 ? listed : ["src", ...entriesIn(root).map(({ name }) => name)];
  const names = rootDir === undefined ? [...inferred, "."] : [rootDir];
  const sourceDirectories = names.map((name) => resolve(root, name)).filter(isDirectory);
  return { config, outDir: resolve(root, outDir), sourceDirectories };
}

const compileLimitMs = 60_000;

/**
 * Runs the project's own `tsc` into a temporary directory, once for each configuration. Only it
 * knows what it makes of enums, and of syntax that its target lacks.
 */
export class TrialCompiler {
  readonly #outputs = new Map<string, readonly Output[]>();

  /** Returns the texts that the present sources give for files of this name. */
  async outputsFor(file: string): Promise<readonly string[]> {
    const configs = projectsWriting(file).map(({ config }) => config);
    const nearest = findUp(dirname(file), "tsconfig.json");
    const outputs: Output[] = [];
    for (const config of new Set([...configs, ...(nearest === undefined ? [] : [nearest])])) {
      if (!this.#outputs.has(config)) this.#outputs.set(config, await compile(config));
      outputs.push(...this.#outputs.get(config)!);
    }
    return outputs.filter(({ name }) => name === parse(file).name).map(({ text }) => text);
  }
}

interface Output {
  /** Without directory and extension. */
  readonly name: string;
  readonly text: string;
}

async function compile(config: string): Promise<readonly Output[]> {
  const tsc = findUp(dirname(config), join("node_modules", "typescript", "bin", "tsc"));
  if (tsc === undefined) return [];
  const { execaNode } = await import("execa");
  const run = (...args: string[]) =>
    execaNode(tsc, ["-p", config, ...args], { reject: false, timeout: compileLimitMs });
  // These name further outputs, which would be written into the project.
  const { stdout, failed } = await run("--showConfig");
  if (failed || /"(out|outFile|generateTrace|generateCpuProfile)":/.test(stdout)) return [];
  const scratch = mkdtempSync(join(tmpdir(), "raft-stress-"));
  try {
    await run(
      ...["--outDir", scratch, "--declaration", "--declarationDir", scratch],
      ...["--incremental", "--tsBuildInfoFile", join(scratch, "record")],
      ...["--noEmit", "false", "--noEmitOnError", "false"],
    );
    return readdirSync(scratch, { recursive: true, encoding: "utf8" })
      .filter((path) => /\.[cm]?js$/.test(path))
      .map((path) => ({
        name: parse(path).name,
        text: readFileSync(join(scratch, path), "utf8"),
      }));
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
