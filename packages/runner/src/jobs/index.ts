export { nearestNames } from "./nearest.ts";
export { type OrderedRun, RunOrder, type RunSource } from "./order.ts";
export {
  formatSizes,
  NoTestError,
  patternFor,
  runsOfEach,
  selectTests,
  type TestInfo,
  type TestSelection,
  tableLines,
  userSuite,
} from "./select.ts";
