// What the JSON output says about a failure; docs/reference/json.md describes it. A field that is
// not declared here is not public. runs.json stores all of these, because `merge` prints them too.
import * as v from "valibot";
import type { FailureKind } from "../failure/detected.ts";
import type { LeadBasis } from "../failure/lead.ts";
import { fields, flag, number, text, texts, word } from "../schema/values.ts";

export const id = fields(
  {},
  { check: text, rule: text, component: text, location: text, message: text },
);

const moment = { event: number, atMs: number };

export const evidence = fields({ ...moment, text }, { server: number, disk: text });

export const step = fields(
  { ...moment, text },
  {
    ...{ order: number, server: number, group: number, from: number, place: text, caller: text },
    ...{ isCause: flag, breaksRule: flag, isLogged: flag },
  },
);

export const explanation = fields(
  { sentence: text, facts: texts, steps: v.array(step) },
  { experiment: text },
);

export const state = fields(explanation.entries, {
  ...{ property: text, field: text, isAfterLoad: flag, isSingleValue: flag, isUnrelated: flag },
});

export const story = v.object({ event: number, sentence: text, steps: v.array(step) });

export const observed = fields({}, { field: text, value: text, isStall: flag });

export const knownBug = fields({ library: text, summary: text }, { name: text, issue: number });

const provenLine = fields({ place: text, text }, { ...moment, source: text });
const rate = v.object({ failed: number, runs: number });

export const proof = fields(
  { sentence: text, command: text },
  {
    ...{ type: text, lines: v.array(provenLine), rate, control: rate, withGoTest: text },
    ...{ isUnfinished: flag, goOn: text },
    ...{ needsPreemption: flag, lastPreemption: text, needsNoDelay: flag },
  },
);

const site = fields({ role: text, place: text }, { source: text, wait: text, callers: texts });

const stall = fields(
  { atMs: number, delayMs: number, phase: text, place: text, callers: texts },
  { isNeeded: flag, isInLibrary: flag },
);

export const failureWithoutFindings = fields(
  { cause: text, reason: text },
  {
    ...{ id, headline: text, kind: word<FailureKind>(), exitStatus: number, subtests: texts },
    ...{ ...moment, server: number, step: text, waitedSinceMs: number },
    ...{ place: text, sites: v.array(site), stalls: v.array(stall), observed },
    delivery: v.object({ event: number, goroutine: number, file: text, line: number }),
    ...{ property: text, source: text, knownBug },
    ...{ expected: text, seen: text, excerpt: texts, timeline: texts, notes: texts },
    ...{ wholeMessage: text, proof },
    ...{ plan: texts, planLinesBefore: number, planFaults: v.array(number) },
  },
);

/** One failure of a run, without its `further` ones. Each public kind of finding is a field. */
export const failure = fields(failureWithoutFindings.entries, {
  ...{ evidence: v.array(evidence), explanation, story, state },
});

export const lead = fields(
  { basis: word<LeadBasis>(), text },
  { ...moment, server: number, place: text, caller: text, source: text },
);

const branch = fields(
  {
    ...{ place: text, function: text, kind: v.picklist(["taken", "skipped"]) },
    ...{ failing: number, passing: number },
  },
  {
    condition: v.object({ text, isTrue: flag }),
    source: text,
    shown: v.object({ ...moment, place: text }),
  },
);

export const comparison = fields(
  { failing: number, passing: number, forced: number, branches: v.array(branch) },
  { resume: text, error: text },
);

export const control = fields(
  { outcome: v.picklist(["pass", "skip", "fail", "unfinished"]) },
  { command: text },
);
