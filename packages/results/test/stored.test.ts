import { readdirSync, readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { liveFailure, publicFailure, storedFailure } from "../src/convert/failure.ts";
import { Facts } from "../src/facts/facts.ts";
import { type CommandFact, factKinds } from "../src/facts/kinds.ts";
import { differences } from "../src/identity/fingerprint.ts";
import { formatHistoryEntry, readHistoryEntry } from "../src/stored/history.ts";
import { FormatError } from "../src/stored/index.ts";
import { headerFields } from "../src/stored/log.ts";
import { formatRuns, readRuns } from "../src/stored/runs.ts";

const job = { test: "T", iteration: 0, seed: "1" };
const row = { name: "T", next: 1, missing: [], total: 1, failed: 1, excused: 0, largest: {} };
const measured = { moments: {}, histogram: { buckets: [] } };

function recordWith(failure: object, run = {}, more = {}) {
  const shortest = { job, outcome: "fail", length: 0, failure, ...run };
  const cause = { cause: "lost", ...failure, count: 1, underLoad: 0, firstAt: 1, shortest };
  return { subject: "s", seed: "1", tests: [{ ...row, ...measured, causes: [cause] }], ...more };
}

const upgraded = (failure: object, run = {}) =>
  readRuns({ v: 2, ...recordWith({ cause: "lost", reason: "lost", ...failure }, run) }).tests[0]!
    .causes[0]!;

const upgradedFacts = (...facts: object[]) =>
  readRuns({ v: 2, subject: "s", seed: "1", tests: [], facts }).facts;

it("keeps a new field of a failure out of runs.json, the history and the JSON output", () => {
  const secret = { newField: "secret" };
  const steps = [{ event: 1, atMs: 1, text: "S0 votes", ...secret }];
  const one = {
    ...{ cause: "lost", reason: "lost", id: { message: "lost", ...secret }, ...secret },
    findings: [{ kind: "explanation" as const, sentence: "why", facts: [], steps, ...secret }],
    sites: [{ role: "at", place: "a.go:1", ...secret }],
  };
  const failure = liveFailure({ ...one, further: [one] });
  const entry = { v: 1 as const, at: "1", subject: "s", seed: "1", test: "T", failed: 1, total: 1 };
  for (const text of [
    formatRuns(recordWith(storedFailure(failure), secret, secret) as never),
    JSON.stringify(publicFailure(failure)),
  ]) {
    expect(text).toContain("S0 votes");
    expect(text).not.toContain("secret");
  }
  expect(formatHistoryEntry({ ...entry, causes: ["lost"], details: [one] })).not.toContain(
    "secret",
  );
});

it("stores the fields that draw a report, but does not publish them", () => {
  const failure = { cause: "lost", reason: "lost", stack: "at f", dependencyLines: ["a.go:1"] };
  const stored = readRuns(JSON.parse(formatRuns(recordWith(failure) as never)));
  expect(stored.tests[0]!.causes[0]!.shortest.failure).toEqual(failure);
  expect(publicFailure(liveFailure(failure))).toEqual({ cause: "lost", reason: "lost" });
});

it("reads back a number that JSON cannot hold", () => {
  const failure = { cause: "lost", reason: "lost", atMs: Number.POSITIVE_INFINITY };
  const stored = readRuns(JSON.parse(formatRuns(recordWith(failure) as never)));
  expect(stored.tests[0]!.causes[0]!.shortest.failure!.atMs).toBeNaN();
});

describe("the runs.json of each release", () => {
  const released = new URL("../../cli/test/released/", import.meta.url);
  const records = readdirSync(released, { recursive: true, encoding: "utf8" })
    .filter((name) => /[\\/]runs\.json$/.test(name))
    .map((name) => JSON.parse(readFileSync(new URL(name, released), "utf8")));

  it("has the same findings in the JSON output as it stored in fields", () => {
    const failuresOf = ({ tests }: (typeof records)[number]) =>
      tests.flatMap(({ causes }: (typeof tests)[number]) =>
        causes.flatMap(({ shortest }: (typeof causes)[number]) => shortest.failure ?? []),
      );
    const ofVersion3 = records.filter(({ v }) => v === 3);
    const stored = ofVersion3.flatMap(failuresOf);
    expect(stored.filter(({ explanation }) => explanation).length).toBeGreaterThan(0);
    const failures = ofVersion3.map(readRuns).flatMap(failuresOf).map(liveFailure);
    for (const [i, failure] of failures.entries()) {
      const { evidence, explanation, story, state } = publicFailure(failure);
      const found = Object.entries({ evidence, explanation, story, state });
      for (const [field, value] of found)
        if (field in stored[i]) expect(stored[i][field]).toMatchObject(value!);
      expect(failure.findings.leads ?? []).toEqual(stored[i].leads ?? []);
    }
  });

  it("upgrades each field of version 3 to a finding, also in further failures", () => {
    const step = { event: 1, atMs: 1, text: "S0 votes" };
    const said = { sentence: "why", facts: [], steps: [step] };
    const one = {
      ...{ cause: "lost", reason: "lost", evidence: [step], violatingWrite: step },
      ...{ explanation: said, state: said, story: { event: 1, sentence: "it", steps: [] } },
      leads: [{ basis: "guess", text: "here" }],
    };
    const { failure } = upgraded({ ...one, further: [one] }).shortest;
    expect(failure!.findings).toEqual([
      { kind: "violation", steps: [step] },
      { kind: "write", steps: [step] },
      { kind: "explanation", ...said },
      { kind: "story", ...one.story },
      { kind: "state", ...said },
      { kind: "leads", leads: one.leads },
    ]);
    expect(failure!.further![0]!.findings).toEqual(failure!.findings);
  });

  it("keeps its counts and its facts, and is stable once it is upgraded", () => {
    expect(records.length).toBeGreaterThanOrEqual(20);
    const countsOf = ({ tests }: (typeof records)[number]) =>
      tests.map((it: (typeof tests)[number]) => [it.name, it.total, it.failed, it.causes.length]);
    for (const record of records) {
      const read = readRuns(record);
      expect(countsOf(read)).toEqual(countsOf(record));
      // Version 4 has no `keptCode`, which only named a copy of the sources on one machine.
      const facts = (record.facts ?? []).filter((it: { kind: string }) => it.kind !== "keptCode");
      expect(read.facts!.length).toBeGreaterThanOrEqual(facts.length);
      if (record.v === 3) expect(read.facts).toEqual(facts);
      expect(readRuns(JSON.parse(formatRuns(read)))).toEqual(read);
    }
  });

  it("is read or refused, whichever of its values is damaged", () => {
    const damages = fc.tuple(
      fc.constantFrom(...records),
      fc.nat(400),
      fc.jsonValue({ maxDepth: 1 }),
    );
    fc.assert(
      fc.property(damages, ([record, position, value]) => {
        let seen = 0;
        const text = JSON.stringify(record, (_, each) => (seen++ === position ? value : each));
        try {
          expect(readRuns(JSON.parse(text)).v).toBe(4);
        } catch (error) {
          expect(error).toBeInstanceOf(FormatError);
        }
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});

it("names what is wrong with a record", () => {
  expect(() => readRuns({ v: 5 })).toThrow("from a later version");
  expect(() => readRuns({ v: 3, subject: "s", seed: 1, tests: [] })).toThrow("seed is 1");
});

it("drops the kept code of version 3, and takes the failures of its replays for chosen", () => {
  const record = JSON.parse(formatRuns(recordWith({ cause: "lost", reason: "lost" }) as never));
  const old = { ...record, v: 3, facts: [{ kind: "keptCode", id: "a", test: "T" }] };
  const causeIn = (stored: object) => readRuns(stored).tests[0]!.causes[0]!;
  expect(readRuns(old).facts).toEqual([]);
  expect(causeIn(old).chosen).toBeUndefined();
  expect(causeIn({ ...old, replayOf: ["../logs"] }).chosen).toBe(causeIn(old).count);
});

describe("version 2 of runs.json", () => {
  it.each<[object, object]>([
    [
      { kind: "longRun", key: "", text: "w", rank: -2500 },
      { work: "w", realMs: 2500 },
    ],
    [
      { kind: "unfinished", key: "7", text: "p", rank: -9 },
      { iteration: 7, cpuMs: 9 },
    ],
    [
      { kind: "undetected", text: "" },
      { kind: "lostCheck", check: "the race detector" },
    ],
    [
      { kind: "goal", key: "g", text: "t", runs: 0 },
      { goal: "g", count: 0 },
    ],
    [
      { kind: "warning", key: "k", text: "t", rank: 2, runs: 0 },
      { topic: "k", order: 2, runs: 0 },
    ],
    [
      { kind: "operations", key: "my bank completed", text: "my bank", runs: 4 },
      { workload: "my bank", outcome: "completed", count: 4 },
    ],
    [
      { kind: "assertion", key: "Sometimes a split vote", text: "a.go:1", rank: 1, runs: 2 },
      { type: "Sometimes", message: "a split vote", place: "a.go:1", isDeclared: false, count: 2 },
    ],
  ])("gives the fact %j named fields", (stored, expected) => {
    expect(upgradedFacts(stored)).toMatchObject([expected]);
  });

  it("has an upgrade for every kind of fact that it had", () => {
    const kinds = `warning note keptLog fix omission missing realTime slowed busy busyLoop longRun
      hotFunctions stopped unfinished edited discarded outdated unchecked missedInvariant unreadable
      raceDetectable covered fault required unobserved goal skipped unsupported operations assertion
      notCovered stateChecked stateGap stateUnchecked comparedField namedField replicaGap lostCheck
      unknownRunner unknownTest skippedSubtest leak`.split(/\s+/);
    for (const kind of kinds)
      expect(upgradedFacts({ kind, key: "1 2", text: "t" })![0]).toMatchObject({ kind });
  });

  it("turns a test's own faults into a requirement", () => {
    const own = (text: string) => ({ kind: "ownFault", test: "T", text, runs: 0 });
    expect(upgradedFacts(own("pause"), own("drop"))).toMatchObject([
      { kind: "fault", verb: "pause", count: 0 },
      { kind: "fault", verb: "drop", count: 0 },
      { kind: "required", test: "T", text: "drop and pause had no effect", count: 0 },
    ]);
  });

  it("moves what a failure had elsewhere into its fields", () => {
    const lines = [{ place: "a.go:2", text: "5 ms late" }];
    const meanwhile = [{ place: "a_test.go:9", text: "called by: save()" }];
    const proof = { sentence: "s", command: "c", lines, meanwhile };
    const failure = { reason: "lost (exit status 3)", broadCause: "Failed", proof };
    expect(upgraded(failure, { sources: { "a.go:2": "n++" } }).shortest.failure).toMatchObject({
      exitStatus: 3,
      formerly: [{ cause: "Failed", isBroad: true }],
      proof: { lines: [{ source: "n++" }], caller: "a_test.go:9" },
    });
  });

  it("rewords a cause", () => {
    const [cause, now] = ["all goroutines wait for ever", "all goroutines are blocked forever"];
    expect(upgraded({ cause, reason: cause, id: { message: cause } })).toMatchObject({
      ...{ cause: now, id: { message: now } },
      shortest: { failure: { cause: now, reason: now } },
    });
  });

  it("finds the package in the name of a Go test", () => {
    const tests = ["raft/log.TestA/x.Test", "TestB/x.Test"].map((name) => ({
      ...{ ...row, ...measured, name, causes: [] },
    }));
    const read = readRuns({ v: 2, subject: "--go ./...", seed: "1", tests });
    expect(read.tests.map(({ prefix }) => prefix)).toEqual(["raft/log.", undefined]);
  });
});

it.each([
  { cause: "a command got another index than expected" },
  { id: { message: "a command got another index than expected" } },
  { pattern: "a command got another index than expected*" },
  { pattern: "*another index*" },
])("matches the former words in %j", (stored) => {
  const failureOf = (cause: string) => ({ cause, id: { message: cause } });
  expect(differences(stored, failureOf("a command got an unexpected index"))).toEqual([]);
  expect(differences(stored, failureOf("a command was lost"))).toEqual(["message"]);
});

it("upgrades the former causes in a history", () => {
  const entry = { v: 1, at: "1", subject: "s", seed: "1", test: "T", failed: 1, total: 1 };
  const read = readHistoryEntry({ ...entry, causes: ["a"], details: [{ formerCause: "b" }] });
  expect(read!.details).toEqual([{ formerly: [{ cause: "b" }] }]);
  expect(readHistoryEntry({ ...entry, causes: [], failed: 2 })).toBeUndefined();
});

it("upgrades the header of a log", () => {
  const header =
    "raft-stress log, format 1\nseed: 5\nmode: checked\nversions: raft-stress 1.0.0, x";
  const fields = Object.fromEntries(headerFields(header)!);
  expect(fields).toMatchObject({ mode: "adversarial", "salt of variables": "5" });
});

it("merges facts in the same way, whatever their order", () => {
  const small = fc.integer({ min: 0, max: 2 });
  const values = { string: fc.constantFrom("a", "b"), boolean: fc.boolean() };
  const facts = Object.entries(factKinds).map(([kind, { schema }]) => {
    const required = Object.entries(schema.entries).filter(([, it]) => it.type !== "optional");
    const fields = required.map(([name, { type }]) => [name, values[type as "string"] ?? small]);
    return fc.record({ kind: fc.constant(kind), runs: small, ...Object.fromEntries(fields) });
  });
  const ofOneKind = fc.oneof(...facts.map((each) => fc.array(each, { maxLength: 6 })));
  const merged = (all: object[]) => new Set(new Facts(all as CommandFact[]));
  fc.assert(
    fc.property(ofOneKind, (all) => void expect(merged(all)).toEqual(merged(all.toReversed()))),
    { seed: 1, numRuns: 1000 },
  );
});
