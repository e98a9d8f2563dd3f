import { causeOf, differences, messageOf } from "@raft-stress/results";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { patternOf, shownLine } from "../../../../go-servers/src/log-lines.ts";
import { ImplementationError } from "../../../../harness/src/sim/errors.ts";
import { CallSite } from "../../../../harness/src/user-tests/errors.ts";

const suites = {
  "Go tests and commands": (text: string) => causeOf(text).id.message!,
  "users' tests": (text: string) => new CallSite({}).assertion(text).details.id!.message!,
  "errors of a Raft": (text: string) =>
    new ImplementationError(0, "start()", new Error(text)).details.id!.message!.replace(
      /^Error: /,
      "",
    ),
  "real servers": patternOf,
};

/** The masks of 1.4.0. */
const released = {
  "users' tests": (text: string) => text.replace(/(?<=^|[^\w$]|\bS)\d+(\.\d+)?/g, "#"),
  "errors of a Raft": (text: string) => text.replace(/(?<![\w$])\d+(\.\d+)?/g, "#"),
  "real servers": (text: string) =>
    shownLine(text.replace(/\b(?:0x)?[\da-f]{8,}\b|\d+(?:\.\d+)*(?:[nµm]?s\b)?/g, "#")),
};

const variants = [
  ["3f2b8c1e-9a4d-4e7f-b1c2-0d5e6f7a8b9c", "abcdef12-beef-4abc-8def-fedcba987654"],
  ["01ARZ3NDEKTSV4RRFFQ69G5FAV", "01BX5ZZKBKACTAV9WEVGEMMVRZ"],
  ["8e9e05c52164694d", "fd422379fda50e48"],
  ["0xc000123abc", "0x1f"],
  ["250ms", "1m30.5s"],
  ["-1", "17"],
  ["S0", "S12"],
  ["[1, 2, 3]", "[]"],
  ["127.0.0.1:7001", "10.0.0.12:80"],
  ["/tmp/a1b/wal", "/tmp/xyz/wal"],
  ["Fri, 01 Jan 2027", "Mon, 15 Mar 2027"],
] as const;

it.each(variants)("every kind of suite masks %s and %s alike", (...values) => {
  const all = Object.values(suites).flatMap((mask) => values.map((it) => mask(`lost ${it} here`)));
  expect([...new Set(all)]).toEqual([expect.stringMatching(/^lost .* here$/)]);
});

it.each([
  ["node1", "node12"],
  ["raft_peer_1", "raft_peer_2"],
  ["n1", "n2"],
  ["leader vm1", "leader vm2"],
  ["nodeA", "nodeB"],
  ["M1", "M2"],
  ["node-a", "node-b"],
  ['leader "a"', 'leader "b"'],
])("%s and %s are one cause, which matches what was stored for either", (first, second) => {
  const found = causeOf(`${second} is late`);
  const stored = `${first} is late`;
  expect(causeOf(stored).cause).toBe(found.cause);
  for (const entry of [{ id: { message: stored } }, { cause: stored }, { pattern: `${first} *` }])
    expect(differences(entry, found)).toEqual([]);
});

it.each(["TestNode1", "node1.go", "http2", "server I/O", "the leader's log"])(
  "%s is not masked",
  (text) => {
    expect(causeOf(text).cause).toBe(text);
  },
);

it.each(Object.entries(suites))("%s ignore how Node words a bare assert.ok", (_, mask) => {
  expect(mask("false == true")).toBe(mask("The expression evaluated to a falsy value:"));
});

describe.each(Object.entries(released))("what 1.4.0 stored for %s", (suite, maskBefore) => {
  const mask = suites[suite as keyof typeof released];
  const words = fc.constantFrom(
    "entry",
    "node7",
    "index=5",
    " v8",
    ...variants.flat().filter((it) => !it.startsWith("01")),
  );
  const messages = fc
    .array(words, { maxLength: 25, size: "max" })
    .map((all) => all.join(" and then "));

  it("matches the same message and no other, by id and by cause", () => {
    const property = fc.property(messages, (text) => {
      const before = messageOf(maskBefore(`lost ${text}`));
      for (const stored of [{ id: { message: before } }, { cause: before }]) {
        const compare = (message: string) =>
          differences(stored, { cause: message, id: { message } });
        expect(compare(mask(`lost ${text}`))).toEqual([]);
        expect(compare(mask(`kept ${text}`))).toEqual(["message"]);
      }
    });
    fc.assert(property, { seed: 1, numRuns: 50 });
  });
});

it.each([
  "leader vm2 failed",
  'node-a and nodeB follow leader "c"',
  "node added to conn1 by node1.Start",
  "got [{node1 up} {node2 up} {node3 up}]",
  "[peer {n1} peer {n2}]",
  "node1.5 left",
])("a pattern matches '%s' wherever its * is", (message) => {
  const found = causeOf(message);
  for (let i = 0; i < message.length; i++) {
    const start = message.slice(0, i);
    const end = message.slice(i);
    for (const pattern of [`${start}*`, `*${end}`, `${start}*${end}`])
      expect(differences({ pattern }, found), pattern).toEqual([]);
  }
});

it.each([
  ["*db2 failed", "leader vm2 failed"],
  ["*vmx failed", "leader vm2 failed"],
  ["*http2 failed", "http3 failed"],
  ["*a failed", "term 3 failed"],
  ["*{term #} {*", "got {term 3}"],
])("the pattern '%s' does not match '%s'", (pattern, message) => {
  expect(differences({ pattern }, causeOf(message))).toEqual(["message"]);
});
