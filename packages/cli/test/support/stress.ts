import { createRequire } from "node:module";
import { newDirectory } from "../../../system/test/support/project.ts";
import type * as api from "../../src/api/stress.ts";
import type { StressOptions } from "../../src/api/types.ts";
import { environment } from "./command.ts";
import { fileOf } from "./rafts.ts";

/** The main export of the package. */
export const stressFile = fileOf("packages/cli/dist/stress.cjs");

const exported: typeof api = createRequire(import.meta.url)(stressFile);

export const { StressError } = exported;

/** Calls `stress()` in a directory of its own, with the environment of the tests. */
export function stress(options: StressOptions) {
  return exported.stress({ cwd: newDirectory(), env: environment, ...options });
}
