import type { Action, StatePart } from "@raft-stress/results";
import {
  type Change,
  hasParts,
  isFieldOf,
  type StateDetail,
  splitPlace,
  type TimelineEntry,
} from "@raft-stress/timeline";
import { rpcKindOf } from "../invariants/facts/figure2.ts";
import type { StateChange, TraceHistory } from "./history.ts";

export interface SourceLine {
  /** For example, `raft.ts:238`. */
  readonly place: string;
  /** The name of the function that it is in, and where that starts. */
  readonly functionId: string;
}

/** A call stack, innermost line first. */
type Stack = readonly SourceLine[];

type Entry = TimelineEntry & { readonly lines: Stack };

/** A snapshot changes the log that inspect() reports, too. */
const partsOfLog = ["log", "snapshotIndex", "snapshotTerm"] as const;

const isIndex = (key: string) => key.startsWith("[");

const isOfProgress = ({ path }: Change) => path.some((key) => /(?:match|next)_?index/i.test(key));

const isOfEntries = ({ path, value, length }: Change) =>
  length !== undefined || (path.some(isIndex) && hasParts(value));

/** Whether a change removes the end of a list, as a truncation does and a compaction does not. */
const isCut = ({ length, old, value }: Change) =>
  length !== undefined ||
  (Array.isArray(old) &&
    Array.isArray(value) &&
    value.length < old.length &&
    JSON.stringify(value.at(-1)) !== JSON.stringify(old.at(-1)));

const isKind = ({ content }: Entry, kind: "condition" | "statement") =>
  typeof content !== "string" && content.kind === kind;

const logText = (state: StateDetail | undefined) =>
  state && `${state.firstIndex} ${state.lastIndex} ${state.terms}`;

/**
 * Finds the recorded entry of an action in one event, and chooses among the lines of its stack. It
 * never reads the text of a line.
 */
export class EventLines {
  readonly #entries: readonly Entry[];
  readonly #stateChange: StateChange | undefined;
  readonly #handlesReply: boolean;
  readonly #transport: ReadonlySet<string>;

  /** `transport` has the places that send several kinds of messages. */
  constructor(
    entries: Entry[],
    history: TraceHistory,
    at: Pick<Entry, "event" | "server">,
    transport: ReadonlySet<string>,
  ) {
    this.#entries = entries;
    this.#stateChange = history.changeIn(at.server, at.event);
    this.#handlesReply = history.handledIn(at)?.detail.kind === "reply";
    this.#transport = transport;
  }

  /** Returns the line, followed by its caller if the decision may have been made there. */
  linesOf(action: Action): readonly (SourceLine | undefined)[] {
    if (action.kind === "send") return this.#sendLines(action);
    if (action.kind === "answer") return this.#replyLines();
    if (action.kind === "save")
      return this.#entries.findLast(({ topic }) => topic === "PERS")?.lines ?? [];
    const write = action.part && this.#writeOf(action.part);
    if (action.kind === "set") return [write?.[0]];
    if (write === undefined) {
      if (!this.#handlesReply) return this.#replyLines();
      // The first write is the handler's, unless it only counts the reply for the metrics. Later
      // entries may belong to loops that it woke.
      const [first = this.#entries.find(({ topic }) => topic === "SETS")] =
        this.#entriesWith(isOfProgress);
      return [this.#decidingLine(first?.lines ?? this.#conditionLines())];
    }
    const deciding = this.#decidingLine(write);
    if (action.part !== "log") return [deciding];
    // A call into the log's module is more informative than a line inside that module.
    const { file } = splitPlace(deciding!.place);
    return [write.find(({ place }) => splitPlace(place).file === file), deciding];
  }

  /** Recognizes the field by its name, or else by the value that inspect() reports. */
  #writeOf(part: StatePart): Stack | undefined {
    const parts = part === "log" ? partsOfLog : [part];
    const isNamed = (key: string) => parts.some((each) => isFieldOf(each, key));
    const { before, after } = this.#stateChange ?? {};
    if (part === "log") {
      const named = this.#entriesWith(({ path }) => path.slice(1).some(isNamed));
      const hasChanged = logText(before) !== logText(after);
      const writes = named.length > 0 || !hasChanged ? named : this.#entriesWith(isOfEntries);
      const isLogCut = (change: Change) => isCut(change) && isNamed(change.path.at(-1)!);
      return (writes.find(({ changes }) => changes!.some(isLogCut)) ?? writes[0])?.lines;
    }
    const isField = ({ path }: Change) => !path.some(isIndex);
    const named = this.#entriesWith((it) => isField(it) && isNamed(it.path.at(-1)!));
    if (before?.[part] === after?.[part]) return after ? undefined : named.at(-1)?.lines;
    // lastApplied often gets the value of commitIndex in the same event.
    const isOther = (key: string) => !isNamed(key) && isFieldOf("lastApplied", key);
    const equal = this.#entriesWith(
      (it) => isField(it) && it.value === after?.[part] && !isOther(it.path.at(-1)!),
    );
    const both = named.findLast((entry) => equal.includes(entry));
    return (both ?? named.at(-1) ?? (equal.length === 1 ? equal[0] : undefined))?.lines;
  }

  #entriesWith(test: (change: Change) => boolean): readonly Entry[] {
    return this.#entries.filter(({ changes }) => changes?.some(test));
  }

  #sendLines({ call, rpc }: Action & { readonly kind: "send" }): Stack {
    const sent = this.#entries.find(({ detail }) => {
      if (detail?.kind !== "request") return false;
      const kind = rpcKindOf(detail.readAs ?? detail.method);
      return call === undefined ? kind === rpcKindOf(rpc!) : detail.call === call;
    });
    return this.#aboveTransport(sent?.lines ?? []);
  }

  /** Returns the call that sent a reply, or else the `return` of the function that handled it. */
  #replyLines(): Stack {
    const sent = this.#entries.find(({ detail }) => detail?.kind === "answer");
    if (sent !== undefined) return this.#aboveTransport(sent.lines);
    // The handler runs first. Later stacks with another root belong to loops that it woke.
    const root = this.#entries[0]?.lines.at(-1)?.functionId;
    const returns = this.#entries.filter(
      (entry) => isKind(entry, "statement") && entry.lines.at(-1)?.functionId === root,
    );
    // A dispatcher returns last, with the result of a function that made the decisions.
    const line = this.#decidingLine(returns.flatMap(({ lines }) => lines.slice(0, 1)));
    return line === undefined ? [] : [line];
  }

  #aboveTransport(stack: Stack): Stack {
    const line = stack.find(({ place }) => !this.#transport.has(place));
    // If only one kind of message has been sent, the innermost line may still be a general helper.
    return this.#transport.size === 0 || line === undefined ? stack : [line];
  }

  #conditionLines(): Stack {
    return this.#entries.flatMap((it) => (isKind(it, "condition") ? it.lines.slice(0, 1) : []));
  }

  /** Returns the line whose function evaluated the most conditions; the last one of several. */
  #decidingLine(lines: Stack): SourceLine | undefined {
    const conditions = [...new Set(this.#conditionLines())];
    const countOf = ({ functionId }: SourceLine) =>
      conditions.filter((line) => line.functionId === functionId).length;
    return lines.toSorted((a, b) => countOf(a) - countOf(b)).at(-1);
  }
}
