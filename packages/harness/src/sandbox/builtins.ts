import { AsyncResource } from "node:async_hooks";
import { isBuiltin } from "node:module";
import { keepAsyncContext } from "../sim/async-context.ts";
import { builtinModule, forbiddenNamespace, frozenCopy, withMembers } from "./forbidden.ts";
import { fileFunctions, filePromises } from "./fs-module.ts";
import { httpMembers, lookup } from "./http/modules.ts";
import { heapResources, monitorEventLoopDelay, PerformanceObserver } from "./idle-machine.ts";
import { simulatedOs } from "./os.ts";
import { missingModule, resolveInProject } from "./project-files.ts";
import { randomFunctions, repeatableCrypto } from "./randomness.ts";
import { StorageOfRun } from "./registrations.ts";
import { repeatableSerialization } from "./serialization.ts";
import * as timers from "./timers.ts";
import { timersPromises } from "./timers-promises.ts";

/** Modules without side effects, whose results are repeatable. Unknown modules are forbidden. */
const pureModules: ReadonlySet<string> = new Set([
  "assert", "assert/strict", "buffer", "constants", "diagnostics_channel", "events", "path",
  "path/posix", "path/win32", "punycode", "querystring", "readline", "readline/promises", "stream",
  "stream/consumers", "stream/promises", "string_decoder", "sys", "url", "util", "util/types",
  "_stream_duplex", "_stream_passthrough", "_stream_readable", "_stream_transform",
  "_stream_writable",
]); // biome-ignore format: a list

/** Members of other modules that are repeatable and have no side effects. */
const harmlessMembers: Readonly<Record<string, (member: string) => boolean>> = {
  crypto: (member) => repeatableCrypto.has(member),
  http: (member) => ["METHODS", "STATUS_CODES"].includes(member),
  module: (member) => ["builtinModules", "isBuiltin"].includes(member),
  net: (member) => member.startsWith("isIP"),
  os: (member) =>
    ["EOL", "endianness", "devNull", "constants", "platform", "arch", "type"].includes(member),
  "stream/web": (member) => !/^(Dec|C)ompressionStream$/.test(member),
  v8: (member) => ["deserialize", "Deserializer", "DefaultDeserializer"].includes(member),
  zlib: (member) => !isThreadPoolFunction(member),
};

/** Whether a zlib export runs on the thread pool, like deflate() and createGzip(). */
function isThreadPoolFunction(member: string): boolean {
  return /^[a-zA-Z]/.test(member) && !/Sync$|^(crc32|codes|constants)$/.test(member);
}

const startupSnapshot = Object.freeze({ isBuildingSnapshot: () => false });

export interface AmbientObjects {
  readonly process: object;
  readonly console: object;
  readonly performance: object;
  readonly crypto: object;
}

/** The built-in modules of Node that servers get instead of the real ones. */
export class SimulatedBuiltins {
  readonly #modules = new Map<string, unknown>();
  readonly #ambient: () => AmbientObjects;
  readonly #onCreate: (module: unknown) => void;
  readonly #exception: ((name: string) => unknown) | undefined;

  /**
   * `onCreate` is called once with each simulated module, before it is returned. `exception` may
   * return another module for a name without `node:`.
   */
  constructor(
    ambient: () => AmbientObjects,
    onCreate: (module: unknown) => void,
    exception?: (name: string) => unknown,
  ) {
    this.#exception = exception;
    this.#ambient = ambient;
    this.#onCreate = onCreate;
  }

  /** Throws the same error as Node's `require` if there is no such module. */
  require(specifier: string): unknown {
    const name = specifier.replace(/^node:/, "");
    // Node prints a deprecation warning for the old name.
    if (name === "sys") return this.require("util");
    const exception = this.#exception?.(name);
    if (exception !== undefined) return exception;
    if (!this.#modules.has(name)) {
      const module = this.#create(name, specifier);
      this.#onCreate(module);
      this.#modules.set(name, module);
    }
    return this.#modules.get(name);
  }

  #requireAtRunTime(specifier: string): unknown {
    if (isBuiltin(specifier)) return this.require(specifier);
    const advice =
      "createRequire() finds only Node's own modules in a bundle: use import, or the plain " +
      "require(), which works in every module";
    throw missingModule(specifier, ` (${advice})`);
  }

  #create(name: string, specifier: string): unknown {
    if (name === "timers/promises") return timersPromises;
    if (name === "process" || name === "console") return this.#ambient()[name];
    const real = builtinModule(specifier) as object;
    if (name === "constants") return frozenCopy(real);
    if (pureModules.has(name)) return real;
    const shownName = name.replace("/promises", ".promises");
    return withMembers(
      forbiddenNamespace(shownName, real, harmlessMembers[name]),
      this.#members(name),
    );
  }

  /** Returns the members of a module that have simulated replacements. */
  #members(name: string): object {
    const { crypto, performance } = this.#ambient();
    switch (name) {
      case "timers":
        return { ...timers, promises: timersPromises };
      case "perf_hooks":
        return { performance, monitorEventLoopDelay, PerformanceObserver };
      case "module":
        return {
          createRequire: (from: string | URL) =>
            Object.assign((specifier: string) => this.#requireAtRunTime(specifier), {
              resolve: (specifier: string) => resolveInProject(specifier, from),
            }),
        };
      case "crypto":
        return { ...randomFunctions, webcrypto: crypto, subtle: Reflect.get(crypto, "subtle") };
      case "fs":
        return { ...fileFunctions(), promises: this.require("fs/promises") };
      case "fs/promises":
        return filePromises();
      case "http":
      case "https":
        return httpMembers(name);
      case "dns":
        return { lookup };
      case "os":
        return simulatedOs;
      case "async_hooks":
        keepAsyncContext();
        return { AsyncLocalStorage: StorageOfRun, AsyncResource };
      case "v8":
        return { ...repeatableSerialization, ...heapResources, startupSnapshot };
      case "tty":
        return { isatty: () => false };
      case "worker_threads":
        // The real values describe the worker thread of the harness.
        return { isMainThread: true, threadId: 0, parentPort: null, workerData: null };
      default:
        return {};
    }
  }
}

/** The global `crypto`. */
export function simulatedWebCrypto(real: object): object {
  const { getRandomValues, randomUUID } = randomFunctions;
  const subtle = forbiddenNamespace("crypto.subtle", Reflect.get(real, "subtle") as object);
  return withMembers(forbiddenNamespace("crypto", real), { getRandomValues, randomUUID, subtle });
}

/** Globals that have effects outside of the run, or whose results are not repeatable. */
export const forbiddenGlobals = [
  "WebSocket", "EventSource", "MessageChannel", "BroadcastChannel", "Worker",
  "CompressionStream", "DecompressionStream", "File",
  "PerformanceMark", "localStorage", "sessionStorage", "gc",
]; // biome-ignore format: a list
