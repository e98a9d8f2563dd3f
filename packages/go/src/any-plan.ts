// Parses and validates plans in either language (labs or real servers), for user input and
// shrinking.

import type { Language, Step } from "@raft-stress/plans";
import { BadPlan, isValid, labLanguage, parseSteps } from "@raft-stress/plans";
import { clusterLanguage } from "./servers/steps.ts";

export { type PlanSupport, planOf, planTestsIn } from "./lab/plans/tests.ts";

/**
 * Returns the plan language, for labs or for real servers, that the first step implies. Throws
 * BadPlan.
 */
export function languageOf([first]: readonly (readonly string[])[]): Language {
  const startsPlanIn = ({ definitions }: Language) =>
    definitions[first![0]!.toLowerCase()]?.position === 0;
  const language = [labLanguage, clusterLanguage].find(startsPlanIn);
  if (language !== undefined) return language;
  throw new BadPlan(
    "it must begin with a step such as servers:3, or cluster:3 for real servers, " +
      `not with '${first!.join(":")}'`,
  );
}

/**
 * Removing a step can make a plan invalid, for example if a later step refers to a server that the
 * removed step added.
 */
export function isValidPlan(steps: readonly Step[]): boolean {
  return isValid(languageOf(steps), steps);
}

/** Throws BadPlan. */
export function parsePlan(text: string): readonly Step[] {
  const [first = ""] = text.trim().split(/\s/, 1);
  return parseSteps(languageOf([first.split(":")]), text);
}
