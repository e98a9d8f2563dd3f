import {
  helperFiles,
  hookedPackage,
  type Instrument,
  withHelpers,
} from "../engine/build/instrumentation.ts";
import type { ScheduleProfile } from "../engine/run/schedule.ts";
import { judge } from "../verdict/checker.ts";
import { endCheckers, stopCheckers } from "../verdict/checkers.ts";
import type { TestKind } from "./test-kind.ts";

export const plainProfile: ScheduleProfile = {
  defaultMix: ({ plain, locks, starts, points, stalls, lateStarts }, hasLongDelays) => [
    ...[plain, locks, starts, points],
    ...[hasLongDelays ? locks : plain, stalls, lateStarts, points],
  ],
  hasLateStarts: true,
  variesStartTime: true,
  // Ordinary packages have timeouts of a few milliseconds, so delays must be much shorter.
  scale: { unitNs: 30_000, share: 4, loopUnits: 10, endMs: 0 },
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

/** Any Go test. It is judged by its output and its exit status alone. */
export const plainKind: TestKind = {
  addedTests: () => [],
  instrument: (_, inner) => inner,
  owns: () => true,
  planOf: () => undefined,
  // Real servers share the profile, but file points would change the runs of their seeds.
  profile: () => ({ ...plainProfile, hasFilePoints: true }),
  reader: ({ context }) => ({
    take: () => false,
    finish: (run, output) => ({
      verdict: judge([...stopCheckers, ...endCheckers], { run, output, context }),
    }),
  }),
  explainBudgetMs: 20_000,
  breakAt: "failure",
};
