// Classifies a failure by the test's message. No other part of the explainer parses that message.

import { differenceText, type WrongValue, wrongValueIn } from "@raft-stress/go-output";
import { isHang, isViolation, type RunFailure, symptomOf } from "@raft-stress/results";

export type FailureCategory =
  | { readonly kind: "violation" | "crash" | "race" | "other" }
  /** Raft has made no progress, or something else has not happened in time. */
  | { readonly kind: "noProgress" | "noAnswer"; readonly symptom?: "noStepDown" }
  | { readonly kind: "tooManyRpcs" | "tooManyBytes" | "tooManyIdleRpcs" | "tooSlow" | "notTrimmed" }
  | { readonly kind: "largeSnapshot" | "notLinearizable" | "wrongCount" }
  | {
      readonly kind: "outOfOrder" | "otherCommand" | "otherIndex" | "wrongSnapshot";
      readonly server: number;
      readonly index: number;
    }
  | { readonly kind: "wrongValue"; readonly wrong: WrongValue };

export const isStall = ({ kind }: FailureCategory) => kind === "noProgress" || kind === "noAnswer";

/** The messages of the labs' testers from 2018 to 2026, and of plans. The first match wins. */
const testerMessages: readonly (readonly [RegExp, FailureCategory["kind"]])[] = [
  [/server (?<server>\d+) apply out of order\D*(?:\d+, got )?(?<index>\d+)/, "outOfOrder"],
  [/commit index=(?<index>\d+) server=(?<server>\d+) /, "otherCommand"],
  [/^S(?<server>\d+) applied .* at index (?<index>\d+), where another/s, "otherCommand"],
  [/^S(?<server>\d+) applied .* at index (?<index>\d+), but Start/s, "otherIndex"],
  [/^S(?<server>\d+) delivered .*?snapshot with index (?<index>\d+)/, "wrongSnapshot"],
  [/expected one leader, got none|failed to reach agreement/i, "noProgress"],
  [/only \d+ decided for index|term changed too often/i, "noProgress"],
  [/not linearizable/, "notLinearizable"],
  [/number of puts|puts on server/, "wrongCount"],
  [/too many (?:or few )?RPC.*idleness/, "tooManyIdleRpcs"],
  [/too many RPC bytes/, "tooManyBytes"],
  [/too many (?:or few )?RPC/, "tooManyRpcs"],
  [/maxraftstate (?:=|is) -1|snapshot too large|Raft state are too big/, "largeSnapshot"],
  [/not trimmed|log size too large|but maxraftstate/i, "notTrimmed"],
  [/too slow|an operation takes/i, "tooSlow"],
  [
    /(?:did ?n.t|never) (?:complete|finish|return|stop)|took longer|timed? ?out|completions/i,
    "noAnswer",
  ],
];

/**
 * `output` is everything the run printed. It is needed because a wrong value spans several lines.
 */
export function categorize(failure: RunFailure, output = ""): FailureCategory {
  const [{ kind, reason }, symptom] = [failure, symptomOf(failure)];
  if (symptom?.kind === "eventStorm") return { kind: "noProgress" };
  if (isViolation(failure)) return { kind: "violation" };
  if (kind === "race") return { kind };
  if (isHang(failure)) return { kind: "noAnswer" };
  if (/expected no leader/.test(reason)) return { kind: "noProgress", symptom: "noStepDown" };
  for (const [pattern, kind] of testerMessages) {
    const { 0: match, groups } = pattern.exec(reason) ?? {};
    const numbers = groups && { server: Number(groups.server), index: Number(groups.index) };
    if (match) return { kind, ...numbers } as FailureCategory;
  }
  const wrong = wrongValueIn(output);
  if (wrong && reason.includes(differenceText(wrong))) return { kind: "wrongValue", wrong };
  if (kind === "panic") return { kind: "crash" };
  return { kind: "other" };
}
