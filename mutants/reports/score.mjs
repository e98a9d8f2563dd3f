// @ts-check
// Scores the printed text of a report and of its `next:` command, which works for any release.
import { readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";

/**
 * An entry of faults.json. Its outputs are GROUP/NAME/report.txt and next.txt.
 * @typedef {object} Fault
 * @property {string} group
 * @property {string} name
 * @property {string} source The directory of the code, absolute or relative to faults.json.
 * @property {readonly string[]} lines Such as `raft/log.go:7` or `raft/log.go:7-9`.
 */

/**
 * @typedef {object} Score
 * @property {string} group
 * @property {string} name
 * @property {"first lead" | "report" | "next" | "neither" | "not found"} shownBy
 * @property {number} leadPlaces The number of places in the first lead. More are right more often.
 * @property {number} lines The length of the report.
 * @property {readonly { label: string, hasFault: boolean }[]} items
 */

/** @typedef {{ label: string, text: string }} Item */
/** @typedef {{ file: string, line: number, code: string }} SourceLine */

const answerLines = 40;
const place = /([\w./-]+\.(?:go|[cm]?[jt]s)):(\d+)/g;
const commands = ["log:", "files:", "next:", "replay:", "resume:", "fixed:", "real:", "exact:"];

/** The numbers and times of events are aligned on the right, so their indentation varies. */
const eventRow = /^ {2}[ >]{0,8}(?:#\d+ +)?\d+\.\d+ s /;

/** Names for the items that are printed without a label. */
const unlabelled = [
  { label: "headline", pattern: /^\S/ },
  { label: "events", pattern: eventRow },
  { label: "branch", pattern: /^.* failing runs take / },
  { label: "skipped branch", pattern: /^.* failing runs skip / },
  { label: "experiment", pattern: /^ +fails in \d+ of/ },
];

/**
 * Returns the block of the first cause in a command's output; undefined if it has none.
 * @param {string} output
 */
export function firstReport(output) {
  const blocks = output.split(/^└.*\n+/m)[1]?.split("\n\n");
  return blocks?.find((block) => /^ {2}(?:log|replay):/m.test(block));
}

/** @param {string} text */
function labelOf(text) {
  if (/^ {2}lead \d:/.test(text)) return "lead";
  const printed = /^ +([a-z]+(?: [a-z]+)?:) /.exec(text)?.[1];
  return printed ?? unlabelled.find(({ pattern }) => pattern.test(text))?.label ?? "sentence";
}

/**
 * Splits a report into items. An item begins at an indentation of two and includes the rows that
 * are indented further. Consecutive events are one item, because they are read as one chain.
 * @param {string} report
 */
function itemsOf(report) {
  /** @type {Item[]} */
  const items = [];
  for (const text of report.split("\n")) {
    const label = labelOf(text);
    const previous = items.at(-1);
    const continues = label === "events" ? previous?.label === label : text.startsWith("   ");
    if (previous !== undefined && continues) previous.text += `\n${text}`;
    else items.push({ label, text });
  }
  return items.filter(({ label }) => !commands.includes(label));
}

/**
 * Returns what a report points to first: its marked step, or else `lead 1:`. It may have neither.
 * @param {readonly Item[]} items
 */
function firstLead(items) {
  const rows = items.flatMap(({ text }) => text.split(/\n(?=[ >]+#\d)/));
  const marked = rows.find((row) => row.startsWith("  > "));
  return marked ?? items.find(({ text }) => text.startsWith("  lead 1:"))?.text ?? "";
}

/**
 * Returns the lines of a range with their two neighbours. An omitted statement has no line.
 * @param {string} range
 * @param {string} source
 * @returns {SourceLine[]}
 */
function linesNear(range, source) {
  const [, file, first, last = first] = /^(.+):(\d+)(?:-(\d+))?$/.exec(range) ?? [];
  if (file === undefined) throw new Error(`got '${range}', expected FILE:LINE or FILE:FIRST-LAST`);
  return readFileSync(join(source, file), "utf8")
    .split("\n")
    .map((code, i) => ({ file, line: i + 1, code: code.trim() }))
    .filter(({ line }) => line >= Number(first) - 1 && line <= Number(last) + 1);
}

/**
 * Reports whether a text names a line, or lists it with its number and the start of its code.
 * @param {string} text
 * @param {SourceLine} wanted
 */
function showsLine(text, { file, line, code }) {
  const isNamed = [...text.matchAll(place)].some(
    ([, path, number]) => Number(number) === line && `/${file}`.endsWith(`/${path}`),
  );
  const isListed = [...text.matchAll(/^[ >]*(\d+) [ │]*(.*)/gm)].some(
    ([, number, listed]) => Number(number) === line && listed?.startsWith(code.slice(0, 24)),
  );
  return isNamed || (isListed && code !== "");
}

/**
 * @param {string} directory
 * @param {Fault} fault
 * @returns {Score}
 */
export function scoreOf(directory, { group, name, source, lines }) {
  const read = (/** @type {string} */ file) =>
    readFileSync(join(directory, group, name, file), "utf8");
  const report = firstReport(read("report.txt"));
  if (report === undefined)
    return { group, name, shownBy: "not found", leadPlaces: 0, lines: 0, items: [] };

  const near = lines.flatMap((range) => linesNear(range, resolve(directory, source)));
  const hasFault = (/** @type {string} */ text) => near.some((line) => showsLine(text, line));
  const items = itemsOf(report);
  const lead = firstLead(items);
  // To say where a field was set is not to show that line.
  const answer = read("next.txt")
    .split("\n", answerLines)
    .filter((row) => !row.includes("last set:"));
  const screens = /** @type {const} */ ([
    { shownBy: "first lead", texts: [lead] },
    { shownBy: "report", texts: items.map(({ text }) => text) },
    { shownBy: "next", texts: answer },
  ]);
  // A label within an item, such as `meanwhile:`, is counted by itself.
  const parts = items.flatMap(({ text }) => text.split(/\n(?= {4}[a-z]+: )/));
  return {
    group,
    name,
    shownBy: screens.find(({ texts }) => texts.some(hasFault))?.shownBy ?? "neither",
    leadPlaces: new Set(lead.match(place)?.map((it) => basename(it))).size,
    lines: report.split("\n").length,
    items: parts.map((text) => ({ label: labelOf(text), hasFault: hasFault(text) })),
  };
}
