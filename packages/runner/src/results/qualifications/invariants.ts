import {
  coverageKeys,
  extentInGo,
  type Invariant,
  invariantKeys,
  invariants,
  pluralise,
} from "@raft-stress/results";
import { distinct, type FactOf } from "@raft-stress/results/facts";
import { checkCountsOf, type Tally } from "../tally.ts";

type Counter = (typeof coverageKeys)[number];

/**
 * The counters that indicate a gap in the checks, rather than a situation that tests should reach.
 */
export const gapTexts: Partial<Record<Counter, (count: number, example: string) => string>> = {
  uncomparedIndices: (count) =>
    `In ${pluralise(count, "run")}, indices of the log were not compared with those of the ` +
    "service or of messages, which number them differently: add serviceIndex() to inspect()",
  unreadableMessages: (count, example) =>
    `${pluralise(count, "message")} could not be read, so the invariants on messages are off or ` +
    `incomplete (raft-stress help typescript)${example}`,
  ambiguousReplies: (count) =>
    `For ${pluralise(count, "acknowledgement")} the request was uncertain, so Write-Ahead Rule, ` +
    "Acknowledged Entries and Election Quorum checked less: give replies a matchIndex or requestId",
  repliesAsRequests: () =>
    "Replies were sent with request(), so the faults that aim at replies and snapshots missed " +
    "them: use env.send() (raft-stress help typescript)",
  skippedCrashes: () =>
    "Part X left out all crashes and restarts, because the Raft persists nothing",
  ignoredSnapshots: () => "Snapshots were not tested, because the adapter has no compact()",
  opaqueStorage: () =>
    "Not covered, because the Raft stores its own snapshots: the limits on the size of its " +
    "state, and the part of Snapshot Consistency that reads the persisted snapshot",
  simulatedFiles: () =>
    "File storage: a missing fsync is not detected, and contents are checked only after " +
    "restarts and after some of the votes and acknowledgements, if the server can load them then",
};

/** No change to the Raft or its adapter could close these gaps, so they are only remarks. */
const inherentGaps: readonly Counter[] = ["opaqueStorage", "simulatedFiles"];

const allInvariants: readonly Invariant[] = Object.values(invariants);

/** A gap is no qualification if the user has skipped all the invariants that it weakens. */
const weakened: Partial<Record<Counter, readonly Invariant[]>> = {
  uncomparedIndices: allInvariants,
  unreadableMessages: allInvariants.filter(({ needs }) => /^messages(?! or)/.test(needs)),
  ambiguousReplies: [
    invariants.writeAhead,
    invariants.acknowledgedEntries,
    invariants.electionQuorum,
  ],
};

/** Returns the counters that show an invariant to have checked less. */
export function gapsInCounters(invariant: Invariant): readonly Counter[] {
  return coverageKeys.filter((key) => weakened[key]?.includes(invariant));
}

/** Returns a line with an example and advice for each problem. */
function unreadableExamples(facts: readonly FactOf<"unreadable">[]): string {
  const lines = distinct(facts).map(({ problem, example }) => {
    const advice = problem
      ? "make your Raft send that; if it does in another form, translate it in toRaftMessage()"
      : 'translate it in toRaftMessage(), to { type: "Other" } if it neither votes nor replicates';
    return `\n- ${example}: ${advice}`;
  });
  return lines.join("");
}

function linesOfGaps({ tests, facts }: Tally, applies: (key: Counter) => boolean) {
  const example = unreadableExamples(facts.of("unreadable"));
  return coverageKeys.flatMap((key, i) => {
    const count = tests.reduce((sum, { coverage }) => sum + (coverage[i] ?? 0), 0);
    return (count > 0 && applies(key) && gapTexts[key]?.(count, example)) || [];
  });
}

export function gapLines(tally: Tally, skipped: readonly string[]): readonly string[] {
  const isSkipped = (key: Counter) => weakened[key]?.every(({ name }) => skipped.includes(name));
  return linesOfGaps(tally, (key) => !inherentGaps.includes(key) && !isSkipped(key));
}

export function inherentGapLines(tally: Tally): readonly string[] {
  return linesOfGaps(tally, (key) => inherentGaps.includes(key));
}

/** Names the invariants that could not have failed. */
export function invariantsOffLines(tally: Tally, skipped: readonly string[]): readonly string[] {
  const { checked = [], notVisible = [], missing = [] } = invariantUsage(tally, skipped) ?? {};
  if (checked.length === 0) return [];
  const names = notVisible.map(({ name }) => name).join(", ");
  return [
    ...(names ? [`Invariants that were off: ${names} (they need ${missing.join(" and ")})`] : []),
    ...(hasSavedNothing(tally) && !skipped.includes(invariants.writeAhead.name)
      ? [
          "No server was seen to persist its state, so Write-Ahead Rule was off, and Durable " +
            "Quorum did not check that entries are on disk",
        ]
      : []),
  ];
}

/** Says why the summary counts fewer invariants than were announced before the runs. */
export function missedInvariantLines(tally: Tally): readonly string[] {
  const checked = invariantUsage(tally)?.checked ?? [];
  const missed = distinct(tally.facts.of("missedInvariant")).filter(
    (fact) => !checked.some(({ invariant }) => invariant.name === fact.invariant),
  );
  return [...new Set(missed.map(({ why }) => why))].map((why) => {
    const names = missed.filter((fact) => fact.why === why).map(({ invariant }) => invariant);
    const count = pluralise(names.length, "invariant");
    return `${count} not checked, because ${why}: ${names.toSorted().join(", ")}`;
  });
}

/** Write-Ahead Rule checks every granted vote, but only once some server has saved. */
function hasSavedNothing(tally: Tally): boolean {
  const counts = checkCountsOf(tally);
  const isChecked = (key: keyof typeof invariants) => counts[invariantKeys.indexOf(key)]! > 0;
  const hasRealServers = tally.facts.of("covered").length > 0;
  // A plain Go test shows only its state.
  const hasMessages = tally.tests.some(({ rpcs }) => rpcs.max > 0);
  if (tally.facts.of("stateChecked").length > 0 && !hasMessages) return false;
  return (
    isChecked("electionQuorum") && !isChecked("writeAhead") && tally.passed > 0 && !hasRealServers
  );
}

/**
 * The inputs of invariants. `checkedBy` is an invariant that is checked in every run if the Raft
 * exposes the input: every run has an election, and inspect() is called after every event.
 */
const sources = [
  { name: "messages", text: "the RPC fields of Figure 2", checkedBy: "oneVote" },
  { name: "inspect", text: "inspect()", checkedBy: "monotoneCommit" },
] as const;

/** Returns the invariants that every run checks if it has the inputs of this one. */
export function inputWitnesses({ needs }: Invariant) {
  return sources.filter(({ name }) => needs.includes(name)).map(({ checkedBy }) => checkedBy);
}

/**
 * Groups the invariants, except the `skipped` ones, by whether the runs checked them. Returns
 * undefined if no invariants were checked.
 */
export function invariantUsage(tally: Tally, skipped: readonly string[] = []) {
  const checks = checkCountsOf(tally);
  if (checks.length === 0) return undefined;
  const all = invariantKeys
    .map((key, i) => ({
      invariant: invariants[key] as Invariant,
      checks: checks[i]!,
    }))
    .filter(({ invariant }) => !skipped.includes(invariant.name));
  const unchecked = all.filter((each) => each.checks === 0).map(({ invariant }) => invariant);
  const checked = all.filter((each) => each.checks > 0);
  if (tally.tests.every(({ test }) => test.suite === "go")) {
    // The suite's own warnings say which inputs a lab does not expose.
    // For real servers, that depends on their library.
    const isLab = tally.facts.of("covered").length === 0;
    const never = invariantKeys.filter(
      (key, i) => isLab && extentInGo(key) === "none" && !checks[i],
    );
    const notInGo: readonly Invariant[] = never.map((key) => invariants[key]);
    const notExercised = unchecked.filter((invariant) => !notInGo.includes(invariant));
    return { checked, notExercised, notVisible: [], missing: [], notInGo };
  }
  // If no message was sent, it is unknown what the Raft exposes.
  const hasSent = tally.tests.some(({ rpcs }) => rpcs.max > 0);
  const visible = sources.filter(
    ({ checkedBy }) => checks[invariantKeys.indexOf(checkedBy)]! > 0 || !hasSent,
  );
  return {
    checked,
    /** Invariants on events that did not occur. */
    notExercised: unchecked.filter(({ needs }) => isMet(needs, visible)),
    /** Invariants on messages or state that this Raft does not expose. */
    notVisible: unchecked.filter(({ needs }) => !isMet(needs, visible) && isMet(needs, sources)),
    /** What this Raft does not expose. */
    missing: sources.filter((source) => !visible.includes(source)).map(({ text }) => text),
    /** With Go tests: the invariants that no run can check. */
    notInGo: undefined,
  };
}

function isMet(needs: Invariant["needs"], visible: readonly { readonly name: string }[]): boolean {
  const isVisible = (what: string) => visible.some(({ name }) => name === what);
  return (
    needs === "nothing" ||
    needs.split(" or ").some((inputs) => inputs.split(" and ").every(isVisible))
  );
}
