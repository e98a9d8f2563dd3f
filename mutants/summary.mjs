/** @typedef {import("./index.mjs").Row} Row */
/** @typedef {import("./index.mjs").Detection} Detection */

/**
 * Goal: 90% of the mutants are caught within 5 s of processor time, as the median over the seeds.
 */
export const goalCpuSeconds = 5;
export const goalShare = 0.9;

/**
 * Returns the median; for an even count, the higher one of the two middle numbers. Infinity means
 * that a fault was not found.
 * @param {readonly number[]} numbers
 */
function median(numbers) {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? Infinity;
}

/**
 * Summarises the results of all seeds in one column. Omitted seeds do not change the median.
 * @param {readonly Detection[]} detections
 */
export function figures(detections) {
  const found = detections.filter(({ finding }) => finding !== undefined);
  const of = (key) =>
    median(
      detections.map((detection) => (detection.finding === undefined ? Infinity : detection[key])),
    );
  return {
    caught: found.length > 0,
    found: found.length,
    tried: detections.length,
    runs: of("runs"),
    cpuSeconds: of("cpuSeconds"),
  };
}

/**
 * @param {Row} row
 * @returns {boolean}
 */
function isCaught(row) {
  return Object.values(row.columns).some((detections) => figures(detections).caught);
}

/**
 * The lowest median processor time of all columns.
 * @param {Row} row
 */
function bestCpuSeconds(row) {
  return Math.min(
    ...Object.values(row.columns).map((detections) => figures(detections).cpuSeconds),
  );
}

/**
 * Returns the invariants or other causes with which the fault was found, most frequent first.
 * @param {readonly Detection[]} detections
 * @returns {readonly string[]}
 */
export function noticedBy(detections) {
  return byFrequency(
    detections.flatMap(({ finding }) =>
      finding === undefined ? [] : [finding.property ?? finding.cause],
    ),
  );
}

/** @param {readonly string[]} names */
export function byFrequency(names) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].toSorted(([, a], [, b]) => b - a).map(([name]) => name);
}

/**
 * Returns the mutants found first by each invariant, in any column and with any seed.
 * @param {readonly Row[]} rows
 * @returns {ReadonlyMap<string, ReadonlySet<string>>}
 */
export function mutantsOfProperties(rows) {
  /** @type {Map<string, Set<string>>} */
  const mutants = new Map();
  for (const { mutant, columns } of rows) {
    for (const { finding } of Object.values(columns).flat()) {
      if (finding?.property === undefined) continue;
      mutants.set(finding.property, (mutants.get(finding.property) ?? new Set()).add(mutant.name));
    }
  }
  return mutants;
}

/**
 * Compares the results with the goals: mutants that were not found or found too slowly, and
 * invariants that found none. Mutants that are equivalent to the correct Raft are ignored.
 * @param {readonly Row[]} rows
 * @param {readonly string[]} properties
 */
export function judge(rows, properties) {
  const faults = rows.filter(({ mutant }) => mutant.equivalent === undefined);
  const escaped = faults.filter((row) => !isCaught(row));
  const quick = faults.filter((row) => bestCpuSeconds(row) <= goalCpuSeconds);
  const slow = faults.filter((row) => isCaught(row) && !quick.includes(row));
  const noticing = mutantsOfProperties(rows);
  const namesOf = (some) => namesAmong(some, rows);
  return {
    faults: faults.length,
    escaped: namesOf(escaped),
    slow: namesOf(slow),
    quickShare: faults.length === 0 ? 1 : quick.length / faults.length,
    idleProperties: properties.filter((property) => !noticing.has(property)),
    caughtThoughEquivalent: namesOf(
      rows.filter((row) => row.mutant.equivalent !== undefined && isCaught(row)),
    ),
  };
}

/**
 * Returns the names of mutants. If only some styles are included, the name contains the style.
 * @param {readonly Row[]} some
 * @param {readonly Row[]} all
 */
function namesAmong(some, all) {
  const count = (rows, name) => rows.filter(({ mutant }) => mutant.name === name).length;
  return [
    ...new Set(
      some.map((row) =>
        count(some, row.mutant.name) === count(all, row.mutant.name)
          ? row.mutant.name
          : nameOf(row),
      ),
    ),
  ];
}

/** @param {Row} row */
function nameOf({ style, mutant }) {
  return `${mutant.name} (${style})`;
}

/**
 * Returns messages about errors of the harness: a canary that was not caught, a failure of a
 * correct Raft, or a mutant that was caught in the last measurement and is not caught now.
 * @param {{ canaries: readonly Row[]; unmutated: readonly Row[]; rows: readonly Row[];
 * caughtBefore: (row: Row) => boolean }} measured
 * @returns {readonly string[]}
 */
export function faultsOfTheHarness({ canaries, unmutated, rows, caughtBefore }) {
  const messages = [];
  for (const { style, columns } of canaries) {
    for (const [column, [first]] of Object.entries(columns)) {
      if (first.finding === undefined)
        messages.push(
          `the canary of style ${style} was not caught by column '${column}': all ${first.runs} ` +
            "runs passed",
        );
      else if (first.runs > 1)
        messages.push(
          `the canary of style ${style} was caught by column '${column}' in run ${first.runs}, ` +
            "expected run 1",
        );
    }
  }
  for (const { style, columns } of unmutated) {
    for (const [column, detections] of Object.entries(columns)) {
      for (const { seed, finding } of detections) {
        if (finding === undefined) continue;
        const { test, run, outcome, property, cause } = finding;
        const what = property === undefined ? cause : `${property}: ${cause}`;
        messages.push(
          `false alarm in column '${column}': style ${style} without a fault fails run ${run} ` +
            `of ${test} with seed ${seed} (${outcome}: ${what})`,
        );
      }
    }
  }
  for (const row of rows) {
    if (row.mutant.equivalent === undefined && caughtBefore(row) && !isCaught(row))
      messages.push(`${nameOf(row)} was caught in the last measurement, but not in this one`);
  }
  return messages;
}
