// Chooses among the candidates for a Raft's state. A run reads only one for each part, because the
// fields that are read decide when the state settles. So each choice has a trial run of its own.

import type { StateReading } from "@raft-stress/go/raft";
import { type Figure2Part, figure2Parts, type NodeCandidate } from "@raft-stress/go/raft";

/** The positions among the candidates. One that is absent is 0. */
export type FieldChoice = Readonly<Partial<Record<"node" | Figure2Part, number>>>;

interface Attempt {
  /** Undefined for the first candidates. */
  readonly choice: FieldChoice | undefined;
  readonly reading: StateReading | undefined;
}

type Trial = (choice: FieldChoice) => Promise<StateReading | undefined>;

/** The parts that each input of the invariants is made of. */
const partsOf = {
  role: ["Role", "CurrentTerm"],
  vote: ["VotedFor"],
  log: ["Log", "CommitIndex"],
} as const;
type Input = keyof typeof partsOf;

/** Limits what every command costs if no candidate is right. */
const maxTrialsPerInput = 6;

/** See choose in runtime/rafts/own/candidates.go. */
export function choiceText(choice: FieldChoice): string {
  return (["node", ...figure2Parts] as const).map((key) => choice[key] ?? 0).join("");
}

/** `first` is the reading of the first candidates. They stay unless others are better. */
export async function chooseFields(
  candidates: readonly NodeCandidate[],
  first: StateReading | undefined,
  trial: Trial,
): Promise<Attempt> {
  let best: Attempt = { choice: undefined, reading: first };
  if (candidates.length === 0) return best;
  for (const input of ["role", "vote", "log"] as const) {
    if (!supplies(best, input)) best = await search(input, best, candidates, trial);
    if (!supplies(best, "role")) break;
  }
  return best;
}

function supplies({ reading }: Attempt, input: Input): boolean {
  return reading !== undefined && (reading.gaps.role ?? reading.gaps[input]) === undefined;
}

/** Tries the choices that are nearest to `start` first. */
async function search(
  input: Input,
  start: Attempt,
  candidates: readonly NodeCandidate[],
  trial: Trial,
): Promise<Attempt> {
  const queue = successorsOf(start, input, candidates);
  const tried = new Set<string>();
  let fallback = start;
  for (const choice of queue) {
    if (tried.size === maxTrialsPerInput) break;
    if (tried.has(choiceText(choice))) continue;
    tried.add(choiceText(choice));
    const attempt = { choice, reading: await trial(choice) };
    if (supplies(attempt, input)) return attempt;
    // Why the store in use was rejected says more than that an unused one was not found.
    if (input === "log" && !hasLog(fallback) && hasLog(attempt)) fallback = attempt;
    queue.push(...successorsOf(attempt, input, candidates));
  }
  return fallback;
}

const hasLog = (attempt: Attempt) =>
  supplies(attempt, "role") && attempt.reading?.fields.Log !== undefined;

function successorsOf(
  { choice = {}, reading }: Attempt,
  input: Input,
  candidates: readonly NodeCandidate[],
): FieldChoice[] {
  const { node = 0 } = choice;
  const successors: FieldChoice[] = [];
  for (const part of partsOf[input]) {
    const next = (choice[part] ?? 0) + 1;
    const exists = next < candidates[node]!.parts[part].length;
    if (exists && reading?.suspects?.includes(part)) successors.push({ ...choice, [part]: next });
  }
  if (input === "role" && node + 1 < candidates.length) successors.push({ node: node + 1 });
  return successors;
}
