import type { Options } from "@raft-stress/options";
import { subjectTypeOf } from "@raft-stress/options";
import type { Report, Row } from "@raft-stress/report";
import type { ClosingOptions } from "@raft-stress/report/outputs";
import {
  createPaints,
  maxRows,
  NewCauses,
  reportOf,
  resultOf,
  runLine,
  startLine,
  suggestNextCommand,
  tableRows,
  totalExpected,
  withCommand,
} from "@raft-stress/report/outputs";
import type {
  Backend,
  Command,
  CommandGoal,
  Ending,
  RunListener,
  UnmetRequirement,
} from "@raft-stress/runner";
import { hasEarlierControl, type Session } from "@raft-stress/runner";
import { runsOfEach } from "@raft-stress/runner/jobs";
import type { RunFinished, Tally } from "@raft-stress/runner/results";
import { withSkippedFaultTests } from "@raft-stress/runner/results";
import { formatShard, isAdversarial } from "@raft-stress/runner/settings";
import { formatDuration } from "@raft-stress/system/durations";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { namesOf, textWidth, wrap } from "@raft-stress/system/text";
import type { Output } from "../terminal/output.ts";
import type { PageWriter } from "./page.ts";
import { pageWriter } from "./page.ts";
import { failureLine, progressKind, startProgress } from "./progress.ts";
import {
  keepRunsOnError,
  openReportFiles,
  type ReportFiles,
  writeDrafts,
  writeReports,
} from "./report-files.ts";
import { dropUnrecordedRuns } from "./resumed-json.ts";

/** With --loop, minimum number of real milliseconds between two tables. */
const roundTableEveryMs = 5_000;

/** Opens the reports, prints the header and starts the progress display. */
export function startReporting(command: Command, output: Output): RunListener {
  const { subject, session, goal, tally, order, backend, known, logs } = command;
  const { options, request, acceptance } = session;
  const context = { options, output };
  dropUnrecordedRuns(session);
  const files = openReportFiles(options, output.printReport);
  const writePage = pageWriter(command);
  const deletedTestEntries = subject.entriesOfDeletedTests?.(session);
  const paint = createPaints(output.colour.print);
  const width = textWidth(output.columns);
  if (!options.quiet) output.print(wrap(header(session, goal, backend), width).join("\n"));
  files.json?.write(startLine(session, goal));
  const startedMs = performance.now();
  const view = {
    tally,
    expected: (test: number) =>
      order.isDropped(test) ? tally.tests[test]!.total : order.expected(test),
    elapsedMs: () => performance.now() - startedMs,
    forMs: options.for,
    workerLines: backend.workerLines,
  };
  const stopProgress = startProgress(view, options, output);
  // Preload these modules during the first runs. They are needed only at the end.
  void Promise.all([
    import("@raft-stress/report/outputs/table"),
    import("@raft-stress/report/outputs/closing"),
  ]);
  const progress = progressKind(options, () => {});
  // The panel counts each test's failures. More lines about them would scroll the causes away.
  const keepsCausesVisible = progress === "panel" && output.columns !== undefined;
  const isOnlyRun = totalExpected(view) === 1 && !options.loop;
  const newCauses = new NewCauses(tally);
  let failureLines = 0;
  const onFailure = (run: RunFinished) => {
    if (options.quiet) return;
    const failures = known.unaccepted(run.test, run.result);
    const causeLines = newCauses.add(failures, output.columns);
    if (keepsCausesVisible && causeLines.length === 0) return;
    const line = failureLine(tally, run, paint.red);
    if (line !== undefined && ++failureLines <= maxRows) output.print(line);
    else if (line !== undefined && failureLines === maxRows + 1)
      output.print(`More than ${maxRows} failed tests; further ones are not announced`);
    if (progress === "none" || isOnlyRun) return;
    for (const each of causeLines) output.print(paint.bold(each));
  };
  let comment: string | undefined;
  let hasPrintedCauses = false;
  let runsEndedMs = 0;
  let tableMs = startedMs;
  const suggests = !options.quiet && request.fixVerdicts === undefined;
  const endingOf = (outcome: Ending) => ({
    ...outcome,
    wallSeconds: runsEndedMs / 1000,
    goal,
    skippedInvariants: options.skipInvariants,
    accepted: acceptance && {
      file: acceptance.file,
      // A shard lists no unused entries, because their failures may have occurred in another one.
      unused: options.shard ? [] : acceptance.unused(tally, deletedTestEntries),
    },
    isReplay: request.comment !== undefined,
    resultDirectories: logs.isCreated ? [logs.directory] : [],
    hasEarlierControl: hasEarlierControl(session),
    fixVerdicts: request.fixVerdicts?.(),
    next:
      suggests && outcome.reason === "done"
        ? suggestNextCommand(subject, session, tally)
        : undefined,
    forGap: suggests
      ? withCommand(subject.suggestForGap?.(session, tally.facts), options)
      : undefined,
    replayCommand: backend.replayCommand,
  });
  const endingAfter = (error: UnmetRequirement) =>
    withLayout(endingOf({ reason: "interrupted", unmet: [error], status: error.status }), context);
  void keepRunsOnError(tally, endingAfter, files);
  return {
    onRun(run, isAccepted) {
      comment = request.comment?.(run, backend.origin) ?? comment;
      const { job, outcome, failure } = run.result;
      const replay =
        outcome === "pass"
          ? undefined
          : (failure?.proof?.command ?? backend.replayCommand(job.test, job.seed, run.log));
      files.json?.write(runLine({ ...run, isAccepted, replay }));
    },
    onFailure,
    onRound() {
      if (keepsCausesVisible && !newCauses.isEmpty) return;
      if (performance.now() - tableMs < roundTableEveryMs) return;
      tableMs = performance.now();
      void printRows(tableRows(tally, { ...options, goal }), context);
    },
    onRunsEnded() {
      // The time for explaining failures does not count.
      runsEndedMs = view.elapsedMs();
      stopProgress();
    },
    /** Writes preliminary reports, which `finish` replaces. */
    async onExplaining(outcome) {
      const { hasLongRuns } = subjectTypeOf(options);
      if (!files.junit && !files.summary && !hasLongRuns) return;
      const ending = withLayout(endingOf(outcome), context);
      const report = reportOf(tally, ending);
      await writeDrafts(report, tally, ending, files);
      if (hasLongRuns) await writePage(report, ending);
    },
    onExplainingAfterSignal() {
      // The next line overwrites the ^C that the terminal has echoed.
      if (process.stderr.isTTY) process.stderr.write("\r");
      if (!options.quiet)
        output.notify("raft-stress: explaining the failures; press Ctrl-C again to exit now ...");
    },
    /** Prints the table and the failures early, so that they can be read while the page is made. */
    async onExplained(outcome) {
      if (hasPrintedCauses) return;
      hasPrintedCauses = true;
      const ending = withLayout(endingOf(outcome), context);
      const shown = withSkippedFaultTests(tally, options.shard !== undefined);
      const report = reportOf(shown, ending);
      await printTable(report, ending, context, comment);
      const { causeLines } = await import("@raft-stress/report/outputs/cause-lines");
      output.print(causeLines(report, ending, paint).join("\n"));
    },
    /** Prints the table and the lines below it. */
    async finish(outcome) {
      const results = { ...endingOf(outcome), hasPrintedCauses };
      await printResults(tally, results, context, { files, writePage }, comment);
    },
  };
}

type Results = Omit<ClosingOptions, "clock" | "stats" | "width">;
type PrintContext = { readonly options: Options; readonly output: Output };

/** Writes the reports, and prints a first line, the table and the lines below it. */
export async function printResults(
  counted: Tally,
  results: Results,
  { options, output }: PrintContext,
  { files, writePage }: { readonly files: ReportFiles; readonly writePage: PageWriter },
  firstLine: string | undefined,
): Promise<void> {
  const tally = withSkippedFaultTests(counted, options.shard !== undefined);
  const laidOut = withLayout(results, { options, output });
  const report = reportOf(tally, laidOut);
  const ending = { ...laidOut, page: await writePage(report, laidOut) };
  await writeReports(report, tally, ending, { options, output }, files, async () => {
    if (!ending.hasPrintedCauses) await printTable(report, ending, { options, output }, firstLine);
    const { closingLines } = await import("@raft-stress/report/outputs/closing");
    const paint = createPaints(output.colour.print);
    // A report that could not be written has changed the status.
    const final = { ...report, result: resultOf(tally, ending) };
    output.print(closingLines(final, ending, paint).join("\n"));
  });
}

function withLayout(results: Results, { options, output }: PrintContext): ClosingOptions {
  const { clock, stats, timing } = options;
  const { columns, rows } = output;
  // A check of a fix ends with its verdicts.
  const screen = columns && rows && !results.fixVerdicts ? { columns, rows } : undefined;
  return { ...results, clock, stats, timing, width: textWidth(columns), screen };
}

async function printTable(
  { rows }: Report,
  ending: ClosingOptions,
  { options, output }: PrintContext,
  firstLine: string | undefined,
): Promise<void> {
  if (firstLine !== undefined) output.print(wrapFirstLine(firstLine, ending.width));
  for (const { status, text } of ending.unmet ?? [])
    if (status === exitCodes.noTest) output.notify(`raft-stress: ${text}`);
  await printRows(rows, { options, output });
}

/** Wraps only the first line, because the others have paths and commands that must stay whole. */
function wrapFirstLine(text: string, width: number): string {
  const [first, ...rest] = text.split("\n");
  return [...wrap(first!, width), ...rest].join("\n");
}

async function printRows(rows: readonly Row[], { options, output }: PrintContext): Promise<void> {
  const { renderTable } = await import("@raft-stress/report/outputs/table");
  const tableOptions = { ...options, width: output.columns };
  const table = renderTable(rows, tableOptions, createPaints(output.colour.print));
  if (table !== "") output.print(table);
}

/** Returns the first line of the output: tests, implementation, options and seed. */
function header(
  { options, settings: { clock }, tests, subject, seed, maxWorkers }: Session,
  { iterations }: CommandGoal,
  backend: Backend,
): string {
  const { loop, growth, shard, workers, for: forMs } = options;
  const type = subjectTypeOf(options);
  const rounds = loop ? `, multiplied by ${growth} in each round` : "";
  return [
    `${namesOf(tests)} × ${runsOfEach(tests, iterations)}${rounds}`,
    subject.replace(/^built-in(?=$|,)/, "built-in Raft"),
    ...(shard === undefined ? [] : [`shard ${formatShard(shard)}`]),
    ...(workers === 1 ? [] : [`${workers} at a time`]),
    ...(maxWorkers === undefined ? [] : [`up to ${maxWorkers} at a time`]),
    // Only an unusual clock is shown: external tests normally use the real one.
    ...(type.usesProcesses === (clock === "virtual") ? [`${clock} clock`] : []),
    ...(isAdversarial(options, type) ? ["adversarial scheduling"] : []),
    ...(options.race && type.race === "detector" ? detectorText(tests, backend) : []),
    ...(forMs === undefined ? [] : [`for ${formatDuration(forMs)}`]),
    `seed ${seed}`,
  ].join(" · ");
}

/** WebAssembly has no race detector, so runs in real time are added, except to tests of part X. */
function detectorText(tests: Session["tests"], backend: Backend): readonly string[] {
  const onWasm = tests.filter(
    ({ name }) => (backend.partOf?.(name).backend ?? backend).origin.simulation?.engine === "wasm",
  );
  if (onWasm.length === 0) return ["race detector"];
  const hasPlans = tests.every(({ isBeyond }) => isBeyond);
  return hasPlans ? [] : ["race detector in a few added runs in real time"];
}
