// Reads the reports of one run of real servers, and judges it.
import type { TraceEntry } from "@raft-stress/harness/explain";
import type { RunFailure, Verdict } from "@raft-stress/harness/failure";
import type { RunReader } from "../engine/run/reader.ts";
import type { KindFindings, ReadRequest } from "../kind/test-kind.ts";
import { withPlan } from "../plans/report.ts";
import { PlanCollector, type PlanRun } from "../plans/taken.ts";
import { uncheckedFor } from "../raft/library-invariants.ts";
import { type Checker, type Ended, judge } from "../verdict/checker.ts";
import { checkRace, endCheckers, stopCheckers } from "../verdict/checkers.ts";
import { type ClusterRun, clusterCheckers, isMistake, lossNotes } from "./checkers.ts";
import { type Covered, coveredBy } from "./covered.ts";
import { isFrameReport, LibraryReports } from "./libraries/reports.ts";
import { checkLibraryRun, type LibraryRun } from "./libraries/run-checks.ts";
import { type ClusterRecord, ClusterRecorder, type System } from "./record.ts";
import { clusterLanguage, trialPlan } from "./steps.ts";
import { Timeline } from "./timeline.ts";

/** What the build and the fault-free trial have found out about the user's servers. */
export interface ServerFacts {
  /** The tests that the build has added. */
  readonly clusterTests?: readonly string[];
  readonly system?: System;
  /** The places at which goroutines of healthy servers wait. */
  readonly usualWaits?: ReadonlySet<string>;
}

export interface ServerFindings extends KindFindings {
  /** What the servers and their clients have done. */
  readonly cluster?: ClusterRecord;
  readonly covered?: readonly Covered[];
  /** Only if the servers' Raft library has hooks. */
  readonly hooks?:
    | {
        readonly library: string;
        /** The names of the invariants that this library does not allow to check. */
        readonly unchecked: readonly string[];
        readonly whyIncomplete: string | undefined;
      }
    | undefined;
  /** The trace for report.html. Unlike `entries`, it is not for the explanations of labs. */
  readonly trace?: readonly TraceEntry[] | undefined;
}

/** In order of precedence. The driver ends a run with a panic, so `endCheckers` come last. */
const blackBoxCheckers: readonly Checker<Ended & ClusterRun>[] = [
  checkRace,
  ...clusterCheckers,
  ...stopCheckers,
  ...endCheckers,
];
/** A data race is a finding for the tests to report, and not a mistake in the set-up. */
const trialCheckers = blackBoxCheckers.filter((check) => check !== checkRace);

interface Results {
  readonly record: ClusterRecord;
  /** The verdict of `blackBoxCheckers`, which a violation mentions in a note. */
  readonly blackBox: Verdict;
  readonly hooked: LibraryRun | undefined;
}

/** In order of precedence. */
const checkers: readonly Checker<Results>[] = [
  // A data race or a mistake in the test file can cause anything else.
  ({ blackBox }) =>
    blackBox.failure?.kind === "race" || isMistake(blackBox.failure) ? blackBox : undefined,
  // A violation is closer to the bug than what the clients saw.
  (results) => violated(results.hooked?.failure, results),
  ({ blackBox }) => blackBox.failure && blackBox,
  (results) => violated(results.hooked?.tornVote, results),
  ({ blackBox }) => blackBox,
];

export function serversReader(
  { judged, plan, isRecorded, skippedInvariants }: ReadRequest,
  { usualWaits = new Set() }: ServerFacts,
): RunReader<ServerFindings> {
  const [steps, recorder] = [new PlanCollector(), new ClusterRecorder()];
  const reports = new LibraryReports();
  return {
    take(text, virtualMs) {
      if (reports.take(text, virtualMs) || typeof text !== "string") return false;
      const report = JSON.parse(text);
      if (report[0] === "plan") steps.take(report, virtualMs);
      if (report[0] === "cluster") recorder.take(report, virtualMs);
      return false;
    },
    // A server's line may contain addresses. It is hashed with the output, without them.
    isVolatile: (report) => report.startsWith('["cluster","log"') || isFrameReport(report),
    hasSourcePaths: isFrameReport,
    finish(run, output) {
      const [{ record }, planRun] = [recorder, steps.result()];
      const evidence = { run, output, judged, record, steps: planRun.steps, usualWaits };
      if (plan === undefined || plan === trialPlan)
        return { verdict: judge(trialCheckers, evidence), planRun, cluster: record };
      const blackBox = judge(blackBoxCheckers, evidence);
      // A run with a data race is never repeated to record it.
      const isRace = blackBox.failure?.kind === "race";
      const endMs = record.end?.atMs ?? run.virtualMs ?? 0;
      const timeline = new Timeline({ ...evidence, plan, endMs }, isRecorded || isRace);
      const hooked = checkLibraryRun(reports, timeline, skippedInvariants);
      const found = judge(checkers, { record, blackBox, hooked });
      const failedMs = found.failure?.atMs;
      const taken = failedMs === undefined ? planRun : takenUntil(failedMs, planRun);
      return {
        verdict: withPlan(clusterLanguage, found, plan, taken),
        planRun: found.failure?.kind === "violation" ? taken : planRun,
        cluster: record,
        covered: coveredBy(record, hooked),
        hooks: hooked && {
          library: hooked.library.name,
          unchecked: uncheckedFor(hooked.library.traits),
          whyIncomplete: hooked.whyIncomplete,
        },
        checkCounts: hooked?.checkCounts ?? [],
        fault: hooked?.fault,
        trace: timeline.finish(found.failure),
      };
    },
  };
}

/** A run goes on after a violation or a wrong read, but its later steps have no part in that. */
function takenUntil(atMs: number, { steps, check }: PlanRun): PlanRun {
  return {
    steps: steps.filter((step) => step.atMs <= atMs),
    notes: [],
    check: check && check.atMs <= atMs ? check : undefined,
  };
}

function violated(violation: RunFailure | undefined, results: Results): Verdict | undefined {
  if (violation === undefined) return undefined;
  const [{ record }, { failure }] = [results, results.blackBox];
  const losses = record.losses.filter(
    ({ server, atMs }) => server === violation.server && atMs <= violation.atMs!,
  );
  const notes = [
    ...lossNotes({ ...record, losses }, violation),
    ...(failure ? [`the run also failed another check: ${headlineOf(failure)}`] : []),
  ];
  return { outcome: "fail", failure: { ...violation, notes } };
}

function headlineOf({ headline, kind, cause, reason }: RunFailure): string {
  return headline ?? (kind === "panic" ? reason.split("\n")[0]! : cause);
}
