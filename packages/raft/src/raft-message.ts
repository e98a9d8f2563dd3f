/**
 * A message between two Raft servers, independent of its transport and encoding. The field names
 * are those of Figures 2 and 13 of the paper. The sender and the receiver are not part of it,
 * because the transport knows them.
 */
export type RaftMessage = RaftRequest | RaftReply | OtherMessage;

export type RaftRequest = VoteRequest | AppendEntries | Heartbeat | InstallSnapshot;

/** A reply stands alone: it does not have to say which request it answers. */
export type RaftReply = VoteReply | AppendEntriesReply | TermReply;

interface Common {
  readonly term: number;
  /** Set it on requests and replies if a reply repeats an identifier of its request. */
  readonly requestId?: string | number | undefined;
}

interface VoteRequest extends Common {
  /** A pre-vote (§9.6 of the dissertation) changes neither the term nor the vote of any server. */
  readonly type: "RequestVote" | "PreVote";
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

interface AppendEntries extends Common {
  readonly type: "AppendEntries";
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  /** All entries, including no-ops. Leave `command` out if it is encoded. */
  readonly entries: readonly { readonly term: number; readonly command?: unknown }[];
  readonly leaderCommit?: number | undefined;
}

/** A leader's heartbeat without a log position. One with `prevLogIndex` is an AppendEntries. */
interface Heartbeat extends Common {
  readonly type: "Heartbeat";
  readonly leaderCommit?: number | undefined;
}

interface InstallSnapshot extends Common {
  readonly type: "InstallSnapshot";
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  /** False for every chunk of a snapshot except the last. */
  readonly done?: boolean | undefined;
}

interface VoteReply extends Common {
  /** Use RequestVoteReply for both if the reply does not show which of the two it is. */
  readonly type: "RequestVoteReply" | "PreVoteReply";
  readonly voteGranted: boolean;
}

/** It may also answer a Heartbeat or an InstallSnapshot, if those have no reply of their own. */
interface AppendEntriesReply extends Common {
  readonly type: "AppendEntriesReply";
  readonly success: boolean;
  /** On success: the last index at which the sender's log is known to match the leader's. */
  readonly matchIndex?: number | undefined;
}

interface TermReply extends Common {
  readonly type: "HeartbeatReply" | "InstallSnapshotReply";
}

/**
 * A message that is irrelevant to the checks, such as a forwarded proposal or TimeoutNow. It must
 * not carry a vote, replicate entries or acknowledge them.
 */
interface OtherMessage {
  readonly type: "Other";
}
