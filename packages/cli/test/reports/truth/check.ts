// Compares the text of a report with the recording of its run. It shares no code with the rules.
import { basename } from "node:path";
import type { RunFailure, ShownEvent } from "@raft-stress/harness/failure";
import type { Entry, Recording } from "./recording.ts";

export interface Context extends Recording {
  readonly failure: RunFailure;
  /** Undefined for the first sentence and for a fact. */
  readonly step: ShownEvent | undefined;
  /** The entries of the step's server in its event. Empty without a step. */
  readonly own: readonly Entry[];
}

/**
 * A pattern must match a whole text, apart from a final full stop. The predicate gets what the
 * pattern's groups matched, with "" for an unused group. Every claim that matches must hold.
 */
export type Claim = readonly [RegExp, (groups: readonly string[], context: Context) => boolean];

/** Returns a line for each statement that is false, or that no claim can check. */
export function untrueStatements(
  failure: RunFailure,
  recording: Recording,
  claims: readonly Claim[],
): string[] {
  if (failure.explanation === undefined) return [];
  const { sentence, facts, steps } = failure.explanation;
  const ofCheck = statementsOfCheck(failure);
  const verify = (text: string, step?: ShownEvent): string[] => {
    const isOfCheck = step
      ? failure.evidence?.some((it) => it.text === text && it.event === step.event) ||
        (step.event === failure.event && bare(text) === ofCheck[0])
      : ofCheck.includes(bare(text));
    if (isOfCheck) return [];
    const context = { ...recording, failure, step, own: step ? entriesOf(step, recording) : [] };
    const results = claims.flatMap(([pattern, holds]) => {
      const match = new RegExp(`^(?:${pattern.source})$`).exec(bare(text));
      const groups = match?.slice(1).map((group) => group ?? "");
      return groups ? [holds(groups, context)] : [];
    });
    if (results.length === 0) return [`unmatched: ${text}`];
    return results.includes(false) ? [`false: ${text}`] : [];
  };
  const isReplaced = failure.property !== undefined && bare(sentence) !== ofCheck[0];
  return [
    ...(isReplaced ? [`not the check's sentence: ${sentence}`] : verify(sentence)),
    ...facts.flatMap((fact) => verify(fact)),
    ...steps.flatMap((step) => [...misplaced(step, recording), ...verify(step.text, step)]),
  ];
}

const bare = (text: string) => text.replace(/^In group \d+, |\.$/g, "");

function statementsOfCheck({ statements, reason, property, cause }: RunFailure): readonly string[] {
  return [...(statements ?? [reason.replace(`${property ?? cause}: `, "")]), reason].map(bare);
}

function entriesOf({ event, server, group }: ShownEvent, { entries }: Recording) {
  const name = new RegExp(`^${group === undefined ? "(.*/)?" : `${group}/`}S${server}$`);
  return entries.filter(
    (it) => it.event === event && (server === undefined || name.test(it.server)),
  );
}

function misplaced(step: ShownEvent, recording: Recording): string[] {
  const { event, atMs, place, caller, text } = step;
  const own = entriesOf(step, recording);
  if (own.length === 0) return [`no entry of its server in #${event}: ${text}`];
  if (!own.some((it) => Math.abs(it.atMs - atMs) < 0.002)) return [`not at ${atMs} ms: ${text}`];
  const lines = [place, caller].flatMap((it) => (it === undefined ? [] : basename(it)));
  const hasLines = ({ stack }: Entry) =>
    lines.every((line) => stack.some((it) => basename(it) === line));
  return own.some(hasLines) ? [] : [`not at ${lines.join(", called at ")}: ${text}`];
}
