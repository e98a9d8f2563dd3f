import { mix32, type Seed } from "@raft-stress/results";
import { TESTER } from "@raft-stress/timeline";
import { Trace, type TraceLevel } from "@raft-stress/timeline/trace";
import type { BootTimers } from "./boot-timers.ts";
import { callbackEvent, Invocation } from "./callback.ts";
import { drain } from "./drain.ts";
import {
  HarnessFault,
  ImplementationError,
  isHarnessFault,
  isOfClass,
  isRunError,
  type RunError,
  TestFailure,
} from "./errors.ts";
import {
  deadlock,
  endlessEvents,
  limitExceeded,
  type SimulationLimits,
  stoppedAsRequested,
  Waits,
} from "./limits.ts";
import { LocalClock } from "./local-clock.ts";
import { PendingEvents } from "./pending-events.ts";
import { progressCells } from "./progress.ts";
import { RandomStreams, randomKeys } from "./random.ts";
import { RecentEvents } from "./recent-events.ts";
import type { RunObserver } from "./run-observer.ts";
import { type ErrorOrigin, type Host, sandbox, uncaughtError } from "./sandbox.ts";
import { SandboxFindings } from "./sandbox-findings.ts";
import { eventKinds, type Incarnation, SimEvent } from "./sim-event.ts";
import { ObservedHash, TraceHash } from "./trace-hash.ts";

/** Chooses the times of packets and timers, and the order of those due at the same time. */
export interface EventScheduler {
  /** Sets the rank of an event that is about to be scheduled, and returns its time. */
  place(event: SimEvent, nowUs: number, delayUs: number): number;
}

export interface SimulationOptions {
  readonly seed: Seed;
  readonly traceLevel: TraceLevel;
  readonly limits: SimulationLimits;
  /** The run stops before this event, counted from 1. */
  readonly stopAtEvent: number | undefined;
  readonly observer: RunObserver | undefined;
  readonly progress: Int32Array | undefined;
  /** Returns the real time since the run began, in microseconds; undefined on the virtual clock. */
  readonly realElapsedUs: (() => number) | undefined;
  readonly adversary?: EventScheduler | undefined;
  /**
   * Whether the servers use no promises (`RunSettings.synchronous`). Promises are then drained only
   * after events that resolve a promise of the test.
   */
  readonly synchronous?: boolean;
  /** Whether Raft uses no promises, although a service above it may. */
  readonly synchronousRaft?: boolean;
  /** Whether the servers keep running after the test fails, to show what they do next. */
  readonly ignoresTestFailures?: boolean;
  /** See `SandboxFindings.revealedPath`. */
  readonly revealedPath?: string | undefined;
}

/** Called after each event of a server, promises included, and before the next event. */
export interface EventEndObserver {
  eventEnded(owner: number): void;
}

// Read at each event. Constants are faster than properties in code that V8 has not optimised yet.
const { testerWake, invoke } = eventKinds;

const { event: eventCell, virtualMs: virtualMsCell, turn: turnCell } = progressCells;

/**
 * The event loop of one run, with its clock, its random streams and its records. Events run one at
 * a time, in the order of their virtual times. Each belongs to the tester or to one server, and
 * ends with all its promises before the next event begins.
 *
 * For example, a server's election timeout of 300 ms is an event at that time. If nothing is due
 * earlier, `runNextEvent` sets the clock to it at once, and calls the server's callback.
 */
export class Simulation {
  readonly seed: Seed;
  readonly random: RandomStreams;
  readonly trace: Trace;
  readonly hash: TraceHash;
  readonly recent: RecentEvents;
  readonly synchronous: boolean;
  readonly synchronousRaft: boolean;
  /** Undefined in ordinary runs. */
  readonly observer: RunObserver | undefined;
  /** Names of the RPC methods called, for reports. */
  readonly methods: string[] = [""];
  /** Number of events that have begun. */
  events = 0;
  /** Whether an event is running. */
  inEvent = false;
  /** The server whose code is executing, or TESTER. */
  currentServer = TESTER;
  /** The host of each server's current or last incarnation. */
  readonly hosts: (Host | undefined)[] = [];
  /** Set on the real clock, to run an event's action in an asynchronous context of its own. */
  runAction: ((event: SimEvent) => void) | undefined = undefined;
  /** Set on the real clock; called when an event is scheduled or the run stops. */
  onScheduled: (() => void) | undefined = undefined;
  eventEndObserver: EventEndObserver | undefined = undefined;
  /** Set by a user's test. Called after every event, including those of the test. */
  afterEvent: ((owner: number) => void) | undefined = undefined;
  /** Set by a user's test, whose code can throw anything: returns the error that ends the run. */
  classifyError: ((thrown: unknown) => unknown) | undefined = undefined;
  /** Set while MakeRaft runs. */
  bootTimers: BootTimers | undefined = undefined;
  readonly waits = new Waits();
  readonly findings: SandboxFindings;
  /**
   * Whether a temporary server is running that only reads a disk (see cluster/disk-reader.ts). Its
   * errors and its output are ignored.
   */
  isReadingDisk = false;
  /** Whether the invariants are calling the server's code, after its event. */
  isInspecting = false;

  readonly queue: PendingEvents;
  private readonly options: SimulationOptions;
  private readonly maxVirtualUs: number;
  private readonly progress: Int32Array | undefined;
  private readonly realElapsedUs: (() => number) | undefined;
  /**
   * Whether `schedule` can simply push to the queue, because there is no observer, adversary or
   * real clock.
   */
  private readonly schedulesDirectly: boolean;
  private readonly clocks: LocalClock[] = [];
  /** Functions to call at the end of the current event. */
  private readonly deferred: (() => void)[] = [];
  /** The server whose errors are ignored until the current event ends. */
  private crashedInEvent: number | undefined = undefined;
  // The next three fields are public for speed. Only this class changes them.
  /** Time since the run began, in microseconds. */
  nowUs = 0;
  stopped = false;
  /** The error that ended the run; undefined if there was none. */
  error: RunError | HarnessFault | undefined = undefined;
  /** Time of the last event. On the real clock, `nowUs` may be later. */
  private instantUs = 0;
  /** Number of the event at which the run stops or exceeds `maxEvents`. */
  private readonly endEvent: number;
  /** Number of the event at which `endEvent` or the limit for one instant is reached. */
  private nextLimit: number;

  constructor(options: SimulationOptions) {
    const { limits, observer, realElapsedUs } = options;
    this.options = options;
    this.maxVirtualUs = limits.maxVirtualMs * 1000;
    this.endEvent = Math.min(options.stopAtEvent ?? Number.POSITIVE_INFINITY, limits.maxEvents + 1);
    this.nextLimit = Math.min(this.endEvent, limits.maxEventsPerInstant + 1);
    this.observer = observer;
    this.progress = options.progress;
    this.realElapsedUs = realElapsedUs;
    this.schedulesDirectly =
      observer === undefined && realElapsedUs === undefined && options.adversary === undefined;
    this.synchronous = options.synchronous ?? false;
    this.synchronousRaft = options.synchronousRaft ?? this.synchronous;
    this.seed = options.seed;
    this.findings = new SandboxFindings(options.revealedPath);
    this.random = new RandomStreams(options.seed);
    this.hash = observer === undefined ? new TraceHash() : new ObservedHash(observer);
    this.queue = new PendingEvents(
      mix32(mix32(randomKeys.ties, options.seed.high), options.seed.low),
    );
    this.trace = new Trace(options.traceLevel, this);
    this.recent = RecentEvents.acquire();
  }

  get nowMs(): number {
    return this.nowUs / 1000;
  }

  /** Real time since the run began, in microseconds. For the real clock only. */
  realNowUs(): number {
    return this.realElapsedUs!();
  }

  /**
   * On the real clock, sets `nowUs` to the real time if no event is running. During an event,
   * `nowUs` stays at the time at which the event was due.
   */
  refreshNow(): void {
    if (this.realElapsedUs !== undefined && !this.inEvent)
      this.nowUs = Math.max(this.nowUs, this.realElapsedUs());
  }

  /**
   * Schedules an event, which must not be scheduled already. `delayUs` is a non-negative integer.
   */
  schedule(event: SimEvent, delayUs: number): void {
    if (this.schedulesDirectly) this.queue.push(event, this.nowUs + delayUs);
    else this.scheduleIndirectly(event, delayUs);
  }

  private scheduleIndirectly(event: SimEvent, delayUs: number): void {
    this.refreshNow();
    this.observer?.scheduled?.(event, delayUs);
    const { adversary } = this.options;
    this.queue.push(
      event,
      adversary === undefined ? this.nowUs + delayUs : adversary.place(event, this.nowUs, delayUs),
    );
    this.onScheduled?.();
  }

  /**
   * Like `schedule`, but on the real clock the delay is measured from now, not from when the
   * current event was due. Used for code that also reads Node's own clock, which would otherwise
   * see its timers fire early.
   */
  scheduleFromRealNow(event: SimEvent, delayUs: number): void {
    this.refreshNow();
    const lagUs =
      this.realElapsedUs === undefined ? 0 : Math.max(0, this.realElapsedUs() - this.nowUs);
    this.schedule(event, delayUs + lagUs);
  }

  /**
   * On the real clock, publishes whether this run is executing, so that the watchdog can find the
   * run that crashed or blocked the thread.
   */
  setExecuting(isExecuting: boolean): void {
    if (this.progress !== undefined) this.progress[turnCell] = isExecuting ? 1 : 0;
  }

  /** Whether the run uses the virtual clock. */
  get isVirtual(): boolean {
    return this.realElapsedUs === undefined;
  }

  /** Resolves after a delay, for the test. */
  sleep(delayMs: number): Promise<void> {
    const delayUs = Math.round(delayMs * 1000);
    return new Promise((resolve) => this.wakeTester("wakes up", resolve, delayUs));
  }

  /** Calls `wake` in a new event of the tester. `label` describes the event in reports. */
  wakeTester(label: string, wake: () => void, delayUs = 0): void {
    this.schedule(callbackEvent(testerWake, undefined, label, wake), delayUs);
  }

  /**
   * Calls a function in a new event of a server, without delay, and resolves with its result, or
   * with `ifCrashed` if the server crashes before or during the call. `label` names the function in
   * reports.
   */
  invoke<T>(
    incarnation: Incarnation,
    label: string,
    call: () => T | Promise<T>,
    ifCrashed?: T,
  ): Promise<T> {
    return new Promise((resolve) => {
      const invocation = new Invocation(this, incarnation, label, call, ifCrashed as T, resolve);
      this.schedule(new SimEvent(invoke, incarnation.server, incarnation, invocation), 0);
    });
  }

  /**
   * Calls a function at the end of the current event, after its promises. Between events, which is
   * possible on the real clock, calls it in a new event.
   */
  atEventEnd(callback: () => void): void {
    if (this.inEvent) this.deferred.push(callback);
    else this.wakeTester("calls a deferred function", callback);
  }

  /**
   * Called when a server crashes. If the current event is the server's, errors that its code still
   * throws in this event are ignored.
   */
  ignoreErrorsUntilEventEnd(server: number): void {
    if (!this.inEvent || server !== this.currentServer) return;
    this.crashedInEvent = server;
    this.atEventEnd(() => {
      this.crashedInEvent = undefined;
    });
  }

  /** Ends a server's pause. The events that were held run now, in order. */
  resume(server: number): void {
    for (const event of this.queue.endPause(server)) this.schedule(event, 0);
  }

  /** The clock of a server, or of the tester. */
  clockOf(server: number): LocalClock {
    this.clocks[server - TESTER] ??= new LocalClock();
    return this.clocks[server - TESTER]!;
  }

  /**
   * Sets the rate of a server's clock, which also applies to its pending timers. For the virtual
   * clock only. `ratePerMille`: 1000 is the rate of the run's clock.
   */
  setClockRate(server: number, ratePerMille: number): void {
    const timers = this.queue
      .values()
      .filter(({ kind, owner }) => kind === eventKinds.serverTimer && owner === server);
    const rescheduled = this.clockOf(server).setRateOfTimers(ratePerMille, this.nowUs, timers);
    for (const { timer } of rescheduled) this.queue.remove(timer);
    for (const { timer, delayUs } of rescheduled) this.schedule(timer, delayUs);
  }

  /** Ends the run. */
  stop(): void {
    this.stopped = true;
    this.onScheduled?.();
  }

  /** Ends the run with an error. Later errors are ignored, because the first may cause them. */
  fail(caught: unknown): void {
    if (this.stopped || this.isFromCrashedServer(caught)) return;
    const thrown = this.classifyError === undefined ? caught : this.classifyError(caught);
    if (this.options.ignoresTestFailures && isOfClass(thrown, TestFailure)) return;
    this.error = isRunError(thrown) || isHarnessFault(thrown) ? thrown : HarnessFault.of(thrown);
    this.stop();
  }

  /** Records an error of a server's kill() at the end of the run, unless the run had failed. */
  failAtShutDown(error: RunError): void {
    this.error ??= error;
    this.stop();
  }

  /** Attributes all code that executes from now on to this server, or to the tester. */
  runAs(server: number): void {
    this.currentServer = server;
    // Only a user's test has globals of its own.
    if (server !== TESTER || this.afterEvent !== undefined)
      sandbox.enterServer?.(this.hosts[server]);
  }

  /**
   * Ends the run because of an error in asynchronous code of the current server, unless a listener
   * of the server handles it. `promise`: the rejected promise, if there is one.
   */
  failAsync(thrown: unknown, label: string, origin: ErrorOrigin, promise?: unknown): void {
    const server = this.currentServer;
    const error =
      server === TESTER ? thrown : uncaughtError(server, label, thrown, origin, promise);
    // A test can reject a promise with undefined.
    if ((error !== undefined || server === TESTER) && !this.isReadingDisk) this.fail(error);
  }

  /**
   * Ends the run because server code threw between events, which is possible on the real clock.
   * `server` is undefined if it is unknown.
   */
  failBetweenEvents(thrown: unknown, label: string, server: number | undefined): void {
    const known = server === TESTER ? undefined : server;
    const isOfUserTest = server === TESTER && this.classifyError !== undefined;
    this.fail(
      isRunError(thrown) || isHarnessFault(thrown) || isOfUserTest
        ? thrown
        : new ImplementationError(known, label, thrown),
    );
  }

  /** Runs the next event, including its promises. */
  runNextEvent(): void {
    const event = this.nextEvent();
    if (event === undefined) return;
    this.observer?.begin(event);
    this.runAs(event.owner);
    this.inEvent = true;
    try {
      if (this.runAction === undefined) event.action.run(event);
      else this.runAction(event);
    } catch (thrown) {
      this.fail(thrown);
    }
    const { kind } = event;
    // An `invoke` event that was scheduled again (see cluster/visit.ts) has not resolved the
    // test's promise yet.
    if (!this.synchronous || kind === testerWake || (kind === invoke && event.heapIndex < 0))
      drain();
    this.finishEvent();
  }

  /** Ends the current event, after its promises. */
  finishEvent(): void {
    const { eventEndObserver, currentServer } = this;
    if (eventEndObserver !== undefined && currentServer !== TESTER) {
      this.isInspecting = true;
      try {
        eventEndObserver.eventEnded(currentServer);
      } catch (thrown) {
        this.fail(thrown);
      }
      this.isInspecting = false;
      // The observer calls inspect(), which may also use promises.
      if (!this.synchronousRaft) drain();
    }
    // A deferred function may defer further ones.
    while (this.deferred.length > 0) this.deferred.shift()!();
    this.observer?.end?.();
    this.currentServer = TESTER;
    this.afterEvent?.(currentServer);
    this.inEvent = false;
  }

  private isFromCrashedServer(thrown: unknown): boolean {
    return (
      this.crashedInEvent !== undefined &&
      isOfClass(thrown, ImplementationError) &&
      (thrown as ImplementationError).details.server === this.crashedInEvent
    );
  }

  private nextEvent(): SimEvent | undefined {
    const event = this.queue.next();
    this.queue.pop();
    if (event === undefined) {
      this.fail(deadlock(this.waits));
      return undefined;
    }
    const number = this.events + 1;
    const { timeUs, digest } = event;
    if (number === this.nextLimit && this.reachesLimit(event, number)) return undefined;
    if (number === this.random.nextFork) this.random.fork();
    if (timeUs > this.instantUs) this.advanceTime(timeUs, number);
    this.events = number;
    const kindAndOwner = event.kind | ((event.owner + 1) << 8);
    this.hash.mix(kindAndOwner);
    this.hash.mix(timeUs);
    this.hash.mix(digest);
    this.recent.add(number, timeUs, kindAndOwner, event.detail, digest);
    if (this.progress !== undefined) this.progress[eventCell] = number;
    return this.stopped ? undefined : event;
  }

  /** Sets the time to that of event `number`. On the real clock, `nowUs` may already be later. */
  private advanceTime(timeUs: number, number: number): void {
    this.instantUs = timeUs;
    if (timeUs > this.nowUs) this.nowUs = timeUs;
    const { maxEventsPerInstant } = this.options.limits;
    this.nextLimit = Math.min(this.endEvent, number + maxEventsPerInstant + 1);
    if (this.progress !== undefined) this.progress[virtualMsCell] = this.nowUs / 1000;
    if (timeUs > this.maxVirtualUs)
      this.fail(limitExceeded(`${this.options.limits.maxVirtualMs / 1000} s`, this.waits));
  }

  /**
   * Checks the limits on events. Returns true if the run stops before this event, as requested. An
   * event that exceeds a limit still counts, but does not run.
   */
  private reachesLimit(event: SimEvent, number: number): boolean {
    if (number === this.options.stopAtEvent) {
      this.fail(stoppedAsRequested(event, number));
      return true;
    }
    if (event.timeUs <= this.instantUs && number < this.endEvent)
      this.fail(endlessEvents(event, this.options.limits.maxEventsPerInstant + 1, this.nowMs));
    else if (number > this.options.limits.maxEvents)
      this.fail(limitExceeded(`${this.options.limits.maxEvents} events`, this.waits));
    return false;
  }
}
