// Parses failures other than test messages: panics, data races and the reports of test frameworks.
import {
  causeOf,
  idAt,
  lateLogCause,
  type NewFailure,
  nonEmpty,
  positionText,
  runFailure,
  type Site,
  withDescription,
  withFormer,
  withFurtherFailures,
} from "@raft-stress/results";
import {
  belowFirstPanic,
  callsIn,
  type GoFrame,
  innermost,
  isGoFrame,
  moduleFrames,
} from "./frames.ts";
import { parseGoroutines } from "./goroutines.ts";
import { labFatal } from "./lab-fatal.ts";
import { isNetwork, siteOf, stackSites } from "./sites.ts";

/**
 * Returns `panic: MESSAGE` or `fatal error: MESSAGE` of a Go program, with the innermost function
 * that is not Go's own.
 */
export function goPanic(output: string): NewFailure | undefined {
  const offset = goPanicOffset(output);
  if (offset === -1) return undefined;
  const text = output.slice(offset);
  const line = text.slice(0, text.search(/$/m));
  const message = line.replace(/ \[recovered(?:, repanicked)?\]$/, "");
  const { frames = [], closedAt } = parseGoroutines(text)[0] ?? {};
  // The goroutine may have recovered from the closed channel, and be panicking for another reason.
  const closer = closedAt && message.includes("closed channel") ? [closedAt] : [];
  const panicSites = stackSites(belowFirstPanic(frames));
  const sites = panicSites.toSpliced(1, 0, ...closer.map((frame) => siteOf("closed", frame)));
  const found = withoutLateText(causeOf(message, innermost(callsIn(text))));
  return { ...found, sites: nonEmpty(sites) };
}

/** A goroutine that outlives its test is one bug, whatever it logs then, and wherever. */
function withoutLateText(failure: NewFailure): NewFailure {
  const cause = lateLogCause(failure.cause);
  if (cause === undefined) return failure;
  return withFormer(
    withDescription(failure, { id: { message: cause }, cause }),
    "lateLog",
    failure,
  );
}

/**
 * Returns the offset of the panic or fatal error that ended the program; -1 if there is none.
 * Stacks follow it. A program may print the same line for a panic that it has recovered from.
 */
export function goPanicOffset(output: string): number {
  const stacksOffset = output.lastIndexOf("\ngoroutine ");
  if (stacksOffset === -1 && output.includes("--- FAIL: ")) return -1;
  const before = stacksOffset === -1 ? output : output.slice(0, stacksOffset);
  const offset = [...before.matchAll(/^(?:panic|fatal error): /gm)].at(-1)?.index ?? -1;
  // After a test has failed, its other goroutines often fail in the same way a moment later.
  const isEcho = /^panic: (?:Fail|Log) in goroutine after /.test(before.slice(offset));
  return isEcho && before.slice(0, offset).includes("--- FAIL: ") ? -1 : offset;
}

/**
 * Matches the start of a race report, but not one that is quoted (indented) in a test's message.
 */
export const raceReport = /^(?:\S.*)?WARNING: DATA RACE\r?$/m;

/** Matches the panic with which a test binary ends at its time limit. */
export const timeoutPanic = /^panic: test timed out after /m;

/** Race reports beyond this number are ignored. Go prints each pair of stacks only once. */
const maxRaces = 100;

/** Returns the first data race, with the other ones as `further`. */
export function goRace(output: string): NewFailure | undefined {
  const reports = output.split(raceReport, maxRaces + 1).slice(1);
  const races = reports.map((report) => raceIn(report.split("==================", 1)[0]!));
  const [first, ...further] = races.filter(
    (race, i) => races.findIndex(({ cause }) => cause === race.cause) === i,
  );
  const others = further.map((race) => runFailure({ ...race, kind: "other" }));
  return first && withFurtherFailures(first, others);
}

/** The cause has the two accesses in alphabetical order, because Go may report either one first. */
function raceIn(report: string): NewFailure {
  const accesses = report.split("\n\n", 2).map((text) => ({
    role: /^(?:Previous )?(?:atomic )?write /im.test(text) ? "write" : "read",
    calls: callsIn(text),
    goroutine: / by goroutine (\d+):/.exec(text)?.[1],
  }));
  const byText = new Map(
    accesses
      .flatMap(({ calls }) => innermost(calls) ?? [])
      .map((position) => [positionText(position), position]),
  );
  const places = [...byText.keys()].sort();
  const sites = accesses.flatMap(({ role, calls }) => {
    const frame = moduleFrames(calls)[0] ?? calls.find((call) => !isGoFrame(call));
    if (frame === undefined) return [];
    // The course's encoder and network only access what their caller has passed to them.
    const caller = moduleFrames(calls).find(({ file }) => !/\/lab(?:gob|rpc)\//.test(file));
    if (caller && caller !== frame) return [siteOf(role, frame), siteOf("from", caller)];
    // The bug is often in a caller that should not run at the same time.
    const outer = moduleFrames(calls)
      .slice(1, 3)
      .filter((call) => !isNetwork(call));
    const callers = outer.map((call) => siteOf("from", call).place);
    return [{ ...siteOf(role, frame), ...(callers.length > 0 && { callers }) }];
  });
  const cause = places.length === 0 ? "data race" : `data race in ${places.join(" and ")}`;
  const id = idAt("data-race", ...places.map((text) => byText.get(text)));
  const inLibrary = accesses
    .filter(({ calls }) => calls.every(isGoFrame))
    .flatMap(({ calls, goroutine }) => librarySites(calls, creatorOf(goroutine, report)));
  const distinct = new Map(inLibrary.map((site) => [site.place, site]));
  return { id, cause, reason: cause, sites: [...sites, ...distinct.values()] };
}

function creatorOf(goroutine: string | undefined, report: string): readonly GoFrame[] {
  const stack = report.split("\n\n").find((text) => text.startsWith(`Goroutine ${goroutine} `));
  return callsIn(stack ?? "");
}

/**
 * An access may be on a goroutine of the standard library, as when net/rpc decodes a reply. Returns
 * what that goroutine does, and the user's lines that have started it.
 */
function librarySites(calls: readonly GoFrame[], creator: readonly GoFrame[]): readonly Site[] {
  const outermost = calls.findLast(({ name }) => !/\.gowrap\d+$/.test(name));
  const start = stackSites(creator, "start").slice(0, 2);
  if (outermost === undefined || start.length === 0) return [];
  return [siteOf("in", outermost), ...start];
}

/** Reports whether the output shows that a Go test has already failed. */
export function hasFailed(output: string): boolean {
  return labFatal(output) !== undefined || /^\s*--- FAIL: |^WARNING: DATA RACE/m.test(output);
}

/** Parses the first `[FAILED] MESSAGE` of Ginkgo, and the position below it. */
export function ginkgoFailure(output: string): NewFailure | undefined {
  const offset = output.search(/^ {2}\[(?:FAILED|PANICKED|TIMEDOUT)\] (?!in \[)/m);
  const rest = offset === -1 ? "" : output.slice(offset);
  const found = /^ {2}In \[[^\]]*\] at: (?:.*\/)?([^/]+\.go:\d+)/m.exec(rest);
  if (!found) return undefined;
  const message = rest.slice(rest.indexOf("] ") + 2, found.index).replaceAll(/\s+/g, " ");
  return causeOf(message.trim(), { location: found[1] });
}
