import type { BusyLoop } from "@raft-stress/engine/native/busy-loops";
import { shownPath } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { formatSlowLines, isLine, parseSlowLines } from "@raft-stress/results/variation";
import { discardedFacts, replicaFacts, uncomparedFacts } from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import type { GoRun } from "../go-run.ts";
import type { TestKind } from "../kind/test-kind.ts";
import { sourceOf } from "./shrinking/lines/wording.ts";

/** Whether a passing run was CPU-bound. Only native runs know their CPU time. */
function isBusy({ exitCode, cpuMs, virtualMs = 0, systemMs }: GoRun): boolean {
  return exitCode === 0 && systemMs !== undefined && cpuMs > Math.max(500, 3 * virtualMs);
}

/** Returns the facts observed in a run on the virtual clock, other than its outcome. */
export function factsOf(
  run: GoRun,
  { slowLines = "" }: Pick<Settings, "slowLines">,
): readonly CommandFact[] {
  const { fault, switches } = run;
  const facts = [...stateFacts(run)];
  if (fault !== undefined) {
    // The error, and the line that threw it.
    const [error, place = ""] = fault.split(/\n\s*/);
    const topic = "a bug in raft-stress prevented invariant checks in some runs";
    facts.push({ kind: "omission", topic, needsReplay: true, text: `${topic}: ${error} ${place}` });
  }
  if (run.sharedFile !== undefined && run.verdict.outcome !== "pass") {
    const text =
      `A failed run wrote to ${run.sharedFile}, which all runs share, so another run may have ` +
      "caused the failure: use t.TempDir()";
    facts.push({ kind: "note", topic: "shared file", text });
  }
  for (const text of run.fileWarnings ?? []) facts.push({ kind: "warning", text });
  if (run.missedPart !== undefined) {
    const text =
      `A test has looked for ${shownPath(run.missedPart)} or listed its directory, but it is too ` +
      "large for the copy in which tests run; put its name into a string of the test, or use " +
      "--exec 'go test'";
    facts.push({ kind: "omission", topic: "left-out files", text });
  }
  facts.push(...discardedFacts(run.discardedChange));
  for (const line of run.pollingLoops ?? []) facts.push({ kind: "pollingLoop", line });
  if (isBusy(run))
    facts.push({ kind: "busy", cost: costText(run.cpuMs, run.virtualMs!), cpuMs: run.cpuMs });
  for (const given of parseSlowLines(slowLines) ?? []) {
    const found = switches?.slowed.find((line) => isLine(line, given));
    if (found)
      facts.push({ kind: "slowed", line: formatSlowLines([given]), source: sourceOf(found) });
  }
  return facts;
}

/** `names` is undefined unless the user has asked to compare the replicas. */
export function comparisonFacts(
  { whyNoReplicas }: TestKind,
  run: GoRun,
  names: readonly string[] | undefined,
): CommandFact[] {
  if (names === undefined) return [];
  if (run.replicas) return replicaFacts(run.replicas, run.verdict.outcome);
  if (whyNoReplicas) return uncomparedFacts(whyNoReplicas, names);
  // Without a service, --check-state is about Raft alone.
  return names.length > 0 ? uncomparedFacts("no service of a lab was found", names) : [];
}

const stateParts: Readonly<Record<string, string>> = {
  vote: "votes",
  log: "logs",
  majority: "quorums",
};

function stateFacts({ stateCheck: check }: GoRun): readonly CommandFact[] {
  if (check === undefined) return [];
  if (check.type === "unchecked") return [{ kind: "stateUnchecked", why: `because ${check.why}` }];
  const gaps = Object.entries(check.gaps).map(
    ([part, why]): CommandFact => ({
      kind: "stateGap",
      why: `without ${stateParts[part] ?? part}, because ${why}`,
    }),
  );
  if (check.whyCut !== undefined)
    gaps.push({ kind: "stateGap", why: `without later events, because ${check.whyCut}` });
  return [{ kind: "stateChecked" }, ...gaps];
}

/** A loop with fewer iterations per CPU millisecond than this is not the bottleneck. */
const minIterationsPerMs = 200;

/** Names the loop that made a run of a lab or of real servers slower than real time. */
export function busyLoopFacts(
  test: string,
  { hasServers }: TestKind,
  run: GoRun,
): readonly CommandFact[] {
  const { hottestLoop: loop, cpuMs, virtualMs } = run;
  // Other tests may be CPU-intensive on purpose.
  if (!hasServers || loop === undefined || virtualMs === undefined) return [];
  if (cpuMs < Math.max(500, virtualMs) || loop.rounds < minIterationsPerMs * cpuMs) return [];
  return [{ kind: "busyLoop", test, line: loop.line, cost: costText(cpuMs, virtualMs), cpuMs }];
}

export function busyLoopLine({ line, cpuMs, virtualMs }: BusyLoop): string {
  return `a run is slow, because it is busy in the loop at ${line}: ${costText(cpuMs, virtualMs)}`;
}

function costText(cpuMs: number, virtualMs: number): string {
  const seconds = (ms: number) => (ms / 1000).toFixed(1);
  return `${seconds(cpuMs)} s of CPU time for ${seconds(virtualMs)} s of virtual time`;
}
