// Records the run of a log, for `logs`.

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { OpenRequest, Recorder } from "@raft-stress/runner";
import type { LogHeader } from "@raft-stress/runner/results";
import { hashesOf } from "@raft-stress/runner/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { userVariables } from "@raft-stress/system/variables";
import { openGo, sourcesOfModule } from "../go-suite.ts";
import type { Plugins } from "../plugin.ts";
import { type GoRuns, type GoSuite, repeater } from "../record-timeline.ts";
import { findAgain, foundEarlier } from "./find-again.ts";
import { KeptReplays } from "./kept-replays.ts";
import { RecordedRun } from "./recorded-run.ts";

/** The package is compiled only if a recording is needed. */
export function recorder(
  plugins: Plugins,
  header: LogHeader,
  given: OpenRequest,
  signal: AbortSignal,
): Recorder {
  const go = given.options.go!;
  const { test, iteration, seed, traceHash, outputHash, cause } = header;
  const job = { test, iteration, seed };
  // With a plan, real servers need only one trial run.
  const plan = given.options.plan ?? header.plan;
  const opened = { ...given, isQuestion: true, options: { ...given.options, plan } };
  let suite: GoSuite | undefined;
  let opening: Promise<{ goRuns: GoRuns; run: RecordedRun; kept: KeptReplays }> | undefined;

  async function openSuite() {
    suite = await openGo(plugins, opened, go);
    const { goRuns } = suite;
    if (goRuns === undefined)
      throw new UserError(
        `logs: '${go}' does not run on the virtual clock here, so no replay is exact`,
      );
    await suite.select();
    const kept = new KeptReplays(header, goRuns, opened);
    // The suite has followed slow lines that have moved.
    const repeat = kept.around(await repeater(goRuns, suite.opened.options, { job }, signal));
    const isChangedByHooks = kept.earlierSearch() !== undefined;
    const hasCodeHooks = opened.options.codeHooks;
    const original = { test, traceHash, outputHash, hasCodeHooks, isChangedByHooks, repeat };
    return { goRuns, run: new RecordedRun(goRuns, original), kept };
  }

  function open() {
    opening ??= openSuite();
    return opening;
  }

  return {
    inputs() {
      const code = existsSync(go) && hashesOf(".", sourcesOfModule(resolve(go)));
      // All environment variables are inputs, because any of them may turn on a run's logging.
      return [code, opened.commandLine.recorded(opened.options), userVariables()];
    },
    // Outside a lab, the number of events does not limit how much is written. Of a hang, most
    // questions need only the beginning.
    fitsCache: async () => header.checkpoint === undefined && (await open()).goRuns.tests.isLab,
    close: async () => suite?.close(),
    outline: async () => (await open()).run.outline(),
    async substitute(log, { asksAboutCode, asksAboutState }) {
      const { goRuns, run, kept } = await open();
      // Real servers report their states without code hooks.
      const needsHooks = asksAboutCode || (asksAboutState && run.isPlainTest);
      if (!needsHooks) return undefined;
      // The first recording of a plain test has tried the hooks, unless its run is not repeatable.
      const noCode = run.isPlainTest ? run.knownNoCode : await run.whyNoCode();
      if (cause === undefined || !noCode?.hasOtherRuns) return undefined;
      // Otherwise the recording says what has changed since the log was written.
      if (!(await run.isRepeatable())) return undefined;
      const sought = { job, cause, log };
      let found = foundEarlier(goRuns, sought);
      if (found === undefined && kept.earlierSearch() !== "notFound")
        found = (await findAgain(goRuns, suite!.opened, sought, signal))?.log;
      signal.throwIfAborted();
      kept.keepSearch(found === undefined ? "notFound" : "found");
      return { why: noCode.why, log: found, hasOwnStates: !run.isPlainTest };
    },
    async record(scope) {
      const { goRuns, run: recorded } = await open();
      const { checkpoint } = header;
      // A scope without windows is a search of the whole run, or asks for its end.
      const [, lastEvent = Infinity] = scope.windows.at(-1) ?? [];
      const isEarly = checkpoint && (scope.operations || lastEvent <= checkpoint.event);
      const beginning = isEarly ? await recorded.recordUntil(checkpoint, scope) : undefined;
      const run = beginning ?? (await recorded.record(scope));
      signal.throwIfAborted();
      if (run.corruption !== undefined) throw new Error(run.corruption);
      if (run.stopped === "memory" && run.traceHash !== header.traceHash)
        throw new UserError(
          "logs: the run cannot be repeated exactly, because it reaches the memory limit at " +
            "another event each time; the log has its output and its stacks",
        );
      const { verdict, variableHashes, traceHash = "", events = run.wakeUps ?? 0 } = run;
      const hashes = { variableHashes, traceHash, outputHash: run.outputHash };
      const result = { job, ...verdict, ...hashes, events, seconds: 0, realMs: 0 };
      return { result, origin: goRuns.tests, timeline: run.timeline };
    },
  };
}
