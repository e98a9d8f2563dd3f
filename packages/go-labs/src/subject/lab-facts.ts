import type { GoRun } from "@raft-stress/go";
import type { CommandFact } from "@raft-stress/results/facts";
import { gapLine, relevantGaps, uncheckedWith, weakenedBy } from "../gaps.ts";

/** Says which invariants a run has not checked, and why. */
export function gapFacts(
  gaps: NonNullable<GoRun["gaps"]>,
  skipInvariants: readonly string[] | undefined,
): readonly CommandFact[] {
  const facts: CommandFact[] = relevantGaps(gaps, skipInvariants).map((gap) => ({
    ...(gap.isInherent ? { kind: "notCovered" } : { kind: "warning", qualifies: "checksOff" }),
    text: gapLine(gap),
    topic: gap.reason,
    weakens: weakenedBy(gap),
    // Prefer the warning with the fewest missing inputs, because a run that ends early lacks more
    // of them. One with advice stands for several RPCs, of which a run may send only some.
    order: gap.advice ? -gap.inputs.length : gap.inputs.length,
  }));
  for (const invariant of uncheckedWith(gaps)) facts.push({ kind: "unchecked", invariant });
  return facts;
}

export function testerWarnings({ verdict, output }: GoRun): readonly CommandFact[] {
  const warning =
    verdict.outcome === "pass" && /(?<=^|\.\.\.)warning: .{1,200}/m.exec(output.toString());
  return warning ? [{ kind: "testerWarning", text: warning[0] }] : [];
}
