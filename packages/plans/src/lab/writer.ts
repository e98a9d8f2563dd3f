import { StepWriter } from "../writer.ts";
import type { Verb } from "./steps.ts";

/** The course's tests allow election timeouts of about this length. */
export const electionMs = 1000;

/** Adds a round of faults to a plan. */
export type LabFault = (w: PlanWriter) => void;

/** Writes a plan of part X. */
export class PlanWriter extends StepWriter<Verb> {
  size = 0;

  wait(minMs: number, maxMs: number): this {
    return this.add("wait", this.logUniformInt(minMs, maxMs));
  }

  /** Proposes up to `max` commands to each leader, possibly none. */
  submit(max = 4): this {
    return this.add("submit", this.chance(20) ? 0 : this.logUniformInt(1, max));
  }

  /** Lets a leader commit some commands. */
  work(max = 4): this {
    return this.add("elect", "all").submit(max).wait(2, 300);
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
