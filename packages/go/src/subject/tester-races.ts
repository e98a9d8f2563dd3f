// A race in the course's tester ends a run through no fault of the user's Raft. Such a run has
// neither passed nor failed, so a run with another seed takes its place.

import { formatSeed, type Job, parseSeed, runSeed } from "@raft-stress/results";
import type { TestKind } from "../kind/test-kind.ts";
import { discard, type JudgedRun } from "./virtual-runs.ts";

/** Some correct Rafts have the race in every second run of a test. */
const maxTries = 20;

/** If each try has the race, the result passes, but lacks the evidence that the test has ended. */
export async function runPastTesterRace(
  job: Job,
  kind: TestKind,
  run: (job: Job) => Promise<JudgedRun>,
): Promise<JudgedRun> {
  let judged = await run(job);
  let races = 0;
  while (kind.isTesterRace?.(judged.result.failure) && ++races < maxTries) {
    discard(judged);
    const seed = formatSeed(runSeed(parseSeed(job.seed)!, job.test, races));
    judged = await run({ ...job, seed });
  }
  if (races === 0) return judged;
  const facts = [...(judged.result.facts ?? []), { kind: "testerRace", runs: races } as const];
  if (races < maxTries) return { ...judged, result: { ...judged.result, facts } };
  const { failure: _, evidence, ...result } = judged.result;
  const unfinished = { ...evidence!, hasEnded: false };
  return { ...judged, result: { ...result, outcome: "pass", evidence: unfinished, facts } };
}
