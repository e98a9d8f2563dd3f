// Tells a run that hangs from one that the race detector has made too slow.
import { isViolation } from "@raft-stress/results";
import type { GoRun } from "./go-run.ts";

/** The race detector slows a run down by at most about this factor. */
const maxDetectorSlowdown = 40;

/** A run that a violation has ended says nothing about how long its test takes. */
export const hasReachedEnd = ({ stopped, verdict }: GoRun): boolean =>
  stopped === undefined && !isViolation(verdict.failure);

/** `run` was stopped for its CPU time, and `undetected` has its seed, without the detector. */
export function isHang(run: GoRun, undetected: GoRun): boolean {
  const { cpuMs, virtualMs, wakeUps } = undetected;
  // A lab with thousands of goroutines exceeds the usual slowdown, without doing more work.
  const isUnderWay =
    run.gaps !== undefined && run.virtualMs! < virtualMs! && run.wakeUps! < wakeUps!;
  if (!hasReachedEnd(undetected) || isUnderWay) return false;
  return cpuMs * maxDetectorSlowdown < run.cpuMs || 2 * virtualMs! < run.virtualMs!;
}
