// Reads the header of a log, which `formatLogHeader` has written. Its options are checked like a
// command line, because anybody may have edited them.

import { resolve } from "node:path";
import type { Options } from "@raft-stress/options";
import {
  namesWithRole,
  optionTable,
  pickOptions,
  settingRoles,
  subjectTypeOf,
  valueText,
} from "@raft-stress/options";
import type { Checkpoint } from "@raft-stress/results";
import { headerFields } from "@raft-stress/results/stored";
import type { LoggedCommit, LogHeader } from "@raft-stress/runner/results";
import { isHiddenDirectory, noTraceHash, revealDirectory } from "@raft-stress/runner/results";

/** Parses the header of a log. Returns undefined if the text is not a log of this program. */
export function parseLogHeader(text: string, file = "."): LogHeader | undefined {
  const fields = headerFields(text);
  const test = fields?.get("test");
  const seed = fields?.get("seed");
  if (fields === undefined || test === undefined || seed === undefined) return undefined;
  const traceHash = fields.get("trace hash");
  const external = fields.get("external");
  const version = fields.get("simulation");
  const engine = fields.get("engine") === "wasm" ? "wasm" : "native";
  const options = loggedOptions(fields);
  return {
    test,
    iteration: Number(fields.get("iteration")),
    seed,
    options,
    lacksBefore: !options.before && /(?:^| )'?--before[ =]/.test(fields.get("flags") ?? ""),
    simulation: version === undefined ? undefined : { engine, go: fields.get("go") ?? "", version },
    variableHashes: Object.fromEntries(
      [...(fields.get("hashes of variables") ?? "").matchAll(/(\S+)=(\w+)/g)].map((m) =>
        m.slice(1),
      ),
    ),
    variableSalt: fields.get("salt of variables") ?? "",
    readFiles: JSON.parse(fields.get("hashes of files") ?? "{}") ?? {},
    directory: loggedDirectory(fields, file),
    directoryInCheckout: fields.get("directory in checkout"),
    sourceHash: fields.get("source hash"),
    bundleHash: external === undefined ? fields.get("code hash") : undefined,
    commit: parseCommit(fields),
    version: /^raft-stress ([^,]+)/.exec(fields.get("versions") ?? "")?.[1],
    plan: fields.get("generated plan"),
    outputHash: fields.get("output hash"),
    outcome: fields.get("outcome") ?? "unknown",
    cause: fields.get("cause"),
    traceHash: traceHash === noTraceHash ? undefined : traceHash,
    events: Number(fields.get("events")) || undefined,
    checkpoint: parseCheckpoint(fields.get("checkpoint")),
    realMs: Number(fields.get("real milliseconds")) || undefined,
  };
}

export const unknownRoot = resolve("/raft-stress-unknown");

/** Stands for a project on another machine. It is deep, so that `..` leads to nothing real. */
const unknownProject = resolve(unknownRoot, "_/".repeat(10));

function loggedDirectory(fields: ReadonlyMap<string, string>, file: string): string {
  const name = fields.get("directory") ?? ".";
  if (!isHiddenDirectory(name)) return name;
  const inCheckout = fields.get("directory in checkout") ?? ".";
  return revealDirectory(name, [file, "."]) ?? resolve(unknownProject, inCheckout);
}

function parseCheckpoint(text = ""): Checkpoint | undefined {
  const found = /^([1-9]\d{0,11}) ms, event (\d+), hash (-?\d+)$/.exec(text);
  if (found === null) return undefined;
  return { untilMs: Number(found[1]), event: Number(found[2]), hash: Number(found[3]) };
}

/** Only a hash is accepted, because it becomes a part of commands. */
function parseCommit(fields: ReadonlyMap<string, string>): LoggedCommit | undefined {
  const [, hash, dirty] = /^([0-9a-f]{40,64})(-dirty)?$/.exec(fields.get("commit") ?? "") ?? [];
  if (hash === undefined) return undefined;
  return { hash, isDirty: dirty !== undefined, untrackedFile: fields.get("untracked") };
}

/** Throws SyntaxError if the line of JSON is not what `formatLogHeader` writes. */
function loggedOptions(fields: ReadonlyMap<string, string>): Partial<Options> {
  const { timeoutMs, ...json } = JSON.parse(
    fields.get("external") ?? fields.get("options") ?? "{}",
  );
  const raft = fields.get("implementation");
  const options: Record<string, unknown> = { ...json, timeout: timeoutMs };
  const names = namesWithRole(settingRoles);
  for (const name of names.filter((each) => options[each] !== undefined)) {
    const text = valueText(name, options[name]);
    if (typeof optionTable[name].parse(text) !== typeof options[name] || text.includes("\0"))
      throw new SyntaxError(`${name} must be ${optionTable[name].expected}`);
  }
  if (fields.has("external") !== subjectTypeOf(options).usesProcesses)
    throw new SyntaxError("no subject");
  const clock = fields.get("clock") === "real" ? "real" : "virtual";
  Object.assign(options, {
    raft: raft === "built-in" ? undefined : raft,
    kv: fields.get("service"),
    tests: fields.get("test files")?.split(","),
    clock,
    // "native" is not forced, so that a log from Linux can also be replayed on macOS.
    engine: fields.get("engine") === "wasm" ? "wasm" : undefined,
    skipInvariants: fields.get("skipped invariants")?.split(", "),
  });
  if (fields.get("mode") === "adversarial") options.race = true;
  // Only a second execution can show this outcome again.
  if (fields.get("outcome") === "nondeterministic" && clock === "virtual")
    options.checkDeterminism = true;
  return pickOptions(
    options,
    names.filter((name) => options[name] !== undefined),
  );
}
