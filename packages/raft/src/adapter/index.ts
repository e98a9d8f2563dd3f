import type { Raft, RaftEnv } from "../api.ts";
import { adaptedRaft, type Envelope } from "./adapted-raft.ts";
import { AppliedCommands } from "./applied-commands.ts";
import { post } from "./post.ts";
import type { Integer, LogEntry, NodeHooks } from "./types.ts";

export type { RaftEnv, RaftMessage } from "../api.ts";
export type { NodeHooks, NodeMembers, NodeState } from "./types.ts";

/** What a node of an existing Raft needs from the tests. The functions do not use `this`. */
export interface Adapter<Id> {
  readonly id: Id;
  /** The ids of all nodes, including this one. */
  readonly ids: Id[];
  /** The ids of the other nodes. */
  readonly peers: Id[];
  /** The first voters, for a Raft with membership changes. Empty on a node that joins later. */
  readonly initialVoters: Id[];
  /** Sends a one-way message. */
  send(to: Id, message: unknown): void;
  /** Sends a request and resolves to its reply. Rejects if either is lost. */
  call<Reply>(to: Id, message: unknown): Promise<Reply>;
  /**
   * Posts JSON to a URL of the node's own HTTP server, as a client does. Resolves to whether the
   * response has a status of success, so `propose` can return it.
   */
  post(url: string, json: unknown): Promise<boolean>;
  /** Applies a committed command. `index` is that of its log entry. Leave no-op entries out. */
  apply(index: Integer, command: unknown): void;
  /** Returns a snapshot of the state machine, which has all commands applied so far. */
  snapshot(): string;
  /** Replaces the state machine with a snapshot, from the leader or from the node's own storage. */
  restore(snapshot: string): void;
  /** Returns the result of `makeRaft`. */
  // biome-ignore lint/suspicious/noExplicitAny: so that `receive` needs no type annotation.
  raft<Entry extends LogEntry, Message = any>(node: NodeHooks<Id, Message, Entry>): Raft;
}

/**
 * Connects one node of an existing Raft to the tests; see docs/guides/typescript-raft.md. `idOf`
 * returns the id of each server number. The default is "S0", "S1" and so on, as in the reports.
 */
export function createAdapter<Id extends string | number | bigint = string>(
  env: RaftEnv,
  idOf = (server: number) => `S${server}` as Id,
): Adapter<Id> {
  const ids = env.peers.map((_, server) => idOf(server));
  const applied = new AppliedCommands(env.apply);
  const serverOf = (id: Id): number => {
    if (ids.includes(id)) return ids.indexOf(id);
    throw new RangeError(`cannot send to '${String(id)}': the ids are ${ids.join(", ")}`);
  };
  return {
    id: ids[env.me]!,
    ids: [...ids],
    peers: ids.toSpliced(env.me, 1),
    initialVoters: env.initialVoters.map((server) => ids[server]!),
    send: (to, message) => env.send!(serverOf(to), message),
    async call<Reply>(to: Id, message: unknown) {
      const reply = await env.peers[serverOf(to)]!.call("Call", { from: env.me, message });
      if (reply === undefined) throw new Error(`no reply from ${to}`);
      return (reply as Envelope<Reply>).message;
    },
    post,
    apply(index, command) {
      if (!(Number.isSafeInteger(Number(index)) && index >= 1))
        throw new RangeError(`apply(index, command) needs a log index from 1 on, got ${index}`);
      applied.apply(Number(index), command);
    },
    snapshot: () => applied.snapshot(),
    restore: (snapshot) => applied.restore(snapshot),
    raft: (node) => adaptedRaft(env, ids, applied, node),
  };
}
