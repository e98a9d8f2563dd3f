import { readFileSync } from "node:fs";
import type { TestInfo } from "@raft-stress/runner/jobs";
import { builtFile } from "@raft-stress/system/installation";

/**
 * All built-in tests, precomputed. Loading them from the harness would take 10% of a short
 * command's time.
 */
export const catalogue: readonly TestInfo[] = JSON.parse(
  readFileSync(builtFile("cli", "catalogue.json"), "utf8"),
);
