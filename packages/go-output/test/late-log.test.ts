import { causeOf, differences, fingerprintOf, SeenCauses } from "@raft-stress/results";
import { readAcceptedFailures, readHistoryEntry } from "@raft-stress/results/stored";
import { expect, it } from "vitest";
import { goPanic } from "../src/failure.ts";

const panicOf = (test: string) => `panic: Log in goroutine after ${test} has completed`;

function lateLog(text: string, line: number, test = "TestWorker") {
  const stack = `goroutine 7 [running]:\nchatter.work()\n\t/m/chatter_test.go:${line} +0x1d\n`;
  return goPanic(`${panicOf(test)}: ${text}\n\n\n${stack}`)!;
}

/** The identity up to 1.10.0. */
const former = causeOf(`${panicOf("TestWorker")}: the peer has left`, {
  name: "chatter.leave",
  location: "peer_test.go:9",
});

it("gives a test's late logs one identity, and keeps the text and the line in the reason", () => {
  const [first, second] = [lateLog("the line is busy", 21), lateLog("full", 30)];
  expect([second.id, second.cause]).toEqual([first.id, first.cause]);
  expect(first.reason).toContain("the line is busy in chatter.work (chatter_test.go:21)");
  expect(lateLog("full", 30, "TestOther").id).not.toEqual(first.id);
});

it.each([
  ["an id", { ...fingerprintOf(former), anchor: "abcdef", idVersion: 3 }],
  ["only a cause", { cause: former.cause }],
  ["a pattern", { pattern: `${panicOf("TestWorker")}: the peer *`, anchor: "abcdef" }],
  ["a pattern for any test", { pattern: `${panicOf("TestW*")}: *` }],
  ["a pattern for the text", { pattern: "*Worker*the line is busy*" }],
])("matches an entry of an earlier release with %s", (_, stored) => {
  const failures = JSON.parse(JSON.stringify([{ test: "T", reason: "known", ...stored }]));
  const entry = readAcceptedFailures({ version: 1, failures })[0]!;
  expect(differences(entry, lateLog("the line is busy", 21))).toEqual([]);
  expect(differences(entry, lateLog("the line is busy", 21, "TestOther"))).toContain("message");
});

it("is not new in a history of an earlier release", () => {
  const counts = { v: 1, at: "1", subject: "s", seed: "1", failed: 1, total: 1 };
  const night = ({ cause, id }: typeof former) =>
    readHistoryEntry({ ...counts, test: "TestWorker", causes: [cause], details: [{ id }] })!;
  const seen = new SeenCauses();
  seen.add(night(former));
  expect(seen.newIn(night(lateLog("full", 30)))).toEqual([]);
  expect(seen.newIn(night(lateLog("full", 30, "TestOther")))).toHaveLength(1);
});
