// Adds what an explainer has chosen to a failure.

import type { ToldStory } from "@raft-stress/checks/operations";
import { isTesterFile } from "@raft-stress/go-output";
import type { WrongDelivery } from "@raft-stress/results";
import {
  invariantOf,
  type Lead,
  type RunFailure,
  type ShownEvent,
  symptomOf,
  withFindings,
  withObserved,
} from "@raft-stress/results";
import { type FailureCategory, isStall } from "./categories.ts";

interface Chosen {
  readonly facts: readonly string[];
  readonly steps: readonly ShownEvent[];
  readonly leads?: readonly Lead[];
  readonly story?: ToldStory["story"] | undefined;
  /** What the messages of the servers show. It replaces the test's own statements. */
  readonly traced?: { readonly sentence: string; readonly facts: readonly string[] } | undefined;
  /** The group of servers that has failed, if there are several. */
  readonly group?: string | undefined;
  readonly delivery?: WrongDelivery | undefined;
}

export function withExplanation(
  failure: RunFailure,
  category: FailureCategory,
  output: string,
  { facts: found, steps, leads = [], story, traced, group, delivery }: Chosen,
): RunFailure {
  const facts = [...found, ...new Set(output.match(/^labgob error: .*/gm))];
  // If a request or a goroutine is stuck, its own events say more than the servers' states.
  const hasOwnEvents =
    category.kind !== "noProgress" && (steps.some((it) => !it.isLogged) || story);
  const observed = { isStall: isStall(category) && !symptomOf(failure) && !hasOwnEvents };
  const annotated = withFindings(failure.observed ? withObserved(failure, observed) : failure, {
    story,
  });
  if (facts.length + steps.length === 0 && !story) return annotated;
  const [headline, ...others] = invariantOf(failure)?.statements ?? [failure.reason];
  const known = traced ?? { sentence: headline!, facts: others };
  const sentence = (group === undefined ? "" : `In ${group}, `) + known.sentence;
  const explanation = { sentence, facts: [...new Set([...facts, ...known.facts])], steps };
  return withFindings(withoutTesterPlace(annotated), { explanation, leads, delivery });
}

function withoutTesterPlace(failure: RunFailure): RunFailure {
  if (failure.kind !== "invariant") return failure;
  const isInTester = isTesterFile(failure.place?.split(":")[0] ?? "");
  return isInTester ? { ...failure, place: undefined } : failure;
}
