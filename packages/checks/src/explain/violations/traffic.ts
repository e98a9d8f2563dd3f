import type { ThrownFailure } from "@raft-stress/results";
import { groupsOf } from "../campaigns.ts";
import { type Analysis, eventsAt, type Finding } from "../finding.ts";
import type { TraceHistory } from "../history.ts";
import { Interval } from "../interval.ts";
import { ignoredReply } from "../next-index.ts";
import { methodOf, numberOf, resultOf, type TracedCall } from "../packets.ts";
import { replyBefore } from "../replication-calls.ts";

/** Explains excessive RPCs or bytes by the messages on the busiest link. */
export function explainTraffic(history: TraceHistory, failure: ThrownFailure): Analysis {
  const [{ symptom }, { atMs }] = [failure, failure.context];
  const isRate = symptom?.kind === "eventStorm" || symptom?.kind === "tooManyIdleRpcs";
  const interval = Interval.sinceTime(history, isRate ? atMs - 1000 : -1, "requests");
  const entriesIn = ({ sent }: TracedCall) => numberOf(sent, "entries") ?? 0;
  const sizeOf = (calls: readonly TracedCall[]) =>
    calls.reduce((sum, call) => sum + (symptom?.kind === "tooManyBytes" ? entriesIn(call) : 1), 0);
  const links = groupsOf(interval?.calls("request") ?? [], (it) =>
    [it.from, it.to, it.method].join(),
  );
  const [busiest] = links.toSorted((a, b) => sizeOf(b) - sizeOf(a));
  if (busiest === undefined) return {};
  const { from, to, sent } = busiest[0]!;
  const count = { kind: "packets", interval, rpc: methodOf(sent) } as const;
  const facts: Finding[] = [{ ...count, server: from, action: "sent", peer: to }];
  const refused = busiest.filter(({ answer }) => resultOf(answer) === false);
  const isRefused = 2 * refused.length > busiest.length;
  if (isRefused) facts.push({ ...count, server: to, action: "refused", peer: from });
  const latest = isRefused ? refused.at(-1) : busiest.findLast((call) => entriesIn(call) > 1);
  return {
    facts: [...facts, ...(latest ? ignoredReply(history, latest) : [])],
    decisions: [
      ...eventsAt([(latest ?? busiest.at(-1)!).sent], "end"),
      ...eventsAt([latest && replyBefore(history, latest)?.reply]),
    ],
  };
}
