// Reads the output of `cargo test`, or of a test binary of Rust.
import {
  causeOf,
  prefixed,
  type RunFailure,
  runFailure,
  unspecificCause,
} from "@raft-stress/results";
import type { CaseResult, Project } from "@raft-stress/runner/results";
import { failuresIn, joinFailures } from "../failures/failures.ts";
import { joinReports, type RunnerReport, sections } from "../runner-report.ts";
import type { Runner } from "./runner.ts";
import { before, eachMatch, sessions } from "./sessions.ts";

const binarySessions = sessions({
  start: /^running \d+ tests?$/,
  summary: /^test result: (?:ok|FAILED)\. .*/,
  keyOf: (mark) => before(mark, "test", "passed", "failed", "ignored", "measured"),
  isSingle: true,
  count: (text) => ({
    passed: before(text, "passed", "measured"),
    failed: before(text, "failed"),
    skipped: before(text, "ignored"),
  }),
});

/** The title of a test binary follows an unfinished line if the previous one has exited early. */
const binaryTitle = /(?<= {3})(?=(?:Running|Doc-tests) .*\n\nrunning \d)/;
const cargoError = /^error: (?:could not compile `.*test\)|(?:doc)?test failed, to rerun)/gm;

export const cargo: Runner = {
  command: /^cargo (?:[+-]\S+ )*t(?:est)?\b/,
  readSummary(output, source) {
    const { command, isAlone } = source;
    if (isAlone && / --(?:no-run|list)\b/.test(command)) return [{}];
    // Any program may say that it is `running 3 tests`.
    const isRust = isAlone || /^test (?:result:|\S+ \.{3}) /m.test(output);
    const binaries = (isRust || binaryTitle.test(output) ? output.split(binaryTitle) : []).flatMap(
      (text) => binarySessions(text, { ...source, isAlone: text.startsWith("Running ") }),
    );
    return [...binaries, ...(isAlone ? [] : eachMatch(output, "failed", cargoError))];
  },
  readTests: readCargo,
};

export const nextest: Runner = {
  command: /^cargo (?:[+-]\S+ )*nextest\b/,
  repeats: cargo,
  readSummary: sessions({
    summary: /^ +Summary \[.*\] [\d/]+ tests? run: .*/,
    count: (text) => ({
      passed: before(text, "passed"),
      failed: before(text, "failed", "exec failed", "timed out"),
      skipped: before(text, "skipped"),
      retried: before(text, "flaky"),
    }),
  }),
  junitOutput: /^ +Summary \[.*\] .* run: /m,
  amendJunit: (report, output) =>
    /tests? w(?:as|ere) not run due to /.test(output) ? { ...report, hasStopped: true } : report,
};

/**
 * Matches the start of a test binary's output, including the line with its name that Cargo prints
 * unless it is run with -q.
 */
const binaryStart = /^(?: +((?:Running|Doc-tests) .*)\n\n)?running \d+ tests?$/;
const binaryEnd = /^test result: |^(error): (?:doc)?test failed, to rerun/;

/**
 * Splits the output by test binary. Tests may spawn other test binaries and print their output, so
 * the sections can be nested.
 */
function binariesIn(output: string) {
  const starts: { readonly title: string; readonly from: number; readonly offset: number }[] = [];
  let depth = 0;
  const marks = new RegExp(`${binaryStart.source}|${binaryEnd.source}`, "gm");
  for (const { 0: mark, 1: title = "", 2: isCargoError, index } of output.matchAll(marks)) {
    if (binaryEnd.test(mark)) depth = isCargoError ? 0 : Math.max(0, depth - 1);
    else if (depth > 0 && title === "") depth++;
    else {
      depth = 1;
      starts.push({ title, offset: index, from: index + mark.length });
    }
  }
  return starts.map(({ title, from }, i) => ({
    title,
    body: output.slice(from, starts[i + 1]?.offset),
  }));
}

const childOutput = /^running \d+ tests?\n(?:(?!running \d+ test).*\n)*?test result: .*\n/gm;

/** Returns the lines about the binary's own tests, up to the details of their failures. */
function progressIn(text: string): string {
  const end = text.lastIndexOf("\ntest result: ");
  const ownOutput = (end === -1 ? text : text.slice(0, end + 1)).replace(childOutput, "");
  return ownOutput.split(/^(?:failures|successes):$/m, 1)[0]!;
}

function readCargo(output: string, project: Project): RunnerReport | undefined {
  let target: string | undefined;
  const binaries = binariesIn(output).map(({ title, body }) => {
    // Doc tests may run in two batches under one heading, so a batch without a heading keeps the
    // previous target.
    if (title !== "") target = /([\w-]+?)(?:-[\da-f]{16}\b.*)?$/.exec(title)?.[1];
    return readBinary(body, target, project);
  });
  const report = joinReports(binaries);
  const hasStopped =
    /^error: test failed, to rerun/m.test(output) && !/^error: \d+ targets? failed/m.test(output);
  return report && { ...report, hasStopped };
}

function readBinary(text: string, target: string | undefined, project: Project): RunnerReport {
  const summary = text.match(/^test result: .*/gm)?.at(-1);
  const progress = progressIn(text);
  // With --nocapture, a test's output appears between its name and its result.
  const started = sections(
    progress,
    /^test (.+?)(?: - should panic| - compile(?: fail)?)? \.\.\. /gm,
  );
  const listOffset = text.lastIndexOf("\nfailures:\n");
  const failed = new Set(
    summary === undefined || listOffset === -1
      ? started.filter(({ body }) => body.startsWith("FAILED")).map(({ title }) => title)
      : text
          .slice(listOffset)
          .split("\n\n", 1)[0]!
          .match(/(?<=^ {4}).+/gm),
  );
  // A child binary's output may contain such headings too, so keep only those of this binary's
  // failed tests.
  const details = text
    .slice(0, listOffset)
    .replaceAll(/^---- (.+) stdout ----$/gm, (line, name) => (failed.has(name) ? line : ""));
  const captured = sections(details, /^---- (.+) stdout ----$/gm);
  // When tests run in parallel, the result directly follows the name, and any output after it
  // belongs to another test.
  const inline = started.filter(({ body }) => !body.startsWith("FAILED"));
  const outputs = new Map([
    ...uncapturedPanics(progress),
    ...[...inline, ...captured].map(({ title, body }) => [title, body] as const),
  ]);
  // A doc test's name includes its line number, which changes with edits.
  const caseNameOf = (name: string) => ({
    name: name.replace(/(?: -)? \(line \d+\)$/, ""),
    target,
  });
  const others = started
    .filter(({ title, body }) => !failed.has(title) && (summary || /^(?:ok|ignored)\b/.test(body)))
    .map(({ title, body }) => ({ ...caseNameOf(title), isSkipped: /^ignored(?:,|\n)/.test(body) }));
  const failures = [...failed].map(
    (name): CaseResult => ({
      ...caseNameOf(name),
      failure: failureIn(outputs.get(name) ?? "", project),
    }),
  );
  const passed = others.filter(({ isSkipped }) => !isSkipped).length;
  return {
    cases: [...others, ...failures],
    isComplete: summary !== undefined && before(summary, "failed") === failed.size,
    hasUnnamed: passed < before(summary ?? "", "passed"),
    crash: crashIn(text),
  };
}

/**
 * Returns the crash of a test binary, if any. Cargo does not report which test was running when a
 * signal killed the process.
 */
function crashIn(text: string): RunFailure | undefined {
  const ended = /process didn't exit successfully: `\S*?([\w-]+)-[\da-f]{16}.*\(signal: \d+, (\w+)/;
  const [, binary, signal] = ended.exec(text) ?? [];
  if (binary === undefined) return undefined;
  const message = /^(?:thread '.*' .*has overflowed|memory allocation of).*/m.exec(text)?.[0];
  const phrase = `the tests of ${binary} were killed by ${signal}`;
  const found = message ? prefixed(phrase, causeOf(message)) : unspecificCause(phrase);
  const id = { ...found.id, check: `signal/${signal}`, component: binary };
  return runFailure({ kind: "signal", ...found, id });
}

/**
 * A test's thread is named after the test, which identifies its panic in the output of parallel
 * tests.
 */
function uncapturedPanics(progress: string) {
  const byThread = new Map<string, string>();
  for (const [panic, name] of progress.matchAll(
    /^thread '(.*?)' .*panicked at .*\n.*\n(?: .*\n)*/gm,
  ))
    byThread.set(name!, `${byThread.get(name!) ?? ""}${panic}`);
  return byThread;
}

/**
 * Besides panicking, a test can fail by returning an error or by not panicking when it should. That
 * message follows the test's own output.
 */
function failureIn(output: string, project: Project) {
  const last = output
    .match(/^(?:Error: |note: (?:test did not panic|panic did not contain)).*/gm)
    ?.at(-1);
  const panicOffset = output.lastIndexOf(" panicked at ");
  const isLast = last !== undefined && output.lastIndexOf(last) > panicOffset;
  return joinFailures([
    ...(panicOffset !== -1 || !isLast ? failuresIn(output.replace(/^FAILED$/m, ""), project) : []),
    ...(isLast ? failuresIn(last.replace(/^note: (.*?)(?: (at .*))?$/, "$1\n$2"), project) : []),
  ]);
}
