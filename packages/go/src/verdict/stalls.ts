// Names the lines of a stall as a report shows them.

import type { Stall } from "@raft-stress/engine/run/switches";
import { isNetwork, moduleFrames, qualifiedLineOf } from "@raft-stress/go-output";
import { type InjectedStall, shownPath } from "@raft-stress/results";

export function injectedStall(stall: Stall): InjectedStall {
  const { atMs, delayMs, phase, file, line, stack } = stall;
  const inModule = moduleFrames(stack.map((each) => ({ ...each, name: "" })));
  const frames = inModule.filter((frame) => !isNetwork(frame));
  const places = frames.map((frame) => `${shownPath(frame.file)}:${frame.line}`);
  // Only files are compared, because the stack of a deferred call has the line of the return.
  const isOwn = frames[0]?.file === file;
  const when = { atMs, delayMs, phase };
  return isOwn
    ? { ...when, place: `${shownPath(file)}:${line}`, callers: places.slice(1) }
    : { ...when, place: qualifiedLineOf(stall), callers: places, isInLibrary: true };
}
