import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { duration, stepAt } from "../texts.ts";
import { type Finding, leadsStep, type Stall } from "./stall.ts";

/** Below this many refused requests, the next election may still succeed. */
const minRefusedRequests = 3;

/**
 * Explains a leader that no longer reaches a majority, but does not step down, while the followers
 * that still hear it refuse their votes to servers that need them (dissertation, §6.2 and §4.2.3).
 */
export function explainLoneLeader(stall: Stall): Finding | undefined {
  const { leaderships, calls, members, startMs, endMs } = stall;
  const leader = leaderships.toSorted((a, b) => a.term - b.term).at(-1);
  if (leader === undefined) return undefined;
  const sent = calls.filter(
    ({ from, kind, sent }) =>
      from === leader.server && kind === rpcKinds.appendEntries && sent.atMs >= startMs,
  );
  const answering = new Set(sent.filter(({ reply }) => reply).map(({ to }) => to));
  const followers = members.all.filter((voter) => answering.has(voter));
  if (followers.length === 0 || members.isQuorum([leader.server, ...followers])) return undefined;
  const refused = calls.filter(
    ({ from, to, method, answer, sent }) =>
      /vote/i.test(method) &&
      sent.atMs >= startMs &&
      followers.includes(to) &&
      from !== leader.server &&
      answer !== undefined &&
      !Object.values(answer.detail.fields).includes(true),
  );
  const last = refused.at(-1);
  if (last === undefined || refused.length < minRefusedRequests) return undefined;
  const { server, term, since } = leader;
  const have = followers.length === 1 ? "has" : "have";
  return {
    sentence:
      `S${server} still leads term ${term}, although of ${members.text} only ` +
      `${serverNames(followers)} ${have} answered it for ` +
      `${duration(endMs - Math.max(startMs, since.atMs))}`,
    facts: [`its followers refused ${refused.length} requests for votes`],
    steps: [leadsStep(leader), stepAt(last.answer!, `refuses its vote to S${last.from}`)],
  };
}
