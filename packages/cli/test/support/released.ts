// Gives tests the programs and data of released commits.
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { newDirectory } from "../../../system/test/support/project.ts";
import { execute } from "./in-process.ts";
import { fileOf } from "./rafts.ts";

/** Returns the absolute path of a file such as `70fd96d8/history.jsonl`. */
export const released = (path: string) => fileOf(`packages/cli/test/released/${path}`);

/** The `history` in the JSON summary of a night that has only known causes. */
export const noChange = { compared: true, changes: [] };

/** Copies the files of a commit. A copy in a given directory replaces all that was there. */
export function checkoutOf(commit: string, cwd = newDirectory()) {
  rmSync(cwd, { recursive: true });
  cpSync(released(commit), cwd, { recursive: true });
  return {
    cwd,
    /** The earlier runs determine the seed. */
    run: (...args: string[]) => execute(args, { cwd, env: { RAFT_STRESS_SEED: undefined } }),
    read: (file: string) => readFileSync(join(cwd, file), "utf8"),
  };
}
