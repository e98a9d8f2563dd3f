import type { PacketDetail, StateDetail } from "@raft-stress/harness";

/** The state of a server, as far as it is known. */
export type ShownState = Partial<StateDetail>;

/** Reads the states of a Go lab's server from what it sends, because it has no inspect(). */
export class ImpliedState {
  /** The requests that it has not answered yet, by call. */
  readonly #requests = new Map<number, PacketDetail>();
  readonly #server: number;

  constructor(server: number) {
    this.#server = server;
  }

  /** Returns the state after a packet of the server; `before` if it shows nothing. */
  after(before: ShownState | undefined, packet: PacketDetail): ShownState | undefined {
    const { kind, call, fields, method } = packet;
    if (kind === "arrival") this.#requests.set(call, packet);
    const request = kind === "answer" ? this.#requests.get(call) : packet;
    const { term } = fields;
    if (kind !== "request" && kind !== "answer") return before;
    // A goroutine may send a request of an old term late. A pre-vote has a future term.
    if (!request || request.fields.isOther || typeof term !== "number") return before;
    if (term < (before?.currentTerm ?? 0)) return before;
    const state: ShownState =
      term === before?.currentTerm
        ? before
        : { ...before, currentTerm: term, role: "follower", votedFor: undefined };
    if (kind === "request")
      return method === "RequestVote"
        ? {
            ...state,
            role: state.role === "leader" ? "leader" : "candidate",
            votedFor: this.#server,
            ...logOf(packet),
          }
        : { ...state, role: "leader", ...longer(state, packet), ...commitOf(state, packet) };
    if (fields.voteGranted) return { ...state, votedFor: request.peer };
    if (!fields.success) return state;
    const { lastIndex } = logOf(request);
    return {
      ...state,
      role: "follower",
      ...longer(state, request),
      ...commitOf(state, request, lastIndex),
    };
  }

  /** Returns what is left of a state after a restart. */
  restarted(before: ShownState | undefined): ShownState | undefined {
    const { commitIndex: _, ...kept } = before ?? {};
    return before && { ...kept, role: "follower" };
  }
}

function logOf({ fields, entryTerms }: PacketDetail): ShownState {
  const { lastLogIndex, lastLogTerm, prevLogIndex, prevLogTerm, entries } = fields;
  const lastIndex = Number(lastLogIndex ?? Number(prevLogIndex) + Number(entries));
  const lastTerm = Number(lastLogTerm ?? entryTerms?.at(-1) ?? prevLogTerm);
  return Number.isNaN(lastIndex + lastTerm) ? {} : { lastIndex, lastTerm };
}

/** An AppendEntries may end before the log does. */
function longer({ lastIndex = -1, lastTerm = -1 }: ShownState, request: PacketDetail): ShownState {
  const log = logOf(request);
  return (log.lastTerm! - lastTerm || log.lastIndex! - lastIndex) > 0 ? log : {};
}

/** `lastIndex`: the end of the entries that a follower has compared. */
function commitOf(
  { commitIndex = 0 }: ShownState,
  { fields }: PacketDetail,
  lastIndex = Infinity,
): ShownState {
  const committed = Math.min(Number(fields.leaderCommit), lastIndex);
  return committed >= commitIndex ? { commitIndex: committed } : {};
}
