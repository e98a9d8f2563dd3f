import { inspect } from "node:util";
import { sandbox } from "../sim/sandbox.ts";
import {
  type AmbientObjects,
  forbiddenGlobals,
  SimulatedBuiltins,
  simulatedWebCrypto,
} from "./builtins.ts";
import { simulatedConsole } from "./console.ts";
import {
  allowingProbes,
  forbiddenDuringRuns,
  forbiddenFunction,
  withMembers,
} from "./forbidden.ts";
import { fetch } from "./http/fetch.ts";
import { eventLoopUtilization, PerformanceObserver } from "./idle-machine.ts";
import { handlesError, simulatedProcess } from "./process.ts";
import { random, resetRandomOutsideServers } from "./randomness.ts";
import { forbidRealTimers } from "./real-timers.ts";
import { registeringFunctions, removeRegistrations } from "./registrations.ts";
import { type Replacement, SharedObjects } from "./shared-objects.ts";
import { queueMicrotask } from "./ticks.ts";
import {
  simulatedDate,
  simulatedDateTimeFormat,
  simulatedPerformance,
  simulatedTemporal,
  virtualNowMs,
} from "./time.ts";
import * as timers from "./timers.ts";
import { signalAfter } from "./timers-promises.ts";
import { weakReferences } from "./weak-references.ts";
import { webAssemblyFunctions } from "./web-assembly.ts";

export interface Ambient {
  /** `require` for the built-in modules that servers use. */
  readonly requireBuiltin: (name: string) => unknown;
  /** Evaluates a module. Its random numbers are the same for each evaluation. */
  evaluate<T>(module: () => T): T;
  /** Restores the real globals. */
  uninstall(): void;
}

/**
 * Replaces the globals of this thread that provide time, randomness and I/O. Then `setTimeout`,
 * `Date`, `Math.random` and others are those of the server whose code is running, and calls that
 * are not repeatable fail the run. Timers that are set between runs never fire. The harness imports
 * the real functions from Node's modules, which are not changed.
 *
 * A thread cannot change its time zone and locale. They are set before the process starts.
 */
export function installAmbient(): Ambient {
  const shared = new SharedObjects();
  const builtins = new SimulatedBuiltins(
    () => objects,
    (module) => shared.add(module),
  );
  const requireBuiltin = (name: string): unknown => builtins.require(name);
  const objects: AmbientObjects = {
    process: simulatedProcess(requireBuiltin),
    console: simulatedConsole(console),
    performance: withMembers(simulatedPerformance(performance), { eventLoopUtilization }),
    crypto: simulatedWebCrypto(globalThis.crypto),
  };
  const replacements: Replacement[] = [
    ...globals(objects),
    ...globalMembers(),
    ...simulatedDateTimeFormat(),
    ...registeringFunctions(),
    ...shared.replacements(),
  ];
  const former = [forbidRealTimers(), ...replacements.map(replace)];
  shared.add(globalThis);
  shared.add(inspect.defaultOptions);
  const formerSandbox = { ...sandbox };
  sandbox.handlesError = handlesError;
  sandbox.endRun = (run) => {
    removeRegistrations(run);
    const found = shared.restore();
    if (found) sandbox.enterServer = (host) => shared.enter(host);
    return found;
  };
  return {
    requireBuiltin,
    evaluate(module) {
      resetRandomOutsideServers();
      return allowingProbes(module);
    },
    uninstall() {
      Object.assign(sandbox, formerSandbox);
      for (const restore of former.reverse()) restore();
    },
  };
}

function globals(objects: AmbientObjects): Replacement[] {
  const SimulatedDate = simulatedDate(Date);
  const replaced = {
    ...timers,
    queueMicrotask,
    fetch,
    ...objects,
    ...weakReferences,
    PerformanceObserver,
    Date: SimulatedDate,
  };
  return [
    ...Object.entries(replaced).map(([name, value]): Replacement => [globalThis, name, value]),
    ...forbiddenGlobals
      .filter((name) => name in globalThis)
      .map((name): Replacement => [globalThis, name, forbiddenFunction(name)]),
    [Date.prototype, "constructor", SimulatedDate],
  ];
}

type AnyFunction = (...args: unknown[]) => unknown;

/** Not an arrow function, because libraries such as cbor-x call Node's version with `new`. */
function zeroedBuffer(size: number): Buffer {
  return Buffer.alloc(size);
}

/** Returns replacements for individual members of globals that otherwise stay unchanged. */
function globalMembers(): Replacement[] {
  const replacements: Replacement[] = [
    [Math, "random", random],
    [AbortSignal, "timeout", signalAfter],
    [Event.prototype, "timeStamp", virtualNowMs],
    // Worker threads use it between runs, to wait for the next task.
    [Atomics, "wait", forbiddenDuringRuns("Atomics.wait", Atomics.wait as AnyFunction)],
    // Uninitialised buffers contain old data, and pooled ones have varying offsets.
    [Buffer, "allocUnsafe", zeroedBuffer],
    [Buffer, "allocUnsafeSlow", zeroedBuffer],
    [Buffer, "poolSize", 0],
  ];
  // These resolve in real time, in another thread.
  for (const name of ["arrayBuffer", "bytes", "stream", "text"]) {
    if (name in Blob.prototype)
      replacements.push([Blob.prototype, name, forbiddenFunction(`Blob.${name}`)]);
  }
  replacements.push(...webAssemblyFunctions(), [
    Atomics,
    "waitAsync",
    forbiddenFunction("Atomics.waitAsync"),
  ]);
  const temporal: unknown = Reflect.get(globalThis, "Temporal");
  if (temporal !== undefined)
    replacements.push(...simulatedTemporal(temporal as Parameters<typeof simulatedTemporal>[0]));
  return replacements;
}

/** Replaces a property, and returns a function that restores it. A getter stays a getter. */
function replace([owner, name, value]: Replacement): () => void {
  const former = Object.getOwnPropertyDescriptor(owner, name);
  const isGetter = former?.get !== undefined && owner !== globalThis;
  const property = isGetter ? { get: value as () => unknown } : { value, writable: true };
  const enumerable = former?.enumerable ?? false;
  Object.defineProperty(owner, name, { ...property, enumerable, configurable: true });
  return () => {
    if (former === undefined) Reflect.deleteProperty(owner, name);
    else Object.defineProperty(owner, name, former);
  };
}
