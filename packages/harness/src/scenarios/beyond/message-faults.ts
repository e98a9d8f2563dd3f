// The steps of a plan that lose, delay, hold back and duplicate messages.
import type { ServerList } from "@raft-stress/timeline";
import type { Call } from "../../net/call.ts";
import { type MessageRule, MessageRules, type RuleAction } from "../../net/message-rules.ts";
import type { Lab } from "../lab/lab.ts";

/** Identifiers for the random draws. They differ from those of rules.ts and old-messages.ts. */
const purposes = { lose: 40, twice: 41, isLate: 42, delay: 43, magnitude: 44 } as const;

/** Held messages arrive within this time after their release, in any order. */
const releaseUs = 20_000;

/** A one-way message may be a reply too. */
const isReply = (call: Call) => call.inTransit().isReply || call.translation?.isReply === true;

export class MessageFaults {
  readonly #lab: Lab;
  readonly #rules: MessageRules;
  /** By name, so that a later step of the same kind replaces an earlier one. */
  readonly #active = new Map<string, MessageRule>();
  readonly #held: Call[] = [];

  constructor(lab: Lab) {
    this.#lab = lab;
    this.#rules = MessageRules.of(lab.cluster.network);
  }

  lose(percent: number): void {
    this.#add("lose", { type: "drop" }, (call) => call.draw(purposes.lose, 100) < percent);
  }

  /** Delays half of the requests or of the replies. */
  delay(areReplies: boolean, maxMs: number): void {
    const delayUs = (call: Call) => call.draw(purposes.delay, 1000 * maxMs);
    const isLate = (call: Call) =>
      isReply(call) === areReplies && call.draw(purposes.isLate, 2) === 0;
    this.#add(areReplies ? "lateReplies" : "lateRequests", { type: "delay", delayUs }, isLate);
  }

  duplicate(percent: number): void {
    const delayUs = (call: Call) =>
      call.draw(purposes.delay, 1000 << call.draw(purposes.magnitude, 10));
    const isRepeated = (call: Call) => call.draw(purposes.twice, 100) < percent;
    this.#add("twice", { type: "duplicate", delayUs }, isRepeated);
  }

  hold(areReplies: boolean, senders: ServerList, receivers: ServerList): void {
    const isHeld = (call: Call) => {
      const { from, to } = call.inTransit();
      return isReply(call) === areReplies && senders.includes(from) && receivers.includes(to);
    };
    const name = `hold ${areReplies ? "replies" : "requests"} from ${senders} to ${receivers}`;
    this.#add(name, { type: "hold" }, isHeld, ({ call }) => this.#held.push(call));
  }

  /** Drops the requests of all other servers during `action`. */
  async favour<Result>(server: number, action: () => Promise<Result>): Promise<Result> {
    const isRival = (call: Call) => !isReply(call) && call.end.from !== server;
    this.#add("elect", { type: "drop" }, isRival);
    const result = await action();
    this.#remove("elect");
    return result;
  }

  /** Holds back no further messages. */
  pass(): void {
    for (const [name, { action }] of this.#active) if (action.type === "hold") this.#remove(name);
  }

  release(): void {
    this.pass();
    for (const call of this.#held.splice(0))
      this.#rules.resend(call, call.draw(purposes.delay, releaseUs));
  }

  calm(): void {
    this.release();
    for (const name of this.#active.keys()) this.#remove(name);
  }

  #add(
    name: string,
    action: RuleAction,
    matches: (call: Call) => boolean,
    onMatch?: MessageRule["onMatch"],
  ): void {
    this.#remove(name);
    const rule: MessageRule = {
      name,
      action,
      matches: (_, call) => matches(call),
      ...(onMatch && { onMatch }),
    };
    this.#active.set(name, rule);
    // The first match wins, and a message that is dropped or held must not just be late.
    if (action.type === "drop" || action.type === "hold") this.#rules.rules.unshift(rule);
    else this.#rules.rules.push(rule);
    if (name !== "elect") this.#lab.count("faults");
  }

  #remove(name: string): void {
    const rule = this.#active.get(name);
    if (rule !== undefined) this.#rules.remove(rule);
    this.#active.delete(name);
  }
}
