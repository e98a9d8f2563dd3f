import type { KindFindings } from "@raft-stress/go/kind";
import type { Endpoints } from "./endpoints.ts";
import type { ListedCall } from "./recognition/confirm.ts";

export interface LabFindings extends KindFindings {
  /** Methods that are not checked, because their names or fields are not those of the paper. */
  readonly unreadable?: readonly string[];
  /** Only for a recorded run. */
  readonly endpoints?: Endpoints | undefined;
  /** Only if the job asks for them. */
  readonly calls?: readonly ListedCall[] | undefined;
}
