import { wrap } from "../packages/system/dist/text.js";
import {
  byFrequency,
  figures,
  goalCpuSeconds,
  goalShare,
  judge,
  mutantsOfProperties,
  noticedBy,
} from "./summary.mjs";

/** @typedef {import("./index.mjs").Row} Row */
/** @typedef {import("./index.mjs").PageInput} PageInput */

/**
 * Returns the text of mutants/results.md.
 * @param {PageInput} input
 */
export function page(input) {
  const paragraphs = pageText(input)
    .trim()
    .split(/\n{2,}/);
  return `${paragraphs.map(wrapParagraph).join("\n\n")}\n`;
}

/** Lines of tables and titles cannot be broken. */
function wrapParagraph(paragraph) {
  if (/^[|#]/.test(paragraph)) return paragraph;
  const items = paragraph.startsWith("- ") ? paragraph.split("\n") : [paragraph];
  return items.flatMap((item) => wrapItem(item.replaceAll("\n", " "))).join("\n");
}

function wrapItem(item) {
  return wrap(item, 100, item.startsWith("- ") ? "  " : "");
}

function pageText({
  styles,
  columns,
  properties,
  rows,
  unmutated,
  seeds,
  budgetCpuSeconds,
  machine,
}) {
  const all = [
    ...new Map(
      styles.flatMap(({ mutants }) =>
        mutants.map((mutant) => [`${mutant.area} ${mutant.name}`, mutant]),
      ),
    ).values(),
  ];
  const rare = all.filter((mutant) => mutant.rare).length;
  const ways = columns.map(({ title, tests }) => `**${title}** (${tests.length} tests)`);
  return `# Mutants

This page shows how quickly the tests find faults. A mutant is a Raft with one changed line. There
are ${all.length} mutants. ${rare} of them, marked with *, have an effect only with a rare order of
events.

Each mutant is tested in ${columns.length} ways:
${ways.join(", ")}.
The tests run in turn until a run fails, for at most ${budgetCpuSeconds} seconds of processor time.
The number of seeds for each is ${seeds.length} (\`--seeds\`).

\`pnpm mutants --write\` generates this page and results.tsv. Without \`--write\`, the command
compares the results with results.tsv. It fails if a mutant is no longer caught, or if a correct
Raft fails.
To debug a mutant, save it with \`pnpm mutants --keep DIR NAME\`, and run
\`./raft-stress --raft DIR/STYLE/NAME TEST --seed SEED -n RUN\`.

There are ${styles.length} styles:
${styles.map(({ name, raft }) => `**${name}**, ${raft}`).join(";\n")}.
The assertions of the built-in Raft are disabled, so that only the harness can find the faults.

## Summary

${summary(columns, styles, rows)}

${goals(rows, properties)}

${unmutatedSentence(columns, unmutated)}

${propertiesTable(properties, rows)}
${styles.map((style) => styleSection(style, columns, rows)).join("")}
## The faults

${faultLists(all)}

*Measured with Node ${process.versions.node} on ${machine}. Times are the processor time until the
first failure, as the median over the seeds.*
`;
}

/**
 * Returns the results compared with the goals, for the page and the terminal.
 * @param {readonly Row[]} rows
 * @param {readonly string[]} properties
 */
export function goals(rows, properties) {
  const { faults, escaped, slow, quickShare, idleProperties, caughtThoughEquivalent } = judge(
    rows,
    properties,
  );
  const list = (names) => (names.length === 0 ? "none" : names.join(", "));
  const lines = [
    `- Caught: ${faults - escaped.length} of ${faults} (goal: all). Not caught: ${list(escaped)}.`,
    `- Within ${goalCpuSeconds} s of processor time: ${(100 * quickShare).toFixed(1)} % ` +
      `(goal: ${100 * goalShare} %). Caught, but slower: ${list(slow)}.`,
  ];
  if (properties.length > 0) {
    lines.push(
      "- Invariants that are the first to catch at least one mutant: " +
        `${properties.length - idleProperties.length} of ${properties.length} (goal: all). ` +
        `Others: ${list(idleProperties)}.`,
    );
  }
  if (caughtThoughEquivalent.length > 0)
    lines.push(`- Caught, but marked as equivalent: ${list(caughtThoughEquivalent)}.`);
  return lines.join("\n");
}

function summary(columns, styles, rows) {
  const line = (style, mutants, cells) => `| ${[style, mutants, ...cells].join(" | ")} |`;
  const titles = columns.map(
    ({ title }) => `${title}: caught, within ${goalCpuSeconds} s, median s`,
  );
  const lines = styles.flatMap(({ name }) => {
    const faults = rows.filter((row) => row.style === name && row.mutant.equivalent === undefined);
    const rare = faults.filter(({ mutant }) => mutant.rare);
    return [
      line(name, faults.length, cellsOf(columns, faults)),
      line(`${name}, only rare`, rare.length, cellsOf(columns, rare)),
    ];
  });
  return [
    line("style", "mutants", titles),
    `| --- | --: |${columns.map(() => " --: |").join("")}`,
    ...lines,
  ].join("\n");
}

function cellsOf(columns, rows) {
  return columns.map(({ name }) => {
    const found = rows.map((row) => figures(row.columns[name] ?? []));
    const quick = found.filter(({ cpuSeconds }) => cpuSeconds <= goalCpuSeconds);
    const times = found.map(({ cpuSeconds }) => cpuSeconds).toSorted((a, b) => a - b);
    return (
      `${found.filter(({ caught }) => caught).length}, ${quick.length}, ` +
      `${showSeconds(times[Math.floor(times.length / 2)] ?? Infinity)}`
    );
  });
}

function unmutatedSentence(columns, unmutated) {
  const total = (name, key) =>
    unmutated
      .flatMap((row) => row.columns[name] ?? [])
      .reduce((sum, detection) => sum + detection[key], 0);
  const parts = columns.map(
    ({ name, title }) =>
      `${total(name, "runs").toLocaleString("en")} runs ` +
      `(${Math.round(total(name, "cpuSeconds"))} s) of ${title}`,
  );
  return `The correct Rafts passed all runs: ${parts.join(", ")}.`;
}

function propertiesTable(properties, rows) {
  if (properties.length === 0) return "";
  const noticing = mutantsOfProperties(rows);
  const line = (property) => {
    const mutants = [...(noticing.get(property) ?? [])];
    return (
      `| ${property} | ${mutants.length} | ` +
      `${mutants.slice(0, 4).join(", ")}${mutants.length > 4 ? ", ..." : ""} |`
    );
  };
  return (
    "### Mutants caught first by each invariant\n\n" +
    "| invariant | mutants | examples |\n| --- | --: | --- |\n" +
    `${properties.map(line).join("\n")}\n`
  );
}

function styleSection({ name, raft }, columns, rows) {
  const mine = rows.filter(({ style }) => style === name);
  const row = ({ mutant, columns: detections }) => {
    const cells = columns.map((column) => cell(detections[column.name] ?? []));
    const shown = mutant.rare ? `${mutant.name} *` : mutant.name;
    return `| ${[shown, ...cells, noticedCell(columns, detections, mutant)].join(" | ")} |`;
  };
  return `
## ${name}: ${raft}

Processor seconds until the first failure, and the number of runs in brackets; \`-\`: not found.

| mutant | ${columns.map(({ title }) => title).join(" | ")} | found by |
| --- |${columns.map(() => " --: |").join("")} --- |
${mine.map(row).join("\n")}
`;
}

function cell(detections) {
  const { found, tried, runs, cpuSeconds } = figures(detections);
  if (found === 0) return "-";
  if (cpuSeconds === Infinity) return `${found} of ${tried} seeds`;
  return `${showSeconds(cpuSeconds)} (${runs})`;
}

/** Returns the invariant or cause in the column that finds the mutant first. */
function noticedCell(columns, detections, mutant) {
  if (mutant.equivalent !== undefined) return `*no fault: ${mutant.equivalent}*`;
  const soonest = columns.toSorted(
    (a, b) =>
      figures(detections[a.name] ?? []).cpuSeconds - figures(detections[b.name] ?? []).cpuSeconds,
  );
  const [best] = soonest.filter(({ name }) => figures(detections[name] ?? []).caught);
  if (best === undefined) return mutant.escapesBecause ?? "";
  const tests = byFrequency(
    detections[best.name].flatMap(({ finding }) => (finding === undefined ? [] : [finding.test])),
  );
  return `${shorten(noticedBy(detections[best.name])[0])}, in ${tests[0]}`;
}

function shorten(text) {
  const inCell = text.replaceAll("|", "\\|").replaceAll(/\s+/g, " ");
  return inCell.length <= 110 ? inCell : `${inCell.slice(0, 109)}…`;
}

function showSeconds(seconds) {
  return seconds === Infinity ? "-" : seconds.toFixed(2);
}

function faultLists(mutants) {
  const byArea = groupByArea(mutants);
  return [...byArea]
    .map(([area, list]) => `### ${area}\n\n${list.map(faultLine).join("\n")}\n`)
    .join("\n");
}

function groupByArea(mutants) {
  const groups = new Map();
  for (const mutant of mutants)
    groups.set(mutant.area, [...(groups.get(mutant.area) ?? []), mutant]);
  return groups;
}

function faultLine({ name, fault, rare, styles }) {
  const only = styles === undefined ? "" : ` (only ${styles.join(" and ")})`;
  return `- **${name}**${rare ? " *" : ""}: ${fault}${only}`;
}
