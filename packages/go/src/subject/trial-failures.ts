// Besides the runs that the user asks for, trial runs examine the tested code: its servers, its
// messages and its need for speed. They have fixed seeds and their own plan and schedule.

import type { Variation } from "@raft-stress/engine/run/variation";
import { withProof } from "@raft-stress/results";
import type { RepeatCommand } from "@raft-stress/runner";
import type { GoRunner } from "../go-runner.ts";
import { discard, hasNoVerdict, type JudgedRun } from "./virtual-runs.ts";

/** Keeps the first failed trial run of each test and cause, until the command counts it. */
export class TrialFailures {
  readonly #runner: GoRunner;
  readonly #repeat: (variation: Variation) => RepeatCommand;
  readonly #announce: (line: string) => void;
  readonly #seen = new Set<string>();
  readonly #kept: JudgedRun[] = [];

  constructor(
    runner: GoRunner,
    repeat: (variation: Variation) => RepeatCommand,
    announce: (line: string) => void,
  ) {
    this.#runner = runner;
    this.#repeat = repeat;
    this.#announce = announce;
  }

  /** Keeps or discards a trial run. `variation` is how it differs from the command's own runs. */
  add(judged: JudgedRun, variation: Variation): void {
    const { job, failure } = judged.result;
    const causes = [failure, ...(failure?.further ?? [])].map((each) => each?.cause);
    const key = JSON.stringify([job.test, causes]);
    if (
      failure === undefined ||
      hasNoVerdict(judged) ||
      this.#runner.kindOf(job.test).isTesterRace?.(failure) ||
      this.#seen.has(key)
    ) {
      discard(judged);
      return;
    }
    this.#seen.add(key);
    const command = this.#repeat(variation)(job.test, job.seed);
    const proof = { type: "trial", sentence: "this failure is from a trial run", command };
    // A negative iteration is none that --resume or `merge` expects.
    const numbered = { ...job, iteration: -this.#seen.size };
    const result = {
      ...judged.result,
      job: numbered,
      variation,
      failure: withProof(failure, proof),
    };
    this.#kept.push({ ...judged, result });
    this.#announce(
      `a trial run failed: ${failure.headline ?? failure.cause}\n  replay: ${command}`,
    );
  }

  /** The caller must `discard` the runs. */
  take(): readonly JudgedRun[] {
    return this.#kept.splice(0);
  }
}
