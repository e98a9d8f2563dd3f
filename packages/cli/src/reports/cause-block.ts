import { existsSync } from "node:fs";
import { replayOfLog } from "../options/invocation.ts";
import { userShell } from "../options/shell.ts";
import { formatInterval, runsToConfirm, wilsonInterval } from "../results/statistics.ts";
import type { Cause, FailedRun } from "../results/tally.ts";
import { stoppedByFailures } from "../running/goal.ts";
import { processors } from "../running/machine-load.ts";
import type { Investigation } from "../running/reduction.ts";
import { commitCopy } from "../terminal/commit-copy.ts";
import { pluralise } from "../terminal/text.ts";
import type { ClosingOptions } from "./closing.ts";
import { fixLines } from "./fix-command.ts";
import { acceptCommands, knownBugNotes } from "./known-bug.ts";
import { leadLines } from "./lead-lines.ts";
import { formatSeconds, hardWrap, stepLines, truncate } from "./rows.ts";
import { type ShownCause, shownCause } from "./shown-cause.ts";
import { simulationRemark } from "./simulation-remark.ts";

/**
 * The width of a cause's block, even in a file or a pipe. Only commands and paths may be longer.
 */
export const blockWidth = ({ width }: Pick<ClosingOptions, "width">) => Math.min(width, 100);

/** A brief block leaves out facts and events beyond these, unless it has room for them. */
const brief = { lines: 12, evidence: 6, facts: 2, besideStory: 4 };

/** The maximum number of a cause's tests that are listed by name. */
const maxNamedTests = 3;

/**
 * Returns lines that explain a cause: what failed, the events that matter, its log, and what to do
 * next. The first is the headline, which is not wrapped. A block that `isBrief` leaves the rest to
 * report.html and `replay`. CI reports are never brief, because their readers may have neither.
 */
export function causeBlock(
  cause: Cause,
  options: ClosingOptions,
  isBrief = false,
): readonly string[] {
  const shown = shownCause(cause, options);
  const { run, failure, sentences } = shown;
  const { proof, excerpt = [], timeline = [] } = failure;
  const width = blockWidth(options);
  const paragraph = (text: string) => hardWrap(`  ${text}`, width);
  const isProven = proof?.lines !== undefined || proof?.rate !== undefined;
  const hasCount = isBrief && cause.count > 1;
  const headline = hasCount ? `${shown.headline} [${cause.count}\u00a0runs]` : shown.headline;
  const remark = simulationRemark(cause, shown);
  const head = [
    ...(remark ? paragraph(remark.sentence) : []),
    ...(remark?.command ? [`  real:   ${remark.command}`] : []),
    ...excerpt.map((line) => `    ${truncate(line, width - 4)}`),
    // A brief block omits the sentence that the plan was shrunk, because it shows the plan.
    ...(isProven && !(isBrief && proof.type === "plan")
      ? wrapAtClause(`  ${proof.sentence}`, width)
      : []),
    ...(isBrief ? [] : paragraph(frequency(cause, options.goal.maxFailures))),
    ...sentences.flatMap(paragraph),
    ...(failure.explanation ? [] : timeline.map((line) => `    ${line}`)),
    ...leadLines(shown, width),
  ];
  const steps = options.isReplay ? (failure.plan ?? []) : abbreviatePlan(failure);
  const plan = steps.flatMap((step, i) => labelledLines(i ? "" : "plan", step, width));
  const { job, log, external } = run;
  // With --commit, only a command that names the log tests the same code.
  const isInCopy = commitCopy() !== undefined;
  const showsExact = !isBrief && !isInCopy && userShell() === "posix";
  const replay = ((isBrief || isInCopy) && replayByLog(shown)) || proof?.command;
  const tail = [
    ...siteLines(shown, width),
    ...(isBrief ? mainRemarks(cause, shown) : allRemarks(cause, shown, options)).flatMap(
      ([label, text]) => labelledLines(label, text, width),
    ),
    ...(log === undefined ? [] : [`  log:    ${log}`, ...artifactLines(log)]),
    ...(shown.next ? [`  next:   ${shown.next}`] : []),
    `  replay: ${replay ?? options.replayCommand(job.test, job.seed, log)}`,
    ...(shown.resume && !(isBrief && isProven) ? [`  resume: ${shown.resume}`] : []),
    ...(external && showsExact ? [`  exact:  ${external.command}`] : []),
    ...acceptCommands(cause, options.accepted?.file).map((command) => `  accept: ${command}`),
    ...fixLines([cause], options),
  ];
  const space = brief.lines - hardWrap(headline, width).length - head.length - tail.length;
  const evidence = evidenceLines(shown, plan, width, isBrief ? space : undefined);
  return [headline, ...head, ...evidence, ...stateLines(shown, width), ...tail];
}

function stateLines({ failure: { state } }: ShownCause, width: number): readonly string[] {
  if (state === undefined) return [];
  return [
    ...hardWrap(`  ${state.sentence}`, width),
    ...state.facts.flatMap((fact) => hardWrap(`  - ${fact}`, width)),
    ...stepLines(state.steps, width - 2, false).map((line) => `  ${line}`),
  ];
}

/** Returns undefined if the log is not that of the run that the experiments have found. */
export function replayByLog({ run: { log, variation }, failure: { proof } }: ShownCause) {
  if (log === undefined || (proof?.rate !== undefined && variation === undefined)) return undefined;
  const runs = runsToConfirm(proof?.rate);
  return replayOfLog(log) + (runs > 1 ? ` -n ${runs}` : "");
}

/** A shrunk plan gets more room, because each of its steps matters. */
const maxPlanLines = { shrunk: 20, whole: 10 };

/**
 * Abbreviates a long plan to its first line, and its last faults and steps before the first sign of
 * failure.
 */
function abbreviatePlan(failure: ShownCause["failure"]): readonly string[] {
  const { plan = [], proof, planFaults = [], planLinesBefore: end = plan.length } = failure;
  if (plan.length <= maxPlanLines[proof ? "shrunk" : "whole"]) return plan;
  const faults = planFaults.filter((line) => line < end).slice(-3);
  const start = end - (faults.length > 0 ? 2 : 3);
  const shown = plan.filter((_, i) => i > 0 && i < end && (i >= start || faults.includes(i)));
  const gap = faults.some((line) => line > 0 && line < start - 1)
    ? "only the last faults and steps; "
    : "";
  return [
    plan[0]!,
    ...(shown.length < end - 1 ? [`... (${gap}the log has all steps)`] : []),
    ...shown,
    ...(end < plan.length ? ["... (the other steps follow the first sign of the failure)"] : []),
  ];
}

/**
 * Wraps a sentence before its last clause, such as `, and in 0 of 20`, if that needs no extra line.
 */
function wrapAtClause(text: string, width: number): readonly string[] {
  const lines = hardWrap(text, width);
  const clauseStart = text.lastIndexOf(", ") + 1;
  const clauses = [
    ...hardWrap(text.slice(0, clauseStart), width),
    ...hardWrap(`   ${text.slice(clauseStart)}`, width),
  ];
  return clauseStart > 0 && clauses.length === lines.length ? clauses : lines;
}

const labelWidth = "  replay: ".length;

function labelledLines(label: string, text: string, width: number): readonly string[] {
  const start = label === "" ? "" : `  ${label}: `;
  return hardWrap(text, width - labelWidth).map(
    (line, i) => `${(i === 0 ? start : "").padEnd(labelWidth)}${line}`,
  );
}

/** Returns the facts and the events, with the plan between them. Without `space`, all of them. */
function evidenceLines(
  shown: ShownCause,
  plan: readonly string[],
  width: number,
  space: number | undefined,
) {
  const { story } = shown.failure;
  // A story is never cut, because each of its rows needs the others.
  const all = [...new Set([...(story?.steps ?? []), ...evidenceByImportance(shown)])];
  const minCount = Math.max(brief.evidence, (story?.steps.length ?? 0) + brief.besideStory);
  const linesOf = (count: number) => {
    const kept = new Set(all.slice(0, count));
    const facts = shown.facts.filter((fact) => typeof fact === "string" && kept.has(fact));
    const steps = shown.steps.filter((step) => kept.has(step));
    const events = stepLines(steps, width - 2, space === undefined);
    return [
      ...facts.flatMap((fact) => hardWrap(`  - ${fact}`, width)),
      ...plan,
      ...(story ? hardWrap(`  ${story.sentence}`, width) : []),
      ...events.map((line) => `  ${line}`),
    ];
  };
  let count = all.length;
  while (count > minCount && linesOf(count).length - plan.length > (space ?? Infinity)) count--;
  return linesOf(count);
}

/** Orders the events as their leads. Later facts mostly describe the final state. */
function evidenceByImportance({ facts, steps, leads }: ShownCause) {
  const ranked = leads.flatMap(({ event = 0, place }) =>
    steps.filter((step) => step.event === event && step.place === place),
  );
  const sentences = facts.filter((fact) => typeof fact === "string");
  return [...new Set([...sentences.slice(0, brief.facts), ...ranked, ...steps, ...facts])];
}

/**
 * Returns the failure's source locations with their code, except those that a fact or an event
 * already covers.
 */
function siteLines(shown: ShownCause, width: number): readonly string[] {
  const { place, failure, facts, steps, headline } = shown;
  const isMentioned = (location: string) =>
    steps.some((step) => step.place === location) ||
    (steps.length > 0 && headline.startsWith(`${location}:`)) ||
    facts.some((fact) => typeof fact === "string" && `${fact} `.includes(` ${location} `));
  const unmentioned = shown.sites
    // Keep the sites of a panic and of a channel's close, because an event does not show them.
    .filter(
      ({ role, place }, i) =>
        role === "closed" || (i === 0 && failure.kind === "panic") || !isMentioned(place),
    )
    // The label "from" makes sense only directly below the callee's line.
    .map((site, i) =>
      i === 0 && site.role === "from" && !place ? { ...site, role: "caller" } : site,
    );
  // Events are more useful than the test's call stack, so show fewer frames if there are events.
  const sites =
    steps.length > 0 ? unmentioned.slice(0, failure.kind === "panic" ? 2 : 1) : unmentioned;
  const column = Math.max(...sites.map((site) => site.place.length)) + 2;
  const space = width - labelWidth - column;
  const { event, atMs } = failure;
  const when =
    event === undefined || atMs === undefined ? "" : `, event ${event} at ${formatSeconds(atMs)}`;
  return [
    ...(place === undefined ? [] : labelledLines("at", `${place}${when}`, width)),
    ...sites.flatMap(({ role, place, source = "", wait, callers }) => {
      const code = space < 20 ? "" : truncate(source, space);
      const line = `${`  ${role}: `.padEnd(labelWidth)}${place.padEnd(column)}${code}`.trimEnd();
      const detail = callers ? `called from ${callers.join(", ")}` : wait;
      return detail === undefined ? [line] : [line, ...labelledLines("", `(${detail})`, width)];
    }),
  ];
}

type Remark = readonly [label: string, text: string];

/** Returns the remarks that change what the reader does next. */
function mainRemarks(cause: Cause, shown: ShownCause): readonly Remark[] {
  const { proof } = shown.failure;
  // An experiment that has found no line matters only if it is the only hint, or if it says why the
  // search should go on.
  const isShown = (text: string) =>
    text !== proof?.sentence || shown.steps.length === 0 || shown.resume !== undefined;
  return [
    ...sameFailureTexts({ ...cause, otherLines: [] }, shown).map((text) => ["also", text] as const),
    ...otherTestTexts(cause, shown).map((text) => ["also", text] as const),
    ...notesOf(cause, shown).flatMap((text) => (isShown(text) ? [["note", text] as const] : [])),
    ...(proof?.withGoTest ? [["try", `with plain go test: ${proof.withGoTest}`] as const] : []),
    ...(cause.underLoad > 0 ? [["load", loadLine(cause)] as const] : []),
  ];
}

/** Plain Go tests that share a helper may fail at its line for unrelated reasons. */
function otherTestTexts({ tests }: Cause, { run, failure }: ShownCause): readonly string[] {
  if (!failure.observed?.isPlainTest || failure.kind !== "failed" || tests.length < 2) return [];
  const others = tests.map(({ tally }) => tally.test.name).filter((name) => name !== run.job.test);
  return [`in ${joinWithLimit(others, maxNamedTests)}; run a test alone to have it explained`];
}

function allRemarks(cause: Cause, shown: ShownCause, options: ClosingOptions): readonly Remark[] {
  const size = sizeText(options.explained?.get(cause.key));
  return [
    ...sameFailureTexts(cause, shown).map((text) => ["also", text] as const),
    ...notesOf(cause, shown).map((text) => ["note", text] as const),
    ...mainRemarks(cause, shown).filter(([label]) => label !== "also" && label !== "note"),
    ...(size === undefined ? [] : [["size", size] as const]),
  ];
}

/** Lists the subtests and the other lines at which runs failed in the same way. */
export function sameFailureTexts(
  { otherLines }: Cause,
  { subtests }: ShownCause,
): readonly string[] {
  const counts = subtests.map(([name, count]) => `${name.slice(name.indexOf("/") + 1)} ${count}`);
  const lines = abbreviateLocations(otherLines);
  return [
    ...(counts.length > 0
      ? [`failures in ${counts.length} subtests: ${joinWithLimit(counts, 8)}`]
      : []),
    ...(lines.length > 0 ? [`the same message at ${joinWithLimit(lines, 8)}`] : []),
  ];
}

/** Sorts source lines, and names each file once: `a_test.go:43, :68`. */
function abbreviateLocations(lines: readonly string[]): readonly string[] {
  return lines
    .toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .map((line, i, all) => {
      const [file] = line.split(":");
      return all[i - 1]?.startsWith(`${file}:`) ? line.slice(file!.length) : line;
    });
}

function joinWithLimit(items: readonly string[], max: number): string {
  const more = items.length > max ? [`${items.length - max} more`] : [];
  return [...items.slice(0, max), ...more].join(", ");
}

/** Returns the notes on the run, and the outcome of experiments that did not identify a line. */
export function notesOf(
  cause: Cause,
  { failure, resume, comparison }: ShownCause,
): readonly string[] {
  const { tests } = cause;
  const { notes = [], proof, waitedSinceMs } = failure;
  const isSearchUnnecessary = proof?.goOn !== undefined && resume === undefined;
  const isNote =
    proof && proof.lines === undefined && proof.rate === undefined && !isSearchUnnecessary;
  const hint = waitedSinceMs === undefined ? [] : timeoutHint(tests, waitedSinceMs / 1000);
  const nearMisses = new Set(tests.flatMap(({ found }) => found.nearMiss ?? []));
  return [
    ...knownBugNotes(cause, failure.knownBug),
    ...[...nearMisses].slice(0, maxNamedTests),
    ...notes,
    ...hint,
    ...(comparison?.error ? [`not compared with passing runs: ${comparison.error}`] : []),
    ...(isNote ? [proof.sentence] : []),
  ];
}

/**
 * Suggests a shorter time limit, because a hung run wastes time simulating heartbeats until it
 * reaches the limit.
 */
function timeoutHint(tests: Cause["tests"], sinceSeconds: number): readonly string[] {
  const longestPass = Math.max(...tests.map(({ tally }) => tally.largest.seconds?.value ?? 0));
  const limit = 10 * Math.max(1, Math.ceil((2 * Math.max(sinceSeconds, longestPass)) / 10));
  if (3 * limit > tests[0]!.tally.seconds.max) return [];
  const hasPassed = tests.every(({ tally }) => tally.total > tally.failed);
  const advice = hasPassed ? `-T ${limit}s` : "a -T just above the time of a passing run";
  const since = sinceSeconds.toFixed(1);
  return [`the test has been blocked there since ${since} s; ${advice} stops such runs sooner`];
}

/** If a shorter run was found, returns its size, and whether it is minimal. */
export function sizeText(investigation: Investigation | undefined): string | undefined {
  if (!investigation?.isShrunk) return undefined;
  const { run, steps } = investigation;
  const size = pluralise(run.events!, "event");
  if (steps === undefined) return `${size}; there may be a shorter run`;
  if (steps.count === 0) return `${size}; the failure needs no RPC, command or crash`;
  const needed =
    steps.count === 1 ? "it is needed for the failure" : "all are needed for the failure";
  return `${size}; ${steps.text} (${steps.isMinimal ? needed : "some may not be needed"})`;
}

/** Returns the directory with the files that an external run has written, if there is one. */
function artifactLines(log: string): readonly string[] {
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
      `${pluralise(count, "run")} of ${tests.length} tests: ` +
      `${named.join(", ")}${more > 0 ? `, ${more} more` : ""}`
    );
  }
  const { tally, found } = first!;
  const { name } = tally.test;
  if (tally.total === 1) return `1 run of ${name}`;
  if (stoppedByFailures(tally, maxFailures))
    return `${pluralise(count, "run")} of ${name}, first in run ${found.firstAt}`;
  const interval = formatInterval(wilsonInterval(count, tally.total));
  return `${count} of ${tally.total} runs of ${name} (95% interval ${interval})`;
}

function loadLine({ count, underLoad, shortest }: Cause): string {
  const { load = 0, beside = 0 }: Partial<NonNullable<FailedRun["external"]>> =
    shortest.external ?? {};
  return (
    `${underLoad} of ${count} failed runs started on an overloaded machine; this run at load ` +
    `${load.toFixed(1)} on ${pluralise(processors, "processor")}` +
    // Omit a count of 0, because other runs may have started after this one.
    (beside > 0 ? `, beside ${pluralise(beside, "other run")}` : "")
  );
}
