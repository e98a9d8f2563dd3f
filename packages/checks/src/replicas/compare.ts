// Compares the replicas of a run that has ended.
import {
  type DivergedReplicas,
  type Failure,
  failureAt,
  replicaCheck,
  type StateEvidence,
  type TestedLanguage,
  withFindings,
} from "@raft-stress/results";
import {
  type Difference,
  differenceIn,
  differs,
  isOverwritten,
  type Pair,
  pairsOf,
} from "./differences.ts";
import type { Field, Replicas } from "./replica.ts";
import { isNamedBy, isSingleValue, looksLocal, roleOf } from "./roles.ts";
import { describeChangedCommand, describeDifference, shownName } from "./wording.ts";

/**
 * The result of comparing the state machines of a run's replicas, field by field, wherever two of
 * them had applied the same index. It has only JSON values, so that a worker can send it.
 *
 * For example, if a service's snapshot leaves out its table of duplicates, `compared` lists that
 * table, and `findings` says at which index a restored replica first lacked an entry of it. The run
 * fails for this only if --check-fields has named the table.
 */
export interface ReplicaComparison {
  /** The fields that were compared. */
  readonly compared: readonly string[];
  /** Sentences that say what could not be compared. */
  readonly limits: readonly string[];
  /** A changed command, and the fields that differ. The likeliest bug comes first. */
  readonly findings: readonly StateEvidence[];
  /** The names in --check-fields, and whether each is the name of a compared field. */
  readonly named: readonly { readonly name: string; readonly isCompared: boolean }[];
  /** A failure for each field that --check-fields has named and that differs. */
  readonly failures: readonly Failure<DivergedReplicas>[];
}

/** `names` are those in --check-fields. */
export function compareReplicas(
  replicas: Replicas,
  names: readonly string[],
  language: TestedLanguage,
): ReplicaComparison {
  const pairs = pairsOf(replicas);
  const isNamed = (field: Field) => names.some((name) => isNamedBy(field, name));
  const isCompared = (field: Field) => {
    const role = roleOf(field, replicas);
    return looksLocal(role) ? isNamed(field) : role === "replicated";
  };
  const hasPairs = pairs.some(({ reading }) => reading.index > 0);
  const fields = hasPairs ? [...replicas.fields.values()].filter(isCompared) : [];
  const differences = fields
    .flatMap((field) => firstDifference(field, pairs, isNamed(field)) ?? [])
    .sort(byLikelihood);
  const describe = (difference: Difference) => describeDifference(difference, replicas);
  return {
    compared: fields.map(shownName),
    limits: limitsOf(replicas, hasPairs, fields),
    findings: [
      ...replicas.changedCommands.slice(0, 1).map(describeChangedCommand),
      ...differences.map(describe),
    ],
    named: names.map((name) => ({
      name,
      isCompared: fields.some((field) => isNamedBy(field, name)),
    })),
    failures: differences
      .filter(({ cell }) => isNamed(cell.field))
      .map((difference) => failureOf(describe(difference), difference, language)),
  };
}

/**
 * A snapshot may leave out a single value, such as the last term, if the next command overwrites
 * it. That is no difference, unless the user has named the field.
 */
function firstDifference(
  field: Field,
  pairs: readonly Pair[],
  isNamed: boolean,
): Difference | undefined {
  const mayLagAfterRestore = isSingleValue(field) && !isNamed;
  const isHarmless = (pair: Pair) => mayLagAfterRestore && isOverwritten(pair, pairs, field);
  const first = pairs.find((pair) => differs(pair, field) && !isHarmless(pair));
  return first && differenceIn(first, pairs, field);
}

/**
 * Orders differences by how likely each is the bug. Those that begin at a restore come first,
 * because those of harmless fields rarely do. Then the earliest, because it can cause the others.
 */
function byLikelihood(a: Difference, b: Difference): number {
  return (
    Number(beginsAtRestore(b)) - Number(beginsAtRestore(a)) ||
    firstEventOf(a) - firstEventOf(b) ||
    a.cell.path.length - b.cell.path.length ||
    a.cell.field.name.localeCompare(b.cell.field.name, "en")
  );
}

function beginsAtRestore({ suspect }: Difference): boolean {
  return suspect.load !== undefined && suspect.reading.index > 0;
}

function firstEventOf({ suspect }: Difference): number {
  return (suspect.load ?? suspect.change!).spot.event;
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

function failureOf(finding: StateEvidence, { suspect }: Difference, language: TestedLanguage) {
  const { field, sentence, facts, steps } = finding;
  const rule = suspect.load ? "restore" : "command";
  const cause = `${field} differs between replicas after a ${rule}`;
  const { event, atMs } = steps.at(-1)!;
  const id = { check: replicaCheck, rule, component: field };
  const failure = failureAt<DivergedReplicas>(
    { kind: "divergence", language, id, cause, reason: sentence, observed: { hasCode: true } },
    { event, atMs },
  );
  return withFindings(failure, { explanation: { sentence, facts, steps } });
}
