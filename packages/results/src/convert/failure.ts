// Converts a live failure to and from the flat forms of runs.json and the JSON output.

import type { ExecutedPlan } from "../failure/context.ts";
import { nonEmpty } from "../failure/description.ts";
import { type Detected, invariantOf, publicKind } from "../failure/detected.ts";
import type { Evidence } from "../failure/evidence.ts";
import { replicaCheck } from "../failure/id.ts";
import type { RunFailure } from "../failure/run-failure.ts";
import { type JsonFailure, publicPart } from "../json/lines.ts";
import type { Read, Undeclared, Written } from "../schema/values.ts";
import type * as stored from "../stored/failure.ts";

type Stored = Read<typeof stored.failure>;
type StoredFinding<Kind = string> = Extract<NonNullable<Stored["findings"]>[0], { kind: Kind }>;

/**
 * `language` follows from the stored `kind`, `evidence` is among the stored `findings`, and the
 * cause has `isSecondary`. Only the page of a run that has just been traced needs `returnMs`.
 */
type NotStored = "language" | "evidence" | "isSecondary" | "returnMs";

type Missing<Fields> = Exclude<Undeclared<Fields, Stored>, NotStored>;

/** No failure has this type unless each of its fields, at any depth, is stored or `NotStored`. */
export type Complete<Fields> = [Missing<Fields>] extends [never]
  ? Fields
  : { readonly isNotStored: Missing<Fields> };

function flatFields({ context: { plan, ...context }, findings, further: _, ...own }: RunFailure) {
  const { lines, faults, linesBefore, ...restOfPlan }: Partial<ExecutedPlan> = plan ?? {};
  const kind = publicKind(own);
  return {
    ...{ ...own, ...context, ...findings, ...restOfPlan, kind },
    ...{ plan: lines, planFaults: faults, planLinesBefore: linesBefore },
    ...(kind === "violation" && { aspect: undefined }),
  };
}

export function publicFailure(failure: RunFailure): JsonFailure {
  const { context, further, observed: { field, value, isStall } = {} } = failure;
  return {
    ...publicPart("failure", flatFields(failure)),
    ...((field ?? value ?? isStall) === undefined && { observed: undefined }),
    atMs: context.atMs && Number(context.atMs.toFixed(3)),
    further: further?.map(publicFailure),
  };
}

export function storedFailure(failure: RunFailure): Written<typeof stored.failure> {
  const { write, explanation, story, state, leads, ...fields } = flatFields(failure);
  const evidence = invariantOf(failure)?.evidence;
  const findings = [
    evidence && { kind: "violation" as const, steps: evidence },
    write && { kind: "write" as const, steps: [write] },
    explanation && { kind: "explanation" as const, ...explanation },
    story && { kind: "story" as const, ...story },
    state && { kind: "state" as const, ...state },
    leads && { kind: "leads" as const, leads },
  ].filter((finding) => finding !== undefined);
  const own = { ...fields, findings: nonEmpty(findings) };
  return { ...(own satisfies Complete<typeof own>), further: failure.further?.map(storedFailure) };
}

export function liveFailure(failure: Stored): RunFailure {
  const { atMs, event, server, step, stalls, exitStatus, isStoppedByFor, ...timeless } = failure;
  const { plan: lines, planFaults: faults, planLinesBefore: linesBefore, ...rest } = timeless;
  const { findings = [], knownBug, dependencyLines, delivery, proof, further, ...own } = rest;
  const plan = lines && { lines, faults, linesBefore };
  return {
    ...withKind(own, fieldsOf(findings, "violation")?.steps),
    further: further?.map(liveFailure),
    context: { atMs, event, server, step, plan, stalls, exitStatus, isStoppedByFor },
    findings: {
      explanation: fieldsOf(findings, "explanation"),
      story: fieldsOf(findings, "story"),
      state: fieldsOf(findings, "state"),
      write: fieldsOf(findings, "write")?.steps[0],
      leads: fieldsOf(findings, "leads")?.leads,
      ...{ knownBug, dependencyLines, delivery },
    },
    proof,
  };
}

/** Derives the live kind, because a stored `violation` is one of two, and TypeScript has none. */
function withKind(own: Omit<Stored, "further">, evidence: readonly Evidence[] = []): Detected {
  const { kind, id, aspect, property, source } = own;
  if (kind !== undefined && kind !== "violation") return { ...own, kind };
  const language = kind === undefined ? "typescript" : "go";
  if (property !== undefined && source !== undefined)
    return { aspect: "safety", ...own, kind: "invariant", language, property, source, evidence };
  if (kind === "violation" || id?.check === replicaCheck)
    return { ...own, kind: "divergence", language };
  return aspect === undefined ? { ...own, kind: "other" } : { ...own, kind: "error", aspect };
}

function fieldsOf<Kind extends StoredFinding["kind"]>(
  all: readonly StoredFinding[],
  kind: Kind,
): Omit<StoredFinding<Kind>, "kind"> | undefined {
  const found = all.find((each): each is StoredFinding<Kind> => each.kind === kind);
  if (found === undefined) return undefined;
  const { kind: _, ...fields } = found;
  return fields;
}
