import { Trace, type TraceEntry, testerEntry, tracePacket } from "@raft-stress/harness/explain";
import { type RpcKind, rpcKinds } from "@raft-stress/harness/invariants";
import { fieldsOf, methodNames, type Reply, type SentCall } from "./calls.ts";

type RecordedCall = Omit<SentCall, "paper" | "implied">;

const mostCalls = 100_000;

/**
 * Records the events of one cluster as a trace in the format of simulated runs, so that failures
 * are explained and drawn in the same way.
 */
export class Recording {
  /** Number and time of the current event. */
  readonly #moment = { events: 0, nowMs: 0 };
  readonly #trace = new Trace("trace", this.#moment);
  readonly #calls = new Map<number, { readonly call: RecordedCall; reply?: Reply }>();
  /** All entries; undefined until the recording has ended. */
  #entries: readonly TraceEntry[] | undefined;
  readonly #running = new Set<number>();
  /** For each server, the enabled client ends that lead to it. */
  readonly #openEnds: Set<number>[] = [];

  get entries(): readonly TraceEntry[] {
    return this.#entries ?? this.#trace.entries;
  }

  begin(event: number, nowMs: number): void {
    this.#moment.events = event;
    this.#moment.nowMs = nowMs;
  }

  /** Ends the recording: later events are ignored. */
  end(why: string): void {
    if (this.#entries !== undefined) return;
    this.#trace.test(why);
    this.#entries = [...this.#trace.entries];
  }

  started(server: number): void {
    this.#running.add(server);
    this.#trace.test(`start S${server}`, { kind: "start", servers: [server] });
  }

  crashed(server: number): void {
    // The tester also stops servers that have not started yet.
    if (!this.#running.delete(server)) return;
    this.#trace.test(`crash S${server}`, { kind: "crash", servers: [server] });
  }

  /** A server is connected while any client end to it is enabled. */
  enabled(end: number, server: number, isEnabled: boolean): void {
    this.#openEnds[server] ??= new Set();
    const ends = this.#openEnds[server];
    const wasConnected = ends.size > 0;
    if (isEnabled) ends.add(end);
    else ends.delete(end);
    const isConnected = ends.size > 0;
    if (isConnected === wasConnected) return;
    const kind = isConnected ? "connect" : "disconnect";
    this.#trace.test(`${kind} S${server}`, { kind, servers: [server] });
  }

  /** `isKilled`: whether the server was killed before. `command` is null if it is not known. */
  applied(
    server: number,
    message: { readonly index: number; readonly isSnapshot: boolean; readonly isKilled: boolean },
    command: string | null,
  ): void {
    const what = command ?? (message.isSnapshot ? "a snapshot" : "a command");
    this.#trace.line("APPL", server, `${message.index}: ${what}`, { kind: "apply", ...message });
  }

  /** From now on, the messages of the trace do not show all that the servers do. */
  missed(what: string): void {
    this.#trace.line("MISS", testerEntry, what);
  }

  sent(id: number, call: RecordedCall): void {
    this.#calls.set(id, { call });
    // The trace keeps only its end, too. An old call may still be repeated, but seldom so late.
    this.#calls.delete(id - mostCalls);
    this.#packet("request", id);
  }

  arrived(id: number): void {
    this.#packet("arrival", id);
  }

  answered(id: number, reply: Reply): void {
    const known = this.#calls.get(id);
    if (known === undefined) return;
    known.reply = reply;
    this.#packet("answer", id);
  }

  /** Called when a call returns, with or without a reply. */
  returned(id: number, hasReply: boolean): void {
    this.#packet(hasReply ? "reply" : "lost", id);
  }

  #packet(kind: "request" | "arrival" | "answer" | "reply" | "lost", id: number): void {
    const known = this.#calls.get(id);
    if (known === undefined) return;
    const { call, reply } = known;
    const { from, to, request } = call;
    const isRequest = kind === "request" || kind === "arrival";
    const value = isRequest ? requestValue(call.kind, request) : reply && replyValue(call, reply);
    tracePacket(
      this.#trace,
      { kind, from, to, call: id, method: methodNames[call.kind] },
      kind === "lost" ? undefined : value,
    );
  }
}

function requestValue(kind: RpcKind, request: SentCall["request"]): object {
  const { term, commit, lacksLog } = request;
  if (lacksLog) return { term };
  return { ...fieldsOf(kind, request), ...(commit !== undefined && { leaderCommit: commit }) };
}

function replyValue({ kind }: RecordedCall, { term, isGranted, matchIndex }: Reply): object {
  const result =
    kind === rpcKinds.requestVote ? { voteGranted: isGranted } : { success: isGranted };
  return { term, ...result, matchIndex };
}
