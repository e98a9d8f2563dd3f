// What a step of a plain test depends on. A flaky test mostly fails because another goroutine has
// done something too early, too late or not at all, so all three are dependences.
import type { Step, Steps } from "./steps.ts";

export interface Dependence {
  readonly step: Step;
  readonly distance: number;
  /**
   * - `path`: it led to the reader, or computed a value for it, in the same goroutine
   * - `last`: another goroutine made the last change of what was read
   * - `late`: another goroutine made the next change, which the reader has missed
   * - `skip`: its condition kept that change from being made again
   */
  readonly kind: "path" | "last" | "late" | "skip";
  /** The step that has read `key`. */
  readonly reader?: Step;
  readonly key?: string;
}

const distances = {
  result: 0.2, // from a call to the statement that has returned
  ownChange: 0.3,
  condition: 0.3, // for each condition, from the nearest
  caller: 1,
  last: 1,
  late: 0.9,
  skip: 0.5,
  otherChannel: 0.7, // added if only the type of the channel is known to be the same
};

/** So many unrelated channels have these types that only their names count. */
const commonChannels = ["chan struct{}", "chan time.Time", "chan bool"];

const maxConditions = 3;
/** How many statements of a call are searched for the conditions that led to one. */
const maxLookBack = 50;

export function dependencesOf(steps: Steps, step: Step): readonly Dependence[] {
  const onPath = (found: Step, distance: number) =>
    ({ step: found, distance, kind: "path" }) as const;
  const { call } = step.statement;
  const caller = call.caller?.statements.findLast(({ start }) => start <= call.start);
  return [
    ...step.uses.flatMap((key) => changesOf(steps, step, key)),
    ...steps.of(step.returns).map((found) => onPath(found, distances.result)),
    ...conditionsBefore(steps, step).map((it, i) => onPath(it, distances.condition * (i + 1))),
    ...steps.of(caller ? [caller] : []).map((found) => onPath(found, distances.caller)),
  ];
}

const isChannelKey = (key: string) => key.startsWith("chan ");

/** Returns the nearest conditions and channel operations of the same call, one for each line. */
function conditionsBefore(steps: Steps, { statement }: Step): readonly Step[] {
  const { statements } = statement.call;
  const end = statements.lastIndexOf(statement);
  return steps
    .of(statements.slice(Math.max(end - maxLookBack, 0), end))
    .filter(
      ({ condition, decides, uses }) =>
        condition !== undefined || decides || uses.some(isChannelKey),
    )
    .reverse()
    .filter((step, _, all) => step === all.find(({ place }) => place === step.place))
    .slice(0, maxConditions);
}

function changesOf(steps: Steps, reader: Step, key: string): readonly Dependence[] {
  const changes = steps.changing(key).filter((it) => !steps.instances.areDistinct(reader, it, key));
  const all = changes.filter((step) => step !== reader && mayShare(reader, step, key));
  const isOther = ({ entry }: Step) => entry.goroutine !== reader.entry.goroutine;
  const candidates = isChannelKey(key) ? all.filter(isOther) : all;
  const readAt = endOf(reader);
  const last = candidates.findLast(({ position }) => position < readAt);
  const late = candidates.find((step) => step.position >= readAt && isOther(step));
  // No goroutine can overtake the declaration of a variable.
  const isDeclaration = last?.declares?.includes(key) === true;
  const isShared = last !== undefined && isOther(last) && !isDeclaration;
  const skip = isShared ? skipOf(steps, last, readAt) : undefined;

  const found: Dependence[] = [];
  const add = (kind: Dependence["kind"], step: Step | undefined, distance: number) => {
    const doubt = isChannelKey(key) ? distances.otherChannel : 0;
    if (step !== undefined) found.push({ kind, step, reader, key, distance: distance + doubt });
  };
  // If the change should have been repeated, it only matters why it was not.
  if (skip !== undefined) add("skip", skip, distances.skip);
  else if (isShared) add("last", last, distances.last);
  else add("path", last, distances.ownChange);
  add("late", late, distances.late);
  return found;
}

/** A statement that waits has read its values only when the next one begins. */
function endOf({ statement, position }: Step): number {
  if (statement.calls.length > 0) return position;
  const { statements } = statement.call;
  return statements[statements.lastIndexOf(statement) + 1]?.start ?? statement.positions.at(-1)!;
}

/** Two calls of one function have their own variables, and two nodes their own fields. */
function mayShare(reader: Step, writer: Step, key: string): boolean {
  const own = reader.statement.call;
  const other = writer.statement.call;
  if (own === other) return true;
  if (isChannelKey(key)) return !commonChannels.includes(key);
  if (key.startsWith("local ")) return own.function.line !== other.function.line;
  const isInNodes = reader.entry.server >= 0 && writer.entry.server >= 0;
  if (isInNodes && reader.entry.server !== writer.entry.server) return false;
  const typeOf = (object: string | undefined) => object?.replace(/#.*/, "");
  return own.object === writer.object || typeOf(own.object) !== typeOf(writer.object);
}

/** Returns the last time that a condition on the way to a change had the other result. */
function skipOf(steps: Steps, change: Step, before: number): Step | undefined {
  for (const guard of conditionsBefore(steps, change)) {
    const latest = steps.at(guard.place).findLast(({ position }) => position < before);
    const isOpposite = latest?.condition && latest.condition.isTrue !== guard.condition?.isTrue;
    if (isOpposite && latest.position > change.position) return latest;
  }
  return undefined;
}
