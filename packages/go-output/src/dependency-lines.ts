// Names the module of each line that is in a dependency. Ids and causes keep their bare file names,
// because they are stored.
import { locationsOf, nonEmpty, type RunFailure, withFindings } from "@raft-stress/results";
import { callsIn, isDependencyFrame, lineOf, qualifiedLineOf } from "./frames.ts";

/** Qualifies the lines in a failure's reason and headline. `output` has the run's stacks. */
export function withDependencyLines(failure: RunFailure, output: string): RunFailure {
  const { id = {}, cause, reason, headline, further } = failure;
  if (!output.includes("/pkg/mod/") && !output.includes("/vendor/")) return failure;
  const calls = callsIn(output);
  const qualify = (text: string) =>
    text.replaceAll(/(?<![\w./-])[\w.-]+\.go:\d+/g, (line) => {
      const frames = calls.filter((call) => lineOf(call) === line);
      return frames[0] && frames.every(isDependencyFrame) ? qualifiedLineOf(frames[0]) : line;
    });
  const dependencyLines = locationsOf(id).filter((each) => qualify(each) !== each);
  const [first = ""] = reason.split("\n");
  const [line] = dependencyLines;
  return {
    ...withFindings(failure, { dependencyLines: nonEmpty(dependencyLines) }),
    reason: qualify(reason),
    further: further?.map((each) => withDependencyLines(each, output)),
    headline: line ? qualify(headline ?? (first.includes(line) ? first : cause)) : headline,
  };
}
