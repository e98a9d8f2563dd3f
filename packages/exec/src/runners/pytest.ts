import { causeOf, foundBy, type RunFailure, runFailure } from "@raft-stress/results";
import type { CaseResult, Project } from "@raft-stress/runner/results";
import { failuresIn, joinFailures, withoutMessage } from "../failures/failures.ts";
import { amendTests } from "../junit/cases.ts";
import { joinReports, type RunnerReport, sections } from "../runner-report.ts";
import type { Runner } from "./runner.ts";
import { after, before, sessions } from "./sessions.ts";

export const unittest: Runner = {
  command: /^unittest\b/,
  readSummary: sessions({
    summary: /^(?:s+\n-+\n)?Ran \d+ tests? in [\d.]+s\n\n(?:OK|FAILED|NO TESTS RAN).*/,
    // Its number of skipped tests includes classes and subtests, so only its progress tells.
    count: (text) => {
      const hasSkippedAll = /^s*/.exec(text)![0].length === after(text, "Ran");
      const failed = Number(text.includes("FAILED"));
      const passed = hasSkippedAll ? 0 : after(text, "Ran") - failed;
      return { passed, failed, skipped: after(text, "skipped") };
    },
  }),
};

const firstCount = /[1-9]\d* (?:x?passed|x?failed|skipped|deselected|errors?)/.source;

const pytestSessions = sessions({
  start: /(?==)(?<=^|^\S+\.py\S* [.sxXFE]*)=+ test session starts =+$/,
  // With -q, there is no start, and the summary has no frame.
  summary: new RegExp(
    String.raw`^(?:=+ (?:\d+|no tests)\b.*|(?:${firstCount}|no tests ran)(?:, \d+ [a-z ]+)*)` +
      String.raw` in \d+\.\d\d(?:s| seconds)(?: \(.*\))?(?: =+)?$`,
  ),
  keyOf: (mark) => mark.startsWith("="),
  isSingle: true,
  count: (text) => ({
    passed: before(text, "passed", "xpassed"),
    failed: before(text, "failed", "error"),
    skipped: before(text, "skipped", "xfailed"),
    retried: before(text, "rerun"),
  }),
});

/** Matches a line of progress without a line break. With -q, an early exit leaves nothing else. */
const unfinishedLine = /^(?:[.sxXFERu,]+|\S+\.py::.+ )$/;

/** pytest prints no summary with -qq, or if it cannot begin its session. */
const failureWithoutSummary = new RegExp(
  [
    /^=+ (?:FAILURES|ERRORS) =+$/.source,
    /^ImportError while loading conftest '/.source,
    /^ERROR: usage: .* \[file_or_dir\]/.source,
  ].join("|"),
  "m",
);

/** For a path or a test that does not exist, the summary only says that no tests ran. */
const unknownTest = /^ERROR: (?:file or directory not found: |not found: .*\.py::)/m;

/** `pytest.exit` may choose status 0. Its line follows the summary of the tests before it. */
function hasExitedEarly(output: string, isAlone: boolean): boolean {
  // Any earlier session is one that a test has started.
  const own = isAlone ? output.split(summaryLine).at(-1)! : output;
  return /^!+ _pytest\.outcomes\.Exit: /m.test(own);
}

export const pytest: Runner = {
  command: /^py\.?test\b/,
  // Unlike -v, this setting does not change assertion messages. It has no effect before pytest 8.1.
  // It belongs to the plugin `terminal`, and is an error without that.
  async namingVariables(_, command) {
    const own = process.env.PYTEST_ADDOPTS ?? "";
    if (`${command} ${own}`.includes("no:terminal")) return {};
    return { PYTEST_ADDOPTS: `-o verbosity_test_cases=1 ${own}`.trim() };
  },
  readSummary(output, source) {
    const lastLine = output.slice(output.lastIndexOf("\n") + 1);
    if (source.isAlone && unfinishedLine.test(lastLine)) return [{ unfinished: 1 }];
    const hasOnlyCollected = source.isAlone && /^\d+ tests? collected in /m.test(output);
    if (hasOnlyCollected) return [{}];
    const counted = pytestSessions(output, source);
    if (hasExitedEarly(output, source.isAlone)) return [...counted, { unfinished: 1 }];
    if (unknownTest.test(output)) return [...counted, { failed: 1 }];
    return counted.length === 0 && failureWithoutSummary.test(output) ? [{ failed: 1 }] : counted;
  },
  readTests: readPytest,
  junitOutput: /^(?:=+ )?\d+ (?:failed|passed|errors?)\b.* in [\d.]+s/m,
  amendJunit: (report, _, project) =>
    amendTests(report, ({ element: { attributes }, suites }) => {
      if (suites[0] !== "pytest") return false;
      // Give the test the name that it has in the output.
      const parts = attributes.classname?.split(".") ?? [];
      const paths = parts.map((_, i) =>
        project.relativePath(`${parts.slice(0, i + 1).join("/")}.py`),
      );
      const last = paths.findLastIndex((path) => path !== undefined);
      const name = [paths[last], ...parts.slice(last + 1), attributes.name].join("::");
      return { isPhase: true, ...(last !== -1 && { name }) };
    }),
};

const summaryLine =
  /^(?:=+ )?(\d+ (?:passed|failed|skipped|deselected|x\w+|errors?|warnings?)\b.*) in [\d.]+s.*$/m;

/** `tests/test_log.py::TestLog::test_append[a b]` */
const nodeId = String.raw`(?:[^\s:]+\.\w+|[^\s:][^\n:]*\.py)::[^\s[]+(?:\[.*?\](?= |$))?`;
const results = "PASSED|FAILED|ERROR|SKIPPED|XFAIL|XPASS|RERUN";

function readPytest(output: string, project: Project): RunnerReport | undefined {
  // After the split, each session's output is followed by its summary.
  const parts = output.split(summaryLine);
  return joinReports(
    parts.map((text, i) => {
      const summary = parts[i + 1];
      const isSession = i % 2 === 0 && (summary || text.includes("= test session starts ="));
      return isSession ? readSession(text, summary, project) : undefined;
    }),
  );
}

function readSession(text: string, summary: string | undefined, project: Project): RunnerReport {
  const parts = new Map(sections(text, partHeading).map(({ title, body }) => [title, body]));
  const progress = parseProgress(text.split(partHeading, 1)[0]!);
  const listed = parseShortSummary(parts.get("short test summary info") ?? "");
  const failures = new Map<string, readonly RunFailure[]>();
  let failed = 0;
  // With --tb=line, a failure has no heading, and ends with a `FILE:LINE: MESSAGE` line instead.
  const lines = [...(parts.get("FAILURES") ?? "").matchAll(/^(\S+\.py:\d+): (.+)$/gm)];
  for (const [result, title] of Object.entries({ FAILED: "FAILURES", ERROR: "ERRORS" })) {
    const details = sections(parts.get(title) ?? "", /^_+ (?!_ )(.+) _+$/gm);
    // The option -r decides which results the summary lists.
    const source = listed.some((each) => each.result === result) ? listed : progress;
    const ids = source.filter((each) => each.result === result).map(({ id }) => id);
    const hasLines = result === "FAILED" && details.length === 0 && lines.length === ids.length;
    for (const [i, id] of ids.entries()) {
      // The short summary's message is not used: it is truncated and has no line number, so it
      // cannot identify the failure.
      const text = hasLines ? `E   ${lines[i]![2]}\n${lines[i]![1]}:` : takeDetails(details, id);
      const found = failuresIn(text ?? "", project);
      failures.set(id, [...(failures.get(id) ?? []), ...found]);
      failed++;
    }
  }
  const resultOf = new Map([...progress, ...listed].map(({ id, result }) => [id, result]));
  const reruns = progress.filter(({ result }) => result === "RERUN").map(({ id }) => id);
  const cases = [...resultOf].map(([id, result]): CaseResult => {
    const failure = joinFailures(failures.get(id) ?? []);
    const name = id.replace(/^[^:]+/, (file) => project.relativePath(file) ?? file);
    const isRetried = result === "PASSED" && !failure && reruns.includes(id);
    const isSkipped = !failure && /SKIPPED|XFAIL|RERUN/.test(result);
    return { name, failure, isSkipped, ...(isRetried && { retried: withoutMessage }) };
  });
  const passed = [...progress, ...listed].filter(({ result }) => result === "PASSED");
  return {
    cases,
    isComplete: summary !== undefined && failed === before(summary, "failed", "error"),
    errors: abortsIn(text),
    hasUnnamed: passed.length < before(summary ?? "", "passed"),
    hasStopped: /^!+ .*(?:stopping after|Interrupted: )/m.test(text),
  };
}

/** The JUnit report of an aborted session looks complete, although later tests have not run. */
function abortsIn(text: string): readonly RunFailure[] {
  const lines = /^(?:INTERNALERROR> (.+)|!+ ((?:KeyboardInterrupt|\S*Exit:).*?) !+)$/gm;
  const [, internal, why = internal] = [...text.matchAll(lines)].at(-1) ?? [];
  const found = why && foundBy("aborted", "pytest was aborted", causeOf(why));
  return found ? [runFailure({ kind: "failed", ...found })] : [];
}

const partHeading =
  /^=+ (ERRORS|X?FAILURES|X?PASSES|warnings summary|short test summary info) =+$/gm;

interface Line {
  readonly id: string;
  readonly result: string;
}

/** Reads the lines that verbose output has for each test. */
function parseProgress(text: string): readonly Line[] {
  const xdistLine = new RegExp(String.raw`^\[gw\d+\] (?:\[.*?\] )?(${results}) (${nodeId})`, "gm");
  const parallel = [...text.matchAll(xdistLine)];
  if (parallel.length > 0) return parallel.map(([, result, id]) => ({ id: id!, result: result! }));
  // With -s or live logs, a test's output appears between its name and its result.
  const ending = new RegExp(
    String.raw`(${results})(?: \(.*| +\[[ \d%/]+\]| +[\d.]+[mu]?s)?$`,
    "gm",
  );
  return sections(text, new RegExp(`^(${nodeId}) `, "gm")).flatMap(({ title: id, body }) => {
    const result = [...body.matchAll(ending)].at(-1)?.[1];
    return result === undefined ? [] : { id, result };
  });
}

/** Reads the short summary. It also lists subtests, and files that cannot be imported. */
function parseShortSummary(text: string): readonly Line[] {
  // A subtest has a message, parameters or both: `SUBFAILED[is up] (i=1) FILE::TEST`.
  const subtest = String.raw`[[(].*?[\])](?![^:\n]*[\])] )`;
  const line = new RegExp(
    String.raw`^(?:SUB)?(PASSED|FAILED|ERROR)(?:${subtest})? (${nodeId}|[^\n:]+?\.py)(?: - .*)?$`,
    "gm",
  );
  return [...text.matchAll(line)].map(([, result, id]) => ({
    id: id!,
    result: result!,
  }));
}

/**
 * Removes a test's traceback from the list and returns it. The headings omit the file name, but
 * appear in test order.
 */
function takeDetails(details: ReturnType<typeof sections>, id: string): string | undefined {
  const dotted = (name: string) => ` ${name.replaceAll("::", ".")} `;
  const testName = dotted(id.replace(/^.*?::/, ""));
  // If a worker of pytest-xdist has crashed, the heading has only the file.
  const crash = `crashed while running '${id}'`;
  const index = details.findIndex(
    (it) => dotted(it.title).includes(testName) || it.body.includes(crash),
  );
  const body = index === -1 ? undefined : details.splice(index, 1)[0]!.body;
  return body?.includes(crash) ? "its worker has crashed" : body?.split(/^-+ Captured /m, 1)[0];
}
