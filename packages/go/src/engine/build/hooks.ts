// Runs the Go program in ../../hooks, which places hooks with Go's own parser.
import { execa } from "execa";
import type { PlanSupport } from "../../lab/plans/tests.ts";
import type { GoSettings } from "./go-tool.ts";
import { ownProgram, programSources } from "./own-programs.ts";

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
  /** Only of the file with the tests of part X, which has no hooks. */
  readonly plans?: PlanSupport;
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

/** Returns the sources of the program. */
export function hookSources(): readonly string[] {
  return programSources("hooks");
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
  const program = await ownProgram("hooks", settings);
  const { stdout } = await execa(program, { input, maxBuffer: 2 ** 30 });
  return JSON.parse(stdout) as readonly ChangedFile[];
}
