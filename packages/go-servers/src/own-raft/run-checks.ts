// Checks Raft's invariants on the states that the servers of a run have reported.

import {
  CheckPass,
  gapTexts,
  type PassSettings,
  reasonsOff,
  type StateFailure,
  type StateGaps,
  type StateReports,
} from "@raft-stress/go/raft";
import { parseSteps } from "@raft-stress/plans";
import type { RunFailure } from "@raft-stress/results";
import type { EventSequence } from "../event-sequence.ts";
import type { FailureHints } from "../failure.ts";
import type { RaftRun, RaftRunChecks } from "../libraries/raft-run.ts";
import type { ServiceLog } from "../service-log.ts";
import { clusterLanguage } from "../steps.ts";
import { serviceLogOf } from "./service-log.ts";
import { statesOf } from "./states.ts";

const membershipVerbs = ["add", "addLearner", "remove"];

function gapsOfPlan(plan: string): StateGaps {
  const verbs = parseSteps(clusterLanguage, plan).map(([verb]) => verb);
  if (verbs.includes("oldVersion"))
    return { role: "some plans have an old version, which the trial run has not confirmed" };
  if (verbs.some((verb) => membershipVerbs.includes(verb)))
    return { majority: "the voters are unknown in plans with membership changes" };
  return {};
}

function withSuspectDisk({ isByRestart, ...failure }: StateFailure): RunFailure & FailureHints {
  const suspectDisks = isByRestart ? [{ server: failure.context.server!, sinceMs: 0 }] : [];
  return { ...failure, suspectDisks };
}

/** Checks the reports of one run as they arrive, and once more if its events are to be shown. */
export class StateRunChecks implements RaftRunChecks {
  readonly #reports: StateReports;
  readonly #settings: PassSettings;
  #pass: CheckPass;
  #internalError: string | undefined;

  constructor(reports: StateReports, plan: string, { reading, ...settings }: PassSettings) {
    const gaps = { ...gapsOfPlan(plan), ...reading.gaps };
    this.#reports = reports;
    this.#settings = { ...settings, reading: { ...reading, gaps } };
    this.#pass = new CheckPass(this.#settings);
  }

  isViolated(): boolean {
    this.#advance();
    return this.#pass.failure !== undefined;
  }

  finish(sequence: EventSequence): RaftRun {
    this.#advance();
    // Events that are shown need the numbers of the sequence, which exists only now.
    if (sequence.recording || this.#pass.failure) {
      this.#pass = new CheckPass(this.#settings, sequence);
      this.#advance();
    }
    const common = { startedMs: [], snapshotAdvice: "lower the servers' threshold for snapshots" };
    if (this.#internalError !== undefined) {
      const ownRaft = { isRead: true, gaps: [], notes: [] };
      return { ...common, ownRaft, internalError: this.#internalError };
    }
    const { gaps, checks, history, failure } = this.#pass;
    if (this.#reports.isFull) gaps.role ??= "a run has too many events";
    const isComplete = gaps.role === undefined;
    const snapshotsInstalled = this.#reports.hasStore
      ? undefined
      : checks.counts.snapshotsInstalled;
    return {
      ...common,
      failure: failure && withSuspectDisk(failure),
      events: history.all.length,
      checkCounts: checks.checkCounts(),
      ...(isComplete &&
        gaps.log === undefined && { counts: { ...checks.counts, snapshotsInstalled } }),
      ownRaft: {
        isRead: history.all.length > 0,
        gaps: gapTexts(gaps),
        whyOff: reasonsOff(gaps),
        notes: this.#pass.notes(),
      },
      states: isComplete && sequence.recording && !failure ? statesOf(this.#pass) : undefined,
    };
  }

  serviceLog(): ServiceLog {
    const { gaps } = this.#pass;
    const log = serviceLogOf(this.#pass, this.#settings.reading.log?.commitShift ?? 0);
    log.isComplete = (gaps.role ?? gaps.log ?? this.#internalError) === undefined;
    return log;
  }

  #advance(): void {
    if (this.#internalError !== undefined) return;
    if (this.#settings.reading.gaps.role !== undefined) return;
    try {
      this.#pass.advance(this.#reports.all);
    } catch (error) {
      // An error of ours must not be blamed on the servers.
      this.#internalError = error instanceof Error ? String(error.stack) : String(error);
    }
  }
}
