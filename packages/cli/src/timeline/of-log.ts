// Gets the timeline of the run in a log, from the cache or from a replay.
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { userVariables } from "@raft-stress/go/variables";
import type { Query, Timeline } from "@raft-stress/harness/timeline";
import { builtFile } from "../bundles.ts";
import { settingsOf } from "../options/scopes.ts";
import { compareWithLog } from "../replay/comparison.ts";
import type { LogHeader } from "../results/log-file.ts";
import { codeHash } from "../suites/built-in/built-in-suite.ts";
import { bundle, implementationFiles } from "../suites/built-in/implementation.ts";
import { openGo, sourcesOfModule } from "../suites/go/go-suite.ts";
import { recording, repeater, timelineOf } from "../suites/go/record-timeline.ts";
import type { OpenRequest } from "../suites/request.ts";
import { errorReason, UserError } from "../terminal/exit-codes.ts";
import { hashesOf } from "../tested-code/sources.ts";
import { readCached, writeCached } from "./cache.ts";

interface Subject {
  /** Changes whenever the code does. */
  readonly code: unknown;
  record(query: Query, signal: AbortSignal): Promise<Timeline>;
}

/** Throws UserError unless a replay is the same run as that in the log. */
export async function timelineOfLog(
  header: LogHeader,
  opened: OpenRequest,
  query: Query,
  signal: AbortSignal,
): Promise<Timeline> {
  if (header.options.clock === "real" || header.traceHash === undefined)
    throw new UserError(
      "logs: this question needs an exact replay, but the run was in real time or did not end by " +
        "itself; the log itself has its output",
    );
  const subject = opened.options.go
    ? goSubject(header, opened)
    : await scriptSubject(header, opened);
  const build = statSync(builtFile("cli", "command.cjs")).mtimeMs;
  // Any variable may turn on the output of a run.
  const inputs = [subject.code, settingsOf(opened.options), userVariables()];
  const key = [header, inputs, process.cwd(), build];
  const cached = readCached(key) ?? readCached([key, query]);
  if (cached !== undefined) return cached;
  if (process.stderr.isTTY) opened.output.notify("raft-stress: replaying the run to record it ...");
  const timeline = await subject.record(query, signal);
  try {
    writeCached(timeline.isThinned ? [key, query] : key, timeline);
  } catch (error) {
    opened.output.notify(`raft-stress: the recording cannot be cached: ${errorReason(error)}`);
  }
  return timeline;
}

/** Throws UserError for another run. Returns whether the same run came from other code. */
function compare(...compared: Parameters<typeof compareWithLog>): boolean {
  const { isSameRun, sentence } = compareWithLog(...compared);
  const [header, , origin] = compared;
  if (isSameRun)
    return !!header.sourceHash && header.sourceHash !== (origin.sourceHash ?? origin.codeHash);
  throw new UserError(
    "logs: no answer, because the replay differs from the run in the log. " +
      `${sentence}\nRestore the code that wrote the log, or run the ` +
      "test again and ask its new log.",
  );
}

async function scriptSubject(header: LogHeader, opened: OpenRequest): Promise<Subject> {
  const setup = {
    ...(await bundle(implementationFiles(opened), opened)),
    settings: opened.settings,
  };
  const { test, iteration, seed } = header;
  return {
    code: setup,
    async record(query, signal) {
      const { recordScript } = await import("../suites/built-in/record-timeline.ts");
      const { result, timeline } = await recordScript(
        setup,
        { test, iteration, seed },
        query,
        signal,
      );
      const isEdited = compare(header, result, { codeHash: codeHash(setup) });
      return { ...timeline, isEdited };
    },
  };
}

function goSubject(header: LogHeader, opened: OpenRequest): Subject {
  const { options } = opened;
  const go = options.go!;
  const job = { test: header.test, iteration: header.iteration, seed: header.seed };
  return {
    code: existsSync(go) && hashesOf(".", sourcesOfModule(resolve(go))),
    async record(query, signal) {
      const suite = await openGo(opened, go);
      try {
        if (suite.goRuns === undefined)
          throw new UserError(
            `logs: '${go}' does not run on the virtual clock here, so no replay is exact`,
          );
        await suite.select();
        const repeat = await repeater(suite.goRuns, options, { job });
        // A log does not say whether its run needed the fast machine.
        const usual = await repeat({ signal });
        const machine = usual.traceHash === header.traceHash ? undefined : "fast";
        const { traceHash, violationAt } = machine ? await repeat({ signal, machine }) : usual;
        const run =
          traceHash === header.traceHash
            ? await repeat({ signal, machine, violationAt, ...recording(query) })
            : usual;
        signal.throwIfAborted();
        if (run.corruption !== undefined) throw new Error(run.corruption);
        const result = {
          job,
          ...run.verdict,
          variableHashes: run.variableHashes,
          seconds: 0,
          realMs: 0,
        };
        const counts = { traceHash: run.traceHash ?? "", events: run.events ?? run.wakeUps ?? 0 };
        const isEdited = compare(header, { ...result, ...counts }, suite.goRuns.tests);
        const timeline = timelineOf(run);
        if (timeline === undefined)
          throw new UserError(
            `logs: ${header.test} has no servers to show, which only labs and RaftStressCluster ` +
              "have; the log itself has its output",
          );
        return { ...timeline, isEdited };
      } finally {
        await suite.close();
      }
    },
  };
}
