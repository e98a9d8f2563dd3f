// The only code that decides the exit status of a command that executes or merges runs. It reads
// only what runs.json records, so a single command, merged shards and a resumed command all get the
// same status.

import { distinct, qualificationKinds } from "@raft-stress/results/facts";
import { formatSlowLines, parseSlowLines } from "@raft-stress/results/variation";
import { type ExitCode, exitCodes } from "@raft-stress/system/exit-codes";
import { listLine } from "@raft-stress/system/text";
import { neverPassing } from "../results/accepted/never-passing.ts";
import { withSkippedFaultTests } from "../results/fault-tests.ts";
import type { HistoryReport } from "../results/history/changes.ts";
import { qualificationsOf } from "../results/qualifications/list.ts";
import { runsNeeded } from "../results/statistics.ts";
import { hasFailed, type Tally } from "../results/tally.ts";
import { fileList } from "../results/tested-files.ts";
import { isClaimShown, testsLackingEvidence } from "./goal.ts";
import { missingChecks } from "./requested-checks.ts";
import type { Requirements, UnmetRequirement } from "./requirements.ts";
import { testsWithoutEnd } from "./tests-without-end.ts";

/** Returns 0 only if all failures are accepted, and `unmetRequirements` has found none. */
export function exitStatus(
  tally: Tally,
  unmet: readonly UnmetRequirement[],
  historyReport?: HistoryReport,
): ExitCode {
  if (historyReport && historyReport.changes.length > 0) return exitCodes.changed;
  if (hasFailed(tally)) return exitCodes.failed;
  return unmet[0]?.status ?? exitCodes.passed;
}

/**
 * Reports whether tests or checks are missing, or runs are of other code. The results then cannot
 * serve as a baseline.
 */
export function isIncomplete({ facts }: Tally, unmet: readonly UnmetRequirement[]): boolean {
  const isMixed = facts.of("outdated").length > 0;
  return isMixed || unmet.some(({ status }) => status === exitCodes.incomplete);
}

/**
 * A pass needs evidence that each selected test ran to its end, that it tested the user's current
 * code, and that each requested check was made. Returns what is lacking, the lowest exit status
 * first. --strict hides no other status.
 */
export function unmetRequirements(
  counted: Tally,
  requirements: Requirements,
): readonly UnmetRequirement[] {
  const { noEvidence, incomplete } = exitCodes;
  const tally = withSkippedFaultTests(counted, requirements.ranges !== undefined);
  return [
    ...testsWithoutEnd(tally, requirements),
    ...outdatedTests(tally),
    ...acceptedWithoutPass(tally, requirements),
    ...checksNotMade(tally, requirements),
    ...claimNotShown(tally, requirements),
    ...distinct(tally.facts.of("missing")).map(({ text }) => ({ status: noEvidence, text })),
    ...distinct(tally.facts.of("omission")).map(({ text }) => ({ status: incomplete, text })),
    ...unreachedSlowLines(tally, requirements),
    ...strictness(tally, requirements),
  ];
}

function outdatedTests({ tests, facts }: Tally): readonly UnmetRequirement[] {
  const names = tests
    .filter(({ test, total }) => total > 0 && total === facts.runsWith("outdated", test.name))
    .map(({ test }) => test.name);
  const text = `No run since the code changed: ${names.join(", ")}; use a new --resume directory`;
  return names.length === 0 ? [] : [{ status: exitCodes.noEvidence, text }];
}

function acceptedWithoutPass(tally: Tally, { ranges }: Requirements): readonly UnmetRequirement[] {
  // Another shard may have a pass.
  return (ranges === undefined ? neverPassing(tally) : []).map(({ row, needed, runs }) => ({
    status: exitCodes.noEvidence,
    text:
      `No run of ${row.test.name} passed, although it did when its failures were accepted` +
      (runs > 0 ? `; -n ${needed} shows whether it is broken` : ""),
  }));
}

function checksNotMade({ tests, facts }: Tally, { ranges }: Requirements) {
  // Another shard may have made them. A run that fails may not get to them.
  const passed = tests.filter(({ total, failed }) => total > failed).map(({ test }) => test.name);
  const texts = ranges === undefined ? missingChecks(facts, new Set(passed)) : [];
  return texts.map((text) => ({ status: exitCodes.noEvidence, text }));
}

function strictness(
  tally: Tally,
  { strict, skipInvariants, ranges }: Requirements,
): readonly UnmetRequirement[] {
  if (!strict) return [];
  const titles = qualificationsOf(tally, skipInvariants)
    .map(({ kind }) => qualificationKinds[kind])
    .filter((kind) => kind.strict === "always" || (kind.strict === "afterMerge" && !ranges))
    .map(({ title }) => title);
  return listLine("--strict does not allow", [...new Set(titles)]).map((text) => ({
    status: exitCodes.noEvidence,
    text,
  }));
}

function claimNotShown(tally: Tally, { evidence }: Requirements): readonly UnmetRequirement[] {
  if (evidence === undefined || isClaimShown(tally, evidence)) return [];
  const notShown = (text: string) => [{ status: exitCodes.noEvidence, text: `Not shown: ${text}` }];
  const edited = tally.facts.of("edited").map(({ file }) => file);
  if (edited.length > 0)
    return notShown(
      `${fileList(edited)} changed during the runs; run the tests again without editing files`,
    );
  const flaky = tally.tests.filter(({ failed }) => failed > 0).map(({ test }) => test.name);
  if (flaky.length > 0 && !hasFailed(tally))
    return notShown(
      `${evidence.text} needs clean runs, and accepted failures count, too: ${flaky.join(", ")}`,
    );
  const needed = runsNeeded(evidence.rate, evidence.confidence);
  const lacking = testsLackingEvidence(tally, evidence).length;
  const since = tally.facts.of("outdated").length > 0 ? " since the code changed" : "";
  const why =
    lacking === 0
      ? "all tests were skipped"
      : `${lacking} of ${tally.tests.length} tests have too few${since}`;
  return notShown(`${evidence.text} needs ${needed} clean runs of each test; ${why}`);
}

/**
 * Reports slow lines that were never reached. After an edit, a line number may point to different
 * code, and passing runs would then falsely suggest a fix.
 */
function unreachedSlowLines(
  tally: Tally,
  { slowLines = "" }: Requirements,
): readonly UnmetRequirement[] {
  if (tally.passed + tally.failed === 0) return [];
  const reached = tally.facts.of("slowed").map(({ line }) => line);
  return (parseSlowLines(slowLines) ?? [])
    .map((line) => formatSlowLines([line]))
    .filter((name) => !reached.includes(name))
    .map((name) => ({
      status: exitCodes.incomplete,
      text:
        `No goroutine was delayed at ${name}, so these runs do not verify a fix. Has the line ` +
        "moved? To delay after an unlock, a wait or a go statement, write after:FILE:LINE.",
    }));
}
