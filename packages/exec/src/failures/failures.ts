// Creates the failures of one test from the text that its runner printed for it.
import { anyCause } from "@raft-stress/go-output";
import {
  causeOf,
  foundBy,
  type Identity,
  keptMessage,
  lastError,
  type NewFailure,
  nonEmpty,
  type RunFailure,
  runFailure,
  shownPath,
  withFormer,
  withFurtherFailures,
} from "@raft-stress/results";
import type { Project } from "@raft-stress/runner/results";
import { noMessage } from "@raft-stress/runner/results";
import { readLines } from "@raft-stress/system/files";
import { goCause, goFailure } from "./go-output.ts";
import {
  exceptionGroup,
  innerErrors,
  outerErrors,
  printedAssertions,
  printedErrors,
  type RunnerMessage,
  type SourceLocation,
} from "./messages.ts";
import { asFailedTest, withWholeMessage } from "./unknown-format.ts";

const maxExcerptLines = 4;

/** The failure used for a failed test whose runner gives no message. */
export const withoutMessage = runFailure({
  kind: "failed",
  id: { check: noMessage.check },
  cause: noMessage.cause,
  reason: noMessage.cause,
});

const orNoMessage = (found: NewFailure | undefined) =>
  found ? unclassified(found) : withoutMessage;

export const unclassified = (found: NewFailure) => runFailure({ ...found, kind: "other" });

/**
 * Returns at least one failure. `summary` is the runner's short form of the message. `more` is
 * given if the text may be from any runner, and has the other output that belongs to the message.
 */
export function failuresIn(
  text: string,
  project: Project,
  summary = "",
  more?: string,
): readonly RunFailure[] {
  // Go's output needs its own reader. Tools such as gotestsum copy it into their reports.
  const found = anyCause(text);
  const goResult = goFailure(text, project);
  if (goResult) return narrowFailures(found!, [unclassified(goResult)]);
  const messages = outerErrors(text, summary);
  const isLocated = found?.id.location !== undefined;
  const outer = messages.map((message, i) => {
    const failure = failureOf(message, project);
    return i === 0 && isLocated ? withFormer(failure, "runnerOutput", found) : failure;
  });
  // A Go test that exits the process prints no `--- FAIL` line.
  if (/^(?:=== RUN |FAIL\t)/m.test(text))
    return narrowFailures(outer[0]!, [orNoMessage(goCause(text, project))]);
  const inner = innerErrors(text, messages[0]!)?.map((each) => failureOf(each, project));
  if (inner) return narrowFailures(outer[0]!, inner);
  if (more === undefined || !messages[0]!.isFreeText) return outer;
  return [withWholeMessage(outer[0]!, `${messages[0]!.text}\n${more}`)];
}

/** Marks failures as more specific versions of `broad`. */
export function narrowFailures(
  broad: Identity,
  failures: readonly RunFailure[],
): readonly RunFailure[] {
  const former = broad.cause === noMessage.cause ? undefined : broad;
  return failures.map((each) => withFormer(asFailedTest(each), "innerError", former));
}

/** Returns the errors with a stack that an unknown runner has printed. */
export function failuresWithStacks(output: string, project: Project): readonly RunFailure[] {
  return printedErrors(output).map((each) => withWholeMessage(failureOf(each, project), each.text));
}

/** Returns the failures with a source line in the output of a test or a command, if it has any. */
export function locatedFailures(output: string, project: Project): readonly RunFailure[] {
  const messages = exceptionGroup(output) ?? printedAssertions(output);
  return messages.map((each) => failureOf(each, project));
}

/** Matches the progress lines that Rust and GoogleTest binaries print for each test. */
const progressLines = /^(?:running \d+ tests?|test \S+ \.\.\. *|\[[ =A-Z-]{10}\] .*)$/gm;

/**
 * Returns the failures of a test that its runner treats as a plain process, based on its output.
 * `ending` says how the process ended; undefined if it just exited with an error status.
 */
export function failuresOfProcess(
  output: string,
  ending: string | undefined,
  project: Project,
): readonly RunFailure[] {
  const check = `ended/${ending && causeOf(ending).cause}`;
  // How far a test got before its time limit varies from run to run.
  if (ending && /time/i.test(ending)) return [unclassified({ ...causeOf(ending), id: { check } })];
  const known = anyCause(output);
  const ofKnown = known?.id.location ? [unclassified(known)] : [];
  const located = [...locatedFailures(output, project), ...ofKnown];
  // Drop everything up to GoogleTest's `[ RUN ]` line, because it is the same in every run.
  const testOutput = output.replace(/^[\s\S]*^\[ RUN {6}\] .*$/m, "").replace(progressLines, "");
  if (ending === undefined)
    return located.length > 0 ? located : [orNoMessage(lastError(testOutput))];
  const last = located.length > 0 ? undefined : lastError(testOutput.trim().split("\n").at(-1)!);
  const message = last ? unclassified(last) : located.at(-1);
  if (message === undefined) return [unclassified({ ...causeOf(ending), id: { check } })];
  return [...located.slice(0, -1), foundBy(check, causeOf(ending).cause, message)];
}

/** Returns the first failure, with the other distinct ones as `further`. */
export function joinFailures(failures: readonly RunFailure[]): RunFailure | undefined {
  const byCause = new Map<string, RunFailure>();
  for (const { further = [], ...failure } of failures)
    for (const each of [failure, ...further])
      if (!byCause.has(each.cause)) byCause.set(each.cause, each);
  const [first, ...further] = byCause.values();
  return first && withFurtherFailures(first, further);
}

/** Returns the source line at a location, if it is in the user's own code. */
export function siteOf(role: string, { file, line }: SourceLocation, project: Project) {
  const path = project.find(file);
  if (path === undefined) return undefined;
  const source = readLines(path)[line - 1]?.trim().slice(0, 200);
  return { role, place: `${shownPath(path)}:${line}`, ...(source && { source }) };
}

function failureOf({ text, stack }: RunnerMessage, project: Project): RunFailure {
  const [headline, ...rest] = text.split("\n").filter((line) => line.trim() !== "");
  const userFrames = stack.filter(({ file }) => project.find(file) !== undefined);
  const excerpt = excerptOf(rest);
  const shown =
    userFrames.length > 3 ? [...userFrames.slice(0, 2), userFrames.at(-1)!] : userFrames;
  const sites = shown.map((each, i) => siteOf(i === 0 ? "at" : "from", each, project)!);
  const locations = locationsIn(userFrames.length > 0 ? userFrames : stack.slice(0, 1), project);
  const causeAt = (...places: readonly string[]) =>
    causeOf(headline ?? noMessage.cause, { location: places.join(" from ") || undefined });
  const { id, cause, reason } = causeAt(...locations);
  const [inner, caller] = locations;
  const withoutCaller = caller && !isTestLocation(inner!) ? causeAt(inner!) : undefined;
  const location = locations.join(", ") || undefined;
  const failure = runFailure({
    kind: "failed",
    id: headline ? { ...id, location } : location ? { location } : { check: noMessage.check },
    cause,
    reason,
    excerpt: nonEmpty(excerpt),
    wholeMessage: rest.length > maxExcerptLines ? keptMessage(text) : undefined,
    sites: nonEmpty(sites),
  });
  return withFormer(failure, "callingLine", withoutCaller);
}

const isTestLocation = (location: string) => /test|spec/i.test(location);

/**
 * A failure in a helper or library has the same location for all callers, so the calling line in
 * the test is added.
 */
function locationsIn(stack: readonly SourceLocation[], project: Project): readonly string[] {
  const [inner, ...callers] = new Set(
    stack.map(
      ({ file, line }) => `${project.relativePath(file) ?? file.replace(/.*[\\/]/, "")}:${line}`,
    ),
  );
  if (inner === undefined) return [];
  const caller = isTestLocation(inner) ? callers.at(-1) : callers.findLast(isTestLocation);
  return caller === undefined ? [inner] : [inner, caller];
}

const nodeWrapperField = /^ {2}(?:code: 'ERR_TEST_FAILURE'|failureType: '\w+'),$/;

function excerptOf(all: readonly string[]): readonly string[] {
  // For a diff, there is room only for the changed lines.
  const lines = all.filter((line) =>
    all[0] === "- Expected" ? /^[-+]/.test(line) : !nodeWrapperField.test(line),
  );
  const excerpt = lines.slice(0, maxExcerptLines).map((line) => line.slice(0, 200));
  return lines.length > maxExcerptLines ? [...excerpt, "..."] : excerpt;
}
