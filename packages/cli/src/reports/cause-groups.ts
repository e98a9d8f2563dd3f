// Finds the causes that one bug probably has in common, so that they get one report. Only reports
// are grouped: counts, identities and accepted failures stay per cause.
import type { ShownEvent } from "@raft-stress/harness";
import type { Cause } from "../results/tally.ts";
import { pluralise } from "../terminal/text.ts";
import { type ShownCause, shownCause } from "./shown-cause.ts";

export interface CauseGroup {
  /** The cause that gets the report. */
  readonly root: Cause;
  readonly symptoms: readonly Cause[];
  /** Introduces the symptoms with what they share with the root. Absent if there are none. */
  readonly link?: string;
}

type Context = Parameters<typeof shownCause>[1];

/** Something that several causes may have in common. */
interface Origin {
  readonly kind: "function" | "write";
  readonly name: string;
}

interface Member {
  readonly cause: Cause;
  readonly shown: ShownCause;
  readonly origins: readonly Origin[];
}

/**
 * Groups the causes, which keep their order. But a report that points to a line with evidence comes
 * before the others, which may be further symptoms of its bug.
 */
export function groupCauses(causes: readonly Cause[], context: Context): readonly CauseGroup[] {
  const members = causes.map((cause) => {
    const shown = shownCause(cause, context);
    return { cause, shown, origins: originsOf(shown) };
  });
  const groups: CauseGroup[] = [];
  let remaining = members;
  while (remaining.length > 0) {
    const { origin, sharing } = largestShare(remaining);
    if (origin === undefined) break;
    groups.push(groupOf(sharing, origin));
    remaining = remaining.filter((member) => !sharing.includes(member));
  }
  groups.push(...remaining.map(({ cause }) => ({ root: cause, symptoms: [] })));

  const positionOf = ({ root, symptoms }: CauseGroup) =>
    Math.min(...[root, ...symptoms].map((cause) => causes.indexOf(cause)));
  const rankOf = (group: CauseGroup) => Number(!hasEvidence(group, context));
  return groups.toSorted((a, b) => rankOf(a) - rankOf(b) || positionOf(a) - positionOf(b));
}

export function hasEvidence({ root, symptoms }: CauseGroup, context: Context): boolean {
  return [root, ...symptoms].some((cause) => {
    const { mark, listedLeads, failure } = shownCause(cause, context);
    return failure.knownBug === undefined && (mark !== undefined || listedLeads.length > 0);
  });
}

function originsOf({ failure, run, mark }: ShownCause): readonly Origin[] {
  // Its report has the command that accepts it.
  if (failure.knownBug !== undefined) return [];
  if (failure.id?.check === "data-race") {
    const functions = new Set(failure.id.component?.split(", "));
    return [...functions].map((name) => ({ kind: "function", name }));
  }
  // With --check-state, the test's own failure is a further cause of a run with a violation.
  const write = mark?.step ?? violatingWrite(run.failure);
  if (write?.place === undefined) return [];
  // A helper such as `truncate` may be used rightly in one place and wrongly in another.
  const name = write.caller ? `${write.place}, called from ${write.caller}` : write.place;
  return [{ kind: "write", name }];
}

/** Returns the last step of a violation if it is a write. A message may be sent much later. */
function violatingWrite(failure: ShownCause["run"]["failure"]): ShownEvent | undefined {
  const last = failure?.property === undefined ? undefined : failure.explanation?.steps.at(-1);
  const isWrite = last?.action !== undefined && "part" in last.action;
  return isWrite ? last : undefined;
}

/** Returns the origin that most causes have, unless no two have one in common. */
function largestShare(members: readonly Member[]) {
  const shares = members
    .flatMap(({ origins }) => origins)
    .map((origin) => {
      const isSame = (other: Origin) => other.kind === origin.kind && other.name === origin.name;
      return { origin, sharing: members.filter(({ origins }) => origins.some(isSame)) };
    })
    .filter(({ sharing }) => sharing.length > 1);
  const [largest] = shares.toSorted((a, b) => b.sharing.length - a.sharing.length);
  return largest ?? { origin: undefined, sharing: [] };
}

function groupOf(sharing: readonly Member[], { kind, name }: Origin): CauseGroup {
  // A run that is stopped at the write has none of its consequences.
  const isAtWrite = ({ shown }: Member) =>
    violatingWrite(shown.failure) !== undefined && !shown.failure.state;
  const root = sharing.find(isAtWrite) ?? sharing[0]!;
  const symptoms = sharing.filter((member) => member !== root).map(({ cause }) => cause);
  const link =
    kind === "function"
      ? `${name} also has an access in ${pluralise(symptoms.length, "other data race")}:`
      : `the write at ${name} also comes before ${pluralise(symptoms.length, "other failure")}:`;
  return { root: root.cause, symptoms, link };
}
