import { existsSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";
import type { Question } from "@raft-stress/debugging";
import type { Paints } from "@raft-stress/report/outputs";
import { checkReportFiles, createPaints } from "@raft-stress/report/outputs";
import { findLog, parseTrace, type TraceLine } from "@raft-stress/results/stored";
import type { SessionRequest } from "@raft-stress/runner";
import { openRequest } from "@raft-stress/runner";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { untilInterrupted } from "@raft-stress/system/interrupt";
import { readText } from "@raft-stress/system/text-file";
import { writeResultFile } from "@raft-stress/system/unwritten-files";
import type { PinnedLine, ServerChoice } from "@raft-stress/timeline";
import { frontendFor } from "../reporter/frontend.ts";
import { createOutput, sanitise } from "../terminal/output.ts";
import { showInPager } from "../terminal/pager.ts";

type GivenFlags = Partial<Readonly<Record<keyof Question | "commit", string>>>;

/** Width of the output to a file or a pipe. */
const pipeColumns = 200;

/** Minimum width of a server's column. On a narrower terminal all servers share one column. */
const minColumnWidth = 24;

/** Maximum number of rows for one line of the log; the rest is cut off. */
const maxRows = 3;

/** Answers a question about the run in a log. Returns the exit status. */
export async function run(
  [file]: readonly string[],
  chosen: ChosenOptions,
  given: GivenFlags,
): Promise<number> {
  const log = file!;
  if (!existsSync(log)) throw new UserError(`logs: there is no file '${log}'`);
  const answer = (path: string, used: ChosenOptions) =>
    untilInterrupted((signal) => show(path, used, given, signal));
  if (given.commit === undefined) return answer(log, chosen);
  const { atCommit } = await import("../bisect/at-commit.ts");
  return atCommit({ revision: given.commit, log, chosen, hasOutput: false }, answer);
}

async function show(file: string, chosen: ChosenOptions, given: GivenFlags, signal: AbortSignal) {
  const text = findLog(readText(file));
  if (text === undefined)
    throw new UserError(`logs: '${file}' is not the log of a run: it has no header`);
  const isWhole = given.topics?.toLowerCase() === "all";
  const question =
    given.operation === undefined ? questionOf(given, isWhole) : operationQuestion(given, isWhole);
  // Only --json on the command line counts, because a configured file is for the results of tests.
  const json = chosen.given.includes("json") ? chosen.options.json : undefined;
  const options = { ...chosen.options, json, accepted: "none" };
  checkReportFiles(options);
  const output = createOutput(options);
  const [width, paint] = [output.columns ?? pipeColumns, createPaints(output.colour.print)];
  const isAsked =
    isWhole || json !== undefined || Object.values(question).some((it) => it !== undefined);
  const logged = parseTrace(text);
  let lines = isAsked ? [] : formatColumns(logged, width, paint);
  let advice: string | undefined;
  if (lines.length === 0) {
    const { ask } = await import("@raft-stress/debugging/ask");
    const format = { isJson: json !== undefined, isWhole, width, paint };
    const open = (request: SessionRequest) => openRequest(request, frontendFor(request.options));
    const log = { file, text, lines: logged, open, chosen: { ...chosen, options, notices: [] } };
    ({ lines, advice } = await ask(log, question, format, output, signal));
  }
  const shown = lines.join("\n");
  const isShort = !process.stdout.isTTY || rowsOf(lines, width) < (process.stdout.rows ?? 24);
  if (json === "-") output.printReport(shown);
  else if (json !== undefined) writeResultFile(json, `${shown}\n`);
  else if (isShort || !(await showInPager(sanitise(shown, output.colour.print))))
    output.print(shown);
  // Wait until the output is read, because `exit` would cut off a slow reader such as a pager.
  await new Promise((resolve) => process.stdout.write("", resolve));
  // It comes last, or a long answer would push it off the screen.
  if (advice !== undefined) output.notify(advice);
  return 0;
}

/** A terminal breaks a long line into several rows. */
function rowsOf(lines: readonly string[], width: number): number {
  const rowsOfLine = (line: string) => Math.ceil(stripVTControlCharacters(line).length / width);
  return lines.reduce((sum, line) => sum + Math.max(rowsOfLine(line), 1), 0);
}

function operationQuestion({ operation = "", ...given }: GivenFlags, isWhole: boolean): Question {
  const others = Object.entries(questionOf(given, isWhole));
  const [other] = others.find(([, value]) => value !== undefined) ?? [];
  if (other !== undefined)
    throw new UserError(`logs: --operation does not combine with --${other}; ask them one by one`);
  if (operation === "") throw new UserError("logs: --operation needs an event or a text, got none");
  const event = /^#?(\d+)$/.exec(operation)?.[1];
  return { operation: event === undefined ? operation : Number(event) };
}

function questionOf(
  { field, state, grep, around, code, servers, topics }: GivenFlags,
  hasAllTopics: boolean,
): Question {
  if (field?.trim() === "" || grep === "")
    throw new UserError(
      `logs: ${grep === "" ? "--grep needs a text" : "--field needs a name"}, got none`,
    );
  const eventOf = (option: string, text: string | undefined) =>
    text === undefined || text === "end"
      ? text
      : wholeNumber(option, text.replace(/^#/, ""), "an event");
  return {
    field,
    grep,
    state: eventOf("--state", state),
    around: eventOf("--around", around),
    code: code?.split(",").map((text) => eventOf("--code", text.replace(/@.*/, ""))!),
    pinned: code?.split(",").flatMap(pinnedLine),
    servers: servers?.split(",").map(serverChoice),
    // LOGS also selects the topics that the console of a TypeScript server writes.
    topics: hasAllTopics
      ? undefined
      : topics?.toUpperCase().replace("LOGS", "LOGS,INFO,WARN,ERRO").split(","),
  };
}

/** Parses `412@view.go:153`. Returns nothing for an event without a line. */
function pinnedLine(text: string): readonly PinnedLine[] {
  if (!text.includes("@")) return [];
  const [, event, place] = /^#?(\d+)@(.+:\d+)$/.exec(text) ?? [];
  if (place !== undefined) return [{ event: Number(event), place }];
  throw new UserError(`logs: --code takes a line as in 412@raft.go:153, got '${text}'`);
}

/** Parses `2`, `S2`, `100/S2` for a server of one group, or `100/` for all of them. */
function serverChoice(text: string): ServerChoice {
  const [, group, name] = /^(?:(\w+)\/)?S?(.*)$/is.exec(text)!;
  if (group !== undefined && name === "") return { group };
  return { group, server: wholeNumber("--servers", name!, "numbers (0,2)") };
}

function wholeNumber(option: string, text: string, expected: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UserError(`logs: ${option} must be ${expected}, got '${text}'`);
}

/**
 * Formats trace lines: time, event, and the text in the column of its server. Lines of the test
 * start in the first column.
 */
export function formatColumns(
  lines: readonly TraceLine[],
  width: number,
  paint: Paints,
): readonly string[] {
  const servers = 1 + lines.reduce((max, { server = 0 }) => Math.max(max, server), 0);
  const prefixWidth = 18;
  const widthPerServer = Math.floor((width - prefixWidth) / servers);
  const column = widthPerServer < minColumnWidth ? width - prefixWidth : widthPerServer;
  return lines.flatMap(({ atMs, event, server, topic, text }) => {
    const shownEvent = event === undefined ? "" : `#${event}`;
    const start = `${(atMs / 1000).toFixed(3).padStart(8)} ${shownEvent.padEnd(8)} `;
    if (server === undefined) return [paint.dim(`${start}${text}`)];
    const indent = widthPerServer < minColumnWidth ? 0 : server * column;
    const label = `${widthPerServer < minColumnWidth ? `S${server} ` : ""}${topic} `;
    const rows = wrapText(`${label}${text}`, column - 1);
    return rows.slice(0, maxRows).map((part, i) => {
      const isCut = i === maxRows - 1 && rows.length > maxRows;
      const shown =
        i === 0 ? part.replace(topic, paint.bold(topic)) : `${part}${isCut ? " ..." : ""}`;
      return `${i === 0 ? start : " ".repeat(prefixWidth)}${" ".repeat(indent)}${shown}`;
    });
  });
}

/**
 * Breaks text into parts of at most `width` characters, if possible after a space or a comma.
 * `wrap-ansi` knows only spaces, so it would cut the numbers of a list such as `[101,102,103]`.
 */
function wrapText(text: string, width: number): readonly string[] {
  const parts: string[] = [];
  let rest = text;
  while (rest.length > width) {
    const last = Math.max(rest.lastIndexOf(" ", width - 1), rest.lastIndexOf(",", width - 1));
    const end = last > width / 2 ? last + 1 : width;
    parts.push(rest.slice(0, end));
    rest = rest.slice(end).trimStart();
  }
  return [...parts, rest];
}
