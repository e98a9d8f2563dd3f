// Warnings about the features that the current engine lacks, and how to enable them.
import type { CompiledTests } from "@raft-stress/go";
import type { Options } from "../../options/table.ts";

/** Returns the lines for tests that run on the virtual clock. */
export function engineLines(
  { engine, whyNotNative, hasRaceDetector }: CompiledTests,
  { race }: Pick<Options, "race">,
): readonly string[] {
  const lines: string[] = [];
  if (whyNotNative !== undefined)
    lines.push(
      "the tests run as WebAssembly, which is slower, has no race detector and no debugger, " +
        `and does not show which goroutine blocks which: ${whyNotNative}`,
    );
  if (race && !hasRaceDetector)
    lines.push(
      engine === "native"
        ? "data races are not detected: that needs a C compiler, and CGO_ENABLED=1"
        : "data races are not detected: that needs the native engine, or --clock real and a C " +
            "compiler",
    );
  return lines;
}

/** Returns the line for tests that cannot run on the virtual clock. */
export function realTimeLine(why: string): string {
  return (
    "the tests run in real time, so no invariant is checked " +
    `and runs cannot be replayed: ${why}`
  );
}

/** Returns the line for tests in real time whose programs raft-stress cannot rebuild. */
export function staleProgramsLine(why: string): string {
  return `build the programs that the tests start yourself, as for go test: ${why}`;
}
