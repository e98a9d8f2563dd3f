// Reads the JUnit XML that a command writes to the path of `{junit}`.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { plainText } from "@raft-stress/harness/results";
import type { parseXml, XmlElement } from "@rgrove/parse-xml";
import type { Project } from "../../../fingerprint/project.ts";
import type { CaseResult } from "../../../results/run-result.ts";
import { whyNotWritten } from "../../../terminal/exit-codes.ts";
import { decode } from "../../../terminal/text-file.ts";
import { failuresIn, joinFailures } from "./failures.ts";

/** The whole document is held in memory, and parsing it delays the other runs. */
const maxMegabytes = 32;

/** Returns the tests in a report, or a clause that says why it cannot be used. */
export type JunitReader = (path: string) => readonly CaseResult[] | string;

/** Loads the parser, which other commands do not need. It expands no entities of a document. */
export async function junitReader(project: Project): Promise<JunitReader> {
  const { parseXml: parse } = await import("@rgrove/parse-xml");
  return (path) => {
    let elements: readonly TestCase[];
    try {
      elements = reportFiles(path).flatMap((file) => testCasesIn(rootOf(file, parse)));
    } catch (error) {
      return whyNotWritten(error);
    }
    return resultsOf(elements, project);
  };
}

/** Maven and Gradle write a folder with a report for each class. */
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
  let root: XmlElement;
  try {
    root = parse(text).root!;
  } catch (error) {
    throw new Error(`it is not valid XML: ${(error as Error).message.split("\n", 1)[0]}`);
  }
  if (/^testsuites?$/.test(root.name)) return root;
  throw new Error(`its root is <${root.name}>, expected <testsuites> or <testsuite>`);
}

function childrenOf(parent: XmlElement, ...names: readonly string[]): readonly XmlElement[] {
  return parent.children.filter(
    (child): child is XmlElement => "attributes" in child && names.includes(child.name),
  );
}

const failuresOf = (element: XmlElement) => childrenOf(element, "failure", "error");

interface TestCase {
  readonly element: XmlElement;
  /** The names of the suites around it, the outermost first. */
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
  if (countsFailures && cases.every(({ element }) => failuresOf(element).length === 0))
    throw new Error(`<${suite.name}> counts failures or errors, but none of its tests has one`);
  return cases;
}

function resultsOf(cases: readonly TestCase[], project: Project): readonly CaseResult[] {
  const results: CaseResult[] = [];
  for (const { element, suites } of cases) {
    const name = nameOf(element, suites, project).replaceAll(/\s/g, " ");
    const failures = failuresOf(element).flatMap(({ text, attributes }) =>
      failuresIn(text, project, attributes.message),
    );
    // pytest repeats a failed test whose teardown fails, too.
    const isRepeated = results.at(-1)?.name === name && childrenOf(element, "error").length > 0;
    const first = isRepeated && results.at(-1)!.failure ? results.pop() : undefined;
    const failure = joinFailures([...(first ? [first.failure!] : []), ...failures]);
    const { time = "", status = "" } = element.attributes;
    // pytest leaves out the name of a test that it has aborted.
    const isSkipped =
      element.attributes.name === undefined ||
      childrenOf(element, "skipped").length > 0 ||
      /notrun|disabled/.test(status);
    const seconds = first?.seconds ?? Number.parseFloat(time);
    results.push({
      name,
      failure,
      isSkipped: isSkipped && !failure,
      seconds: Number.isFinite(seconds) && seconds >= 0 ? seconds : undefined,
    });
  }
  return results;
}

/** Tests of pytest and vitest get the names that they have in the output of these runners. */
function nameOf({ attributes }: XmlElement, suites: readonly string[], project: Project): string {
  const { name = "a test without a name", classname = "" } = attributes;
  // Node's runner gives every test the class `test`.
  if (classname === "" || classname === "test") return [...suites, name].join(" > ");
  const parts = classname.split(".");
  for (let length = parts.length; length > 0 && suites[0] === "pytest"; length--) {
    const file = project.fromRoot(`${parts.slice(0, length).join("/")}.py`);
    if (file !== undefined) return [file, ...parts.slice(length), name].join("::");
  }
  const owner = (/\.[cm]?[jt]sx?$/.test(classname) && project.fromRoot(classname)) || classname;
  return classname === name ? owner : `${owner} > ${name}`;
}
