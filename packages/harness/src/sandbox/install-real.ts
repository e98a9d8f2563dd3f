import process from "node:process";
import nodeTimers from "node:timers";
import nodeTimersPromises from "node:timers/promises";
import { promisify } from "node:util";
import { keepAsyncContext } from "../sim/async-context.ts";
import { currentHost, perServer, refuse } from "../sim/current-run.ts";
import { sandbox } from "../sim/sandbox.ts";
import { catchUncaughtErrorsPermanently } from "../sim/uncaught-errors.ts";
import { simulatedConsole, traceStream } from "./console.ts";
import { builtinModule, withMembers } from "./forbidden.ts";
import { fetch } from "./http/fetch.ts";
import { httpMembers } from "./http/modules.ts";
import type { Ambient } from "./install.ts";
import { emitterMethods, handlesError } from "./process.ts";
import { registeringFunctions, removeRegistrations, StorageOfRun } from "./registrations.ts";
import { SharedObjects } from "./shared-objects.ts";
import * as simulatedTimers from "./timers.ts";
import { schedulerOf, signalAfter, timersPromises } from "./timers-promises.ts";

/**
 * Prepares this thread for runs on the real clock. Servers use Node's real time, randomness and
 * I/O, except for HTTP. Their console output is written to their run's trace, and their timers are
 * cancelled when they crash. Errors from code left over from an earlier run are caught, and changes
 * to built-in objects are undone after each run. Cannot be uninstalled.
 */
export function installForRealClock(): Pick<Ambient, "requireBuiltin" | "evaluate"> {
  catchUncaughtErrorsPermanently();
  const shared = new SharedObjects();
  const traceConsole = simulatedConsole(console);
  const promises = timersPromisesOfServers();
  const timers = timersOfServers(promises);
  for (const [name, value] of Object.entries({ console: traceConsole, fetch, ...timers }))
    define(globalThis, name, { value, writable: true });
  const realSignalAfter = AbortSignal.timeout.bind(AbortSignal);
  define(AbortSignal, "timeout", {
    value: dispatchByCaller(signalAfter, realSignalAfter),
    writable: true,
  });
  for (const [owner, name, value] of [...registeringFunctions(), ...shared.replacements()])
    define(owner, name, { value, writable: true });
  forbidExit();
  writeStreamsToTraces();
  separateListeners();
  shared.add(globalThis);
  sandbox.enterServer = (host) => shared.enter(host);
  sandbox.endRun = (run) => {
    removeRegistrations(run);
    return shared.restore();
  };
  const requireBuiltin = (name: string): unknown => {
    const plainName = name.replace(/^node:/, "");
    switch (plainName) {
      case "http":
      case "https":
        return { ...(builtinModule(name) as object), ...httpMembers(plainName) };
      case "console":
        return traceConsole;
      case "timers":
        return withMembers({ ...nodeTimers }, { ...timers, promises });
      case "timers/promises":
        return promises;
      case "async_hooks":
        keepAsyncContext();
        return { ...(builtinModule(name) as object), AsyncLocalStorage: StorageOfRun };
      default:
        return builtinModule(name);
    }
  };
  return { requireBuiltin, evaluate: (module) => module() };
}

type AnyFunction = (...args: never[]) => unknown;

/**
 * Returns a function that calls `simulated` when invoked from server code, and `real` otherwise.
 */
function dispatchByCaller<F extends AnyFunction>(simulated: F, real: AnyFunction): F {
  return ((...args: never[]) => (currentHost() === undefined ? real : simulated)(...args)) as F;
}

function timersOfServers(promises: typeof timersPromises): object {
  const timers = Object.fromEntries(
    Object.entries(simulatedTimers).map(([name, simulated]) => [
      name,
      dispatchByCaller(simulated as AnyFunction, Reflect.get(nodeTimers, name) as AnyFunction),
    ]),
  );
  Object.assign(timers.setTimeout!, { [promisify.custom]: promises.setTimeout });
  Object.assign(timers.setImmediate!, { [promisify.custom]: promises.setImmediate });
  return timers;
}

function timersPromisesOfServers(): typeof timersPromises {
  const sleep = dispatchByCaller(timersPromises.setTimeout, nodeTimersPromises.setTimeout);
  const immediate = dispatchByCaller(timersPromises.setImmediate, nodeTimersPromises.setImmediate);
  return {
    setTimeout: sleep,
    setImmediate: immediate,
    setInterval: dispatchByCaller(timersPromises.setInterval, nodeTimersPromises.setInterval),
    scheduler: schedulerOf(sleep, immediate),
  };
}

/**
 * Replaces the functions that would exit the process, so that they fail the calling server's run
 * instead.
 */
function forbidExit(): void {
  for (const name of ["exit", "abort", "kill"]) {
    const refused = (...args: never[]) =>
      refuse(
        `called process.${name}(${args.map(String).join(", ")})`,
        "a server must run until it is killed",
        replacement,
      );
    const replacement = dispatchByCaller(
      refused,
      (Reflect.get(process, name) as AnyFunction).bind(process),
    );
    define(process, name, { value: replacement, writable: true });
  }
}

/** Gives each server its own set of `process` event listeners. */
function separateListeners(): void {
  // Leave `emit` unchanged, because Node uses it for the real process's events.
  const { emit, ...methods } = emitterMethods(process);
  for (const [name, serverMethod] of Object.entries(methods))
    define(process, name, {
      value: dispatchByCaller(
        serverMethod as AnyFunction,
        (Reflect.get(process, name) as AnyFunction).bind(process),
      ),
      writable: true,
    });
  sandbox.handlesError = handlesError;
}

/** Redirects each server's stdout and stderr to its run's trace. */
function writeStreamsToTraces(): void {
  for (const [name, topic, fd] of [
    ["stdout", "INFO", 1],
    ["stderr", "ERRO", 2],
  ] as const) {
    const real = process[name];
    const serverStream = perServer(() => traceStream(topic, fd));
    define(process, name, { get: () => (currentHost() === undefined ? real : serverStream()) });
  }
}

function define(owner: object, name: string, descriptor: PropertyDescriptor): void {
  const { enumerable = false } = Object.getOwnPropertyDescriptor(owner, name) ?? {};
  defineProperty(owner, name, { ...descriptor, enumerable, configurable: true });
}

// Keep the original: SharedObjects replaces it.
const { defineProperty } = Reflect;
