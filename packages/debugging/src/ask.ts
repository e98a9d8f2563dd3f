// Answers a question about a log from replays of its run, or else from what the log has stored.

import { subjectTypeOf } from "@raft-stress/options";
import { commitAdvice, logRequest, readHeader, withAdvice } from "@raft-stress/replay";
import { revealed } from "@raft-stress/results/secrets";
import type { TraceLine } from "@raft-stress/results/stored";
import type { Notifier, OpenRequest, SessionRequest } from "@raft-stress/runner";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { allOperations, type Scope, sourceLines, type Timeline } from "@raft-stress/timeline";
import { answer, caveats, type Format, otherRunCaveat } from "./answer.ts";
import { codeAnswer, codeTimeline, maxShortRun } from "./code-question.ts";
import { LongRun } from "./long-run.ts";
import { type LoggedRun, type LoggedTimeline, loggedRun, OtherRun } from "./of-log.ts";
import { operationAnswer, operationCaveats } from "./operation-answer.ts";
import { Progress } from "./progress.ts";
import {
  asksAboutCode,
  namesEvent,
  needsCodeHooks,
  type Question,
  timelineFor,
} from "./question.ts";

interface Log {
  readonly file: string;
  readonly text: string;
  readonly lines: readonly TraceLine[];
  readonly chosen: ChosenOptions;
  /** Opens the request that repeats its run. */
  open(request: SessionRequest): Promise<OpenRequest>;
}

interface Answer {
  readonly lines: readonly string[];
  /** How to ask the code that wrote the log, if the answer is not from that. */
  readonly advice: string | undefined;
}

/** Returns the answer, and prints its caveats. Throws UserError if there is none. */
export async function ask(
  log: Log,
  question: Question,
  format: Format,
  output: Pick<Notifier, "notify">,
  signal: AbortSignal,
): Promise<Answer> {
  const notify = (text: string) => output.notify(`raft-stress: ${text}`);
  const said = new Set<string>();
  const warn = (text: string) => said.has(text) || (said.add(text) && notify(text));
  const header = readHeader(log.file);
  let run: LoggedRun | undefined;
  const open = async () => {
    const request = async () =>
      log.open({ ...(await logRequest(header, log.chosen, log.file)), replayedLog: log.file });
    run ??= await loggedRun(header, request, signal);
    return run;
  };
  let hasMismatch = false;
  /** Why there is no replay to answer from. */
  let noReplay: unknown;
  const noteMismatch = (error: unknown): never => {
    // No commit makes a run in real time repeatable.
    const isRepeatable = header.options.clock !== "real" && header.traceHash !== undefined;
    hasMismatch = isRepeatable && !(error instanceof OtherRun && error.hasSameCode);
    noReplay = error;
    throw error;
  };
  const advice = () => (hasMismatch ? commitAdvice(header, log.file, true) : undefined);
  // Without a terminal, only a long run would make a reader suspect a hang.
  const { hasLongRuns } = subjectTypeOf(header.options);
  const showsProgress = !log.chosen.options.quiet && (hasLongRuns || process.stderr.isTTY);
  const progress = new Progress(showsProgress ? notify : () => {});
  const record = async (scope: Scope) => {
    const opened = await open().catch(noteMismatch);
    progress.activity = `recording ${subjectOf(scope)}`;
    const repeats = repeatsFor(scope, question, format);
    const timeline = await opened.record({ ...withValues(scope), repeats }).catch(noteMismatch);
    if (timeline.codeChange !== undefined) hasMismatch = true;
    return timeline;
  };
  let long: LongRun | undefined;
  const recordPart = async (part: Question): Promise<LoggedTimeline> => {
    if (noReplay !== undefined) return timelineOfLines(log.lines);
    if (long !== undefined) return long.timelineFor(part);
    return (part.code ? codeTimeline : timelineFor)(part, record, header.events);
  };
  const parts = partsOf(question);
  const sharesScreen = parts.length > 1 && (question.around ?? question.code) !== undefined;
  const asksForLog =
    !format.isJson && !format.isWhole && Object.values(question).every((it) => it === undefined);
  const answerPart = async (
    part: Question,
    recorded = recordPart(part),
  ): Promise<readonly string[]> => {
    const timeline = await recorded;
    for (const caveat of caveats(timeline, part, format)) warn(caveat);
    if (timeline.whyOtherRun !== undefined && asksForLog) return storedLines(log, question);
    if (part.code === undefined) return answer(timeline, part, { ...format, sharesScreen });
    const shown = codeAnswer(timeline, part, { ...format, sharesScreen });
    if (typeof shown !== "string") return shown;
    if (format.isJson) throw new UserError(`logs: ${shown}; ask for the entries with --around`);
    warn(`${shown}; these are the entries around it`);
    return answerPart({ ...part, code: undefined, around: part.code[0] });
  };
  const answerAll = async (first: Promise<LoggedTimeline>) => {
    const answers = [await answerPart(parts[0]!, first)];
    for (const part of parts.slice(1))
      answers.push(format.isJson ? [] : [""], await answerPart(part));
    return { lines: answers.flat(), advice: advice() };
  };
  const answerFromLog = async (why: UserError): Promise<Answer> => {
    const { state, field, operation } = question;
    const hasTrace = log.lines.length > 0;
    if ((state ?? field ?? operation) !== undefined || (format.isJson && !hasTrace))
      throw new UserError(`${why.message}\nWithout options, logs shows what the log has stored.`);
    warn(why.message);
    if (!asksForLog) warn("this answer is partial, because it has only the log's own lines");
    if (hasTrace) return answerAll(recordPart(parts[0]!));
    return { lines: storedLines(log, question), advice: advice() };
  };
  const askOther = (file: string, why: string) => {
    notify(`${why}, so this answer is about another run with the same failure: ${file}`);
    progress.stop();
    // The other log gets its own advice.
    hasMismatch = false;
    return ask({ ...log, file }, question, format, output, signal);
  };
  const answerFromReplays = async (): Promise<Answer> => {
    if (question.operation !== undefined) {
      const timeline = await record(allOperations);
      for (const caveat of operationCaveats(timeline)) warn(caveat);
      if (timeline.whyOtherRun !== undefined) warn(otherRunCaveat(timeline.whyOtherRun));
      return { lines: operationAnswer(timeline, question.operation, format), advice: advice() };
    }
    // Only long runs have an outline. The lines of another log may answer even without a replay.
    const opened = hasLongRuns ? await open().catch(noteMismatch) : undefined;
    progress.activity = "replaying the run to compare it with the log";
    const isLong = (header.events ?? 0) > maxShortRun;
    const outline = isLong ? await opened?.outline?.().catch(noteMismatch) : undefined;
    long = outline && new LongRun(question, outline, record);
    // This recording also shows whether hooks change the run. An error counts only if it is used.
    const first = recordPart(parts[0]!);
    await Promise.allSettled([first]);
    signal.throwIfAborted();
    progress.activity = "looking for the failure with the hooks that record your code";
    const other = await opened
      ?.substitute?.(log.file, {
        asksAboutCode: asksAboutCode(question),
        asksAboutState: question.state !== undefined,
      })
      .catch(noteMismatch);
    if (other === undefined) return await answerAll(first);
    if (other.log === undefined) {
      warn(
        "the failure was not found again with the hooks that record your code; " +
          "to search for longer, run the test with --code-hooks",
      );
      return await answerAll(first);
    }
    const needsOther = other.hasOwnStates ? question.code !== undefined : needsCodeHooks(question);
    // The number of an event means something else in another run.
    if (needsOther && !namesEvent(question)) return await askOther(other.log, other.why);
    warn(`${other.log} has the same failure with all of your code, but other events`);
    return await answerAll(first);
  };
  try {
    return await answerFromReplays().catch((error: unknown) => {
      if (error === noReplay && error instanceof UserError) return answerFromLog(error);
      throw error;
    });
  } catch (error) {
    throw withAdvice(error, advice());
  } finally {
    progress.stop();
    await run?.close?.();
  }
}

/** A recording selects its entries before the values of variables are hidden. */
function withValues(scope: Scope): Scope {
  const { query } = scope;
  return query?.grep ? { ...scope, query: { ...query, grep: revealed(query.grep) } } : scope;
}

function repeatsFor({ query }: Scope, { code }: Question, format: Format): Scope["repeats"] {
  if (query?.grep === undefined) return undefined;
  // --code shows the last visits of a line.
  if (code !== undefined) return sourceLines.test(query.grep) ? "recorded" : undefined;
  return format.isWhole || format.isJson ? "recorded" : "marked";
}

function subjectOf({ windows, code, query, operations }: Scope): string {
  if (operations) return "the operations of the run";
  if (code !== undefined) return "the code of the run";
  return windows.length === 0 && query !== undefined ? "what matches in the run" : "the run";
}

/** Entries, code and states each have an answer of their own. */
function partsOf(question: Question): readonly Question[] {
  const { state, around, topics, code } = question;
  const hasEntries = (around ?? topics) !== undefined || (state ?? code) === undefined;
  return [
    ...(hasEntries ? [{ ...question, state: undefined, code: undefined }] : []),
    ...(code ? [{ ...question, state: undefined, around: undefined, topics: undefined }] : []),
    ...(state === undefined ? [] : [{ ...question, around: around ?? code?.[0], code: undefined }]),
  ];
}

/** Returns the log's text, or those of its lines that match --grep. */
function storedLines({ text }: Log, { grep = "" }: Question): readonly string[] {
  const lines = text.trimEnd().split("\n");
  const found = lines.filter((line) => line.toLowerCase().includes(grep.toLowerCase()));
  if (found.length === 0) throw new UserError(`logs: no line of the log contains '${grep}'`);
  return found;
}

function timelineOfLines(lines: readonly TraceLine[]): Timeline {
  const entries = lines.map(({ event = 0, atMs, server = -1, topic, text }) => {
    return { event, atMs, server, topic, content: text };
  });
  return { entries, stacks: [], hasGroups: false };
}
