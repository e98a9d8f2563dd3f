// What the plans for real servers are written with.

import { StepWriter } from "../plans/writer.ts";
import type { System } from "./record.ts";
import { clusterRoles } from "./values.ts";

export type End = readonly [verb: string, ...values: string[]];

export class ClusterWriter extends StepWriter<string> {
  readonly system: System;
  /** The letters of the first members, the leader first. */
  readonly roles: readonly string[];
  /** The steps that will end the faults so far. */
  readonly pendingEnds: End[] = [];
  readonly #mostWrites = this.about(8, 64);
  #gapMs = 0;

  constructor(seed: string, test: string, system: System) {
    super(seed, test);
    this.system = system;
    this.roles = [...clusterRoles.slice(0, system.servers)];
  }

  has(method: string): boolean {
    return this.system.methods.includes(method);
  }

  /** Returns milliseconds between two numbers of election timeouts. */
  ms(least: number, most: number): number {
    const { electionMs } = this.system;
    return Math.max(1, Math.round(this.logUniform(least * electionMs, most * electionMs)));
  }

  wait(least: number, most: number): this {
    return this.add("wait", this.ms(least, most));
  }

  /** Returns a number of writes. Those of one plan are alike, so that logs end near each other. */
  burst(): number {
    return this.about(this.#mostWrites / 2, this.#mostWrites);
  }

  /** Lets each client call about every `gapMs`; with 0, never. */
  setLoad(gapMs: number): void {
    if (gapMs === this.#gapMs) return;
    if (gapMs === 0) this.add("quiet");
    else this.add("load", gapMs);
    this.#gapMs = gapMs;
  }

  /** Returns each choice with a chance of a half, and at least one. */
  some<T>(choices: readonly T[]): readonly T[] {
    const chosen = choices.filter(() => this.chance(50));
    return chosen.length > 0 || choices.length === 0 ? chosen : [this.pick(choices)];
  }

  /** Returns L if there is no other server. */
  follower(): string {
    return this.roles.length > 1 ? this.pick(this.roles.slice(1)) : "L";
  }

  /** Returns one of the other servers, or all; empty if there is none. */
  othersOf(server: string): string {
    const others = this.roles.filter((role) => role !== server);
    return others.length === 0 || this.chance(50) ? others.join("") : this.pick(others);
  }
}
