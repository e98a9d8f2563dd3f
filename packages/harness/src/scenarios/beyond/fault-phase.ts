import type { RandomStream } from "@raft-stress/results";
import type { ServerList } from "@raft-stress/timeline";
import type { ArmedCrash, CrashPoint } from "../../cluster/crash-points.ts";
import type { GetStateResult } from "../../cluster/shape.ts";
import { type Links, partition } from "../../net/links.ts";
import type { Lab } from "../lab/lab.ts";

/** The maximum number of requests that the network records for replay. */
const maxRecordedRequests = 40;

/** Interval at which a test polls for a leader. */
const pollMs = 20;

export interface Leader {
  readonly server: number;
  readonly term: number;
}

export type FaultScript = (phase: FaultPhase) => Promise<void>;

/** The min and max duration of a run's fault phase, in virtual ms. */
export interface DurationRange {
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * The first phase of a run, during which faults are injected into the servers and the network.
 * Scenarios use this class to inject faults and read the cluster's state. It asserts nothing: only
 * the invariants must hold in this phase.
 */
export class FaultPhase {
  readonly lab: Lab;
  readonly random: RandomStream;
  /** Virtual time at which the faults end. */
  readonly endMs: number;
  readonly #tasks: Promise<void>[] = [];
  /**
   * For each server, resolves when its latest crash or boot is finished, so that no two overlap.
   */
  readonly #changes: Promise<void>[] = [];
  readonly #crashPoints: ArmedCrash[] = [];
  #commands = 0;

  constructor(lab: Lab, { minMs, maxMs }: DurationRange) {
    this.lab = lab;
    this.random = lab.random;
    this.endMs = lab.simulation.nowMs + this.random.between(minMs, maxMs);
  }

  // ---- time and tasks ----

  get isActive(): boolean {
    return this.lab.simulation.nowMs < this.endMs;
  }

  /** Sleeps for `delayMs`, or until the end of the phase if that comes first. */
  async sleep(delayMs: number): Promise<void> {
    const remainingMs = this.endMs - this.lab.simulation.nowMs;
    // A rounding error can leave less than a microsecond, and a sleep for that would take no time.
    if (remainingMs > 0) await this.lab.sleep(Math.min(delayMs, Math.max(remainingMs, 0.001)));
  }

  /** Starts a background task. It must return soon after the end of the phase. */
  background(name: string, task: (random: RandomStream) => Promise<void>): void {
    this.#tasks.push(this.lab.background(name, task));
  }

  /** Resolves when all background tasks have returned. */
  async join(): Promise<void> {
    await this.lab.join("the tasks of the scenario", this.#tasks);
  }

  // ---- commands ----

  /** A command that has not been proposed yet. */
  newCommand(): number {
    return ++this.#commands;
  }

  /**
   * Starts a client. About every `intervalMs` it proposes a new command to each live server, until
   * leaders have accepted `maxCommands`.
   */
  startClient(intervalMs: number, maxCommands = 400): void {
    this.background("a client", async (random) => {
      for (let accepted = 0; this.isActive && accepted < maxCommands; ) {
        accepted += (await this.lab.cluster.proposeToAll(() => this.newCommand())).length;
        await this.sleep(random.logUniform(intervalMs / 2, intervalMs * 2));
      }
    });
  }

  /**
   * Proposes `count` new commands to one server at one instant. A command is a number; with
   * `padding` it is a string consisting of the number plus that many characters.
   */
  async propose(server: number, count = 1, padding = 0): Promise<void> {
    await this.lab.cluster.visit([server], () => {
      // The server may crash at one of these saves.
      for (let i = 0; i < count && this.lab.cluster.isAlive(server); i++) {
        const number = this.newCommand();
        const command = padding === 0 ? number : `${number} ${"x".repeat(padding)}`;
        this.lab.cluster.callStart(server, command);
      }
    });
  }

  // ---- state ----

  /** The results of getState(), by server; undefined for servers that are down or paused. */
  async states(
    servers: ServerList = this.lab.allServers(),
  ): Promise<(GetStateResult | undefined)[]> {
    const { cluster } = this.lab;
    const states: (GetStateResult | undefined)[] = [];
    await cluster.visit(servers, (server) => {
      states[server] = cluster.callGetState(server);
    });
    return states;
  }

  /** The leader with the highest term, by getState(). */
  async leader(servers?: ServerList): Promise<Leader | undefined> {
    return leaderOf(await this.states(servers));
  }

  /** Waits up to `limitMs` for a leader with a term above `term`. */
  async awaitLeader(limitMs: number, servers?: ServerList, term = 0): Promise<Leader | undefined> {
    const deadlineMs = this.lab.simulation.nowMs + limitMs;
    while (this.isActive) {
      const leader = await this.leader(servers);
      if (leader !== undefined && leader.term > term) return leader;
      if (this.lab.simulation.nowMs >= deadlineMs) return undefined;
      await this.sleep(pollMs);
    }
    return undefined;
  }

  /** Yields the leader whenever there is one, until the end of the phase. */
  async *leaders(): AsyncGenerator<Leader> {
    while (this.isActive) {
      const leader = await this.awaitLeader(Infinity);
      if (leader !== undefined) yield leader;
    }
  }

  /**
   * Picks the target of a fault. Half the time it is a random server. Otherwise it is the leader,
   * the server with the highest term, or the one that has applied the fewest or the most entries.
   */
  async pickTarget(random: RandomStream = this.random): Promise<number> {
    const servers = this.lab.allServers();
    if (random.chance(50)) return random.pick(servers);
    const states = await this.states();
    const live = servers.filter((server) => states[server] !== undefined);
    if (live.length === 0) return random.pick(servers);
    const applied = (server: number) => this.lab.cluster.lastApplied(server);
    const byApplied = live.toSorted((a, b) => applied(a) - applied(b));
    const byTerm = live.toSorted((a, b) => states[a]!.term - states[b]!.term);
    const choices = [byTerm.at(-1)!, byApplied[0]!, byApplied.at(-1)!];
    const leader = leaderOf(states);
    return random.pick(leader === undefined ? choices : [leader.server, ...choices]);
  }

  // ---- crashes and pauses ----

  /** Crashes a server. Does nothing if it is down. */
  async crash(server: number): Promise<void> {
    await this.#change(server, async () => {
      if (this.lab.cluster.isAlive(server)) await this.lab.crash(server);
    });
  }

  /** Boots and connects a server. Does nothing if it is running. */
  async boot(server: number): Promise<void> {
    await this.#change(server, async () => {
      if (!this.lab.cluster.isAlive(server)) await this.lab.startAndConnect(server);
    });
  }

  /** Crashes a server and boots it again after `downMs`. */
  async restart(server: number, downMs: number): Promise<void> {
    await this.crash(server);
    await this.sleep(downMs);
    await this.boot(server);
  }

  /** Restarts the leader, if there is one. `downMs` draws how long it is down. */
  async restartLeader(downMs: () => number, servers?: ServerList): Promise<void> {
    const leader = await this.leader(servers);
    if (leader !== undefined) await this.restart(leader.server, downMs());
  }

  #change(server: number, action: () => Promise<void>): Promise<void> {
    const change = (this.#changes[server] ?? Promise.resolve()).then(action);
    this.#changes[server] = change;
    return change;
  }

  /**
   * Crashes a server when it reaches `point`, and boots it again after `downMs`. If it `repeats`,
   * it does so each time until the crash points are cancelled.
   */
  crashAt(server: number, point: CrashPoint, downMs: number, repeats = false): void {
    const armed = this.lab.cluster.armCrash(server, point);
    this.#crashPoints.push(armed);
    const restart = async (): Promise<void> => {
      await armed.crashed;
      await this.sleep(downMs);
      if (this.isActive) await this.boot(server);
      if (repeats && this.#crashPoints.includes(armed)) this.crashAt(server, point, downMs, true);
    };
    void this.lab.background(`restart of S${server}`, restart);
  }

  /** Cancels all crash points that no server has reached. */
  cancelCrashPoints(): void {
    for (const armed of this.#crashPoints) armed.disarm();
    this.#crashPoints.length = 0;
  }

  /** Pauses a server. When it resumes, all its due timers and packets are handled at once. */
  async pauseFor(server: number, pauseMs: number): Promise<void> {
    const { cluster } = this.lab;
    if (cluster.isPaused(server)) return;
    cluster.pause(server);
    await this.sleep(pauseMs);
    cluster.resume(server);
  }

  // ---- network ----

  async disconnectFor(server: number, delayMs: number): Promise<void> {
    this.lab.disconnect(server);
    await this.sleep(delayMs);
    this.lab.connect(server);
  }

  /** Cuts a group off from all other servers for a while. */
  async isolate(group: ServerList, delayMs = this.random.logUniform(50, 2500)): Promise<void> {
    const others = this.lab.allServers().filter((server) => !group.includes(server));
    this.setLinks(partition(this.lab.servers, group, others));
    await this.sleep(delayMs);
    this.setLinks(undefined);
  }

  /**
   * Starts recording a random sample of the requests, which the network can then replay.
   * `methodFilter` selects the methods to record.
   */
  recordRequests(methodFilter?: RegExp): void {
    this.lab.cluster.network.oldMessages.startSampling(maxRecordedRequests, methodFilter);
  }

  /** Sets which links between servers are open. Undefined opens all. */
  setLinks(links: Links | undefined): void {
    this.lab.cluster.setLinks(links);
  }
}

/** Returns the leader with the highest term. `states` is indexed by server. */
export function leaderOf(states: readonly (GetStateResult | undefined)[]): Leader | undefined {
  let leader: Leader | undefined;
  states.forEach((state, server) => {
    if (state?.isLeader && (leader === undefined || state.term > leader.term))
      leader = { server, term: state.term };
  });
  return leader;
}

/** The highest term of any server; 0 if none is running. */
export function highestTerm(states: readonly (GetStateResult | undefined)[]): number {
  let highest = 0;
  for (const state of states) if (state !== undefined && state.term > highest) highest = state.term;
  return highest;
}
