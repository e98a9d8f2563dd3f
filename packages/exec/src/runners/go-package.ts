// Splits the output of one Go package among its top-level tests.
import { unspecificCause } from "@raft-stress/results";
import type { CaseResult, Project } from "@raft-stress/runner/results";
import { unclassified } from "../failures/failures.ts";
import { goTestFailure } from "../failures/go-output.ts";
import { type RunnerReport, sections } from "../runner-report.ts";

interface GoPackage {
  readonly text: string;
  /** The line with which `go test` ends it. Empty for a test binary on its own. */
  readonly line: string;
  readonly name: string | undefined;
  readonly hasFailed: boolean;
}

/** Matches the lines that say whose output follows. A test may not have ended its last line. */
const mark = /(?:^=== (?:RUN|CONT|NAME|PAUSE) +|(?<![ \t])--- (?:PASS|FAIL|SKIP): )([^\s/]+).*$/gm;

export function testsOfPackage(given: GoPackage, project: Project): RunnerReport {
  const { text, line, name: target, hasFailed } = given;
  const isVerbose = /^=== RUN /m.test(text);
  const running = new Map<string, string>();
  const cases: CaseResult[] = [];
  // Without -v, what a test prints itself comes before its result, and its messages after it.
  let rest = text.split(mark, 1)[0]!;
  for (const { heading, title: name, body } of sections(text, mark)) {
    const [, result, seconds] = /^--- (\w+): [^\s/]+ \(([\d.]+)s\)/.exec(heading) ?? [];
    const upToHeading = `${running.get(name) ?? (isVerbose ? "" : rest)}\n${heading}`;
    rest = body;
    if (result === undefined) {
      running.set(name, upToHeading + body);
      continue;
    }
    running.delete(name);
    const [own = ""] = /^(?:\n[ \t].*)*(?:\n(?:panic: |got:\n)[\s\S]*)?/.exec(body)!;
    rest = body.slice(own.length);
    // In a package that passes, a failure is that of a test binary which a test has started.
    if (result === "FAIL" && !hasFailed) continue;
    const output = `${upToHeading}${own}\n`;
    const passedSubtests = output.match(/(?<=^ +--- PASS: )\S+/gm) ?? [];
    const ended = { name, target, seconds: Number(seconds), isSkipped: result === "SKIP" };
    // A race is reported under whichever parallel test has printed last.
    const isRaceElsewhere = /race detected/.test(output) && !/DATA RACE/.test(output);
    const failure =
      result === "FAIL" && goTestFailure(isRaceElsewhere ? text : output, name, project);
    cases.push({ ...ended, passedSubtests, ...(failure && { failure }) });
  }
  if (hasFailed && text.trim() === "" && !line.includes("[")) {
    const crash = unclassified(unspecificCause(`the output does not say why ${target} has failed`));
    return { cases, isComplete: false, hasUnnamed: true, crash };
  }
  const hasStopped = hasFailed && line !== "" && !/^(?:FAIL|PASS)$/m.test(text);
  const hasUnnamed = !isVerbose && !line.includes("[");
  const report = {
    cases,
    isComplete: true,
    hasStopped: hasStopped && !line.includes("["),
    hasUnnamed,
  };
  const isExplained = hasStopped
    ? cases.at(-1)?.failure?.kind === "panic"
    : cases.some(({ failure }) => failure);
  if (!hasFailed || isExplained) return report;
  // The process has failed outside of a result, as with `log.Fatal` or a panic in a goroutine.
  const [name, ...others] = [...running].flatMap(([test, output]) =>
    isPaused(output) ? [] : test,
  );
  if (name === undefined || others.length > 0 || /^SIG[A-Z]+: |^signal: /m.test(rest))
    return { ...report, crash: goTestFailure(rest, "", project) };
  const failure = goTestFailure(running.get(name)!, name, project);
  return { ...report, cases: [...cases, { name, target, failure }] };
}

const isPaused = (output: string) => /\n=== PAUSE [^\s/]+\s*$/.test(output);
