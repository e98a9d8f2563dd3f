import process from "node:process";
import { currentSimulation, refuse } from "../sim/current-run.ts";
import { errorOfPackage, wholeStack } from "./package-calls.ts";

/** The calls that could reach real files without `node:fs`, which neither clock allows. */
const aroundSimulatedFiles = [
  /^(new )?(child_process|cluster|inspector|module|repl|sqlite|test|trace_events|v8|wasi)\./,
  /^(new )?worker_threads\./,
  /^process\.(binding|_linkedBinding|chdir|dlopen|execve|report)\b/,
];

function reasonToRefuse(name: string): string {
  if (aroundSimulatedFiles.some((pattern) => pattern.test(name)))
    return (
      "it is not simulated, and could change real files; do that work in the server's own " +
      "code, with node:fs or env.persister"
    );
  if (/^(new )?fs\./.test(name))
    return "the simulated files do not support it (see raft-stress help typescript-raft)";
  if (/^(new )?(WebSocket|EventSource|(net|tls|dgram|dns|http2|https?)\.)/.test(name))
    return (
      "only fetch and node:http are simulated; replace other transports, such as sockets and " +
      "gRPC, with adapter.call() or adapter.send() (raft-stress help typescript-raft)"
    );
  return "its result is not repeatable (only --clock real allows it)";
}

let isLoading = false;

/**
 * While `load` runs, a forbidden call throws without failing the run. Libraries detect platform
 * features at load time by trying them, and fall back if they throw. An uncaught error still aborts
 * the loading.
 */
export function allowingProbes<T>(load: () => T): T {
  const former = isLoading;
  isLoading = true;
  try {
    return load();
  } finally {
    isLoading = former;
  }
}

/**
 * Reports whether a late `import()` or `require()` is loading a module of a bundle. esbuild does so
 * in helper functions, which only the stack reveals.
 */
function isImporting(stack: string): boolean {
  return /\b__(init|require)\d* \(raft-stress:/.test(stack);
}

/** Fails the run because of a forbidden call. `caller` is the replacement that was called. */
export function refuseCall(name: string, caller: (...args: never[]) => unknown): never {
  const [action, reason] = [`called ${name}()`, reasonToRefuse(name)];
  const stack = wholeStack();
  const isProbe = isLoading || isImporting(stack);
  const ofPackage = errorOfPackage(stack, `${action}: ${reason}`);
  if (!isProbe && ofPackage === undefined) return refuse(action, reason, caller);
  if (!isProbe) currentSimulation()?.fail(ofPackage);
  const error = ofPackage ?? new Error(`${action}: ${reason}`);
  Error.captureStackTrace(error, caller);
  throw error;
}

/**
 * Returns a function that fails the run when it is called or constructed. `name` is how users write
 * the call, without the parentheses.
 */
export function forbiddenFunction(name: string): (...args: unknown[]) => never {
  return function forbidden() {
    return refuseCall(new.target === undefined ? name : `new ${name}`, forbidden);
  };
}

/** Like `forbiddenFunction`, for a function that the harness itself calls between runs. */
export function forbiddenDuringRuns<A extends unknown[], R>(
  name: string,
  real: (...args: A) => R,
): (...args: A) => R {
  return function forbidden(...args) {
    return currentSimulation() === undefined ? real(...args) : refuseCall(name, forbidden);
  };
}

/**
 * Returns a copy of a module or object in which functions fail the run when they are called, unless
 * `allowed` accepts their name. Constants are preserved. Importing the module is allowed, because
 * many libraries import modules that they do not use here.
 */
export function forbiddenNamespace(
  name: string,
  real: object,
  allowed: (member: string) => boolean = () => false,
): object {
  const copy: Record<string, unknown> = {};
  for (const [key, { value, get }] of membersOf(real)) {
    const replacementOf = (member: unknown): unknown => {
      if (allowed(key) && !isObjectOfData(member)) return member;
      if (typeof member === "function") return forbiddenFunction(`${name}.${key}`);
      if (key === "default" || member === real) return copy;
      // Caches such as `module._cache` have cycles, and show what this thread has loaded.
      if (key.startsWith("_") && isObjectOfData(member)) return Object.freeze({});
      return isData(member)
        ? frozenCopy(member)
        : forbiddenNamespace(`${name}.${key}`, member as object);
    };
    // Call getters only when the member is read: some load large modules or print a deprecation
    // warning.
    if (get === undefined) copy[key] = replacementOf(value);
    else
      Object.defineProperty(copy, key, {
        configurable: true,
        enumerable: true,
        get: () => replacementOf(attempt(() => get.call(real))),
      });
  }
  return copy;
}

/** Adds or replaces members of an object, in place, because copying it would invoke its getters. */
export function withMembers(object: object, members: object): object {
  return Object.defineProperties(object, Object.getOwnPropertyDescriptors(members));
}

/** Returns the members of an object by name, including those inherited from its class. */
export function membersOf(real: object): Map<string, PropertyDescriptor> {
  const members = new Map<string, PropertyDescriptor>();
  for (
    let owner: object | null = real;
    owner !== null && !rootPrototypes.has(owner);
    owner = Object.getPrototypeOf(owner) as object | null
  ) {
    for (const key of Object.getOwnPropertyNames(owner)) {
      if (!members.has(key) && !(key === "constructor" && owner !== real))
        members.set(key, Object.getOwnPropertyDescriptor(owner, key)!);
    }
  }
  return members;
}

const rootPrototypes: ReadonlySet<object> = new Set([Object.prototype, Function.prototype]);

/** Reports whether a value is primitive or plain data. */
function isData(value: unknown): boolean {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return true;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== null && prototype !== Object.prototype) return false;
  return Object.values(Object.getOwnPropertyDescriptors(value)).every(
    (member) => member.get === undefined && typeof member.value !== "function",
  );
}

function isObjectOfData(value: unknown): boolean {
  return typeof value === "object" && isData(value);
}

/** Returns a deep, frozen copy of plain data. */
export function frozenCopy<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Object.freeze(value.map(frozenCopy)) as T;
  const copy = Object.create(Object.getPrototypeOf(value) as object | null) as Record<
    string,
    unknown
  >;
  for (const key of Object.keys(value))
    copy[key] = frozenCopy((value as Record<string, unknown>)[key]);
  return Object.freeze(copy) as T;
}

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

// Saved here because the sandbox of the real clock replaces it.
const { getBuiltinModule } = process;

/** Returns a built-in module of Node. Throws the same error as `require` if there is none. */
export function builtinModule(name: string): unknown {
  const found: unknown = getBuiltinModule(name);
  if (found !== undefined) return found;
  if (name.startsWith("node:"))
    throw Object.assign(new Error(`No such built-in module: ${name}`), {
      code: "ERR_UNKNOWN_BUILTIN_MODULE",
    });
  throw Object.assign(new Error(`Cannot find module '${name}'`), { code: "MODULE_NOT_FOUND" });
}
