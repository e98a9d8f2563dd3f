import { isRequest } from "@raft-stress/checks/invariants";
import type { RaftMessage } from "@raft-stress/raft/api";
import type { Message } from "@raft-stress/raft/test";
import type { Call, Interceptor } from "./call.ts";
import type { Network } from "./network.ts";
import { copyOverWire } from "./wire.ts";

export type RuleAction =
  | { readonly type: "drop" | "hold" }
  | { readonly type: "delay" | "duplicate"; readonly delayUs: (call: Call) => number };

export interface HeldMessage {
  readonly message: Message;
  readonly call: Call;
}

/** A fault of messages, which a plan or a user's test adds and removes. */
export interface MessageRule {
  /** The rule's name in logs and reports, e.g. `cluster.drop() at votes.ts:12`. */
  readonly name: string;
  readonly action: RuleAction;
  /** To `read` a message takes far longer than to look at its call. */
  matches(read: () => Message, call: Call): boolean;
  /** Called with each message that the rule acts on. */
  onMatch?(held: HeldMessage): void;
  /** Called when a delayed message or a duplicate arrives. */
  readonly onArrival?: () => void;
}

/** Drops, delays, duplicates and holds the messages that are about to arrive. */
export class MessageRules implements Interceptor {
  /** The first match wins. */
  readonly rules: MessageRule[] = [];
  readonly #network: Network;
  /** The calls whose message has been rescheduled. No rule acts on a message twice. */
  readonly #resent = new Map<Call, (() => void) | undefined>();

  private constructor(network: Network) {
    this.#network = network;
  }

  static of(network: Network): MessageRules {
    network.interceptor ??= new MessageRules(network);
    return network.interceptor as MessageRules;
  }

  remove(rule: MessageRule): void {
    if (this.rules.includes(rule)) this.rules.splice(this.rules.indexOf(rule), 1);
  }

  /** Reschedules the delivery of a message. A partition or a crash can still lose it. */
  resend(call: Call, delayUs: number, onArrival?: () => void): void {
    this.#resent.set(call, onArrival);
    this.#network.simulation.schedule(call.event, delayUs);
  }

  isResent(call: Call): boolean {
    return this.#resent.has(call);
  }

  intercepts(call: Call): boolean {
    if (this.#resent.has(call)) return this.#redirects(call);
    if (this.rules.length === 0) return false;
    const network = this.#network;
    const { from, to, isReply, isRecipientUp } = call.inTransit();
    if (!isRecipientUp || !network.isOpen(from, to)) return false;
    let message: Message | undefined;
    const read = () => (message ??= this.#read(call));
    // A call returns only once, so its reply cannot be duplicated.
    const rule = this.rules.find(
      (each) => !(isReply && each.action.type === "duplicate") && each.matches(read, call),
    );
    if (rule === undefined) return false;
    const { action } = rule;
    const { trace } = network.simulation;
    if (trace.debugOn)
      trace.test(`${action.type} ${read().type}(${call.number}) S${from} -> S${to}: ${rule.name}`);
    rule.onMatch?.({ message: read(), call });
    if (action.type === "drop") call.failAfterTimeout();
    if (action.type === "delay") this.resend(call, action.delayUs(call), rule.onArrival);
    if (action.type === "duplicate")
      network.oldMessages.deliverAgain(call, action.delayUs(call), rule.onArrival);
    return action.type !== "duplicate";
  }

  /**
   * Redirects a late request to the new process if its recipient has restarted. Returns whether it
   * did.
   */
  #redirects(call: Call): boolean {
    const onArrival = this.#resent.get(call);
    this.#resent.delete(call);
    const { from, to, isReply, isRecipientUp } = call.inTransit();
    if (isRecipientUp && this.#network.isOpen(from, to)) onArrival?.();
    if (isReply || isRecipientUp) return false;
    this.#network.oldMessages.deliverAgain(call, 0, onArrival);
    call.failAfterTimeout();
    return true;
  }

  #read(call: Call): Message {
    const { from, to, value } = call.inTransit();
    // Unwrap the envelope that `adapter.call()` adds.
    const isWrapped = call.method.name === "Call" && "message" in Object(value);
    const payload = isWrapped ? (value as { readonly message: unknown }).message : value;
    const meaning = this.#meaningOf(call) ?? { type: "Unknown" };
    return readOnlyCopy(Object.assign({}, meaning, { from, to, payload })) as Message;
  }

  #meaningOf(call: Call): RaftMessage | undefined {
    const { translation, method, end, args } = call;
    const { isReply, value } = call.inTransit();
    const { reader } = this.#network;
    const request = translation ? translation.message : reader.read(end.from, args, method.name);
    if (!isReply) return request;
    if (request === undefined) return undefined;
    // If the handler returns nothing, the reply is a message of its own.
    if (!isRequest(request) || value === undefined) return { type: "Other" };
    return translation ? translation.result : reader.read(end.to, value, method.name, request);
  }
}

/** Keeps a test from changing a message, for which the invariants would blame the Raft. */
function readOnlyCopy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Object.freeze(value.map(readOnlyCopy));
  // Buffers, maps and the like cannot be frozen.
  if (Object.prototype.toString.call(value) !== "[object Object]") return copyOverWire(value);
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) copy[key] = readOnlyCopy(copy[key]);
  return Object.freeze(copy);
}
