// With --race, a simulated run may lack the race detector: WebAssembly has none, and it makes some
// tests too slow for the native engine. The first such runs of each test are then repeated in real
// time, with the detector. A job still has one result, so shards and workers need know nothing.

import type { Job } from "@raft-stress/results";
import type { BatchEnd, Turn } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import type { CompiledTests } from "../compile.ts";
import { repeatedAloneFact } from "./collisions.ts";
import { loadError, needsCgo } from "./go-package.ts";
import type { RealTimeTests } from "./real-time-tests.ts";

/** The detector reports a race whether or not it does harm, so a few runs find most. */
const runsPerTest = 3;
/** A test gets fewer runs if they have taken this long, in real milliseconds. */
const enoughMs = 60_000;

type OnResult = (result: RunResult) => void;

/** `simulated` is the job's result. It is absent if a run in real time has failed, or not ended. */
interface DetectorEnd {
  readonly end: BatchEnd;
  readonly simulated?: RunResult | undefined;
}

/** Compiles tests without the detector again, for real time. Throws UserError. */
export async function prepareDetector(
  { engine, isLab, startsPrograms }: CompiledTests,
  selected: readonly TestInfo[],
  realTime: RealTimeTests,
): Promise<void> {
  if (engine === "native") throw loadError(needsCgo);
  // The labs' tester cannot start its servers on Windows.
  if (process.platform === "win32" && isLab && startsPrograms)
    throw loadError("--race: on Windows, this lab has no race detector; use WSL or Docker");
  if (selected.some(({ isBeyond }) => !isBeyond))
    await realTime.open("WebAssembly has no race detector");
}

export class DetectorRuns {
  readonly #realTime: RealTimeTests;
  readonly #replayCommand: (job: Job) => string;
  /** By test, the durations of the runs that have ended with the detector. */
  readonly #durationsMs = new Map<string, readonly number[]>();
  /** The tests that `go test -race` skips or does not compile. */
  readonly #skipped = new Set<string>();

  /** `replayCommand` repeats a run in real time. */
  constructor(realTime: RealTimeTests, replayCommand: (job: Job) => string) {
    this.#realTime = realTime;
    this.#replayCommand = replayCommand;
  }

  /** Adds the detector to a simulated run, if it needs that. `onFailure` gets a failed run. */
  async complete(simulated: RunResult, turn: Turn, onFailure: OnResult): Promise<DetectorEnd> {
    const { job, outcome, isSkipped, plan, lostChecks = [], evidence } = simulated;
    const done = { type: "done" } as const;
    // Fault plans exist only in the simulation.
    const canRepeat = outcome === "pass" && !isSkipped && plan === undefined;
    if (!canRepeat || !lostChecks.includes(raceDetector)) return { end: done, simulated };
    const skipped = { end: done, simulated: { ...simulated, isSkipped: true } };
    if (this.#skipped.has(job.test)) return skipped;
    if (this.#hasEnoughRuns(job.test)) return { end: done, simulated };

    const first = await this.#run(job, () => turn.hasOverlapped, onFailure);
    if (first.isSuspect) await turn.becomeAlone();
    const { end, result } = first.isSuspect ? await this.#run(job, () => false, onFailure) : first;
    if (result === undefined) return { end };
    if (isLeftOut(result)) {
      this.#skipped.add(job.test);
      return skipped;
    }
    this.#durationsMs.set(job.test, [...(this.#durationsMs.get(job.test) ?? []), result.realMs]);
    if (result.outcome !== "pass") return { end };
    const excused = first.isSuspect ? [repeatedAloneFact(first.result!)] : [];
    const completed: RunResult = {
      ...simulated,
      lacksRaceDetector: undefined,
      lostChecks: lostChecks.filter((check) => check !== raceDetector),
      evidence: { ...evidence!, checks: [...evidence!.checks, "raceDetector"] },
      facts: [...(simulated.facts ?? []), ...excused],
    };
    return { end, simulated: completed };
  }

  #hasEnoughRuns(test: string): boolean {
    const all = this.#durationsMs.get(test) ?? [];
    return all.length >= runsPerTest || all.reduce((sum, ms) => sum + ms, 0) >= enoughMs;
  }

  /** The user has asked only for simulated runs in parallel, and those have their own ports. */
  async #run(job: Job, hasOverlapped: () => boolean, onFailure: OnResult) {
    let [result, isSuspect] = [undefined as RunResult | undefined, false];
    const end = await this.#realTime.runWithDetector(job, (real) => {
      result = real;
      if (real.failure === undefined || isLeftOut(real)) return;
      isSuspect = real.failure.kind !== "race" && hasOverlapped();
      const sentence = "this failure is from a run in real time, which has the race detector";
      const proof = { type: "realTime", sentence, command: this.#replayCommand(job) };
      if (!isSuspect) onFailure({ ...real, lostChecks: [], failure: { ...real.failure, proof } });
    });
    return { end, result, isSuspect };
  }
}

const raceDetector = "the race detector";

function isLeftOut({ isSkipped, failure }: RunResult): boolean {
  return isSkipped === true || failure?.id?.check === "no-test";
}
