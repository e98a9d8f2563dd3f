// Lets tests read and build the findings of a failure by name.
import {
  type Evidence,
  type Explanation,
  type FailureFinding,
  findingOf,
  type HasFindings,
  type Lead,
  type RunFailure,
  type ShownEvent,
  type StateEvidence,
  type Story,
} from "../src/index.ts";

export function byKind<Failure extends HasFindings>(failure: Failure) {
  return {
    ...failure,
    evidence: findingOf(failure, "violation")?.steps,
    explanation: findingOf(failure, "explanation"),
    story: findingOf(failure, "story"),
    state: findingOf(failure, "state"),
    leads: findingOf(failure, "leads")?.leads,
  };
}

/** A failure in a line of `--json`, which has a field for each kind of finding. */
export type PublicFailure = Omit<ReturnType<typeof byKind<RunFailure>>, "findings" | "leads">;

/** Returns the part of a failure that has these findings. */
export function having(found: {
  evidence?: readonly Evidence[];
  write?: ShownEvent;
  explanation?: Explanation;
  story?: Story;
  state?: StateEvidence;
  leads?: readonly Lead[];
}): { findings: readonly FailureFinding[] } {
  const { evidence, write, explanation, story, state, leads } = found;
  const findings: (FailureFinding | undefined)[] = [
    evidence && { kind: "violation", steps: evidence },
    write && { kind: "write", steps: [write] },
    explanation && { ...explanation, kind: "explanation" },
    story && { ...story, kind: "story" },
    state && { ...state, kind: "state" },
    leads && { kind: "leads", leads },
  ];
  return { findings: findings.filter((finding) => finding !== undefined) };
}
