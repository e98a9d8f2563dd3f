import type { StateLayout } from "../state-layout.ts";

/** Returns the source of the variable that runtime/rafts/own/fields.go reads. */
export function layoutSource(layout: StateLayout): string {
  return `package raft

var layout = stateLayout{
	root:      ${goLiteral(layout.root)},
	paths:     map[string][][]string${goLiteral(layout.paths)},
	roles:     map[string]string${goLiteral(layout.roles ?? {})},
	constants: map[string]string${goLiteral(layout.constants ?? {})},
	members:   [][]string${goLiteral(layout.members ?? [])},
	commands:  []string${goLiteral(layout.commands ?? [])},
}
`;
}

function goLiteral(value: string | object): string {
  if (typeof value === "string") return JSON.stringify(value);
  const elements = Array.isArray(value)
    ? value.map(goLiteral)
    : Object.entries(value).map(([key, each]) => `${goLiteral(key)}: ${goLiteral(each)}`);
  return `{${elements.join(", ")}}`;
}
