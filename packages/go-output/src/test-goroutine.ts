// Finds the goroutine of a test among those of its process.

import { type CodePosition, positionText, type Site } from "@raft-stress/results";
import type { GoFrame } from "./frames.ts";
import { innermost, isGoFrame } from "./frames.ts";
import { type Goroutine, hasFrame, parseGoroutines } from "./goroutines.ts";
import { hangSites } from "./hang.ts";
import { stackSites } from "./sites.ts";

/** Returns the goroutines at the end of a run, without stacks that the test has printed itself. */
export function lastGoroutines(output: string): readonly Goroutine[] {
  const starts = [...output.matchAll(/^(?:panic: test timed out after |SIGQUIT: )/gm)];
  return parseGoroutines(output.slice(starts[0]?.index));
}

/** Reports whether a goroutine waits for subtests, for a bubble, or for its turn to run. */
function waitsForTests({ frames }: Goroutine): boolean {
  const inner = frames.findIndex((frame) => !isGoFrame(frame));
  const waits = /^testing(?:\.\(\*T\)\.(?:Run|Parallel)|\/synctest\.(?:Test|Run))$/;
  return inner === -1 || frames.slice(0, inner).some(({ name }) => waits.test(name));
}

/**
 * Returns the goroutine that runs a test, or that of the subtest which it waits for. Undefined if
 * the stacks do not contain the test.
 */
export function testGoroutine(all: readonly Goroutine[], test: string): Goroutine | undefined {
  const [top] = test.split("/") as [string];
  const isTestFrame = ({ name }: GoFrame) => name.endsWith(`.${top}`) || name.includes(`.${top}.`);
  const named = all.filter(({ frames }) => frames.some(isTestFrame));
  // The main goroutine calls tRunner, too. An example has no tRunner.
  const runsTest = (each: Goroutine) =>
    hasFrame(each, "testing.tRunner") && !hasFrame(each, "testing.runTests");
  const candidates = [...named.filter(runsTest), ...all.filter(runsTest), ...named];
  return candidates.find((each) => !waitsForTests(each)) ?? named[0];
}

/** Where the goroutine of a test is, in the forms that a failure needs. */
interface TestLocation {
  /** `, the test waits (chan receive) in raft.TestBasic (lab_test.go:17)`; empty if unknown. */
  readonly where: string;
  readonly position: CodePosition | undefined;
  readonly sites: readonly Site[];
}

export function locateTest(goroutine: Goroutine | undefined): TestLocation {
  const { frames: stack = [], state = "" } = goroutine ?? {};
  // If a test is blocked in labrpc, report the location of the function that called it.
  const frames = stack.filter(({ file }) => !file.endsWith("/labrpc.go"));
  const position = innermost(frames);
  const verb = state.startsWith("run") ? "is" : `waits (${state})`;
  const where = position ? `, the test ${verb} in ${positionText(position)}` : "";
  return { where, position, sites: stackSites(frames) };
}

/** Like `locateTest` for a test that hangs. The sites also say whom it waits for. */
export function locateHang(all: readonly Goroutine[], test: string, runMs = 0): TestLocation {
  const own = testGoroutine(all, test);
  const location = locateTest(own);
  return { ...location, sites: [...location.sites, ...hangSites(own, all, 1 + runMs / 10)] };
}
