// Reads the summaries of well-known test runners, whichever script has started them.
import { countIn } from "../runners/report.ts";
import {
  matchCount,
  type OutputSource,
  type Summary,
  type SummaryReader,
  sumOf,
} from "./counts.ts";
import { readGoTest } from "./go-test.ts";
import { readSessions, type SessionFormat } from "./sessions.ts";

/** `output` is plain text. Returns undefined if no known runner has printed any of it. */
export function readSummary(output: string, source: OutputSource): Summary | undefined {
  const readFamily = (readers: readonly SummaryReader[] = []) => {
    for (const read of readers) {
      const found = read(output, source);
      if (found.length > 0) return found;
    }
    return [];
  };
  // If the command is a runner, the output of any other one comes from its tests.
  const own = readFamily(families.get(source.program ?? ""));
  return sumOf(own.length > 0 ? own : [...families.values()].flatMap(readFamily));
}

/** Adds up the numbers before some words, as in `3 failed`. */
const before = (text: string, ...words: readonly string[]) =>
  words.reduce((sum, word) => sum + countIn(text, word), 0);

/** Adds up the numbers after some words, as in `Failures: 3`. */
const after = (text: string, ...words: readonly string[]) =>
  words.reduce((sum, it) => sum + Number(new RegExp(`${it}\\W+(\\d+)`).exec(text)?.[1] ?? 0), 0);

/** `name` is the runner's program, if it has one session for each start. */
function runner(format: SessionFormat, name?: string): SummaryReader {
  return (output, { program, isCut }) =>
    readSessions(output, format, { isCut, isOneSession: name !== undefined && name === program });
}

/** Adds what a runner prints outside its summary. */
function withCount(read: SummaryReader, name: keyof Summary, pattern: RegExp): SummaryReader {
  return (output, source) => {
    const count = matchCount(output, pattern);
    return [...read(output, source), ...(count > 0 ? [{ [name]: count }] : [])];
  };
}

const pytestCount = /[1-9]\d* (?:x?passed|x?failed|skipped|deselected|errors?)/.source;

const pytestSessions = runner(
  {
    start: /(?==)(?<=^|^\S+\.py\S* [.sxXFE]*)=+ test session starts =+$/,
    // With -q, there is no start, and the summary has no frame.
    summary: new RegExp(
      String.raw`^(?:=+ (?:\d+|no tests)\b.*|(?:${pytestCount}|no tests ran)(?:, \d+ [a-z ]+)*)` +
        String.raw` in \d+\.\d\d(?:s| seconds)(?: \(.*\))?(?: =+)?$`,
    ),
    keyOf: (mark) => mark.startsWith("="),
    count: (text) => ({
      passed: before(text, "passed", "xpassed"),
      failed: before(text, "failed", "error"),
      skipped: before(text, "skipped", "xfailed"),
      retried: before(text, "rerun"),
    }),
  },
  "pytest",
);

/** Matches a line of pytest's progress without a line break. With -q, nothing else is left. */
const pytestProgress = /^(?:[.sxXFERu,]+|\S+\.py::.+ )$/;

const pytest: SummaryReader = (output, source) => {
  const lastLine = output.slice(output.lastIndexOf("\n") + 1);
  const isUnfinished = /\bpytest\b/.test(source.command ?? "") && pytestProgress.test(lastLine);
  if (isUnfinished) return [{ unfinished: 1 }];
  const hasOnlyCollected = source.program === "pytest" && /^\d+ tests? collected in /m.test(output);
  return hasOnlyCollected ? [{}] : pytestSessions(output, source);
};

const unittest = runner({
  summary: /^(?:s+\n-+\n)?Ran \d+ tests? in [\d.]+s\n\n(?:OK|FAILED|NO TESTS RAN).*/,
  // Its number of skipped tests includes classes and subtests, so only its progress tells.
  count: (text) => {
    const hasSkippedAll = /^s*/.exec(text)![0].length === after(text, "Ran");
    const failed = Number(text.includes("FAILED"));
    return {
      passed: hasSkippedAll ? 0 : after(text, "Ran") - failed,
      failed,
      skipped: after(text, "skipped"),
    };
  },
});

const libtest: SessionFormat = {
  start: /^running \d+ tests?$/,
  summary: /^test result: (?:ok|FAILED)\. .*/,
  keyOf: (mark) => before(mark, "test", "passed", "failed", "ignored", "measured"),
  count: (text) => ({
    passed: before(text, "passed", "measured"),
    failed: before(text, "failed"),
    skipped: before(text, "ignored"),
  }),
};

/** The title of a test binary follows an unfinished line if the previous one has exited early. */
const binaryTitle = /(?<= {3})(?=(?:Running|Doc-tests) .*\n\nrunning \d)/;

const cargoBinaries: SummaryReader = (output, { command = "", isCut }) => {
  // Any program may say that it is `running 3 tests`.
  const isRust = /\bcargo\b/.test(command) || /^test (?:result:|\S+ \.{3}) /m.test(output);
  if (!isRust && !binaryTitle.test(output)) return [];
  return output.split(binaryTitle).flatMap((text) => {
    return readSessions(text, libtest, { isCut, isOneSession: text.startsWith("Running ") });
  });
};

const cargo: SummaryReader = (output, source) => {
  if (source.program !== "cargo")
    return withCount(cargoBinaries, "failed", cargoError)(output, source);
  return / --(?:no-run|list)\b/.test(source.command ?? "") ? [{}] : cargoBinaries(output, source);
};

const cargoError = /^error: (?:could not compile `.*test\)|(?:doc)?test failed, to rerun)/gm;

const nextest = runner({
  summary: /^ +Summary \[.*\] [\d/]+ tests? run: .*/,
  count: (text) => ({
    passed: before(text, "passed"),
    failed: before(text, "failed", "exec failed", "timed out"),
    skipped: before(text, "skipped"),
    retried: before(text, "flaky"),
  }),
});

const gotestsumSessions = runner({
  summary: /^DONE (?:\d+ runs, )?\d+ tests?\b.* in [\d.]+s$/,
  count: (text) => {
    const [failed, skipped] = [before(text, "failure", "error"), before(text, "skipped")];
    const passed = before(text, "test") - before(text, "failure") - skipped;
    return { passed, skipped, [before(text, "runs") > 1 ? "retried" : "failed"]: failed };
  },
});

/** With --rerun-fails, each round has a summary, and the last one includes the others. */
const gotestsum: SummaryReader = (output, source) => {
  const all = gotestsumSessions(output, source);
  if (all.length === 0) return [];
  const cached = matchCount(output, /^(?:✓ |ok |PASS ).*\(cached\)/gm);
  return [...(all.at(-1)!.retried ? all.slice(-1) : all), { cached }];
};

const vitest = runner(
  {
    start: /^ RUN {2}v\d.*/,
    summary:
      /^ Test Files {2}.*\n {6}Tests {2}.*|^No (?:test|bench\w*) files found|^ BENCH {2}Summary/,
    count: (text) => {
      const tests = text.slice(text.indexOf("\n") + 1);
      return {
        passed: before(tests, "passed", "expected fail") + Number(text.includes("BENCH")),
        failed: before(text, "failed"),
        skipped: before(tests, "skipped", "todo"),
      };
    },
  },
  "vitest",
);

const jestSessions = runner(
  {
    start: /^ +● {2}process\.exit called with /,
    summary: /^Test Suites: .* total\nTests: .* total$|^No tests found, exiting with code /,
    count: (text) => {
      const tests = text.slice(text.indexOf("\n") + 1);
      const skipped = before(tests, "skipped", "todo");
      return { passed: before(tests, "passed"), failed: before(text, "failed"), skipped };
    },
  },
  "jest",
);

const jest = withCount(jestSessions, "retried", /^ LOGGING RETRY ERRORS /gm);

/** The JSON reporter of jest and vitest. */
const jestJson = runner({
  summary: /^\{"num(?:Total|Failed)TestSuites":.{0,400}/,
  count: (text) => ({
    passed: after(text, "numPassedTests"),
    failed: after(text, "numFailedTests", "numFailedTestSuites"),
    skipped: after(text, "numPendingTests", "numTodoTests"),
  }),
});

const mocha = runner({
  summary: /^ {2}\d+ passing \(\d+\w+\)(?:\n {2}\d+ (?:pending|failing))*$/,
  count: (text) => ({
    passed: before(text, "passing"),
    failed: before(text, "failing"),
    skipped: before(text, "pending"),
  }),
});

const node = runner({
  summary: /^[#ℹ] tests \d+(?:\n[#ℹ] \w+ +\d+)+/,
  count: (text) => ({
    passed: after(text, "pass"),
    failed: after(text, "fail", "cancelled"),
    skipped: after(text, "skipped", "todo"),
  }),
});

const tapResults = runner({
  summary: /^(?:not )?ok \d+\b.*/,
  count: (text) => ({
    [/# (?:skip|todo)/i.test(text) ? "skipped" : text.startsWith("ok") ? "passed" : "failed"]: 1,
  }),
});

const tap: SummaryReader = (output, source) =>
  /^1\.\.\d+$/m.test(output) ? tapResults(output, source) : [];

const ctest: SummaryReader = (output) => {
  const summaries = output.match(/^\d+% tests passed.* out of \d+$|^No tests were found!!!$/gm);
  if (summaries === null) return [];
  const attempts = (result: string) =>
    matchCount(output, new RegExp(String.raw` Test +#\d+: .*\*\*\*${result}`, "g"));
  const failed = summaries.reduce((sum, text) => sum + before(text, "tests failed"), 0);
  const total = summaries.reduce((sum, text) => sum + after(text, "out of"), 0);
  const [skipped, retried] = [attempts("Skipped"), attempts("(?!Skipped|Not Run)")];
  return [{ passed: Math.max(0, total - failed - skipped), failed, skipped, retried }];
};

const googleTest = runner({
  start: /^\[={10}\] Running \d+ test/,
  summary: /^\[={10}\] \d+ tests? from .* ran\..*(?:\n\[ {2}(?:PASSED|SKIPPED|FAILED) +\] .*)+/,
  count: (text) => ({
    passed: after(text, "PASSED"),
    failed: after(text, "FAILED"),
    skipped: after(text, "SKIPPED"),
  }),
});

const surefire = runner({
  summary:
    /^(?:\[\w+\] )?Tests run: \d+, Failures: \d+, Errors: \d+, Skipped: \d+(?:, Flakes: \d+)?$/,
  count: (text) => {
    const [failed, skipped] = [after(text, "Failures", "Errors"), after(text, "Skipped")];
    const passed = after(text, "run") - failed - skipped;
    return { passed, failed, skipped, retried: after(text, "Flakes") };
  },
});

// A script may use Maven or Gradle only to build the program that it then runs as a test. So their
// lines about tests that did not run count only if the command starts them itself.

const maven: SummaryReader = (output, source) => {
  const hasNoTests = /^\[INFO\] (?:No tests to run|Tests are skipped)\.$/m.test(output);
  const found = withCount(surefire, "failed", /^\[INFO\] BUILD FAILURE$/gm)(output, source);
  return /^mvnw?$/.test(source.program ?? "") && hasNoTests ? [...found, {}] : found;
};

/** Gradle counts its tests only if one has failed. */
const gradle: SummaryReader = (output, { program = "" }) => {
  const failed = matchCount(output, /^\d+ tests? completed, \d+ failed|^BUILD FAILED in /gm);
  const reused = matchCount(output, /^> Task \S*:test (?:UP-TO-DATE|FROM-CACHE)$/gm);
  const cached = /^gradlew?$/.test(program) ? reused : 0;
  return failed + cached > 0 ? [{ failed, cached }] : [];
};

/** Without .PHONY, `make test` takes a directory of that name for its result. */
const make: SummaryReader = (output) =>
  /^g?make: (?:\S+ is up to date|Nothing to be done for \S+)\.\s*$/.test(output) ? [{}] : [];

/**
 * The runners, by their usual program. In each family, the first that is found counts. It repeats
 * the output of the later ones, including that of attempts which it has retried.
 */
const families = new Map<string, readonly SummaryReader[]>([
  ["go test", [gotestsum, readGoTest]],
  ["cargo", [nextest, cargo]],
  ["pytest", [pytest]],
  ["unittest", [unittest]],
  ["vitest", [vitest]],
  ["jest", [jest, jestJson]],
  ["mocha", [mocha]],
  ["node", [node, tap]],
  ["ctest", [ctest, googleTest]],
  ["mvn", [maven]],
  ["gradle", [gradle]],
  ["make", [make]],
]);
