// Turns the records of an RPC's stages into messages that know their peers.

import type { ExecutionRecord, Mutable } from "@raft-stress/go/recorder";
import { shortValue, wholeValue } from "@raft-stress/go/recorder";
import type { Actor, Message, Origin } from "@raft-stress/timeline";
import { testerEntry } from "@raft-stress/timeline/trace";

type RpcRecord = ExecutionRecord<"call" | "handle" | "answer" | "return">;

interface Rpc {
  readonly caller: Origin;
  readonly request: Mutable<Message>;
  readonly isWhole: boolean;
}

const stages = { call: "request", handle: "arrival", answer: "answer", return: "reply" } as const;

/** Older calls are rarely delivered again. */
const maxCalls = 100_000;

export class RpcMessages {
  readonly #rpcs = new Map<number, Rpc>();

  /** Returns undefined for a message that is not shown. */
  take(record: RpcRecord, origin: Origin): Mutable<Message> | undefined {
    const { call, kind } = record;
    // These only carry messages and saves from the processes of servers to the tester.
    if (call === 0 && origin.server === testerEntry) return undefined;
    const stage = kind === "return" && !record.hasReply ? "lost" : stages[kind];
    const isWhole =
      kind === "call"
        ? call < 0 && !record.method.startsWith("Raft.")
        : (this.#rpcs.get(call)?.isWhole ?? true);
    const { caller, request } = (kind !== "call" && this.#rpcs.get(call)) || {};
    const message: Mutable<Message> = {
      kind: "message",
      stage,
      method: kind === "call" ? record.method.split(".").at(-1)! : (request?.method ?? "RPC"),
      call,
      peer: kind === "return" ? request?.peer : caller && seenFrom(origin, caller),
      value: stage === "lost" ? undefined : (isWhole ? wholeValue : shortValue)(record.message),
    };
    // The tester's own calls to a process have no number.
    if (call === 0 && kind !== "call") message.peer ??= { server: testerEntry };
    if (kind === "handle" && request) request.peer = seenFrom(caller!, origin);
    if (kind === "call") {
      this.#rpcs.set(call, { caller: origin, request: message, isWhole });
      for (const sign of [1, -1]) this.#rpcs.delete(sign * Math.max(Math.abs(call) - maxCalls, 0));
    }
    return message;
  }
}

/** Leaves out what is not needed to name a peer. */
function seenFrom({ group }: Actor, peer: Actor): Actor {
  if (peer.server === testerEntry) return { server: testerEntry, goroutine: peer.goroutine };
  return { server: peer.server, group: peer.group === group ? undefined : peer.group };
}
