// Masks the parts of a message that vary between runs of the same failure.
import { existsSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";

/** A word of this length with digits and both cases is data, such as a random command. */
const data = /[\w-]{200,}/g;
const isMixed = (word: string) => [/\d/, /[a-z]/, /[A-Z]/].every((kind) => kind.test(word));
const shortened = (word: string) => `${word.slice(0, 8)}...[${word.length} characters]`;
const shortenedData = /[\w-]{8}\.\.\.\[\d+ characters\]/g;

/** Abbreviates the words of a message that are data. */
export function withoutData(message: string): string {
  return message.replace(data, (word) => (isMixed(word) ? shortened(word) : word));
}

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
