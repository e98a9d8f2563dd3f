import type { Failure } from "../../failure/run-failure.ts";
import { termIn } from "../../invariants/facts/log.ts";
import { receipt } from "../activity.ts";
import type { Analysis } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { ignoredReply, replyBefore } from "../next-index.ts";
import { fieldOf, methodOf, numberOf, type TracedCall } from "../packets.ts";
import { duration } from "../texts.ts";

/** Explains excessive RPCs or bytes by summarizing the messages on the busiest link. */
export function explainTraffic(
  history: TraceHistory,
  { symptom, atMs, event }: Failure,
): Omit<Analysis, "suspects"> {
  const kind = symptom?.kind;
  const windowMs = kind === "eventStorm" ? 100 : kind === "tooManyIdleRpcs" ? 1000 : atMs;
  const calls = history.calls.filter(
    ({ sent }) => sent.atMs >= atMs - windowMs && sent.event <= event,
  );
  const sizeOf = kind === "tooManyBytes" ? entriesIn : () => 1;
  const links = new Map<string, TracedCall[]>();
  for (const call of calls) {
    const link = `${call.from} ${call.to} ${methodOf(call.sent)}`;
    if (!links.has(link)) links.set(link, []);
    links.get(link)!.push(call);
  }
  const sum = (group: readonly TracedCall[]) =>
    group.reduce((total, call) => total + sizeOf(call), 0);
  const busiest = [...links.values()].toSorted((a, b) => sum(b) - sum(a))[0];
  const [first] = busiest ?? [];
  if (busiest === undefined || first === undefined) return { observations: [] };
  const { from, to, sent } = first;
  const spanMs = busiest.at(-1)!.sent.atMs - sent.atMs;
  const empty = busiest.filter((call) => entriesIn(call) === 0).length;
  const method = methodOf(sent);
  const without =
    empty > 0 && method === "AppendEntries" ? `, ${empty} of them without entries` : "";
  const refused = busiest.filter(({ answer }) => fieldOf(answer, "success") === false);
  const lastRefused = refused.at(-1);
  const prevLogIndex = lastRefused && numberOf(lastRefused.sent, "prevLogIndex");
  const redundant = busiest.reduce(
    (total, call) => total + countRedundantEntries(history, call),
    0,
  );
  const latest =
    2 * refused.length > busiest.length
      ? lastRefused
      : busiest.findLast((call) => countRedundantEntries(history, call) > 1);
  const entries = busiest.reduce((total, call) => total + entriesIn(call), 0);
  const observations = [
    `S${from} sent S${to} ${busiest.length} ${method} in ${duration(spanMs)}${without}`,
    ...(2 * refused.length > busiest.length
      ? [`S${to} refused ${refused.length} of them, the last one at prevLogIndex ${prevLogIndex}`]
      : []),
    ...(redundant > 1
      ? [`${redundant} of the ${entries} entries in them were already in the log of S${to}`]
      : []),
    ...(latest === undefined ? [] : ignoredReply(history, latest)),
  ];
  const reply = latest && replyBefore(history, latest)?.reply;
  return { observations, decisions: receipt(history, reply) };
}

function entriesIn({ sent }: TracedCall): number {
  return numberOf(sent, "entries") ?? 0;
}

/** Counts the entries in a request that the receiver already had when the request was sent. */
function countRedundantEntries(history: TraceHistory, call: TracedCall): number {
  const log = history.logAfter(call.to, call.sent.event - 1);
  const first = history.indexIn(call, "prevLogIndex");
  if (log === undefined || first === undefined) return 0;
  const { firstIndex = 0 } = history.stateBefore(call.to, call.sent.event) ?? {};
  let redundant = 0;
  for (let index = first + 1; index <= first + entriesIn(call); index++) {
    if (index < firstIndex || termIn(log, index) === history.termSent(call, index)) redundant++;
  }
  return redundant;
}
