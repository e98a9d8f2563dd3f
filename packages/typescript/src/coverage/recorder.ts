import type { Profiler } from "node:inspector";
import { Session } from "node:inspector";
import type { ReachedCode } from "@raft-stress/runner/results";

/** Uses V8's coverage to record which parts of the user's scripts execute in this thread. */
export class CoverageRecorder {
  readonly #session = new Session();

  /** Must be called before the scripts are evaluated. */
  constructor() {
    this.#session.connect();
    this.#session.post("Profiler.enable");
    this.#session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  }

  /** Returns the code that has run since the last call. */
  take(scripts: readonly string[]): readonly ReachedCode[] {
    let found: readonly Profiler.ScriptCoverage[] = [];
    // The callback runs synchronously, because the session is in the same thread.
    this.#session.post("Profiler.takePreciseCoverage", (_, { result }) => {
      found = result;
    });
    return found
      .filter(({ url }) => scripts.includes(url))
      .map(({ url, functions }) => ({ script: url, edges: edgesOf(functions) }));
  }
}

/** Merges V8's ranges. They are nested, and an inner range follows the outer one. */
function edgesOf(functions: readonly Profiler.FunctionCoverage[]): readonly number[] {
  const ranges = functions.flatMap(({ ranges }) => ranges);
  const reached = new Uint8Array(Math.max(...ranges.map(({ endOffset }) => endOffset)) + 1);
  for (const { startOffset, endOffset, count } of ranges)
    reached.fill(count > 0 ? 1 : 0, startOffset, endOffset);
  const edges: number[] = [];
  for (let i = 0, before = 0; i < reached.length; i++) {
    if (reached[i] === before) continue;
    edges.push(i);
    before = reached[i]!;
  }
  return edges;
}
