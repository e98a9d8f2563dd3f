import type { Action, StatePart } from "../failure/action.ts";
import { type RpcKind, rpcKindOf, rpcKinds } from "../invariants/facts/figure2.ts";
import type { StateDetail } from "../sim/trace.ts";
import { splitPlace, type TimelineEntry, targetOf } from "../timeline/timeline.ts";
import { bareKey, type Change, hasParts } from "../timeline/values.ts";
import type { StateChange, TraceHistory } from "./history.ts";
import { methodOf } from "./packets.ts";
import { isPathOf } from "./variables.ts";

export interface SourceLine {
  /** For example, `raft.ts:238`. */
  readonly place: string;
  /** The line without types and comments. */
  readonly code: string;
  /** The name of the function that it is in, and where that starts. */
  readonly functionId: string;
}

/** A call stack, innermost line first. */
type Stack = readonly SourceLine[];

type Entry = TimelineEntry & { readonly lines: Stack };

/** Matches the fields that identify code as handling one kind of RPC, except after `this.`. */
const rpcFieldPatterns: Readonly<Record<RpcKind, RegExp>> = {
  [rpcKinds.requestVote]: /(?<!this\.#?)\b(?:voteGranted|lastLogTerm)\b(?!\()/i,
  [rpcKinds.appendEntries]: /(?<!this\.#?)\b(?:success|prevLogIndex|leaderCommit)\b(?!\()/i,
  [rpcKinds.installSnapshot]: /(?<!this\.#?)\blastIncludedIndex\b(?!\()/i,
};

/** The usual names of the fields that inspect() reports. */
const fieldPatterns: Readonly<Record<StatePart, RegExp>> = {
  role: /role|^_?stat(?:e|us)$|^_?isLeader$/i,
  currentTerm: /^_?(?:cur(?:rent)?_?)?term$/i,
  votedFor: /^_?vote(?:d_?for)?$/i,
  commitIndex: /commit(?:ted)?(?:_?Index|Idx)?$/i,
  lastApplied: /applied/i,
  log: /log$|entries|^_?(?:snapshot|lastIncluded)_?(?:Index|Term)$/i,
};

const isIndex = (key: string) => key.startsWith("[");

const isOfEntries = ({ path, value, length }: Change) =>
  length !== undefined || (path.some(isIndex) && hasParts(value));

const logText = (state: StateDetail | undefined) =>
  state && `${state.firstIndex} ${state.lastIndex} ${state.terms}`;

/** Finds the line that performed an action, among the timeline's entries of one event. */
export class EventLines {
  readonly #entries: readonly Entry[];
  readonly #stateChange: StateChange | undefined;
  readonly #handlesReply: boolean;
  /**
   * The handler of the event's message is the first function that uses the message's fields.
   * Earlier functions only dispatch it, and later ones are helpers or loops that the handler woke.
   */
  readonly #handlerId: string | undefined;
  /** The entries of the handler and of the functions that it calls. */
  readonly #handled: readonly Entry[];

  constructor(entries: Entry[], history: TraceHistory, at: Pick<Entry, "event" | "server">) {
    const packet = history.handledIn(at);
    const rpc = packet && rpcKindOf(methodOf(packet));
    this.#entries = entries;
    this.#stateChange = history.changesOf(at.server).find(({ entry }) => entry.event === at.event);
    this.#handlesReply = packet?.detail.kind === "reply";
    const entered = entries.flatMap(({ lines }) => lines.toReversed());
    const uses = entered.filter(({ code }) => rpc && rpcFieldPatterns[rpc].test(code));
    const users = new Set(uses.map(({ functionId }) => functionId));
    this.#handlerId = entered.find(({ functionId }) => users.has(functionId))?.functionId;
    this.#handled = entries.filter(({ lines }) => this.#lineInHandler(lines));
  }

  /** Returns the line, followed by its caller if the decision may have been made there. */
  linesOf(action: Action): readonly (SourceLine | undefined)[] {
    if (action.kind === "send") return [this.#sendLine(action)];
    if (action.kind === "answer") return [this.#replyLine()];
    if (action.kind === "write") return this.#writeOf(action.name) ?? [];
    if (action.kind === "keep") return this.#linesThatKept(action.name);
    if (action.kind === "save")
      return this.#entries.findLast(({ topic }) => topic === "PERS")?.lines ?? [];
    const stack = this.#writeOf(action.part);
    if (action.kind === "set") return [stack?.[0]];
    if (stack === undefined) return [this.#replyLine() ?? this.#voteCountLine()];
    const handling = this.#lineInHandler(stack);
    // A call into the log's module is more informative than a line inside that module.
    const { file } = splitPlace((handling ?? stack.at(-1)!).place);
    const inner = stack.find(({ place }) => splitPlace(place).file === file);
    return action.part === "log" ? [inner, handling] : [handling ?? inner];
  }

  #writeOf(name: string): Stack | undefined {
    if (name in fieldPatterns) return this.#writeOfPart(name as StatePart);
    const changed = this.#entriesWith(({ path }) => isPathOf(name, path)).at(-1);
    // The timeline does not read timers, so a new one is no change.
    return (changed ?? this.#entries.findLast((it) => targetOf(it)?.endsWith(`.${name}`)))?.lines;
  }

  /** Recognizes the field by its name, or else by the value that inspect() reports. */
  #writeOfPart(part: StatePart): Stack | undefined {
    const isNamed = (key: string) => fieldPatterns[part].test(bareKey(key));
    const { before, after } = this.#stateChange ?? {};
    // The first write to the log matters, because it is truncated before it is appended to.
    if (part === "log") {
      const [named] = this.#entriesWith(({ path }) => path.slice(1).some(isNamed));
      if (named || logText(before) === logText(after)) return named?.lines;
      return this.#entriesWith(isOfEntries)[0]?.lines;
    }
    const isField = ({ path }: Change) => !path.some(isIndex);
    const named = this.#entriesWith((it) => isField(it) && isNamed(it.path.at(-1)!));
    if (before?.[part] === after?.[part]) return after ? undefined : named.at(-1)?.lines;
    // lastApplied often gets the value of commitIndex in the same event.
    const isOther = (key: string) => !isNamed(key) && fieldPatterns.lastApplied.test(key);
    const equal = this.#entriesWith(
      (it) => isField(it) && it.value === after?.[part] && !isOther(it.path.at(-1)!),
    );
    const both = named.findLast((entry) => equal.includes(entry));
    return (both ?? named.at(-1) ?? (equal.length === 1 ? equal[0] : undefined))?.lines;
  }

  #entriesWith(test: (change: Change) => boolean): readonly Entry[] {
    return this.#entries.filter(({ changes }) => changes?.some(test));
  }

  /**
   * Returns the line responsible for leaving a value unchanged: the last one that assigns it while
   * the message is handled, else the last one that tests it, else the handler's final line.
   */
  #linesThatKept(name: string): readonly (SourceLine | undefined)[] {
    const field = name.replace(/\[.*/, "");
    const last = (pattern: string) =>
      this.#handled.findLast(({ lines }) => RegExp(pattern, "i").test(lines[0]!.code))?.lines;
    // A condition may guard a helper, such as `commitUpTo`.
    const stem = field.replace(/(?<=commit)Index/, "");
    const stack = last(`\\b${field}(?:\\[.*?\\])? [-+]?= `) ?? last(`\\bif \\(.*\\b${stem}`);
    if (stack === undefined) return [this.#handlerLines().at(-1)];
    return this.#lineInHandler(stack) === stack[0] ? stack.slice(0, 1) : stack;
  }

  /** Prefers a line that names the RPC to a generic helper that sends all kinds of requests. */
  #sendLine({ call, rpc }: Action & { readonly kind: "send" }): SourceLine | undefined {
    for (const { detail, lines } of this.#entries) {
      if (detail?.kind !== "request") continue;
      const method = detail.readAs ?? detail.method;
      if (call === undefined ? rpcKindOf(method) !== rpcKindOf(rpc!) : detail.call !== call)
        continue;
      const name = method.split(".").at(-1)!.toLowerCase();
      const mentioning = (word: string) =>
        lines.find(({ functionId, code }) => `${functionId} ${code}`.toLowerCase().includes(word));
      // The Raft may have its own name for it, such as `vote_request` or `sendEntries`.
      const stem = /vote|entries|snapshot/.exec(name)?.[0] ?? name;
      return mentioning(name) ?? mentioning(stem) ?? lines[0];
    }
    return undefined;
  }

  #replyLine(): SourceLine | undefined {
    const sent = this.#entries.find(({ detail }) => detail?.kind === "answer")?.lines;
    // The innermost lines of a stand-alone reply belong to the transport layer.
    const isReply = ({ code }: SourceLine) => /repl[yi]|respon/i.test(code);
    if (sent !== undefined) return this.#lineInHandler(sent) ?? sent.find(isReply) ?? sent[0];
    const answers = ({ code }: SourceLine) =>
      /\breturn\b|\b(?:reply|respond|resolve)\w*\(/.test(code);
    return this.#handlesReply ? undefined : this.#handlerLines().findLast(answers);
  }

  /** Counting a vote changes nothing that inspect() reports, unless it completes a majority. */
  #voteCountLine(): SourceLine | undefined {
    if (!this.#handlesReply) return undefined;
    return this.#handlerLines().findLast(({ code }) => /\bvoteGranted\b/i.test(code));
  }

  #handlerLines(): Stack {
    return this.#handled.map(({ lines }) => this.#lineInHandler(lines)!);
  }

  #lineInHandler(stack: Stack): SourceLine | undefined {
    return stack.find(({ functionId }) => functionId === this.#handlerId);
  }
}
