// Derives the manual's table of invariants from the inputs that each subject supplies.
// `npm run samples` writes it, through Vitest, because Node 20 cannot run TypeScript.
import assert from "node:assert/strict";
import {
  goInputs,
  type InvariantInput,
  type InvariantKey,
  invariantKeys,
  invariants,
  invariantsWith,
} from "@raft-stress/results";
import { checkedWith, stateInvariants } from "../../go/src/raft/state-invariants.ts";
import { etcd } from "../src/libraries/etcd.ts";
import { hashicorp } from "../src/libraries/hashicorp.ts";
import { inputsOf } from "../src/library-invariants.ts";

interface Subject {
  readonly name: string;
  cell(key: InvariantKey): string;
}

const unchecked = "-";

function inTypeScript(key: InvariantKey): string {
  const { needs } = invariants[key];
  return needs === "nothing" ? "yes" : needs;
}

function onState(key: InvariantKey): string {
  if (!stateInvariants.includes(key)) return unchecked;
  const isNeeded = (input: string) => !checkedWith({ [input]: "it is missing" }).includes(key);
  const needs = ["vote", "log", "majority"].filter(isNeeded);
  return needs.length === 0 ? "yes" : needs.join(" and ");
}

function supplying(name: string, inputs: readonly InvariantInput[]): Subject {
  const checked = invariantsWith(inputs);
  return { name, cell: (key) => (checked.includes(key) ? "yes" : unchecked) };
}

const subjects: readonly Subject[] = [
  { name: "TypeScript", cell: inTypeScript },
  supplying("Go lab", goInputs),
  { name: "`--check-state`, hand-written server", cell: onState },
  supplying(hashicorp.name, inputsOf(hashicorp.traits)),
  supplying(etcd.name, inputsOf(etcd.traits)),
];

function rowOf(key: InvariantKey): readonly string[] {
  const { name } = invariants[key];
  const anchor = name.toLowerCase().replaceAll(" ", "-");
  return [`[${name}](#${anchor})`, ...subjects.map(({ cell }) => cell(key))];
}

function table(): string {
  const header = ["invariant", ...subjects.map(({ name }) => name)];
  const totals = subjects.map(({ cell }) => {
    const checked = invariantKeys.filter((key) => cell(key) !== unchecked);
    return String(checked.length);
  });
  const rows = [header, header.map(() => "---"), ...invariantKeys.map(rowOf), ["total", ...totals]];
  return rows.map((cells) => `| ${cells.join(" | ")} |\n`).join("");
}

/** Returns the page with the current table in place of the one that it has. */
export function withInvariantTable(page: string): string {
  const existing = /^\| invariant \|.*\n(?:\|.*\n)*/m;
  assert(existing.test(page), "the page needs a table whose first column is headed 'invariant'");
  return page.replace(existing, table);
}
