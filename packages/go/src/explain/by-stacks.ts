// Explains the failure of any test from its output and its stacks. It needs no execution records.

import type { RunEnd } from "@raft-stress/engine/run/runner";
import { ownFrames } from "@raft-stress/go-output";
import type { TimedVerdict } from "@raft-stress/results";
import { isHang } from "@raft-stress/results";
import { crashIn, goroutinesOf } from "../verdict/processes.ts";
import { categorize, type FailureCategory, isStall } from "./categories.ts";
import { withExplanation } from "./explanation.ts";
import { RecordedRun } from "./recorded-run.ts";
import { overdueCalls, type StackEvidence, stuckGoroutines } from "./stuck.ts";
import { blockedText } from "./waits.ts";
import { wrongValueText } from "./wording.ts";

export function explainByStacks(
  verdict: TimedVerdict,
  { stacks, virtualMs }: Pick<RunEnd, "stacks" | "virtualMs">,
  output: string,
): TimedVerdict {
  const { failure } = verdict;
  if (failure === undefined || failure.kind === "race") return verdict;
  const run = new RecordedRun([], [], isHang(failure) ? virtualMs : 0);
  const evidence = { failure, run, processes: goroutinesOf(stacks ?? output) };
  const category = categorize(failure, output);
  const stuck = relevantWaits(category, evidence, output);
  const blocked = [stuck ?? [], overdueCalls(category, evidence, stuck?.steps) ?? []].flat();
  const facts = [
    ...(category.kind === "wrongValue" ? [wrongValueText(category.wrong)] : []),
    ...blocked.flatMap((it) => it.findings).map((it) => blockedText(run, it.chains, it.isLab)),
  ];
  const steps = blocked.flatMap((it) => it.steps).toSorted((a, b) => a.atMs - b.atMs);
  return { ...verdict, failure: withExplanation(failure, category, output, { facts, steps }) };
}

/** Returns the stuck goroutines, unless the failure has a cause that they cannot explain. */
function relevantWaits(category: FailureCategory, evidence: StackEvidence, output: string) {
  const stuck = stuckGoroutines(evidence);
  if (isStall(category)) return stuck;
  if (category.kind === "notTrimmed") return stuck.isIdle ? undefined : stuck;
  if (category.kind !== "crash" && category.kind !== "other") return undefined;
  const [, crashed] = crashIn(output, evidence.failure.kind === "panic") ?? [];
  return crashed && ownFrames(crashed.frames).length > 0 ? undefined : stuck;
}
