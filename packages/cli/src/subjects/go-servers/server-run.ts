import type { GoRun } from "@raft-stress/go";
import type { ServerFindings } from "@raft-stress/go-servers";

/** A run with the findings that only one of real servers has. */
export type ServerRun = GoRun & ServerFindings;
