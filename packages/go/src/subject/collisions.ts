// Parallel runs share the files outside their copies, and the programs that they start. If the user
// has not asked for parallel runs, they must not change a verdict.
import type { CommandFact } from "@raft-stress/results/facts";
import type { RunResult } from "@raft-stress/runner/results";
import type { JudgedRun } from "./virtual-runs.ts";

const keyOf = ({ job, failure }: RunResult) => `${job.test} ${failure?.cause}`;

/** A test that starts a program is not deterministic, so one pass alone does not acquit it. */
const maxRepetitions = 20;

/** Decides which simulated runs are repeated alone, and learns from the repetitions. */
export class Collisions {
  /** Whether a run has had another outcome alone. All later runs are then made alone. */
  hasOccurred = false;
  readonly #checksDeterminism: boolean;
  /** The tests and causes that have failed alone. */
  readonly #confirmed = new Set<string>();

  constructor(checksDeterminism: boolean) {
    this.#checksDeterminism = checksDeterminism;
  }

  /** Reports whether the runs beside this one may have decided its result. */
  isSuspect({ run, result }: JudgedRun): boolean {
    const hasSharedFile = run.sharedFile !== undefined;
    if (result.failure === undefined) return hasSharedFile && this.#checksDeterminism;
    if (result.failure.kind === "race") return false;
    // A lab keeps its state in memory, and may have a long failing run for each test.
    const isLab = run.gaps !== undefined;
    return hasSharedFile || (!isLab && !this.#confirmed.has(keyOf(result)));
  }

  /** Returns how often a suspect run must pass alone. */
  repetitionsOf({ run }: JudgedRun): number {
    return run.sharedFile === undefined ? maxRepetitions : 1;
  }

  /** Returns what the user needs to know about a run and its repetition. */
  compare(beside: JudgedRun, alone: JudgedRun): readonly CommandFact[] {
    if (alone.result.failure) this.#confirmed.add(keyOf(alone.result));
    if (!beside.result.failure || keyOf(beside.result) === keyOf(alone.result)) return [];
    this.hasOccurred = true;
    const { sharedFile } = beside.run;
    const advice = sharedFile ? `. All runs share ${sharedFile}: use t.TempDir()` : "";
    return [repeatedAloneFact(beside.result, `. Later runs were made one at a time${advice}`)];
  }
}

/** Says that a failure is not counted, because the run did not have it alone. */
export function repeatedAloneFact({ job, failure }: RunResult, more = ""): CommandFact {
  const text =
    `${job.test} failed beside other runs, but not when it was repeated alone, so this is not ` +
    `counted: ${failure?.cause}${more}`;
  return { kind: "note", qualifies: "excusedRuns", test: job.test, topic: "repeated alone", text };
}
