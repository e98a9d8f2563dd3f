// Finds assertions of the Antithesis SDK in sources, and judges their reports.

import { expect, it } from "vitest";
import { failureWith } from "../../results/test/flat-failure.ts";
import { assertionsIn } from "../src/assertions/catalogue.ts";
import { AssertionReports, withAssertions } from "../src/assertions/reports.ts";
import { sdkPackage } from "../src/assertions/sdk.ts";
import { readerWithAssertions } from "../src/kind/assertions.ts";
import type { ReadRequest, TestKind } from "../src/kind/test-kind.ts";

const types = new Map([
  ["Sometimes", "Sometimes"],
  ["Reachable", "Reachable"],
] as const);

it.each([
  ["", 'assert.Sometimes(f(a, "x"), "one", map[string]any{"a": 1, "b": g(2, 3)})', ["one"]],
  ["", 'assert.Reachable(\n`a "raw", text`,\nnil,\n)', ['a "raw", text']],
  ["", 'assert.Sometimes(c == \')\', "a \\"b\\"", nil)', ['a "b"']],
  ["", '// assert.Reachable("no", nil)\n/* assert.Reachable("no", nil) */', []],
  ["", 'assert.Reachable(name, nil); assert.Reachable("a" + b, nil)', []],
  ["sdk", 'sdk.Reachable("yes", nil); assert.Reachable("no", nil)', ["yes"]],
  [".", 'Reachable("yes", nil); other.Reachable("no", nil)', ["yes"]],
])("with the import name '%s', %j has the messages %j", (name, code, messages) => {
  const source = `package p\nimport (\n"fmt"\n${name} "${sdkPackage}"\n)\n${code}`;
  const found = assertionsIn("p.go", source, types);
  expect(found.map(({ message, line }) => [message, line])).toEqual(messages.map((it) => [it, 6]));
});

function reportsOf(...all: [kind: string, holds: boolean, message: string][]) {
  const reports = new AssertionReports();
  for (const head of all)
    reports.take(`${JSON.stringify(["assertion", ...head, 1, {}])}\n3\tmain.f\t/p.go`, 0);
  return reports;
}

it("a Sometimes is satisfied once it has held, and never fails a run", () => {
  const reports = reportsOf(
    ["Sometimes", true, "a"],
    ["Sometimes", false, "a"],
    ["Sometimes", false, "b"],
    ["declared Always", false, "c"],
  );
  expect(reports.seen.map(({ isSatisfied }) => isSatisfied)).toEqual([true, false, false]);
  expect(reports.failures()).toEqual([]);
});

it("each failed assertion, and the run's own failure, is a cause of its own", () => {
  const failed = reportsOf(
    ["Always", false, "a"],
    ["Unreachable", false, "b"],
    ["Always", false, "a"],
  ).failures();
  const own = failureWith({ cause: "panic" });
  const { outcome, failure } = withAssertions({ outcome: "crash", failure: own }, failed);
  expect([outcome, failure!.cause, ...failure!.further!.map(({ cause }) => cause)]).toEqual([
    "crash",
    "an assertion fails: a in p.go:3",
    "an assertion fails: b in p.go:3",
    "panic",
  ]);
});

it("a violation in the state does not hide a failed assertion", () => {
  const violation = failureWith({
    kind: "violation",
    cause: "Log Matching is violated",
    evidence: [],
  });
  const finish = () => ({
    verdict: { outcome: "fail", failure: violation },
    stateCheck: { type: "checked", violation },
  });
  const kind = { reader: () => ({ finish }) } as unknown as TestKind;
  const reader = readerWithAssertions(kind, "on", {} as ReadRequest, { isLab: false });
  reader.take('["assertion","Always",false,"a",1,{}]\n3\tmain.f\t/p.go', 0);
  expect(reader.finish({} as never, "").verdict.failure).toMatchObject({
    ...violation,
    further: [{ cause: "an assertion fails: a in p.go:3" }],
  });
});

it("an assertion may fail in a server whose files were damaged before", () => {
  const reports = reportsOf(["Always", false, "a"]);
  const failuresWith = (server: number, atMs: number) =>
    reports.failures(() => 1, [{ server, atMs }]).length;
  expect([failuresWith(1, -1), failuresWith(0, -1), failuresWith(1, 1)]).toEqual([0, 1, 1]);
});
