// Turns a log into the request that repeats its run.
import { statSync } from "node:fs";
import { patternFor } from "../jobs/select.ts";
import { type Options, variationOf } from "../options/table.ts";
import { type LogHeader, parseLogHeader } from "../results/log-file.ts";
import type { SessionRequest } from "../suites/request.ts";
import { UserError } from "../terminal/exit-codes.ts";
import { readText } from "../terminal/text-file.ts";
import { replayComment } from "./comparison.ts";
import { logPaths } from "./paths.ts";

export const usage =
  "give the log of a run (replay FILE), a directory of logs (replay DIR), " +
  "or a run seed and a test (replay SEED TEST)";

/**
 * Options given on the command line. They override the options in the log, which override those
 * from the environment and the configuration file.
 */
export type GivenOptions = Partial<Readonly<Record<OverridingOption, unknown>>>;
type OverridingOption =
  | "raft"
  | "kv"
  | "tests"
  | "engine"
  | "timeout"
  | "skipInvariants"
  | "assertions";

/** Large enough for any header, without reading a huge log in full. */
const headerBytes = 1024 ** 2;

export function readHeader(file: string): LogHeader {
  if (!statSync(file).isFile()) throw new UserError(`replay: '${file}' is not a file; ${usage}`);
  const text = readText(file, headerBytes);
  let header: LogHeader | undefined;
  try {
    header = parseLogHeader(text);
  } catch {
    throw new UserError(
      `replay: the 'external:' line in '${file}' was edited: use the original log`,
    );
  }
  if (!header) throw new UserError(`replay: '${file}' is not the log of a run: it has no header`);
  return header;
}

export async function logRequest(
  header: LogHeader,
  options: Options,
  given: GivenOptions,
  paths = logPaths(header, undefined),
): Promise<SessionRequest> {
  const { external, clock, seed } = header;
  const cwd = process.cwd();
  const skipInvariants =
    given.skipInvariants === undefined ? header.skippedInvariants : options.skipInvariants;
  const repeated = { ...options, clock, seed, skipInvariants, iter: 1, loop: false };
  const overrides = [
    `${skipInvariants}` !== `${header.skippedInvariants}` && "other invariants are skipped",
    given.timeout !== undefined && options.timeout !== external?.timeoutMs && "--timeout differs",
  ].filter((reason) => reason !== false);
  const comment: SessionRequest["comment"] = (run, origin) =>
    replayComment(header, run, origin, overrides);
  if (external) {
    const {
      exec,
      shell = false,
      go,
      tags,
      testArgs,
      race = false,
      coverage = false,
      timeoutMs,
    } = external;
    return {
      patterns: [header.test],
      directory: go === undefined ? paths.workingDirectory : cwd,
      iteration: header.iteration,
      loggedHash: header.traceHash,
      options: {
        ...repeated,
        raft: undefined,
        kv: undefined,
        tests: undefined,
        exec,
        shell,
        failOnFlaky: external.failOnFlaky ?? false,
        go: go === undefined ? undefined : paths.goPackage(go),
        tags,
        testArgs,
        goNames: options.goNames ?? external.goNames,
        assertions: given.assertions ? options.assertions : (external.assertions ?? "auto"),
        ...variationOf(external),
        coverage: coverage || options.coverage,
        race,
        // "native" is not forced, so that a log from Linux can also be replayed on macOS.
        engine:
          given.engine === undefined && header.simulation?.engine === "wasm"
            ? "wasm"
            : options.engine,
        timeout: given.timeout === undefined ? timeoutMs : options.timeout,
      },
      comment,
    };
  }
  const { catalogue } = await import("../jobs/catalogue.ts");
  const raft = header.raft === "built-in" ? undefined : paths.file(header.raft);
  const kv = header.kv === undefined ? undefined : paths.file(header.kv);
  return {
    patterns: [patternFor(header.test, catalogue)],
    directory: cwd,
    options: {
      ...repeated,
      go: undefined,
      exec: undefined,
      raft: given.raft === undefined ? raft : options.raft,
      kv: given.kv === undefined ? kv : options.kv,
      tests: given.tests === undefined ? header.tests?.map(paths.file) : options.tests,
      race: header.adversarial,
      checkDeterminism: header.outcome === "nondeterministic" && clock === "virtual",
    },
    comment,
  };
}
