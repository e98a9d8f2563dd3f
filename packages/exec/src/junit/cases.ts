// Turns the elements of a JUnit report into results. There is no standard for retries, crashes and
// unfinished tests, so this follows the reports of real runners that its tests have recorded.
import { anyCause } from "@raft-stress/go-output";
import type { RunFailure } from "@raft-stress/results";
import type { CaseResult, Project } from "@raft-stress/runner/results";
import { groupBy } from "@raft-stress/system/groups";
import type { XmlElement } from "@rgrove/parse-xml";
import {
  failuresIn,
  failuresOfProcess,
  joinFailures,
  narrowFailures,
  withoutMessage,
} from "../failures/failures.ts";
import { isGenericSummary } from "../failures/messages.ts";
import type { RunnerReport } from "../runner-report.ts";
import { childrenOf, failuresOf, type TestCase } from "./xml.ts";

/** The result of one element. With `isPhase`, all elements of its name are one test. */
type JunitTest = CaseResult & TestCase & { readonly isPhase?: boolean };

export interface JunitReport extends RunnerReport {
  readonly cases: readonly JunitTest[];
  /** Whether the report has an element for each attempt at a test. */
  readonly repeatsTests?: boolean;
}

interface Context {
  readonly project: Project;
  readonly mayOmitFailures: boolean;
}

export function junitReport(tests: readonly TestCase[], context: Context): JunitReport {
  const cases = tests.map((test) => ({ ...test, ...resultOf(test, context) }));
  return { cases, isComplete: true, mayOmitFailures: context.mayOmitFailures };
}

/** `change` returns the fields to replace in a test, or false. */
export function amendTests(
  report: JunitReport,
  change: (test: JunitTest) => Partial<JunitTest> | false,
): JunitReport {
  return { ...report, cases: report.cases.map((test) => ({ ...test, ...change(test) })) };
}

/**
 * Joins the elements that are attempts or phases of one test, rather than different tests of one
 * name. `hasPassed`: the command has exited with status 0.
 */
export function joinedTests({ cases, repeatsTests }: JunitReport, hasPassed: boolean) {
  const areOneTest = (all: readonly JunitTest[]) => {
    const failed = all.filter(({ failure }) => failure !== undefined).length;
    const hasError = all.some(({ element }) => childrenOf(element, "error").length > 0);
    if (failed === all.length) return hasError || repeatsTests;
    return failed > 0 && (hasPassed || repeatsTests) && isPassed(all.at(-1)!);
  };
  return [...groupBy(cases, ({ name }) => name.replaceAll(/\s/g, " "))].flatMap(([name, all]) => {
    const results = all.map(({ element, suites, isPhase, ...result }) => ({ ...result, name }));
    return all.length > 1 && (all[0]!.isPhase || areOneTest(all)) ? joinAttempts(results) : results;
  });
}

const isPassed = ({ failure, isSkipped }: CaseResult) => failure === undefined && !isSkipped;

function joinAttempts(attempts: readonly CaseResult[]): CaseResult {
  const last = attempts.at(-1)!;
  const failures = attempts.flatMap(({ failure }) => failure ?? []);
  // Prefer the failures with a text, because a report may repeat an error as `{}`.
  const described = failures.filter(({ cause }) => cause !== "{}");
  const failure = joinFailures(described.length > 0 ? described : failures);
  if (isPassed(last)) return { ...last, retried: failure ?? withoutMessage };
  return { ...last, failure, isSkipped: failure === undefined };
}

function resultOf({ element, suites }: TestCase, context: Context): CaseResult {
  const { time = "", status = "" } = element.attributes;
  const [skipped] = childrenOf(element, "skipped");
  const seconds = Number.parseFloat(time);
  const name = nameOf(element, suites, context.project);
  const timed = { name, seconds: Number.isFinite(seconds) && seconds >= 0 ? seconds : undefined };
  const read = (attempt: XmlElement) => failuresOfAttempt(attempt, element, context);
  // A `todo` test may run, but its failure does not count.
  const failed = skipped?.attributes.type === "todo" ? [] : failuresOf(element);
  const failure = joinFailures(failed.flatMap(read));
  if (failure !== undefined) return { ...timed, failure, isSkipped: false };
  if (skipped || /notrun|disabled/.test(status) || element.attributes.name === undefined)
    return { ...timed, isSkipped: true };
  const retried = joinFailures(childrenOf(element, "flakyFailure", "flakyError").flatMap(read));
  return { ...timed, isSkipped: false, ...(retried && { retried }) };
}

const textOf = (parent: XmlElement, ...names: readonly string[]) =>
  childrenOf(parent, ...names)
    .map(({ text }) => text)
    .join("\n");

/** `attempt` is an element such as `<failure>` within the element `test`. */
function failuresOfAttempt(
  attempt: XmlElement,
  test: XmlElement,
  { project, mayOmitFailures }: Context,
): readonly RunFailure[] {
  const { message = "", type = "" } = attempt.attributes;
  // Not `attempt.text`: that would include the captured output of a retry.
  const texts = attempt.children.map((child) => ("attributes" in child ? "" : textOfNode(child)));
  const text = texts.join("") + textOf(attempt, "stackTrace");
  const streams = ["system-out", "system-err"];
  const output = textOf(attempt, ...streams) || textOf(test, ...streams);
  // If each test is a process, the report may say only how it ended, and what it printed.
  const isProcessFailure =
    /^test (?:abort|timeout)/.test(type) ||
    (text.trim() === "" && (test.attributes.status === "fail" || isGenericSummary(message)));
  const more = `${text.trim() === "" ? output : ""}\n${crashInSuiteOf(test)}`;
  const isWhole = mayOmitFailures && !isProcessFailure;
  const failures = failuresIn(text, project, message, isWhole ? more : undefined);
  if (!isProcessFailure) return failures;
  const ending = isGenericSummary(message) ? /^test .*/.exec(type)?.[0] : message;
  return narrowFailures(failures[0]!, failuresOfProcess(output, ending, project));
}

/** Returns the crash in the suite's output, which a converter cannot assign to a test. */
function crashInSuiteOf({ parent }: XmlElement): string {
  if (!(parent && "attributes" in parent)) return "";
  if (!crashes.has(parent)) {
    const crash = anyCause(textOf(parent, "system-out", "system-err"));
    crashes.set(parent, crash?.id.location ? crash.reason : "");
  }
  return crashes.get(parent)!;
}

/** By suite, because each of its failed tests asks. */
const crashes = new WeakMap<XmlElement, string>();

const textOfNode = (node: object) => ("text" in node ? String(node.text) : "");

function nameOf({ attributes }: XmlElement, suites: readonly string[], project: Project): string {
  const { name = "a test without a name", classname = "" } = attributes;
  // A runner without classes may give every test the class `test`.
  if (classname === "" || classname === "test") return [...suites, name].join(" > ");
  const className =
    (/\.[cm]?[jt]sx?$/.test(classname) && project.relativePath(classname)) || classname;
  return classname === name ? className : `${className} > ${name}`;
}
