import type { Goal } from "@raft-stress/results";
import { TESTER } from "@raft-stress/timeline";
import { callbackEvent } from "../sim/callback.ts";
import {
  HarnessFault,
  ImplementationError,
  isHarnessFault,
  isOfClass,
  isRunError,
  type RunError,
} from "../sim/errors.ts";
import { defaultLimits } from "../sim/limits.ts";
import { randomKeys } from "../sim/random.ts";
import { Host } from "../sim/sandbox.ts";
import { eventKinds } from "../sim/sim-event.ts";
import type { Simulation } from "../sim/simulation.ts";
import { checkHadTime } from "./arguments.ts";
import {
  CallSite,
  classifyTestError,
  isHarnessBug,
  isThrownIn,
  show,
  UsageError,
} from "./errors.ts";
import { pendingTimers, TaskGroup } from "./tasks.ts";

/** One call of the API by the test. */
export interface ApiCall {
  /** The method name, e.g. `cluster.commit()`. */
  readonly name: string;
  readonly site: CallSite;
}

/** Wraps the reason with which a call's promise rejects. All other errors of a call end the run. */
export class Rejection {
  readonly reason: unknown;

  constructor(reason: unknown) {
    this.reason = reason;
  }
}

/**
 * A promise that detects whether it was awaited: `await` and `then()` both read its constructor.
 */
class WatchedPromise<T> extends Promise<T> {
  isAwaited = false;
}

Object.defineProperty(WatchedPromise.prototype, "constructor", {
  get(this: WatchedPromise<unknown>) {
    this.isAwaited = true;
    return Promise;
  },
});

/**
 * The time limit for a user's test. It is below the simulation's own limit, since exceeding that
 * would be blamed on the Raft.
 */
const maxTestMs = defaultLimits.maxVirtualMs - 10_000;
const maxCallsPerInstant = defaultLimits.maxEventsPerInstant / 8;

/**
 * How long to wait for tasks to return. It is longer than the default timeout, so a wait inside a
 * task fails first.
 */
const taskEndMs = 60_000;
/** How long intervals go on after the test, since they may be about to clear themselves. */
const intervalEndMs = 10_000;

/**
 * Executes the code of a user's test in a run: its calls, waits and tasks. That code always runs in
 * events of the test, so that a server neither owns its timers nor is blamed for its errors.
 */
export class Script {
  /** Called after every event. */
  readonly watchers = new Set<() => void>();
  /**
   * Timeouts start no earlier than this, because random faults may prevent all progress until then.
   */
  faultsEndMs = 0;
  /** Whether the test has waited for anything. */
  hasWaited = false;
  /** The latest argument of `cluster.step()`. */
  step: string | undefined;
  /** While the watchers run, the owner of the event that just ended; otherwise TESTER. */
  eventOwner: number = TESTER;
  readonly #simulation: Simulation;
  readonly #scriptName: string;
  readonly #goals = new Map<string, Goal>();
  readonly #pending = new Set<ApiCall>();
  readonly #tasks = new TaskGroup();
  #hasReturned = false;
  #newCalls: (readonly [ApiCall, WatchedPromise<unknown>])[] = [];
  /** The call site of the latest call, or else of the test's declaration. */
  #lastSite: CallSite;
  #instant = { atUs: -1, calls: 0 };

  constructor(simulation: Simulation, scriptName: string, declaredAt: CallSite) {
    this.#simulation = simulation;
    this.#scriptName = scriptName;
    this.#lastSite = declaredAt;
    // Giving the test a host provides it with simulated timers, Math.random and console.
    const stream = () => simulation.random.stream(randomKeys.ambient, TESTER);
    simulation.hosts[TESTER] = new Host({ server: TESTER, alive: true }, stream);
    simulation.afterEvent = this.#afterEvent.bind(this);
    simulation.classifyError = this.#classify.bind(this);
  }

  /** Runs the test function, and waits for everything it started. */
  async run(test: () => unknown): Promise<void> {
    const simulation = this.#simulation;
    const declaredAt = this.#lastSite;
    const overdue = () => simulation.fail(this.#timeoutError());
    simulation.wakeTester("reaches its time limit", overdue, maxTestMs * 1000);
    await simulation.sleep(0);
    await this.#task(test, declaredAt);
    // The last calls of the test are checked for a missing await at the end of this event.
    await simulation.sleep(0);
    this.#hasReturned = true;
    await this.stopTasks(this.#tasks);
    await this.#awaitLeftovers();
  }

  /** Lets the test's timers fire, and those that they set, as Node would before exiting. */
  async #awaitLeftovers(): Promise<void> {
    const simulation = this.#simulation;
    const timers = () => pendingTimers(simulation);
    const delaysMs = timers().map(({ delayMs }) => delayMs);
    if (delaysMs.length > 0) await simulation.sleep(Math.min(Math.max(...delaysMs) + 1, taskEndMs));
    const endMs = simulation.nowMs + intervalEndMs;
    const isIdle = () =>
      this.#pending.size + this.#tasks.running.size === 0 &&
      timers().every(({ isBackground }) => isBackground && simulation.nowMs >= endMs);
    // A sleep may still be pending because it lost a Promise.race(). This detects a function that
    // resumes after such a sleep and makes another call.
    const unfinished = () => [...this.#pending].find(({ name }) => name !== "cluster.sleep()");
    await this.waitFor(() => isIdle() || unfinished() !== undefined, maxTestMs);
    for (const { site } of timers())
      this.goal(`the timer at ${site.line} was still set when the test ended`, false);
    const call = unfinished();
    if (call !== undefined)
      throw call.site.mistake(
        `the test ended during ${call.name}`,
        "await the function that calls it, or start that with cluster.background()",
      );
  }

  /** Runs an asynchronous function of the test. If it throws, the run ends. */
  #task<T>(task: () => T | Promise<T>, site: CallSite, group?: TaskGroup): Promise<T> {
    return new Promise((resolve) => {
      const simulation = this.#simulation;
      const fail = (thrown: unknown) => {
        if (group?.isAbort(thrown)) return resolve(undefined as T);
        const error = this.#errorOf(thrown, site);
        // An assertion may have failed only because the call before it was not awaited.
        simulation.atEventEnd(() => simulation.fail(this.#missingAwait() ?? error));
      };
      new Promise<T>((returned) => returned(task())).then(resolve, fail);
    });
  }

  background<T>(task: (signal: AbortSignal) => Promise<T>, site: CallSite, group = this.#tasks) {
    const { running, signal } = group;
    running.add(site);
    return this.#task(() => task(signal), site, group).finally(() => running.delete(site));
  }

  /** Aborts the signal of some tasks, and waits until they have returned. */
  async stopTasks(group: TaskGroup): Promise<void> {
    await group.abort(this.#simulation);
    if (await this.waitFor(() => group.running.size === 0, taskEndMs)) return;
    throw [...group.running][0]!.mistake(
      `this task has not returned ${taskEndMs / 1000} s after its signal was aborted`,
      "write its loop as while (!signal.aborted)",
    );
  }

  /** Calls a synchronous function of the test, such as a condition. */
  evaluate(code: () => unknown, { name, site }: ApiCall): unknown {
    const simulation = this.#simulation;
    const server = simulation.currentServer;
    simulation.runAs(TESTER);
    let result: unknown;
    try {
      result = code();
    } catch (thrown) {
      throw this.#errorOf(thrown, site);
    } finally {
      simulation.runAs(server);
    }
    if (result instanceof Promise) throw site.mistake(`${name} needs a function that is not async`);
    return result;
  }

  /**
   * Evaluates a condition and requires a boolean, to catch a missing `return` or a returned server
   * number.
   */
  holds(condition: () => unknown, call: ApiCall): boolean {
    const result = this.evaluate(condition, call);
    if (typeof result === "boolean") return result;
    throw notBoolean(call, result);
  }

  /** Records a goal. Once reached, it stays reached. */
  goal(text: string, isReached: boolean, key = text): void {
    if (!this.#goals.get(key)?.isReached) this.#goals.set(key, { key, text, isReached });
  }

  /** Records whether a call has had an effect. If it has none in any run, `otherwise` is shown. */
  effect({ name, site }: ApiCall, hasEffect: boolean, otherwise: string): void {
    this.goal(`${name} at ${site.line ?? this.position()} ${otherwise}`, hasEffect);
  }

  goals(): readonly Goal[] {
    return [...this.#goals.values()];
  }

  /** Returns the line of the latest asynchronous call. */
  position(): string | undefined {
    return this.#lastSite.line;
  }

  /** Executes a synchronous call of the API. An error ends the run, even if it is caught. */
  callSync<T>(call: ApiCall, action: () => T): T {
    try {
      return action();
    } catch (thrown) {
      const error = this.#errorOfCall(thrown, call);
      this.#simulation.fail(error);
      throw error;
    }
  }

  /** Executes an asynchronous call of the API. After an error, the promise never settles. */
  callAsync<T>(call: ApiCall, action: () => Promise<T>): Promise<T> {
    const simulation = this.#simulation;
    this.hasWaited = true;
    this.#lastSite = call.site;
    this.#pending.add(call);
    const resumeTest = (settle: () => void) =>
      simulation.wakeTester(`returns from ${call.name}`, () => {
        this.#pending.delete(call);
        settle();
      });
    const promise = new WatchedPromise<T>((resolve, reject) => {
      const failed = (thrown: unknown) => {
        if (thrown instanceof Rejection) resumeTest(() => reject(thrown.reason));
        else simulation.fail(this.#errorOfCall(thrown, call));
      };
      action().then((result) => resumeTest(() => resolve(result)), failed);
    });
    this.#newCalls.push([call, promise]);
    if (this.#instant.atUs !== simulation.nowUs)
      this.#instant = { atUs: simulation.nowUs, calls: 0 };
    if (++this.#instant.calls > maxCallsPerInstant)
      simulation.fail(call.site.mistake("no time passes in this loop", "add cluster.sleep()"));
    return promise;
  }

  /**
   * Like `waitFor`, for a condition that must become true. Time during random faults does not
   * count.
   */
  async expect(holds: () => boolean, timeoutMs: number): Promise<boolean> {
    for (let remainingMs = timeoutMs; !(await this.waitFor(holds, remainingMs)); ) {
      remainingMs = this.faultsEndMs + timeoutMs - this.#simulation.nowMs;
      if (remainingMs >= 1) continue;
      checkHadTime(timeoutMs);
      return false;
    }
    return true;
  }

  /**
   * Resolves to true as soon as `holds` returns true after an event, or to false at the timeout.
   */
  async waitFor(holds: () => boolean, timeoutMs: number): Promise<boolean> {
    if (holds()) return true;
    const simulation = this.#simulation;
    return new Promise((resolve) => {
      const timer = callbackEvent(eventKinds.testerWake, undefined, "stops waiting", () => {
        this.watchers.delete(watch);
        resolve(false);
      });
      const watch = () => {
        if (!holds()) return;
        this.watchers.delete(watch);
        simulation.queue.cancel(timer);
        simulation.wakeTester("wakes up", () => resolve(true));
      };
      this.watchers.add(watch);
      simulation.schedule(timer, Math.round(timeoutMs * 1000));
    });
  }

  #afterEvent(owner: number): void {
    const simulation = this.#simulation;
    if (simulation.stopped) return;
    try {
      this.#checkAwaited();
      this.eventOwner = owner;
      for (const watch of this.watchers) watch();
      this.eventOwner = TESTER;
    } catch (thrown) {
      simulation.fail(isRunError(thrown) ? thrown : HarnessFault.of(thrown));
    }
  }

  #checkAwaited(): void {
    if (this.#newCalls.length === 0) return;
    const missing = this.#missingAwait();
    this.#newCalls = [];
    if (missing !== undefined) throw missing;
  }

  #missingAwait(): RunError | undefined {
    const [call] = this.#newCalls.find(([, promise]) => !promise.isAwaited) ?? [];
    return call?.site.mistake(
      `${call.name} is not awaited`,
      "add await, or use cluster.background() to run it concurrently",
    );
  }

  #errorOfCall(thrown: unknown, { name, site }: ApiCall): RunError | HarnessFault {
    if (thrown instanceof UsageError) return site.mistake(`${name} ${thrown.message}`);
    // An argument can run the test's code, in a getter.
    if (thrown instanceof Error && new CallSite(thrown).isInUserCode)
      return this.#errorOf(thrown, site);
    return isRunError(thrown) || isHarnessFault(thrown) ? thrown : HarnessFault.of(thrown);
  }

  #errorOf(thrown: unknown, site: CallSite): RunError | HarnessFault {
    if (isRunError(thrown) || isHarnessFault(thrown)) return thrown;
    return classifyTestError(thrown, this.#scriptName, site);
  }

  /**
   * Recognizes errors thrown by the test among those that reach the simulation outside an API call.
   */
  #classify(thrown: unknown): unknown {
    if (isOfClass(thrown, ImplementationError)) {
      const { details, cause, message } = thrown as ImplementationError;
      // The test called something that the sandbox forbids.
      if (details.server === TESTER) return new CallSite(cause as Error).mistake(message);
      // The Raft has called a function of the test, such as a listener.
      return isThrownIn(cause, this.#scriptName) ? this.#errorOf(cause, this.#lastSite) : thrown;
    }
    // A timer or an unhandled rejection.
    return isHarnessBug(thrown) ? thrown : this.#errorOf(thrown, this.#lastSite);
  }

  #timeoutError(): RunError {
    const summary = `the test has not ended after ${maxTestMs / 1000} s`;
    const timer = pendingTimers(this.#simulation).find(({ isBackground }) => !isBackground);
    if (this.#hasReturned && timer !== undefined)
      return timer.site.mistake(summary, "this timer is still set; clear it, or call its unref()");
    const [call] = this.#pending;
    return call === undefined
      ? this.#lastSite.mistake(summary, "after this line, it awaits a promise that never settles")
      : call.site.mistake(summary, `it is still in ${call.name}; does a loop never end?`);
  }
}

export function notBoolean({ name, site }: ApiCall, result: unknown): RunError {
  return site.mistake(`${name} needs a function that returns true or false`, `got ${show(result)}`);
}
