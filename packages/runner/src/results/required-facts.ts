// What a passing run has seen of the events that its test requires, as facts.
import { type RequiredCount, requiredEvents } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";

export function requiredFact({ event, count, whyUnobserved, advice }: RequiredCount): CommandFact {
  const what = requiredEvents[event];
  if (whyUnobserved !== undefined)
    return { kind: "unobserved", event, text: `a ${what}, because ${whyUnobserved}` };
  const text = `no ${what}${advice === undefined ? "" : ` (${advice})`}`;
  return { kind: "required", event, text, count };
}

/** The requirement of real servers that one of a test's own steps takes effect. */
export function requiredStepsFact(verbs: readonly string[], count: number): CommandFact {
  const text = `${verbs.join(" and ")} had no effect`;
  return { kind: "required", event: "steps", text, count };
}
