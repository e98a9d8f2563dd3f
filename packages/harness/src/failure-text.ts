import { InvariantViolation, withViolationFinding } from "@raft-stress/checks/invariants";
import { faultLines, formatPlan, labLanguage, planLines } from "@raft-stress/plans";
import {
  blamedPosition,
  evidenceLines,
  type Failure,
  keptMessage,
  plainText,
  sourceAt,
  violationSteps,
  withoutMiddle,
  withScriptPositions,
  withSourcePositions,
} from "@raft-stress/results";
import { maxCharacters, type Trace, type TraceLevel } from "@raft-stress/timeline/trace";
import { aspectOf } from "./adversary/excused.ts";
import { identityOf } from "./failure-identity.ts";
import type { Monitor } from "./monitor/monitor.ts";
import type { Lab } from "./scenarios/lab/lab.ts";
import { ImplementationError, type RunError } from "./sim/errors.ts";
import type { Simulation } from "./sim/simulation.ts";

export function recordFailure({ trace }: Simulation, failure: Failure, error: RunError): void {
  if (failure.server === undefined) trace.test(failure.reason);
  else trace.line("ERRO", failure.server, failure.reason);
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
): Failure {
  const { id, expected, seen, server, timeline, symptom, observed, wholeMessage } = error.details;
  const stack = error.stack === undefined ? undefined : withSourcePositions(error.stack);
  const place = stack ? blamedPosition(stack) : undefined;
  const isAtLine = id?.location !== undefined || error instanceof ImplementationError;
  return {
    ...identityOf(error),
    reason: withScriptPositions(error.message),
    ...(lab.plan ? describeSteps(lab.plan) : { step: lab.currentStep }),
    atMs: simulation.nowMs,
    event: simulation.events,
    aspect: aspectOf(error),
    expected,
    seen,
    server,
    timeline,
    ...(symptom && { symptom }),
    ...(observed && { observed }),
    ...(wholeMessage && keptMessage(plainText(wholeMessage))),
    stack,
    place,
    ...(place !== undefined && isAtLine && { excerpt: sourceAt(place) }),
    ...(error instanceof InvariantViolation ? describeViolation(error, monitor) : {}),
  };
}

function describeSteps({ steps, executed }: NonNullable<Lab["plan"]>) {
  const plan = formatPlan(steps);
  return {
    plan: planLines(labLanguage, plan, executed),
    planFaults: faultLines(labLanguage, plan, executed),
  };
}

function describeViolation(
  { details }: InvariantViolation,
  monitor: Monitor | undefined,
): Pick<Failure, "property" | "source" | "findings" | "statements"> {
  const { property, source, statements } = details;
  const evidence = details.evidence.map((seen) => {
    const disk = seen.disk ?? monitor?.diskAt(seen.event);
    return disk === undefined ? seen : { ...seen, disk };
  });
  return withViolationFinding({ property, source, evidence, ...(statements && { statements }) });
}

function failureLines(failure: Failure): string[] {
  const lines = [`  ... FAILED: ${failure.reason}`];
  if (failure.expected !== undefined) lines.push(`      expected: ${failure.expected}`);
  if (failure.seen !== undefined) lines.push(`      got:      ${failure.seen}`);
  if (failure.source !== undefined) lines.push(`      see:      ${failure.source}`);
  for (const seen of violationSteps(failure))
    lines.push(...evidenceLines(seen).map((line) => `      ${line}`));
  lines.push(...(failure.timeline ?? []).map((line) => `      ${line}`));
  for (const note of failure.notes ?? []) lines.push(`      note:     ${note}`);
  for (const line of failure.plan ?? []) lines.push(`      plan:     ${line}`);
  if (failure.step !== undefined) lines.push(`      during:   ${failure.step}`);
  lines.push(`      at:       ${failure.atMs.toFixed(3)} ms, event ${failure.event}`);
  if (failure.stack !== undefined)
    lines.push(...failure.stack.split("\n").map((line) => `      ${line}`));
  return lines;
}

export function logText(trace: Trace, level: TraceLevel): string {
  return withScriptPositions(`${trace.labLines.join("\n")}\n\n${trace.text(level)}`);
}
