// Parses `Fatal: no leader` and the source locations that follow it, as printed by the labs since
// 2025. The last location is in the test.
import { causeOf, type NewFailure, nonEmpty } from "@raft-stress/results";
import { failingCall } from "./failing-call.ts";
import { messageLines, restOfMessage } from "./messages.ts";
import { stackSites } from "./sites.ts";

const oneLine = /^(?<text>Fatal: .*)(?<locations>(?:\n[ \t]+\S+\.go:\d+)+)$/m;
/** Only the tester's exact indentation tells its locations from those of some later stack. */
const severalLines = new RegExp(
  /^Fatal: (?<text>.*(?:\n(?!Fatal: |--- FAIL: |raft-stress: ).*){1,1000}?)/.source +
    /(?<locations>(?:\n {8}\S+\.go:\d+)+)$/.source,
  "m",
);

export function labFatal(output: string): NewFailure | undefined {
  return fatalOfSeveralLines(output) ?? fatalOfOneLine(output);
}

export function fatalOfOneLine(output: string): NewFailure | undefined {
  const found = oneLine.exec(output)?.groups;
  if (found !== undefined) return locatedFatal(found.text!, found.locations!, output);
  // See runtime/library/testing in packages/go.
  const place = /^raft-stress: .* after FailNow at (?:.*\/)?(\S+)$/m.exec(output)?.[1];
  const message = place && /^Fatal: .*/m.exec(output)?.[0];
  return message ? causeOf(message, { location: place }) : undefined;
}

/** Returns undefined if a message of one line comes first. */
function fatalOfSeveralLines(output: string): NewFailure | undefined {
  const found = severalLines.exec(output.slice(0, oneLine.exec(output)?.index))?.groups;
  if (found === undefined) return undefined;
  const [headline = "", ...others] = messageLines(found.text!);
  const failure = locatedFatal(`Fatal: ${headline}`, found.locations!, output);
  return { ...failure, ...restOfMessage(headline, others) };
}

function locatedFatal(text: string, locationLines: string, output: string): NewFailure {
  const locations = locationLines.match(/[^/\s]+$/gm)!;
  const first = locations[0];
  const last = locations.at(-1)!;
  // One check in the tester detects the same bug from many lines of many tests.
  const isTesterCheck = !first.includes("_test.go:");
  // Skip the innermost call, which is the tester's function that printed the message.
  const sites = stackSites(failingCall(output)?.frames.slice(1) ?? []).slice(-1);
  // In a goroutine of the tester, the last location is the same for all of its checks.
  const location = isTesterCheck && !last.includes("_test.go:") ? first : last;
  const located = causeOf(text, { location });
  return {
    ...(isTesterCheck ? causeOf(text) : located),
    reason: located.reason,
    sites: nonEmpty(sites),
  };
}
