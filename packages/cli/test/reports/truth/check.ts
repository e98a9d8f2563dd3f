// Compares the text of a report with the recording of its run. It shares no code with the rules.

import { readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { invariantOf, type RunFailure, type ShownEvent, symptomOf } from "@raft-stress/results";
import { flat } from "../../../../results/test/flat-failure.ts";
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
 * pattern's groups matched, with "" for an unused group. The first claim that matches decides.
 */
export type Claim = readonly [RegExp, (groups: readonly string[], context: Context) => boolean];

/** Returns a line for each statement that is false, or that no claim can check. */
export function untrueStatements(
  failure: RunFailure,
  recording: Recording,
  claims: readonly Claim[],
): string[] {
  const { explanation, story } = flat(failure);
  if (explanation === undefined) return [];
  const { sentence, facts, steps } = explanation;
  const ofCheck = statementsOfCheck(failure);
  const verify = (text: string, step?: ShownEvent): string[] => {
    const isOfCheck = step
      ? invariantOf(failure)?.evidence.some((it) => it.text === text && it.event === step.event) ||
        (step.event === failure.context.event && bare(text) === ofCheck[0])
      : ofCheck.includes(bare(text));
    if (isOfCheck) return [];
    const context = { ...recording, failure, step, own: step ? entriesOf(step, recording) : [] };
    for (const [pattern, holds] of claims) {
      const match = new RegExp(`^(?:${pattern.source})$`).exec(bare(text));
      const groups = match?.slice(1).map((group) => group ?? "");
      if (groups) return holds(groups, context) ? [] : [`false: ${text}`];
    }
    return [`unmatched: ${text}`];
  };
  // A storm of refused requests is explained as a loss of progress.
  const isViolation =
    invariantOf(failure)?.property !== undefined && symptomOf(failure)?.kind !== "eventStorm";
  const isReplaced = isViolation && bare(sentence) !== ofCheck[0];
  return [
    ...(isReplaced ? [`not the check's sentence: ${sentence}`] : verify(sentence)),
    ...facts.flatMap((fact) => verify(fact)),
    ...untrueOfReplicas(failure, recording),
    ...(story ? verify(story.sentence) : []),
    ...[...steps, ...(story?.steps ?? [])].flatMap((step) => [
      ...misplaced(step, recording),
      ...verify(step.text, step),
    ]),
  ];
}

/** The replicas have their own reader, whose events, lines and writes must be the timeline's. */
function untrueOfReplicas(failure: RunFailure, recording: Recording): string[] {
  const state = failure.findings.state;
  if (state?.field === undefined) return [];
  return state.steps.flatMap((step) => {
    const [, name] = /^S\d+ changed (?!memory of)(\w+)/.exec(step.text) ?? [];
    const changes = entriesOf(step, recording).flatMap((entry) => entry.changes);
    const isFalse = name !== undefined && !changes.some(({ field }) => field.includes(name));
    return isFalse ? `false: ${step.text}` : misplaced(step, recording);
  });
}

const bare = (text: string) => text.replace(/^In group \d+, |(?<!\.)\.$/g, "");

function statementsOfCheck(failure: RunFailure): readonly string[] {
  const { statements, reason, property, cause } = flat(failure);
  return [...(statements ?? [reason.replace(`${property ?? cause}: `, "")]), reason].map(bare);
}

function entriesOf({ event, server, group }: ShownEvent, { entries }: Recording) {
  const name = new RegExp(`^${group === undefined ? "(.*/)?" : `${group}/`}S${server}$`);
  // The test records what it does to a server, such as a crash.
  const isOwn = (it: Entry) =>
    name.test(it.server) || (it.topic === "TEST" && it.text.split(/\W/).includes(`S${server}`));
  return entries.filter((it) => it.event === event && (server === undefined || isOwn(it)));
}

function misplaced(step: ShownEvent, recording: Recording): string[] {
  const { event, atMs, place, caller, text } = step;
  // A very long run has dropped the event of an early wait. Its claim checks the time and the line.
  if (event === 0 && text.includes(" began to wait ")) return [];
  // The failure has the stack of a panic, which may be all that happened in its event.
  const failures = recording.entries.filter((it) => it.topic === "FAIL" && it.event === event);
  const own = [...entriesOf(step, recording), ...(/ failed\b/.test(text) ? failures : [])];
  if (own.length === 0) return [`no entry of its server in #${event}: ${text}`];
  if (!own.some((it) => Math.abs(it.atMs - atMs) < 0.002)) return [`not at ${atMs} ms: ${text}`];
  const lines = [place, caller].flatMap((it) => (it === undefined ? [] : basename(it)));
  const hasLines = (entry: Entry) => {
    const recorded = linesOf(entry, recording).map((it) => basename(it));
    // A stack begins with its innermost line, so the caller must follow the place.
    return lines.every((line, i) => recorded.includes(line, i && recorded.indexOf(lines[0]!) + 1));
  };
  const isThere =
    [...own, ...failures].some(hasLines) ||
    own.some((it) => makingOf(it, recording).some(hasLines));
  return isThere ? [] : [`not at ${lines.join(", called at ")}: ${text}`];
}

/**
 * A Go report places a message at the statement that filled it in, which is in an earlier event.
 * Returns what its goroutine, or the one that started it, had built and assigned before.
 */
function makingOf(message: Entry, { entries }: Recording): readonly Entry[] {
  if (message.goroutine === undefined || !["SEND", "ANSW", "CHAN"].includes(message.topic))
    return [];
  const before = entries.slice(0, entries.indexOf(message));
  const go = before.findLast(({ text }) => text.endsWith(`// starts g${message.goroutine}`));
  const path = before.filter(
    ({ goroutine, event }) =>
      goroutine === message.goroutine || (go && goroutine === go.goroutine && event <= go.event),
  );
  // An answer has no stack, so it may also be placed at the last line of its handler.
  return path.filter((it) => ["SETS", "LINE"].includes(it.topic) || it === path.at(-1));
}

/** A Go literal of several lines is recorded at its first, and a report names that of a field. */
function linesOf({ topic, text, stack }: Entry, { cwd }: Recording): readonly string[] {
  const [, file, first] = /(.*\.go):(\d+)$/.exec(stack[0] ?? "") ?? [];
  if (file === undefined || topic !== "LINE" || !/\w\{$/.test(text)) return stack;
  const rest = readFileSync(resolve(cwd, file), "utf8").split("\n").slice(Number(first));
  const length = rest.findIndex((line) => line.trim().startsWith("}"));
  return [...Array.from({ length }, (_, i) => `${file}:${Number(first) + 1 + i}`), ...stack];
}
