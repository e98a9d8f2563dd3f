// Reads the message and the line of a failure from the text that a runner has for one test.

import { anyCause } from "@raft-stress/go/diagnose";
import { causeOf, type RunFailure } from "@raft-stress/harness/failure";
import { shownPath } from "@raft-stress/harness/results";
import { readLines } from "../../../fingerprint/anchor.ts";
import { placesIn } from "../../../fingerprint/message.ts";
import type { Project } from "../../../fingerprint/project.ts";
import { noMessage } from "../../../results/cause-count.ts";
import { sections } from "./report.ts";

interface Place {
  readonly file: string;
  readonly line: number;
}

interface Message {
  /** The first line is the headline. */
  readonly text: string;
  /** The innermost first. */
  readonly stack: readonly Place[];
}

const maxExcerptLines = 4;

/** Returns at least one failure. `summary`: the runner's short form of the message. */
export function failuresIn(text: string, project: Project, summary = ""): readonly RunFailure[] {
  // Go's output needs its own reader. Tools such as gotestsum copy it into their reports.
  const found = anyCause(text);
  if (found && /^\s*--- FAIL: /m.test(text)) return [{ kind: "failed", ...found }];
  const messages = rustPanics(text) ?? pythonError(text) ?? [errorWithStack(text, summary)];
  return messages.map((message, i) => {
    const failure = failureOf(message, project);
    const hasFormer = i === 0 && found !== undefined && found.id.location !== undefined;
    return hasFormer ? { ...failure, formerCause: found.cause } : failure;
  });
}

/** Returns the first failure, with the other distinct ones as `further`. */
export function joinFailures(failures: readonly RunFailure[]): RunFailure | undefined {
  const byCause = new Map<string, RunFailure>();
  for (const { further = [], ...failure } of failures)
    for (const each of [failure, ...further])
      if (!byCause.has(each.cause)) byCause.set(each.cause, each);
  const [first, ...further] = byCause.values();
  return further.length === 0 ? first : { ...first!, further };
}

/** Returns the line at a place, if that is in the user's own code. */
export function siteOf(role: string, { file, line }: Place, project: Project) {
  const path = project.find(file);
  if (path === undefined) return undefined;
  const source = readLines(path)[line - 1]?.trim().slice(0, 200);
  return { role, place: `${shownPath(path)}:${line}`, ...(source && { source }) };
}

function failureOf({ text, stack }: Message, project: Project): RunFailure {
  const [headline, ...rest] = text.split("\n").filter((line) => line.trim() !== "");
  const own = stack.filter(({ file }) => project.find(file) !== undefined);
  const excerpt = excerptOf(rest);
  const sites = own.slice(0, 3).map((each, i) => siteOf(i === 0 ? "at" : "from", each, project)!);
  const locations = locationsIn(own.length > 0 ? own : stack.slice(0, 1), project);
  const { id, cause, reason } = causeOf(headline ?? noMessage.cause, {
    location: locations.join(" from ") || undefined,
  });
  const location = locations.join(", ") || undefined;
  return {
    kind: "failed",
    id: headline ? { ...id, location } : location ? { location } : { check: noMessage.check },
    cause,
    reason,
    ...(excerpt.length > 0 && { excerpt }),
    ...(sites.length > 0 && { sites }),
  };
}

/** A helper of the tests fails at one line for all its callers, so the outermost one is added. */
function locationsIn(stack: readonly Place[], project: Project): readonly string[] {
  const [inner, ...callers] = new Set(
    stack.map(
      ({ file, line }) => `${project.fromRoot(file) ?? file.replace(/.*[\\/]/, "")}:${line}`,
    ),
  );
  if (inner === undefined) return [];
  return callers.length > 0 && /test|spec/i.test(inner) ? [inner, callers.at(-1)!] : [inner];
}

function excerptOf(all: readonly string[]): readonly string[] {
  // Of a diff, only the changed lines fit.
  const lines = all[0] === "- Expected" ? all.filter((line) => /^[-+]/.test(line)) : all;
  const excerpt = lines.slice(0, maxExcerptLines).map((line) => line.slice(0, 200));
  return lines.length > maxExcerptLines ? [...excerpt, "..."] : excerpt;
}

/** The first panic usually causes the others. It may be expected, so the last one counts, too. */
function rustPanics(text: string): readonly Message[] | undefined {
  const panics = sections(text, /^ *thread '.*' (?:\(\d+\) )?panicked at (.+:\d+):\d+:\n/gm);
  if (panics.length === 0) return undefined;
  return [panics[0]!, panics.at(-1)!].map(({ title, body }) => ({
    text: `panic: ${body.split(/^(?:stack backtrace:|note: run with|$)/m, 1)[0]}`,
    stack: placesOf(title, /^(.+):(\d+)$/g),
  }));
}

const chainedException = /^(?:During handling of the above|The above exception was).*:$/m;

/** Reads the last exception in a traceback of pytest, or in one of Python itself. */
function pythonError(chain: string): readonly Message[] | undefined {
  const text = chain.split(chainedException).at(-1)!;
  const marked = [...text.matchAll(/^E {3,}(.*)$/gm)].map(([, line]) => line);
  if (marked.length > 0) {
    const stack = placesOf(text, /^(?!E )([^\s>].*?\.py):(\d+):(?: |$)/gm).toReversed();
    return [{ text: marked.join("\n"), stack }];
  }
  const [, trace] = text.split(/^Traceback \(most recent call last\):\n/m);
  if (trace === undefined) return undefined;
  const stack = placesOf(trace, /^ {2}File "(.+)", line (\d+)/gm).toReversed();
  return [{ text: trace.slice(trace.search(/^\S/m)), stack }];
}

/** A frame of Node, vitest or Java: `at f (a.js:1:2)`, `❯ f a.ts:1:2`, `at A.f(A.java:1)`. */
const frame =
  /^[ \t]*(?:at|❯) (?:.*\(|.*? )??(?:file:\/\/)?([^\s(]+\.\w+):(\d+)(?::\d+)?\)?(?: \{)?$/gm;

function errorWithStack(text: string, summary: string): Message {
  const stack = placesOf(text, frame);
  const message = (
    stack.length > 0 ? text.slice(0, text.search(/^[ \t]*(?:at|❯) /m)) : text
  ).trim();
  // Node joins the lines of its summary.
  const repeatsSummary = message.split("\n", 1)[0]!.includes(/^.{0,30}/.exec(summary)![0]);
  // Some runners give every failure the same summary, such as "Failed".
  const isGeneral = /^(?:test )?(?:fail\w*|error)\W*$/i.test(summary) && message !== "";
  return {
    text: repeatsSummary || isGeneral ? message : `${summary}\n${message}`,
    stack: stack.length > 0 ? stack : placesIn(text.slice(0, 10_000)),
  };
}

function placesOf(text: string, pattern: RegExp): readonly Place[] {
  return [...text.matchAll(pattern)].map(([, file, line]) => ({ file: file!, line: Number(line) }));
}
