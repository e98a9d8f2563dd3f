import type { Members, Raft, RaftEnv, RaftView, StartResult } from "../api.ts";
import type { AppliedCommands } from "./applied-commands.ts";
import { optionalMethods, refused } from "./optional-methods.ts";
import type { LogEntry, NodeHooks, NodeMembers } from "./types.ts";

/** The arguments of the RPC method `Call`. */
export interface Envelope<Message> {
  readonly from: number;
  readonly message: Message;
}

/** Returns the interface that the tests use, for a node of an existing Raft. */
export function adaptedRaft<Id, Message, Entry extends LogEntry>(
  env: RaftEnv,
  ids: readonly Id[],
  applied: AppliedCommands,
  node: NodeHooks<Id, Message, Entry>,
): Raft {
  const requireHook = (name: "receive" | "propose" | "state") => {
    if (typeof node[name] !== "function")
      throw new TypeError(`adapter.raft() needs a function ${name}, got ${typeof node[name]}`);
  };
  requireHook("propose");
  requireHook("state");
  const receive = (message: Message, from: number) => {
    requireHook("receive");
    return node.receive!(message, ids[from]!);
  };
  const { hosts = ids } = node;
  if (!Array.isArray(hosts) || hosts.length !== ids.length)
    throw new TypeError(`adapter.raft() needs an array of ${ids.length} hosts, got ${hosts}`);
  const inspect = () => viewOf(node, ids, applied);
  return {
    ...optionalMethods(env, ids, node, inspect),
    // The harness reads these keys. A plain name could be a field of a Raft without an adapter.
    ...{ [Symbol.for("raft-stress.node")]: node.node },
    ...{ [Symbol.for("raft-stress.hosts")]: hosts.map(String) },
    inspect,
    start: starter(env, inspect, (command) => node.propose(command)),
    getState() {
      const { role, currentTerm } = inspect();
      return { term: currentTerm, isLeader: role === "leader" };
    },
    snapshot: () => void node.compact?.(),
    snapshotSupport: node.compact ? "own" : "none",
    // A crash is not a shutdown: the simulation stops the node's timers and file operations.
    kill() {},
    handlers: {
      Message: (message: Message, from?: number) => receive(message, from!),
      Call: async ({
        message,
        from,
      }: Envelope<Message>): Promise<Envelope<unknown> | undefined> => {
        const reply = await receive(message, from);
        return reply === undefined ? undefined : { from: env.me, message: reply };
      },
    },
    toRaftMessage: (value, method) =>
      node.toRaftMessage?.(method === "Call" ? value.message : value),
  };
}

/** Returns `Raft.start`, which must name the index of a command before the node has appended it. */
function starter(env: RaftEnv, inspect: () => RaftView, propose: (command: unknown) => unknown) {
  /** The latest proposal, for as long as it may be waiting in a queue of the node. */
  let latest: StartResult | undefined;
  const commandsIn = (view: RaftView) => view.serviceIndex!(view.lastIndex);
  return (command: unknown): StartResult => {
    const view = inspect();
    const term = view.currentTerm;
    const refusal = { index: -1, term, isLeader: false };
    if (view.role !== "leader") return refusal;
    const count = commandsIn(view);
    const index = Math.max(count, latest?.term === term ? latest.index : 0) + 1;
    const outcome = propose(command);
    if (outcome === false) return refusal;
    const isTentative = commandsIn(inspect()) !== index;
    const result = { index, term, isLeader: true, isTentative };
    latest = isTentative ? result : undefined;
    const dropped = () => {
      if (latest === result) latest = undefined;
    };
    if (outcome instanceof Promise) {
      outcome.then(
        (value) => value === false && dropped(),
        (error: unknown) => {
          dropped();
          refused(env, "propose", error);
        },
      );
    }
    return result;
  };
}

function viewOf<Id, Entry extends LogEntry>(
  node: Pick<NodeHooks<Id, unknown, Entry>, "state" | "isCommand">,
  ids: readonly Id[],
  applied: AppliedCommands,
): RaftView {
  const { role, term, votedFor, commitIndex: committed, log, snapshot, members } = node.state();
  if (typeof log?.at !== "function") throw wrong("log", "an array of entries", log);
  const base = integer("snapshot.index", snapshot?.index ?? 0);
  const lastIndex = base + integer("log.length", log.length);
  const commitIndex = integer("commitIndex", committed);
  const entryAt = (index: number) => log.at(index - base - 1)!;
  const vote = ids.indexOf(votedFor as Id);
  if (vote < 0 && votedFor && votedFor !== -1)
    throw wrong("votedFor", `null or one of ${ids.join(", ")}`, votedFor);
  return {
    ...(members && { members: membersOf(members, ids) }),
    role: roleOf(role),
    currentTerm: integer("term", term),
    votedFor: vote < 0 ? undefined : vote,
    commitIndex,
    lastApplied: Math.min(Math.max(applied.lastLogIndex, base), commitIndex),
    firstIndex: base + 1,
    lastIndex,
    termAt: (index) =>
      integer("the term of an entry", index <= base ? (snapshot?.term ?? 0) : entryAt(index)?.term),
    serviceIndex(logIndex) {
      let count = applied.countUpTo(logIndex);
      const [first, last] = [
        Math.max(applied.lastLogIndex, base) + 1,
        Math.min(logIndex, lastIndex),
      ];
      for (let index = first; index <= last; index++)
        if (node.isCommand === undefined || node.isCommand(entryAt(index))) count++;
      return count;
    },
  };
}

function membersOf<Id>(members: NodeMembers<Id>, ids: readonly Id[]): Members {
  const servers = (name: string, list: readonly Id[]) => {
    if (Array.isArray(list) && list.every((id) => ids.includes(id)))
      return list.map((id) => ids.indexOf(id));
    throw wrong(`members.${name}`, `an array of ids among ${ids.join(", ")}`, list);
  };
  const { voters, oldVoters, learners = [] } = members;
  const old = oldVoters?.length ? [servers("oldVoters", oldVoters)] : [];
  return {
    voterSets: [...old, servers("voters", voters)],
    learners: servers("learners", learners),
  };
}

function roleOf(given: unknown): RaftView["role"] {
  const role = String(given).toLowerCase();
  if (role === "follower" || role === "candidate" || role === "leader") return role;
  if (/^pre.?candidate$/.test(role)) return "follower";
  throw wrong("role", '"follower", "candidate" or "leader"', given);
}

function integer(name: string, value: unknown): number {
  const number = typeof value === "bigint" ? Number(value) : (value as number);
  if (Number.isSafeInteger(number) && number >= 0) return number;
  throw wrong(name, "an integer of at least 0", value);
}

function wrong(name: string, expected: string, value: unknown): TypeError {
  const given = typeof value === "string" ? JSON.stringify(value) : String(value);
  return new TypeError(`the adapter's state(): ${name} must be ${expected}, got ${given}`);
}
