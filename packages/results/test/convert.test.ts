import { readdirSync, readFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, expectTypeOf, it } from "vitest";
import {
  type Complete,
  liveFailure,
  publicFailure,
  storedFailure,
} from "../src/convert/failure.ts";
import {
  type Description,
  type Detected,
  type Findings,
  overlaid,
  type RunContext,
  type RunFailure,
  replicaCheck,
  runFailure,
  withContext,
  withFindings,
} from "../src/index.ts";
import { declaredFields, validated } from "../src/schema/values.ts";
import { failure as schema } from "../src/stored/failure.ts";
import { readRuns } from "../src/stored/runs.ts";

const [text, number] = [fc.string({ maxLength: 3 }), fc.nat(9)];
const list = <Item>(item: fc.Arbitrary<Item>) => fc.array(item, { maxLength: 2 });
const maybe = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined, freq: 2 });
const one = fc.constantFrom;

const step = fc.record({ event: number, atMs: number, text });
const explanation = fc.record({ sentence: text, facts: list(text), steps: list(step) });
const checkpoint = fc.record({ untilMs: number, event: number, hash: number });
const symptom = maybe(fc.record({ kind: one("oneVote", "staleRead"), term: number }));
const language = one("go", "typescript");

const described = {
  ...{ cause: text, reason: text, headline: maybe(text), notes: maybe(list(text)) },
  ...{ excerpt: maybe(list(text)), wholeMessage: maybe(text), subtests: maybe(list(text)) },
  id: maybe(fc.record({ message: text })),
  formerly: maybe(list(fc.record({ cause: text }))),
  sites: maybe(list(fc.record({ role: text, place: text }))),
  observed: maybe(fc.record({ value: text, hasCode: fc.boolean() })),
} satisfies Record<Exclude<keyof Description, "further" | "isSecondary">, unknown>;

const detected: fc.Arbitrary<Detected> = fc.oneof(
  fc.record({
    ...{ ...described, kind: one("invariant"), language, aspect: one("safety"), symptom },
    ...{ property: text, source: text, evidence: list(step), statements: maybe(list(text)) },
    place: maybe(text),
  }),
  fc.record({ ...described, kind: one("divergence"), language, id: one({ check: replicaCheck }) }),
  fc.record({
    ...{ ...described, kind: one("error"), aspect: one("safety", "progress"), symptom },
    ...{ expected: maybe(text), seen: maybe(text), stack: maybe(text), place: maybe(text) },
  }),
  fc.record({ ...described, kind: one("failed"), symptom, timeline: maybe(list(text)) }),
  fc.record({
    ...{ ...described, kind: one("timeout", "deadlock"), waitedSinceMs: maybe(number) },
    hang: maybe(fc.record({ sinceMs: number, explained: checkpoint, recorded: checkpoint })),
  }),
  fc.record({ ...described, kind: one("panic", "race", "signal", "no-test") }),
  fc.record({ ...described, kind: one("other"), stack: maybe(text) }),
);

const context = fc.record<RunContext>({
  ...{ atMs: maybe(number), event: maybe(number), server: maybe(number), step: maybe(text) },
  ...{ exitStatus: maybe(number), isStoppedByFor: maybe(fc.boolean()) },
  plan: maybe(fc.record({ lines: list(text), faults: list(number), linesBefore: maybe(number) })),
  stalls: maybe(
    list(fc.record({ atMs: number, delayMs: number, phase: text, place: text, callers: one([]) })),
  ),
});

const findings = fc.record<Findings>({
  ...{ explanation: maybe(explanation), state: maybe(explanation), write: maybe(step) },
  story: maybe(fc.record({ event: number, sentence: text, steps: list(step) })),
  leads: maybe(list(fc.record({ basis: one("guess"), text }))),
  knownBug: maybe(fc.record({ library: text, summary: text })),
  dependencyLines: maybe(list(text)),
  delivery: maybe(fc.record({ event: number, goroutine: number, file: text, line: number })),
});

const proof = maybe(fc.record({ sentence: text, command: text }));
const single = fc
  .tuple(detected, fc.record({ context, findings, proof }))
  .map(([seen, stages]): RunFailure => ({ ...seen, ...stages }));

const written = (failure: RunFailure) =>
  JSON.stringify(declaredFields(schema, storedFailure(failure)));

it("reads every failure back as it was written", () => {
  fc.assert(
    fc.property(single, maybe(list(single)), (first, further) => {
      const failure: RunFailure = { ...first, further };
      expect(liveFailure(validated(schema, JSON.parse(written(failure))))).toEqual(failure);
    }),
    { seed: 1, numRuns: 300 },
  );
});

it("writes the failures of every release back as they were read", () => {
  const released = new URL("../../cli/test/released/", import.meta.url);
  const failures = readdirSync(released, { recursive: true, encoding: "utf8" })
    .filter((name) => /[\\/]runs\.json$/.test(name))
    .flatMap((name) => readRuns(JSON.parse(readFileSync(new URL(name, released), "utf8"))).tests)
    .flatMap((test) => [test, ...(test.cases ?? [])])
    .flatMap(({ causes }) => causes.flatMap(({ shortest }) => shortest.failure ?? []));
  const kinds = new Set(failures.map((each) => liveFailure(each).kind));
  expect([...kinds]).toEqual(expect.arrayContaining(["invariant", "error", "failed", "panic"]));
  for (const each of failures) expect(written(liveFailure(each))).toBe(JSON.stringify(each));
});

const texts = { cause: "lost", reason: "lost" };

it.each([
  ["go", "violation"],
  ["typescript", undefined],
] as const)("publishes a violation in %s with the kind %s", (language, kind) => {
  const failure = runFailure({ ...texts, kind: "divergence", language });
  expect(publicFailure(failure)).toEqual({ ...texts, kind });
});

it("keeps what a failure has when a stage adds to it", () => {
  const why = { sentence: "why", facts: [], steps: [] };
  const first = withFindings(runFailure({ ...texts, kind: "race" }, { atMs: 5 }), { state: why });
  const added = withFindings(withContext(first, { event: 7 }), { state: undefined, leads: [] });
  const kept = { context: { atMs: 5, event: 7 }, findings: { state: why, leads: [] } };
  expect(added).toMatchObject(kept);
  const other = runFailure({ kind: "other", cause: "late", reason: "late" });
  expect(overlaid(added, other)).toMatchObject({ ...kept, kind: "race", cause: "late" });
});

describe("the compiler", () => {
  const failure = runFailure({ ...texts, kind: "failed" });
  const take = (given: RunFailure) => given;

  it("refuses to lose a stage, or a field of one", () => {
    const { findings: _, ...unexplained } = failure;
    // @ts-expect-error
    take(unexplained);
    // @ts-expect-error
    take({ ...failure, findings: { leads: [] } });
    // @ts-expect-error
    runFailure({ ...texts, kind: "invariant", language: "go", aspect: "safety", property: "A" });
  });

  it("refuses a field of another stage or kind", () => {
    // @ts-expect-error
    take({ ...failure, leads: [] });
    // @ts-expect-error
    withContext(failure, { leads: [] });
    // @ts-expect-error
    runFailure({ ...texts, kind: "panic", waitedSinceMs: 5 });
    expectTypeOf<keyof RunFailure & "property">().toBeNever();
  });

  it("refuses a field that is not stored, at any depth", () => {
    type Site = { role: string; place: string; column: number };
    expectTypeOf<Complete<typeof texts>>().toEqualTypeOf<typeof texts>();
    expectTypeOf<Complete<{ cause: string; sites: Site[]; colour?: string }>>().toEqualTypeOf<{
      readonly isNotStored: "column" | "colour";
    }>();
  });
});
