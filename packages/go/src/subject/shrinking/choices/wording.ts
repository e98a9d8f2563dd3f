// Describes the lines whose choices decide a test.

import type { ListedChoice } from "@raft-stress/engine/run/choices";
import { qualifiedLineOf } from "@raft-stress/go-output";
import { readLines } from "@raft-stress/system/files";
import { formatList, type Row, rowAt, sourceOf } from "../lines/wording.ts";
import type { ChoiceEvidence } from "./find-choices.ts";

/**
 * Returns a text such as `the order of map iteration at shelf.go:13: it occurs in 20 of 20 runs
 * with one order, and in 0 of 20 with another`. It follows "the failure depends on".
 */
export function choicesText({ lines, failing, passing }: ChoiceEvidence): string {
  const noun = lines.every(({ kind }) => kind === "map") ? "order" : "choice";
  const [treatment, control] = failing.isFixed
    ? [`one ${noun}`, "another"]
    : [`Go's random ${noun}`, "a fixed one"];
  return (
    `${formatList(subjectsOf(lines))}: it occurs in ${failing.failed} of ${failing.runs} runs ` +
    `with ${treatment}, and in ${passing.failed} of ${passing.runs} with ${control}`
  );
}

/** The choice may be made in a function of the standard library that the line calls. */
function subjectsOf(lines: readonly ListedChoice[]): readonly string[] {
  const maps = lines.filter(({ kind }) => kind === "map");
  const places = formatList(maps.map(qualifiedLineOf));
  const selects = lines.filter(({ kind }) => kind === "select");
  return [
    ...(maps.length > 0 ? [`the order of map iteration at ${places}`] : []),
    ...selects.map((choice) => {
      const select = /\bselect\b/.test(sourceOf(choice)) ? "the select" : "a select in the call";
      return `which ready case ${select} at ${qualifiedLineOf(choice)} takes`;
    }),
  ];
}

export function choiceRowOf(choice: ListedChoice): readonly Row[] {
  const { kind, event, atMs, usersCall } = choice;
  const text = kind === "map" ? "Go iterates over a map in a random order" : selectText(choice);
  return rowAt(choice, usersCall, { text, event, atMs });
}

function selectText(choice: ListedChoice): string {
  const taken = takenCaseOf(choice);
  const which = taken === undefined ? "one of them" : `\`${taken}\``;
  return `several cases were ready, and Go took ${which} at random`;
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
