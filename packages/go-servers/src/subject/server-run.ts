import type { GoRun } from "@raft-stress/go";
import type { ServerFindings } from "../reader.ts";

/** A run with the findings that only one of real servers has. */
export type ServerRun = GoRun & ServerFindings;
