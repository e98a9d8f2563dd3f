export { commitAdvice, withAdvice } from "./commit-advice.ts";
export {
  codeChange,
  compareWithLog,
  hasOtherCode,
  hasSameCode,
  whyOnlyRunDiffers,
} from "./comparison.ts";
export { logRequest, oneRun, readHeader, resultsOfLogs, usage } from "./log-request.ts";
export { testedCheckout } from "./paths.ts";
