import { InvariantViolation, violatedInvariant } from "@raft-stress/checks/invariants";
import { faultLines, formatPlan, labLanguage, planLines } from "@raft-stress/plans";
import {
  blamedPosition,
  type ExecutedPlan,
  evidenceLines,
  failureAt,
  keptMessage,
  sourceAt,
  type ThrownError,
  type ThrownFailure,
  withDescription,
  withScriptPositions,
  withSourcePositions,
} from "@raft-stress/results";
import { plainText } from "@raft-stress/system/plain-text";
import { withoutMiddle } from "@raft-stress/system/without-middle";
import { maxCharacters, type Trace, type TraceLevel } from "@raft-stress/timeline/trace";
import { aspectOf } from "./adversary/excused.ts";
import { identityOf } from "./failure-identity.ts";
import type { Monitor } from "./monitor/monitor.ts";
import type { Lab } from "./scenarios/lab/lab.ts";
import { ImplementationError, type RunError } from "./sim/errors.ts";
import type { Simulation } from "./sim/simulation.ts";

export function recordFailure({ trace }: Simulation, failure: ThrownFailure, error: RunError) {
  if (failure.context.server === undefined) trace.test(failure.reason);
  else trace.line("ERRO", failure.context.server, failure.reason);
  trace.labLines.push(...failureLines(failure));
  const { wholeMessage } = error.details;
  if (wholeMessage === undefined) return;
  // Indented, so that no line of it is mistaken for an entry of the trace.
  const message = plainText(withoutMiddle(wholeMessage, maxCharacters));
  trace.labLines.push(`      message:  ${message.replaceAll("\n", "\n                ")}`);
}

export function describeFailure(
  error: RunError,
  lab: Lab,
  simulation: Simulation,
  monitor: Monitor | undefined,
): ThrownFailure {
  const reason = withScriptPositions(error.message);
  const detected =
    error instanceof InvariantViolation
      ? describeViolation(error, reason, monitor)
      : describeError(error, reason);
  return failureAt<typeof detected>(withDescription(detected, identityOf(error)), {
    atMs: simulation.nowMs,
    event: simulation.events,
    server: error.details.server,
    step: lab.plan ? undefined : lab.currentStep,
    plan: lab.plan && describeSteps(lab.plan),
  });
}

function describeError(error: RunError, reason: string): ThrownError {
  const { id, cause, expected, seen, timeline, symptom, observed, wholeMessage } = error.details;
  const stack = error.stack === undefined ? undefined : withSourcePositions(error.stack);
  const place = stack ? blamedPosition(stack) : undefined;
  const isAtLine = id?.location !== undefined || error instanceof ImplementationError;
  return {
    kind: "error",
    cause,
    reason,
    aspect: aspectOf(error),
    expected,
    seen,
    timeline,
    symptom,
    observed,
    wholeMessage: wholeMessage ? keptMessage(plainText(wholeMessage)) : undefined,
    stack,
    place,
    excerpt: place !== undefined && isAtLine ? sourceAt(place) : undefined,
  };
}

function describeSteps({ steps, executed }: NonNullable<Lab["plan"]>): ExecutedPlan {
  const plan = formatPlan(steps);
  return {
    lines: planLines(labLanguage, plan, executed),
    faults: faultLines(labLanguage, plan, executed),
  };
}

function describeViolation({ details }: InvariantViolation, reason: string, monitor?: Monitor) {
  const evidence = details.evidence.map((seen) => {
    const disk = seen.disk ?? monitor?.diskAt(seen.event);
    return disk === undefined ? seen : { ...seen, disk };
  });
  return violatedInvariant({ ...details, evidence }, reason, "typescript");
}

function failureLines(failure: ThrownFailure): string[] {
  const { atMs, event, step, plan } = failure.context;
  const { expected, seen, timeline = [], stack } = failure.kind === "error" ? failure : {};
  const lines = [`  ... FAILED: ${failure.reason}`];
  if (expected !== undefined) lines.push(`      expected: ${expected}`);
  if (seen !== undefined) lines.push(`      got:      ${seen}`);
  if (failure.kind === "invariant") {
    lines.push(`      see:      ${failure.source}`);
    lines.push(...failure.evidence.flatMap(evidenceLines).map((line) => `      ${line}`));
  }
  lines.push(...timeline.map((line) => `      ${line}`));
  for (const note of failure.notes ?? []) lines.push(`      note:     ${note}`);
  for (const line of plan?.lines ?? []) lines.push(`      plan:     ${line}`);
  if (step !== undefined) lines.push(`      during:   ${step}`);
  lines.push(`      at:       ${atMs.toFixed(3)} ms, event ${event}`);
  if (stack !== undefined) lines.push(...stack.split("\n").map((line) => `      ${line}`));
  return lines;
}

export function logText(trace: Trace, level: TraceLevel): string {
  return withScriptPositions(`${trace.labLines.join("\n")}\n\n${trace.text(level)}`);
}
