import type { Hold, Message, MessageFilter, Rule } from "@raft-stress/raft/test";
import type { HeldMessage, MessageRule, RuleAction } from "../net/message-rules.ts";
import { checkDuration, checkFunction } from "./arguments.ts";
import type { ApiMethods, TestContext } from "./context.ts";
import { exposeMethods } from "./expose.ts";
import type { ApiCall } from "./script.ts";

const nothingArrived = "delivered no message: each needs an open link and a running recipient";

export function messageMethods(
  context: TestContext,
): ApiMethods<"drop" | "delay" | "duplicate" | "hold"> {
  const toUs = (delayMs: number) => {
    const delayUs = Math.round(checkDuration(delayMs) * 1000);
    return () => delayUs;
  };
  return {
    drop: (call, matches) => addRule(context, call, { type: "drop" }, matches),
    delay: (call, matches, ms) =>
      addRule(context, call, { type: "delay", delayUs: toUs(ms) }, matches),
    duplicate: (call, matches, ms) =>
      addRule(context, call, { type: "duplicate", delayUs: toUs(ms) }, matches),
    hold: (call, matches) => addHold(context, call, matches),
  };
}

function addRule(
  { script, messages, view }: TestContext,
  call: ApiCall,
  action: RuleAction,
  filter: MessageFilter,
  onMatch?: (held: HeldMessage) => void,
) {
  checkFunction(filter);
  const name = `${call.name} at ${call.site.line}`;
  const matched: Message[] = [];
  const isBlocking = action.type === "drop" || action.type === "hold";
  const rule: MessageRule = {
    name,
    action,
    matches: (read) => script.holds(() => filter(read()), call),
    onMatch(held) {
      matched.push(held.message);
      script.goal(`${name} matched no message`, true);
      if (isBlocking) view.messageBlocked(rule, held.message.from, held.message.to);
      else script.goal(`${name} ${nothingArrived}`, false);
      onMatch?.(held);
    },
    onArrival: () => script.goal(`${name} ${nothingArrived}`, true),
  };
  script.goal(`${name} matched no message`, false);
  messages.rules.unshift(rule);
  const stop = () => {
    messages.remove(rule);
    view.ruleStopped(rule);
  };
  return { matched, ...exposeMethods<Pick<Rule, "stop">>(script, "", { stop }) };
}

function addHold(context: TestContext, call: ApiCall, filter: MessageFilter): Hold {
  const { cluster, script, messages } = context;
  const held = new Set<HeldMessage>();
  const rule = addRule(context, call, { type: "hold" }, filter, (each) => held.add(each));
  const send = async (delivery: ApiCall, chosen: readonly HeldMessage[]) => {
    script.effect(delivery, chosen.length > 0, "matched no message");
    if (chosen.length > 0) script.effect(delivery, false, nothingArrived);
    for (const each of chosen) held.delete(each);
    for (const { call: packet, message } of chosen) {
      const { type, from, to } = message;
      cluster.simulation.trace.test(`release ${type}(${packet.number}) S${from} -> S${to}`);
      messages.resend(packet, 0, () => script.effect(delivery, true, nothingArrived));
      // One at a time, because simultaneous events happen in any order.
      const hasArrived = () => !messages.isResent(packet) || cluster.isPaused(to);
      await script.waitFor(hasArrived, maxTransitMs);
    }
  };
  const methods = exposeMethods<Omit<Hold, keyof Rule>>(script, "", {
    async deliver(delivery, matches: MessageFilter) {
      checkFunction(matches);
      const isChosen = ({ message }: HeldMessage) => script.holds(() => matches(message), delivery);
      await send(delivery, [...held].filter(isChosen));
    },
    async release(delivery) {
      rule.stop();
      await send(delivery, [...held]);
    },
  });
  return { ...rule, ...methods };
}

/** An upper bound on how long adversarial scheduling can delay a message. */
const maxTransitMs = 20_000;
