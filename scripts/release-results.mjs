// @ts-check
// Reduces the JSON lines of a command to the values that compare-releases.mjs compares.
import { readFileSync } from "node:fs";

/**
 * @typedef {{ cause?: string, further?: Failure[], failedCases?: Failure[] }} Failure
 * @typedef {Failure & { type: "run", test: string, outcome: string, log?: string }} Run
 * @typedef {object} Summary
 * @property {"summary"} type
 * @property {Record<string, number>} [checks]
 * @property {{ kind: string }[]} [qualifications]
 * @typedef {Map<string, string | number>} Values
 */

/** @param {Failure} failure @returns {string[]} */
function causesOf({ cause, further = [], failedCases = [] }) {
  const others = [...further, ...failedCases].flatMap(causesOf);
  return cause === undefined ? others : [cause, ...others];
}

/** @param {string} log */
function engineOf(log) {
  const [header = ""] = readFileSync(log, "latin1").split("\n\n", 1);
  // The log of a test that has fallen back to real time still names its package's engine.
  const isSimulated = /^trace hash: (?!none)/m.test(header) && /^clock: virtual/m.test(header);
  if (!isSimulated) return "real time";
  return /^engine: (.*)/m.exec(header)?.[1] ?? "virtual time";
}

/** @param {number | null} status @param {string} jsonLines */
export function resultsOf(status, jsonLines) {
  /** @type {Values} */
  const values = new Map([["exit status", status ?? "killed"]]);
  /** @param {string} name */
  const count = (name) => values.set(name, Number(values.get(name) ?? 0) + 1);
  let hasRuns = false;
  for (const text of jsonLines.split("\n").slice(0, -1)) {
    /** @type {Run | Summary | { type: "start" }} */
    const line = JSON.parse(text);
    if (line.type === "run") {
      hasRuns = true;
      count(`${line.test}: runs with the verdict ${line.outcome}`);
      if (line.log) count(`${line.test}: runs with the engine ${engineOf(line.log)}`);
      for (const cause of new Set(causesOf(line)))
        count(`${line.test}: runs with the cause '${cause}'`);
    } else if (line.type === "summary") {
      const checked = Object.entries(line.checks ?? {}).filter(([, checks]) => checks > 0);
      values.set("invariants", checked.length);
      for (const [name] of checked) count(`invariant ${name}`);
      for (const { kind } of line.qualifications ?? []) count(`qualification ${kind}`);
    }
  }
  return { values, hasRuns };
}

/** @param {Values} before @param {Values} after */
export function changesBetween(before, after) {
  const names = [...new Set([...before.keys(), ...after.keys()])].sort();
  return names.flatMap((name) => {
    const old = before.get(name) ?? 0;
    const now = after.get(name) ?? 0;
    return old === now ? [] : `${name}: ${old} -> ${now}`;
  });
}
