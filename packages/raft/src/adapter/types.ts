import type { RaftMessage, RaftView } from "../api.ts";

export type Integer = number | bigint;

export interface LogEntry {
  readonly term: Integer;
}

/**
 * The state of a node. The first entry of a log has index 1, and no-op entries count. If yours
 * start at 0, add 1 to the indexes here and in `adapter.apply`.
 */
export interface NodeState<Id, Entry> {
  /** Any capitalization of the three names. A pre-candidate counts as a follower. */
  readonly role: RaftView["role"] | (string & {});
  readonly term: Integer;
  readonly votedFor: Id | null | undefined;
  readonly commitIndex: Integer;
  /** The entries after the snapshot, without a dummy entry: an array, or a view of your storage. */
  readonly log: { readonly length: number; at(position: number): Entry | undefined };
  /** The index and term of the entry before `log`, if the log has been compacted. */
  readonly snapshot?: { readonly index: Integer; readonly term: Integer } | null | undefined;
  /** With `changeMembers`: the latest membership in the log, whether or not it is committed. */
  readonly members?: NodeMembers<Id> | undefined;
}

export interface NodeMembers<Id> {
  readonly voters: readonly Id[];
  /** During joint consensus, the voters of the old membership. */
  readonly oldVoters?: readonly Id[] | null | undefined;
  readonly learners?: readonly Id[] | undefined;
}

/** How the tests reach one node of an existing Raft. */
export interface NodeHooks<Id, Message, Entry> {
  /**
   * Handles a message of `send` or `call`. For `call`, returns the reply or a promise of it. A node
   * that uses HTTP does not need it.
   */
  receive?(message: Message, from: Id): unknown;
  /** With HTTP: the host name of each node, in the order of `ids`. Default: the ids. */
  readonly hosts?: readonly string[] | undefined;
  /**
   * Proposes a command; called only on a leader. It may return a promise, which nothing waits for,
   * or `false` to refuse the command.
   */
  propose(command: unknown): unknown;
  /** Called after every event, so it must be cheap and must not change anything. */
  state(): NodeState<Id, Entry>;
  /** Tells proposed commands from no-ops and configurations. Default: all entries are commands. */
  isCommand?(entry: Entry): boolean;
  /** Asks the node to take a snapshot. Without this hook, the tests of part 2D are left out. */
  compact?(): unknown;
  /**
   * Starts a membership change; called only on a leader, and again until `state().members` shows
   * it. Return `false` to refuse it: the tests then ask for a change of one voter at a time.
   */
  changeMembers?(voters: Id[], learners: Id[]): unknown;
  /**
   * Starts a linearizable read. Resolves to the log index that must be applied before the state
   * machine is read. To refuse, it may reject or resolve to undefined.
   */
  readIndex?(): Promise<Integer | undefined> | Integer | undefined;
  /** Starts to hand leadership to another node; called only on a leader. */
  transferLeadership?(to: Id): unknown;
  /** What your own tests get from `cluster.node()` and `cluster.call()`. */
  readonly node?: unknown;
  /**
   * Needed only for messages that raft-stress does not recognize. An HTTP request has `method`,
   * `url`, `headers` and `body`, and a response has `status`, `headers` and `body`.
   */
  toRaftMessage?(message: Message): RaftMessage | undefined;
}
