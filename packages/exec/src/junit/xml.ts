// Parses the JUnit XML that a command writes to the path of `{junit}`.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorReason } from "@raft-stress/system/exit-codes";
import { plainText } from "@raft-stress/system/plain-text";
import { decode } from "@raft-stress/system/text-file";
import type { parseXml, XmlElement } from "@rgrove/parse-xml";

/** The whole document is held in memory, and parsing it delays the other runs. */
const maxMegabytes = 32;

/** Returns the tests in a report, or the reason why the report is unusable. */
export type JunitReader = (path: string) => readonly TestCase[] | string;

/**
 * Loads the XML parser, which other commands do not need. It does not expand a document's entities.
 */
export async function junitReader(): Promise<JunitReader> {
  const { parseXml: parse } = await import("@rgrove/parse-xml");
  return (path) => {
    try {
      const roots = reportFiles(path).map((file) => rootOf(file, parse));
      // Failsafe and TestNG write other XML files to the same directory.
      const suites = roots.filter(({ name }) => /^testsuites?$/.test(name));
      if (suites.length > 0) return suites.flatMap((suite) => testCasesIn(suite));
      return `its root is <${roots[0]!.name}>, expected <testsuites> or <testsuite>`;
    } catch (error) {
      return errorReason(error);
    }
  };
}

/** Maven and Gradle write a directory with a report for each class. */
function reportFiles(path: string): readonly string[] {
  const found = statSync(path, { throwIfNoEntry: false });
  const paths = found?.isDirectory()
    ? readdirSync(path, { recursive: true, encoding: "utf8" })
        .filter((name) => name.endsWith(".xml"))
        .map((name) => join(path, name))
    : [path];
  const files = found ? paths.filter((file) => statSync(file).isFile()) : [];
  if (files.length === 0) throw new Error("the command wrote nothing to {junit}");
  if (files.reduce((sum, file) => sum + statSync(file).size, 0) > maxMegabytes * 1024 ** 2)
    throw new Error(`it has more than ${maxMegabytes} MB; leave the output of tests out of it`);
  return files;
}

function rootOf(file: string, parse: typeof parseXml): XmlElement {
  // XML forbids control characters, but runners copy colours and other output into it.
  const text = plainText(decode(readFileSync(file)).replace(/&#(?:27|x1b);/gi, "\u001b")).trim();
  if (text === "") throw new Error("it is empty");
  try {
    return parse(text).root!;
  } catch (error) {
    throw new Error(`it is not valid XML: ${(error as Error).message.split("\n", 1)[0]}`);
  }
}

export function childrenOf(parent: XmlElement, ...names: readonly string[]): readonly XmlElement[] {
  return parent.children.filter(
    (child): child is XmlElement => "attributes" in child && names.includes(child.name),
  );
}

export const failuresOf = (element: XmlElement) => childrenOf(element, "failure", "error");

export interface TestCase {
  readonly element: XmlElement;
  /** The names of the enclosing suites, outermost first. */
  readonly suites: readonly string[];
}

function testCasesIn(suite: XmlElement, outer: readonly string[] = []): readonly TestCase[] {
  const { name, failures, errors } = suite.attributes;
  const suites = suite.name === "testsuite" && name ? [...outer, name] : outer;
  const cases = [
    // A suite has a failure of its own if its set-up fails.
    ...(failuresOf(suite).length > 0 ? [{ element: suite, suites: outer }] : []),
    ...childrenOf(suite, "testcase").map((element) => ({ element, suites })),
    ...childrenOf(suite, "testsuite", "testsuites").flatMap((each) => testCasesIn(each, suites)),
  ];
  const countsFailures = Number(failures) > 0 || Number(errors) > 0;
  // Surefire's totals include the failed attempts of tests that eventually passed.
  const hasFailed = ({ element }: TestCase) =>
    childrenOf(element, "failure", "error", "flakyFailure", "flakyError").length > 0;
  if (countsFailures && !cases.some(hasFailed))
    throw new Error(`<${suite.name}> counts failures or errors, but none of its tests has one`);
  return cases;
}
