// What the scenarios write their plans with.
import { hashString32, RandomStream } from "@raft-stress/harness/random";
import type { Step, Verb } from "./steps.ts";

type Value = string | number | readonly number[];

/** The course's tests allow election timeouts of about this length. */
export const electionMs = 1000;

/** Writes the steps of any kind of plan. */
export class StepWriter<Verb extends string> extends RandomStream {
  readonly steps: Step[] = [];

  /** The seed has 16 hexadecimal digits. */
  constructor(seed: string, test: string) {
    const half = (at: number) => Number.parseInt(seed.slice(at, at + 8), 16) | 0;
    super({ high: half(0), low: half(8) }, hashString32(test));
  }

  /** Adds a step. A list of numbers is a set of servers. A step for none or 0 is left out. */
  add(verb: Verb, ...values: readonly Value[]): this {
    const texts = values.map((value) =>
      typeof value === "object" ? value.toSorted().join("") : String(value),
    );
    if (!texts.includes("") && !values.includes(0)) this.steps.push([verb, ...texts]);
    return this;
  }

  /** Repeats a round until the plan has so many more steps. */
  rounds(steps: number, round: () => void): void {
    const end = this.steps.length + steps;
    while (this.steps.length < end) round();
  }

  /** Returns a whole number. Small ones are as likely as large ones: 1 or 2 as 100 to 200. */
  about(least: number, most: number): number {
    return Math.floor(this.logUniform(least, most + 1));
  }
}

/** Writes the plan of a lab. */
export class PlanWriter extends StepWriter<Verb> {
  size = 0;

  wait(leastMs: number, mostMs: number): this {
    return this.add("wait", this.about(leastMs, mostMs));
  }

  /** Gives each leader up to so many commands, perhaps none. */
  submit(most = 4): this {
    return this.add("submit", this.chance(20) ? 0 : this.about(1, most));
  }

  /** Lets a leader commit some commands. */
  work(most = 4): this {
    return this.add("elect", "all").submit(most).wait(2, 300);
  }

  split(...groups: readonly (readonly number[])[]): this {
    return this.add("split", groups.map((group) => group.toSorted().join("")).join("/"));
  }

  /** Returns all servers in a random order. */
  servers(): number[] {
    return this.shuffled(Array.from({ length: this.size }, (_, id) => id));
  }

  /** Returns a smallest majority. */
  majority(): number[] {
    return this.servers().slice(0, Math.floor(this.size / 2) + 1);
  }

  /** Returns the leader in half of the cases, and otherwise any server. */
  target(): string {
    return this.chance(50) ? "L" : String(this.below(this.size));
  }
}
