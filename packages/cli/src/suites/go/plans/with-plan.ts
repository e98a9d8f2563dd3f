// The failures of a plan's own checks; see checks.go and service.go in go/runtime/plan.

import type { RunFailure, Verdict } from "@raft-stress/go/diagnose";
import { planLines, planNotes } from "@raft-stress/go/plans";
import type { Symptom } from "@raft-stress/harness/explain";

/** Messages, with the cause that groups them. */
const causes: readonly (readonly [message: RegExp, cause: string, kind?: Symptom["kind"]])[] = [
  [/^expected one leader/, "a majority without faults elects no leader"],
  [/^failed to reach agreement:/, "a majority without faults does not agree on a new command"],
  [/without a new command/, "a follower does not catch up without a new command"],
  [/did not step down: S(\d)/, "a leader does not step down in a later term", "noStepDown"],
  [/^too many RPCs/, "a leader that is elected again sends more heartbeats"],
  [/^too many RPC bytes/, "a new leader sends entries that its followers have"],
  [/apply out of order/, "a server applies commands out of order"],
  [/^S(\d) .* another server applied/, "servers apply different commands", "differentCommands"],
  [/but Start had returned/, "a command is applied at another index than Start returned"],
  [/has saved a snapshot/, "a server saves a snapshot that no service has taken"],
  [/an empty snapshot/, "a server delivers an empty snapshot"],
  [/that no service has taken/, "a server delivers a snapshot that no service has taken"],
  [/that was taken at index/, "a server delivers a snapshot with a wrong index"],
];

/** Adds the plan to the failure of a run, and types the failure if a check of the plan found it. */
export function withPlan<T extends Verdict>(
  verdict: T,
  plan: string | undefined,
  output: () => string,
): T {
  const { failure } = verdict;
  if (plan === undefined || failure === undefined) return verdict;
  return { ...verdict, failure: failureOfPlan(failure, plan, output()) };
}

function failureOfPlan(failure: RunFailure, plan: string, output: string): RunFailure {
  const lines = planLines(plan, output);
  const own = /^plan note: (.*)$/m.exec(output)?.slice(1) ?? [];
  const notes = [...(failure.notes ?? []), ...own, ...planNotes(plan, lines.length)];
  // The last line before a log.Fatal is taken for its message, but the lab may log to a file.
  const [shown, grouped] = [failure.reason, failure.cause].map((text) =>
    text.replace(/^=== PLAN .*? in /, "log.Fatal in "),
  ) as [string, string];
  // Code of raft-stress says nothing to the user.
  const sites = failure.sites?.filter(({ place }) => !place.includes("zz_raft_stress")) ?? [];
  const told = {
    ...failure,
    reason: shown,
    cause: grouped,
    sites,
    plan: lines,
    ...(notes.length > 0 && { notes }),
  };
  const reason = /^plan failed: (.*)$/m.exec(output)?.[1];
  if (failure.kind !== "failed" || reason === undefined) return told;
  const [message, cause = reason, kind] = causes.find(([pattern]) => pattern.test(reason)) ?? [];
  const server = Number(message?.exec(reason)?.[1]);
  const index = /at index (\d+)/.exec(reason)?.[1];
  const symptom = kind && { kind, server, ...(index && { index: Number(index) }) };
  return { ...told, cause, reason, ...(symptom && { symptom }) };
}
