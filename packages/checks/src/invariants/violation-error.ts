import type {
  Aspect,
  Evidence,
  FailureId,
  Observation,
  Symptom,
  TestedLanguage,
  ViolatedInvariant,
} from "@raft-stress/results";

/** What an error that ends a run contributes to the failure of that run. */
export interface ErrorDetails {
  /** Defaults to an id whose message is the cause. */
  readonly id?: FailureId;
  readonly cause: string;
  /** The user's message, if the error has only a part of it. It is written to the log. */
  readonly wholeMessage?: string;
  readonly expected?: string;
  readonly seen?: string;
  readonly server?: number;
  /**
   * Defaults to progress for a TestFailure, and to safety for all others. If it is explicitly set
   * to progress, the report explains the stall.
   */
  readonly aspect?: Aspect;
  /** A diagram of the operations that contradict each other, one line each. */
  readonly timeline?: readonly string[];
  readonly symptom?: Symptom;
  readonly observed?: Observation;
}

export interface ViolationDetails extends ErrorDetails {
  readonly property: string;
  /** Section or figure of the extended Raft paper. */
  readonly source: string;
  readonly evidence: readonly Evidence[];
  /** The individual statements of the message, the main one first. Absent if there is only one. */
  readonly statements?: readonly string[];
}

/** Returns what a violation says about its failure, apart from the server. */
export function violatedInvariant(
  { id, cause, property, source, evidence, statements, symptom }: ViolationDetails,
  reason: string,
  language: TestedLanguage,
): ViolatedInvariant {
  return {
    kind: "invariant",
    language,
    aspect: "safety",
    id,
    cause,
    reason,
    property,
    source,
    evidence,
    statements,
    symptom,
  };
}

/** An invariant of Raft is violated. Thrown in the event that violates it. */
export class InvariantViolation extends Error {
  override readonly name = "InvariantViolation";
  readonly details: ViolationDetails;

  /**
   * `sentence` describes what happened, with all values. If it is an array, the main statement
   * comes first.
   */
  constructor(
    property: string,
    source: string,
    sentence: string | readonly string[],
    server: number,
    evidence: readonly Evidence[],
    symptom?: Symptom,
  ) {
    const [main, ...further] = [sentence].flat();
    super(`${property}: ${main}${further.length === 0 ? "" : `: ${further.join("; ")}`}`);
    const statements = further.length > 0 && { statements: [sentence].flat() };
    const cause = `${property} is violated`;
    this.details = {
      id: { check: `invariant/${symptom?.kind ?? property}` },
      cause,
      property,
      source,
      evidence,
      server,
      ...(symptom && { symptom }),
      ...statements,
    };
    // The stack would only show the code of the check.
    delete this.stack;
  }
}
