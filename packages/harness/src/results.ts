/**
 * Exports for planning runs and reading results. They avoid loading the simulation, which accounts
 * for a third of a short command's run time.
 */

export { evidenceLines } from "./failure/evidence.ts";
// `Property`, `propertyKeys` and `properties` are aliases that release a6089d0 exported.
export {
  type Invariant,
  type Invariant as Property,
  invariantKeys,
  invariantKeys as propertyKeys,
  invariants,
  invariants as properties,
} from "./failure/invariant-catalogue.ts";
export { extentInGo, type GoInput, goInputs } from "./failure/invariant-inputs.ts";
export {
  type RequiredCount,
  type RequiredEvent,
  type RequiredEvents,
  requiredCounts,
  requiredEvents,
} from "./failure/required-events.ts";
export {
  isLibrary,
  registerSourceMap,
  shownPath,
  withScriptPositions,
  withSourcePositions,
} from "./failure/source-positions.ts";
export {
  formatDuration,
  formatList,
  formatLowerBound,
  formatSeconds,
  pluralise,
} from "./failure/wording.ts";
export {
  type CoverageCounter,
  coverageCounters,
  coverageKeys,
} from "./invariants/facts/coverage.ts";
export { colouredText, jsonLine, plainText, withoutGithubCommands } from "./plain-text.ts";
export { serversOf } from "./scenarios/lab/lab-test.ts";
export { formatSeed, parseSeed, runSeed } from "./sim/seed.ts";
export { machineName } from "./sim/sim-event.ts";
