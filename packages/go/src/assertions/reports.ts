// Collects the reports of runtime/assertions, and turns failed assertions into failures.

import type { Report } from "@raft-stress/engine/run/reader";
import { type GoFrame, isGoFrame, lineOf, parseFrame, siteOf } from "@raft-stress/go-output";
import {
  causeOf,
  type FailedTest,
  formatSeconds,
  foundBy,
  type RunFailure,
  runFailure,
  type Verdict,
  withFurtherFailures,
} from "@raft-stress/results";
import type { Assertion, AssertionType } from "./sdk.ts";

type Head = readonly [
  kind: "assertion",
  type: AssertionType | `declared ${AssertionType}`,
  holds: boolean,
  message: string,
  process: number,
  details: Readonly<Record<string, string>>,
];

export interface SeenAssertion extends Assertion {
  /**
   * For Sometimes and Reachable, whether the assertion held. For other types, whether it was
   * evaluated.
   */
  readonly isSatisfied: boolean;
}

interface FailedAssertion extends Assertion {
  readonly process: number;
  readonly details: Head[5];
  readonly frames: readonly GoFrame[];
  readonly atMs: number;
}

export function isAssertionReport(report: Report): report is string {
  return typeof report === "string" && report.startsWith('["assertion",');
}

const maxDetails = 12;

export class AssertionReports {
  readonly #seen = new Map<string, SeenAssertion>();
  readonly #failed: FailedAssertion[] = [];

  get seen(): readonly SeenAssertion[] {
    return [...this.#seen.values()];
  }

  take(report: string, atMs: number): void {
    const [head, ...calls] = report.split("\n");
    const [, kind, holds, message, process, details] = JSON.parse(head!) as Head;
    const type = kind.replace("declared ", "") as AssertionType;
    const frames = calls.map(parseFrame);
    const assertion = { type, message, file: frames[0]!.file, line: frames[0]!.line };
    const isSatisfied = type === kind && (holds || type !== "Sometimes");
    const key = `${type} ${message}`;
    if (!this.#seen.get(key)?.isSatisfied) this.#seen.set(key, { ...assertion, isSatisfied });
    if (isSatisfied && !holds) this.#failed.push({ ...assertion, process, details, frames, atMs });
  }

  /**
   * Returns one failure for each failed assertion, the earliest first. A server whose files were
   * damaged is allowed to panic, so it is also allowed to fail assertions.
   */
  failures(
    serverOf: (process: number) => number | undefined = () => undefined,
    damages: readonly { readonly server: number; readonly atMs: number }[] = [],
  ): RunFailure[] {
    const isExcused = ({ process, atMs }: FailedAssertion) =>
      damages.some((damage) => damage.server === serverOf(process) && damage.atMs < atMs);
    return this.#failed
      .filter((failed) => !isExcused(failed))
      .map((failed) => failureOf(failed, serverOf(failed.process)))
      .filter(({ cause }, at, all) => all.findIndex((other) => other.cause === cause) === at);
  }
}

function failureOf(failed: FailedAssertion, server: number | undefined): RunFailure {
  const { type, message, details, frames, atMs } = failed;
  const { id, cause, reason } = foundBy("assertion", "an assertion fails", causeOf(message));
  // Numbers are masked, so only the line distinguishes "invariant 1" from "invariant 2".
  const location = lineOf(frames[0]!);
  const event = type === "Unreachable" ? "was reached" : "was false";
  const where = server === undefined ? "" : ` in S${server}`;
  const lines = Object.entries(details).map(([name, value]) => `${name}: ${value}`);
  const omitted = lines.length - maxDetails;
  const detected: FailedTest = {
    kind: "failed",
    id: { ...id, location },
    cause: `${cause} in ${location}`,
    headline: reason,
    reason: [
      reason,
      `assert.${type} ${event}${where} at ${formatSeconds(atMs)}`,
      ...(lines.length > 0 ? [`details: ${lines.slice(0, maxDetails).join(", ")}`] : []),
      ...(omitted > 0 ? [`${omitted} more details are not shown`] : []),
    ].join("\n"),
    sites: frames
      .filter((frame, at) => at === 0 || !isGoFrame(frame))
      .map((frame, at) => siteOf(at === 0 ? "at" : "from", frame)),
  };
  return runFailure(detected, { atMs });
}

/**
 * Adds failed assertions to a verdict. An assertion is closer to the bug than its symptoms, so it
 * becomes the primary failure. The other failures are still reported, so that accepting an
 * assertion as a known failure does not hide them.
 */
export function withAssertions(verdict: Verdict, failed: readonly RunFailure[]): Verdict {
  const [first, ...others] = failed;
  if (first === undefined) return verdict;
  if (verdict.failure === undefined)
    return { outcome: "fail", failure: withFurtherFailures(first, others) };
  const { further = [], ...own } = verdict.failure;
  return { ...verdict, failure: { ...first, further: [...others, own, ...further] } };
}
