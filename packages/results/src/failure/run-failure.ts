import type { Moment, RunContext } from "./context.ts";
import type { Description, Observation } from "./description.ts";
import {
  type Detected,
  invariantOf,
  type ThrownError,
  type ViolatedInvariant,
} from "./detected.ts";
import type { ShownEvent } from "./explanation.ts";
import type { Findings } from "./finding.ts";
import type { Lead } from "./lead.ts";
import type { Proof } from "./proof.ts";

/**
 * - `pass`
 * - `fail`: an assertion of the test failed, or an invariant is violated
 * - `stuck`: the run reached a limit of virtual time or of events, or no events are left while the
 *   test still waits
 * - `timeout`: the run reached the limit of real time (reported by the thread that watches it)
 * - `crash`: the implementation threw, exited or ran out of memory
 * - `nondeterministic`: the same seed produced a different run
 */
export type Outcome = "pass" | "fail" | "stuck" | "timeout" | "crash" | "nondeterministic";

/**
 * Why a run did not pass: what a check has detected, and what each later stage has added. All
 * fields of these stages are required, so code that rebuilds a failure cannot leave one out. The
 * functions below add to a failure, and keep what it has:
 *
 *     const failure = runFailure({ kind: "failed", ...causeOf("sold twice") }, { atMs: 120 });
 *     return withFindings(failure, { explanation });
 */
export type RunFailure<Kind extends Detected = Detected> = Kind & Stages;

interface Stages {
  readonly context: RunContext;
  readonly findings: Findings;
  /** What experiments have added. */
  readonly proof: Proof | undefined;
}

/** A failure whose time and event are known, as they always are in the TypeScript simulator. */
export type Failure<Kind extends Detected = Detected> = RunFailure<Kind> & {
  readonly context: Moment;
};

/** A failure that can be explained from the trace of its run. */
export type ThrownFailure = Failure<ViolatedInvariant | ThrownError>;

/** New values for some fields. A field that is absent or undefined keeps its value. */
type Changes<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

function changed<Fields extends object>(fields: Fields, changes: object): Fields {
  const defined = Object.entries(changes).filter(([, value]) => value !== undefined);
  return { ...fields, ...Object.fromEntries(defined) };
}

const beginning: Stages = {
  context: {
    ...{ atMs: undefined, event: undefined, server: undefined, step: undefined },
    ...{ plan: undefined, stalls: undefined, exitStatus: undefined, isStoppedByFor: undefined },
  },
  findings: {
    ...{ explanation: undefined, story: undefined, state: undefined, write: undefined },
    ...{ leads: undefined, knownBug: undefined, dependencyLines: undefined, delivery: undefined },
  },
  proof: undefined,
};

export function runFailure(detected: Detected, context: Changes<RunContext> = {}): RunFailure {
  return withContext({ ...beginning, ...detected }, context);
}

/** Like `runFailure`, for a known moment. */
export function failureAt<Kind extends Detected = Detected>(
  detected: NoInfer<Kind>,
  context: Changes<RunContext> & Moment,
): Failure<Kind> {
  const { atMs, event } = context;
  const known = { ...changed(beginning.context, context), atMs, event };
  return { ...beginning, ...(detected satisfies Kind), context: known };
}

export function withContext<F extends Stages>(failure: F, changes: Changes<RunContext>): F {
  return { ...failure, context: changed(failure.context, changes) };
}

export function withFindings<F extends Stages>(failure: F, changes: Changes<Findings>): F {
  return { ...failure, findings: changed(failure.findings, changes) };
}

export function withProof<F extends Stages>(failure: F, proof: Proof | undefined): F {
  return changed(failure, { proof });
}

export function withDescription<F extends Description>(
  failure: F,
  changes: Changes<Description>,
): F {
  return changed(failure, changes);
}

/** Appends other failures of the same run. */
export function withFurtherFailures<F extends Description>(
  failure: F,
  others: readonly RunFailure[],
): F {
  if (others.length === 0) return failure;
  return { ...failure, further: [...(failure.further ?? []), ...others] };
}

export function withObserved<F extends Description>(failure: F, observed: Observation): F {
  return { ...failure, observed: { ...failure.observed, ...observed } };
}

/** `position` says where the new notes come among those that the failure has. */
export function withNotes<F extends Description>(
  failure: F,
  notes: readonly string[],
  position: "first" | "last" = "last",
): F {
  if (notes.length === 0) return failure;
  const old = failure.notes ?? [];
  return { ...failure, notes: position === "first" ? [...notes, ...old] : [...old, ...notes] };
}

/** The new leads come before those that the failure has. */
export function withLeads<F extends Stages>(failure: F, leads: readonly Lead[]): F {
  if (leads.length === 0) return failure;
  return withFindings(failure, { leads: [...leads, ...(failure.findings.leads ?? [])] });
}

/** Returns `top`, with what it lacks taken from `base`. A kind of `other` counts as lacking. */
export function overlaid(base: RunFailure, { context, findings, ...top }: RunFailure): RunFailure {
  const described = changed(base, { ...top, kind: top.kind === "other" ? base.kind : top.kind });
  return withFindings(withContext(described, context), findings);
}

/** Returns the events of the explanation, which include those of a violation, or else these. */
export function explainingSteps(failure: RunFailure | undefined): readonly ShownEvent[] {
  return failure?.findings.explanation?.steps ?? invariantOf(failure)?.evidence ?? [];
}
