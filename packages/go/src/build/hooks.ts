// Runs the Go program in ../../hooks, which places hooks with Go's own parser.
import { existsSync, readdirSync, readFileSync, renameSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { cachedFile } from "./cache.ts";
import { CannotCompile, type GoSettings, go } from "./go-tool.ts";

/** The files in `runtime/` whose functions are called from the user's packages. */
export const helpers = ["codec", "network", "notes", "schedule", "server"] as const;
export type Helper = (typeof helpers)[number];

/** A package with its external tests, and the helpers whose hooks it gets. */
export interface Folder {
  readonly name: string;
  readonly importPath: string;
  readonly directory: string;
  readonly sources: readonly {
    readonly path: string;
    readonly text: string;
    /** Whether it is a test, or came with the lab. */
    readonly isTester?: boolean;
  }[];
  readonly helpers: readonly Helper[];
}

/** A place at which a function of a helper is called. */
interface Hook {
  /** `plan` stands for the package runtime/plan. */
  readonly helper: Helper | "plan";
  /** For example `loop`, `make` or `ClientEnd.Call`. */
  readonly name: string;
  readonly line: number;
}

export interface ChangedFile {
  readonly path: string;
  /** The name in its package clause. */
  readonly package: string;
  readonly text: string;
  readonly hooks: readonly Hook[];
}

/** The checks would draw false conclusions from some of these hooks without the others. */
const networkHooks = [
  ...["ClientEnd.Call", "reqMsg", "Service.dispatch", "MakeService", "MakeNetwork"],
  ...["Network.MakeEnd", "Network.Connect", "Network.DeleteServer"],
];

/** Returns the hooks that package labrpc must have and that are not among `names`. */
export function missingNetworkHooks(names: readonly string[]): readonly string[] {
  return networkHooks.filter((name) => !names.includes(name));
}

const sourceFolder = fileURLToPath(new URL("../../hooks", import.meta.url));

/** Returns the sources of the program. */
export function hookSources(): readonly string[] {
  const names = readdirSync(sourceFolder).sort();
  return names.map((name) => readFileSync(join(sourceFolder, name), "utf8"));
}

/**
 * Returns the files that get hooks. A file with a syntax error gets none. `planTests`: the tests of
 * part X to add, by the directory of their package.
 */
export async function placeHooks(
  folders: readonly Folder[],
  settings: GoSettings,
  planTests: Readonly<Record<string, readonly string[]>> = {},
): Promise<readonly ChangedFile[]> {
  const input = JSON.stringify({ folders, planTests });
  const { stdout } = await execa(await program(settings), { input, maxBuffer: 2 ** 30 });
  return JSON.parse(stdout) as readonly ChangedFile[];
}

/** Returns the program. The Go that compiles the tests compiles it, so it knows their syntax. */
async function program({ goRoot, version }: GoSettings): Promise<string> {
  const file = cachedFile([version, hookSources()]) + (process.platform === "win32" ? ".exe" : "");
  if (!existsSync(file)) {
    // Other commands may compile it at the same time.
    const own = `${file}-${process.pid}-${Math.random()}`;
    await compile(goRoot, own);
    renameSync(own, file);
  }
  const now = new Date();
  utimesSync(file, now, now);
  return file;
}

/** Compiles for this machine, whatever the user's settings are. */
async function compile(goRoot: string, output: string): Promise<void> {
  const settings = {
    GOROOT: goRoot,
    GOTOOLCHAIN: "local",
    GO111MODULE: "on",
    GOWORK: "off",
    // An empty value would not override one of `go env -w`.
    GOFLAGS: "-buildvcs=false",
  };
  const host = await go(sourceFolder, ["env", "GOHOSTOS", "GOHOSTARCH"], settings);
  const [GOOS = "", GOARCH = ""] = host.stdout.split("\n");
  const args = ["build", "-ldflags=-w", "-o", output, "."];
  const { exitCode, all } = await go(sourceFolder, args, { ...settings, GOOS, GOARCH });
  if (exitCode === 0) return;
  const reason = all.replace(/^#.*\n/gm, "");
  throw new CannotCompile(
    `Go cannot build raft-stress's own program in ${sourceFolder}: ${reason}`,
  );
}
