// Records the run of a log, for `logs`.
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { userVariables } from "@raft-stress/go/variables";
import { settingsOf } from "../../../options/scopes.ts";
import type { LogHeader } from "../../../results/log-file.ts";
import type { OpenRequest } from "../../../running/request.ts";
import type { Recorder } from "../../../running/subject.ts";
import { UserError } from "../../../terminal/exit-codes.ts";
import { hashesOf } from "../../process/sources.ts";
import { openGo, sourcesOfModule } from "../go-suite.ts";
import { type GoRuns, type GoSuite, repeater } from "../record-timeline.ts";
import { findAgain, foundEarlier } from "./find-again.ts";
import { RecordedRun } from "./recorded-run.ts";

/** The package is compiled only if a recording is needed. */
export function recorder(header: LogHeader, given: OpenRequest, signal: AbortSignal): Recorder {
  const go = given.options.go!;
  const { test, iteration, seed, traceHash, outputHash, cause, runsToShowFix } = header;
  const job = { test, iteration, seed };
  // With a plan, real servers need only one trial run.
  const plan = given.options.plan ?? header.plan;
  const opened = { ...given, isQuestion: true, options: { ...given.options, plan } };
  let suite: GoSuite | undefined;
  let opening: Promise<{ goRuns: GoRuns; run: RecordedRun }> | undefined;

  async function openSuite() {
    suite = await openGo(opened, go);
    const { goRuns } = suite;
    if (goRuns === undefined)
      throw new UserError(
        `logs: '${go}' does not run on the virtual clock here, so no replay is exact`,
      );
    await suite.select();
    const repeat = await repeater(goRuns, opened.options, { job }, signal);
    const hasCodeHooks = opened.options.codeHooks;
    const original = { test, traceHash, outputHash, hasCodeHooks, repeat };
    return { goRuns, run: new RecordedRun(goRuns, original) };
  }

  function open() {
    opening ??= openSuite();
    return opening;
  }

  return {
    inputs() {
      const code = existsSync(go) && hashesOf(".", sourcesOfModule(resolve(go)));
      // All environment variables are inputs, because any of them may turn on a run's logging.
      return [code, settingsOf(opened.options), userVariables()];
    },
    // Outside a lab, the number of events does not limit how much is written.
    fitsCache: async () => (await open()).goRuns.tests.isLab,
    close: async () => suite?.close(),
    async substitute(log, { asksAboutCode, asksAboutState }) {
      const { goRuns, run } = await open();
      // Real servers report their states without code hooks.
      const needsHooks = asksAboutCode || (asksAboutState && run.isPlainTest);
      if (!needsHooks) return undefined;
      const noCode = await run.whyNoCode();
      if (cause === undefined || !noCode?.hasOtherRuns) return undefined;
      // Otherwise the recording says what has changed since the log was written.
      if (!(await run.isRepeatable())) return undefined;
      const sought = { job, cause, log, runsToShowFix };
      const found =
        foundEarlier(goRuns, sought) ?? (await findAgain(goRuns, opened, sought, signal))?.log;
      signal.throwIfAborted();
      return { why: noCode.why, log: found, hasOwnStates: !run.isPlainTest };
    },
    async record(scope) {
      const { goRuns, run: recorded } = await open();
      const run = await recorded.record(scope);
      signal.throwIfAborted();
      if (run.corruption !== undefined) throw new Error(run.corruption);
      const { verdict, variableHashes, traceHash = "", events = run.wakeUps ?? 0 } = run;
      const hashes = { variableHashes, traceHash, outputHash: run.outputHash };
      const result = { job, ...verdict, ...hashes, events, seconds: 0, realMs: 0 };
      return { result, origin: goRuns.tests, timeline: run.timeline };
    },
  };
}
