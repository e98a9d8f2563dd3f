// Collects the leads of a failure: those that it lists, and those that follow from its other
// findings and from experiments.

import {
  explainingSteps,
  invariantOf,
  type Lead,
  type LeadBasis,
  leadAt,
  type RunComparison,
  type RunFailure,
  type SeparatingBranch,
} from "@raft-stress/results";
import { needsNoStalls, stallText } from "./stalls.ts";

/** If the shares of failing and passing runs differ by less, a branch is only a guess. */
const minSeparation = 0.8;

/** Among the leads with one basis, the likelier come first. */
export function collectLeads(failure: RunFailure, comparison?: RunComparison): readonly Lead[] {
  // Its two accesses are the bug, and a slow line only makes them meet.
  if (failure.kind === "race") return [];
  return [
    ...stateLeads(failure),
    ...delayLeads(failure),
    ...suspectLeads(failure),
    ...(failure.findings.leads ?? []),
    ...stepLeads(failure),
    // A branch has no event if the run that is shown fails without it.
    ...withEventsFirst(comparison?.branches.map((branch) => branchLead(branch, comparison)) ?? []),
  ];
}

function withEventsFirst<Each extends Pick<Lead, "event">>(all: readonly Each[]): readonly Each[] {
  return all.toSorted((a, b) => Number(a.event === undefined) - Number(b.event === undefined));
}

/** The last write breaks the invariant, and the earlier ones are what it contradicts. */
function stateLeads(failure: RunFailure): readonly Lead[] {
  const isNamedField = failure.kind === "divergence";
  const writes = failure.findings[isNamedField ? "explanation" : "state"]?.steps.toReversed() ?? [];
  const basis = isNamedField ? "divergence" : basisOfState(failure);
  return writes.map((write, i) => leadAt(i === 0 ? basis : "guess", write));
}

function basisOfState(failure: RunFailure): LeadBasis {
  const state = failure.findings.state;
  if (state?.field === undefined) return "violation";
  if (state.isUnrelated) return "guess";
  // If replicas differ after a command, only the story knows which of them went wrong.
  return state.isAfterLoad === false && failure.findings.story ? "guess" : "divergence";
}

function delayLeads(failure: RunFailure): readonly Lead[] {
  const [{ proof }, { stalls = [] }] = [failure, failure.context];
  const needed = needsNoStalls(failure) ? [] : stalls.filter(({ isNeeded }) => isNeeded);
  const ofStalls = needed.flatMap((stall) => {
    const place = stall.isInLibrary ? stall.callers[0] : stall.place;
    const callers = stall.callers.slice(0, 2);
    const text = `the failure needs the stall ${stallText({ ...stall, callers })}`;
    return place === undefined ? [] : { place, text };
  });
  const { lines = [], caller, lastPreemption } = proof ?? {};
  // Only a choice has an event. It decides the failure, while a delay only gives it the chance.
  const delayed = withEventsFirst(lines).map((line) => ({ ...line, caller }));
  const preempted = lastPreemption
    ? [
        {
          place: lastPreemption,
          text: "this run needs its preemption at this line to fail this way",
        },
      ]
    : [];
  const proven = delayed.map((line) => leadAt("experiment", line));
  if (failure.observed?.isPlainTest)
    return [...proven, ...[...ofStalls, ...preempted].map((line) => leadAt("experiment", line))];
  // In the long run of a cluster, almost any preemption changes what follows.
  return [...proven, ...ofStalls.map((stall) => leadAt("guess", stall))];
}

/** An explanation makes a fact of each step that a correct Raft would not take. */
function suspectLeads(failure: RunFailure): readonly Lead[] {
  const { facts = [], steps = [] } = failure.findings.explanation ?? {};
  const marked = steps.filter(({ breaksRule }) => breaksRule);
  const proven = steps.filter(({ isCause }) => isCause);
  const suspects = facts.flatMap((fact) => steps.find(({ text }) => text === fact) ?? []);
  return [
    ...marked.map((step) => leadAt("violation", step)),
    ...proven.map((step) => leadAt("experiment", step)),
    ...suspects.map((step, i) => leadAt(i === 0 ? "dependence" : "guess", step)),
  ];
}

function stepLeads(failure: RunFailure): readonly Lead[] {
  const property = invariantOf(failure)?.property;
  const steps = explainingSteps(failure);
  const [last, ...earlier] = steps.filter(({ isLogged }) => !isLogged).toReversed();
  if (last === undefined) return [];
  // A save is a step only if a restart has lost something.
  const saves = earlier.filter(({ action }) => action?.kind === "save");
  const ofViolator = property ? earlier.filter(({ server }) => server === last.server) : [];
  return [
    ...saves.map((step) => leadAt("dependence", step)),
    leadAt("check", last),
    ...[...ofViolator, ...earlier].map((step) => leadAt("guess", step)),
  ];
}

/** This is a correlation, so the text gives the counts and never calls the line the cause. */
function branchLead(branch: SeparatingBranch, runs: RunComparison): Lead {
  const { kind, failing, passing, condition, shown, place } = branch;
  const separation = failing / runs.failing - passing / runs.passing;
  const verb = kind === "taken" ? "take" : "skip";
  const forced = runs.forced > 0 ? ` (${runs.forced} of the failures were provoked)` : "";
  return {
    basis: kind === "taken" && separation >= minSeparation ? "correlation" : "guess",
    text:
      `${failing} of ${runs.failing} failing runs ${verb} this branch, ` +
      `and ${passing} of ${runs.passing} passing runs${forced}`,
    event: shown?.event,
    atMs: shown?.atMs,
    place,
    source: condition ? `${condition.text} is ${condition.isTrue}` : branch.source,
  };
}
