// Records the run of a log once, so that a test can ask it many questions without a replay.

import { type Scope, wholeRun } from "@raft-stress/timeline";
import { answer } from "../../../debugging/src/answer.ts";
import { loggedRun } from "../../../debugging/src/of-log.ts";
import type { Question } from "../../../debugging/src/question.ts";
import { completeOptions } from "../../../options/src/complete.ts";
import { logRequest, readHeader } from "../../../replay/src/log-request.ts";
import { createPaints } from "../../../report/src/outputs/paints.ts";
import { openRequest } from "../../../runner/src/running/open-session.ts";
import { frontendFor } from "../../src/reporter/frontend.ts";
import { asCommand, type ExecutionOptions } from "./in-process.ts";

const asJson = { isJson: true, isWhole: true, width: 200, paint: createPaints(false) };
const asText = { ...asJson, isJson: false, isWhole: false };

/**
 * `options` must have the directory and the variables of the command that wrote the log. `logs`
 * records only what a question needs, so test that choice through the command.
 */
export async function recordRun(log: string, options: ExecutionOptions, scope: Scope = wholeRun) {
  const { result: timeline } = await asCommand(options, async () => {
    const header = readHeader(log);
    const request = await logRequest(header, completeOptions([], "logs"), log);
    const open = () => openRequest({ ...request, replayedLog: log }, frontendFor(request.options));
    const run = await loggedRun(header, open, new AbortController().signal);
    try {
      return await run.record(scope);
    } finally {
      await run.close?.();
    }
  });
  // An absence cannot be checked in a part of a run.
  if (timeline.cutAt !== undefined)
    throw new Error(`the timeline of ${log} ends at event ${timeline.cutAt}`);
  return {
    timeline,
    /** Returns the lines that `logs --json` prints for a question. */
    ask: <Line>(question: Question = {}): Line[] =>
      answer(timeline, question, asJson).map((line) => JSON.parse(line)),
    /** Returns the lines that `logs` prints for a question. */
    lines: (question: Question) => answer(timeline, question, asText),
  };
}
