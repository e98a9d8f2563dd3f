// Decides which failures of a command are accepted.
import { existsSync } from "node:fs";
import type { TestInfo } from "../jobs/select.ts";
import type { Options } from "../options/table.ts";
import { chanceOfFailures } from "../results/significance.ts";
import type { CauseCount, Tally } from "../results/tally.ts";
import { type AcceptedFailure, rateOf, readAccepted, usualAcceptedFile } from "./file.ts";

export type NamedTest = Pick<TestInfo, "name" | "prefix" | "package">;
type Found = Pick<CauseCount, "cause" | "code" | "subtests">;

/** Failures exceed the rate of their entry if that rate would give so many less often than this. */
const chance = 0.001;

/** Returns what an entry says of a failure. It stays the same when lines move. */
export function identityOf(test: NamedTest, { cause, code }: Found) {
  return {
    package: test.package,
    test: test.name.slice(test.prefix?.length),
    cause: withoutLines(cause),
    code: code?.text,
    anchor: code?.anchor,
  };
}

const withoutLines = (cause: string) => cause.replaceAll(/(?<=\.go):\d+/g, "");

export function isOfTest(entry: AcceptedFailure, test: NamedTest): boolean {
  const isInPackage = entry.package === undefined || entry.package === test.package;
  return isInPackage && entry.test === test.name.slice(test.prefix?.length);
}

export function matches(entry: AcceptedFailure, test: NamedTest, found: Found): boolean {
  const isAtPlace = entry.anchor === undefined || entry.anchor === found.code?.anchor;
  return (
    isOfTest(entry, test) && withoutLines(entry.cause) === withoutLines(found.cause) && isAtPlace
  );
}

/** Reports whether the failure has occurred in a subtest that its entry does not list. */
export function hasOtherSubtest({ subtests }: AcceptedFailure, found: Found): boolean {
  return Object.keys(found.subtests ?? {}).some((name) => subtests?.includes(name) === false);
}

export function isTooFrequent(entry: AcceptedFailure, failed: number, total: number): boolean {
  return rateOf(entry) < 1 && chanceOfFailures({ failed, total }, rateOf(entry)) < chance;
}

export class Acceptance {
  readonly file: string;
  readonly entries: readonly AcceptedFailure[];

  /** Returns undefined if there is no file. Throws UserError. */
  static of({ accepted }: Pick<Options, "accepted">): Acceptance | undefined {
    if (accepted === "none" || (accepted === undefined && !existsSync(usualAcceptedFile))) return;
    return new Acceptance(accepted ?? usualAcceptedFile);
  }

  private constructor(file: string) {
    this.file = file;
    this.entries = readAccepted(file);
  }

  #entryOf(test: NamedTest, found: Found): AcceptedFailure | undefined {
    return this.entries.find((entry) => matches(entry, test, found));
  }

  /** Reports whether an entry accepts a failure, whatever its rate is. */
  knows(test: NamedTest, found: Found): boolean {
    const entry = this.#entryOf(test, found);
    return entry !== undefined && !hasOtherSubtest(entry, found);
  }

  /** Marks the accepted causes in a tally. One that exceeds its entry gets a note instead. */
  mark({ tests }: Tally): void {
    for (const { test, total, causes } of tests)
      for (const found of causes.values()) {
        const entry = this.#entryOf(test, found);
        if (entry === undefined) continue;
        if (isTooFrequent(entry, found.count, total))
          found.acceptedOnly = `up to ${entry.maxRate} of the runs`;
        else if (hasOtherSubtest(entry, found)) found.acceptedOnly = "other subtests";
        else found.acceptedFor = entry.reason;
      }
  }

  /**
   * Returns the entries that have not occurred, each with the runs of its test. If the command has
   * all tests of its packages, these include entries of tests that no longer exist.
   */
  unused({ tests }: Tally, hasAllTests: boolean) {
    return this.entries.flatMap((entry) => {
      const own = tests.find(({ test }) => isOfTest(entry, test));
      if (own === undefined) {
        const isGone = hasAllTests && tests.some(({ test }) => test.package === entry.package);
        return isGone ? [{ entry, runs: undefined }] : [];
      }
      const hasOccurred = [...own.causes.values()].some((found) => matches(entry, own.test, found));
      return hasOccurred || own.total === 0
        ? []
        : [{ entry, runs: own.total as number | undefined }];
    });
  }
}

export type UnusedEntries = ReturnType<Acceptance["unused"]>;
