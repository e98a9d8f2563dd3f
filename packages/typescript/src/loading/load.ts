import { isBuiltin } from "node:module";
import { Script } from "node:vm";
import {
  type Ambient,
  addProjectOf,
  installAmbient,
  installForRealClock,
  missingModule,
  probe,
} from "@raft-stress/harness";
import type { KvModule } from "@raft-stress/kv/api";
import type { MakeRaft, Raft } from "@raft-stress/raft/api";
import type { ClockKind, OptionalMethod } from "@raft-stress/results";
import { registerSourceMap } from "@raft-stress/results";
import { addonLoaders } from "./addons.ts";
import {
  evaluationError,
  exportedMakeRaft,
  exportedService,
  NotLoaded,
  serviceParts,
} from "./exported.ts";

/** A user's Raft and everything that it imports, as one script for the worker threads. */
export interface BundledRaft {
  /** The script's name in stack traces. */
  readonly scriptName: string;
  /** The path as the user gave it. */
  readonly given?: string;
  /** CommonJS that requires only Node's own modules. */
  readonly code: string;
  /** Source map of `code`, as JSON. Its sources are absolute paths. */
  readonly map: string;
  readonly strict: boolean;
  readonly isStateless: boolean;
  /** The warnings of esbuild. */
  readonly warnings: readonly string[];
  /** The user's files that it was made from. Unlike the map, this names built files. */
  readonly files?: readonly string[];
}

/** The Raft under test in a worker thread. */
export interface Implementation {
  readonly makeRaft: MakeRaft;
  /**
   * Boots one server, so that an implementation that cannot be used is reported before the first
   * run. Returns its optional methods; undefined if makeRaft threw. Throws NotLoaded.
   */
  check(progress: Int32Array): Promise<readonly OptionalMethod[] | undefined>;
}

type BundleFunction = (
  this: unknown,
  module: { exports: unknown },
  exports: unknown,
  require: (name: string) => unknown,
) => void;

/** Compiles a user's Raft. Call `check` before the first run. */
export async function loadImplementation(
  bundle: BundledRaft,
  clock: ClockKind,
): Promise<Implementation> {
  const { evaluate, exportsForBoot } = loadModule(bundle, clock, exportedMakeRaft);
  const makeRaft: MakeRaft = (env) => exportsForBoot()(env);
  return {
    makeRaft,
    async check(progress) {
      await checkEvaluation(evaluate, clock);
      // The runs report errors that makeRaft throws.
      const end = await probe(makeRaft, clock, progress);
      if (end.type === "misfit")
        throw new NotLoaded(`does not implement the required interface: ${end.why}`);
      return end.type === "booted" ? end.methods : undefined;
    },
  };
}

/**
 * Loads a user's key/value service. Throws NotLoaded if the module cannot be evaluated, or exports
 * no function of a service.
 */
export async function loadService(bundle: BundledRaft, clock: ClockKind): Promise<KvModule> {
  const { evaluate, exportsForBoot } = loadModule(bundle, clock, exportedService);
  await checkEvaluation(evaluate, clock);
  // Each server and each client gets its own module-level state, as in separate processes.
  const exported = evaluate();
  return Object.fromEntries(
    serviceParts
      .filter((part) => part in exported)
      .map((part) => [
        part,
        (...args: unknown[]) => Reflect.apply(exportsForBoot()[part]!, null, args),
      ]),
  );
}

/** Evaluates the module inside a simulation event, so that rejected promises are reported too. */
export async function checkEvaluation(evaluate: () => unknown, clock: ClockKind): Promise<void> {
  const loaded = await probe(() => {
    evaluate();
    return idleRaft;
  }, clock);
  if (loaded.type !== "threw") return;
  throw new NotLoaded([evaluationError(loaded.thrown).message, ...loaded.notes].join("; "));
}

/** Installed once for each thread. */
let ambient: Pick<Ambient, "evaluate" | "requireBuiltin"> | undefined;

/** Loads a bundle. `provided` resolves modules that are neither bundled nor built into Node. */
export function loadModule<Exported>(
  bundle: BundledRaft,
  clock: ClockKind,
  select: (exports: unknown) => Exported,
  provided?: (name: string) => object | undefined,
) {
  registerSourceMap(bundle.scriptName, bundle.map);
  addProjectOf(bundle.files ?? []);
  ambient ??= clock === "virtual" ? installAmbient() : installForRealClock();
  const { evaluate, requireBuiltin } = ambient;
  const require = requireFrom(requireBuiltin);
  const script = compile(bundle, (name) => provided?.(name) ?? require(name), select);
  const evaluateScript = () => evaluate(script);
  const shared = bundle.isStateless ? evaluateScript() : undefined;
  return {
    /** Evaluates the module with new module-level state. */
    evaluate: evaluateScript,
    /** Returns the exports for a server or client that is starting. */
    exportsForBoot: () => shared ?? evaluateScript(),
  };
}

/** Returns the text that precedes the code of a bundle in its script. */
export function scriptPrefix(strict: boolean): string {
  return `(function (module, exports, require) {${strict ? '"use strict";' : ""}\n`;
}

/**
 * Compiles the bundle. Each call of the returned function evaluates it again. Throws NotLoaded for
 * a syntax error that only V8 finds, such as a duplicate name in a regular expression.
 */
function compile<Exported>(
  { code, scriptName, strict }: BundledRaft,
  require: (name: string) => unknown,
  select: (exports: unknown) => Exported,
): () => Exported {
  const text = `${scriptPrefix(strict)}${code}\n})`;
  // Compiled only once, so that V8 keeps its optimisations.
  const bundleFunction = compileScript(text, scriptName).runInThisContext() as BundleFunction;
  return () => {
    const module: { exports: unknown } = { exports: {} };
    bundleFunction.call(module.exports, module, module.exports, require);
    return select(module.exports);
  };
}

function compileScript(text: string, filename: string): Script {
  try {
    // The first line of the bundle is line 1 of the script.
    return new Script(text, { filename, lineOffset: -1 });
  } catch (error) {
    throw evaluationError(error);
  }
}

/** Returns the `require` of a bundle. It provides only Node's modules; others are in the bundle. */
function requireFrom(builtin: (name: string) => unknown): (name: string) => unknown {
  return (name) => {
    if (isBuiltin(name)) return builtin(name);
    if (!addonLoaders.includes(name)) throw missingModule(name);
    // These are left out on purpose, so that a package uses its JavaScript instead.
    throw Object.assign(new Error(`Cannot find module '${name}'`), { code: "MODULE_NOT_FOUND" });
  };
}

const idleRaft: Raft = {
  start: () => ({ index: -1, term: 0, isLeader: false }),
  getState: () => ({ term: 0, isLeader: false }),
  snapshot() {},
  kill() {},
  handlers: {},
};
