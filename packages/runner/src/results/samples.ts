// Finds the runs that form the control of a fix. They are all in the directory of the failing
// command: its own, and those that the report's `more:` command has added in a subdirectory.
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { entriesIn } from "@raft-stress/system/files";
import { withSlashes } from "@raft-stress/system/paths";
import { type FailedTest, type Sample, sampleOf } from "./control.ts";
import { mergedFileName, readResults, recordFileName } from "./runs-record.ts";
import { type Cause, causeKey, isLab, rowsOf, type Tally, tallyOf } from "./tally.ts";
import { differ, differingKeys } from "./tested-files.ts";

/** Where `more:` writes. Its repetitions write to `more-2` and so on. */
export const moreDirectoryOf = (directory: string) => withSlashes(join(directory, "more"));

/** If a directory is that of a `more:` command, returns the results that it adds to. */
export function extendedDirectory(directory: string): string | undefined {
  const parent = dirname(directory);
  const hasResults = [recordFileName, mergedFileName].some((it) => existsSync(join(parent, it)));
  return /^more(?:-\d+)?$/.test(basename(directory)) && hasResults ? parent : undefined;
}

/** Reads what `more:` commands have added to a directory, oldest first. Throws UserError. */
export function addedTallies(directory: string): readonly Tally[] {
  return entriesIn(directory)
    .map(({ name }) => join(directory, name))
    .filter(extendedDirectory)
    .toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .flatMap(readResults)
    .map(({ tests, facts }) => tallyOf(tests, facts));
}

/** Returns what a command's results say about the code with which a test has failed. */
export function failedCodeOf({ facts }: Tally, { tally: { test } }: FailedTest) {
  return facts.of("failedCode").find((fact) => fact.test === (test.command ?? test.name));
}

/** Returns how many runs were in progress at a time, if a test has failed in real time; else 1. */
export function realTimeWorkers(tally: Tally, test: FailedTest): number {
  const { external } = test.found.shortest;
  return external ? (failedCodeOf(tally, test)?.workers ?? external.beside + 1) : 1;
}

function hasSameFiles(one: Tally, { facts }: Tally): boolean {
  const read = new Map(one.facts.of("read").map(({ file, hash }) => [file, hash]));
  const isMixed = facts.of("edited").length > 0 || facts.of("outdated").length > 0;
  return !isMixed && !facts.of("read").some(({ file, hash }) => differ(read.get(file), hash));
}

/**
 * Returns the samples of a cause from all commands in a tally's directory that have its code and
 * settings. `seed` is that of the tally's command. It identifies results without `failedCode`.
 */
export function samplesOf(tally: Tally, cause: Cause, failed: FailedTest, seed = ""): Sample[] {
  // With --resume, the runs may be those of several versions.
  if (tally.facts.of("outdated").length > 0) return [];
  const fact = failedCodeOf(tally, failed);
  if (fact === undefined) return [{ ...sampleOf(failed), id: seed, code: seed }];
  const { code, setup } = fact;
  const { test } = failed.tally;
  return (tally.commands ?? [tally]).flatMap((other) => {
    if (other === tally) return { ...sampleOf(failed), id: fact.id ?? seed, code };
    const same = other.facts.of("failedCode").find((it) => it.code === code && it.setup === setup);
    // A later command with the same --output leaves the subdirectories of the earlier one.
    if (!same || differingKeys(same.variables ?? {}, fact.variables ?? {}).length > 0) return [];
    if (!hasSameFiles(tally, other)) return [];
    const name = test.command ? test.name : same.test;
    const row = rowsOf(other).find(
      (it) => it.test.name === name && it.test.command === (test.command && same.test),
    );
    const isSought = (text: string) => causeKey(test, text, isLab(tally.tests)) === cause.key;
    const found = [...(row?.causes.values() ?? [])].find((each) => isSought(each.cause));
    // A runner may name only the tests that fail.
    const { total } = row ?? other.tests.find((it) => it.test.name === same.test)!;
    const counts = row && found ? sampleOf({ tally: row, found }) : { failed: 0, total };
    return { ...counts, id: same.id ?? seed, code };
  });
}
