// A clue is a true fact that may be a coincidence: correct code has the same events. It is told
// only if its rival reading is ruled out, or else together with that.
import type { Fact } from "./draft.ts";
import type { ShownEvent } from "./explanation.ts";
import type { TracedCall } from "./packets.ts";
import type { WriteLog } from "./variables.ts";

/** A reply that the leader may have taken for more than it says. */
export interface Clue extends ShownEvent {
  readonly call: TracedCall;
}

export const isClue = (fact: Fact): fact is Clue => typeof fact !== "string" && "call" in fact;

/** Reports whether the leader's matchIndex can be read. That shows what it made of the reply. */
export function isSuperseded({ call }: Clue, writes: WriteLog | undefined): boolean {
  return writes?.last(call.from, `matchIndex[${call.to}]`, call.reply!.event) !== undefined;
}

/** Returns facts without superseded clues, and with both readings after the others. */
export function withRival(facts: readonly Fact[], writes: WriteLog | undefined): readonly Fact[] {
  const kept = facts.filter((fact) => !isClue(fact) || !isSuperseded(fact, writes));
  const last = kept.findLast(isClue);
  if (last === undefined) return kept;
  const { from } = last.call;
  const readings = `S${from} may have misinterpreted that reply, or the bug is elsewhere`;
  return kept.toSpliced(kept.indexOf(last) + 1, 0, readings);
}
