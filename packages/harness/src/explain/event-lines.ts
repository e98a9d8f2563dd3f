import type { Raft } from "@raft-stress/raft/api";
import type { Action } from "../action.ts";
import { type RpcKind, rpcKindOf, rpcKinds } from "../invariants/facts/figure2.ts";
import { termRuns } from "../sim/trace.ts";
import { methodOf, type PacketEntry } from "./packets.ts";
import type { Frame } from "./statements.ts";
import { readVariables } from "./variables.ts";

/** Running functions, the innermost first. */
type Stack = readonly Frame[];

/** Fields that only code about one kind of message names, unless they follow `this`. */
const fieldsOf: Readonly<Record<RpcKind, RegExp>> = {
  [rpcKinds.requestVote]: /(?<!this\.#?)\b(?:voteGranted|lastLogTerm)\b(?!\()/i,
  [rpcKinds.appendEntries]: /(?<!this\.#?)\b(?:success|prevLogIndex|leaderCommit)\b(?!\()/i,
  [rpcKinds.installSnapshot]: /(?<!this\.#?)\blastIncludedIndex\b(?!\()/i,
};

const saves = /\bpersister\.(?:save|write)\(/i;
const replies = /\breturn\b|\b(?:reply|respond|resolve)\w*\(/;

/** Entries at the end of a log in which a change is noticed. Each costs time at each statement. */
const comparedEntries = 8;

/** Follows the statements of one server in one event, and finds the one that made an action. */
export class EventLines {
  readonly #packet: PacketEntry | undefined;
  /** The statements that each function has run, in the order in which the functions began. */
  readonly #ran = new Map<string, Frame[]>();
  readonly #requests: { readonly call: number; readonly method: string; readonly stack: Stack }[] =
    [];
  readonly #unfinished = new Set<string>();
  readonly #changes = new Map<string, Stack>();
  /** The stack at each statement. */
  readonly #stacks: Stack[] = [];
  #state: ReadonlyMap<string, unknown> | undefined;
  #parts: ReadonlyMap<string, unknown> = new Map();
  #running: Stack = [];
  /** Where the server first sent a stand-alone reply. */
  #reply: Stack | undefined;

  /** `packet`: the message that the server receives or answers in the event. */
  constructor(packet: PacketEntry | undefined) {
    this.#packet = packet;
  }

  /** A statement is next. What has changed in `raft` is the work of the one before it. */
  reached(stack: Stack, isReturn: boolean, raft: Raft | undefined): void {
    this.#parts = (raft && partsOf(raft)) ?? this.#parts;
    const state = raft && new Map([...this.#parts, ...readVariables(raft)]);
    for (const [part, value] of state ?? []) {
      if (this.#state === undefined || Object.is(this.#state.get(part), value)) continue;
      // A log is cut before it grows again. Of the other parts, the last value counts.
      if (part !== "log" || !this.#changes.has(part)) this.#changes.set(part, this.#running);
    }
    this.#state = state ?? this.#state;
    // After a return, the statement of the caller goes on.
    this.#running = isReturn ? stack.slice(1) : stack;
    const [top] = stack;
    if (top === undefined) return;
    if (isReturn) {
      this.#unfinished.delete(top.owner);
      return;
    }
    this.#stacks.push(stack);
    this.#unfinished.add(top.owner);
    if (!this.#ran.has(top.owner)) this.#ran.set(top.owner, []);
    this.#ran.get(top.owner)!.push(top);
  }

  /** Further statements are not reported, so that later changes get no line. */
  lostTrack(): void {
    this.#running = [];
  }

  replied(stack: Stack): void {
    this.#reply ??= stack;
  }

  sent(call: number, method: string, stack: Stack): void {
    this.#requests.push({ call, method, stack });
  }

  /**
   * Returns the statement that made an action, and that of its caller if the choice may have been
   * made there. None if no statement made it, or it is not known.
   */
  framesOf(action: Action): readonly (Frame | undefined)[] {
    if (action.kind === "send") return [this.#sender(action)];
    if (action.kind === "answer") return [this.#answer()];
    if (action.kind === "write") return this.#changes.get(action.name) ?? [];
    if (action.kind === "keep") return this.#decider(action.name);
    if (action.kind === "save")
      return this.#stacks.findLast(([top]) => saves.test(top!.code)) ?? [];
    const stack = this.#changes.get(action.part);
    if (action.kind === "set") return [stack?.[0]];
    if (stack === undefined) return [this.#answer() ?? this.#voteCounter()];
    const receiver = this.#receiver()?.[0]?.owner;
    const handling = stack.find(({ owner }) => owner === receiver);
    // The call of a log's own module tells more than the code of that module.
    const fileOf = ({ place }: Frame) => place.slice(0, place.lastIndexOf(":"));
    const inner = stack.find((frame) => fileOf(frame) === fileOf(handling ?? stack.at(-1)!));
    return action.part === "log" ? [inner, handling] : [handling ?? inner];
  }

  /**
   * Returns the statement that has left a value as it was: the last that assigns or else tests it
   * while the message is handled, or else that with which the function that handles it ends.
   */
  #decider(name: string): readonly (Frame | undefined)[] {
    const own = this.#receiver();
    const ran = this.#stacks.filter((stack) =>
      stack.some(({ owner }) => owner === own?.[0]?.owner),
    );
    const field = name.replace(/\[.*/, "");
    const last = (pattern: string) => ran.findLast(([top]) => RegExp(pattern, "i").test(top!.code));
    // A condition may guard a helper, such as `commitUpTo`.
    const stem = field.replace(/(?<=commit)Index/, "");
    const stack = last(`\\b${field}(?:\\[.*?\\])? [-+]?= `) ?? last(`\\bif \\(.*\\b${stem}`);
    if (stack === undefined) return [own?.at(-1)];
    return stack[0]!.owner === own![0]!.owner ? stack.slice(0, 1) : stack;
  }

  /** A helper that sends all kinds of requests tells less than the line that names this one. */
  #sender({ call, rpc }: Action & { readonly kind: "send" }): Frame | undefined {
    const request = this.#requests.find((sent) =>
      call === undefined ? rpcKindOf(sent.method) === rpcKindOf(rpc!) : sent.call === call,
    );
    if (request === undefined) return undefined;
    const name = request.method.split(".").at(-1)!.toLowerCase();
    const naming = (word: string) =>
      request.stack.find(({ functionName, code }) =>
        `${functionName} ${code}`.toLowerCase().includes(word),
      );
    // The Raft may have its own name for it, such as `vote_request` or `sendEntries`.
    const stem = /vote|entries|snapshot/.exec(name)?.[0] ?? name;
    return naming(name) ?? naming(stem) ?? request.stack[0];
  }

  #answer(): Frame | undefined {
    if (this.#reply !== undefined) {
      // The innermost functions are those of the transport.
      const handler = this.#receiver()?.[0]?.owner;
      const sender = this.#reply.find(({ owner }) => owner === handler);
      return (
        sender ?? this.#reply.find(({ code }) => /repl[yi]|respon/i.test(code)) ?? this.#reply[0]
      );
    }
    const frame = this.#receiver()?.findLast(({ code }) => replies.test(code));
    const hasAnswered =
      frame && !this.#unfinished.has(frame.owner) && this.#packet?.detail.kind !== "reply";
    return hasAnswered ? frame : undefined;
  }

  /** A vote that is counted changes nothing in inspect(), unless it makes a majority. */
  #voteCounter(): Frame | undefined {
    if (this.#packet?.detail.kind !== "reply") return undefined;
    return this.#receiver()?.findLast(({ code }) => /\bvoteGranted\b/i.test(code));
  }

  /**
   * The statements of the function that handles the message: the first one that uses its fields.
   * Those before it only pass it on, and those after it are its helpers, or loops that it woke.
   */
  #receiver(): readonly Frame[] | undefined {
    const rpc = this.#packet && rpcKindOf(methodOf(this.#packet));
    return (
      rpc && [...this.#ran.values()].find((ran) => ran.some(({ code }) => fieldsOf[rpc].test(code)))
    );
  }
}

/** Returns undefined without inspect(), and if it fails, as it may in the middle of an event. */
function partsOf(raft: Raft): ReadonlyMap<string, unknown> | undefined {
  try {
    const view = raft.inspect?.();
    if (view === undefined) return undefined;
    const { role, currentTerm, votedFor, commitIndex, lastApplied, firstIndex, lastIndex } = view;
    const first = Math.max(firstIndex, lastIndex - comparedEntries);
    const terms = termRuns(first, lastIndex, (index) => view.termAt(index));
    const log = `${firstIndex} ${lastIndex} ${terms}`;
    const parts = { role, currentTerm, votedFor, commitIndex, lastApplied, log };
    return new Map(Object.entries(parts));
  } catch {
    return undefined;
  }
}
