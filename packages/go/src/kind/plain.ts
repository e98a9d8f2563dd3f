import {
  hookedPackage,
  type Instrument,
  withHelpers,
} from "@raft-stress/engine/build/instrumentation";
import type { RunReader } from "@raft-stress/engine/run/reader";
import type { ScheduleProfile } from "@raft-stress/engine/run/schedule";
import { withDescription } from "@raft-stress/results";
import { helperFiles } from "../hook-sources.ts";
import { plainCluster } from "../raft/observer/test-cluster.ts";
import { isFrameNote, isStateNote } from "../raft/observer/test-reports.ts";
import { BranchRecords } from "../recorder/branch-trace.ts";
import { judge } from "../verdict/checker.ts";
import { endCheckers, stopCheckers } from "../verdict/checkers.ts";
import { asIfAlone } from "../verdict/several-tests.ts";
import { PlainTimeline } from "./plain-timeline.ts";
import { checkCountsWith, ObservedState } from "./state.ts";
import type { KindFindings, PackageFacts, ReadRequest, TestKind } from "./test-kind.ts";

export const plainProfile: ScheduleProfile = {
  // Among public flaky tests, `locks` and `lateStarts` each find one that the others miss, and
  // `plain` shows whether a failure needs a delay at all. `points` found nothing of its own.
  defaultMix: ({ plain, locks, lateStarts, variedStalls }) => [
    ...[plain, locks, lateStarts],
    ...variedStalls,
  ],
  hasLateStarts: true,
  hasVariedStalls: true,
  hasFilePoints: true,
  variesStartTime: true,
  // Ordinary packages have timeouts of a few milliseconds, so delays must be much shorter.
  scale: { unitNs: 30_000, loopUnits: 10, endMs: 0 },
  tickNs: 1,
  frameworkPaths: [],
};

/** The hooks that every package gets, so that schedules can delay its loops and goroutines. */
export const scheduleHooks: Instrument = ({ packages }) => {
  const hooked = packages
    .filter(({ isOwn }) => isOwn)
    .map((own) => hookedPackage(own, ["schedule"]));
  const filesByHelper = { schedule: helperFiles("schedule") };
  return {
    identity: [hooked.map(({ importPath }) => importPath), filesByHelper],
    apply: async (place) => ({
      overlay: withHelpers(await place({ folders: hooked }), hooked, filesByHelper),
      placed: {},
    }),
  };
};

function plainReader(request: ReadRequest, known: PackageFacts): RunReader<KindFindings> {
  const { context, scope, tracesBranches, sharingTests } = request;
  const state = new ObservedState(request, known);
  const timeline = scope && new PlainTimeline(scope, known.nodeLayout);
  const branches = tracesBranches ? new BranchRecords() : undefined;
  return {
    take: () => false,
    note(part, virtualMs, event = 0) {
      if (isStateNote(part)) state.reports.take(part, virtualMs, event);
      else (timeline ?? branches)?.add(part, virtualMs, event);
    },
    noteHasSourcePaths: isFrameNote,
    wantedNotes: (event) => timeline?.wantedAt(event),
    finish(run, output) {
      const whole = { run, output, context };
      const finished = sharingTests ? asIfAlone(whole, sharingTests) : whole;
      const own = judge([...stopCheckers, ...endCheckers], finished);
      const findings = state.judge(own, (reports) => plainCluster(reports, run.idleMs ?? 0));
      const { verdict } = findings;
      const { failure } = verdict;
      const isRepeatable = run.stopped === undefined && run.traceHash !== undefined;
      const observed = { hasCode: true, isPlainTest: true };
      return {
        ...findings,
        checkCounts: checkCountsWith(findings),
        verdict:
          failure && isRepeatable
            ? { ...verdict, failure: withDescription(failure, { observed }) }
            : verdict,
        ...(run.lastEvent !== undefined && { events: run.lastEvent }),
        timeline: timeline?.finish(run, output, failure),
        branches: branches?.trace(failure, run.virtualMs),
      };
    },
  };
}

/** Any Go test. By default, it is judged by its output and its exit status alone. */
export const plainKind: TestKind = {
  addedTests: () => [],
  instrument: (_, inner) => inner,
  recordedBinaries: () => "all",
  tracesBranches: true,
  outgrowsSimulation: true,
  owns: () => true,
  planOf: () => undefined,
  // Real servers share the profile, but file points would change the runs of their seeds.
  profile: () => plainProfile,
  reader: plainReader,
  explainBudgetMs: 60_000,
  breakAt: "failure",
};
