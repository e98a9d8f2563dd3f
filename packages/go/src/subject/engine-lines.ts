// Warnings about the features that the current engine lacks, and how to enable them.

import { shownPath } from "@raft-stress/results";
import type { CompiledTests } from "../compile.ts";

/** Returns the lines for tests that run on the virtual clock. */
export function engineLines(tests: CompiledTests): readonly string[] {
  const { whyNotNative } = tests;
  const line = `the tests run as WebAssembly, which is slower and has no debugger: ${whyNotNative}`;
  return [...(whyNotNative === undefined ? [] : [line]), ...differenceLines(tests)];
}

/** Names the code that WebAssembly runs otherwise than `go test` does. */
function differenceLines({ differences }: CompiledTests): readonly string[] {
  const { files = [], platformChecks = [], dependencies = [] } = differences ?? {};
  const lines = [
    ["only one of go test and WebAssembly compiles these files", files.map((it) => shownPath(it))],
    [
      "these files see that GOOS is js and GOARCH is wasm",
      platformChecks.map((it) => shownPath(it)),
    ],
    ["on WebAssembly, these dependencies have other files than with go test", dependencies],
  ] as const;
  return lines.flatMap(([text, names]) => (names.length > 0 ? `${text}: ${names.join(", ")}` : []));
}

/** Returns the line for tests that cannot run on the virtual clock. */
export function realTimeLine(why: string): string {
  return (
    "the tests run in real time, so no invariant is checked " +
    `and runs cannot be replayed: ${why}`
  );
}

/** Returns the line for tests in real time whose programs raft-stress cannot rebuild. */
export function staleProgramsLine(why: string, usesCaller: boolean): string {
  const caller = usesCaller ? "runtime.Caller names your checkout instead of a run's copy; " : "";
  return `${caller}build the programs that the tests start yourself, as for go test: ${why}`;
}
