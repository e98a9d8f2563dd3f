export { caseName, failedParts, flakyCases, fullName, otherCases } from "./cases.ts";
export {
  addContinued,
  type CauseCount,
  type ControlRun,
  type FailedRun,
  failedRetry,
  failedRun,
  hasEndedRuns,
  hasOtherTests,
  isViolation,
  isWholeCheck,
  mergeCauseCounts,
  noMessage,
  unnamedRetry,
  unusableReport,
} from "./cause-count.ts";
export { failureOf, leadsOf } from "./cause-failure.ts";
export {
  type Control,
  controlFailures,
  controlOf,
  type FailedTest,
  isFixable,
  isRarer,
  longDurationText,
  minRuns,
  ownFailures,
  runsForPartialFix,
  runsToConfirm,
  runsToShowGone,
  type Sample,
} from "./control.ts";
export { type DecidingTest, decidingTests, failsOnDemand, strengthOf } from "./deciding-tests.ts";
export { type Diagnosis, diagnosedRuns, mergeDiagnoses } from "./diagnoses.ts";
export { discardedFacts } from "./discarded-facts.ts";
export { withSkippedFaultTests } from "./fault-tests.ts";
export {
  anchorHash,
  type Check,
  type CheckedCode,
  checkIn,
  codeAt,
  endsWithPath,
  failingCode,
  findSource,
  lineHash,
  readSource,
  type Source,
  scopedLinesOf,
} from "./fingerprint/anchor.ts";
export { isTestFile } from "./fingerprint/check-lines.ts";
export { directoriesUpToRoot, Project } from "./fingerprint/project.ts";
export { type FoundShard, isFromMerge, readShards } from "./found-shards.ts";
export { declaredSkips, unreachedEvents, unreachedGoals, unsupportedTests } from "./goals.ts";
export { byImportance, type Importance, importanceOf, isFrequent } from "./importance.ts";
export { hasChanges, type LoggedCommit } from "./log-commits.ts";
export { endOfLog } from "./log-end.ts";
export {
  formatLogHeader,
  isLog,
  type LogHeader,
  type LogOrigin,
  noTraceHash,
  outputHashOf,
} from "./log-file.ts";
export type { LogContent } from "./log-store.ts";
export { directoryNameFor, LogStore, reportName } from "./log-store.ts";
export { longRunLines } from "./long-runs.ts";
export { assertionLines, assertionSummary } from "./qualifications/assertions.ts";
export { coveredLines, coveredSummary } from "./qualifications/covered.ts";
export {
  gapsInCounters,
  gapTexts,
  inherentGapLines,
  inputWitnesses,
  invariantUsage,
  missedInvariantLines,
} from "./qualifications/invariants.ts";
export { qualificationsOf } from "./qualifications/list.ts";
export { laterTests, lostCheckCounts, lostCheckText } from "./qualifications/lost-checks.ts";
export {
  comparedFieldLines,
  stateCheckedLines,
  stateSummary,
} from "./qualifications/state-checks.ts";
export { onlyExitStatus } from "./qualifications/tests.ts";
export { isRepeatedGuess } from "./rank-leads.ts";
export { relocated } from "./relocate.ts";
export {
  isHiddenDirectory,
  lastFailingResults,
  rememberResults,
  revealDirectory,
} from "./remembered-paths.ts";
export { replicaFacts, uncomparedFacts } from "./replica-facts.ts";
export { requiredStepsFact } from "./required-facts.ts";
export {
  type CaseResult,
  type EndReason,
  hasSameHashes,
  isTrialRun,
  type ReachedCode,
  type RunFinished,
  type RunResult,
} from "./run-result.ts";
export {
  mergedFileName,
  readResults,
  readTests,
  recordFileName,
  replaySeed,
  replayTest,
  writeMergedRecord,
} from "./runs-record.ts";
export {
  addedTallies,
  extendedDirectory,
  failedCodeOf,
  moreDirectoryOf,
  realTimeWorkers,
  samplesOf,
} from "./samples.ts";
export { fileBeside, readSearchFile, type SearchFile, writeSearchFile } from "./search-file.ts";
export { binomialTail, type Counts, pValueOfDifference, pValueOfRise } from "./significance.ts";
export { withSource } from "./source-line.ts";
export type { Sources } from "./sources.ts";
export {
  changedSince,
  contentOf,
  hasCodeName,
  hashesOf,
  isCode,
  ownEntriesOf,
  shortHash,
  trackedFiles,
} from "./sources.ts";
export { neededDelayOf, stalledRuns, stallText } from "./stalls.ts";
export {
  confidence,
  formatInterval,
  formatPercent,
  formatRate,
  Moments,
  rateBoundAfterCleanRuns,
  runsNeeded,
  smallestSufficient,
  wilsonInterval,
} from "./statistics.ts";
export {
  acceptedCauses,
  type Cause,
  casesOf,
  causeKey,
  causesOf,
  checkCountsOf,
  countsByName,
  emptyTestTally,
  explainedCauses,
  hasFailed,
  isLab,
  mergeTallies,
  momentsOf,
  type OutlierMetric,
  outlierMetrics,
  rowOf,
  rowsOf,
  type Tally,
  type TestTally,
  tallyOf,
  unacceptedRuns,
} from "./tally.ts";
export {
  differingFiles,
  differingKeys,
  fileList,
  type Hashes,
  readFilesRoot,
} from "./tested-files.ts";
export type { UnreachedCode } from "./unreached-code.ts";
export { changedVariables, runnerVariables, variablesIn } from "./variables.ts";
export { withoutSecrets } from "./without-secrets.ts";
