import { type DiskContents, showCommand } from "@raft-stress/checks/invariants";
import type { MakeRaft, Raft, StartResult } from "@raft-stress/raft/api";
import { mix32 } from "@raft-stress/results";
import { atPosition, type ServerList } from "@raft-stress/timeline";
import { copyOverWire } from "../net/wire.ts";
import { ImplementationError } from "../sim/errors.ts";
import type { Simulation } from "../sim/simulation.ts";
import { type Applier, labSnapshots } from "./appliers.ts";
import { defaultPace } from "./apply-channel.ts";
import { bootServer } from "./boot.ts";
import { Connections } from "./connections.ts";
import { type ArmedCrash, type CrashPoint, CrashPoints } from "./crash-points.ts";
import { readDisk } from "./disk-reader.ts";
import { Machine, ServerIncarnation } from "./machine.ts";
import type { ClusterExtensions, ClusterObserver, ObservedCluster } from "./observer.ts";
import { MemoryPersister, type SaveObserver } from "./persister.ts";
import { SeedSteps } from "./seed-steps.ts";
import type { Service } from "./service.ts";
import { ServiceLogs } from "./service-log.ts";
import { checkServerState, checkStartResult, type GetStateResult } from "./shape.ts";
import { SlowDisks } from "./slow-disks.ts";
import { withoutSnapshotIndex } from "./snapshot-index.ts";
import { Visit } from "./visit.ts";

export interface ClusterOptions extends ClusterExtensions {
  readonly servers: number;
  /** Whether the test's service takes snapshots and requires delivery without gaps. */
  readonly snapshots: boolean;
  /** Checks the invariants. If undefined, they are not checked. */
  readonly monitor?: ClusterObserver | undefined;
  /** The service above Raft. Defaults to the test's own, which records the commands. */
  readonly service?: Service | undefined;
}

/** A command that a server accepted as leader. */
export interface Acceptance {
  readonly server: number;
  readonly index: number;
  readonly term: number;
}

const notLeader: StartResult = { index: -1, term: -1, isLeader: false };

/**
 * The servers of one run. The test starts, crashes and pauses them through this class, and calls
 * their methods. Each call into a server is an event of its own.
 *
 * A server's number and its disk last for the whole run, but its Raft object lasts only until a
 * crash. For example, after S1 has crashed and restarted, it has a new Raft that reads what the old
 * one had persisted. The old one's timers, replies and writes have no effect.
 */
export class SimCluster extends Connections implements ObservedCluster {
  readonly logs: ServiceLogs;
  readonly size: number;
  /** The numbers of all servers, in order. */
  readonly servers: ServerList;
  /**
   * The number of commands between two snapshots of the test's own service, or Infinity for no
   * snapshots. Can be changed at any time.
   */
  snapshotInterval = labSnapshots.snapshotInterval;
  /** See `Raft.snapshotSupport`. The persisted state may then include the snapshot. */
  hasOwnSnapshots = false;
  readonly makeRaft: MakeRaft;
  readonly service: Service | undefined;
  readonly snapshots: boolean;
  readonly writesTakeTime: boolean;
  readonly saveObservers: readonly SaveObserver[];
  private readonly steps: SeedSteps;
  private readonly crashPoints: CrashPoints;
  private readonly disks: SlowDisks;

  constructor(simulation: Simulation, makeRaft: MakeRaft, options: ClusterOptions) {
    const { servers: size, monitor } = options;
    const servers = Array.from({ length: size }, (_, server) => server);
    const { initialVoters = servers } = options;
    const saveObservers: SaveObserver[] = [];
    // Avoid map(): once optimised, it returns a different kind of array, and V8 recompiles all code
    // that reads it.
    const machines = Array.from(servers, (server) => {
      const disk = new MemoryPersister(simulation, server, monitor, saveObservers);
      return new Machine(server, disk, initialVoters.includes(server) ? initialVoters : []);
    });
    super(simulation, machines, monitor);
    this.disks = new SlowDisks(simulation, monitor);
    this.crashPoints = new CrashPoints(simulation, size, (server, { at, moment }) => {
      if (at === "save")
        monitor?.coverage.count(moment === "before" ? "crashesBeforeSave" : "crashesAfterSave");
      if (!this.omitCrash(server)) void this.crashInEvent(server);
    });
    saveObservers.push(this.disks, this.crashPoints);
    this.saveObservers = saveObservers;
    this.servers = servers;
    this.size = size;
    this.logs = new ServiceLogs(size, () => this.monitor?.countsCommands);
    this.makeRaft = makeRaft;
    this.service = options.service;
    this.snapshots = options.snapshots;
    this.steps = new SeedSteps(simulation.seed);
    this.writesTakeTime = options.writesTakeTime ?? false;
    monitor?.attach(this);
  }

  /**
   * Returns what the server would find on its disk after a restart. `saved`: an earlier copy of the
   * disk. Returns undefined on the real clock, and if the contents cannot be read.
   */
  readDisk(server: number, saved = this.machines[server]!.disk.copy()): DiskContents | undefined {
    // Reading the disk boots a copy of the server, which could set real timers.
    if (!this.simulation.isVirtual) return undefined;
    return readDisk(this, this.makeRaft, this.machines[server]!, saved);
  }

  /** Reports whether the server has booted and not crashed since. */
  isAlive(server: number): boolean {
    const { pausedCrashes } = this.steps;
    if (pausedCrashes.size > 0 && pausedCrashes.has(server)) return false;
    return this.machines[server]?.incarnation?.raft !== undefined;
  }

  /** The Raft of a running server. Call it only in an event of that server. */
  raft(server: number): Raft | undefined {
    return this.isAlive(server) ? this.machines[server]!.incarnation!.raft : undefined;
  }

  /** The state machine of a running server. */
  applier(server: number): Applier | undefined {
    return this.isAlive(server) ? this.machines[server]!.incarnation!.applier : undefined;
  }

  /** Reports whether any server has saved something, or written to a file. */
  hasPersisted(): boolean {
    return this.machines.some(
      ({ disk, files, incarnation }) =>
        disk.stateSize() > 0 || (files ?? incarnation?.fileDisk?.files) !== undefined,
    );
  }

  /** Returns the server with the largest persisted Raft state. */
  largestState(): { readonly server: number; readonly bytes: number } {
    const sizes = this.machines.map(({ disk }) => (this.hasOwnSnapshots ? 0 : disk.stateSize()));
    const bytes = Math.max(...sizes);
    return { server: sizes.indexOf(bytes), bytes };
  }

  /** Returns the size of the largest persisted snapshot, in bytes. */
  largestSnapshot(): number {
    return Math.max(
      ...this.machines.map(({ disk }) => withoutSnapshotIndex(disk.readSnapshot()).length),
    );
  }

  /** Returns the highest index that the server's service has applied; 0 if none. */
  lastApplied(server: number): number {
    return this.service === undefined
      ? this.logs.lastIndex(server)
      : (this.machines[server]!.incarnation?.lastApplied ?? 0);
  }

  /**
   * Starts a server with its persisted state; crashes it first if it is running. The server is not
   * connected to the network: see `connect`.
   */
  async start(server: number): Promise<void> {
    const machine = this.machines[server]!;
    // Another task of the test may have started the server during the wait for its crash.
    do {
      await this.crash(server);
      if (this.steps.pausedCrashes.delete(server)) {
        this.resume(server);
        return;
      }
    } while (machine.incarnation !== undefined);
    const incarnation = new ServerIncarnation(server);
    machine.incarnation = incarnation;
    machine.ends = Array.from({ length: this.size }, (_, to) => this.network.makeEnd(server, to));
    machine.disk = machine.disk.forNextIncarnation();
    this.network.starting.add(server);
    this.traceFault("start", server);
    const boot = () => bootServer(this, machine, incarnation);
    await this.simulation.invoke(incarnation, "MakeRaft", boot);
  }

  /** Crashes a server, as a power failure does: only its persisted state remains. */
  async crash(server: number): Promise<void> {
    if (this.omitCrash(server)) return;
    if (this.isPaused(server)) {
      await this.crashInEvent(server);
      return;
    }
    const incarnation = this.detach(server);
    if (incarnation === undefined) return;
    const kill = () => {
      incarnation.kill();
      incarnation.alive = false;
      this.simulation.queue.release(incarnation);
    };
    await this.simulation.invoke(incarnation, "kill()", kill);
  }

  /**
   * Sets the time that the server's service needs to apply one message. Messages are applied one at
   * a time, so a slow service falls behind the commit index, and takes its snapshots late.
   */
  setApplyTime(server: number, applyMs: number): void {
    this.machines[server]!.pace.applyUs = Math.round(applyMs * 1000);
    if (applyMs * 1000 > defaultPace.applyUs) this.monitor?.coverage.count("slowApplies");
  }

  /**
   * Sets the duration of each save of the server. The server is paused during a save, so tests must
   * set the duration to 0 before they call `pause` themselves.
   */
  setSaveTime(server: number, saveMs: number): void {
    this.disks.setSaveTime(server, Math.round(saveMs * 1000));
  }

  /**
   * Makes the server crash when it reaches a point. The crash takes effect in the middle of the
   * event: the rest of the event's code has no effect. The test awaits `crashed` of the result,
   * then starts and connects the server again.
   */
  armCrash(server: number, point: CrashPoint): ArmedCrash {
    this.network.deliveries = this.crashPoints;
    return this.crashPoints.arm(server, point);
  }

  /**
   * Crashes a server during the current event. kill() is called after the event, so that the
   * implementation can stop its timers; nothing else that kill() does has an effect.
   */
  private async crashInEvent(server: number): Promise<void> {
    const incarnation = this.detach(server);
    if (incarnation === undefined) return;
    const { simulation } = this;
    incarnation.alive = false;
    simulation.ignoreErrorsUntilEventEnd(server);
    simulation.queue.release(incarnation);
    // If the server was paused, resume it so that pending calls from other servers fail.
    simulation.resume(server);
    const host = simulation.hosts[server];
    await simulation.invoke({ server, alive: true }, "kill()", () => {
      // If the server has already restarted, kill() would write to the new incarnation's files.
      if (simulation.hosts[server] === host || host?.disk?.files === undefined) incarnation.kill();
    });
  }

  /**
   * Counts a crash. If the seed omits this crash, pauses the server instead until the test restarts
   * it, and returns true.
   */
  private omitCrash(server: number): boolean {
    const { pausedCrashes } = this.steps;
    if (pausedCrashes.has(server)) return true;
    const isDown = this.machines[server]!.incarnation === undefined;
    if (isDown || this.steps.happens("x", server)) return false;
    this.disconnect(server);
    this.traceFault("pause", server, " (the seed leaves out its crash)");
    this.simulation.queue.pause(server);
    pausedCrashes.add(server);
    return true;
  }

  isPaused(server: number): boolean {
    return this.simulation.queue.isPaused(server);
  }

  /**
   * Pauses a server, as SIGSTOP or a long garbage collection does: it runs no code and sends no
   * replies, but its clock continues. Calls of the test wait until the server resumes, except that
   * `proposeToAll` skips it. Has no effect on a server that is down. A crash ends the pause.
   */
  pause(server: number): void {
    if (!this.isAlive(server) || this.isPaused(server) || !this.steps.happens("p", server)) return;
    this.traceFault("pause", server);
    this.monitor?.coverage.count("pausedServers");
    this.simulation.queue.pause(server);
  }

  /** Ends a server's pause. The events that were due in the meantime run now, in order. */
  resume(server: number): void {
    if (!this.isPaused(server)) return;
    this.traceFault("resume", server);
    this.simulation.resume(server);
  }

  /**
   * Sets the rate of a server's clock and timers, 0.001 to 1000, where 1 is the normal rate. The
   * rate is rounded to a thousandth, and stays in effect after a restart. Has no effect on the real
   * clock.
   */
  setClockRate(server: number, rate: number): void {
    if (!(rate >= 0.001 && rate <= 1000))
      throw new RangeError(`a clock rate must be 0.001 to 1000, got ${rate}`);
    if (!this.simulation.isVirtual) return;
    if (rate !== 1) this.monitor?.coverage.count("skewedClocks");
    const text = `the clock of S${server} runs at rate ${rate}`;
    this.simulation.trace.test(text, { kind: "clock", server, rate });
    this.simulation.setClockRate(server, Math.round(rate * 1000));
  }

  /**
   * Changes the time of day on a server, as an administrator or NTP may. `Date` shows the time of
   * the run plus `offsetMs`. Timers, performance.now() and env.clock do not change.
   */
  setDateOffset(server: number, offsetMs: number): void {
    this.simulation.trace.test(`the date of S${server} is ${offsetMs / 1000} s off`);
    this.simulation.clockOf(server).dateOffsetMs = offsetMs;
    this.monitor?.coverage.count("dateJumps");
  }

  /**
   * Begins a crash: from now on, the server's messages are dropped and its saves have no effect.
   * Returns the crashed incarnation, or undefined if the server was already down.
   */
  private detach(server: number): ServerIncarnation | undefined {
    this.disconnect(server);
    this.network.deleteServer(server);
    const machine = this.machines[server]!;
    const { incarnation } = machine;
    if (incarnation === undefined) return undefined;
    this.traceFault("crash", server);
    this.monitor?.crashed(server);
    machine.incarnation = undefined;
    if (incarnation.fileDisk !== undefined) machine.files = incarnation.fileDisk.detach();
    machine.disk = machine.disk.forNextIncarnation();
    return incarnation;
  }

  /**
   * Calls a function on a server, in an event of its own. Resolves with `ifDown` if the server is
   * down, or crashes before the function returns.
   */
  callServer<T>(server: number, what: string, call: () => T | Promise<T>, ifDown: T): Promise<T> {
    const machine = this.machines[server];
    const incarnation = machine?.incarnation;
    if (incarnation === undefined || !this.isAlive(server)) return Promise.resolve(ifDown);
    const callIfUp = () => (machine!.incarnation === incarnation ? call() : ifDown);
    return this.simulation.invoke(incarnation, what, callIfUp, ifDown);
  }

  /** Calls start() on a server. `isLeader` is false if the server is down. */
  startCommand(server: number, command: unknown): Promise<StartResult> {
    return this.callServer(server, "start()", () => this.callStart(server, command), notLeader);
  }

  /** Calls getState() on a server. Resolves with undefined if the server is down. */
  getState(server: number): Promise<GetStateResult | undefined> {
    const call = (): GetStateResult | undefined => this.callGetState(server);
    return this.callServer(server, "getState()", call, undefined);
  }

  /**
   * Calls start() on each running server in order, with the result of `commandFor()`. Returns the
   * servers that accepted their command as leader.
   */
  async proposeToAll(commandFor: () => unknown): Promise<Acceptance[]> {
    const accepted: Acceptance[] = [];
    await this.visit(this.servers, (server) => {
      const { index, term, isLeader } = this.callStart(server, commandFor());
      if (isLeader) accepted.push({ server, index, term });
    });
    return accepted;
  }

  /** Calls `visit` for each server that is neither down nor paused, in an event of that server. */
  visit(servers: ServerList, visit: (server: number) => void): Promise<void> {
    return new Promise((done) => new Visit(this, servers, visit, done));
  }

  /**
   * Calls start() on a running server. The current event must be the server's. Throws an
   * ImplementationError.
   */
  callStart(server: number, command: unknown): StartResult {
    const incarnation = this.machines[server]!.incarnation!;
    if (!this.steps.happens("c", server)) return notLeader;
    let result: StartResult | undefined;
    try {
      result = checkStartResult(
        server,
        // Pass a copy, so that servers never share an object.
        incarnation.raft!.start(isObject(command) ? copyOverWire(command) : command),
      );
    } catch (thrown) {
      // Ignore errors from a server that crashed during the call.
      if (incarnation.alive) throw ImplementationError.of(server, "start()", thrown);
    }
    if (result === undefined || !incarnation.alive) {
      // The server crashed during start(), so the command may or may not be persisted.
      this.monitor?.startUnanswered(command);
      return notLeader;
    }
    if (!result.isLeader) return result;
    this.monitor?.started(server, command, result);
    const { hash, trace } = this.simulation;
    hash.mix(mix32(result.index, result.term));
    if (!trace.debugOn) return result;
    const at = this.monitor?.positionOf(server, result.index) ?? { index: result.index };
    trace.test(
      `S${server} accepts ${showCommand(command)} ${atPosition(at)} in term ${result.term}`,
      { kind: "command", server, number: this.steps.commands(server), ...at },
    );
    return result;
  }

  /** Reports whether a running server is leader according to getState(). Never throws. */
  isLeader(server: number): boolean {
    try {
      return this.machines[server]?.incarnation?.raft?.getState().isLeader === true;
    } catch {
      return false;
    }
  }

  /** Calls getState() on a running server. The current event must be the server's. */
  callGetState(server: number): GetStateResult {
    const state = checkServerState(server, this.machines[server]!.incarnation!.raft!.getState());
    this.simulation.hash.mix((state.term << 1) | (state.isLeader ? 1 : 0));
    this.monitor?.getStateReturned(server, state.term, state.isLeader);
    return state;
  }

  /**
   * Ends the run: crashes all servers and fails all calls. Calls kill() on each server, because on
   * the real clock some may use Node's own timers. Errors thrown by kill() are ignored, but a call
   * of env.apply() is reported.
   */
  shutDown(): void {
    this.network.close();
    for (const { incarnation } of this.machines) {
      if (incarnation === undefined) continue;
      incarnation.alive = false;
      this.simulation.runAs(incarnation.server);
      try {
        incarnation.kill();
      } catch {}
    }
  }
}

function isObject(command: unknown): boolean {
  return typeof command === "object" && command !== null;
}
