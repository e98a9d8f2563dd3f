// The part of labs in a package on the virtual clock. In one that is no lab, it only says why the
// options and the tests for labs have no effect.

import { type ListedPackage, type LoadedKind, usesOption } from "@raft-stress/go/plugin";
import type { OpenedKind } from "@raft-stress/go/runs";
import { variationOf } from "@raft-stress/results/variation";
import { explainInThread } from "../explain/in-thread.ts";
import { gapLine, gapsInHooks, relevantGaps } from "../gaps.ts";
import { noLab } from "../instrumentation.ts";
import { labKind } from "../kind.ts";
import { planTestsIn } from "../plans/tests.ts";
import { inferenceLine, withAdvice } from "../recognition/advice.ts";
import { recognise } from "../recognition/recognise.ts";
import { confirmNames } from "./confirm-names.ts";
import { gapFacts, testerWarnings } from "./lab-facts.ts";
import { runnableTests } from "./select-plans.ts";

export const loadedLabs: LoadedKind = {
  kind: labKind,
  checkBuild({ placed, isLab }, { skipInvariants, schedules }, notify) {
    const { hooks, network } = { ...noLab, ...placed };
    for (const gap of relevantGaps(gapsInHooks(hooks, network), skipInvariants))
      notify(gapLine(gap), "checksOff");
    if (!isLab && schedules?.includes("replies"))
      notify("--schedules: no reply is delayed, as that needs labrpc", "noEffect");
  },
  open,
};

async function open(listed: ListedPackage): Promise<OpenedKind> {
  const { opened, plugins, directory, tests, runner } = listed;
  const { options } = opened;
  const { handlers = [], plans } = { ...noLab, ...tests.placed };
  const inferred = recognise(handlers, options.goNames);
  const { recognition, failedJobs } = await confirmNames(listed, inferred);
  // Another kind that reads the names has its own warnings.
  if (tests.isLab || tests.engine !== "native" || !usesOption(plugins, directory, "goNames"))
    for (const line of recognition.unused) listed.notify(line);
  const line = inferenceLine(recognition);
  if (line) listed.announce(line);

  const lab: OpenedKind = {
    offeredTests: planTestsIn(directory),
    async select(selected) {
      const runnable = runnableTests(listed, selected, plans);
      const runs = listed.trialRuns([lab]);
      // These runs had a short time limit and no invariants, so they are repeated as a replay
      // would be. A test that is not selected may be for a part of the lab that is not written.
      for (const { test, seed, variation: own } of failedJobs.splice(0)) {
        if (opened.isQuestion || !runnable.some(({ name }) => name === test)) continue;
        const variation = variationOf(own ?? {});
        const job = { test, seed, iteration: 0 };
        listed.failures.add(await runs.runWithRetryIfOverloaded(job, { variation }), variation);
      }
      return runnable;
    },
    withFindings(result, run) {
      if (run.gaps === undefined) return result;
      const gaps = gapFacts(withAdvice(run.gaps, recognition), options.skipInvariants);
      const facts = [...gaps, ...(result.facts ?? []), ...testerWarnings(run)];
      // Chosen schedules say little about the chance to pass.
      const { repeat: _, ...variation } = variationOf(options);
      const isVaried = Object.values(variation).some(Boolean);
      if (!isVaried && runner.planOf(result.job) === undefined) facts.push({ kind: "courseTest" });
      return { ...result, facts };
    },
    explain(failed, inner) {
      const { signal, verdict, run, output } = failed;
      return tests.isLab ? explainInThread(signal, verdict, run, output) : inner(failed);
    },
  };
  return lab;
}
