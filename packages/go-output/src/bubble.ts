// Parses the panic that testing/synctest raises when all goroutines in a bubble are blocked.
import { idAt, type NewFailure } from "@raft-stress/results";
import { goPanicOffset } from "./failure.ts";
import { innermost, innermostText } from "./frames.ts";
import { hasFrame, parseGoroutines } from "./goroutines.ts";
import { hangSites } from "./hang.ts";
import { locateTest } from "./test-goroutine.ts";

/** Returns where the goroutines wait. The panic itself has only the line of `synctest.Test`. */
export function bubbleDeadlock(output: string): NewFailure | undefined {
  const panicOffset = goPanicOffset(output);
  if (panicOffset === -1 || !/^panic: deadlock: .*bubble/.test(output.slice(panicOffset)))
    return undefined;
  const waiting = parseGoroutines(output.slice(panicOffset))
    .filter(({ isInBubble, frames }) => isInBubble && innermostText(frames) !== undefined)
    .filter(({ state }) => state !== "running")
    .map((each) => ({ ...each, state: each.state.replace(/ \((?:durable|synctest)\)$/, "") }));
  const testRunner = waiting.find((each) => hasFrame(each, "testing.tRunner"));
  const others = waiting.filter((each) => each !== testRunner);
  if (testRunner !== undefined) {
    const { where, position, sites } = locateTest(testRunner);
    const cause = `deadlock: all goroutines in the synctest bubble are blocked forever${where}`;
    const id = idAt("deadlock/bubble", position);
    return { id, cause, reason: cause, sites: [...sites, ...hangSites(testRunner, waiting, 0)] };
  }
  // The order of goroutines varies between runs.
  const [first] = others
    .map(({ state, frames }) => ({ state, frames, text: `(${state}) in ${innermostText(frames)}` }))
    .toSorted((a, b) => (a.text < b.text ? -1 : 1));
  if (first === undefined) return undefined;
  const { text, frames, state } = first;
  const cause = `deadlock: when the test in the synctest bubble ends, a goroutine waits ${text}`;
  const id = { ...idAt("deadlock/bubble-ended", innermost(frames)), message: state };
  return { id, cause, reason: cause, sites: hangSites(undefined, others, 0) };
}
