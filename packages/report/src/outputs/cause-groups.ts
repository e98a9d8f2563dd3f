// Finds the causes that one bug probably has in common, so that they get one report. Only reports
// are grouped: counts, identities and accepted failures stay per cause.

import { type FailureId, locationsOf, pluralise, type ShownEvent } from "@raft-stress/results";
import type { Cause } from "@raft-stress/runner/results";
import { byImportance, type Importance, importanceOf } from "@raft-stress/runner/results";
import type { CauseReport } from "../report.ts";
import { type ShownCause, shownCause } from "./shown-cause.ts";

export interface GroupMember {
  readonly cause: Cause;
  readonly shown: ShownCause;
}

interface CauseGroup {
  /** The cause that gets the report. */
  readonly root: GroupMember;
  readonly symptoms: readonly GroupMember[];
  readonly link?: CauseReport["symptoms"];
}

/** Something that several causes may have in common. */
interface Origin {
  readonly kind: "function" | "write" | "proof";
  readonly name: string;
}

/** Groups the causes, and orders the groups like single causes with all their runs. */
export function groupCauses(
  causes: readonly Cause[],
  context: Parameters<typeof shownCause>[1],
): readonly CauseGroup[] {
  const members = causes.map((cause) => ({ cause, shown: shownCause(cause, context) }));
  const groups = new Map<GroupMember, CauseGroup>();
  let shares = sharesOf(members);
  while (shares.length > 0) {
    const { origin, sharing } = shares.reduce((a, b) =>
      b.sharing.length > a.sharing.length ? b : a,
    );
    const group = groupOf(sharing, origin);
    for (const member of sharing) groups.set(member, group);
    shares = shares
      .map((each) => ({ ...each, sharing: each.sharing.filter((it) => !groups.has(it)) }))
      .filter((each) => each.sharing.length > 1);
  }
  return [...new Set(members.map((root) => groups.get(root) ?? { root, symptoms: [] }))]
    .map((group) => ({ group, importance: importanceOfGroup(group) }))
    .toSorted((a, b) => byImportance(a.importance, b.importance))
    .map(({ group }) => group);
}

function importanceOfGroup({ root, symptoms }: CauseGroup): Importance {
  const all = [root, ...symptoms].map(({ cause }) => importanceOf(cause));
  return {
    isNew: all.some(({ isNew }) => isNew),
    isKnownBug: all.every(({ isKnownBug }) => isKnownBug),
    needsDelay: all.every(({ needsDelay }) => needsDelay),
    count: all.reduce((sum, { count }) => sum + count, 0),
  };
}

/** Returns the origins that several causes have. */
function sharesOf(members: readonly GroupMember[]) {
  const shares = new Map<string, { origin: Origin; sharing: GroupMember[] }>();
  for (const member of members)
    for (const origin of originsOf(member.shown)) {
      const key = `${origin.kind} ${origin.name}`;
      if (!shares.has(key)) shares.set(key, { origin, sharing: [] });
      shares.get(key)!.sharing.push(member);
    }
  return [...shares.values()].filter(({ sharing }) => sharing.length > 1);
}

function originsOf({ failure, run, mark }: ShownCause): readonly Origin[] {
  // Its report has the command that accepts it.
  if (failure.findings.knownBug !== undefined) return [];
  if (failure.id?.check === "data-race") {
    const functions = new Set(functionsOf(failure.id));
    return [...functions].map((name) => ({ kind: "function", name }));
  }
  const proven = failure.proof?.lines?.map(({ place }) => place).toSorted() ?? [];
  // With --check-state, the test's own failure is a further cause of a run with a violation.
  const write = mark?.step ?? violatingWrite(run.failure);
  // A helper such as `truncate` may be used rightly in one place and wrongly in another.
  const withCaller = (place: string, caller?: string) =>
    caller ? `${place}, called from ${caller}` : place;
  const origins: Origin[] = [];
  if (write?.place) origins.push({ kind: "write", name: withCaller(write.place, write.caller) });
  if (proven.length > 0) origins.push({ kind: "proof", name: proven.join(" and ") });
  return origins;
}

/** The last step of a violation may also be a message, which is sent long after the write. */
function violatingWrite(failure: ShownCause["run"]["failure"]): ShownEvent | undefined {
  if (failure?.kind !== "invariant") return undefined;
  const last = failure.findings.explanation?.steps.at(-1);
  const isWrite = last?.action !== undefined && "part" in last.action;
  return failure.findings.write ?? (isWrite ? last : undefined);
}

function groupOf(sharing: readonly GroupMember[], { kind, name }: Origin): CauseGroup {
  // A run that is stopped at the write has none of its consequences.
  const isAtWrite = ({ shown }: GroupMember) =>
    violatingWrite(shown.failure) !== undefined && !shown.failure.findings.state;
  // A cause that has taken over a proof is not compared with passing runs.
  const isCompared = ({ shown }: GroupMember) => kind === "proof" && shown.comparison !== undefined;
  const root = sharing.find(isAtWrite) ?? sharing.find(isCompared) ?? sharing[0]!;
  const symptoms = sharing.filter((member) => member !== root);
  const more = (noun: string) => pluralise(symptoms.length, `more ${noun}`);
  const sentence = {
    function: `${name} has an access in ${more("data race")}:`,
    write: `the write at ${name} comes before ${more("failure")}:`,
    proof: `experiments point to ${name} for ${more("failure")}:`,
  }[kind];
  const tests = new Set(sharing.flatMap(({ cause }) => cause.tests.map(({ tally }) => tally)));
  const causes = symptoms.map(({ cause, shown }) => ({
    key: cause.key,
    text: (kind === "function" ? raceText(shown, name) : undefined) ?? withoutSubtest(shown),
    counts: countsText(cause, tests.size > 1),
  }));
  return { root, symptoms, link: { sentence, causes } };
}

function withoutSubtest({ headline, failure: { subtests } }: ShownCause): string {
  return subtests ? headline.replace(` in ${subtests[0]}`, "") : headline;
}

function countsText({ count, tests, standing }: Cause, namesTests: boolean): string {
  const runs = namesTests
    ? tests.map(({ tally, found }) => `${pluralise(found.count, "run")} of ${tally.test.name}`)
    : [pluralise(count, "run")];
  return `[${runs.join(", ")}${standing ? `; ${standing}` : ""}]`;
}

/** Returns `a.go:7 with T.Get (a.go:20)`, where the first line is in the shared function. */
function raceText({ failure: { id = {} } }: ShownCause, shared: string): string | undefined {
  const [functions, lines] = [functionsOf(id), locationsOf(id)];
  if (functions.length === 1 && lines.length === 1) return `${lines[0]} with itself`;
  if (functions.length !== 2 || lines.length !== 2) return undefined;
  const own = functions.indexOf(shared);
  return `${lines[own]} with ${functions[1 - own]} (${lines[1 - own]})`;
}

const functionsOf = ({ component }: FailureId) => component?.split(", ") ?? [];
