import { expect, it } from "vitest";
import { proposalsByWrite } from "../src/command-owners.ts";

const end = { atMs: 20, outcome: "done", text: "" } as const;
const calls = ["v1", "v12"].map((value) => ({ server: 0, key: "k3", value, callMs: 10, end }));
const proposal = { server: 0, event: 1, atMs: 15, positions: [] };

it.each([
  { name: "plain text", command: "set k3 v12", owners: ["v12"] },
  { name: "base64", command: `{"k3":"${btoa("v12")}"}`, owners: ["v12"] },
  { name: "a batch", command: "k3=v1 k3=v12", owners: ["v1", "v12"] },
  { name: "a forwarded write", command: "k3 v1", server: 1, owners: ["v1"] },
  { name: "an encoded key", command: "6b33 v1", owners: ["v1"] },
  { name: "a value alone at another server", command: "v1", server: 1, owners: [] },
  { name: "a value alone after the call", command: "/api/v1", atMs: 25, owners: [] },
  { name: "a command before the call", command: "k3 v1", atMs: 5, owners: [] },
  { name: "a key alone", command: "create k3", owners: [] },
])("finds the writes in $name", ({ owners, ...fields }) => {
  const linked = proposalsByWrite(calls, [{ ...proposal, ...fields }]);
  expect([...linked.keys()].map(({ value }) => value)).toEqual(owners);
});

it("links a late copy of a command, but no later command that mentions its value", () => {
  const first = { ...proposal, command: "set k3 v1" };
  const copy = { ...first, atMs: 25 };
  const swap = { ...copy, command: "swap k3 v1 v40" };
  expect(proposalsByWrite(calls, [first, copy, swap]).get(calls[0]!)).toEqual([first, copy]);
});
