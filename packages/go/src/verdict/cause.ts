import { existsSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { FoundCause } from "./details.ts";

export type { FoundCause };

/** The start and the end of a longer message are kept: either may contain the reason. */
const longestReason = 500;

/** A word of this length with digits and both cases is data, such as a random command. */
const data = /[\w-]{200,}/g;
const isMixed = (word: string) => [/\d/, /[a-z]/, /[A-Z]/].every((kind) => kind.test(word));
const shortened = (word: string) => `${word.slice(0, 8)}...[${word.length} characters]`;
const shortenedData = /[\w-]{8}\.\.\.\[\d+ characters\]/g;

/** Programs also print the paths of Windows with slashes, or with doubled backslashes. */
function patternOf(path: string): string {
  return path.replaceAll(/([\\/])|[^\w]/g, (found, divider) =>
    divider ? "[\\\\/]{1,2}" : `\\${found}`,
  );
}

let ownPaths: RegExp | undefined;

/** Returns a pattern for paths in the temporary folders of commands, wherever TMPDIR is. */
function ownTemporaryPaths(): RegExp {
  const given = resolve(tmpdir());
  const starts = [given, existsSync(given) ? realpathSync(given) : given].map((folder) =>
    patternOf(join(folder, "raft-stress-")),
  );
  return new RegExp(`(?:${starts.join("|")})[^\\s:'"]+`, "g");
}

let checkouts: readonly string[] = [];
let checkoutPaths: RegExp | undefined;

/** Returns the folders of `setCheckouts`, which each worker thread must be given. */
export const currentCheckouts = () => checkouts;

/** Makes `normalised` write paths below these folders as `./PATH`, the same on every machine. */
export function setCheckouts(folders: readonly string[]): void {
  if (folders.join("\0") === checkouts.join("\0")) return;
  checkouts = folders;
  ownPaths ??= ownTemporaryPaths();
  const own = ownPaths;
  const patterns = folders
    .filter((folder) => dirname(folder) !== folder && folder !== resolve(tmpdir()))
    .toSorted((a, b) => b.length - a.length)
    // TMPDIR may be inside the checkout, and the checkout of `bisect` is inside TMPDIR.
    .map((folder) => `${folder.search(own) === 0 ? "" : `(?!${own.source})`}${patternOf(folder)}`);
  const source = `(?<![\\w.-])(?:${patterns.join("|")})(?:[\\\\/]+|(?![\\w.-]))`;
  checkoutPaths = patterns.length === 0 ? undefined : new RegExp(source, "g");
}

/** Replaces addresses, ids, times, numbers and temporary paths, which vary between runs. */
export function normalised(message: string): string {
  ownPaths ??= ownTemporaryPaths();
  const text = stripVTControlCharacters(message);
  return remasked(
    (checkoutPaths === undefined ? text : text.replace(checkoutPaths, "./"))
      .replace(ownPaths, "/tmp/#")
      .replace(/\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b/gi, "#")
      .replace(shortenedData, "#")
      .replace(/\b0x[0-9a-f]+\b/gi, "#")
      .replace(/\/(?:tmp|var\/folders)\/[^\s:'"]+/g, "/tmp/#")
      .replace(/(?<![A-Za-z_])\b\d+(?:\.\d+)?(?:ns|µs|ms|s|m|h)?\b/g, "#")
      .replace(/\b[0-9a-f]{12,}\b/gi, "#")
      // Digits at the end of a word are part of a name: `TestBackup2B`, `S2`, `http2`.
      .replace(/(?<![A-Za-z_\d])\d+/g, "#")
      .replace(/\s+/g, " ")
      .trim(),
  );
}

const month =
  "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)(?:uary|ruary|ch|il|e|y|ust|t?ember|ober)?";
const weekday = "(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)(?:(?:s|nes|rs|ur)?day)?";

/** What is left of dates, times and durations when their numbers are masked, with its mask. */
const timeParts: readonly (readonly [RegExp, string])[] = [
  // `2027-01-01T15:04:05.250Z`, `20270101T150405Z`. Go leaves out a fraction of 0.
  [/#T\d+/g, "#T#"],
  [/(?<=#:#:#)\.#/g, ""],
  // `Fri, 01 Jan 2027`, `January 1`, `01-Jan-27`, `3:04PM`
  [new RegExp(`(?<=#[ /-])${month}\\b|\\b${month}(?=[ /-]#)`, "g"), "#"],
  [new RegExp(`\\b${weekday}(?=,? #)`, "g"), "#"],
  [/(?<=#:# ?)[AP]M\b/gi, ""],
  // The header of glog and klog: `E0101 15:04:05`.
  [/(?<=\b[IWEF])\d{4}(?= #:#)/g, "#"],
  // `1h2m3.5s`
  [/#(?:\.#)?[hm](?:\d+m)?\d+(?:\.#)?s?/g, "#"],
];

/** The same for random ids, signs and the lengths of lists. */
const valueParts: readonly (readonly [RegExp, string])[] = [
  // Hexadecimal ids. Those that begin with a digit have lost it: `3fa9c2` is `#fa9c2` by now.
  [/#(?:[a-f][\da-f]*|[A-F][\dA-F]*)(?![A-Za-z\d])/g, "#"],
  // In the output of real servers, each group of digits in a short id has been masked by itself.
  [/(?<![\w#])[a-f]*#{2,}(?![#[])/g, "#"],
  // Few words consist of hexadecimal digits, and none has eight of them: `decade`, `defaced`.
  [/(?<![a-z\d])(?:[\da-f]{8,}|(?=[a-f]*\d)[\da-f]{6,7})(?![a-z\d]|\.[a-z]+:)/gi, "#"],
  // Base 32, as in ULIDs and Go's rand.Text.
  [/#[A-Z\d]{16,}\b|\b[A-Z\d]{24,}\b/g, "#"],
  [/(?<=^|[\s([{=:,])-#/g, "#"],
  // `[{Term:#} {Term:#}]`, `[# # #]`, `map[#:#]`, `[]`, `[]int{#, #}`
  [/(\b\w{1,40} ?)?([{(][^{}()]{1,200}[})])(?:,? \1\2)+/g, "$1$2"],
  [/\[[#\s,:'"{}()]*\](?![\w*[])/g, "[#]"],
  [/\[#\](?:,? \[#\])+(?= ?\])/g, "[#]"],
  [/\{(#(?:: ?#)?)(?:, \1)+\}/g, "{$1}"],
];

/**
 * Finishes the masking of a message whose numbers are masked. New rules belong here, because this
 * also brings the causes that earlier versions have stored up to date.
 */
export function remasked(masked: string): string {
  const rules = [...timeParts, ...valueParts];
  return rules.reduce((text, [pattern, mask]) => text.replace(pattern, mask), masked);
}

/** `frame`: the position in the code. */
export function causeOf(message: string, frame: string | undefined): FoundCause {
  const text = message.trim().replace(data, (word) => (isMixed(word) ? shortened(word) : word));
  const at = frame === undefined ? "" : ` in ${frame}`;
  // Masked first: where a text is cut depends on the lengths of its numbers.
  const cause = withoutMiddle(normalised(text), "#");
  return { cause: `${cause}${at}`, reason: `${withoutMiddle(text, text.length)}${at}` };
}

function withoutMiddle(text: string, length: number | "#"): string {
  if (text.length <= longestReason) return text;
  const [start, end] = [text.slice(0, longestReason / 2), text.slice(-longestReason / 2)];
  return `${start} ... (${length} characters) ... ${end}`;
}

/** `\r` is a carriage return in `plainText`: programs print it after their progress. */
const failureWords =
  /(?<=\b|\\r)(?:error|failed|failure|fatal|panic|assert\w*|exception|(?:un)?expected|abort\w*)\b/i;
const failureMark = /(?<=\b|\\r)(?:FAIL|not ok)\b/;
/** Matches lines that report a failure without its cause. */
const uninformative =
  /^(?:FAIL(?:\t.*)?|(?:=== [A-Z]+|--- FAIL:|make:) .*|exit status \d+|\d+ passed, \d+ failed)$/;

const searchedCharacters = 4 * 1024 ** 2;
/** An earlier line with "error" is probably about an error that the program has handled. */
const recentLines = 1000;

/** Returns the last line with a word such as "error", else with FAIL, else the last line. */
export function lastErrorLine(output: string): string | undefined {
  const lines = output
    .slice(output.lastIndexOf("\n", output.length - searchedCharacters) + 1)
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !uninformative.test(line));
  const last =
    lines.slice(-recentLines).findLast((line) => failureWords.test(line)) ??
    lines.findLast((line) => failureMark.test(line)) ??
    lines.at(-1);
  if (last === undefined) return undefined;
  // `causeOf` removes the middle of a long line.
  const at = (failureWords.exec(last) ?? failureMark.exec(last))?.index ?? 0;
  if (last.length > longestReason && at > longestReason / 4) return `... ${last.slice(at)}`;
  return last.replace(/^\d{4}[/-]\d{2}[/-]\d{2}[ T]\d{2}:\d{2}:\d{2}(?:[.,]\d+)?Z? /, "");
}
