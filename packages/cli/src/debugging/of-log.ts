// Records the timeline of the run in a log.
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { GoRun } from "@raft-stress/go";
import { userVariables } from "@raft-stress/go/variables";
import { type Scope, type Timeline, wholeRun } from "@raft-stress/harness/timeline";
import { builtFile } from "../bundles.ts";
import { settingsOf } from "../options/scopes.ts";
import type { LogHeader } from "../results/log-file.ts";
import type { OpenRequest } from "../running/request.ts";
import type { Suite } from "../running/suite.ts";
import { compareWithLog } from "../sessions/replay/comparison.ts";
import { hashesOf } from "../sessions/tested-code/sources.ts";
import { openGo, sourcesOfModule } from "../subjects/go/go-suite.ts";
import { recording, repeater, timelineOf } from "../subjects/go/record-timeline.ts";
import { codeHash } from "../subjects/typescript/built-in-suite.ts";
import { bundle, implementationFiles } from "../subjects/typescript/implementation.ts";
import { errorReason, UserError } from "../terminal/exit-codes.ts";
import { readCached, writeCached } from "./cache.ts";

/** The run in a log. */
export interface LoggedRun {
  /** Throws UserError unless a replay is the same run as that in the log. */
  record(scope: Scope): Promise<LoggedTimeline>;
  close?(): Promise<void>;
}

export interface LoggedTimeline extends Timeline {
  /** Whether the code has changed since the log was written. */
  readonly isEdited?: boolean;
}

/**
 * A Go run that is slow although it has few events is recorded whole, and cached. That takes about
 * 0.25 ms for each event, and reading it 0.08 ms. For other runs, a replay for each question is
 * quicker, even if a busy machine has doubled the time in the log.
 */
const cached = { minRunMs: 2000, maxEventsPerMs: 4 };

export async function loggedRun(
  header: LogHeader,
  opened: OpenRequest,
  signal: AbortSignal,
): Promise<LoggedRun> {
  const { options, traceHash, realMs = 0, events = 0 } = header;
  if (options.clock === "real" || traceHash === undefined)
    throw new UserError(
      "logs: the run cannot be repeated exactly, because it was in real time or did not end by " +
        "itself; the log has its output",
    );
  const { go } = opened.options;
  // A whole TypeScript recording would lack the writes to temporary objects that a question names.
  if (go === undefined) return scriptRun(header, opened, signal);
  const subject = goRun(header, opened, signal);
  if (realMs < cached.minRunMs || events > realMs * cached.maxEventsPerMs) return subject;
  const build = statSync(builtFile("cli", "command.cjs")).mtimeMs;
  const code = existsSync(go) && hashesOf(".", sourcesOfModule(resolve(go)));
  // Any variable may turn on the output of a run.
  const inputs = [code, settingsOf(opened.options), userVariables()];
  const key = [header, inputs, process.cwd(), build];
  let whole = readCached(key);
  return {
    ...subject,
    async record(scope) {
      if (whole === undefined) {
        if (process.stderr.isTTY) opened.output.notify("raft-stress: recording the run ...");
        whole = await subject.record(wholeRun);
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

/** Throws UserError for another run. Returns whether the same run came from other code. */
function compare(...compared: Parameters<typeof compareWithLog>): boolean {
  const { isSameRun, sentence } = compareWithLog(...compared);
  const [header, , origin] = compared;
  if (isSameRun)
    return !!header.sourceHash && header.sourceHash !== (origin.sourceHash ?? origin.codeHash);
  throw new UserError(
    `logs: the replay differs from the run in the log. ${sentence}\nRestore the code that wrote ` +
      "the log, or run the test again and ask its new log.",
  );
}

async function scriptRun(
  header: LogHeader,
  opened: OpenRequest,
  signal: AbortSignal,
): Promise<LoggedRun> {
  const setup = {
    ...(await bundle(implementationFiles(opened), opened)),
    settings: opened.settings,
  };
  return {
    async record(scope) {
      const { recordScript } = await import("../subjects/typescript/record-timeline.ts");
      const { result, timeline } = await recordScript(setup, jobOf(header), scope, signal);
      return { ...timeline, isEdited: compare(header, result, { codeHash: codeHash(setup) }) };
    },
  };
}

const jobOf = ({ test, iteration, seed }: LogHeader) => ({ test, iteration, seed });

function goRun(header: LogHeader, opened: OpenRequest, signal: AbortSignal): LoggedRun {
  const [go, job] = [opened.options.go!, jobOf(header)];
  let suite: Suite | undefined;
  return {
    close: async () => suite?.close(),
    async record(scope) {
      const isNew = suite === undefined;
      suite ??= await openGo(opened, go);
      const { goRuns } = suite;
      if (goRuns === undefined)
        throw new UserError(
          `logs: '${go}' does not run on the virtual clock here, so no replay is exact`,
        );
      if (isNew) await suite.select();
      const repeat = await repeater(goRuns, opened.options, { job });
      const isSame = ({ traceHash }: GoRun) => traceHash === header.traceHash;
      const usual = await repeat({ signal, ...recording(scope) });
      // A log does not say whether its run needed the fast machine.
      const fast =
        !isSame(usual) && (await repeat({ signal, machine: "fast", ...recording(scope) }));
      const run = fast && isSame(fast) ? fast : usual;
      signal.throwIfAborted();
      if (run.corruption !== undefined) throw new Error(run.corruption);
      const { verdict, variableHashes, traceHash = "", events = run.wakeUps ?? 0 } = run;
      const result = { job, ...verdict, variableHashes, traceHash, events, seconds: 0, realMs: 0 };
      const isEdited = compare(header, result, goRuns.tests);
      const timeline = timelineOf(run);
      if (timeline === undefined)
        throw new UserError(
          `logs: ${header.test} has no servers to show, which only labs and RaftStressCluster ` +
            "have; the log itself has its output",
        );
      return { ...timeline, isEdited };
    },
  };
}
