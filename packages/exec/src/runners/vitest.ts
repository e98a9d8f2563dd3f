import { join } from "node:path";
import type { RunFailure } from "@raft-stress/results";
import type { CaseResult } from "@raft-stress/runner/results";
import { directoriesUpToRoot, type Project } from "@raft-stress/runner/results";
import { readLines } from "@raft-stress/system/files";
import { failuresIn, joinFailures, withoutMessage } from "../failures/failures.ts";
import { joinReports, type RunnerReport, sections } from "../runner-report.ts";
import type { Runner } from "./runner.ts";
import { before, sessions } from "./sessions.ts";

export const vitest: Runner = {
  command: /^vitest\b/,
  // The reporters that the user has chosen stay.
  withTestNames(command, directory) {
    const configurations = directoriesUpToRoot(directory).flatMap((dir) =>
      ["vitest", "vite"].flatMap((name) =>
        ["ts", "mts", "cts", "js", "mjs", "cjs"].map((ext) => join(dir, `${name}.config.${ext}`)),
      ),
    );
    const mayHaveReporters =
      / (?:--reporter|--config|--root|(?:-c|-r|--)(?: |$))/.test(command) ||
      configurations.flatMap(readLines).some((line) => line.includes("reporters"));
    return mayHaveReporters ? command : command.replace(/\s*$/, " --reporter=verbose$&");
  },
  filter: / (?:-t|--testNamePattern)[ =]/,
  readSummary: sessions({
    start: /^ RUN {2}v\d.*/,
    summary:
      /^ Test Files {2}.*\n {6}Tests {2}.*|^No (?:test|bench\w*) files found|^ BENCH {2}Summary/,
    isSingle: true,
    count: (text) => {
      const tests = text.slice(text.indexOf("\n") + 1);
      const passed = before(tests, "passed", "expected fail") + Number(text.includes("BENCH"));
      return { passed, failed: before(text, "failed"), skipped: before(tests, "skipped", "todo") };
    },
  }),
  readTests: (output, project) =>
    joinReports(sections(output, /^ RUN {2}v\d.*$/gm).map(({ body }) => readRun(body, project))),
  junitOutput: /^ Test Files {2}/m,
};

/**
 * Matches `FILE > SUITE > TEST`, optionally preceded by a project name such as `|unit|` or a
 * coloured label.
 */
const label = /^(?:\|(.+?)\| | (.+?) {2})?(.+?)((?: > .*)?)$/;

function nameOf(text: string, project: Project): string {
  const [, plain, coloured, file = "", rest] =
    label.exec(text.replace(/ \[ \S+\.\w+ \]$/, "")) ?? [];
  const projectName = plain ?? coloured;
  return `${projectName ? `|${projectName}| ` : ""}${project.relativePath(file) ?? file}${rest}`;
}

function readRun(text: string, project: Project): RunnerReport {
  const summary = text.match(/^ {6}Tests {2}.*/gm)?.at(-1);
  const heading = /^⎯+ (.+?) ⎯+$/gm;
  const parts = sections(text, heading);
  const bodies = (title: RegExp) =>
    parts.filter((part) => title.test(part.title)).map(({ body }) => body);
  const testFailures = failuresByName(bodies(/^Failed Tests/).join(""), project);
  const suiteFailures = failuresByName(bodies(/^Failed Suites/).join(""), project);
  const lines = testLines(text.split(heading, 1)[0]!, project);
  const failedLines = lines.filter(({ mark }) => mark === "×");
  const failed = [...testFailures].flatMap(([name, failures]) => {
    // Several tests may have the same name.
    const durations = failedLines
      .filter((line) => line.name === name)
      .map(({ seconds }) => seconds);
    const failure = joinFailures(failures);
    return (durations.length > 0 ? durations : [undefined]).map((seconds) => ({
      name,
      seconds,
      failure,
    }));
  });
  const others = lines
    .filter(({ mark }) => mark !== "×")
    .map(
      ({ mark, isRetried, ...line }): CaseResult => ({
        ...line,
        isSkipped: mark !== "✓",
        ...(mark === "✓" && isRetried && { retried: withoutMessage }),
      }),
    );
  const suites = [...suiteFailures].map(([name, all]) => ({ name, failure: joinFailures(all) }));
  return {
    cases: [...others, ...failed, ...suites],
    isComplete: summary !== undefined && before(summary, "failed") === failed.length,
    hasUnnamed: others.filter((each) => !each.isSkipped).length < before(summary ?? "", "passed"),
    errors: bodies(/^(?:Unhandled (?!Errors)|Uncaught )/).flatMap((body) =>
      failuresIn(body, project),
    ),
  };
}

/** Reads the lines of the verbose reporter. */
function testLines(text: string, project: Project) {
  return [...text.matchAll(/^ ([✓×↓□]) (.+ > .*)$/gm)].map(([, mark, line]) => {
    // A test that ran is followed by its duration and remarks; a skipped test may be followed by a
    // note.
    const [, name = line!, ms] =
      /^(.*) (\d+)ms(?: \(re\w+ x\d+\)| \d+ MB heap used| \[.*\])*$/.exec(line!) ?? [];
    const seconds = ms === undefined ? undefined : Number(ms) / 1000;
    const isRetried = line!.slice(name.length).includes("(retry x");
    return { mark: mark!, isRetried, name: nameOf(name, project), seconds };
  });
}

/** Tests with the same error share a block, and a test with several errors has several blocks. */
function failuresByName(text: string, project: Project) {
  const byName = new Map<string, readonly RunFailure[]>();
  for (const { title, body } of sections(text, /^((?: FAIL {2}.*\n)+)/gm)) {
    const failures = failuresIn(body.split(/^⎯/m, 1)[0]!, project);
    for (const line of title.trimEnd().split("\n")) {
      const name = nameOf(line.slice(" FAIL  ".length), project);
      byName.set(name, [...(byName.get(name) ?? []), ...failures]);
    }
  }
  return byName;
}
