import { existsSync } from "node:fs";
import type { ShownEvent } from "@raft-stress/harness";
import { userShell } from "../options/shell.ts";
import type { Investigation } from "../reduce/reduction.ts";
import { sumOf } from "../results/cause-count.ts";
import { linesElsewhere } from "../results/other-lines.ts";
import { cleanRunsToShowFix, formatInterval, wilsonInterval } from "../results/statistics.ts";
import type { Cause, FailedRun, TestTally } from "../results/tally.ts";
import { stoppedByFailures } from "../runner/goal.ts";
import { processors } from "../runner/machine-load.ts";
import { counted } from "../terminal/text.ts";
import type { ClosingOptions } from "./closing.ts";
import { cut, fitted, rowLines, seconds, stepLines } from "./rows.ts";
import { type ShownCause, shownCause } from "./shown-cause.ts";

/** The columns of a block, also in a file or a pipe. Only commands and paths may be longer. */
export const blockWidth = ({ width }: Pick<ClosingOptions, "width">) => Math.min(width, 100);

/** Facts and events are left out of a block of more lines. The log and report.html have all. */
const usualLines = 16;
/** So many facts and events are shown however long the block is. */
const leastEvidence = 8;

/** Tests of a cause that are listed by name. */
const maxNamedTests = 3;

/**
 * Returns lines that explain a cause: what happened, how often, and how to repeat it. The first is
 * the headline, which is not wrapped.
 */
export function causeBlock(cause: Cause, options: ClosingOptions): readonly string[] {
  const shown = shownCause(cause, options);
  const { run, failure, headline, sentences } = shown;
  const { proof, excerpt = [], timeline = [] } = failure;
  const width = blockWidth(options);
  const prose = (text: string) => fitted(`  ${text}`, width);
  const isProven = proof?.lines !== undefined || proof?.rate !== undefined;
  const head = [
    ...excerpt.map((line) => `    ${cut(line, width - 4)}`),
    ...(isProven ? [...balanced(`  ${proof.sentence}`, width), ...proofLines(shown, width)] : []),
    ...prose(frequency(cause, options.goal.maxFailures)),
    ...sentences.flatMap(prose),
    ...(failure.explanation ? [] : timeline.map((line) => `    ${line}`)),
  ];
  const plan = folded(failure).flatMap((step, i) => labelled(i ? "" : "plan", step, width));
  const { job, log, external } = run;
  const replay = options.replayCommand(job.test, job.seed);
  const fix = fixLine(cause, shown, options.goal.maxFailures, replay);
  const tail = [
    ...siteLines(shown, width),
    ...remarks(cause, shown, options).flatMap(([label, text]) => labelled(label, text, width)),
    ...(log === undefined ? [] : [`  log:    ${log}`, ...filesBeside(log)]),
    `  replay: ${proof?.command ?? options.replayCommand(job.test, job.seed, log)}`,
    ...(shown.resume ? [`  resume: ${shown.resume}`] : []),
    ...(external && userShell() === "posix" ? [`  exact:  ${external.command}`] : []),
    ...(fix === undefined ? [] : labelled("fixed", fix, width)),
  ];
  const others = otherRunTexts(cause, shown).flatMap(({ text, log }) => [
    ...labelled("other", text, width),
    `${"".padEnd(labelWidth)}${log}`,
  ]);
  const room = usualLines - fitted(headline, width).length - head.length - tail.length;
  return [headline, ...head, ...evidenceLines(shown, plan, width, room), ...tail, ...others];
}

/** A shrunk plan gets more room, because each of its steps matters. */
const mostPlanLines = { shrunk: 20, whole: 10 };

/** Keeps the first line of a long plan, and the last ones before the first sign of the failure. */
function folded(failure: ShownCause["failure"]): readonly string[] {
  const { plan = [], proof, planLinesBefore: end = plan.length } = failure;
  if (plan.length <= mostPlanLines[proof ? "shrunk" : "whole"]) return plan;
  const start = Math.max(1, end - 3);
  return [
    plan[0]!,
    ...(start > 1 ? ["... (the log has all steps)"] : []),
    ...plan.slice(start, end),
    ...(end < plan.length ? ["... (the other steps follow the first sign of the failure)"] : []),
  ];
}

/** Wraps a sentence before its last clause if that takes no more lines: `, and in 0 of 20`. */
function balanced(text: string, width: number): readonly string[] {
  const lines = fitted(text, width);
  const at = text.lastIndexOf(", ") + 1;
  const clauses = [...fitted(text.slice(0, at), width), ...fitted(`   ${text.slice(at)}`, width)];
  return at > 0 && clauses.length === lines.length ? clauses : lines;
}

const labelWidth = "  replay: ".length;

function labelled(label: string, text: string, width: number): readonly string[] {
  const start = label === "" ? "" : `  ${label}: `;
  return fitted(text, width - labelWidth).map(
    (line, i) => `${(i === 0 ? start : "").padEnd(labelWidth)}${line}`,
  );
}

/** Returns the lines at which goroutines must be late, and what the others did meanwhile. */
function proofLines({ failure: { proof }, run }: ShownCause, width: number): readonly string[] {
  const rows = [
    ...(proof?.lines ?? []).map((line, _, all) => {
      const source = run.sources?.[line.place];
      // Of a single line, the sentence has said what happens there.
      if (source && all.length === 1)
        return { ...line, text: cut(`> ${source}`, Math.max(40, width - 6 - line.place.length)) };
      return { ...line, below: source && `> ${source}` };
    }),
    ...(proof?.meanwhile ?? []),
  ];
  return rowLines(rows, width - 4).flatMap((lines) => lines.map((line) => `    ${line}`));
}

/** Returns as many facts and events as there is room for, with the plan between them. */
function evidenceLines(shown: ShownCause, plan: readonly string[], width: number, room: number) {
  const all = byImportance(shown);
  const linesOf = (count: number) => {
    const kept = new Set(all.slice(0, count));
    const facts = shown.facts.filter((fact) => typeof fact === "string" && kept.has(fact));
    const steps = shown.steps.filter((step) => kept.has(step));
    const more = count < all.length ? `(${all.length - count} more in the log)` : "";
    return [
      ...facts.flatMap((fact) => fitted(`  - ${fact}`, width)),
      ...plan,
      ...stepLines(steps, width - 2, more, shown.run.sources).map((line) => `  ${line}`),
    ];
  };
  let count = all.length;
  while (count > leastEvidence && linesOf(count).length > room) count--;
  // The remark about one more would take its place.
  return linesOf(
    count === all.length - 1 && linesOf(all.length).length <= room + 1 ? count + 1 : count,
  );
}

/**
 * The cause comes first, then the events that are also facts, and two more facts. Of the other
 * events the latest matter most. Later facts mostly describe the state at the end.
 */
function byImportance({ facts, steps }: ShownCause): readonly (string | ShownEvent)[] {
  const sentences = facts.filter((fact) => typeof fact === "string");
  const first = facts.filter((fact) => typeof fact !== "string" || sentences.indexOf(fact) < 2);
  const causes = steps.filter(({ isCause }) => isCause);
  return [...new Set([...causes, ...first, ...steps.toReversed(), ...sentences])];
}

/** Returns the places of the failure with their code. A fact or an event says more of a place. */
function siteLines(shown: ShownCause, width: number): readonly string[] {
  const { place, failure, facts, steps, headline } = shown;
  const isTold = (at: string) =>
    steps.some((step) => step.place === at) ||
    (steps.length > 0 && headline.startsWith(`${at}:`)) ||
    facts.some((fact) => typeof fact === "string" && `${fact} `.includes(` ${at} `));
  const untold = shown.sites
    // Only this site says who has closed a channel, also if an event has the same line.
    .filter((site) => site.role === "closed" || !isTold(site.place))
    // A caller needs the line that it calls above it.
    .map((site, i) =>
      i === 0 && site.role === "from" && !place ? { ...site, role: "caller" } : site,
    );
  // Events need the room more than the way from the test.
  const sites = steps.length > 0 ? untold.slice(0, failure.kind === "panic" ? 2 : 1) : untold;
  const column = Math.max(...sites.map((site) => site.place.length)) + 2;
  const room = width - labelWidth - column;
  const { event, atMs } = failure;
  const when =
    event === undefined || atMs === undefined ? "" : `, event ${event} at ${seconds(atMs)}`;
  return [
    ...(place === undefined ? [] : labelled("at", `${place}${when}`, width)),
    ...sites.map(({ role, place, source = "" }) => {
      const code = room < 20 ? "" : cut(source, room);
      return `${`  ${role}: `.padEnd(labelWidth)}${place.padEnd(column)}${code}`.trimEnd();
    }),
  ];
}

type Remark = readonly [label: string, text: string];

function remarks(cause: Cause, shown: ShownCause, options: ClosingOptions): readonly Remark[] {
  const { proof } = shown.failure;
  const size = sizeText(options.explained?.get(cause.key));
  return [
    ...alsoTexts(cause, shown).map((text) => ["also", text] as const),
    ...notesOf(cause, shown).map((text) => ["note", text] as const),
    ...(proof?.withGoTest ? [["try", `with plain go test: ${proof.withGoTest}`] as const] : []),
    ...(size === undefined ? [] : [["size", size] as const]),
    ...(cause.underLoad > 0 ? [["load", loadLine(cause)] as const] : []),
  ];
}

/** Says in which subtests, and at which other lines, runs have failed in the same way. */
export function alsoTexts({ otherLines }: Cause, { subtests }: ShownCause): readonly string[] {
  const counts = subtests.map(([name, count]) => `${name.slice(name.indexOf("/") + 1)} ${count}`);
  const lines = shortened(otherLines);
  return [
    ...(counts.length > 0 ? [`failures in ${counts.length} subtests: ${few(counts, 8)}`] : []),
    ...(lines.length > 0 ? [`the same message at ${few(lines, 8)}`] : []),
  ];
}

/** Sorts source lines, and names each file once: `a_test.go:43, :68`. */
function shortened(lines: readonly string[]): readonly string[] {
  return lines
    .toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .map((line, i, all) => {
      const [file] = line.split(":");
      return all[i - 1]?.startsWith(`${file}:`) ? line.slice(file!.length) : line;
    });
}

/** Says which lines only other runs of the cause point to. Each text is followed by a log. */
export function otherRunTexts({ count: runs, tests }: Cause, shown: ShownCause) {
  const { steps, sites, failure, run } = shown;
  const { lines = {} } = tests.map(({ found }) => found).reduce(sumOf);
  const all = [...steps, ...(failure.explanation?.steps ?? []), ...sites];
  const places = [...all, ...(failure.proof?.lines ?? [])].map(({ place }) => place);
  return linesElsewhere(lines, places, runs)
    .filter(({ log }) => log !== run.log)
    .map(({ places: [first, ...more], count, log }) => {
      const also = more.length > 0 ? ` (this one also to ${shortened(more).join(", ")})` : "";
      const point = count === 1 ? "points" : "point";
      return { text: `${count} of the ${runs} runs ${point} to ${first}${also}:`, log };
    });
}

function few(items: readonly string[], most: number): string {
  const more = items.length > most ? [`${items.length - most} more`] : [];
  return [...items.slice(0, most), ...more].join(", ");
}

/** Returns the remarks on the run, and the result of experiments that have proven no line. */
export function notesOf({ tests }: Cause, { failure, resume }: ShownCause): readonly string[] {
  const { notes = [], proof, waitedSinceMs } = failure;
  const isNeedless = proof?.goOn !== undefined && resume === undefined;
  const isNote = proof && proof.lines === undefined && proof.rate === undefined && !isNeedless;
  const hint = waitedSinceMs === undefined ? [] : shorterLimit(tests, waitedSinceMs / 1000);
  const nearMisses = new Set(tests.flatMap(({ found }) => found.nearMiss ?? []));
  return [
    ...[...nearMisses].slice(0, maxNamedTests),
    ...notes,
    ...hint,
    ...(isNote ? [proof.sentence] : []),
  ];
}

/** A run that hangs beside heartbeats simulates them up to its limit, which takes long. */
function shorterLimit(tests: Cause["tests"], since: number): readonly string[] {
  const longestPass = Math.max(...tests.map(({ tally }) => tally.largest.seconds?.value ?? 0));
  const limit = 10 * Math.max(1, Math.ceil((2 * Math.max(since, longestPass)) / 10));
  if (3 * limit > tests[0]!.tally.seconds.max) return [];
  return [
    `the test has been blocked there since ${since.toFixed(1)} s; -T ${limit}s stops such runs ` +
      "sooner",
  ];
}

/** If a shorter run was found, returns its size, and whether it is minimal. */
function sizeText(investigation: Investigation | undefined): string | undefined {
  const { failing: [shortest, original] = [], steps } = investigation ?? {};
  if (shortest === undefined || original === undefined) return undefined;
  const size = counted(shortest.events!, "event");
  if (steps === undefined) return `${size}; there may be a shorter run`;
  if (steps.count === 0) return `${size}; the failure needs no RPC, command or crash`;
  const needed =
    steps.count === 1 ? "it is needed for the failure" : "all are needed for the failure";
  return `${size}; ${steps.text} (${steps.isMinimal ? needed : "some may not be needed"})`;
}

/** Returns the directory with the files that an external run has written, if there is one. */
function filesBeside(log: string): readonly string[] {
  const directory = log.replace(/\.log$/, ".artifacts");
  return existsSync(directory) ? [`  files:  ${directory}`] : [];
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

function loadLine({ count, underLoad, shortest }: Cause): string {
  const { load = 0, beside = 0 }: Partial<NonNullable<FailedRun["external"]>> =
    shortest.external ?? {};
  return (
    `${underLoad} of ${count} failed runs started on an overloaded machine; this run at load ` +
    `${load.toFixed(1)} on ${counted(processors, "processor")}, ` +
    `beside ${counted(beside, "other run")}`
  );
}

/** A fix of one way to a failure lowers its rate. So many runs show the other ways, down to 3%. */
const runsForOtherWays = 100;

/** Returns the options of a command without which its failure may never occur: ` with -r`. */
function harshOptionsIn(command: string): string {
  const found = command.match(/ (?:-r(?!\S)|--(?:max-stall|schedules|start-time) \S+)/g);
  return found ? ` with${found.join("")}` : "";
}

/** Says how many clean runs show a fix with 95% confidence, in the test that needs the fewest. */
function fixLine(
  { tests }: Cause,
  { failure }: ShownCause,
  maxFailures: number | undefined,
  replay: string,
) {
  const harsh = harshOptionsIn(replay);
  // These options make a test fail at will, so their rate says nothing about that of new runs.
  const [forcing] = /(?<= )--(?:slow-lines|plan)(?= )/.exec(replay) ?? [];
  const all = tests
    .map((each) => ({ ...each, runs: cleanRunsToShowFix(each.found.count, each.tally.total) }))
    .toSorted((a, b) => a.runs - b.runs);
  // Several faults of Go code may have one message, and each test may reach another one.
  const nameOf = ({ test }: TestTally) =>
    tests.length > 1 && test.suite === "go" ? "each of these tests" : test.name;
  // The replay command takes one way to the failure, and a fix may close only that.
  if (failure.proof?.rate?.failed) {
    const runs = counted(Math.max(all[0]!.runs, runsForOtherWays), "new run");
    const passes = `when the replay command and ${runs} of ${nameOf(all[0]!.tally)} pass${harsh}`;
    // A sleep that outlasts the late goroutine passes all these runs, but not on a busy machine.
    const isOrder = ["slowLines", "inTurn"].includes(failure.proof.type ?? "");
    return isOrder ? `${passes}, and the fix adds no delay` : passes;
  }
  const best = all.find(({ tally }) => tally.total > 1 && !stoppedByFailures(tally, maxFailures));
  if (best === undefined) return undefined;
  const { tally, found } = best;
  const runs = Math.max(best.runs, Math.min(tally.total, runsForOtherWays));
  const when = `when ${counted(runs, "new run")} of ${nameOf(tally)} pass${harsh}`;
  if (forcing)
    return `${when}${harsh ? " and" : " with"} this ${forcing}, and many more pass without it`;
  if (runs > best.runs) return `${when}; fewer could miss a partial fix`;
  // One would expect that 600 clean runs are enough after 1 failure in 200, and not 3,801.
  if (runs < 100 || runs <= 2 * tally.total) return `${when}; fewer could be luck`;
  const seen = `${found.count} in ${tally.total}`;
  return `${when}; fewer could be luck, as the true rate may be far below the ${seen} seen here`;
}
