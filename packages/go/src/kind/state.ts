// Applies the observer of state to a run of a lab or a plain test.
import {
  invariantOf,
  isViolation,
  type RunFailure,
  type Verdict,
  withFindings,
  withFurtherFailures,
  withNotes,
} from "@raft-stress/results";
import type { OwnRaftFacts } from "../raft/observer/instrumentation.ts";
import { whyNoNode, whyUnrecognisedLog } from "../raft/observer/missing-fields.ts";
import { checkCluster, type StateCheck } from "../raft/observer/test-checks.ts";
import type { TestCluster } from "../raft/observer/test-cluster.ts";
import { TestReports } from "../raft/observer/test-reports.ts";
import type { KindFindings, ReadRequest, StateUse } from "./test-kind.ts";

/** See modeInProcess in runtime/rafts/own/hooks.go. */
export const observingEnvironment = { RAFT_STRESS_STATE: "3" };

export type StateFindings = Pick<KindFindings, "verdict" | "stateCheck" | "fault">;

export class ObservedState {
  readonly reports = new TestReports();
  readonly #request: ReadRequest;
  readonly #whyUnobserved: string | undefined;
  readonly #whyNoLog: string | undefined;

  constructor(request: ReadRequest, { stateLayout, whyUnobserved }: OwnRaftFacts) {
    this.#request = request;
    this.#whyUnobserved = whyUnobserved?.replace(/^because /, "") ?? whyNoNode(stateLayout);
    this.#whyNoLog = whyUnrecognisedLog(stateLayout);
  }

  judge(
    verdict: Verdict,
    clusterOf: (reports: TestReports) => TestCluster | string,
  ): StateFindings {
    const { stateUse, skippedInvariants } = this.#request;
    if (stateUse === undefined) return { verdict };
    try {
      // The facts are those of the first binary, but the run may be of one with more hooks.
      const whyEmpty = this.reports.states.all.length === 0 ? this.#whyUnobserved : undefined;
      const stateCheck = checkCluster(whyEmpty ?? clusterOf(this.reports), skippedInvariants);
      return {
        verdict: withViolation(verdict, stateCheck, stateUse),
        ...(stateUse === "verdict" && { stateCheck: this.#withAdvice(stateCheck) }),
      };
    } catch (error) {
      // An error of ours must not be blamed on the Raft.
      return { verdict, fault: error instanceof Error ? error.stack : String(error) };
    }
  }

  #withAdvice(check: StateCheck): StateCheck {
    if (check.type === "unchecked" || this.#whyNoLog === undefined) return check;
    return { ...check, gaps: { ...check.gaps, log: this.#whyNoLog } };
  }
}

function withViolation(verdict: Verdict, check: StateCheck, use: StateUse): Verdict {
  const violation = check.type === "checked" ? check.violation : undefined;
  const explanation = violation?.findings.explanation;
  if (violation === undefined || explanation === undefined) return verdict;
  const { failure } = verdict;
  const failures = failure === undefined ? [] : [failure, ...(failure.further ?? [])];
  // A race may be what has corrupted the state.
  if (failures.some(({ kind }) => kind === "race")) return verdict;
  if (use === "verdict" && !isViolation(failure))
    return { outcome: "fail", failure: withOwnFailures(violation, failures) };
  if (failure === undefined) return verdict;
  const { property, source } = violation;
  const sentence = `The state first violates ${property} (${source}): ${explanation.sentence}`;
  const explained =
    invariantOf(failure)?.property === property
      ? withFindings(failure, { write: explanation.steps.at(-1) })
      : withFindings(failure, { state: { ...explanation, sentence, property } });
  return { ...verdict, failure: explained };
}

/** The test's own failures stay causes, so that accepting the violation does not hide them. */
export function withOwnFailures(violation: RunFailure, own: readonly RunFailure[]): RunFailure {
  const note = `the state of this run also violates ${invariantOf(violation)?.property}`;
  const added = own.map(({ further: _, ...each }) => withNotes(each, [note]));
  return withFurtherFailures(violation, added);
}

/** Adds the counts of the checks of state to those of a lab's messages. */
export function checkCountsWith({ stateCheck }: StateFindings, counts: readonly number[] = []) {
  if (stateCheck?.type !== "checked") return counts;
  return stateCheck.checkCounts.map((count, i) => count + (counts[i] ?? 0));
}
