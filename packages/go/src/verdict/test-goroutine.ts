// Finds the goroutine of a test among those of its process.

import type { CodePosition, Site } from "@raft-stress/harness/failure";
import type { Frame } from "./frames.ts";
import { innermost, innermostText, isOfGo } from "./frames.ts";
import { type Goroutine, isIn, parseGoroutines } from "./goroutines.ts";
import { stackSites } from "./sites.ts";

/** Returns the goroutines at the end of a run, without stacks that the test has printed itself. */
export function lastGoroutines(output: string): readonly Goroutine[] {
  const starts = [...output.matchAll(/^(?:panic: test timed out after |SIGQUIT: )/gm)];
  return parseGoroutines(output.slice(starts[0]?.index));
}

/** Reports whether a goroutine waits for subtests, for a bubble, or for its turn to run. */
function waitsForTests({ frames }: Goroutine): boolean {
  const inner = frames.findIndex((frame) => !isOfGo(frame));
  const waits = /^testing(?:\.\(\*T\)\.(?:Run|Parallel)|\/synctest\.(?:Test|Run))$/;
  return inner === -1 || frames.slice(0, inner).some(({ name }) => waits.test(name));
}

/**
 * Returns the goroutine in which a test is. If the test waits for a subtest, that is the subtest's.
 * Undefined if the stacks lack the test.
 */
export function testGoroutine(all: readonly Goroutine[], test: string): Goroutine | undefined {
  const [top] = test.split("/") as [string];
  const isOfTest = ({ name }: Frame) => name.endsWith(`.${top}`) || name.includes(`.${top}.`);
  const named = all.filter(({ frames }) => frames.some(isOfTest));
  // The main goroutine calls tRunner, too. An example has no tRunner.
  const runsTest = (each: Goroutine) =>
    isIn(each, "testing.tRunner") && !isIn(each, "testing.runTests");
  const candidates = [...named.filter(runsTest), ...all.filter(runsTest), ...named];
  return candidates.find((each) => !waitsForTests(each)) ?? named[0];
}

/** Leaves out the frames of labrpc: a test waits in the function that uses the network. */
function framesOfTest({ frames }: Goroutine): readonly Frame[] {
  return frames.filter(({ file }) => !file.endsWith("/labrpc.go"));
}

/**
 * Returns where a test is: `, the test waits (chan receive) in raft.TestBasic (lab_test.go:17)`.
 * Empty if that is not known.
 */
export function whereIs(own: Goroutine | undefined): string {
  const place = own && innermostText(framesOfTest(own));
  if (own === undefined || place === undefined) return "";
  return `, the test ${own.state.startsWith("run") ? "is" : `waits (${own.state})`} in ${place}`;
}

/** Returns the position that `whereIs` names. */
export function testPosition(own: Goroutine | undefined): CodePosition | undefined {
  return own && innermost(framesOfTest(own));
}

/** Returns the lines at which a test is. */
export function testSites(own: Goroutine | undefined): readonly Site[] {
  return own === undefined ? [] : stackSites(framesOfTest(own));
}
