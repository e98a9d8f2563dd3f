import { formatSeed, parseSeed, type StepKind, type StepRange } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";

/** A call, command, crash or pause that can be left out of a run. */
export interface SeedStep {
  readonly kind: StepKind;
  /** The step's 1-based position among the steps of its kind. */
  readonly number: number;
}

/** Returns the calls that arrived, the commands that leaders accepted, the crashes and pauses. */
export function stepsOf(entries: NonNullable<RunResult["entries"]>): readonly SeedStep[] {
  const counts = new Map<StepKind, number>();
  const count = (kind: StepKind) => {
    const number = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, number);
    return { kind, number };
  };
  const requests = new Map<number, SeedStep>();
  const steps: SeedStep[] = [];
  for (const { server, detail } of entries) {
    if (detail?.kind === "request") requests.set(detail.call, count(`${server}-${detail.peer}`));
    else if (detail?.kind === "arrival") {
      // The network may deliver a request twice.
      const request = requests.get(detail.call);
      if (request) steps.push(request);
      requests.delete(detail.call);
    } else if (detail?.kind === "command")
      steps.push({ kind: `c${detail.server}`, number: detail.number });
    else if (detail?.kind === "crash") steps.push(count(`x${detail.servers[0]!}`));
    else if (detail?.kind === "pause") steps.push(count(`p${detail.servers[0]!}`));
  }
  return steps;
}

/** Returns the job of the same run with only the steps in `kept`. */
export function withSteps(job: RunResult["job"], kept: readonly SeedStep[]): RunResult["job"] {
  const steps: StepRange[] = [];
  const sorted = kept.toSorted((a, b) => a.kind.localeCompare(b.kind) || a.number - b.number);
  for (const { kind, number } of sorted) {
    const previous = steps.at(-1);
    if (previous?.kind === kind && previous.last === number - 1)
      steps[steps.length - 1] = { ...previous, last: number };
    else steps.push({ kind, first: number, last: number });
  }
  return { ...job, seed: formatSeed({ ...parseSeed(job.seed)!, steps }) };
}

const nouns = [
  [/^\d/, "RPC", "RPCs"],
  [/^c/, "command", "commands"],
  [/^x/, "crash", "crashes"],
  [/^p/, "pause", "pauses"],
] as const;

/** Summarises steps by kind: `2 RPCs, 1 command, 1 crash`. Empty if there are none. */
export function describeSteps(steps: readonly SeedStep[]): string {
  const parts = nouns.flatMap(([pattern, singular, plural]) => {
    const count = steps.filter(({ kind }) => pattern.test(kind)).length;
    return count === 0 ? [] : [`${count} ${count === 1 ? singular : plural}`];
  });
  return parts.join(", ");
}
