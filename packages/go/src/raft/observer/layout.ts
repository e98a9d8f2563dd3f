import {
  type FieldCandidate,
  figure2Parts,
  type NodeCandidate,
  type StateLayout,
} from "../state-layout.ts";

/** Returns the source of the variable that runtime/rafts/own/fields.go reads. */
export function layoutSource(layout: StateLayout): string {
  return `package raft

var layout = stateLayout{
	root:      ${goLiteral(layout.root)},
	members:   [][]string${goLiteral(layout.members ?? [])},
${partsSource(layout)}
}
${layout.candidates ? candidatesSource(layout.candidates) : ""}`;
}

function partsSource(layout: StateLayout | FieldCandidate): string {
  return `	paths:     map[string][][]string${goLiteral(layout.paths)},
	roles:     map[string]string${goLiteral(layout.roles ?? {})},
	constants: map[string]string${goLiteral(layout.constants ?? {})},
	commands:  []string${goLiteral(layout.commands ?? [])},`;
}

/** The candidates are allocated unnoticed, so that their number does not change a run. */
function candidatesSource(candidates: readonly NodeCandidate[]): string {
  return `
func init() {
	if isObserved {
		unnoticed(func() { choose([]nodeCandidate{${candidates.map(nodeSource).join(", ")}}) })
	}
}
`;
}

function nodeSource({ root, members = [], parts }: NodeCandidate): string {
  const lists = figure2Parts.map((part) => `{${parts[part].map(fieldSource).join(", ")}}`);
  return `{
	root:    ${goLiteral(root)},
	members: [][]string${goLiteral(members)},
	parts:   [][]stateLayout{${lists.join(", ")}},
}`;
}

function fieldSource(field: FieldCandidate): string {
  return `{
${partsSource(field)}
	store:     ${field.store ?? 0},
	guessed:   []string${goLiteral(field.isGuess ? Object.keys(field.paths) : [])},
}`;
}

function goLiteral(value: string | object): string {
  if (typeof value === "string") return JSON.stringify(value);
  const elements = Array.isArray(value)
    ? value.map(goLiteral)
    : Object.entries(value).map(([key, each]) => `${goLiteral(key)}: ${goLiteral(each)}`);
  return `{${elements.join(", ")}}`;
}
