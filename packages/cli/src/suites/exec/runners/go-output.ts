// Any command may run Go tests. This is the only reader of --exec that needs the Go package.
import { lastError, type NewFailure } from "@raft-stress/harness/failure";

export { anyCause as knownFailure } from "@raft-stress/go/diagnose";

const goTrailer = /^(?:=== [A-Z]+ |exit status \d+$|FAIL(?:\t|$))/;

/** Returns the last line of a Go test that has ended its process, as `log.Fatal` does. */
export function goExit(output: string): NewFailure | undefined {
  const lines = output.split("\n").filter((line) => line.trim() !== "" && !goTrailer.test(line));
  return lastError(lines.at(-1) ?? "");
}

/** The same for the output of `go test`, in which the results of other packages may follow. */
export function goTestExit(output: string): NewFailure | undefined {
  const end = /^(?:exit status \d+\n)?FAIL\t\S+\t[\d.]+s$/m.exec(output)?.index;
  return end === undefined || output.includes("--- FAIL: ")
    ? undefined
    : goExit(output.slice(0, end).replace(/^(?:ok {2}|\? {3})\t.*$/gm, ""));
}
