// Compares a run with the one in a log.
import type { SimulationIdentity } from "@raft-stress/go";
import { variableHashesOf } from "@raft-stress/go/variables";
import { isSameMessage, linesIn } from "../fingerprint/message.ts";
import type { LogHeader } from "../results/log-file.ts";
import type { RunResult } from "../results/run-result.ts";

export interface Comparison {
  /** Whether the same events happened at the same times. The output may differ. */
  readonly isSameRun: boolean;
  readonly sentence: string;
}

export function compareWithLog(
  header: LogHeader,
  result: RunResult,
  simulation?: SimulationIdentity,
): Comparison {
  const isSameRun =
    header.clock !== "real" && !!result.traceHash && header.traceHash === result.traceHash;
  const sentence =
    header.external && header.clock === "real"
      ? "An external command may behave differently each time; the log contains its command line"
      : compare(header, result, simulationDifferences(header, result, simulation));
  return { isSameRun, sentence };
}

/**
 * Returns the reasons why the seed in a Go log may now produce a different run of the same code.
 */
function simulationDifferences(
  header: LogHeader,
  run: RunResult,
  now?: SimulationIdentity,
): readonly string[] {
  const { simulation: logged } = header;
  if (now === undefined) return [];
  if (logged === undefined) return ["the log is from an earlier release of raft-stress"];
  if (logged.engine !== now.engine)
    return [`the log was made with the ${logged.engine} engine, this run with ${now.engine}`];
  const [toolchain] = logged.go.split(" ");
  const advice = now.go.startsWith(`${toolchain} `) ? "" : ` (set GOTOOLCHAIN=${toolchain})`;
  return [
    logged.go !== now.go && `the log is from ${logged.go}, this run from ${now.go}${advice}`,
    logged.version !== now.version &&
      `the log is from version ${logged.version} of the simulation, this run from ${now.version}`,
    ...changedVariables(header, run).map((name) =>
      name === "*"
        ? "the environment differs, and the test reads all of it"
        : `the variable ${name} differs`,
    ),
  ].filter((each) => each !== false);
}

function changedVariables({ variableHashes: logged, seed }: LogHeader, result: RunResult) {
  // This run may have ended before reading the logged variables, so fall back to their current
  // values.
  const now = { ...variableHashesOf(Object.keys(logged)), ...result.variableHashes };
  const salted = variableHashesOf(Object.keys(logged), seed);
  const isSame = (name: string) =>
    name in logged && [now[name], salted[name]].includes(logged[name]);
  return Object.keys({ ...logged, ...now }).filter((name) => !isSame(name));
}

/** Returns a sentence that compares this run with the one in the log. */
function compare(header: LogHeader, result: RunResult, differing: readonly string[] = []): string {
  const summary = `trace hash ${result.traceHash}, ${result.events} events`;
  // Go tests that spawn subprocesses have no trace hash.
  if (header.clock === "real" || result.traceHash === undefined)
    return "A new run with the same seed: runs on the real clock cannot be repeated exactly";
  if (header.outcome === "nondeterministic" && result.outcome === "nondeterministic")
    return `Nondeterministic, as in the log: ${summary}`;
  if (header.traceHash === result.traceHash) return `The same run as in the log: ${summary}`;
  const isSameFailure =
    header.cause !== undefined && isSameCause(header.cause, result.failure?.cause);
  if (differing.length > 0) {
    if (isSameFailure)
      return `Not the same run as in the log, but the same failure: ${differing.join("; ")}`;
    const caution =
      header.cause === undefined
        ? ""
        : ". This does not show that its failure is fixed: run the test many times";
    return `Not the same run as in the log: ${differing.join("; ")}${caution}`;
  }
  if (header.cause === undefined) return `Not the same run as in the log: ${summary}`;
  if (result.outcome === "pass")
    return (
      `The failure in the log did not occur in this run: ${header.cause}. Other runs may still ` +
      "fail"
    );
  return isSameFailure
    ? "Not the same run as in the log, but the same failure"
    : `Not the same run as in the log, which failed with: ${header.cause}`;
}

/** An earlier version may have masked the message differently. */
function isSameCause(logged: string, cause: string | undefined): boolean {
  return cause !== undefined && isSameMessage(logged, cause) && linesIn(logged) === linesIn(cause);
}
