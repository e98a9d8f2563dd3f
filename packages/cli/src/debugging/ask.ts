// Answers a question about a log from replays of its run, or else from the log's own lines.
import type { Timeline } from "@raft-stress/harness/timeline";
import type { ChosenOptions } from "../options/applicable.ts";
import { checkReportFiles } from "../options/report-names.ts";
import type { TraceLine } from "../results/log-file.ts";
import { openRequest } from "../running/open-session.ts";
import { logRequest, readHeader } from "../sessions/replay/log-request.ts";
import { UserError } from "../terminal/exit-codes.ts";
import type { Output } from "../terminal/output.ts";
import { answer, caveats, type Format } from "./answer.ts";
import { type LoggedTimeline, loggedRun } from "./of-log.ts";
import { type Question, timelineFor } from "./question.ts";

interface Log {
  readonly file: string;
  readonly lines: readonly TraceLine[];
  readonly chosen: ChosenOptions;
}

/** Returns the lines of the answer, and prints its caveats. Throws UserError if there is none. */
export async function ask(
  log: Log,
  question: Question,
  format: Format,
  output: Output,
  signal: AbortSignal,
): Promise<readonly string[]> {
  checkReportFiles(log.chosen.options);
  const { state, around, topics, field } = question;
  const hasBoth = state !== undefined && (around ?? topics) !== undefined;
  const sharesScreen = hasBoth && around !== undefined;
  const parts = hasBoth ? [{ ...question, state: undefined }, question] : [question];
  const timelines = await record(log, parts, signal).catch((error: unknown) => {
    const hasLines = log.lines.length > 0 && (state ?? field) === undefined;
    if (!(error instanceof UserError) || !hasLines) throw error;
    output.notify(`raft-stress: ${error.message}`);
    output.notify("raft-stress: this answer is partial, because it has only the log's own lines");
    return [timelineOfLines(log.lines)];
  });
  for (const caveat of new Set(parts.flatMap((part, i) => caveats(timelines[i]!, part))))
    output.notify(`raft-stress: ${caveat}`);
  return parts.flatMap((part, i) => [
    ...(i > 0 && !format.isJson ? [""] : []),
    ...answer(timelines[i]!, part, { ...format, sharesScreen }),
  ]);
}

async function record({ file, chosen }: Log, questions: readonly Question[], signal: AbortSignal) {
  const header = readHeader(file);
  const request = await logRequest(header, chosen, file);
  const run = await loggedRun(header, await openRequest({ ...request, replayedLog: file }), signal);
  const timelines: LoggedTimeline[] = [];
  try {
    for (const each of questions)
      timelines.push(await timelineFor(each, run.record, header.events));
    return timelines;
  } finally {
    await run.close?.();
  }
}

function timelineOfLines(lines: readonly TraceLine[]): Timeline {
  const entries = lines.map(({ event = 0, atMs, server = -1, topic, text }) => {
    return { event, atMs, server, topic, content: text };
  });
  return { entries, stacks: [], hasGroups: false };
}
