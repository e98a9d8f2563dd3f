import { resolve } from "node:path";
import type { SimulationIdentity } from "@raft-stress/go";
import type { RunSettings } from "@raft-stress/harness";
import { type Checkpoint, isHang } from "@raft-stress/results";
import { firstLineOfLog, formatHeaderFields, headerFields } from "@raft-stress/results/stored";
import { hexHash } from "@raft-stress/system/hash";
import { ownVersion, valueText } from "../options/invocation.ts";
import { namesWithRole, pickOptions, settingRoles } from "../options/scopes.ts";
import { shellWord } from "../options/shell.ts";
import { isExternal, type Options, optionTable } from "../options/table.ts";
import { pathInCheckout } from "../terminal/checkout.ts";
import { withUserPaths } from "../terminal/commit-copy.ts";
import { readText } from "../terminal/text-file.ts";
import { hideDirectory, isHiddenDirectory, revealDirectory } from "./local-notes.ts";
import { commitForLog, type LoggedCommit } from "./log-commits.ts";
import type { RunResult } from "./run-result.ts";

/** Identifies the tested code in the header of a log. */
export interface LogOrigin {
  /** The settings of the runs: see `settingsOf`. Paths are relative to the log's `directory`. */
  readonly options: Partial<Options>;
  /** Hash of the user's code and everything it imports; undefined for the built-in code. */
  readonly codeHash?: string | undefined;
  /** A hash of the user's own files, which depends neither on their place nor on raft-stress. */
  readonly sourceHash?: string | undefined;
  /** Only for Go tests on the virtual clock. */
  readonly simulation?: SimulationIdentity | undefined;
}

/**
 * The header of a log. It has everything needed to replay the run and compare the result with the
 * original.
 */
export interface LogHeader {
  readonly test: string;
  readonly iteration: number;
  readonly seed: string;
  /** The settings of the run, and always its clock. */
  readonly options: Partial<Options>;
  /** Whether the log is too old to record the --before command that it was written with. */
  readonly lacksBefore: boolean;
  /** Only for Go tests on the virtual clock. A log may lack it. */
  readonly simulation: SimulationIdentity | undefined;
  /** Short hashes of the variables that a Go test has read, by name. */
  readonly variableHashes: Readonly<Record<string, string>>;
  readonly variableSalt: string;
  /** See `RunResult`. */
  readonly readFiles?: RunResult["readFiles"];
  /** Where the command ran. If that is not known here, a path below `unknownRoot`. */
  readonly directory: string;
  /** `directory` relative to the root of its Git checkout. */
  readonly directoryInCheckout?: string | undefined;
  /** See `LogOrigin`. A log may lack it. */
  readonly sourceHash?: string | undefined;
  /** The `codeHash` of TypeScript, which includes libraries and raft-stress's own adapter. */
  readonly bundleHash?: string | undefined;
  /** Undefined outside Git, for the built-in code, and if the log lacks it. */
  readonly commit?: LoggedCommit | undefined;
  /** The version of raft-stress. */
  readonly version?: string | undefined;
  /** The fault plan that the seed has generated. */
  readonly plan?: string | undefined;
  readonly outputHash?: string | undefined;
  readonly events?: number | undefined;
  /** For a hang, the end of the part that most questions are about. */
  readonly checkpoint?: Checkpoint | undefined;
  readonly realMs?: number | undefined;
  readonly outcome: string;
  /** Undefined for a run that passed. */
  readonly cause: string | undefined;
  /** Undefined for an external run, and for one that was stopped. */
  readonly traceHash: string | undefined;
}

const absent = "none";

/** Formats the header of a log, with the empty line after it. */
export function formatLogHeader(
  result: RunResult,
  { settings, directory }: { readonly settings: RunSettings; readonly directory: string },
  origin: LogOrigin,
  replay: string,
): string {
  const { job, failure, external } = result;
  // These settings have lines of their own. All others are in one line of JSON.
  const { raft, kv, tests, clock, engine, skipInvariants, timeout, ...others } = origin.options;
  const isScript = !isExternal(origin.options);
  const race = isScript ? undefined : others.race;
  const { testOrder = others.testOrder, repeat = others.repeat } = result.variation ?? {};
  // In real time, a list does not fix the order of its tests.
  const isFixed = testOrder === undefined || (result.variation?.testOrder && !external);
  const order = {
    ...(isFixed && { shuffle: undefined }),
    repeat: testOrder === undefined || repeat === 1 ? undefined : repeat,
  };
  const json = JSON.stringify({
    ...others,
    race,
    timeoutMs: timeout,
    ...result.variation,
    ...order,
  });
  const commit = commitForLog(origin.options, directory);
  const fields: Readonly<Record<string, string | number | undefined>> = {
    test: job.test,
    iteration: job.iteration,
    seed: job.seed,
    implementation: isScript ? (raft ?? "built-in") : undefined,
    service: kv,
    "test files": tests?.join(","),
    "code hash": origin.codeHash,
    "source hash": origin.sourceHash,
    [isScript ? "options" : "external"]: json === "{}" ? undefined : json,
    clock: settings.clock,
    engine: origin.simulation?.engine,
    go: origin.simulation?.go,
    simulation: origin.simulation?.version,
    "hashes of variables":
      Object.entries(result.variableHashes ?? {})
        .map((each) => each.join("="))
        .join(" ") || undefined,
    "hashes of files": result.readFiles && JSON.stringify(result.readFiles),
    mode: settings.checks === "race" ? "adversarial" : undefined,
    "skipped invariants": settings.skippedInvariants?.join(", "),
    schedule: result.schedule,
    "generated plan": (result.variation?.plan ?? others.plan) ? undefined : result.plan,
    "trace level": isScript ? settings.traceLevel : undefined,
    versions:
      `raft-stress ${ownVersion()}, node ${process.versions.node}, v8 ` +
      `${process.versions.v8}, ${process.platform} ${process.arch}`,
    directory: hideDirectory(withUserPaths(directory)),
    "directory in checkout": pathInCheckout(directory),
    commit: commit && commit.hash + (commit.isDirty ? "-dirty" : ""),
    untracked: commit?.untrackedFile,
    flags: process.argv
      .slice(2)
      .map((word) => shellWord(word))
      .join(" "),
    outcome: result.outcome,
    excused: result.excused,
    cause: failure?.cause,
    reason: failure?.reason,
    proof: failure?.proof?.sentence,
    seconds: Number(result.seconds.toFixed(6)),
    "real milliseconds": result.realMs.toFixed(3),
    "trace hash": result.traceHash || absent,
    "output hash": outputHashOf(result),
    events: result.events,
    checkpoint:
      isHang(failure) && failure.hang ? formatCheckpoint(failure.hang.recorded) : undefined,
    load:
      external &&
      `${external.load.toFixed(1)} at its start, ${external.beside} parallel ` +
        `runs${external.underLoad ? " (overloaded)" : ""}`,
    command: external?.command,
    replay,
  };
  return withUserPaths(formatHeaderFields(fields));
}

export function isLog(path: string): boolean {
  return readText(path, 100).startsWith(firstLineOfLog);
}

/** Returns a hash of what a simulated run has printed; undefined if it has no log. */
export function outputHashOf({ outputHash, log }: RunResult): string | undefined {
  if (log === undefined) return outputHash;
  const trace = log.match(/^\d{6,} .*/gm) ?? [];
  return hexHash(trace.join(), 16);
}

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
    traceHash: traceHash === absent ? undefined : traceHash,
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

function formatCheckpoint({ untilMs, event, hash }: Checkpoint): string {
  return `${untilMs} ms, event ${event}, hash ${hash}`;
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
  if (fields.has("external") !== isExternal(options)) throw new SyntaxError("no subject");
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
