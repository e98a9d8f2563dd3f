// The checkers that judge every Go test on the virtual clock.

import {
  failingCall,
  hasFailed,
  judgeFailure,
  judgeGoPass,
  judgeSignal,
  labFatal,
  lineOf,
  moduleFrames,
  raceReport,
  timeoutPanic,
} from "@raft-stress/go-output";
import {
  type Verdict,
  withDescription,
  withFurtherFailures,
  withNotes,
} from "@raft-stress/results";
import { type Checker, type FinishedRun, judge } from "./checker.ts";
import { withoutServerStacks } from "./processes.ts";
import { crashVerdict } from "./server-outcome.ts";
import { checkLimits, failureBeforeStop } from "./stopped.ts";
import { timeLimitVerdict } from "./time-limit.ts";

/** The checkers for a run that raft-stress stopped, in order of precedence. */
export const stopCheckers: readonly Checker[] = [failureBeforeStop, checkLimits];
/**
 * The checkers for a run that exited by itself, in order of precedence. The last always decides.
 */
export const endCheckers: readonly Checker[] = [checkCrash, checkTimeout, checkExit].map(
  (check) => (finished) => withWhatRaceHides(check(finished), finished.output),
);

/** A data race takes precedence, but its fix may not be enough to make the test pass. */
function withWhatRaceHides(found: Verdict | undefined, output: string): Verdict | undefined {
  if (found?.failure?.kind !== "race") return found;
  const [call] = moduleFrames(failingCall(output)?.frames ?? []);
  const failure = call && (labFatal(output)?.reason ?? lineOf(call));
  const other = failure ?? /^panic: (?!raft-stress).*/m.exec(output)?.[0];
  if (other === undefined) return found;
  const notes = [...(found.failure.notes ?? []), `the test also fails: ${other}`];
  const further = found.failure.further?.map((race) => withDescription(race, { notes }));
  return { ...found, failure: { ...found.failure, notes, further } };
}

/** For tests whose own checkers come before `endCheckers`, but must not hide a data race. */
export function checkRace(finished: FinishedRun): Verdict | undefined {
  if (!raceReport.test(finished.output)) return undefined;
  const found = judge([...stopCheckers, ...endCheckers], finished);
  return found.failure?.kind === "race" ? found : undefined;
}

function checkCrash({ run, output }: FinishedRun): Verdict | undefined {
  return run.exitCode === 0 ? undefined : crashVerdict(output);
}

function checkTimeout({ run, output, context }: FinishedRun): Verdict | undefined {
  if (run.exitCode === 0) return undefined;
  const text = withoutServerStacks(output);
  const timedOutAt = text.search(timeoutPanic);
  if (timedOutAt === -1) return undefined;
  const before = text.slice(0, timedOutAt);
  const hang = () => timeLimitVerdict({ run, output, context });
  if (!hasFailed(before)) return hang();
  // A test that has already failed often hangs as a consequence.
  const found = judgeFailure(run.exitCode, before, context);
  if (found.failure!.kind === "race") return found;
  // It is reported only if the first failure is accepted, which must not hide it.
  const notes = [`the first cause of this run is: ${found.failure!.reason.split("\n")[0]}`];
  const later = withDescription(hang().failure!, { isSecondary: true, notes });
  const { failure } = withNote(found, `the test then hangs: ${later.reason.split("\n")[0]}`);
  return { ...found, failure: withFurtherFailures(failure!, [later]) };
}

function withNote(found: Verdict, note: string): Verdict {
  return { ...found, failure: withNotes(found.failure!, [note]) };
}

/** See raftStressFailNow in runtime/library/testing. */
const unendedTest = /^raft-stress: the test has not ended (\S+) after FailNow /m;

function checkExit({ run, output, context }: FinishedRun): Verdict {
  const text = withoutServerStacks(output);
  if (run.signal !== undefined) return judgeSignal(run.signal, text, context);
  if (run.exitCode === 0) return judgeGoPass(text, context.test, context);
  const found = judgeFailure(run.exitCode, text, context);
  const [, patience] = unendedTest.exec(text) ?? [];
  if (patience === undefined) return found;
  return withNote(found, `the test was still running ${patience} after a call of Fatal or FailNow`);
}
