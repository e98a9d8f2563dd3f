import { BadPlan, type Language, parseSteps, type Step } from "@raft-stress/plans";

/** Parses a user's plan in the language that its first step implies. Throws BadPlan. */
export function parsePlan(languages: readonly Language[], text: string): readonly Step[] {
  const [first = ""] = text.trim().split(/\s/, 1);
  const verb = first.split(":")[0]!.toLowerCase();
  const language = languages.find(({ definitions }) => definitions[verb]?.position === 0);
  if (language !== undefined) return parseSteps(language, text);
  throw new BadPlan(
    "it must begin with a step such as servers:3, or cluster:3 for real servers, " +
      `not with '${first}'`,
  );
}
