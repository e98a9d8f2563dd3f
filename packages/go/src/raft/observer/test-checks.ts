// Checks the invariants on the state of a lab or a plain test, once its run has ended.
import assert from "node:assert/strict";
import {
  type RunFailure,
  type ShownEvent,
  shownPath,
  type ViolatedInvariant,
  withContext,
  withFindings,
} from "@raft-stress/results";
import type { StateGaps } from "../state-invariants.ts";
import { CheckPass } from "./check-pass.ts";
import type { StateFailure } from "./failure.ts";
import type { WriteHistory } from "./history.ts";
import type { Write } from "./report-types.ts";
import type { TestCluster } from "./test-cluster.ts";

export type StateCheck =
  | { readonly type: "unchecked"; readonly why: string }
  | {
      readonly type: "checked";
      readonly gaps: StateGaps;
      /** Why the later events of the run were not checked. */
      readonly whyCut: string | undefined;
      /** In the order of `invariantKeys`. */
      readonly checkCounts: readonly number[];
      readonly violation: RunFailure<ViolatedInvariant> | undefined;
    };

export function checkCluster(
  cluster: TestCluster | string,
  skippedInvariants: readonly string[],
): StateCheck {
  if (typeof cluster === "string") return { type: "unchecked", why: cluster };
  const pass = new CheckPass({ ...cluster, skippedInvariants });
  pass.advance(cluster.reports);
  const { gaps, checks, failure, history } = pass;
  const { whyCut } = cluster;
  const violation = failure && inTimeline(failure, history, cluster);
  return { type: "checked", gaps, whyCut, checkCounts: checks.checkCounts(), violation };
}

/** The checks number each write, whereas an event of the run may have many. */
function inTimeline(
  { isByRestart: _, ...failure }: StateFailure,
  history: WriteHistory,
  cluster: TestCluster,
): RunFailure<ViolatedInvariant> {
  const { explanation } = failure.findings;
  assert(explanation !== undefined, "a violation must have its events");
  const eventOf = (write: number) => history.all[write - 1]?.write.engineEvent ?? 0;
  const renumbered = (step: ShownEvent) => ({ ...step, event: eventOf(step.event) });
  const steps = explanation.steps.map((step) => ({
    ...renumbered(step),
    ...(step.place && placeOf(history.all[step.event - 1]!.write)),
  }));
  const facts = [...explanation.facts, ...renamings(steps, history, cluster)];
  const firstIndex = 1 - (cluster.reading.log?.commitShift ?? 0);
  if (firstIndex > 2)
    facts.push(`this report numbers entries from 1, and your code from ${firstIndex}`);
  const moved = withContext(failure, { event: eventOf(failure.context.event) });
  const explained = withFindings(moved, { explanation: { ...explanation, steps, facts } });
  return { ...explained, evidence: failure.evidence.map(renumbered) };
}

export function placeOf({ stack }: Write): Pick<ShownEvent, "place" | "caller"> {
  const [place, caller] = stack.map(({ file, line }) => `${shownPath(file)}:${line}`);
  return { ...(place && { place }), ...(caller && { caller }) };
}

/** The timeline of a plain test gives each new node a new number. */
function renamings(
  steps: readonly ShownEvent[],
  history: WriteHistory,
  { serverOfNode = [] }: TestCluster,
): readonly string[] {
  const started = history.all.filter(({ isStart }) => isStart).length;
  return serverOfNode.slice(0, started).flatMap((server, node) => {
    const isRenamed = node !== server && steps.some((step) => step.server === server);
    return isRenamed ? `S${server} has restarted as the node that logs calls S${node}` : [];
  });
}
