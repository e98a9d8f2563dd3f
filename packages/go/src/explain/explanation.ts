// Adds what an explainer has chosen to a failure.
import type { ToldStory } from "@raft-stress/checks/operations";
import { type Lead, type RunFailure, type ShownEvent, withFindings } from "@raft-stress/results";
import { isTesterFile } from "../verdict/tester-files.ts";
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
  readonly delivery?: RunFailure["delivery"];
}

export function withExplanation(
  failure: RunFailure,
  category: FailureCategory,
  output: string,
  { facts: found, steps, leads = [], story, traced, group, delivery }: Chosen,
): RunFailure {
  const facts = [...found, ...new Set(output.match(/^labgob error: .*/gm))];
  const observed = failure.observed && {
    ...failure.observed,
    // If a request or a goroutine is stuck, its own events say more than the servers' states.
    isStall:
      isStall(category) &&
      !failure.symptom &&
      (category.kind === "noProgress" || !(steps.find((it) => !it.isLogged) ?? story)),
  };
  const annotated = withFindings(
    { ...failure, ...(observed && { observed }) },
    story && { kind: "story", ...story },
  );
  if (facts.length + steps.length === 0 && !story) return annotated;
  const { place: reported, ...rest } = annotated;
  const [headline, ...others] = failure.statements ?? [failure.reason];
  const known = traced ?? { sentence: headline!, facts: others };
  const place = !isTesterFile(reported?.split(":")[0] ?? "") && reported;
  const sentence = (group === undefined ? "" : `In ${group}, `) + known.sentence;
  return withFindings(
    { ...rest, ...(place && { place }), ...(delivery && { delivery }) },
    { kind: "explanation", sentence, facts: [...new Set([...facts, ...known.facts])], steps },
    { kind: "leads", leads },
  );
}
