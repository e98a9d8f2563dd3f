import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { GoRun } from "@raft-stress/go";
import { userVariables } from "@raft-stress/go/variables";
import { settingsOf } from "../../options/scopes.ts";
import type { LogHeader } from "../../results/log-file.ts";
import type { OpenRequest } from "../../running/request.ts";
import type { Recorder } from "../../running/subject.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { hashesOf } from "../process/sources.ts";
import { openGo, sourcesOfModule } from "./go-suite.ts";
import { type GoSuite, recording, repeater, timelineOf } from "./record-timeline.ts";

/** Repeats the run of a log. The package is compiled only if a recording is needed. */
export function recorder(header: LogHeader, opened: OpenRequest, signal: AbortSignal): Recorder {
  const go = opened.options.go!;
  const job = { test: header.test, iteration: header.iteration, seed: header.seed };
  let suite: GoSuite | undefined;
  return {
    inputs() {
      const code = existsSync(go) && hashesOf(".", sourcesOfModule(resolve(go)));
      // All environment variables are inputs, because any of them may turn on a run's logging.
      return [code, settingsOf(opened.options), userVariables()];
    },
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
      // If the run differs, try the fast machine, because the log does not say which one it used.
      const fast =
        !isSame(usual) && (await repeat({ signal, machine: "fast", ...recording(scope) }));
      const run = fast && isSame(fast) ? fast : usual;
      signal.throwIfAborted();
      if (run.corruption !== undefined) throw new Error(run.corruption);
      const { verdict, variableHashes, traceHash = "", events = run.wakeUps ?? 0 } = run;
      const result = { job, ...verdict, variableHashes, traceHash, events, seconds: 0, realMs: 0 };
      return { result, origin: goRuns.tests, timeline: timelineOf(run) };
    },
  };
}
