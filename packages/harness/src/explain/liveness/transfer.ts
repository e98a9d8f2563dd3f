import { methodOf } from "../packets.ts";
import { seconds, stepAt } from "../texts.ts";
import { campaignsOf, refusalReason, refusalsOf } from "./elections.ts";
import type { Finding, Standstill } from "./standstill.ts";

/** Explains how far the last transfer of leadership got (§3.10 of the dissertation). */
export function explainTransfer(standstill: Standstill): Finding | undefined {
  const { history, calls } = standstill;
  const asked = history.last("transfer");
  if (asked === undefined) return undefined;
  const { server, to } = asked.detail;
  const start = stepAt({ ...asked, server }, `is asked to transfer leadership to S${to}`);
  const after = `after transferLeadership(${to}) on S${server} at ${seconds(asked.atMs)}`;
  const campaign = campaignsOf(standstill).find(
    ({ candidate, requests }) => candidate === to && requests[0]!.sent.event > asked.event,
  );
  if (campaign === undefined) {
    const methods = calls
      .filter((call) => call.from === server && call.to === to && call.sent.event >= asked.event)
      .map(({ sent }) => methodOf(sent));
    const sent = methods.length === 0 ? "nothing" : `only ${[...new Set(methods)].join(" and ")}`;
    const sentence = `S${to} started no election ${after}; S${server} sent it ${sent}`;
    return { sentence, steps: [start] };
  }
  const { term, requests, hasLed } = campaign;
  const steps = [start, stepAt(requests[0]!.sent, `starts an election in term ${term}`)];
  if (hasLed) return { sentence: `S${to} led term ${term} ${after}, but not for 1 s`, steps };
  const refusals = refusalsOf(campaign).map(
    (call) => `no vote from S${call.to}, ${refusalReason(call, standstill)}`,
  );
  const lost = `S${to} started an election ${after}, and lost it`;
  return { sentence: [lost, ...refusals].join("; "), steps };
}
