import type { RunSettings } from "@raft-stress/harness";
import type { TraceLevel } from "@raft-stress/timeline/trace";
import { UserError } from "../terminal/exit-codes.ts";
import { isAdversarial, type Options } from "./table.ts";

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
export function checkedFieldsOf({ checkState, checkFields }: Options): string[] | undefined {
  return checkFields?.split(",") ?? (checkState ? [] : undefined);
}

export function runSettings(options: Options, raftLog: string | undefined): RunSettings {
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
    ...(isAdversarial(options) && { checks: "race" }),
  };
}

/**
 * Returns the time limit for one run in milliseconds: virtual time for a Go test on the virtual
 * clock, otherwise real time.
 */
export function runTimeoutMs({
  timeout,
  clock,
  go,
}: Pick<Options, "timeout" | "clock" | "go">): number {
  return timeout ?? (clock === "virtual" && go === undefined ? 60_000 : 600_000);
}

/** Reports whether a command repeats one run only for its verdict and its output. */
export function isBareReplay({ iter, loop, seed, explainBudget, report }: Options): boolean {
  return iter === 1 && !loop && seed !== undefined && explainBudget === 0 && !report;
}
