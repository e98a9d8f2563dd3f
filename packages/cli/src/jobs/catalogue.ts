import { readFileSync } from "node:fs";
import type { TestInfo } from "./select.ts";

/** All tests. Loading them from the harness would take a tenth of the time of a short command. */
export const catalogue: readonly TestInfo[] = JSON.parse(
  readFileSync(new URL("../catalogue.json", import.meta.url), "utf8"),
);
