// Warnings about the features that the current engine lacks, and how to enable them.
import type { CompiledTests } from "@raft-stress/go";
import { formatOptions, programCommand } from "../../options/invocation.ts";
import { shellWord } from "../../options/shell.ts";
import type { Options } from "../../options/table.ts";
import type { OpenRequest } from "../request.ts";

/** Returns the lines for tests that run on the virtual clock. */
export function engineLines(
  { engine, whyNotNative, hasRaceDetector }: CompiledTests,
  { options, request }: Pick<OpenRequest, "options" | "request">,
): readonly string[] {
  const lines: string[] = [];
  if (whyNotNative !== undefined)
    lines.push(
      "the tests run as WebAssembly, which is slower and has no race detector and no debugger: " +
        whyNotNative,
    );
  if (options.race && !hasRaceDetector)
    lines.push(
      engine === "native"
        ? "data races are not detected: that needs a C compiler, and CGO_ENABLED=1"
        : "data races are not detected on WebAssembly; to find them in real time, which needs a " +
            `C compiler, run: ${realTimeCommand(request.patterns, options)}`,
    );
  return lines;
}

function realTimeCommand(patterns: readonly string[], options: Options): string {
  const subject = formatOptions(options, "go", "tags", "testArgs");
  const rest = formatOptions({ ...options, clock: "real" }, "iter", "workers", "race", "clock");
  return [programCommand() + subject, ...patterns.map((each) => shellWord(each))].join(" ") + rest;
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
