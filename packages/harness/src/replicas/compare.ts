// Compares the replicas of a run that has ended.
import type { NewFailure, StateEvidence } from "../failure/run-failure.ts";
import { type Difference, differenceIn, differs, isOverwritten, pairsOf } from "./differences.ts";
import type { Field, Replicas } from "./replica.ts";
import { isNamedBy, isSingleValue, looksLocal, roleOf } from "./roles.ts";
import { describeChangedCommand, describeDifference, shownName } from "./wording.ts";

/** Plain data. */
export interface ReplicaComparison {
  /** The fields that were compared. */
  readonly compared: readonly string[];
  /** Sentences about what was not. */
  readonly limits: readonly string[];
  /** A changed command, and the fields that differ. The likeliest bug comes first. */
  readonly findings: readonly StateEvidence[];
  /** The names that the user has given, and whether each is that of a compared field. */
  readonly named: readonly { readonly name: string; readonly isCompared: boolean }[];
  /** One for each of these fields that differs. */
  readonly failures: readonly NewFailure[];
}

export const replicaCheck = "replica-field";

export function compareReplicas(replicas: Replicas, names: readonly string[]): ReplicaComparison {
  const pairs = pairsOf(replicas);
  const isNamed = (field: Field) => names.some((name) => isNamedBy(field, name));
  const isCompared = (field: Field) => {
    const role = roleOf(field, replicas);
    return looksLocal(role) ? isNamed(field) : role === "replicated";
  };
  const hasPairs = pairs.some(({ reading }) => reading.index > 0);
  const fields = hasPairs ? [...replicas.fields.values()].filter(isCompared) : [];
  const differences = fields
    .flatMap((field) => {
      const mayLag = isSingleValue(field) && !isNamed(field);
      const first = pairs.find(
        (pair) => differs(pair, field) && !(mayLag && isOverwritten(pair, pairs, field)),
      );
      return first ? differenceIn(first, pairs, field) : [];
    })
    .sort(byLikelihood);
  const describe = (difference: Difference) => describeDifference(difference, replicas);
  return {
    compared: fields.map(shownName),
    limits: limitsOf(replicas, hasPairs, fields),
    findings: [
      ...replicas.changedCommands.slice(0, 1).map(describeChangedCommand),
      ...differences.map(describe),
    ],
    named: names.map((name) => ({ name, isCompared: fields.some((it) => isNamedBy(it, name)) })),
    failures: differences
      .filter(({ cell }) => isNamed(cell.field))
      .map((difference) => failureOf(describe(difference), difference)),
  };
}

/** One difference causes others. Those of harmless fields rarely begin at a restore. */
function byLikelihood(a: Difference, b: Difference): number {
  const isRestored = ({ suspect }: Difference) => suspect.load && suspect.reading.index > 0;
  const timeOf = ({ suspect }: Difference) => (suspect.load ?? suspect.change!).spot.event;
  return (
    Number(!isRestored(a)) - Number(!isRestored(b)) ||
    timeOf(a) - timeOf(b) ||
    a.cell.path.length - b.cell.path.length ||
    a.cell.field.name.localeCompare(b.cell.field.name, "en")
  );
}

function limitsOf(replicas: Replicas, hasPairs: boolean, fields: readonly Field[]): string[] {
  const limits = [...replicas.unread].map(
    ([name, { type }]) => `the contents of ${shownName({ name })} (${type}) cannot be read`,
  );
  if (replicas.isTooLarge) limits.push("a state became too large to be read");
  if (!hasPairs) limits.push("no two were read after the same command");
  else if (fields.length === 0) limits.push(whyNoField(replicas));
  return limits;
}

/** A field that looks local may be the state, such as a counter to which each command adds one. */
function whyNoField(replicas: Replicas): string {
  const local = [...replicas.fields.values()].filter((field) =>
    looksLocal(roleOf(field, replicas)),
  );
  if (local.length === 0) return "no field was found that the applier changes";
  const names = [...new Set(local.map(shownName))].sort().join(", ");
  const advice = "--check-fields compares any that you name";
  return `the applier changes only fields that look local (${names}; ${advice})`;
}

function failureOf(finding: StateEvidence, { suspect }: Difference): NewFailure {
  const { field, sentence, facts, steps } = finding;
  const explanation = { sentence, facts, steps };
  const rule = suspect.load ? "restore" : "command";
  const cause = `${field} differs between replicas after a ${rule}`;
  const { event, atMs } = explanation.steps.at(-1)!;
  return {
    id: { check: replicaCheck, rule, component: field },
    cause,
    reason: explanation.sentence,
    event,
    atMs,
    explanation,
    observed: { hasCode: true },
  };
}
