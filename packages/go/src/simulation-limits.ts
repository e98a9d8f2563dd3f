// A plain test may need more than the simulation has: a service of the real machine, more memory or
// a deeper stack. That is known only after a run, and the test then runs in real time.
import { isViolation } from "@raft-stress/results";
import type { GoRun } from "./go-run.ts";
import { LocalServices } from "./local-services.ts";

type Resource = "memory" | "stack";

/** Further runs of the test, whose output is discarded. */
export interface Repetitions {
  /** The same run again. */
  same(): Promise<GoRun>;
  /** A run with another seed, and without delays. */
  ordinary(): Promise<GoRun>;
}

/** A run that ends in less than this fraction of another's CPU time cannot have used its memory. */
const quickFraction = 1 / 4;

export class SimulationLimits {
  readonly #isWasm: boolean;
  readonly #services = new LocalServices();
  /** By test and resource, whether ordinary runs stay within the limit. */
  readonly #runaways = new Map<string, boolean>();

  constructor(engine: "native" | "wasm") {
    this.#isWasm = engine === "wasm";
  }

  /** Returns how the sentence "The test ..." continues, if a run has met such a limit. */
  async whyRealTime(test: string, run: GoRun, repeat: Repetitions): Promise<string | undefined> {
    const { stopped, verdict } = run;
    if (stopped === "closed" || stopped === "unsimulated" || stopped === "unreadable") return;
    // These are bugs whatever the run has lacked.
    if (verdict.failure?.kind === "race" || isViolation(verdict.failure)) return;
    const service = await this.whyServiceIsNeeded(run);
    const resource = this.#exhaustedBy(run);
    if (service !== undefined || resource === undefined) return service;
    if (await this.#isRunaway(test, resource, run, repeat)) return undefined;
    return resource === "stack"
      ? "needs a deeper stack than WebAssembly has"
      : `needs more than ${run.memoryLimitBytes! / 1024 ** 3} GB of memory`;
  }

  async whyServiceIsNeeded(run: Pick<GoRun, "refusedDials">): Promise<string | undefined> {
    const address = await this.#services.among(run.refusedDials);
    return address && `connects to a service on this machine, at ${address}`;
  }

  #exhaustedBy({ stopped, verdict, hasExhaustedHostStack }: GoRun): Resource | undefined {
    if (hasExhaustedHostStack) return "stack";
    // On WebAssembly, Go itself notices that its memory cannot grow.
    const lacksMemory = this.#isWasm && verdict.failure?.kind === "memory";
    return stopped === "memory" || lacksMemory ? "memory" : undefined;
  }

  /**
   * Reports whether only this schedule makes the test allocate or recurse without end. That is a
   * bug, which runs in real time would probably miss.
   */
  async #isRunaway(test: string, resource: Resource, run: GoRun, repeat: Repetitions) {
    const key = `${resource} ${test}`;
    const known = this.#runaways.get(key);
    if (known !== undefined) return known;
    const ordinary = await repeat.ordinary();
    // Without an answer, the failure counts.
    if (ordinary.stopped === "closed" || ordinary.stopped === "late") return true;
    // A test near a limit exceeds it only sometimes. Its memory is measured at intervals, and its
    // frames get smaller once the module is optimised.
    const isRunaway =
      this.#exhaustedBy(ordinary) === undefined &&
      (resource === "memory"
        ? ordinary.cpuMs < quickFraction * run.cpuMs
        : this.#exhaustedBy(await repeat.same()) === resource);
    this.#runaways.set(key, isRunaway);
    return isRunaway;
  }
}
