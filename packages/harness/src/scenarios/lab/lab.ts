import { Buffer } from "node:buffer";
import { sameCommand } from "@raft-stress/checks/invariants";
import type { ExecutedStep, Step } from "@raft-stress/plans";
import type { StartResult } from "@raft-stress/raft/api";
import type { Goal, RandomStream } from "@raft-stress/results";
import type { ServerList } from "@raft-stress/timeline";
import type { Acceptance, SimCluster } from "../../cluster/cluster.ts";
import type { CountedEvent } from "../../cluster/observer.ts";
import { TestFailure } from "../../sim/errors.ts";
import { randomKeys } from "../../sim/random.ts";
import type { Simulation } from "../../sim/simulation.ts";
import { appliedBy, noAgreement } from "./agreement.ts";
import { expect } from "./expect.ts";
import type { LabTest } from "./lab-test.ts";

/**
 * The time that the course's tester allows for an election, in ms. Most waits are a multiple of it.
 */
export const electionTimeoutMs = 1000;

/** The time limit for a test, in virtual ms. */
export const testLimitMs = 120_000;

/** The upper bound of random commands, which keeps them exact in every encoding. */
const commandBound = Number.MAX_SAFE_INTEGER;

const base64url = Buffer.from(
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_",
  "latin1",
);

/** The cost of a test so far. `commands` counts the new indices that were applied. */
export interface LabCounts {
  readonly seconds: number;
  readonly rpcs: number;
  readonly bytes: number;
  readonly commands: number;
}

/** The result of `wait`. */
interface WaitResult {
  /** The command that was applied. */
  readonly command?: unknown;
  /** Set instead of `command` if a server has moved to a later term. */
  readonly later?: { readonly server: number; readonly term: number };
}

/** The network's and the log's totals at one moment. */
interface Totals extends Omit<LabCounts, "seconds"> {
  readonly atMs: number;
}

/**
 * The tester of the labs: the actions and checks that tests are made of. All times are virtual. A
 * check that does not hold throws a TestFailure with the expected and the observed result.
 */
export class Lab {
  readonly servers: number;
  readonly cluster: SimCluster;
  readonly simulation: Simulation;
  /** The random stream of the test's main task. */
  readonly random: RandomStream;
  /** Set by a user's test. `position` returns the line that it has reached. */
  userScript:
    | {
        readonly step: string | undefined;
        goals(): readonly Goal[];
        position(): string | undefined;
      }
    | undefined = undefined;
  /** Set by a test of part 2X. */
  plan:
    | { readonly steps: readonly Step[]; readonly executed: readonly ExecutedStep[] }
    | undefined = undefined;
  readonly #test: LabTest;
  #step = "set up the cluster";
  /** The totals at the first `begin` and at the latest one. */
  #first: Totals | undefined;
  #latest: Totals = { atMs: 0, rpcs: 0, bytes: 0, commands: 0 };
  /** If undefined, commands are counted by the highest applied index. */
  #countCommands: (() => number) | undefined;
  #closingLine = closingLineOfRaft;
  #finished = false;
  #streams = 0;

  constructor(simulation: Simulation, cluster: SimCluster, test: LabTest) {
    this.simulation = simulation;
    this.cluster = cluster;
    this.servers = cluster.size;
    this.random = simulation.random.stream(randomKeys.tester, 0);
    this.#test = test;
  }

  /** The current step of the test, for reports. */
  get currentStep(): string {
    return this.#step;
  }

  /** Begins a step of the test. Failure reports include the current step. */
  step(description: string): void {
    this.#step = description;
    this.simulation.trace.test(description);
  }

  /** Counts an event that a test may require, and that only its script knows about. */
  count(event: CountedEvent): void {
    this.cluster.monitor?.coverage.count(event);
  }

  // ---- setup and end of a test ----

  /** Configures the network, then boots and connects all servers. */
  async setUp(): Promise<void> {
    const { cluster } = this;
    cluster.network.reliable = this.#test.reliable;
    // As in the course, calls to crashed or disconnected servers fail after up to 7 s in the tests
    // of Raft, and after up to 100 ms in those of a service.
    cluster.network.longDelays = this.#test.service === undefined;
    for (let server = 0; server < this.servers; server++) await cluster.start(server);
    for (let server = 0; server < this.servers; server++) cluster.connect(server);
  }

  /** Starts counting. `line` is the first line that the course's tester prints for this test. */
  begin(line = `Test (${this.#test.part}): ${this.#test.title} ...`): void {
    this.simulation.trace.labLines.push(line);
    this.simulation.trace.test(line);
    this.#step = "start of the test";
    const { network } = this.cluster;
    this.#latest = {
      atMs: this.simulation.nowMs,
      rpcs: network.totalCalls,
      bytes: network.totalBytes,
      commands: this.#commands(),
    };
    this.#first ??= this.#latest;
  }

  /** Writes the last line that the course's tester prints. Throws if the test took too long. */
  end(limitMs = testLimitMs): void {
    this.#finished = true;
    if (this.simulation.nowMs > limitMs) {
      const seen = `${(this.simulation.nowMs / 1000).toFixed(1)} s`;
      throw new TestFailure(`test took longer than ${limitMs / 1000} seconds (${seen})`, {
        cause: `test took longer than ${limitMs / 1000} seconds`,
        expected: `at most ${limitMs / 1000} s`,
        seen,
      });
    }
    this.simulation.trace.labLines.push(
      this.#closingLine(this.#countedSince(this.#latest), this.servers),
    );
  }

  /** Overrides how `commands` is counted. Service tests count their clients' operations instead. */
  countWith(count: () => number, closingLine: typeof closingLineOfRaft): void {
    this.#countCommands = count;
    this.#closingLine = closingLine;
  }

  #commands(): number {
    return this.#countCommands?.() ?? this.cluster.logs.maxIndex;
  }

  /** The counts since the first `begin`. */
  counts(): LabCounts {
    return this.#countedSince(this.#first ?? this.#latest);
  }

  #countedSince({ atMs, rpcs, bytes, commands }: Totals): LabCounts {
    const { network } = this.cluster;
    return {
      seconds: (this.simulation.nowMs - atMs) / 1000,
      rpcs: network.totalCalls - rpcs,
      bytes: network.totalBytes - bytes,
      commands: this.#commands() - commands,
    };
  }

  // ---- actions on the cluster; they take server numbers modulo its size ----

  wrap(number: number): number {
    return number % this.servers;
  }

  connect(...servers: ServerList): void {
    for (const server of servers) this.cluster.connect(this.wrap(server));
  }

  disconnect(...servers: ServerList): void {
    for (const server of servers) this.cluster.disconnect(this.wrap(server));
  }

  async crash(...servers: ServerList): Promise<void> {
    for (const server of servers) await this.cluster.crash(this.wrap(server));
  }

  /** Boots a server, and crashes it first if it is running. Does not connect it. */
  async start(server: number): Promise<void> {
    await this.cluster.start(this.wrap(server));
  }

  async startAndConnect(...servers: ServerList): Promise<void> {
    for (const server of servers) {
      await this.start(server);
      this.connect(server);
    }
  }

  /** Crashes all servers, then boots and connects them one after the other. */
  async crashAndRestartAll(): Promise<void> {
    await this.crash(...this.allServers());
    await this.startAndConnect(...this.allServers());
  }

  /** The numbers of all servers, in order. */
  allServers(): ServerList {
    return this.cluster.servers;
  }

  /** The numbers of all servers except `excluded`, in order. */
  others(excluded: number | undefined): number[] {
    return this.cluster.servers.filter((server) => server !== excluded);
  }

  /** Calls start() on a server. Returns `isLeader: false` if the server is down. */
  propose(server: number, command: unknown): Promise<StartResult> {
    return this.cluster.startCommand(this.wrap(server), command);
  }

  sleep(delayMs: number): Promise<void> {
    return this.simulation.sleep(delayMs);
  }

  /** Waits up to `limitMs` until `holds` returns true. Returns whether it did. */
  async waitUntil(holds: () => boolean | Promise<boolean>, limitMs: number): Promise<boolean> {
    const deadlineMs = this.simulation.nowMs + limitMs;
    while (!(await holds())) {
      if (this.simulation.nowMs >= deadlineMs) return false;
      await this.sleep(20);
    }
    return true;
  }

  // ---- randomness ----

  randomCommand(random: RandomStream = this.random): number {
    return random.int(0, commandBound);
  }

  /** A random text of `length` characters of the base64url alphabet. */
  randomText(length: number): string {
    const characters = Buffer.allocUnsafe(length);
    for (let i = 0; i < length; i++) characters[i] = base64url[this.random.word() & 63]!;
    return characters.toString("latin1");
  }

  // ---- background tasks ----

  /** Starts a background task with its own random stream. If it fails, the run ends at once. */
  background<T>(name: string, task: (random: RandomStream) => Promise<T>): Promise<T> {
    const stream = this.simulation.random.stream(randomKeys.tester, ++this.#streams);
    const running = task(stream);
    running.catch((thrown: unknown) => {
      this.simulation.trace.test(`${name} failed`);
      this.simulation.fail(thrown);
    });
    return running;
  }

  /** Waits for all tasks. `label` names them in the report if they never finish. */
  join<T>(label: string, tasks: readonly Promise<T>[]): Promise<T[]> {
    return this.simulation.waits.waitFor("the test", label, Promise.all(tasks));
  }

  // ---- checks ----

  /**
   * Polls up to 10 times, about half a second apart, until a connected server is leader. Returns
   * the leader with the highest term. Fails if a term has two leaders.
   */
  async checkOneLeader(): Promise<number> {
    for (let round = 0; round < 10; round++) {
      await this.sleep(450 + this.random.below(100));
      const leader = await this.#leaderOfHighestTerm();
      if (leader !== undefined) return leader;
    }
    throw new TestFailure("expected one leader, got none", {
      expected: "a leader among the connected servers within about 5 s",
      seen: "none",
      aspect: "progress",
    });
  }

  async #leaderOfHighestTerm(): Promise<number | undefined> {
    const leaderOfTerm = new Map<number, number>();
    let highestTerm = Number.NEGATIVE_INFINITY;
    for (const server of this.allServers()) {
      if (!this.cluster.isConnected(server)) continue;
      const state = await this.cluster.getState(server);
      if (!state?.isLeader) continue;
      const other = leaderOfTerm.get(state.term);
      if (other !== undefined) throw twoLeaders(state.term, other, server);
      leaderOfTerm.set(state.term, server);
      highestTerm = Math.max(highestTerm, state.term);
    }
    return leaderOfTerm.get(highestTerm);
  }

  /**
   * Returns the term of all connected servers, -1 if there are none. Fails if their terms differ.
   */
  async checkTerms(): Promise<number> {
    let agreed = -1;
    let previous = -1;
    for (const server of this.allServers()) {
      if (!this.cluster.isConnected(server)) continue;
      const term = (await this.cluster.getState(server))?.term ?? -1;
      if (agreed !== -1 && term !== agreed) {
        throw new TestFailure(
          `servers disagree on term: S${previous} is in term ${agreed}, S${server} in term ${term}`,
          {
            cause: "servers disagree on term",
            expected: "all connected servers in the same term",
            seen: `S${previous} in term ${agreed}, S${server} in term ${term}`,
          },
        );
      }
      agreed = term;
      previous = server;
    }
    return agreed;
  }

  /** Fails if a connected server reports being leader in getState(). */
  async checkNoLeader(): Promise<void> {
    for (const server of this.allServers()) {
      if (!this.cluster.isConnected(server)) continue;
      const state = await this.cluster.getState(server);
      expect(state?.isLeader !== true, () => ({
        cause: "a leader without a majority",
        symptom: { kind: "noStepDown" },
        expected: "no leader, because no majority is connected",
        seen: `S${server} as leader of term ${state!.term}`,
        server,
      }));
    }
  }

  /** Fails if a server has applied `index`, which start() has not returned yet. */
  checkNothingApplied(index: number): void {
    expect(this.cluster.logs.committed(index).count === 0, () => ({
      cause: "an index was applied before start() returned it",
      expected: `nothing ${this.cluster.logs.placeOf(index)}`,
      seen: appliedBy(this.cluster, index),
      aspect: "safety",
    }));
  }

  /** Fails if a server has applied `index`, at which `command` was proposed without a majority. */
  checkNotCommitted(index: number, command: unknown): void {
    const { count, command: found } = this.cluster.logs.committed(index);
    if (count === 0) return;
    const seen = appliedBy(this.cluster, index);
    const isCommand = sameCommand(found, command);
    throw new TestFailure(isCommand ? `${seen} without a majority` : `${seen}, expected nothing`, {
      cause: isCommand
        ? "a command was committed without a majority"
        : "a command got an unexpected index",
      expected: `nothing ${this.cluster.logs.placeOf(index)}`,
      seen,
      aspect: "safety",
    });
  }

  /**
   * Waits up to 31 s until at least `count` servers have applied `index`, or a server is in a later
   * term than `startTerm`: a new leader may have replaced the entry.
   */
  async wait(index: number, count: number, startTerm?: number): Promise<WaitResult> {
    let pauseMs = 10;
    for (let round = 0; round < 30; round++) {
      if (this.cluster.logs.committed(index).count >= count) break;
      await this.sleep(pauseMs);
      if (pauseMs < 1000) pauseMs *= 2;
      if (startTerm === undefined) continue;
      for (const server of this.allServers()) {
        const state = await this.cluster.getState(server);
        if (state !== undefined && state.term > startTerm)
          return { later: { server, term: state.term } };
      }
    }
    const { count: applied, command } = this.cluster.logs.committed(index);
    if (applied >= count) return { command };
    const seen = appliedBy(this.cluster, index);
    const name = this.cluster.logs.nameOf(index);
    const message = `${name} was not applied by ${count} servers within 31 s: ${seen}`;
    throw new TestFailure(message, {
      cause: "too few servers committed an index within 31 s",
      expected: `${name} applied by at least ${count} servers`,
      seen,
      aspect: "progress",
    });
  }

  /**
   * Finds a leader, proposes `command` and waits until at least `count` servers have applied it.
   * Returns its index. Fails after 2 s; with `retry` it proposes the command again every 2 s and
   * fails after 10 s. The command may then be committed twice.
   */
  async one(
    command: unknown,
    count: number,
    { retry }: { readonly retry: boolean },
  ): Promise<number> {
    const startedMs = this.simulation.nowMs;
    const attempts: Acceptance[] = [];
    let cursor = 0;
    while (this.simulation.nowMs - startedMs < 10_000 && !this.#finished) {
      let accepted: Acceptance | undefined;
      for (let tried = 0; tried < this.servers && accepted === undefined; tried++) {
        cursor = (cursor + 1) % this.servers;
        if (!this.cluster.isConnected(cursor)) continue;
        const { index, term, isLeader } = await this.propose(cursor, command);
        if (isLeader) accepted = { server: cursor, index, term };
      }
      if (accepted === undefined) {
        await this.sleep(50);
        continue;
      }
      if (await this.#agreed(accepted.index, command, count)) return accepted.index;
      attempts.push(accepted);
      if (!retry) throw noAgreement(this.cluster, { command, count, attempts }, "2 s");
    }
    if (this.#finished) return -1;
    throw noAgreement(this.cluster, { command, count, attempts }, "10 s");
  }

  /** Waits up to 2 s until `count` servers have applied `command` at `index`. */
  async #agreed(index: number, command: unknown, count: number): Promise<boolean> {
    const startedMs = this.simulation.nowMs;
    while (this.simulation.nowMs - startedMs < 2000) {
      const seen = this.cluster.logs.committed(index);
      if (seen.count > 0 && seen.count >= count && sameCommand(seen.command, command)) return true;
      await this.sleep(20);
    }
    return false;
  }
}

function closingLineOfRaft({ seconds, rpcs, bytes, commands }: LabCounts, servers: number): string {
  const columns = [seconds.toFixed(1).padStart(4), String(servers)].join("  ");
  return (
    `  ... Passed --  ${columns} ${String(rpcs).padStart(4)} ${String(bytes).padStart(7)} ` +
    `${String(commands).padStart(4)}`
  );
}

function twoLeaders(term: number, first: number, second: number): TestFailure {
  return new TestFailure(`term ${term} has 2 leaders: S${first} and S${second}`, {
    cause: "a term has more than one leader",
    expected: "at most one leader in a term",
    seen: `S${first} and S${second} lead term ${term}`,
    aspect: "safety",
  });
}
