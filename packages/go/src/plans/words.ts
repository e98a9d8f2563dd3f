// A plan in plain words.
import { languageOf, meanings, parsePlan, type Step, sizeOf } from "./steps.ts";
import type { TakenStep } from "./taken.ts";

type Plan = readonly Step[];

function listed(words: readonly string[]): string {
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
}

/** `taken`: the set as the run has taken it, with digits for L and F. */
function setWords(plan: Plan, set: string, taken = set): string {
  const { roles } = languageOf(plan);
  if (set === "all") return "all servers";
  const named = (one: string, at: number) =>
    one in roles ? roles[one] + (taken[at] === one ? "" : ` (S${taken[at]})`) : `S${one}`;
  return listed([...set].map(named));
}

function groupWords(plan: Plan, groups: string, taken: string): string {
  const takenSets = taken.split("/");
  const hasRest = !groups.includes("all") && new Set(taken.replaceAll("/", "")).size < sizeOf(plan);
  const sets = groups.split("/").map((set, at) => setWords(plan, set, takenSets[at]));
  return [...sets, ...(hasRest ? ["the others"] : [])].join(" | ");
}

function stepWords(plan: Plan, [verb, ...values]: Step, taken: readonly string[]): string {
  const { values: kinds, words } = languageOf(plan).meanings[verb]!;
  const shown = values.map((value, at) => {
    if (kinds[at] === "servers") return setWords(plan, value, taken[at]);
    return kinds[at] === "groups" ? groupWords(plan, value, taken[at] ?? value) : value;
  });
  return words(...shown);
}

/** Returns the words for each step and for the end, with the servers that a run has `taken`. */
export function planWords(plan: string, taken: readonly TakenStep[]): readonly string[] {
  const steps = parsePlan(plan);
  const words = steps.map((step, at) => {
    const { values = [], winner } = taken.find(({ position }) => position === at) ?? {};
    const end = winner === undefined || winner === step[1] ? "" : ` (S${winner})`;
    return stepWords(steps, step, values) + end;
  });
  return [...words, languageOf(steps).end];
}

/**
 * Returns a line for each step. With the steps that a run has `taken`, the lines have its times in
 * place of its waits, and end with the step in which it ended.
 */
export function planLines(plan: string, taken: readonly TakenStep[] = []): readonly string[] {
  const [steps, lines] = [parsePlan(plan), planWords(plan, taken)];
  const byPosition = new Map(taken.map((step) => [step.position, step]));
  const last = taken.at(-1)?.position;
  if (last === undefined) return lines;
  // The times show the waits, and one explanation of a step is enough.
  const isShown = (at: number) => at === last || steps[at]![0] !== "wait";
  const short = (line: string, at: number) => {
    const [first, rest] = line.split(": until");
    return rest && lines.slice(0, at).some((it) => it.endsWith(rest)) ? first : line;
  };
  const timeOf = (at: number) => `${((byPosition.get(at)?.atMs ?? 0) / 1000).toFixed(3)} s`;
  return lines
    .slice(0, last + 1)
    .map((line, at) => `${timeOf(at).padStart(timeOf(last).length)}  ${short(line, at)}`)
    .filter((_, at) => isShown(at));
}

/** Returns a sentence on the faults among the first steps that the course never causes, or none. */
export function planNotes(plan: string, taken = Infinity): readonly string[] {
  const steps = parsePlan(plan).slice(0, taken);
  if (steps[0]?.[0] === "cluster") return [];
  const overlaps = ([verb, groups = ""]: Step) => verb === "split" && /([\dLF]).*\1/.test(groups);
  const never = new Set([
    ...(sizeOf(steps) % 2 === 0 ? ["have an even number of servers"] : []),
    ...(steps.some(overlaps) ? ["connect a server to two sides of a partition"] : []),
    ...steps.flatMap(([verb]) => meanings[verb]!.never ?? []),
  ]);
  if (never.size === 0) return [];
  return [`unlike this plan, the course's tests never ${[...never].join(", or ")}`];
}
