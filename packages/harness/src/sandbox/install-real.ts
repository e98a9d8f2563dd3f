import { isBuiltin } from "node:module";
import type * as net from "node:net";
import process from "node:process";
import nodeTimers from "node:timers";
import nodeTimersPromises from "node:timers/promises";
import { promisify } from "node:util";
import { keepAsyncContext } from "../sim/async-context.ts";
import { currentHost, perServer, refuse } from "../sim/current-run.ts";
import { sandbox } from "../sim/sandbox.ts";
import { catchUncaughtErrorsPermanently } from "../sim/uncaught-errors.ts";
import { SimulatedBuiltins } from "./builtins.ts";
import { simulatedConsole, traceStream } from "./console.ts";
import { allowingProbes, builtinModule, forbiddenFunction, withMembers } from "./forbidden.ts";
import { fetch } from "./http/fetch.ts";
import type { Ambient } from "./install.ts";
import { simulatedOs } from "./os.ts";
import { emitterMethods, handlesError } from "./process.ts";
import { registeringFunctions, removeRegistrations, StorageOfRun } from "./registrations.ts";
import { SharedObjects } from "./shared-objects.ts";
import * as simulatedTimers from "./timers.ts";
import { schedulerOf, signalAfter, timersPromises } from "./timers-promises.ts";

/**
 * Prepares this thread for runs on the real clock. Servers use Node's real time, randomness and
 * sockets, but simulated files and HTTP. Their console output is written to their run's trace, and
 * their timers are cancelled when they crash. Errors from code left over from an earlier run are
 * caught, and changes to built-in objects are undone after each run. Cannot be uninstalled.
 */
export function installForRealClock(): Pick<Ambient, "requireBuiltin" | "evaluate"> {
  catchUncaughtErrorsPermanently();
  const shared = new SharedObjects();
  const traceConsole = simulatedConsole(console);
  const promises = timersPromisesOfServers();
  const timers = timersOfServers(promises);
  for (const [name, value] of Object.entries({ console: traceConsole, fetch, ...timers }))
    define(globalThis, name, { value, writable: true });
  // They would look for the simulated HTTP servers on the real network.
  for (const name of ["WebSocket", "EventSource"].filter((each) => each in globalThis))
    define(globalThis, name, { value: forbiddenFunction(name), writable: true });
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
  const builtins = new SimulatedBuiltins(
    () => ({ process, console: traceConsole, performance, crypto }),
    () => {},
    (name) => {
      if (name === "timers") return withMembers({ ...nodeTimers }, { ...timers, promises });
      if (name === "timers/promises") return promises;
      return realModule(name);
    },
  );
  const requireBuiltin = (name: string): unknown => builtins.require(name);
  protectRealFiles(requireBuiltin);
  return { requireBuiltin, evaluate: allowingProbes };
}

/** The modules that are not repeatable, but write no files. */
const realModules: ReadonlySet<string> = new Set([
  "crypto", "dgram", "dns", "dns/promises", "domain", "http2", "net", "perf_hooks", "stream/web",
  "tls", "tty", "vm", "zlib",
]); // biome-ignore format: a list

/** Returns undefined for a module that is the same as on the virtual clock. */
function realModule(name: string): unknown {
  if (realModules.has(name)) return builtinModule(name);
  if (name === "os") {
    const { tmpdir, homedir, userInfo } = simulatedOs;
    return { ...(builtinModule(name) as object), tmpdir, homedir, userInfo };
  }
  if (name !== "async_hooks") return undefined;
  keepAsyncContext();
  return { ...(builtinModule(name) as object), AsyncLocalStorage: StorageOfRun };
}

/** Closes the ways in which the real `process` and `node:net` lead to real files. */
function protectRealFiles(requireBuiltin: (name: string) => unknown): void {
  const replace = (owner: object, name: string, value: unknown) =>
    define(owner, name, { value, writable: true });
  replace(process, "getBuiltinModule", (name: string) =>
    isBuiltin(name) ? requireBuiltin(name) : undefined,
  );
  replace(process, "mainModule", undefined);
  for (const name of ["binding", "_linkedBinding", "chdir", "dlopen", "execve"])
    if (name in process) replace(process, name, forbiddenFunction(`process.${name}`));
  replace(process.report, "writeReport", forbiddenFunction("process.report.writeReport"));
  const { prototype } = (builtinModule("net") as typeof net).Server;
  const realListen = prototype.listen;
  replace(prototype, "listen", function listen(this: net.Server, ...args: unknown[]) {
    const path: unknown = Object(args[0]).path ?? args[0];
    if (typeof path === "string" && !(Number(path) >= 0))
      refuse(`called server.listen(${path})`, "it would create a real file; use a port", listen);
    return Reflect.apply(realListen, this, args);
  });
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
