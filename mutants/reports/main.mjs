// @ts-check
// `pnpm mutants:reports` measures whether a report and its `next:` command show the faulty line.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { subjects } from "./mutants.mjs";
import { answerTo, reportOf, showsFault } from "./screens.mjs";

/** @typedef {{ subject: string, mutant: string, shownBy: string, lines: number }} Row */

const pageFile = new URL("./results.md", import.meta.url);
const { values, positionals } = parseArgs({
  options: { write: { type: "boolean" }, keep: { type: "string" } },
  allowPositionals: true,
});
const unknown = positionals.find((word) => !subjects.some(({ name }) => name === word));
if (unknown !== undefined) {
  console.error(`no subject '${unknown}'; use ${subjects.map(({ name }) => name).join(", ")}`);
  process.exit(2);
}

const recorded = Array.from(
  readFileSync(pageFile, "utf8").matchAll(/^\| (\S+) \| (\S+) \| ([a-z ]+) \| (\d+) \|$/gm),
  ([, subject = "", mutant = "", shownBy = "", lines]) => ({
    subject,
    mutant,
    shownBy,
    lines: Number(lines),
  }),
);
const chosen = subjects.filter(
  ({ name }) => positionals[0] === undefined || positionals.includes(name),
);
const measured = await measureAll();
for (const { name } of chosen) {
  const [now, before] = [measured, recorded].map((rows) => countsOf(rows, name));
  console.log(`${name}: ${now?.shown} of ${now?.found} shown; ${before?.shown} in results.md`);
  if (!values.write && Number(now?.shown) < Number(before?.shown)) process.exitCode = 1;
}
console.log(`the median answer has ${medianLines(measured)} lines`);
if (values.write) {
  const rowsOf = (/** @type {string} */ name) =>
    (chosen.some((it) => it.name === name) ? measured : recorded).filter(
      (it) => it.subject === name,
    );
  writeFileSync(pageFile, page(subjects.flatMap(({ name }) => rowsOf(name))));
}

/** @returns {Promise<readonly Row[]>} */
async function measureAll() {
  const directory = values.keep ?? mkdtempSync(join(tmpdir(), "raft-reports-"));
  const work = chosen.flatMap((subject) => subject.mutants.map((mutant) => ({ subject, mutant })));
  /** @type {Row[]} */
  const rows = [];
  const queue = work.entries();
  const worker = async () => {
    for (const [i, { subject, mutant }] of queue) {
      const cwd = join(directory, subject.name, mutant.name);
      const report = await reportOf(subject, mutant, cwd);
      const answer = report === undefined ? "" : await answerTo(report, cwd);
      writeFileSync(join(cwd, "screens.txt"), `${report}\n\n${answer}`);
      const shownBy =
        report === undefined
          ? "not found"
          : showsFault(report, subject, mutant)
            ? "report"
            : showsFault(answer, subject, mutant)
              ? "next"
              : "neither";
      const lines = answer === "" ? 0 : answer.trimEnd().split("\n").length;
      rows[i] = { subject: subject.name, mutant: mutant.name, shownBy, lines };
      console.error(`[${i + 1}/${work.length}] ${subject.name} ${mutant.name}: ${shownBy}`);
    }
  };
  try {
    await Promise.all(Array.from({ length: availableParallelism() }, worker));
  } finally {
    if (values.keep === undefined) rmSync(directory, { recursive: true, force: true });
  }
  return rows;
}

/**
 * @param {readonly Row[]} rows
 * @param {string} name
 */
function countsOf(rows, name) {
  const count = (/** @type {string[]} */ ...kinds) =>
    rows.filter(({ subject, shownBy }) => subject === name && kinds.includes(shownBy)).length;
  const [inReport, shown] = [count("report"), count("report", "next")];
  return { found: shown + count("neither"), inReport, shown };
}

/** @param {readonly Row[]} rows */
function medianLines(rows) {
  const lengths = rows.flatMap(({ lines }) => lines || []).sort((a, b) => a - b);
  return lengths[lengths.length >> 1];
}

/** @param {readonly Row[]} rows */
function page(rows) {
  const totals = subjects.map(({ name, source }) => {
    const { found, inReport, shown } = countsOf(rows, name);
    return `| ${source} | ${found} | ${inReport} | ${shown} |`;
  });
  return `# What the reports of mutants show

A mutant counts as shown if its first report, or the answer to its \`next:\` command, names
or lists a changed line or one next to it. Each mutant has at most 30 runs of each of its tests,
with \`--seed 1\` and without shrinking. The goal is three in four. The choice of lines in
\`logs --code\` was tuned on these mutants.

\`pnpm mutants:reports --write\` generates this page. Without \`--write\`, it fails if fewer
mutants of a Raft are shown than here, and the nightly tier runs it that way. \`--keep DIR\` saves
each mutant with its two screens.

| Raft | mutants that fail | the report shows the line | the report or \`next:\` does |
| --- | --: | --: | --: |
${totals.join("\n")}

The median answer to \`next:\` has ${medianLines(rows)} lines.

| Raft | mutant | shown by | lines of the answer |
| --- | --- | --- | --: |
${rows.map((it) => `| ${it.subject} | ${it.mutant} | ${it.shownBy} | ${it.lines} |`).join("\n")}
`;
}
