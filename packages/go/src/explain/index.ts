export { categorize, type FailureCategory, isStall } from "./categories.ts";
export { withExplanation } from "./explanation.ts";
export {
  countBefore,
  frameOf,
  framesOf,
  goroutineOf,
  groupOf,
  isInGroup,
  isInRaftPackage,
  isLeaderRequest,
  isRaftCall,
  isSameServer,
  methodOf,
  outermostOf,
  RecordedRun,
  type Rpc,
  serverId,
} from "./recorded-run.ts";
export { overdueCalls, type StackEvidence, stuckGoroutines } from "./stuck.ts";
export { activityOf, blockedText, heldLockText } from "./waits.ts";
export { placeOf, valueText, wrongValueText } from "./wording.ts";
