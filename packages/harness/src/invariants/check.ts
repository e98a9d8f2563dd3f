import type { Action } from "../failure/action.ts";
import type { Evidence } from "../failure/evidence.ts";

import type { Invariant } from "../failure/invariant-catalogue.ts";
import type { RunFacts } from "./facts/run-facts.ts";
import { evidence, type ViolationInfo } from "./violation.ts";

/** Checks one invariant in one run. */
export abstract class Check {
  abstract readonly invariant: Invariant;
  /** How often the invariant was checked. */
  checked = 0;
  protected readonly facts: RunFacts;

  constructor(facts: RunFacts) {
    this.facts = facts;
  }

  /** Returns evidence located at the current event. */
  protected now(server: number, text: string, action?: Action): Evidence {
    return evidence(this.facts.now, server, text, action);
  }

  /** Returns a remark if `index`, which the service received, is not that of the log entry. */
  protected numbering(server: number, index: number): readonly string[] {
    const record = this.facts.records[server];
    if (!record?.hasServiceIndex || record.raft === undefined) return [];
    const logIndex = record.logIndexOf(index);
    if (logIndex === undefined || logIndex === index) return [];
    const remark = "applied indices count only commands, not no-ops or membership changes";
    // The position of a command within a snapshot is unknown.
    const isInLog = logIndex >= record.raft.inspect!().firstIndex;
    return [isInLog ? `${remark}: index ${index} is log index ${logIndex} on S${server}` : remark];
  }

  /**
   * Reports a violation by `server`. `sentence` says what happened, with servers, terms and
   * indices, in at most about 25 words. It may also be a list with further facts. `events` are the
   * events that contradict each other, oldest first.
   */
  protected violated(
    server: number,
    sentence: string | readonly string[],
    events: readonly Evidence[],
    { compares, ...values }: ViolationInfo = {},
  ): void {
    const { invariant } = this;
    this.facts.report({ invariant, server, sentence, evidence: events, compares, values });
  }
}
