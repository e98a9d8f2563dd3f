// Runs the caller's Go program that inserts hooks into sources, such as packages/go/hooks.
import { execa } from "execa";
import { type GoSettings, lessCollection } from "./go-tool.ts";
import { ownProgram } from "./own-programs.ts";

/** A package, including its external tests, and the helpers whose hooks are inserted into it. */
export interface HookedPackage {
  readonly name: string;
  readonly importPath: string;
  readonly directory: string;
  readonly sources: readonly {
    readonly path: string;
    readonly text: string;
  }[];
  /** The files in `runtime/` whose functions the hooks call, such as `schedule`. */
  readonly helpers: readonly string[];
}

/** An inserted call to a helper function. */
interface Hook {
  readonly helper: string;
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

/** The input of the program. Some helpers read additional fields. */
export interface HookRequest {
  /** The name of this field is part of the protocol with hooks/main.go. */
  readonly folders: readonly HookedPackage[];
  /** The request for hooks/recorder.go, to which the build adds its export data. */
  readonly recorder?: object;
}

/** Inserts the hooks and returns the changed files. Files with syntax errors are skipped. */
export async function placeHooks(
  hooksProgram: string,
  request: HookRequest,
  settings: GoSettings,
): Promise<readonly ChangedFile[]> {
  const input = JSON.stringify(request);
  const program = await ownProgram(hooksProgram, settings);
  const { stdout } = await execa(program, { input, env: lessCollection(), maxBuffer: 2 ** 30 });
  return JSON.parse(stdout) as readonly ChangedFile[];
}
