// Checks Raft's invariants on what the libraries of a run have reported.
import type { InvariantViolation } from "@raft-stress/harness/invariants";
import { LibraryChecks } from "../../raft/library-checks.ts";
import type { RunFailure } from "../../verdict/verdict.ts";
import type { Timeline } from "../timeline.ts";
import { failureOf } from "./failure.ts";
import { libraries } from "./instrumentation.ts";
import type { Library } from "./library.ts";
import { type LibraryReports, reportKinds } from "./reports.ts";
import { type ReportedEvent, Translation } from "./translation.ts";

export interface LibraryRun {
  readonly library: Library;
  /** The first violation. */
  readonly failure?: RunFailure | undefined;
  readonly checkCounts?: readonly number[];
  readonly counts?: Translation["counts"];
  /** Why the invariants were not checked until the end of the run. */
  readonly whyIncomplete?: string | undefined;
  /** An internal error of the checks. */
  readonly fault?: string;
}

/** Returns undefined if no server has hooks. Advances `timeline` up to the first violation. */
export function checkLibraryRun(
  reports: LibraryReports,
  timeline: Timeline,
  skippedInvariants: readonly string[],
): LibraryRun | undefined {
  const boot = reports.all.find(({ kind }) => kind === reportKinds.boot);
  if (boot === undefined) return undefined;
  const library = libraries[boot.values[0]!]!;
  try {
    const translation = new Translation(reports.all);
    let violation: InvariantViolation | undefined;
    const checks = new LibraryChecks(translation.servers, library.traits, (found) => {
      if (!skippedInvariants.includes(found.details.property)) violation ??= found;
    });
    if (timeline.recording) checks.trace = timeline.recording.trace;
    const byNumber = new Map<number, ReportedEvent>();
    for (const reported of translation.events) {
      const { event, report } = reported;
      checks.events = timeline.add(event, report.atMs);
      checks.nowUs = report.atMs * 1000;
      byNumber.set(checks.events, reported);
      checks.take(event);
      if (violation !== undefined) break;
    }
    const { breaches, counts, events } = translation;
    const tooLong = reports.isFull ? "a run has too many events" : undefined;
    const context = { library, reports, breaches, byNumber, number: checks.events };
    return {
      library,
      failure: violation && failureOf(violation, context),
      ...(events.length > 0 && { checkCounts: checks.checkCounts(), counts }),
      whyIncomplete: translation.whyIncomplete ?? tooLong,
    };
  } catch (error) {
    // An error of ours must not be blamed on the servers.
    return { library, fault: error instanceof Error ? String(error.stack) : String(error) };
  }
}
