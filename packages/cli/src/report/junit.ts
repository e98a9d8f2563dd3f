import { causesOf, type Tally, type TestTally } from "../results/tally.ts";
import { plainText } from "../terminal/plain-text.ts";
import { causeBlock } from "./cause-block.ts";
import type { ClosingOptions } from "./closing.ts";

/**
 * Formats the results as JUnit XML, in the subset that both Jenkins and GitLab read. Each test is a
 * test case. A failed one has one failure, which lists all causes.
 */
export function junitReport(tally: Tally, options: ClosingOptions): string {
  const failed = tally.tests.filter((test) => test.failed > 0).length;
  // Without a failure, tests that never finished are why the command fails.
  const unfinished = failed === 0 ? (options.unfinished ?? []) : [];
  const skipped = tally.tests.filter(isSkipped).length - unfinished.length;
  const totals =
    `tests="${tally.tests.length}" failures="${failed}" errors="${unfinished.length}" ` +
    `time="${options.wallSeconds.toFixed(3)}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="raft-stress" ${totals}>`,
    `  <testsuite name="raft-stress" ${totals} skipped="${skipped}">`,
    ...tally.tests.flatMap((test) => testCase(test, { ...options, unfinished })),
    "  </testsuite>",
    "</testsuites>",
  ].join("\n");
}

function isSkipped({ total }: TestTally): boolean {
  return total === 0;
}

function testCase(tally: TestTally, options: ClosingOptions): readonly string[] {
  const { test, failed, total, real, causes } = tally;
  const suite = test.part === "" ? test.suite : `${test.suite}.${test.part}`;
  const start =
    `    <testcase classname="${attribute(suite)}" name="${attribute(test.name)}" ` +
    `time="${real.sum.toFixed(3)}"`;
  if (options.unfinished?.includes(test.name))
    return [`${start}><error message="no run of this test has finished"/></testcase>`];
  if (failed === 0) return [isSkipped(tally) ? `${start}><skipped/></testcase>` : `${start}/>`];
  const found = [...causes.values()].toSorted((a, b) => b.count - a.count);
  const [main] = found;
  const message =
    `${failed} of ${total} runs failed: ` + `${found.map(({ cause }) => cause).join("; ")}`;
  const blocks = causesOf({ tests: [tally] })
    .toSorted((a, b) => b.count - a.count)
    .map((cause) => causeBlock(cause, options).join("\n"));
  return [
    `${start}>`,
    `      <failure message="${attribute(message)}" ` +
      `type="${main!.shortest.outcome}">${escaped(blocks.join("\n\n"))}</failure>`,
    "    </testcase>",
  ];
}

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

/** Escapes the text of an element, and replaces characters that are not allowed in XML. */
function escaped(text: string): string {
  return plainText(text)
    .replaceAll(/[\uD800-\uDFFF\uFFFE\uFFFF]/gu, "\uFFFD")
    .replaceAll(/[&<>"]/g, (character) => entities[character]!);
}

/** Escapes an attribute. XML parsers would replace its line breaks and tabs with spaces. */
function attribute(text: string): string {
  return escaped(text).replaceAll("\n", "&#10;").replaceAll("\t", "&#9;");
}
