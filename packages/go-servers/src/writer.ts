// Writes the steps of a generated plan for real servers.

import { StepWriter } from "@raft-stress/plans";
import type { System } from "./record.ts";
import { clusterRoles, maxServers, msRange } from "./values.ts";

export type EndStep = readonly [verb: string, ...values: string[]];

export class ClusterWriter extends StepWriter<string> {
  readonly system: System;
  /** The role letters of the initial members, the leader first. */
  readonly roles: readonly string[];
  /** The steps that will end the active faults. */
  readonly pendingEndSteps: EndStep[] = [];
  /** The digits of the servers that the steps so far may have added. */
  readonly addedServers: string[] = [];
  /** The digits of the minority whose disks may be damaged. */
  readonly damageableServers: readonly string[];
  readonly #maxWrites = this.logUniformInt(8, 64);
  #gapMs = 0;

  constructor(seed: string, test: string, system: System) {
    super(seed, test);
    this.system = system;
    this.roles = [...clusterRoles.slice(0, system.servers)];
    const digits = this.roles.map((_, id) => String(id));
    this.damageableServers = this.shuffled(digits).slice(0, (system.servers - 1) >> 1);
  }

  /** All initial members except the leader, as a set. */
  get followers(): string {
    return this.roles.slice(1).join("");
  }

  has(method: string): boolean {
    return this.system.methods.includes(method);
  }

  /** Returns a random number of milliseconds between `min` and `max` election timeouts. */
  ms(min: number, max: number): number {
    const { electionMs } = this.system;
    const chosen = Math.round(this.logUniform(min * electionMs, max * electionMs));
    return Math.min(Math.max(1, chosen), msRange[1]);
  }

  wait(min: number, max: number): this {
    return this.add("wait", this.ms(min, max));
  }

  /** Returns a number of writes. A plan's bursts are similar, so that logs have similar lengths. */
  burstSize(): number {
    return this.logUniformInt(this.#maxWrites / 2, this.#maxWrites);
  }

  /** Makes each client send a request about every `gapMs`. 0 stops the clients. */
  setLoad(gapMs: number): void {
    if (gapMs === this.#gapMs) return;
    if (gapMs === 0) this.add("quiet");
    else this.add("load", gapMs);
    this.#gapMs = gapMs;
  }

  /** Returns a random subset, which is empty only if `choices` is. */
  subset<T>(choices: readonly T[]): readonly T[] {
    const chosen = choices.filter(() => this.chance(50));
    return chosen.length > 0 || choices.length === 0 ? chosen : [this.pick(choices)];
  }

  /** Sometimes writes large values, so that snapshots take many packets and disk writes. */
  growState(): void {
    if (this.has("LargeValueSize") && this.chance(50))
      this.add("writeLarge", "L", this.logUniformInt(4, 32)).wait(0.5, 1);
  }

  /** Changes and deletes what a lagging server has, so that its Restore must replace its state. */
  outdateKeys(): this {
    this.add("overwrite", "L");
    return this.has("Delete") ? this.add("delete", "L", 2) : this;
  }

  /** Adds a step that begins to add a server. */
  addServer(verb: "add" | "addLearner"): void {
    this.add(verb);
    const next = this.system.servers + this.addedServers.length;
    // The driver skips an addition while another is in progress, so later digits may not exist.
    if (this.addedServers.length < 2 && next < maxServers) this.addedServers.push(String(next));
  }

  /** Ends the active faults in random order. Calls `afterEach` after each step. */
  endFaults(afterEach?: () => void): void {
    for (const [verb, ...values] of this.shuffled(this.pendingEndSteps.splice(0))) {
      this.add(verb, ...values);
      afterEach?.();
    }
  }

  /** Returns a random follower, or L if there is no other server. */
  follower(): string {
    if (this.addedServers.length > 0 && this.chance(20)) return this.pick(this.addedServers);
    return this.roles.length > 1 ? this.pick(this.roles.slice(1)) : "L";
  }

  /** Returns one of the other servers, or all; empty if there is none. */
  othersOf(server: string): string {
    const others = this.roles.filter((role) => role !== server);
    return others.length === 0 || this.chance(50) ? others.join("") : this.pick(others);
  }
}
