// Ways to shrink a plan other than by removing steps.
import type { Language, Step } from "./language.ts";
import { BadPlan, formatPlan, parseSteps, sizeOf } from "./text.ts";

type Plan = readonly Step[];

export function isValid(language: Language, steps: Plan): boolean {
  try {
    return parseSteps(language, formatPlan(steps)).length > 0;
  } catch (error) {
    if (error instanceof BadPlan) return false;
    throw error;
  }
}

/** Renumbers the remaining servers, and drops the steps that involve only removed ones. */
function withoutServers(language: Language, steps: Plan, removed: readonly number[]): Plan {
  const renumbered = (digit: string) => {
    const id = Number(digit);
    return removed.includes(id) ? "" : String(id - removed.filter((each) => each < id).length);
  };
  const [, ...rest] = steps.map(([verb, ...values]): Step => {
    const changed = (value: string, index: number) =>
      typeof language.definitions[verb]!.values[index] === "string"
        ? value.replace(/\d/g, renumbered).split("/").filter(Boolean).join("/")
        : value;
    return [verb, ...values.map(changed)];
  });
  const head: Step = [steps[0]![0], String(sizeOf(steps) - removed.length)];
  return [head, ...rest.filter((step) => !step.includes(""))];
}

/** The maximum number of server subsets to try removing. */
const maxServerChoices = 4;

/** Returns plans with fewer servers, removing the least mentioned first. An odd size stays odd. */
export function withFewerServers(language: Language, steps: Plan): readonly Plan[] {
  if (!language.canDropServers) return [];
  const size = sizeOf(steps);
  const sets = steps
    .flatMap(([verb, ...values]) =>
      values.filter((_, index) => typeof language.definitions[verb]!.values[index] === "string"),
    )
    .join("");
  const ids = Array.from({ length: size }, (_, id) => id);
  const pairs = ids.flatMap((a) => ids.slice(a + 1).map((b) => [a, b]));
  const singles = size % 2 === 0 ? ids.map((id) => [id]) : [];
  const mentions = (removed: readonly number[]) =>
    [...sets].filter((c) => removed.includes(+c)).length;
  const plans = [singles, pairs].flatMap((choices) =>
    choices
      .toSorted((a, b) => mentions(a) - mentions(b))
      .slice(0, maxServerChoices)
      .map((removed) => withoutServers(language, steps, removed)),
  );
  return [
    ...new Map(
      plans.filter((plan) => isValid(language, plan)).map((plan) => [formatPlan(plan), plan]),
    ).values(),
  ];
}

/** Returns plans in which one step is simpler, the simplest first. */
export function withSimplerStep(language: Language, steps: Plan, index: number): readonly Plan[] {
  const [step, next] = [steps[index]!, steps[index + 1]];
  const [verb] = step;
  const { values, isAdditive, shrinksCount } = language.definitions[verb]!;
  const numberIndex = 1 + values.findIndex((kind) => typeof kind !== "string");
  const replaceSteps = (count: number, other: Step) => steps.toSpliced(index, count, other);
  const isSum = verb === next?.[0] && isAdditive;
  const number = Number(step[numberIndex]);
  // Durations are not shrunk: a shorter wait is no clearer, and fails with fewer seeds.
  const counts = shrinksCount ? new Set([1, number >> 2, number >> 1, number - 1]) : [];
  return [
    ...(isSum ? [replaceSteps(2, [verb, String(number + Number(next[1]))])] : []),
    ...[...counts]
      .filter((count) => count < number)
      .map((count) =>
        replaceSteps(1, [verb, ...step.slice(1).with(numberIndex - 1, String(count))]),
      ),
  ].filter((plan) => isValid(language, plan));
}

/** Merges consecutive waits, which does not change the time of any other step. */
export function withMergedWaits(language: Language, steps: Plan): Plan {
  const merged: Step[] = [];
  for (const step of steps) {
    const [verb, number] = merged.at(-1) ?? [];
    const sum: Step = [step[0], String(Number(number) + Number(step[1]))];
    const { isAdditive, values } = language.definitions[step[0]]!;
    if (isAdditive && verb === step[0] && Number(sum[1]) <= Number(values[0]![1]))
      merged[merged.length - 1] = sum;
    else merged.push(step);
  }
  return merged;
}

/** Returns plans that drop the early episodes but keep their settings, shortest plan first. */
export function withoutEarlyEpisodes(language: Language, steps: Plan): readonly Plan[] {
  const partOf = ([verb]: Step) => language.definitions[verb]!.part;
  // Settings with different names, such as those of two workloads, are independent.
  const keyOf = (step: Step) => String(step.slice(0, Math.max(1, step.length - 1)));
  const plans = steps.flatMap((step, index) => {
    if (partOf(step) !== "episode" || index === steps.length - 1) return [];
    const settings = steps.slice(0, index).filter((each) => partOf(each) === "setting");
    const latest = settings.filter(
      (each, i) => !settings.slice(i + 1).some((later) => keyOf(later) === keyOf(each)),
    );
    return [[steps[0]!, ...latest, ...steps.slice(index + 1)]];
  });
  return plans.filter((plan) => isValid(language, plan)).reverse();
}
