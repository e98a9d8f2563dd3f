import { failuresOfProcess, joinFailures } from "../failures/failures.ts";
import { amendTests } from "../junit/cases.ts";
import { childrenOf } from "../junit/xml.ts";
import { sections } from "../runner-report.ts";
import type { Runner } from "./runner.ts";
import { after, before, matchCount, sessions } from "./sessions.ts";

export const googleTest: Runner = {
  command: / --gtest_/,
  readSummary: sessions({
    start: /^\[={10}\] Running \d+ test/,
    summary: /^\[={10}\] \d+ tests? from .* ran\..*(?:\n\[ {2}(?:PASSED|SKIPPED|FAILED) +\] .*)+/,
    count: (text) => ({
      passed: after(text, "PASSED"),
      failed: after(text, "FAILED"),
      skipped: after(text, "SKIPPED"),
    }),
  }),
};

const resultLine = /^(?:[\d /]+)? Test +#\d+: (.+?) \.+ *(Passed|.*\*\*\*.*?) +[\d.]+ sec$/gm;

export const ctest: Runner = {
  command: /^ctest\b/,
  repeats: googleTest,
  readSummary(output) {
    const summaries = output.match(/^\d+% tests passed.* out of \d+$|^No tests were found!!!$/gm);
    if (summaries === null) return [];
    const attempts = (result: string) =>
      matchCount(output, new RegExp(String.raw` Test +#\d+: .*\*\*\*${result}`, "g"));
    const failed = summaries.reduce((sum, text) => sum + before(text, "tests failed"), 0);
    const total = summaries.reduce((sum, text) => sum + after(text, "out of"), 0);
    const [skipped, retried] = [attempts("Skipped"), attempts("(?!Skipped|Not Run)")];
    return [{ passed: Math.max(0, total - failed - skipped), failed, skipped, retried }];
  },
  junitOutput: /^\d+% tests passed, /m,
  amendJunit(report, output, project) {
    // With `--repeat until-pass`, the report has only the last attempt.
    const failedAttempts = new Map(
      sections(output, resultLine)
        .filter(({ heading }) => /\*\*\*(?!Skipped|Not Run)/.test(heading))
        .map(({ title, body }) => [title, body.split(/^ +Start +\d+: /m, 1)[0]!]),
    );
    const failureIn = (text: string, ending?: string) =>
      joinFailures(failuresOfProcess(text, ending, project));
    return amendTests(report, ({ element }) => {
      const { status, name = "" } = element.attributes;
      // A test that cannot be started has failed, although the report lists it as skipped.
      const why = childrenOf(element, "skipped")[0]?.attributes.message ?? "";
      if (status === "notrun" && /^(?:Unable|Required|Fixture|Failed|Insufficient)/.test(why))
        return { failure: failureIn("", why), isSkipped: false };
      const printed = status === "run" ? failedAttempts.get(name) : undefined;
      return printed !== undefined && { retried: failureIn(printed) };
    });
  },
};
