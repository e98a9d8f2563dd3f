// Describes a plan in English.

import { formatSeconds } from "@raft-stress/results";
import type { ExecutedStep } from "./executed.ts";
import type { Language, Step } from "./language.ts";
import { parseSteps, sizeOf } from "./text.ts";

type Plan = readonly Step[];

function formatList(items: readonly string[]): string {
  return items.length < 2 ? items.join("") : `${items.slice(0, -1).join(", ")} and ${items.at(-1)}`;
}

/** `executed` is the same set with its role letters resolved to digits. */
function describeSet({ roles }: Language, set: string, executed = set): string {
  if (set === "all") return "all servers";
  const describeServer = (server: string, index: number) =>
    server in roles
      ? roles[server] + (executed[index] === server ? "" : ` (S${executed[index]})`)
      : `S${server}`;
  return formatList([...set].map(describeServer));
}

function describeGroups(language: Language, plan: Plan, groups: string, executed: string): string {
  const executedSets = executed.split("/");
  const added = plan.filter(([verb]) => language.definitions[verb]!.addsServer).length;
  const namedCount = new Set(executed.replaceAll("/", "")).size;
  const hasRest = !groups.includes("all") && namedCount < sizeOf(plan) + added;
  const sets = groups
    .split("/")
    .map((set, index) => describeSet(language, set, executedSets[index]));
  return [...sets, ...(hasRest ? ["the others"] : [])].join(" | ");
}

function describeStep(
  language: Language,
  plan: Plan,
  [verb, ...values]: Step,
  executed: readonly string[],
): string {
  const { values: kinds, describe } = language.definitions[verb]!;
  const shown = values.map((value, index) => {
    if (kinds[index] === "servers") return describeSet(language, value, executed[index]);
    return kinds[index] === "groups"
      ? describeGroups(language, plan, value, executed[index] ?? value)
      : value;
  });
  return describe(...shown);
}

/**
 * Describes each step and the end of the plan, naming the servers that roles resolved to in the
 * run.
 */
export function describePlan(
  language: Language,
  plan: string,
  executed: readonly ExecutedStep[],
): readonly string[] {
  const steps = parseSteps(language, plan);
  const descriptions = steps.map((step, index) => {
    const { values = [], winner } = executed.find(({ position }) => position === index) ?? {};
    const end = winner === undefined || winner === step[1] ? "" : ` (S${winner})`;
    return describeStep(language, steps, step, values) + end;
  });
  return [...descriptions, language.end];
}

/**
 * Returns a line for each step. If `executed` is given, the lines have timestamps instead of waits,
 * and stop at the step in which the run ended.
 */
export function planLines(
  language: Language,
  plan: string,
  executed: readonly ExecutedStep[] = [],
): readonly string[] {
  const [steps, lines] = [parseSteps(language, plan), describePlan(language, plan, executed)];
  const byPosition = new Map(executed.map((step) => [step.position, step]));
  const last = executed.at(-1)?.position;
  if (last === undefined) return lines;
  // Timestamps make `wait` steps redundant, and a repeated step is explained only the first time.
  const isShown = (index: number) => index === last || steps[index]![0] !== "wait";
  const shorten = (line: string, index: number) => {
    const [first, rest] = line.split(": until");
    return rest && lines.slice(0, index).some((it) => it.endsWith(rest)) ? first : line;
  };
  const timeOf = (index: number) => formatSeconds(byPosition.get(index)?.atMs ?? 0);
  return lines
    .slice(0, last + 1)
    .map((line, index) => `${timeOf(index).padStart(timeOf(last).length)}  ${shorten(line, index)}`)
    .filter((_, index) => isShown(index));
}

/** The steps that only wait, check, heal or make clients work. */
const routine =
  /^(?:wait|(?:work)?load|quiet|progress|successor|submit\w*|agree|heal|calm|start|resume)$/;

/** Returns the indices of the `planLines` whose steps may have caused a failure. */
export function faultLines(
  language: Language,
  plan: string,
  executed: readonly ExecutedStep[],
): readonly number[] {
  const last = executed.at(-1)?.position;
  return parseSteps(language, plan)
    .filter(([verb], index) => last === undefined || (index <= last && verb !== "wait"))
    .flatMap(([verb], line) => {
      const { part } = language.definitions[verb]!;
      return routine.test(verb) || part === "request" || part === "episode" ? [] : line;
    });
}
