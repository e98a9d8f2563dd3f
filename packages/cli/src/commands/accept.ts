import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { entriesOfDeletedTests } from "@raft-stress/go/runs";
import { knownBugsWith } from "@raft-stress/go-servers/libraries/known-bugs";
import { goPlugins } from "@raft-stress/options";
import { pluralise } from "@raft-stress/results";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import {
  counterOf,
  defaultAcceptedFile,
  type EditedEntries,
  FailureAcceptance,
  findAcceptedFile,
  labelOf,
  readAccepted,
  testNameOf,
  whyUnacceptable,
  withFailuresOf,
  withKnownBug,
  withKnownBugs,
  writeAccepted,
} from "@raft-stress/runner/accepted";
import { readResults, rowsOf, type TestTally } from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { attempt } from "@raft-stress/system/attempt";
import { makeDirectory } from "@raft-stress/system/directory";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { internalFile } from "@raft-stress/system/own-files";
import { takeLock } from "@raft-stress/system/process-lock";
import { createOutput } from "../terminal/output.ts";

interface Flags {
  readonly reason?: string;
  readonly prune?: boolean;
  readonly knownBug?: string;
}

type Results = ReturnType<typeof readResults>[number];

/**
 * Adds the failures in some output directories to the file of --accepted, or with --known-bug only
 * that library's bugs. With --prune, removes the entries that did not occur there. Throws
 * UserError.
 */
export async function run(
  directories: readonly string[],
  { options }: ChosenOptions,
  { reason, prune, knownBug }: Flags,
): Promise<number> {
  const { print } = createOutput(options);
  const { accepted: file = findAcceptedFile(["."]) ?? defaultAcceptedFile } = options;
  if (file === "none") throw new UserError("accept: --accepted must name a file, got 'none'");
  if (prune && knownBug !== undefined)
    throw new UserError(
      "accept: --known-bug adds an entry and --prune removes some; give only one",
    );
  const results = withoutCopies(directories.flatMap(read));
  const rows = results.flatMap(rowsOf);
  if (!options.dryRun) await waitForLock(file);
  const before = existsSync(file) ? readAccepted(file) : [];
  // Collect the messages, and print them only after the file has been written.
  const changes: string[] = [];
  const note = (line: string) => void changes.push(line);
  const shards = prune ? results.flatMap(({ shard }) => shard ?? []) : [];
  const found = new Set(shards.map(({ index }) => index)).size;
  if (found < (shards[0]?.count ?? 0))
    note(
      `these are only ${found} of ${shards[0]!.count} shards: a failure may occur in the others`,
    );
  const edited = () => {
    if (prune) return pruneEntries(new FailureAcceptance(file, before), results, note);
    const added =
      knownBug === undefined
        ? withFailuresOf(before, rows, reason, note)
        : withKnownBug(before, rows, { name: knownBug, reason }, note);
    // Whoever has met one bug of a library will meet the others on later nights.
    const names = added.slice(before.length).flatMap((entry) => entry.knownBug ?? []);
    return withKnownBugs(added, knownBugsWith(names), reason, note);
  };
  const after = edited();
  const refusals = rows.flatMap(({ test, causes }) =>
    [...causes.values()].map(
      (found) => !found.diagnoses && whyUnacceptable(test, found) !== undefined,
    ),
  );
  const addsAll = !prune && knownBug === undefined;
  const isRefused = addsAll && refusals.length > 0 && refusals.every(Boolean);
  if (!options.dryRun && !isRefused) writeAccepted(file, before, after);
  for (const line of changes) print(line);
  if (isRefused)
    throw new UserError("accept: none of the failures can be accepted, for the reasons above");
  const keyOf = ({ test }: TestTally) =>
    JSON.stringify([test.module, test.package, test.target, testNameOf(test)]);
  const passed = new Set(rows.filter(({ failed, total }) => failed < total).map(keyOf));
  const alwaysFailing = rows.filter((row) => row.causes.size > 0 && !passed.has(keyOf(row)));
  for (const name of new Set(alwaysFailing.map(({ test }) => test.name)))
    print(`no run of ${name} passed, so its failures may hide later ones`);
  const kept = after.filter((entry) => entry !== undefined);
  const verb = options.dryRun ? "is unchanged, but without --dry-run would have" : "has";
  print(`${file} ${verb} ${pluralise(kept.length, "accepted failure")}`);
  // The Good-Turing estimate: doubling the runs finds about as many new causes as were seen only
  // once.
  const countsOf = counterOf(rows);
  const rare = kept.filter((entry) => !entry.knownBug && countsOf(entry).failed === 1);
  const names = [...new Set(rare.map(({ test }) => test))].join(", ");
  if (rare.length > 0)
    print(`${rare.length} of them occurred once, so more runs may find other causes: ${names}`);
  return exitCodes.passed;
}

const lockTries = 600;

/** Waits until no other `accept` is editing the file. Throws UserError. */
async function waitForLock(file: string): Promise<void> {
  const lock = internalFile(dirname(file), `${basename(file)}.lock`);
  for (let tries = 1; ; tries++) {
    // If the lock cannot be written, the error for the file itself says why.
    const holder = attempt(() => {
      makeDirectory(dirname(file));
      return takeLock(lock);
    });
    if (holder === undefined) return;
    if (tries === lockTries)
      throw new UserError(`accept: process ${holder} is editing '${file}': wait for it to end`);
    await setTimeout(100);
  }
}

/** `accept *` finds a shard both in its own directory and in that of `merge`. */
function withoutCopies(all: readonly Results[]): readonly Results[] {
  const isCopy = (one: Results, index: number) =>
    one.shard !== undefined && all.slice(0, index).some((other) => isDeepStrictEqual(one, other));
  return all.filter((one, index) => !isCopy(one, index));
}

function read(directory: string): readonly Results[] {
  const all = readResults(directory);
  if (all.length === 0)
    throw new UserError(
      `accept: '${directory}' has no runs.json: pass the --output directory of an earlier command`,
    );
  return all;
}

function pruneEntries(
  acceptance: FailureAcceptance,
  results: readonly Results[],
  print: (line: string) => void,
): EditedEntries {
  const { entries } = acceptance;
  const tests = results.flatMap((each) => each.tests);
  const isPartial = results.every(({ subject }) => /-test\.(?:run|skip|short)\b/.test(subject));
  if (isPartial && entries.some(({ subtests }) => subtests))
    print(
      "entries for subtests are kept, because -run, -skip or -short may have excluded those " +
        "subtests",
    );
  const deleted = entriesOfDeletedTests(
    goPlugins,
    entries,
    tests.map(({ test }) => test),
    ".",
  );
  const skipping = results
    .flatMap(({ facts }) => facts)
    .flatMap((fact) => (fact.kind === "runnerSkips" && fact.tests > 0 ? fact.test! : []));
  const mayBeSkipped = ({ test }: AcceptedFailure) => skipping.includes(test);
  for (const name of new Set(entries.filter(mayBeSkipped).map(({ test }) => test)))
    print(`entries for ${name} are kept, because its runner has skipped tests`);
  const unused = acceptance
    .unused({ tests }, deleted)
    .map(({ entry }) => entry)
    .filter((entry) => !mayBeSkipped(entry))
    .filter((entry) => deleted.has(entry) || !(isPartial && entry.subtests));
  for (const entry of unused) print(`removed ${labelOf(entry)}`);
  const hasNew = rowsOf({ tests }).some(({ test, causes }) =>
    [...causes.values()].some((found) => !acceptance.entryOf(test, found)),
  );
  if (hasNew)
    print("these results also have failures that are not accepted; --prune does not add them");
  const removed = new Set(unused);
  return entries.map((entry) => (removed.has(entry) ? undefined : entry));
}
