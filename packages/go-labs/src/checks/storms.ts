// The invariant No Event Storm for Go labs. A caller that immediately retries a refused request
// makes millions of RPCs before a limit on virtual time ends the run. Many correct labs do that for
// a second or two, for example during an election, so only a storm that cannot be temporary is a
// violation.

import { InvariantViolation, type Moment } from "@raft-stress/checks/invariants";
import type { SentCall, ViolationReport } from "@raft-stress/go/raft";
import { invariants } from "@raft-stress/results";
import { testerEntry } from "@raft-stress/timeline/trace";

const { name, source } = invariants.eventStorm;

function stormViolation(sentence: string, server: number, now: Moment): InvariantViolation {
  const symptom = { kind: "eventStorm" } as const;
  const evidence = [{ event: now.event, atMs: now.atUs / 1000, text: sentence }];
  return new InvariantViolation(name, source, sentence, server, evidence, symptom);
}

/** After a refusal, a leader must decrement nextIndex or step down (Figure 2). */
const maxRefusals = 3000;

/** Counts how often a leader resends an AppendEntries that it knows was rejected. */
export class RefusalCounter {
  readonly #report: ViolationReport;
  /** By link, then by term and prevLogIndex. An accepted request clears its link. */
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
    if (implied.sentAt.event < known.knownAt || ++known.count !== maxRefusals) return;
    const times = `${maxRefusals} times with prevLogIndex ${request.index}`;
    this.#report(
      stormViolation(`S${to} refuses the AppendEntries of S${from}: ${times}`, from, now),
    );
  }
}

/** runtime/network.go reports one in this many calls of any method. */
const callsPerSample = 101;
/** The course's tests never disconnect a clerk from its service for this long. */
const windowMs = 20_000;
/** Heartbeats and polls with a pause of a few milliseconds stay below this limit. */
const maxCallsPerWindow = 10_000;

/** A sampled call. The request and reply digests also include the ClientEnd. */
interface Sample {
  readonly method: string;
  readonly request: string;
  readonly reply: string;
}

type Windows = Map<string, { readonly sinceUs: number; calls: number }>;

/**
 * Detects requests that are repeated without a pause and always get the same reply. Requests that
 * differ, as when a clerk numbers its attempts, may be useful work, so they count only while Raft
 * is idle.
 */
export class RepetitionDetector {
  readonly #report: ViolationReport;
  readonly #byExchange: Windows = new Map();
  /** The calls since the last progress. Undefined in a lab without Raft, where none is observed. */
  #byReply: Windows | undefined;

  constructor(report: ViolationReport) {
    this.#report = report;
  }

  /** Called when a Raft server has started or has applied a command. */
  progressed(): void {
    if (this.#byReply?.size !== 0) this.#byReply = new Map();
  }

  sampled({ method, request, reply }: Sample, now: Moment): void {
    const sameExchange = countSample(this.#byExchange, `${request} ${reply}`, now);
    const sameReply = this.#byReply && countSample(this.#byReply, `${method} ${reply}`, now);
    const sentence = sameExchange
      ? `the same request to ${method} has got the same reply ${sameExchange}`
      : sameReply &&
        `${method} has given the same reply ${sameReply}, and no command was applied meanwhile`;
    if (sentence) this.#report(stormViolation(sentence, testerEntry, now));
  }
}

/** Counts a sample. If it ends a window with too many calls, returns a description of the rate. */
function countSample(windows: Windows, key: string, now: Moment): string | undefined {
  const window = windows.get(key) ?? { sinceUs: now.atUs, calls: 0 };
  windows.set(key, window);
  window.calls += callsPerSample;
  const ms = (now.atUs - window.sinceUs) / 1000;
  if (ms < windowMs) return undefined;
  windows.delete(key);
  if (window.calls / ms < maxCallsPerWindow / windowMs) return undefined;
  return `about ${Math.round(window.calls / 1000)},000 times in ${Math.round(ms / 1000)} s`;
}
