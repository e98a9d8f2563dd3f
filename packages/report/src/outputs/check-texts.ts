import { stripVTControlCharacters } from "node:util";
import { type RunFailure, storedCauses } from "@raft-stress/results";
import { rewordCause } from "./cause-wording.ts";

/** If the reason is just the cause with its values filled in, it becomes the headline. */
export function checkTextsOf(failure: RunFailure, cause: string, hasSubtests: boolean) {
  const [{ subtests = [] }, { explanation }] = [failure, failure.findings];
  const reason =
    failure.kind === "invariant" ? withoutPrefix(failure.reason, failure.property) : failure.reason;
  const [first = "", ...others] = reason.split("\n");
  const firstLine = hasSubtests ? first.replace(` in ${subtests[0]}`, "") : first;
  const sentences = explanation ? [explanation.sentence] : [first, ...others];
  const isCause = (text: string) =>
    [...storedCauses(failure), cause].some((each) => containsCause(text, each));
  const instance = [...(explanation ? [explanation.sentence] : []), firstLine].find(isCause);
  const headline = failure.headline ?? instance?.replace(/(?<!\.)\.$/, "") ?? cause;
  return {
    headline: rewordCause(headline),
    sentences: sentences
      .filter((text) => !isCause(text) && !headline.includes(text.replace(/\.$/, "")))
      .map(rewordCause),
    all: [headline, ...sentences].map((text) => text.replace(/\.$/, "")),
  };
}

function withoutPrefix(reason: string, property: string): string {
  return reason.startsWith(`${property}: `) ? reason.slice(property.length + 2) : reason;
}

/** Reports whether a text contains a cause, where each `#` matches anything. */
function containsCause(text: string, cause: string): boolean {
  const spaced = stripVTControlCharacters(text).replaceAll(/\s+/g, " ");
  // Both may be truncated in the middle, and masking a path also hides its directories.
  const parts = cause.replace(/ \.\.\. \(# characters\) \.\.\. .*/, "").split(/(?:\/tmp\/)?#|\.\//);
  const limit = cause.length > 400 ? 3 : parts.length;
  let offset = 0;
  return parts.slice(0, limit).every((part) => {
    const found = spaced.indexOf(part, offset);
    offset = found + part.length;
    return found !== -1;
  });
}
