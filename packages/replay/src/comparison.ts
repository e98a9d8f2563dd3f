// Compares a run with the one in a log.

import { basename } from "node:path";
import { environmentHashes } from "@raft-stress/engine/run/variables";
import { subjectTypeOf } from "@raft-stress/options";
import type { SimulationIdentity } from "@raft-stress/results";
import { isSameMessage, storedCauses } from "@raft-stress/results";
import type { FactOf } from "@raft-stress/results/facts";
import type { RunFinished, RunResult } from "@raft-stress/runner/results";
import {
  changedVariables,
  type LogHeader,
  type LogOrigin,
  outputHashOf,
} from "@raft-stress/runner/results";
import { ownVersion } from "@raft-stress/system/installation";
import { variableHashesOf } from "@raft-stress/system/variables";

type TestedVersion = Omit<LogOrigin, "options">;

export interface Comparison {
  /** Whether the same events happened at the same times. The output may differ. */
  readonly isSameRun: boolean;
  readonly sentence: string;
}

/** `origin` describes the new run's code and simulation, and `overrides` its changed options. */
export function compareWithLog(
  header: LogHeader,
  result: RunResult,
  origin: TestedVersion,
  overrides: readonly string[] = [],
): Comparison {
  const different = (sentence: string) => ({ isSameRun: false, sentence });
  const summary = `trace hash ${result.traceHash}, ${result.events} events`;
  if (subjectTypeOf(header.options).usesProcesses && header.options.clock === "real")
    return different(
      "An external command may behave differently each time; the log contains its command line",
    );
  if (header.options.clock === "real" || result.external !== undefined)
    return different(
      "A new run with the same seed: runs on the real clock cannot be repeated exactly",
    );
  const isSameFailure = hasSameFailure(header, result);
  if (!header.traceHash || !result.traceHash)
    return different(
      `A new run with the same seed${isSameFailure ? " and the same failure" : ""}: runs that ` +
        "are stopped or start other programs cannot be compared exactly",
    );
  if (header.outcome === "nondeterministic" && result.outcome === "nondeterministic")
    return different(`Nondeterministic, as in the log: ${summary}`);

  const hasSameVerdict = (header.cause === undefined) === (result.failure === undefined);
  const outputHash = outputHashOf(result);
  const hasOtherOutput = !!header.outputHash && !!outputHash && header.outputHash !== outputHash;
  // A test without goroutines or timers has the same trace, whichever of its assertions fails.
  const hasOtherFailure = hasOtherOutput && header.cause !== undefined && !isSameFailure;
  if (header.traceHash === result.traceHash && hasSameVerdict && !hasOtherFailure) {
    const output = hasOtherOutput ? ", with other output" : "";
    return { isSameRun: true, sentence: `The same run as in the log${output}: ${summary}` };
  }
  const reasons = [...reasonsToDiffer(header, result, origin), ...overrides].join("; ");
  if (isSameFailure)
    return different(
      `Not the same run as in the log, but the same failure${reasons && `: ${reasons}`}`,
    );
  const start = `Not the same run as in the log: ${reasons || summary}`;
  if (header.cause === undefined) return different(start);
  const cause = header.cause.replace(/\.$/, "");
  return different(
    `${start}. The failure in the log did not occur in this run: ${cause}. This does not ` +
      "show that it is fixed: run the test many times",
  );
}

/** Returns what `replay LOG` prints above the table. */
export function replayComment(
  header: LogHeader,
  { result, log }: RunFinished,
  origin: LogOrigin,
  overrides: readonly string[],
): string {
  const { sentence } = compareWithLog(header, result, origin, overrides);
  return log === undefined ? sentence : `${sentence}\nThe output of this run is in ${log}`;
}

/** Line numbers are ignored, and so are differences in how the message is masked. */
function hasSameFailure(header: LogHeader, result: RunResult): boolean {
  return sameCauses(header, result).length > 0;
}

/** Returns the causes of a run that have the message of the log. */
export function sameCauses({ cause }: LogHeader, { failure }: RunResult): readonly string[] {
  if (cause === undefined || failure === undefined) return [];
  return [failure, ...(failure.further ?? [])].flatMap((each) => {
    if (cause.startsWith(each.cause)) return each.cause;
    return storedCauses(each).find((stored) => isSameMessage(cause, stored)) ?? [];
  });
}

/** Returns undefined if the log cannot show whether the user's own code is the same. */
export function hasSameCode(header: LogHeader, origin: TestedVersion): boolean | undefined {
  const { sourceHash, bundleHash } = header;
  if (bundleHash !== undefined && bundleHash === origin.codeHash) return true;
  return sourceHash === undefined ? undefined : sourceHash === origin.sourceHash;
}

const hasOtherBundle = ({ bundleHash }: LogHeader, { codeHash }: TestedVersion) =>
  bundleHash !== undefined && bundleHash !== codeHash;

export function hasOtherCode(header: LogHeader, origin: TestedVersion): boolean {
  return !(hasSameCode(header, origin) ?? !hasOtherBundle(header, origin));
}

/**
 * Returns why a seed gives another run with the log's failure. Returns undefined if the run fails
 * otherwise, if the user's code has changed, or if no reason is known.
 */
export function whyOnlyRunDiffers(header: LogHeader, result: RunResult, origin: TestedVersion) {
  if (hasSameCode(header, origin) === false || !result.traceHash) return undefined;
  if (!hasSameFailure(header, result) || result.outcome === "nondeterministic") return undefined;
  return reasonsToDiffer(header, result, origin).join("; ") || undefined;
}

/** Says how certain it is that the code has changed. Undefined if nothing suggests it. */
export function codeChange(header: LogHeader, origin: TestedVersion): string | undefined {
  if (!hasOtherCode(header, origin)) return undefined;
  const isCertain = hasSameCode(header, origin) === false;
  return isCertain ? "the code has changed" : "either raft-stress or your code has changed";
}

/** Returns what is known to have changed since the log was written. */
export function reasonsToDiffer(
  header: LogHeader,
  result: RunResult,
  origin: TestedVersion,
): readonly string[] {
  const change = codeChange(header, origin);
  const differences = simulationDifferences(header, result, origin.simulation);
  // Hooks and adapters change between releases, even if the simulation does not.
  const { version = ownVersion() } = header;
  const namesVersion = version !== ownVersion() && differences.length === 0;
  const hasOtherImports = !change && !namesVersion && hasOtherBundle(header, origin);
  const plan = result.variation?.plan ?? result.plan;
  const hasOtherPlan = header.plan !== undefined && plan !== undefined && plan !== header.plan;
  return [
    ...(hasOtherPlan ? ["the plan is not the log's 'generated plan'"] : []),
    ...(change === undefined ? [] : [change]),
    ...otherReadFiles(header, result).map((name) => `${name} has changed`),
    ...(namesVersion ? [`the log is from raft-stress ${version}`] : []),
    ...(hasOtherImports ? ["a library or the adapter of raft-stress has changed"] : []),
    ...differences,
  ];
}

/** Paths depend on the directory of the command, so only the files' own names are compared. */
function otherReadFiles({ readFiles: logged = {} }: LogHeader, { readFiles = {} }: RunResult) {
  const names = Object.keys(readFiles).map((path) => basename(path));
  return Object.keys(logged).filter(
    (path) => names.includes(basename(path)) && !Object.values(readFiles).includes(logged[path]!),
  );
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
    ...otherVariables(header, run).map((name) =>
      name === "*"
        ? "the environment differs, and the test reads all of it"
        : `the variable ${name} differs`,
    ),
  ].filter((each) => each !== false);
}

/**
 * Returns the variables that the failed runs have read or that their code mentions, and that have
 * changed since. `*` stands for one whose name is unknown.
 */
export function changedEnvironment(header: LogHeader, failed: FactOf<"failedCode"> | undefined) {
  const { "*": readsAll, ...read } = header.variableHashes;
  const { environment, variables } = failed ?? {};
  if (environment && variables) return changedVariables(variables);
  if (environment && (readsAll || !header.simulation)) {
    const now = environmentHashes();
    if (environment.every((hash) => Object.values(now).includes(hash))) return [];
    return ["*", ...Object.keys(now).filter((name) => !environment.includes(now[name]!))];
  }
  const changed = [...changedVariables(read, header.variableSalt), ...changedVariables(variables)];
  return [...new Set(changed)];
}

function otherVariables(header: LogHeader, result: RunResult) {
  const { variableHashes: logged, variableSalt } = header;
  // This run may have ended before reading the logged variables, so fall back to their current
  // values.
  const now = { ...variableHashesOf(Object.keys(logged)), ...result.variableHashes };
  const hashes = variableSalt ? variableHashesOf(Object.keys(logged), variableSalt) : now;
  return Object.keys({ ...logged, ...now }).filter(
    (name) => !(name in logged) || hashes[name] !== logged[name],
  );
}
