import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Explanation } from "@raft-stress/harness";
import type { Investigation } from "../reduce/investigate.ts";
import type { RunFailure } from "../results/run-result.ts";
import {
  cleanRunsToShowFix,
  confidence,
  formatInterval,
  wilsonInterval,
} from "../results/statistics.ts";
import type { Cause, FailedRun } from "../results/tally.ts";
import { stoppedByFailures } from "../runner/goal.ts";
import { processors } from "../runner/machine-load.ts";
import { counted, wrap } from "../terminal/text.ts";
import type { ClosingOptions } from "./closing.ts";
import { spaceTimeDiagram } from "./space-time-diagram.ts";

/** Tests of a cause that are listed by name. */
const maxNamedTests = 3;

/** Returns lines that explain a cause: what happened, how often, and how to repeat it. */
export function causeBlock(cause: Cause, options: ClosingOptions): readonly string[] {
  const { maxFailures } = options.goal;
  const { external } = cause.shortest;
  const investigation = options.explained?.get(cause.text);
  const { job, failure } = investigation?.failing[0] ?? cause.shortest;
  const log = investigation === undefined ? cause.shortest.log : investigation.log;
  const prose = [
    heading(cause),
    `  ${frequency(cause, maxFailures)}`,
    ...(failure ? details(cause.text, failure) : []),
  ];
  const steps = failure?.explanation ? stepLines(failure.explanation, options.width) : [];
  const notes = [
    ...(failure ? notesOf(failure) : []),
    ...(investigation ? sizeLines(investigation) : []),
    ...(cause.underLoad > 0 ? [`  load:   ${loadLine(cause)}`] : []),
  ];
  const verification = runsToVerify(cause, maxFailures);
  return [
    ...prose.flatMap((line) => wrap(line, options.width, "    ")),
    ...steps,
    ...notes.flatMap((line) => wrap(line, options.width, "    ")),
    ...(log === undefined ? [] : [`  log:    ${log}`, ...filesBeside(log)]),
    `  replay: ${options.replayCommand(job.test, job.seed, log)}`,
    ...(external ? [`  exact:  ${external.command}`] : []),
    ...(verification === undefined ? [] : wrap(`  fixed:  ${verification}`, options.width, "    ")),
  ];
}

/** If a shorter run was found, returns its size, and whether it is minimal. */
function sizeLines({ failing: [shortest, original], steps }: Investigation): readonly string[] {
  if (shortest === undefined || original === undefined) return [];
  const size = `  size:   ${counted(shortest.events!, "event")}`;
  if (steps === undefined) return [`${size}; there may be a shorter run`];
  if (steps.count === 0)
    return [`${size}; the failure needs no call between servers, command or crash`];
  const needed = steps.count === 1 ? "it cannot be left out" : "none can be left out";
  return [`${size}, ${steps.text}; ${steps.isMinimal ? needed : "some may not be needed"}`];
}

/** Returns the directory with the files that an external run has written, if there is one. */
function filesBeside(log: string): readonly string[] {
  const directory = log.replace(/\.log$/, ".artifacts");
  return existsSync(directory) ? [`  files:  ${directory}`] : [];
}

/** Returns the title of a cause. For an invariant it includes the section that defines it. */
export function heading({ text, shortest: { failure } }: Cause): string {
  return failure?.source === undefined ? text : `${text} (${failure.source})`;
}

/** Returns how many runs of which tests failed for this cause. */
function frequency({ count, tests }: Cause, maxFailures: number | undefined): string {
  const [first] = tests;
  if (tests.length > 1) {
    const named = tests
      .slice(0, maxNamedTests)
      .map(({ tally, found }) => `${tally.test.name} ${found.count}/${tally.total}`);
    const more = tests.length - named.length;
    return (
      `${counted(count, "run")} of ${tests.length} tests: ` +
      `${named.join(", ")}${more > 0 ? `, ${more} more` : ""}`
    );
  }
  const { tally, found } = first!;
  const { name } = tally.test;
  if (tally.total === 1) return `1 run of ${name}`;
  if (stoppedByFailures(tally, maxFailures))
    return `${counted(count, "run")} of ${name}, first in run ${found.firstAt}`;
  const interval = formatInterval(wilsonInterval(count, tally.total));
  return `${count} of ${tally.total} runs of ${name} (95% interval ${interval})`;
}

/** Numbers of facts and steps of an explanation that are printed. The log contains all of them. */
const maxFacts = 5;
const maxSteps = 8;

/** Returns the explanation of the shortest run; if it has none, the reason and the evidence. */
function details(cause: string, failure: RunFailure): readonly string[] {
  const { explanation } = failure;
  return explanation === undefined
    ? reasonLines(cause, failure)
    : [
        ...(explanation.sentence === cause ? [] : [`  ${explanation.sentence}`]),
        ...explanation.facts.slice(0, maxFacts).map((fact) => `  - ${fact}`),
        ...(explanation.facts.length > maxFacts
          ? [`  - and ${explanation.facts.length - maxFacts} more in the log`]
          : []),
      ];
}

function notesOf(failure: RunFailure): readonly string[] {
  const { place, notes = [] } = failure;
  return [
    ...(place === undefined ? [] : [`  at:     ${placeLine(failure)}`]),
    ...notes.map((note) => `  note:   ${note}`),
  ];
}

/** Minimum number of columns for a diagram beside the text. */
const narrowestWithDiagram = 70;

/** Returns the key events, with a diagram of their servers and messages if there is room. */
function stepLines({ steps }: Explanation, width: number): readonly string[] {
  // The last steps are the closest to the failure. The cause is always included.
  const shown = steps.filter((step, i) => step.isCause || i >= steps.length - maxSteps);
  const diagram = width < narrowestWithDiagram ? undefined : spaceTimeDiagram(shown);
  const margins = shown.map(({ event, atMs }) => `    #${event}  ${seconds(atMs)}  `);
  const margin = Math.max(0, ...margins.map(({ length }) => length));
  const lines = shown.flatMap(({ text, place, isCause }, i) => {
    const where = place === undefined ? "" : ` (${shortPlace(place, shown)})`;
    const sentence = `${text}${where}${isCause ? "  <- cause" : ""}`;
    if (diagram === undefined) return wrap(`${margins[i]}${sentence}`, width, "    ");
    const room = width - margin - diagram.head.length - 2;
    return wrap(sentence, room).map((part, line) =>
      line === 0
        ? `${margins[i]!.padEnd(margin)}${diagram.rows[i]}  ${part}`
        : `${" ".repeat(margin)}${diagram.gap}  ${part}`,
    );
  });
  return diagram === undefined ? lines : [`${" ".repeat(margin)}${diagram.head}`, ...lines];
}

/** Returns `raft.ts:12`, with its folder if the steps are in several files of that name. */
function shortPlace(place: string, steps: Explanation["steps"]): string {
  const nameOf = (path: string) => basename(path).replace(/:\d+$/, "");
  const isAmbiguous = steps.some(
    ({ place: other }) =>
      other && nameOf(other) === nameOf(place) && dirname(other) !== dirname(place),
  );
  return isAmbiguous ? join(basename(dirname(place)), basename(place)) : basename(place);
}

function reasonLines(cause: string, failure: RunFailure): readonly string[] {
  const { property, evidence = [], timeline = [] } = failure;
  const reason = property === undefined ? failure.reason : withoutPrefix(failure.reason, property);
  // The reason may only add the name of a server.
  const news = reason.startsWith(`${cause}, in `) ? reason.slice(cause.length + 2) : reason;
  return [
    ...(reason.endsWith(cause) ? [] : news.split("\n").map((line) => `  ${line}`)),
    ...evidence.map(({ event, atMs, text }) => `    #${event}  ${seconds(atMs)}  ${text}`),
    ...timeline.map((line) => `    ${line}`),
  ];
}

function withoutPrefix(reason: string, property: string): string {
  const prefix = `${property}: `;
  return reason.startsWith(prefix) ? reason.slice(prefix.length) : reason;
}

function placeLine({ place, event, atMs }: RunFailure): string {
  return event === undefined || atMs === undefined
    ? place!
    : `${place}, event ${event} at ${seconds(atMs)}`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}

function loadLine({ count, underLoad, shortest }: Cause): string {
  const { load = 0, beside = 0 }: Partial<NonNullable<FailedRun["external"]>> =
    shortest.external ?? {};
  return (
    `${underLoad} of ${count} failed runs started on an overloaded machine; this run at load ` +
    `${load.toFixed(1)} on ${counted(processors, "processor")}, ` +
    `beside ${counted(beside, "other run")}`
  );
}

/** Returns how many clean runs show a fix, in the test that needs the fewest. */
function runsToVerify({ tests }: Cause, maxFailures: number | undefined): string | undefined {
  const candidates = tests
    .filter(({ tally }) => tally.total > 1 && !stoppedByFailures(tally, maxFailures))
    .map(({ tally, found }) => ({
      name: tally.test.name,
      runs: cleanRunsToShowFix(found.count, tally.total),
    }));
  if (candidates.length === 0) return undefined;
  const { name, runs } = candidates.reduce((best, next) => (next.runs < best.runs ? next : best));
  return (
    `when ${counted(runs, "new run")} of ${name} pass${runs === 1 ? "es" : ""} ` +
    `(${confidence * 100}% confidence)`
  );
}
