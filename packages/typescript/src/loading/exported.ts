import { inspect } from "node:util";
import type { KvModule } from "@raft-stress/kv/api";
import type { MakeRaft } from "@raft-stress/raft/api";
import { bundledPositions, withScriptPositions } from "@raft-stress/results";
import { addonProblem } from "./addons.ts";

/**
 * Returns a module's `makeRaft`, its default export or its `module.exports`. Throws NotLoaded if
 * there is no such function.
 */
export function exportedMakeRaft(exports: unknown): MakeRaft {
  const module = Object(exports) as Readonly<Record<string, unknown>>;
  const name = ["makeRaft", "default"].find((candidate) => candidate in module);
  if (name === undefined && typeof exports !== "function")
    throw new NotLoaded(
      "has no function makeRaft among its exports, and no function as its default export: " +
        `${describeExports(Object.keys(module))}`,
    );
  const value = name === undefined ? exports : module[name];
  const shown = name ?? "module.exports";
  return checkFactory<MakeRaft>(value, shown, "a Raft");
}

export const serviceParts = [
  "makeServer",
  "makeClerk",
  "makeVersionedServer",
  "makeVersionedClerk",
  "makeRsm",
] as const;

/** Returns a module whose exports include functions of a service. Throws NotLoaded if none do. */
export function exportedService(exports: unknown): KvModule {
  const module = Object(exports) as Readonly<Record<string, unknown>>;
  const names = serviceParts.filter((name) => name in module);
  if (names.length === 0)
    throw new NotLoaded(
      `has none of ${serviceParts.join(", ")} among its exports: ` +
        describeExports(Object.keys(module)),
    );
  for (const name of names) checkFactory(module[name], name, "a part of a service");
  return module;
}

function checkFactory<T>(value: unknown, shown: string, product: string): T {
  if (typeof value !== "function")
    throw new NotLoaded(
      `exports ${shown} as ${kindOf(value)}, not as a function that makes ${product}`,
    );
  if (/^class\b/.test(Function.prototype.toString.call(value)))
    throw new NotLoaded(
      `exports ${shown} as a class: export a function that makes one, such as (env) => new ` +
        `${value.name || "TheClass"}(env)`,
    );
  return value as T;
}

function describeExports(names: readonly string[]): string {
  return names.length === 0 ? "it exports nothing" : `it exports ${names.join(", ")}`;
}

function kindOf(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (value instanceof Promise) return "a promise";
  return `${typeof value === "object" ? "an" : "a"} ${typeof value}`;
}

/**
 * The implementation cannot be used. The message continues a sentence that begins with its name.
 */
export class NotLoaded extends Error {
  override readonly name = "NotLoaded";

  constructor(why: string) {
    super(withScriptPositions(why));
  }
}

/** Converts a value thrown while evaluating the script into a NotLoaded error. */
export function evaluationError(thrown: unknown): NotLoaded {
  if (thrown instanceof NotLoaded) return thrown;
  if (!(thrown instanceof Error))
    return new NotLoaded(`cannot be loaded: it threw ${inspect(thrown, { depth: 1 })}`);
  const problem =
    addonProblem(thrown.message) ?? `${thrown.name}: ${thrown.message}`.split("\n")[0];
  const position = bundledPositions(String(thrown.stack))[0]?.replace(/(:\d+) \(.*/, "$1");
  return new NotLoaded(
    `cannot be loaded: ${problem}${position === undefined ? "" : ` (${position})`}`,
  );
}
