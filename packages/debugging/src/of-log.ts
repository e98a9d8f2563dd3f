// Records the timeline of the run in a log.

import { subjectFor } from "@raft-stress/options";
import { codeChange, compareWithLog, hasSameCode, whyOnlyRunDiffers } from "@raft-stress/replay";
import type { OpenRequest, Recorder } from "@raft-stress/runner";
import { hasSameHashes, type LogHeader, outputHashOf } from "@raft-stress/runner/results";
import { errorReason, UserError } from "@raft-stress/system/exit-codes";
import { type Scope, type Timeline, wholeRun } from "@raft-stress/timeline";
import { readCached, writeCached } from "./cache.ts";

/** The run in a log. */
export interface LoggedRun extends Pick<Recorder, "substitute" | "outline"> {
  /** Throws UserError unless a replay is the run in the log, or stands in for it. */
  record(scope: Scope): Promise<LoggedTimeline>;
  close?(): Promise<void>;
}

export interface LoggedTimeline extends Timeline {
  /** Says that the code has changed since the log was written, or may have. */
  readonly codeChange?: string | undefined;
  /** Whether the replay of a Go run has printed something else than the log has. */
  readonly hasOtherOutput?: boolean;
  /** Why the seed gives another run than the log has, if that run fails in the same way. */
  readonly whyOtherRun?: string | undefined;
}

/** The replay is not the run in the log. */
export class OtherRun extends UserError {
  /** Whether the user's code is known to be that which wrote the log. */
  readonly hasSameCode: boolean;

  constructor(message: string, hasSameCode: boolean) {
    super(message);
    this.hasSameCode = hasSameCode;
  }
}

/**
 * A run that is slow although it has few events is recorded whole, and cached. That takes about
 * 0.25 ms for each event, and reading it 0.08 ms. For other runs, a replay for each question is
 * quicker, even if a busy machine has doubled the time in the log.
 */
const cached = { minRunMs: 2000, maxEventsPerMs: 4 };

export async function loggedRun(
  header: LogHeader,
  open: () => Promise<OpenRequest>,
  signal: AbortSignal,
): Promise<LoggedRun> {
  const { options, traceHash, realMs = 0, events = 0 } = header;
  if (options.clock === "real" || traceHash === undefined)
    throw new UserError(
      "logs: the run cannot be repeated exactly, because it was in real time or did not end by " +
        "itself",
    );
  const opened = await open();
  const tested = await subjectFor(opened.options);
  // Every subject with a virtual clock has a recorder.
  const recorderOf = (run: LogHeader) => tested.recorder!(run, opened, signal);
  const recorder = await recorderOf(header);
  const subject = checkedRun(header, recorder, recorderOf);
  const isSlow = realMs >= cached.minRunMs && events <= realMs * cached.maxEventsPerMs;
  if (!isSlow || recorder.inputs === undefined) return subject;
  const key = [header, recorder.inputs()];
  let whole = readCached(key);
  if (whole === undefined && (await recorder.fitsCache?.()) === false) return subject;
  return {
    close: async () => subject.close?.(),
    async record(scope) {
      if (scope.operations) return subject.record(scope);
      // The steps or the repeats of a whole run would be too many.
      if (scope.code !== undefined || scope.repeats === "recorded") return subject.record(scope);
      if (whole === undefined) {
        whole = await subject.record({ ...wholeRun, waits: true, repeats: "marked" });
        try {
          writeCached(key, whole);
        } catch (error) {
          opened.output.notify(
            `raft-stress: the recording cannot be cached: ${errorReason(error)}`,
          );
        }
      }
      return whole.cutAt === undefined ? whole : subject.record(scope);
    },
  };
}

/**
 * If the seed gives another run of the same code, with the same failure, that run takes the place
 * of the log's. All further replays are compared with it.
 */
function checkedRun(
  logged: LogHeader,
  first: Recorder,
  recorderOf: (run: LogHeader) => Promise<Recorder>,
): LoggedRun {
  let [header, recorder] = [logged, first];
  let whyOtherRun: string | undefined;
  async function record(scope: Scope): Promise<LoggedTimeline> {
    const { result, origin, timeline } = await recorder.record(scope);
    const { isSameRun, sentence } = compareWithLog(header, result, origin);
    if (!isSameRun) {
      const why = header === logged ? whyOnlyRunDiffers(header, result, origin) : undefined;
      if (why === undefined) throw otherRun(logged, origin, sentence);
      const { traceHash, events } = result;
      const outputHash = outputHashOf(result);
      header = { ...logged, traceHash, outputHash, events, checkpoint: undefined };
      whyOtherRun = why;
      await recorder.close?.();
      recorder = await recorderOf(header);
      return record(scope);
    }
    if (timeline === undefined) throw new UserError(`logs: ${header.test} could not be recorded`);
    if (whyOtherRun !== undefined) return { ...timeline, whyOtherRun };
    const hasOtherOutput = result.outputHash !== undefined && !hasSameHashes(header, result);
    return { ...timeline, codeChange: codeChange(header, origin), hasOtherOutput };
  }
  return {
    close: async () => recorder.close?.(),
    outline: async () => recorder.outline?.(),
    substitute: async (...asked) => recorder.substitute?.(...asked),
    record,
  };
}

function otherRun(header: LogHeader, origin: Parameters<typeof codeChange>[1], sentence: string) {
  const canRestore = header.commit === undefined && hasSameCode(header, origin) === false;
  const remedy = canRestore
    ? "The log names no commit. Restore the code that wrote it or pass --commit, or run the test"
    : "For an answer about this code, run the test";
  return new OtherRun(
    `logs: the replay differs from the run in the log. ${sentence}\n${remedy} again and, if ` +
      "it still fails, ask its new log.",
    hasSameCode(header, origin) === true,
  );
}
