// A sleep that outlasts the proven delay hides a race, which a delay of --max-stall shows again.
// Only one execution of the line gets that delay, because many would add up to any timeout.

import { maxStallMs } from "@raft-stress/engine/run/variation";
import { formatSlowLines, parseSlowLines } from "@raft-stress/results/variation";
import type { Subject } from "@raft-stress/runner";

export const longestDelays: Subject["longestDelays"] & {} = ({ slowLines, maxStall }, proof) => {
  const delayMs = maxStallMs(maxStall);
  const lines = parseSlowLines(slowLines ?? "") ?? [];
  return lines.flatMap((line, position) => {
    if ((line.delayMs ?? 0) >= delayMs) return [];
    // Without a delay of its own, a line is delayed in half of its executions.
    const rarity = line.rarity ?? (line.delayMs === undefined ? 2 : 1);
    const visits = line.visit === undefined ? rarity * (proof.delays || 1) : 1;
    const longest = {
      ...line,
      delayMs,
      visit: line.visit ?? 1,
      lastVisit: visits > 1 ? visits : undefined,
      rarity: undefined,
    };
    return {
      slowLines: formatSlowLines(lines.with(position, longest)),
      place: `${line.file}:${line.line}`,
      delayMs,
      provenMs: line.delayMs,
      visits,
    };
  });
};
