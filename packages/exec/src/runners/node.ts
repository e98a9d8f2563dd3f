import {
  failuresIn,
  failuresOfProcess,
  joinFailures,
  narrowFailures,
} from "../failures/failures.ts";
import { amendTests } from "../junit/cases.ts";
import { sections } from "../runner-report.ts";
import type { Runner } from "./runner.ts";
import { after, before, matchCount, sessions } from "./sessions.ts";

export const mocha: Runner = {
  command: /^mocha\b/,
  readSummary: sessions({
    summary: /^ {2}\d+ passing \(\d+\w+\)(?:\n {2}\d+ (?:pending|failing))*$/,
    count: (text) => ({
      passed: before(text, "passing"),
      failed: before(text, "failing"),
      skipped: before(text, "pending"),
    }),
  }),
};

export const ava: Runner = {
  command: /^ava\b/,
  readSummary: sessions({
    summary: /^ {2}\d+ tests? (?:passed|failed|skipped|todo)(?:\n {2}\d+ [a-z ]+)*$/,
    count: (text) => ({
      passed: before(text, "tests? passed", "known failure"),
      failed: before(text, "tests? failed", "uncaught", "unhandled"),
      skipped: before(text, "tests? skipped", "tests? todo"),
    }),
  }),
};

const tapResults = sessions({
  summary: /^(?:not )?ok \d+\b.*/,
  count: (text) => ({
    [/# (?:skip|todo)/i.test(text) ? "skipped" : text.startsWith("ok") ? "passed" : "failed"]: 1,
  }),
});

export const tap: Runner = {
  readSummary: (output, source) => (/^1\.\.\d+$/m.test(output) ? tapResults(output, source) : []),
};

const nodeSessions = sessions({
  summary: /^[#ℹ] tests \d+(?:\n[#ℹ] \w+ +\d+)+/,
  count: (text) => ({
    passed: after(text, "pass"),
    failed: after(text, "fail", "cancelled"),
    skipped: after(text, "skipped", "todo"),
  }),
});

const filter = / --test-(?:(?:name|skip)-pattern|only)\b/;

export const nodeTest: Runner = {
  command: /^(?:node|tsx) (?:.* )?--test(?: |$)/,
  repeats: tap,
  filter,
  readSummary(output, source) {
    // Since Node 22, a file whose tests a filter has all excluded counts as one passing test.
    const files = matchCount(output, /^(?:✔|ok \d+ -) \S+\.[cm]?[jt]s(?: \([\d.]+ms\))?$/gm);
    const excluded = files > 0 && filter.test(source.command) ? [{ passed: -files }] : [];
    const found = nodeSessions(output, source);
    return found.length > 0 ? [...found, ...excluded] : [];
  },
  junitOutput: /^ℹ duration_ms /m,
  amendJunit(report, output, project) {
    // The `spec` reporter prints the output of a file just before its result.
    const results = sections(output, /^ *[✔✖▶ℹ﹣⚠] (.*?)(?: \([\d.]+ms\).*)?$(?:\n {2}.*)*/gm);
    const amended = amendTests(report, ({ element, failure }) => {
      // If the process of a test file fails, the file itself is reported as a failed test.
      if (!failure || !/cause: 'test failed',\s+exitCode: /.test(element.text)) return false;
      const index = results.findIndex(({ title }) => title === element.attributes.name);
      const text = index === 0 ? output.split(results[0]!.heading, 1)[0] : results[index - 1]?.body;
      const signal = /signal: '(\w+)'/.exec(element.text)?.[1];
      const found = failuresOfProcess(text ?? "", signal, project);
      return { failure: joinFailures(narrowFailures(failure, found)) };
    });
    // The report lists a test with subtests only as a suite, and so omits its own failure.
    const parents = sections(
      output.split(/^✖ failing tests:$/m)[1] ?? "",
      /^(?:test at .*\n)?[✖⚠] (.*?)(?: \([\d.]+ms\))?$/gm,
    ).flatMap(({ title, body }) => {
      const child = report.cases.find(({ suites }) => suites.includes(title));
      if (child === undefined || /^\s*'\d+ subtests? failed'/.test(body)) return [];
      const { element, suites } = child;
      const name = suites.slice(0, suites.indexOf(title) + 1).join(" > ");
      return { element, suites, name, failure: joinFailures(failuresIn(body, project)) };
    });
    return { ...amended, cases: [...amended.cases, ...parents] };
  },
};
