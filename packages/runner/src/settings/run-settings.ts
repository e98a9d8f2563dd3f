import type { BasicRunSettings } from "@raft-stress/results";
import { UserError } from "@raft-stress/system/exit-codes";
import type { TraceLevel } from "@raft-stress/timeline/trace";
import type { Settings } from "./settings.ts";
import type { SubjectType } from "./subject-type.ts";

const levels: readonly TraceLevel[] = ["none", "debug", "trace"];

/** Returns the level in RAFT_LOG, raised by one for each -v. Throws UserError. */
export function traceLevel(raftLog: string | undefined, verbose: number): TraceLevel {
  const named =
    raftLog === undefined || raftLog === "" ? "debug" : levels.find((level) => level === raftLog);
  if (named === undefined)
    throw new UserError(`RAFT_LOG must be none, debug or trace, got '${raftLog}'`);
  return levels[Math.min(levels.length - 1, levels.indexOf(named) + verbose)]!;
}

/** Returns undefined if passing runs do not compare their replicas. */
export function checkedFieldsOf({ checkState, checkFields }: Settings): string[] | undefined {
  return checkFields?.split(",") ?? (checkState ? [] : undefined);
}

/** Reports whether the runs have adversarial scheduling. */
export function isAdversarial({ race }: Pick<Settings, "race">, type: SubjectType): boolean {
  return race && type.race === "adversarial";
}

export function runSettings(
  options: Settings,
  type: SubjectType,
  raftLog: string | undefined,
): BasicRunSettings {
  const checkedFields = checkedFieldsOf(options);
  return {
    clock: options.clock,
    traceLevel: traceLevel(raftLog, options.verbose),
    archive: options.archive,
    checkDeterminism: options.checkDeterminism,
    ...(options.plan && { plan: options.plan }),
    measureCpu: options.timing,
    ...(options.skipInvariants && { skippedInvariants: options.skipInvariants }),
    ...(checkedFields && { checkedFields }),
    ...(isAdversarial(options, type) && { checks: "race" }),
  };
}

/** Reports whether a command repeats one run only for its verdict and its output. */
export function isBareReplay({ iter, loop, seed, explainBudget, report }: Settings): boolean {
  return iter === 1 && !loop && seed !== undefined && explainBudget === 0 && !report;
}

/**
 * Returns the time limit for one run in milliseconds: virtual time for a Go test on the virtual
 * clock, otherwise real time.
 */
export function runTimeoutMs({ timeout, clock }: Settings, { virtualClock }: SubjectType): number {
  return timeout ?? (clock === "virtual" ? virtualClock?.timeoutMs : undefined) ?? 600_000;
}
