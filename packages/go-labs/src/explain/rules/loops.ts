// Finds the conditions that keep a loop going round while the test waits for it.

import { frameOf, framesOf } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { awaitedBy, testGoroutine } from "@raft-stress/go-output";
import { groupBy } from "@raft-stress/system/groups";
import { isEqual } from "../run/values.ts";
import { type Clues, mergeClues, type RunEvidence, showDeciding } from "./clues.ts";

type Condition = ExecutionRecord<"test">;

/** A loop that has repeated itself for a shorter time may only be waiting for a leader. */
const minRepeatingMs = 3000;
const maxConditions = 2;

/** Returns the last visits of a condition that have the same result and the same operands. */
function lastRepeats(visits: readonly Condition[]) {
  const last = visits.at(-1)!;
  const differs = ({ isTrue, operands }: Condition) =>
    isTrue !== last.isTrue || !isEqual(operands, last.operands);
  return { first: visits[visits.findLastIndex(differs) + 1]!, last };
}

export function endlessLoop({ run, processes: [all = []] }: RunEvidence): Clues {
  const test = testGoroutine(all, "");
  const path = test ? [test, ...awaitedBy(test, all).map(({ goroutine }) => goroutine)] : [];
  const loops = path.flatMap(({ id }) => {
    const conditions = run
      .ofGoroutine({ process: 0, goroutine: id })
      .filter((it): it is Condition => it.kind === "test" && frameOf(it) !== undefined);
    const sites = groupBy(conditions, (it) => `${frameOf(it)!.line} ${it.text}`);
    const repeated = [...sites.values()]
      .map(lastRepeats)
      .filter(({ last }) => last.atMs > run.endMs - minRepeatingMs)
      .filter(({ first, last }) => last.atMs - first.atMs >= minRepeatingMs);
    // The calls that the loop makes have their own conditions, which repeat with it.
    const depth = Math.min(...repeated.map(({ last }) => framesOf(last).length));
    const own = repeated
      .filter(({ last }) => framesOf(last).length === depth)
      .toSorted((a, b) => a.last.position - b.last.position);
    return own.length > 0 ? [own.slice(-maxConditions)] : [];
  });
  const sinceOf = (loop: (typeof loops)[number]) => Math.max(...loop.map((it) => it.first.atMs));
  const distinct = groupBy(loops, (loop) => frameOf(loop[0]!.last)!.name);
  return mergeClues(
    ...[...distinct.values()]
      .slice(0, 2)
      .flatMap(([loop]) => [
        { kind: "endlessLoop", last: loop!.at(-1)!.last, sinceMs: sinceOf(loop!) } as const,
        ...loop!.map(({ last }) => showDeciding(last)),
      ]),
  );
}
