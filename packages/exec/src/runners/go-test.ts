// `go test` prints a line for each package, and with -v for each test.
import { randomUUID } from "node:crypto";
import { attempt } from "@raft-stress/system/attempt";
import { groupBy } from "@raft-stress/system/groups";
import { execa } from "execa";
import { joinReports } from "../runner-report.ts";
import { testsOfPackage } from "./go-package.ts";
import { splitAtWrapper } from "./go-wrapper.ts";
import type { Runner, Summary } from "./runner.ts";
import { matchCount } from "./sessions.ts";

/** The user's flags come later, and so take precedence, but -C must be the first. */
const withFlags = (command: string, flags: string) =>
  command.replace(/\bgo(?:\.exe)?["']? +test(?: +-C[ =](?:'.*?'|".*?"|\S+))?/, `$& ${flags}`);

export const goTest: Runner = {
  command: /^go test\b|^\S+ -test\./,
  /**
   * The key of Go's cache includes GODEBUG, in which Go ignores unknown settings. `-count=1` in
   * GOFLAGS would replace the flags of `go env -w`, be lost if a script sets GOFLAGS, and break a
   * Makefile's `go build $(GOFLAGS)`.
   */
  withoutCache() {
    const { GODEBUG } = process.env;
    return { GODEBUG: `${GODEBUG ? `${GODEBUG},` : ""}raftstressrun=${randomUUID()}` };
  },
  cacheAdvice: "Give go test -count=1",
  // With -count, Go does not store the output of every run either.
  withTestNames: (command) =>
    withFlags(command, process.env.GOFLAGS?.includes("-count") ? "-v" : "-v -count=1"),
  async namingVariables(cwd) {
    const { stdout = "" } = await execa("go", ["env", "GOFLAGS"], { cwd, reject: false });
    return { GOFLAGS: `${stdout} -v`.trim() };
  },
  withRaceDetector: (command) => withFlags(command, "-race"),
  advice: "--go DIR runs Go tests in a simulation, which is faster and replays each failure",
  readSummary(output, { command, isAlone, isCut, isFiltered, isScript }) {
    if (isAlone && / -c(?: |$)/.test(command) && output === "") return [{}];
    const isOnlyGo = isAlone && !command.includes(" -test.");
    const hasGotVerbose = isOnlyGo && !isScript && !command.includes("-v=false");
    const all = packagesIn(output);
    const executed = new Set(all.filter(({ isCached }) => !isCached).map(({ name }) => name));
    return all.map(({ text, line, name, isCached, hasFailed, isVerbosePass }): Partial<Summary> => {
      const isGo = isOnlyGo || isVerbosePass;
      const started = matchCount(text, /=== RUN {3}[^\s/]+$/gm);
      const ended = (result: string) =>
        matchCount(text, new RegExp(`--- ${result}: [^\\s/]+ \\(`, "g"));
      const [passed, skipped, packages] = [
        ended("PASS"),
        ended("SKIP"),
        Number(!started || isFiltered),
      ];
      // If Go's own exit status is 0, a test has printed this line.
      if (isGo && line.startsWith("FAIL")) return { passed: started - skipped, skipped };
      // The package counts as one failure, so all other tests that it has run count as passed.
      if (hasFailed)
        return { failed: 1, passed: Math.max(0, started - skipped - 1), skipped, packages };
      // A script may test a package twice.
      if (isCached) return { cached: Number(!executed.has(name)) };
      if (/\[no test/.test(line)) return {};
      const isVerbose = line === "" || isVerbosePass || hasGotVerbose;
      if (isCut || isFiltered || (started === 0 && (!isVerbose || /^Benchmark/m.test(text))))
        return { passed: 1, packages: 1 };
      const hasEnded = /PASS$/m.test(text) || ended("[A-Z]+") >= started;
      return { passed, skipped, unfinished: Number(!hasEnded) };
    });
  },
  readTests: (output, project) =>
    joinReports(packagesIn(output).map((each) => testsOfPackage(each, project))),
};

const packageLine = /^((?:ok {2}|FAIL|\? {3})\t\S+[\t ](?:[\d.]+s|\(cached\)|\[[a-z ]+\]).*)$/m;
const testBinaryLine = /^(?:=== RUN {3}|testing: warning: no tests to run$|--- FAIL: .*s\)$)/m;
/** A TestMain may exit with 0 after a failure. */
const endsWithFailure = /^--- FAIL: [\s\S]*^FAIL\n(?:coverage: .*\n)?(?![\s\S])/m;

function packagesIn(output: string) {
  return splitAtWrapper(output).flatMap(({ text, isVerbosePass }) =>
    splitAtPackages(text).map((each) => ({ ...each, isVerbosePass })),
  );
}

/**
 * The output of each package is followed by its line. A test binary on its own has no such line.
 */
function splitAtPackages(output: string) {
  const parts = withoutJson(output).split(packageLine);
  return parts.flatMap((text, i) => {
    const line = parts[i + 1] ?? "";
    if (i % 2 === 1 || (line === "" && !testBinaryLine.test(text))) return [];
    const failure = line === "" ? /^--- FAIL: (?![\s\S]*^PASS$)/m : endsWithFailure;
    const hasFailed = line.startsWith("FAIL") || failure.test(text);
    const name: string | undefined = line.split(/\s+/)[1];
    return { text, line, name, hasFailed, isCached: line.includes("\t(cached)") };
  });
}

/** Returns the text in the events of `go test -json`, which mixes those of several packages. */
function withoutJson(output: string): string {
  const lines = output.match(/^\{"(?:Time|ImportPath)":.*"Action":"(?:build-)?output".*\}$/gm);
  if (lines === null) return output;
  const events = lines.flatMap((line) => attempt(() => JSON.parse(line)) ?? []);
  // The compiler's errors are for `PACKAGE [PACKAGE.test]`.
  const byPackage = [
    ...groupBy(events, (it) => it.Package ?? it.ImportPath.split(" ")[0]).values(),
  ];
  return byPackage.map((all) => all.map(textOfEvent).join("")).join("\n");
}

interface OutputEvent {
  readonly Test?: string;
  readonly Output: string;
}

/** Restores the line that says which parallel test prints next. JSON has a field in its place. */
function textOfEvent({ Test, Output }: OutputEvent, index: number, all: OutputEvent[]): string {
  const previous = all[index - 1];
  const isNamed = Test === undefined || Test === previous?.Test || /^ *(?:===|---) /.test(Output);
  if (isNamed) return Output;
  return `${previous?.Output.endsWith("\n") ? "" : "\n"}=== NAME  ${Test}\n${Output}`;
}
