// Reads the line that `go test` prints for each package, and with -v those for its tests.
import { attempt } from "@raft-stress/system/attempt";
import { groupBy } from "@raft-stress/system/groups";
import { matchCount, type Summary, type SummaryReader } from "./counts.ts";

const packageLine = /^((?:ok {2}|FAIL|\? {3})\t\S+[\t ](?:[\d.]+s|\(cached\)|\[[a-z ]+\]).*)$/m;
const testBinaryLine = /^(?:=== RUN {3}|testing: warning: no tests to run$|--- FAIL: .*s\)$)/m;

export const readGoTest: SummaryReader = (printed, { command = "", program, isCut }) => {
  // The output of each package is followed by its line. A test binary on its own has no such line.
  const parts = withoutJson(printed).split(packageLine);
  const isOwnStatus = program === "go test";
  if (isOwnStatus && / -c(?: |$)/.test(command) && printed === "") return [{}];
  // See `withRunnerArguments`.
  const isVerbose = isOwnStatus && !command.includes("-v=false");
  const freshLines = parts.filter((line, i) => i % 2 === 1 && !isCached(line));
  const executed = new Set(freshLines.map(packageOf));
  return parts.flatMap((text, i): Partial<Summary> | [] => {
    const line = parts[i + 1] ?? "";
    if (i % 2 === 1 || (line === "" && !testBinaryLine.test(text))) return [];
    // A TestMain may exit with 0 after a failure.
    if (
      /^--- FAIL: [\s\S]*^FAIL\n(?:coverage: .*\n)?(?![\s\S])/m.test(text) &&
      line.startsWith("ok")
    )
      return failedPackage(text, 1);
    // If Go's own exit status is 0, a test has printed this.
    if (line === "" ? /^--- FAIL: [\s\S]*^FAIL$/m.test(text) : line.startsWith("FAIL"))
      return failedPackage(text, Number(!isOwnStatus));
    // A script may test a package twice.
    if (isCached(line)) return executed.has(packageOf(line)) ? [] : { cached: 1 };
    if (/\[no test/.test(line)) return {};
    return isCut ? { passed: 1 } : testsIn(text, isVerbose || line === "");
  });
};

const isCached = (line: string) => line.includes("\t(cached)");
const packageOf = (line: string) => line.split(/\s+/)[1];

/** The package counts as one failure, so all other tests that it has run count as passed. */
function failedPackage(text: string, failed: number): Partial<Summary> {
  const { skipped = 0 } = testsIn(text, true);
  return { failed, skipped, passed: Math.max(0, startedIn(text) - skipped - failed) };
}

const startedIn = (text: string) => matchCount(text, /=== RUN {3}[^\s/]+$/gm);

function testsIn(text: string, isVerbose: boolean): Partial<Summary> {
  const started = startedIn(text);
  if (started === 0) return { passed: Number(!isVerbose || /^Benchmark/m.test(text)) };
  const ended = (result: string) =>
    matchCount(text, new RegExp(`--- ${result}: [^\\s/]+ \\(`, "g"));
  const hasEnded = /PASS$/m.test(text) || ended("[A-Z]+") >= started;
  return { passed: ended("PASS"), skipped: ended("SKIP"), unfinished: Number(!hasEnded) };
}

/** Returns the text in the events of `go test -json`, which mixes those of several packages. */
function withoutJson(output: string): string {
  const lines = output.match(/^\{"Time":.*"Action":"output".*\}$/gm);
  if (lines === null) return output;
  const events = lines.flatMap((line) => attempt(() => JSON.parse(line)) ?? []);
  const byPackage = [...groupBy(events, (event) => event.Package).values()];
  return byPackage.map((all) => all.map((event) => event.Output).join("")).join("\n");
}
