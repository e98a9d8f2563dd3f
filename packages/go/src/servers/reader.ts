// Reads the reports of one run of real servers, and judges it.
import type { RunReader } from "../engine/run/reader.ts";
import type { KindFindings, ReadRequest } from "../kind/test-kind.ts";
import { withPlan } from "../plans/report.ts";
import { PlanCollector } from "../plans/taken.ts";
import { type Checker, type Ended, judge } from "../verdict/checker.ts";
import { checkRace, endCheckers, stopCheckers } from "../verdict/checkers.ts";
import { type ClusterRun, clusterCheckers } from "./checkers.ts";
import { type ClusterRecord, ClusterRecorder, type System } from "./record.ts";
import { clusterLanguage, trialPlan } from "./steps.ts";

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
}

/** In order of precedence. The driver ends a run with a panic, so `endCheckers` come last. */
const checkers: readonly Checker<Ended & ClusterRun>[] = [
  checkRace,
  ...clusterCheckers,
  ...stopCheckers,
  ...endCheckers,
];
/** A data race is a finding for the tests to report, and not a mistake in the set-up. */
const trialCheckers = checkers.filter((check) => check !== checkRace);

export function serversReader(
  { judged, plan }: ReadRequest,
  { usualWaits = new Set() }: ServerFacts,
): RunReader<ServerFindings> {
  const [steps, recorder] = [new PlanCollector(), new ClusterRecorder()];
  return {
    take(text, virtualMs) {
      if (typeof text !== "string") return false;
      const report = JSON.parse(text);
      if (report[0] === "plan") steps.take(report, virtualMs);
      if (report[0] === "cluster") recorder.take(report, virtualMs);
      return false;
    },
    // A server's line may contain addresses. It is hashed with the output, without them.
    isVolatile: (report) => report.startsWith('["cluster","log"'),
    finish(run, output) {
      const [{ record }, planRun] = [recorder, steps.result()];
      const evidence = { run, output, judged, record, steps: planRun.steps, usualWaits };
      const verdict =
        plan === trialPlan
          ? judge(trialCheckers, evidence)
          : withPlan(clusterLanguage, judge(checkers, evidence), plan, planRun);
      return { verdict, planRun, cluster: record };
    },
  };
}
