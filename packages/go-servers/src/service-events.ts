// What the application on top of a server's Raft does, whichever hooks have seen it.

import type { Moment } from "@raft-stress/go/recorder";
import type { GoFrame } from "@raft-stress/go-output";

interface InServer extends Moment {
  readonly server: number;
  /** The user's line, if it is known. */
  readonly frame?: GoFrame | undefined;
}

interface Proposal extends InServer {
  readonly kind: "proposal";
  readonly hash: number;
  /** The beginning of the command, with one character for each byte. */
  readonly command: string;
}

interface Apply extends InServer {
  readonly kind: "apply";
  readonly index: number;
}

export interface Restore extends InServer {
  readonly kind: "restore";
  /** The last index of the snapshot. */
  readonly index: number;
  readonly bytes: number | undefined;
  /** Undefined if the call has not returned. */
  result?: { readonly error?: string };
}

export type ServiceEvent = Proposal | Apply | Restore;
