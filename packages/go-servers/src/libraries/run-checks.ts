// Checks Raft's invariants on what the libraries of a run have reported.

import type { RunFailure } from "@raft-stress/results";
import type { EventSequence } from "../event-sequence.ts";
import { ServiceLog } from "../service-log.ts";
import { failureOf, isTornVote } from "./failure.ts";
import { libraries } from "./instrumentation.ts";
import type { Library } from "./library.ts";
import { LibraryChecks } from "./library-checks.ts";
import type { RaftRun, RaftRunChecks } from "./raft-run.ts";
import { type LibraryReports, reportKinds } from "./reports.ts";
import { countRestores, whyNoSnapshot } from "./service.ts";
import { serviceLogOf } from "./service-log.ts";
import { statesOf } from "./states.ts";
import { type ReportedEvent, ReportTranslation } from "./translation.ts";

export function libraryOf({ all }: LibraryReports): Library | undefined {
  const boot = all.find(({ kind }) => kind === reportKinds.boot);
  return boot && libraries[boot.values[0]!];
}

/** One pass over the events, up to the first violation. */
class CheckPass {
  readonly translation: ReportTranslation;
  readonly #checks: LibraryChecks;
  readonly #library: Library;
  readonly #sequence: EventSequence | undefined;
  readonly #byNumber = new Map<number, ReportedEvent>();
  failure: RunFailure | undefined;
  tornVote: RunFailure | undefined;

  constructor(
    library: Library,
    reports: LibraryReports,
    skippedInvariants: readonly string[],
    sequence?: EventSequence,
  ) {
    this.#library = library;
    this.#sequence = sequence;
    this.translation = new ReportTranslation(reports.all);
    const { servers, storeFaults } = this.translation;
    this.#checks = new LibraryChecks(servers, library.traits, (found) => {
      if (skippedInvariants.includes(found.details.property)) return;
      const eventNumber = this.#checks.events;
      const context = { library, reports, storeFaults, byNumber: this.#byNumber, eventNumber };
      if (isTornVote(found)) this.tornVote ??= failureOf(found, context);
      else this.failure ??= failureOf(found, context);
    });
    if (sequence?.recording) this.#checks.trace = sequence.recording.trace;
  }

  checkNewEvents(): void {
    const checks = this.#checks;
    for (const reported of this.translation.events.slice(this.#byNumber.size)) {
      if (this.failure !== undefined) return;
      const { event, report } = reported;
      checks.events = this.#sequence?.add(event, report, this.#library.traits) ?? checks.events + 1;
      checks.nowUs = report.atMs * 1000;
      this.#byNumber.set(checks.events, reported);
      checks.take(event);
    }
  }

  serviceLog(sequence: EventSequence, isFull: boolean): ServiceLog {
    const log = serviceLogOf(this.#byNumber, sequence, this.#library);
    log.isComplete = this.translation.whyIncomplete === undefined && !isFull;
    return log;
  }

  result(isFull: boolean): RaftRun {
    const { events, counts, whyIncomplete, storeFaults, startedMs } = this.translation;
    const observesStores = this.#library.traits.doesIo && whyIncomplete === undefined && !isFull;
    const isFollowed = whyIncomplete === undefined && !isFull && this.failure === undefined;
    return {
      library: this.#library,
      snapshotAdvice: this.#library.snapshotAdvice,
      failure: this.failure,
      tornVote: this.tornVote,
      serversWithLostState: observesStores
        ? storeFaults.map(({ report }) => report.server)
        : undefined,
      startedMs,
      events: events.length,
      history: events,
      states: isFollowed && this.#sequence?.recording ? statesOf(this.#byNumber) : undefined,
      hasSeenLearner: this.translation.hasSeenLearner,
      ...(events.length > 0 && { checkCounts: this.#checks.checkCounts(), counts }),
      whyIncomplete: whyIncomplete ?? (isFull ? "a run has too many events" : undefined),
    };
  }
}

/** Checks the reports of one run as they arrive, and once more at its end. */
export class LibraryRunChecks implements RaftRunChecks {
  readonly #reports: LibraryReports;
  readonly #skipped: readonly string[];
  #pass: CheckPass | undefined;
  #internalError: string | undefined;

  constructor(reports: LibraryReports, skippedInvariants: readonly string[]) {
    this.#reports = reports;
    this.#skipped = skippedInvariants;
  }

  /** Reports whether an invariant is violated so far. Later reports are then ignored. */
  isViolated(): boolean {
    this.#check();
    this.#reports.isClosed ||= this.#pass?.failure !== undefined;
    return this.#reports.isClosed;
  }

  soFar(): RaftRun | undefined {
    return this.#pass?.result(this.#reports.isFull);
  }

  finish(sequence: EventSequence): RaftRun | undefined {
    const library = libraryOf(this.#reports);
    if (library === undefined) return undefined;
    if (!sequence.recording) this.#check();
    // Events that are shown need the numbers of the sequence, which exists only now.
    if (sequence.recording || this.#pass?.failure || this.#pass?.tornVote) this.#check(sequence);
    const internalError = this.#internalError;
    if (internalError !== undefined)
      return { library, snapshotAdvice: "", internalError, startedMs: [] };
    return {
      ...this.#pass!.result(this.#reports.isFull),
      restores: countRestores(this.#reports, library.traits.doesIo),
      whyNoSnapshot: whyNoSnapshot(this.#reports),
    };
  }

  serviceLog(sequence: EventSequence): ServiceLog {
    if (this.#pass === undefined || this.#internalError !== undefined) return new ServiceLog();
    return this.#pass.serviceLog(sequence, this.#reports.isFull);
  }

  #check(sequence?: EventSequence): void {
    const library = libraryOf(this.#reports);
    if (library === undefined || this.#internalError !== undefined) return;
    try {
      if (sequence || !this.#pass?.translation.extend(this.#reports.all))
        this.#pass = new CheckPass(library, this.#reports, this.#skipped, sequence);
      this.#pass.checkNewEvents();
    } catch (error) {
      // An error of ours must not be blamed on the servers.
      this.#internalError = error instanceof Error ? String(error.stack) : String(error);
    }
  }
}
