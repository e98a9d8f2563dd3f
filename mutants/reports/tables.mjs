// @ts-check
// The tables of scores, for the terminal and for results.md.

/** @typedef {import("./score.mjs").Score} Score */
/** @typedef {Pick<Score, "group" | "name" | "leadPlaces" | "lines"> & { shownBy: string }} Row */

/**
 * @param {readonly string[]} header
 * @param {readonly (readonly (string | number)[])[]} rows
 */
function table(header, rows) {
  const rule = header.map((_, i) => (typeof rows[0]?.[i] === "number" ? "--:" : "---"));
  return [header, rule, ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/**
 * @param {readonly Row[]} rows
 * @param {string} group
 */
export function countsOf(rows, group) {
  const count = (/** @type {Score["shownBy"]} */ shownBy) =>
    rows.filter((row) => row.group === group && row.shownBy === shownBy).length;
  const inLead = count("first lead");
  const inReport = inLead + count("report");
  const shown = inReport + count("next");
  return { found: shown + count("neither"), inLead, inReport, shown };
}

/** @param {readonly Row[]} rows */
export function groupTable(rows) {
  const withTotal = [...rows, ...rows.map((row) => ({ ...row, group: "all" }))];
  const totals = [...new Set(withTotal.map(({ group }) => group))].map((group) => {
    const { found, inLead, inReport, shown } = countsOf(withTotal, group);
    const reports = withTotal.filter((row) => row.group === group && row.lines > 0);
    const withLead = reports.filter(({ leadPlaces }) => leadPlaces > 0).length;
    const lengths = reports.map(({ lines }) => lines).sort((a, b) => a - b);
    return [group, found, withLead, inLead, inReport, shown, lengths[lengths.length >> 1] ?? 0];
  });
  const shownIn = ["first lead", "report", "report or `next:`"];
  return table(["group", "failures", "with a lead", ...shownIn, "median lines"], totals);
}

/** @param {readonly Row[]} rows */
export function faultTable(rows) {
  return table(
    ["group", "bug", "shown by", "places in the first lead", "lines"],
    rows.map((row) => [row.group, row.name, row.shownBy, row.leadPlaces, row.lines]),
  );
}

/**
 * Returns the rows of the `faultTable` in a page.
 * @param {string} text
 * @returns {Row[]}
 */
export function rowsIn(text) {
  return Array.from(
    text.matchAll(/^\| (\S+) \| (\S+) \| ([a-z ]+) \| (\d+) \| (\d+) \|$/gm),
    ([, group = "", name = "", shownBy = "", places, lines]) => ({
      group,
      name,
      shownBy,
      leadPlaces: Number(places),
      lines: Number(lines),
    }),
  );
}

/** @param {readonly Score[]} scores */
export function labelTable(scores) {
  const reports = scores.map(({ items }) => ({
    labels: items.map(({ label }) => label),
    right: new Set(items.filter(({ hasFault }) => hasFault).map(({ label }) => label)),
  }));
  const rows = [...new Set(reports.flatMap(({ labels }) => labels))].sort().map((label) => {
    const occurring = reports.filter(({ labels }) => labels.includes(label));
    const helped = occurring.filter(({ right }) => right.has(label));
    const alone = helped.filter(({ right }) => right.size === 1);
    return [label, occurring.length, helped.length, alone.length];
  });
  return table(["label", "reports", "has a faulty line", "alone has one"], rows);
}

/** @param {readonly Row[]} rows */
export function page(rows) {
  return `# What the reports of mutants show

The tables say where a changed line, or one next to it, is first named or listed: in the marked
step or first lead of a mutant's report, elsewhere in the report, or in the first 40 lines of the
answer to \`next:\`.
[bench/leads.md](../../bench/leads.md) has the method and the options. The choice of lines in
\`logs --code\` was tuned on the first three groups.

\`pnpm mutants:reports --write\` generates this page. Without \`--write\`, it fails if a score of a
group is lower than here.

${groupTable(rows)}

${faultTable(rows)}
`;
}
