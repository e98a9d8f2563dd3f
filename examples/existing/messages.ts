export type Entry =
  | { kind: "noop"; term: number }
  | { kind: "command"; term: number; command: unknown };

export type Body =
  | { type: "vote_request"; lastLogIndex: number; lastLogTerm: number }
  | { type: "vote_response"; granted: boolean }
  | {
      type: "append_request";
      prevIndex: number;
      prevTerm: number;
      entries: Entry[];
      commit: number;
    }
  | { type: "snapshot_request"; snapshotIndex: number; snapshotTerm: number; data: string }
  // Answers both requests of a leader. After a failure, `matchIndex` is where to try next.
  | { type: "append_response"; ok: boolean; matchIndex: number };

export type Message<Type = Body["type"]> = Extract<Body, { type: Type }> & { term: number };
