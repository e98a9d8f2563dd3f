// The text of a plan: steps separated by spaces, and values separated by colons.
import type { Language, Step } from "./language.ts";

/** Thrown for a text that is not a valid plan. The message says why. */
export class BadPlan extends Error {}

export function formatPlan(steps: readonly Step[]): string {
  return steps.map((step) => step.join(":")).join(" ");
}

export function sizeOf(steps: readonly Step[]): number {
  return Number(steps[0]![1]);
}

/** Returns the steps in a text. Throws BadPlan. */
export function parseSteps(language: Language, text: string): readonly Step[] {
  const steps = text
    .trim()
    .split(/\s+/)
    .map((word) => word.split(":")) as unknown as Step[];
  if (/[,;]/.test(text))
    throw new BadPlan(
      "it must have no commas or semicolons: spaces separate the steps, as in 'servers:3 crash:02'",
    );
  for (const [index, step] of steps.entries()) {
    const problem = validateStep(language, step, index, steps);
    if (problem !== undefined)
      throw new BadPlan(`in step ${index + 1}, '${step.join(":")}', ${problem}`);
  }
  return steps;
}

function validateStep(
  { definitions, roles }: Language,
  [verb, ...values]: Step,
  index: number,
  steps: readonly Step[],
): string | undefined {
  const size = sizeOf(steps);
  if (!Object.hasOwn(definitions, verb)) return unknownStep(verb, Object.keys(definitions));
  const { values: kinds, position = index, check } = definitions[verb]!;
  if (index !== position) return `the position is wrong: ${verb} must be step ${position + 1}`;
  const needed = `${kinds.length} value${kinds.length === 1 ? "" : "s"}`;
  if (values.length !== kinds.length) return `${verb} needs ${needed}, each after a colon`;
  for (const [i, kind] of kinds.entries()) {
    const value = values[i]!;
    if (typeof kind !== "string") {
      if (!/^\d+$/.test(value) || Number(value) < kind[0] || Number(value) > kind[1])
        return `'${value}' must be a number from ${kind[0]} to ${kind[1]}`;
      continue;
    }
    if (kind === "name") continue;
    const added = steps.filter(([each]) => definitions[each]?.addsServer).length;
    const letters = Object.keys(roles).slice(0, size + added);
    const last = Math.min(size + added - 1, 9);
    const isSet = new RegExp(`^(?:all|[0-${last}${letters.join("")}]+)$`);
    if (!(kind === "groups" ? value.split("/") : [value]).every((set) => isSet.test(set)))
      return `servers must be all, ${letters.join(", ")}, or digits from 0 to ${last}`;
  }
  return check?.(values, size);
}

function unknownStep(verb: string, verbs: readonly string[]): string {
  const given = verb.toLowerCase();
  const spelled = verbs.find((each) => each.toLowerCase() === given);
  if (spelled !== undefined) return `the step is spelled ${spelled}`;
  const similar = verbs.filter((each) => each.toLowerCase().startsWith(given.slice(0, 2)));
  const advice = similar.length > 0 ? `similar: ${similar.join(", ")}; ` : "";
  return `there is no such step; ${advice}raft-stress help plans leads to the list`;
}
