/** @typedef {import("./index.mjs").Column} Column */
/** @typedef {import("./index.mjs").Harness} Harness */

/**
 * The ways to test a mutant, from the weakest to the strongest.
 * @param {Pick<Harness, "labTests" | "beyondTests">} harness
 * @returns {readonly Column[]}
 */
export function columnsOf({ labTests, beyondTests }) {
  return [
    {
      name: "lab",
      title: "lab tests",
      tests: labTests.map(({ name }) => name),
      settings: { checks: "off" },
    },
    {
      name: "checked",
      title: "lab tests with invariants",
      tests: labTests.map(({ name }) => name),
      settings: { checks: "on" },
    },
    {
      name: "suite",
      title: "tests beyond the lab with invariants",
      tests: beyondTests.map(({ name }) => name),
      settings: { checks: "on" },
    },
  ];
}
