import { EventEmitter } from "node:events";
import process from "node:process";
import { currentHost, perServer, refuse } from "../sim/current-run.ts";
import type { ErrorOrigin } from "../sim/sandbox.ts";
import { traceStream } from "./console.ts";
import { forbiddenFunction, frozenCopy, membersOf } from "./forbidden.ts";
import { processResources } from "./idle-machine.ts";
import { nextTick } from "./ticks.ts";
import { simulatedHrtime, virtualNowMs } from "./time.ts";

/** Properties of `process` that are the same in every run. All others are undefined. */
const harmlessData: ReadonlySet<string> = new Set(
  "version versions arch platform release features execPath config".split(" "),
);

/**
 * `process` functions that have no side effects and the same result in every run. All others are
 * forbidden.
 */
const harmlessFunctions: ReadonlySet<string> = new Set([
  "cwd", "getuid", "geteuid", "getgid", "getegid", "getgroups", "assert",
  "hasUncaughtExceptionCaptureCallback",
]); // biome-ignore format: a list

/**
 * Returns the `process` object of servers. Its streams write to the trace, and `exit` fails the
 * run. It gives no access to the real process.
 */
export function simulatedProcess(requireBuiltin: (name: string) => unknown): object {
  const simulated = Object.create(EventEmitter.prototype) as object;
  const members: Record<string, unknown> = {};
  for (const [name, { value }] of membersOf(process)) members[name] = standIn(name, value);
  Object.assign(members, emitterMethods(simulated), processResources, {
    hrtime: simulatedHrtime,
    uptime: () => virtualNowMs() / 1000,
    stdin: undefined,
    exitCode: undefined,
    exit: function exit(code?: unknown) {
      return refuse(
        `called process.exit(${code === undefined ? "" : String(code)})`,
        "a server must run until it is killed",
        exit,
      );
    },
    emitWarning: (warning: unknown) => traceWarning(warning),
    // Returns undefined where `require` throws.
    getBuiltinModule: (name: string) => process.getBuiltinModule(name) && requireBuiltin(name),
    nextTick,
    ref() {},
    unref() {},
    // Constant, since the real arguments differ between a run and its replay.
    argv: Object.freeze([process.execPath]),
    execArgv: Object.freeze([]),
    argv0: "node",
    title: "node",
  });
  for (const [name, value] of Object.entries(members)) {
    Object.defineProperty(simulated, name, {
      value,
      writable: true,
      configurable: true,
      enumerable: true,
    });
  }
  const serverMembers = {
    env: perServer(() => ({ ...process.env })),
    stdout: perServer(() => traceStream("INFO", 1)),
    stderr: perServer(() => traceStream("ERRO", 2)),
    pid: () => 1000 + (currentHost()?.incarnation.server ?? 0),
    ppid: () => 1,
  };
  for (const [name, get] of Object.entries(serverMembers))
    Object.defineProperty(simulated, name, { get, configurable: true, enumerable: true });
  return Object.defineProperty(simulated, Symbol.toStringTag, {
    value: "process",
    configurable: true,
  });
}

function standIn(name: string, real: unknown): unknown {
  if (typeof real === "function")
    return harmlessFunctions.has(name) ? real : forbiddenFunction(`process.${name}`);
  return harmlessData.has(name) ? frozenCopy(real) : undefined;
}

/** The `process` listeners of each server. Only events for uncaught errors are emitted. */
const listeners = perServer(() => new EventEmitter());

type Method = (this: EventEmitter, ...args: unknown[]) => unknown;

const addingMethods: ReadonlySet<string> = new Set(
  "on addListener once prependListener prependOnceListener".split(" "),
);
const uncatchableSignals: ReadonlySet<unknown> = new Set(["SIGKILL", "SIGSTOP"]);

/** Returns what Node throws on Linux. The real `process` of a worker thread ignores signals. */
function uncatchableError(): Error {
  const syscall = "uv_signal_start";
  return Object.assign(new Error(`${syscall} EINVAL`), { errno: -22, code: "EINVAL", syscall });
}

/** Returns event emitter methods that use the listeners of the running server. */
export function emitterMethods(self: object): Record<string, Method> {
  const methods: Record<string, Method> = {};
  for (const name of Object.getOwnPropertyNames(EventEmitter.prototype)) {
    const method: unknown = Reflect.get(EventEmitter.prototype, name);
    if (name === "constructor" || typeof method !== "function") continue;
    methods[name] = (...args) => {
      if (addingMethods.has(name) && uncatchableSignals.has(args[0])) throw uncatchableError();
      const emitter = listeners();
      const result = (method as Method).apply(emitter, args);
      return result === emitter ? self : result;
    };
  }
  return methods;
}

/**
 * Emits the events that Node's process emits for an error. Returns whether a listener handled it.
 */
export function handlesError(thrown: unknown, origin: ErrorOrigin, promise: unknown): boolean {
  const emitter = listeners();
  if (origin === "unhandledRejection" && emitter.emit(origin, thrown, promise)) return true;
  emitter.emit("uncaughtExceptionMonitor", thrown, origin);
  return emitter.emit("uncaughtException", thrown, origin);
}

const warnings = perServer(() => traceStream("WARN", 2));

function traceWarning(warning: unknown): void {
  warnings().write(
    warning instanceof Error ? `${warning.name}: ${warning.message}` : String(warning),
  );
}
