// Upgrades earlier versions of runs.json. Version 2 changed from release to release, so each step
// looks for what it needs. The schema then validates the result, and drops the fields it lacks.

import type { Description } from "../failure/description.ts";
import type { Identity } from "../failure/id.ts";
import { exitStatusSuffix } from "../failure/message.ts";
import type { Proof } from "../failure/proof.ts";
import { FormatError } from "../schema/values.ts";
import { type FactOfVersion2, upgradeFacts } from "./facts.ts";
import { type WithFormerCauses, withFormerly, withoutFlakyMode } from "./fingerprints.ts";
import { inCurrentWords } from "./wording.ts";

interface OldRecord {
  readonly subject: string;
  readonly tests: readonly OldTest[];
  readonly facts?: readonly FactOfVersion2[];
  readonly plan?: { readonly replay: string };
}

interface OldTest {
  readonly name: string;
  readonly total: number;
  readonly causes: readonly OldCause[];
  readonly cases?: readonly OldTest[];
  /** What version 1 called `checkCounts`. */
  readonly looks?: readonly number[];
  readonly checkCounts?: object;
  readonly coverage?: object;
}

interface OldCause extends Identity {
  readonly count: number;
  readonly shortest?: OldRun;
  /** Version 1 had these two instead of `shortest`. */
  readonly first: OldRun;
  readonly log?: string;
}

interface OldRun {
  readonly failure?: OldFailure;
  /** Up to 1.9.0, the code of the lines that experiments had found, by place. */
  readonly sources?: Readonly<Record<string, string>>;
}

interface OldFailure extends Omit<Description, "further">, WithFormerCauses {
  readonly event?: number;
  readonly further?: readonly OldFailure[];
  readonly evidence?: readonly object[];
  readonly violatingWrite?: object;
  readonly explanation?: { readonly sentence: string };
  readonly story?: object;
  readonly state?: object;
  readonly leads?: readonly object[];
  /** Among these lines was the caller of the slow line. */
  readonly proof?: Proof & { readonly meanwhile?: Proof["lines"] };
}

/** Throws FormatError. */
export function upgradeRuns(stored: unknown, version: number): object {
  try {
    return toVersion4((version < 3 ? toVersion3(stored as OldRecord) : stored) as RecordOfVersion3);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new FormatError("a field is missing or has the wrong type", { cause: error });
  }
}

interface RecordOfVersion3 {
  readonly tests: readonly OldTest[];
  readonly facts?: readonly { readonly kind: string }[];
  readonly replayOf?: readonly string[];
}

/**
 * The copies that `keptCode` named are gone. A replay did not say which seeds it had chosen, and
 * only the check of a failure said that --for had ended its run.
 */
function toVersion4(record: RecordOfVersion3): object {
  const upgraded = (test: OldTest): object => ({
    ...test,
    causes: test.causes.map(({ shortest, ...cause }) => {
      const stopped = cause.id?.check?.endsWith("/late") && { isStoppedByFor: true };
      const failure = shortest!.failure && { ...withListOfFindings(shortest!.failure), ...stopped };
      const chosen = record.replayOf && { chosen: cause.count };
      return { ...cause, ...chosen, shortest: { ...shortest, failure } };
    }),
    cases: test.cases?.map(upgraded),
  });
  const facts = record.facts?.filter(({ kind }) => kind !== "keptCode");
  return { ...record, v: 4, tests: record.tests.map(upgraded), facts };
}

/** Each kind of finding had a field of its own. */
function withListOfFindings(failure: OldFailure): object {
  const { evidence, violatingWrite, explanation, story, state, leads, further } = failure;
  const findings = [
    evidence && { kind: "violation", steps: evidence },
    violatingWrite && { kind: "write", steps: [violatingWrite] },
    explanation && { kind: "explanation", ...explanation },
    story && { kind: "story", ...story },
    state && { kind: "state", ...state },
    leads && { kind: "leads", leads },
  ].filter((finding) => finding !== undefined);
  const found = findings.length > 0 && { findings };
  return { ...failure, ...found, further: further?.map(withListOfFindings) };
}

function toVersion3(record: OldRecord): object {
  const subject = withoutFlakyMode(record.subject).replace(
    /, checked mode$/,
    ", adversarial scheduling",
  );
  const tests = record.tests.map((test) => upgradeTest(test, subject));
  const plan = record.plan && { ...originOfShard(record.plan.replay, tests), ...record.plan };
  // Every counted run was taken for evidence.
  const finished = record.tests
    .filter(({ total }) => total > 0)
    .map(({ name, total }) => ({ kind: "finished", code: "user", test: name, runs: total }));
  const facts = [...upgradeFacts(record.facts ?? []), ...finished];
  return { ...record, subject, tests, facts, plan };
}

/** Before 1.6.0, only its commands and the paths of its logs said where a shard had run. */
function originOfShard(replay: string, tests: readonly object[]) {
  const program =
    /^node .*?(?:launch|raft-stress)\.mjs["']?(?= )|^(?:npx )?\S*raft-stress(?:\.mjs)?(?= )/;
  const log = /"log":("(?:[^"\\]|\\.)*")/.exec(JSON.stringify(tests))?.[1] ?? '""';
  const directory = (JSON.parse(log) as string).replace(/[\\/]?[^\\/]*$/, "");
  return { program: program.exec(replay)?.[0], directory: directory || "." };
}

function upgradeTest(test: OldTest, subject: string): object {
  const checks = test.looks ?? test.checkCounts;
  return {
    excused: 0,
    // Before 1.2.0, only the name of a test said which of several Go packages had it.
    prefix: subject.startsWith("--go ") ? packagePrefix.exec(test.name)?.[0] : undefined,
    ...test,
    causes: test.causes.map(upgradeCause),
    cases: test.cases?.map((each) => upgradeTest(each, subject)),
    checkCounts: Array.isArray(checks) ? named(checks, checkNames(checks.length)) : checks,
    coverage: Array.isArray(test.coverage) ? named(test.coverage, coverageNames) : test.coverage,
  };
}

const packagePrefix = /^(?!Test|Fuzz|Example).*?\.(?=Test|Fuzz|Example)/;

function upgradeCause(cause: OldCause): object {
  const { first, log } = cause;
  const run = cause.shortest ?? { ...first, length: first.failure?.event ?? 0, log };
  const failure = run.failure && upgradeFailure(run.failure, run.sources);
  return { underLoad: 0, ...cause, ...rewordedIdentity(cause), shortest: { ...run, failure } };
}

function rewordedIdentity({ cause, id }: Identity) {
  const message = id?.message && inCurrentWords(id.message);
  return { cause: inCurrentWords(cause), id: id && { ...id, message } };
}

function upgradeFailure(failure: OldFailure, sources: OldRun["sources"] = {}): object {
  const { id, reason, headline, explanation, proof, further } = failure;
  // Before 1.4.0, only the reason had the exit status.
  const exitStatus = id === undefined ? exitStatusSuffix.exec(reason)?.[1] : undefined;
  return {
    ...withFormerly(failure),
    ...rewordedIdentity(failure),
    ...(exitStatus && { exitStatus: Number(exitStatus) }),
    reason: inCurrentWords(reason),
    headline: headline && inCurrentWords(headline),
    explanation: explanation && { ...explanation, sentence: inCurrentWords(explanation.sentence) },
    proof: proof && {
      ...proof,
      lines: proof.lines?.map((line) => ({ ...line, source: sources[line.place] })),
      caller: proof.meanwhile?.find(({ text }) => text.startsWith("called by"))?.place,
    },
    further: further?.map((each) => upgradeFailure(each, sources)),
  };
}

/** Early releases stored counts as lists, in the order of the names below. */
function named(counts: readonly number[], names: readonly string[]) {
  if (counts.length === 0) return undefined;
  return Object.fromEntries(counts.map((count, i) => [names[i], count]));
}

function checkNames(length: number): readonly string[] {
  const all = [
    ...["electionSafety", "oneVote", "electionQuorum", "candidatesYield", "electionRestriction"],
    ...["monotoneTerm", "messageTerms", "staleRequests", "writeAhead", "stableStorage"],
    ...["logMatching", "logTerms", "entryOrigin", "sentEntries", "leaderAppendOnly"],
    ...["logTruncation", "acknowledgedEntries", "commitRule", "durableQuorum"],
    ...["leaderCompleteness", "stateMachineSafety", "monotoneCommit", "commitBeforeApply"],
    ...["applyOrder", "startContract", "proposedCommands", "snapshotConsistency", "eventStorm"],
  ];
  const sinceVersion2 = ["sentEntries", "logTruncation", "commitBeforeApply"];
  const ofVersion1 = all.filter((name) => !sinceVersion2.includes(name));
  return length === ofVersion1.length ? ofVersion1 : all;
}

const coverageNames = [
  ...["leaderChanges", "splitVotes", "votesDeniedByLog", "votesDeniedByVote"],
  ...["commitsUnderFaults", "commitsOfOlderTerms", "tailsOverwritten"],
  ...["replicatedTailsOverwritten", "staleRequests", "staleReplies", "restarts"],
  ...["restartsWithUncommittedTail", "snapshotsInstalled", "snapshotsInstalledOnLaggards"],
  ...["oldSnapshotsArrived", "oldRequests", "crashesBeforeSave", "crashesAfterSave", "cutLinks"],
  ...["pausedServers", "slowApplies", "skewedClocks", "equalHalves", "uncomparedIndices"],
];
