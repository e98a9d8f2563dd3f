// No Event Storm for Go labs. A caller that repeats a refused request at once makes millions of
// RPCs before any limit of virtual time ends its run. Many labs do that for a second or two, as
// during an election, and pass. So only a storm that cannot be of that kind is a violation.
import { testerEntry } from "@raft-stress/harness/explain";
import { InvariantViolation, invariants } from "@raft-stress/harness/invariants";
import type { Moment, SentCall, ViolationReport } from "./calls.ts";

const { name, source } = invariants.eventStorm;

function storm(sentence: string, server: number, now: Moment): InvariantViolation {
  const symptom = { kind: "eventStorm" } as const;
  const seen = [{ event: now.event, atMs: now.atUs / 1000, text: sentence }];
  return new InvariantViolation(name, source, sentence, server, seen, symptom);
}

/** A leader that has learnt of a refusal goes back in its log, or steps down (Figure 2). */
const mostRefusals = 3000;

/** Counts the AppendEntries that a leader has sent again although it knew of their refusal. */
export class Refusals {
  readonly #report: ViolationReport;
  /** By link, and there by term and prevLogIndex. A request that is accepted clears its link. */
  readonly #refused = new Map<number, Map<string, { knownAt: number; count: number }>>();

  constructor(report: ViolationReport) {
    this.#report = report;
  }

  /** The reply to an AppendEntries has reached the leader. */
  returned({ from, to, request, implied }: SentCall, isAccepted: boolean, now: Moment): void {
    const link = 1000 * from + to;
    if (isAccepted) {
      this.#refused.delete(link);
      return;
    }
    const byRequest = this.#refused.get(link) ?? this.#refused.set(link, new Map()).get(link)!;
    const key = `${request.term} ${request.index}`;
    const known = byRequest.get(key) ?? { knownAt: now.event, count: 1 };
    byRequest.set(key, known);
    if (implied.sentAt.event < known.knownAt || ++known.count !== mostRefusals) return;
    const times = `${mostRefusals} times with prevLogIndex ${request.index}`;
    this.#report(storm(`S${to} refuses the AppendEntries of S${from}: ${times}`, from, now));
  }
}

/** runtime/network.go reports one in so many calls of any method. */
const callsPerSample = 101;
/** The course's tests keep no clerk from its service for so long. */
const windowMs = 20_000;
/** Heartbeats and polls with a pause of a few milliseconds stay below that. */
const mostCalls = 10_000;

/** The digests cover the ClientEnd, too. */
interface Sample {
  readonly method: string;
  readonly request: string;
  readonly reply: string;
}

type Windows = Map<string, { readonly sinceUs: number; calls: number }>;

/**
 * Finds requests without a pause that always get the same reply. If they differ, as when a clerk
 * numbers its attempts, they may be work that succeeds. So these count only while Raft is idle.
 */
export class Repetitions {
  readonly #report: ViolationReport;
  readonly #byExchange: Windows = new Map();
  /** Since the last progress. Undefined in a lab without Raft, whose progress is not seen. */
  #byReply: Windows | undefined;

  constructor(report: ViolationReport) {
    this.#report = report;
  }

  /** A server of Raft has started, or has delivered a command. */
  progressed(): void {
    if (this.#byReply?.size !== 0) this.#byReply = new Map();
  }

  sampled({ method, request, reply }: Sample, now: Moment): void {
    const equal = count(this.#byExchange, `${request} ${reply}`, now);
    const any = this.#byReply && count(this.#byReply, `${method} ${reply}`, now);
    const sentence = equal
      ? `the same request to ${method} has got the same reply ${equal}`
      : any && `${method} has given the same reply ${any}, and no command was applied meanwhile`;
    if (sentence) this.#report(storm(sentence, testerEntry, now));
  }
}

/** Counts a sample. If it ends a window with too many calls, says how many there were. */
function count(windows: Windows, key: string, now: Moment): string | undefined {
  const seen = windows.get(key) ?? { sinceUs: now.atUs, calls: 0 };
  windows.set(key, seen);
  seen.calls += callsPerSample;
  const ms = (now.atUs - seen.sinceUs) / 1000;
  if (ms < windowMs) return undefined;
  windows.delete(key);
  if (seen.calls / ms < mostCalls / windowMs) return undefined;
  return `about ${Math.round(seen.calls / 1000)},000 times in ${Math.round(ms / 1000)} s`;
}
