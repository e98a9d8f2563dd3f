// The base class with which scenarios generate their plans.
import { hashString32, RandomStream } from "@raft-stress/results";
import type { Step } from "./language.ts";

type Value = string | number | readonly number[];

/** Writes the steps of any kind of plan. */
export class StepWriter<Verb extends string> extends RandomStream {
  readonly steps: Step[] = [];

  /** The seed has 16 hexadecimal digits. */
  constructor(seed: string, test: string) {
    const half = (offset: number) => Number.parseInt(seed.slice(offset, offset + 8), 16) | 0;
    super({ high: half(0), low: half(8) }, hashString32(test));
  }

  /** Adds a step, unless a value is empty or 0. A list of numbers is a set of servers. */
  add(verb: Verb, ...values: readonly Value[]): this {
    const texts = values.map((value) =>
      typeof value === "object" ? value.toSorted().join("") : String(value),
    );
    if (!texts.includes("") && !values.includes(0)) this.steps.push([verb, ...texts]);
    return this;
  }

  /** Repeats `round` until the plan has grown by at least `steps` steps. */
  rounds(steps: number, round: () => void): void {
    const end = this.steps.length + steps;
    while (this.steps.length < end) round();
  }

  /**
   * Returns an integer from a log-uniform distribution, in which each magnitude is equally likely.
   */
  logUniformInt(min: number, max: number): number {
    return Math.floor(this.logUniform(min, max + 1));
  }
}
