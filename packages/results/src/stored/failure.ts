// A failure as runs.json stores it: its public fields, and those from which a report is drawn.
import * as v from "valibot";
import type { RpcName, StatePart } from "../failure/action.ts";
import type { Aspect } from "../failure/detected.ts";
import type { Rule } from "../failure/invariant-rules.ts";
import type { SymptomKind, SymptomValues } from "../failure/symptom.ts";
import * as json from "../json/failure.ts";
import { count, fields, flag, number, text, texts, word } from "../schema/values.ts";

const part = word<StatePart>();

const action = v.variant("kind", [
  fields({ kind: v.literal("send") }, { call: number, rpc: word<RpcName>() }),
  v.object({ kind: v.literal("set"), part }),
  fields({ kind: v.literal("handle") }, { part }),
  v.object({ kind: v.picklist(["answer", "save"]) }),
]);

const step = fields(json.step.entries, { action });
const steps = v.array(step);
const stalled = fields({ server: number, part: word<StatePart | "nextIndex">() }, { peer: number });

const symptom = fields(
  { kind: word<SymptomKind>() },
  {
    ...{ rule: word<Rule>(), server: number, term: number, index: number },
    ...{ votes: v.array(number), lost: word<NonNullable<SymptomValues["lost"]>>() },
  },
);

const checkpoint = v.object({ untilMs: number, event: number, hash: number });

export const formerIdentities = v.array(
  fields({ cause: text }, { id: json.id, isBroad: flag, idVersion: count, isRetired: flag }),
);

/** The code at the source lines of a cause. */
export const failingCode = fields({ text, anchor: text }, { twins: texts });

const finding = v.variant("kind", [
  v.object({
    kind: v.literal("violation"),
    steps: v.array(fields(json.evidence.entries, { action })),
  }),
  v.object({ kind: v.literal("write"), steps }),
  fields({ kind: v.literal("explanation"), ...json.explanation.entries, steps }, { stalled }),
  v.object({ kind: v.literal("story"), ...json.story.entries, steps }),
  fields({ kind: v.literal("state"), ...json.state.entries, steps }, { stalled }),
  v.object({ kind: v.literal("leads"), leads: v.array(json.lead) }),
]);

const oneFailure = fields(json.failureWithoutFindings.entries, {
  ...{ formerly: formerIdentities, dependencyLines: texts, stack: text, statements: texts },
  ...{ aspect: word<Aspect>(), symptom, findings: v.array(finding) },
  proof: fields(json.proof.entries, { caller: text, delays: count, delayedMs: number }),
  observed: fields(json.observed.entries, {
    calls: v.array(v.object({ client: text, atMs: number })),
    ...{ hasCode: flag, isPlainTest: flag },
  }),
  isStoppedByFor: flag,
  hang: v.object({ sinceMs: number, explained: checkpoint, recorded: checkpoint }),
});

// Without a name for this type, that of runs.json is too deep for the compiler.
export interface StoredFailure extends v.InferOutput<typeof oneFailure> {
  further?: StoredFailure[] | undefined;
}

export const failure: v.GenericSchema<unknown, StoredFailure> = fields(oneFailure.entries, {
  further: v.array(oneFailure),
});
