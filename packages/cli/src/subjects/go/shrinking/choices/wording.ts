// Describes the lines whose choices decide a test.

import type { ListedChoice } from "@raft-stress/engine/run/choices";
import { readLines } from "../../../../terminal/text-file.ts";
import { formatList, namedPlaceOf, placeOf, type Row, sourceOf } from "../lines/wording.ts";
import type { ChoiceEvidence } from "./find-choices.ts";

/**
 * Returns a text such as `the order of the map at shelf.go:13: it occurs in 20 of 20 runs with one
 * order, and in 0 of 20 with another`. It follows the words "the failure depends on".
 */
export function choicesText({ lines, failing, passing }: ChoiceEvidence): string {
  const noun = lines.every(({ kind }) => kind === "map") ? "order" : "choice";
  const [treatment, control] = failing.isFixed
    ? [`one ${noun}`, "another"]
    : [`Go's random ${noun}`, "a fixed one"];
  return (
    `${formatList(lines.map(subjectOf))}: it occurs in ${failing.failed} of ${failing.runs} runs ` +
    `with ${treatment}, and in ${passing.failed} of ${passing.runs} with ${control}`
  );
}

/** The choice may be made in a function of the standard library that the line calls. */
function subjectOf(choice: ListedChoice): string {
  const [place, source] = [namedPlaceOf(choice), sourceOf(choice)];
  if (choice.kind === "map")
    return `the order of ${/\brange\b/.test(source) ? "the map" : "a map in the call"} at ${place}`;
  const select = /\bselect\b/.test(source) ? "the select" : "a select in the call";
  return `which of several ready cases ${select} at ${place} takes`;
}

export function choiceRowOf(choice: ListedChoice): Row {
  const place = placeOf(choice);
  if (choice.kind === "map") return { place, text: "Go iterates over a map in a random order" };
  const taken = takenCaseOf(choice);
  const which = taken === undefined ? "one of them" : `\`${taken}\``;
  return { place, text: `several cases were ready, and Go took ${which} at random` };
}

/** Returns the case that a select took whenever it had a choice, if its source shows that. */
function takenCaseOf({ file, line, options, cases: [taken, other] }: ListedChoice) {
  if (taken === undefined || other !== undefined) return undefined;
  const cases = numberedCases(readLines(file).slice(line - 1));
  return cases.length === options ? cases[taken] : undefined;
}

/**
 * Returns the cases of the select with which `lines` begin, as the compiler numbers them. It relies
 * on the layout of gofmt, and returns none if a case does not fit on its line.
 */
export function numberedCases([head = "", ...rest]: readonly string[]): readonly string[] {
  const [, indent] = /^(\s*)select \{/.exec(head) ?? [];
  if (indent === undefined) return [];
  const end = rest.findIndex((text) => text.startsWith(`${indent}}`));
  const heads = rest.slice(0, end).filter((text) => text.startsWith(`${indent}case `));
  const cases = heads.flatMap((text) => /^(case .*?):\s*(?:\/\/.*)?$/.exec(text.trim())?.[1] ?? []);
  if (cases.length < heads.length) return [];
  const isReceive = (text: string) => /^case (?:[^<]*= )?\(*<-/.test(text);
  return [...cases.filter((text) => !isReceive(text)), ...cases.filter(isReceive).toReversed()];
}
