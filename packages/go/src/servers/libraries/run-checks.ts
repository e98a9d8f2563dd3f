// Checks Raft's invariants on what the libraries of a run have reported.

import type { RunFailure } from "@raft-stress/harness/failure";
import { LibraryChecks } from "../../raft/library-checks.ts";
import type { Timeline } from "../timeline.ts";
import { failureOf, isTornVote } from "./failure.ts";
import { libraries } from "./instrumentation.ts";
import type { Library } from "./library.ts";
import { type LibraryReports, reportKinds } from "./reports.ts";
import { type ReportedEvent, Translation } from "./translation.ts";

export interface LibraryRun {
  readonly library: Library;
  /** The first violation. */
  readonly failure?: RunFailure | undefined;
  /**
   * A violation that counts only if the run has no other failure. It is frequent in hashicorp/raft,
   * so those who accept it would otherwise lose the checks of many runs.
   */
  readonly tornVote?: RunFailure | undefined;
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
    const { breaches, counts, events } = translation;
    const byNumber = new Map<number, ReportedEvent>();
    let failure: RunFailure | undefined;
    let tornVote: RunFailure | undefined;
    const checks = new LibraryChecks(translation.servers, library.traits, (found) => {
      if (skippedInvariants.includes(found.details.property)) return;
      const context = { library, reports, breaches, byNumber, number: checks.events };
      if (isTornVote(found)) tornVote ??= failureOf(found, context);
      else failure ??= failureOf(found, context);
    });
    if (timeline.recording) checks.trace = timeline.recording.trace;
    for (const reported of events) {
      const { event, report } = reported;
      checks.events = timeline.add(event, report.atMs);
      checks.nowUs = report.atMs * 1000;
      byNumber.set(checks.events, reported);
      checks.take(event);
      if (failure !== undefined) break;
    }
    const tooLong = reports.isFull ? "a run has too many events" : undefined;
    return {
      library,
      failure,
      tornVote,
      ...(events.length > 0 && { checkCounts: checks.checkCounts(), counts }),
      whyIncomplete: translation.whyIncomplete ?? tooLong,
    };
  } catch (error) {
    // An error of ours must not be blamed on the servers.
    return { library, fault: error instanceof Error ? String(error.stack) : String(error) };
  }
}
