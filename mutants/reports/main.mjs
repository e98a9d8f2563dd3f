// @ts-check
// `pnpm mutants:reports` measures whether a report and its `next:` command show the faulty line.
// bench/leads.md describes the options.
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { goSubjects } from "./go-mutants.mjs";
import { subjects as raftSubjects } from "./mutants.mjs";
import { scoreOf } from "./score.mjs";
import { answerTo, changedLines, reportOf } from "./screens.mjs";
import { countsOf, faultTable, groupTable, labelTable, page, rowsIn } from "./tables.mjs";

/** @typedef {import("./score.mjs").Fault} Fault */
/** @typedef {import("./score.mjs").Score} Score */

const subjects = [...raftSubjects, ...goSubjects];
const pageFile = new URL("./results.md", import.meta.url);
/** Always the same, because the keys of Go's build cache include the directory. */
const workDirectory = join(tmpdir(), `raft-reports-${userInfo().uid}`);

const { values, positionals } = parseArgs({
  options: {
    write: { type: "boolean" },
    keep: { type: "string" },
    command: { type: "string" },
    score: { type: "string" },
    workers: { type: "string", short: "p", default: String(availableParallelism()) },
  },
  allowPositionals: true,
});
if (!/^[1-9]\d*$/.test(values.workers)) refuse(`-p is '${values.workers}'; use a number from 1 up`);

const scores = values.score === undefined ? await measure() : scoreSaved(values.score);
console.log([faultTable(scores), labelTable(scores), groupTable(scores)].join("\n\n"));
if (values.write) writePage(scores);
else if (values.score === undefined) compareWithPage(scores);

/** @param {string} message */
function refuse(message) {
  console.error(message);
  process.exit(2);
}

/**
 * Returns the entries of the groups that the command names, or all if it names none.
 * @template {{ group: string }} T
 * @param {readonly T[]} entries
 */
function chosen(entries) {
  const groups = [...new Set(entries.map(({ group }) => group))];
  const unknown = positionals.find((word) => !groups.includes(word));
  if (unknown !== undefined) refuse(`no group '${unknown}'; use ${groups.join(", ")}`);
  return entries.filter(({ group }) => positionals.length === 0 || positionals.includes(group));
}

/** @param {string} directory */
function scoreSaved(directory) {
  /** @type {Fault[]} */
  const faults = JSON.parse(readFileSync(join(directory, "faults.json"), "utf8"));
  return chosen(faults).map((fault) => scoreOf(directory, fault));
}

async function measure() {
  const program = values.command && resolve(values.command);
  const all = subjects.flatMap((subject) =>
    subject.mutants.map((mutant) => {
      const { name } = mutant;
      const group = subject.name;
      const lines = [changedLines(subject, mutant)];
      return { group, subject, mutant, fault: { group, name, source: `${group}/${name}`, lines } };
    }),
  );
  const work = chosen(all);
  const queue = work.entries();
  const worker = async () => {
    for (const [i, { subject, mutant, fault }] of queue) {
      console.error(`[${i + 1}/${work.length}] ${fault.source}`);
      const cwd = join(workDirectory, fault.source);
      rmSync(cwd, { recursive: true, force: true });
      const report = await reportOf(subject, mutant, cwd, program);
      writeFileSync(join(cwd, "next.txt"), await answerTo(report ?? "", cwd, program));
      if (values.keep) cpSync(cwd, join(values.keep, fault.source), { recursive: true });
    }
  };
  await Promise.all(Array.from({ length: Number(values.workers) }, worker));
  if (values.keep)
    listKept(
      values.keep,
      all.map(({ fault }) => fault),
    );
  return work.map(({ fault }) => scoreOf(workDirectory, fault));
}

/**
 * Writes faults.json for the mutants in a directory, including those of earlier commands.
 * @param {string} directory
 * @param {readonly Fault[]} faults
 */
function listKept(directory, faults) {
  const kept = faults.filter(({ source }) => existsSync(join(directory, source)));
  writeFileSync(join(directory, "faults.json"), JSON.stringify(kept, null, 2));
}

/** @param {readonly Score[]} measured */
function writePage(measured) {
  const recorded = rowsIn(readFileSync(pageFile, "utf8"));
  const rows = subjects.flatMap(({ name }) => {
    const latest = measured.some(({ group }) => group === name) ? measured : recorded;
    return latest.filter(({ group }) => group === name);
  });
  writeFileSync(pageFile, page(rows));
}

/** @param {readonly Score[]} measured */
function compareWithPage(measured) {
  const recorded = rowsIn(readFileSync(pageFile, "utf8"));
  for (const group of new Set(measured.map((it) => it.group))) {
    const now = countsOf(measured, group);
    const { inLead, inReport, shown } = countsOf(recorded, group);
    if (now.inLead >= inLead && now.inReport >= inReport && now.shown >= shown) continue;
    console.error(
      `${group} scores less than the ${inLead}, ${inReport} and ${shown} of results.md`,
    );
    process.exitCode = 1;
  }
}
