// Facts are what a command observes besides the outcomes of its runs. They are stored in the tally
// and in runs.json, so that --resume, `merge` and `serve` have the same information as a local
// command.
import { relative } from "node:path";
import type { QualificationKind } from "./qualification.ts";

/**
 * The kinds of facts, with the meaning of `text`:
 *
 * - `warning`: a sentence about something that the command does differently than usual.
 * - `note`: like `warning`, but the terminal shows it below the table instead of on stderr.
 * - `keptLog`: a sentence about what the runs of a kept log show. It qualifies nothing.
 * - `fix`: the lines in which `replay --check-fix` says whether a cause is gone.
 * - `omission`: a sentence about something that was requested but not done. The command fails.
 * - `missing`: a sentence about runs that `merge` or --check-fix lacks. The command fails.
 * - `realTime`: what the test does that is not simulated, such as `opens a plugin`.
 * - `slowed`: the code of a slow line that has delayed a goroutine. `key` is that line.
 * - `busy`: the timings of a run that is slower than real time.
 * - `busyLoop`: the iterations and times of a loop that slows down a lab's run. `key` is its line.
 * - `longRun`: what the longest run of a test has done. `rank` is minus its real milliseconds.
 * - `hotFunctions`: a sentence about the functions that took the time of that run.
 * - `unchecked`: the name of an invariant whose inputs a Go run did not expose.
 * - `missedInvariant`: why a run did not check the invariant `key`, which had been announced.
 * - `unreadable`: an example of the messages that the invariants could not read. `key` is what is
 *   wrong with a field, or empty.
 * - `lostCheck`: a requested check that the run lacked, such as `the virtual clock`.
 * - `raceDetectable`: empty. Go tests ran without the race detector, which --race would add.
 * - `covered`: how to trigger the event `key` in real servers. `runs` counts its occurrences.
 * - `fault`: the verb of a plan step for real servers. `runs` counts how often it took effect.
 * - `ownFault`: like `fault`, for a test's own fault. Only releases up to 1.10.0 store it.
 * - `required`: the sentence shown if no passing run of a test had the event `key`, which the test
 *   requires. `runs` counts its occurrences.
 * - `unobserved`: that a passing run could not have seen the required event `key`, and why.
 * - `goal`: the message shown if no run of a test reaches the goal `key`, such as a `sometimes`.
 *   `runs` counts those that did.
 * - `skipped`: the name of a selected test that is declared with `test.skip`.
 * - `unsupported`: the name of a selected test that was skipped, because the Raft lacks a feature.
 * - `operations`: the name of a workload. `runs` counts its operations with the outcome in `key`.
 * - `assertion`: the location of the assertion `key`. `runs` counts the runs that satisfied it.
 * - `notCovered`: something that a passing run of real servers has not checked or simulated.
 * - `stateChecked`: empty. `runs` counts the runs whose state --check-state has checked.
 * - `stateGap`, `stateUnchecked`: why it has checked a run only in part, or not at all.
 * - `comparedField`: a field in which the replicas of a service were compared.
 * - `namedField`: a name in --check-fields. `runs` counts the runs that compared such a field.
 * - `replicaGap`: why replicas were compared only in part, or not at all.
 * - `stopped`: how far a run got before --for stopped it, such as `after 3.0 s`.
 * - `unfinished`: like `stopped`, for a long run, and kept until --resume finishes it. `key` is
 *   its iteration, and `rank` is minus its CPU milliseconds.
 * - `edited`: the name of a source file that changed during the runs.
 * - `discarded`: the name of a tracked file that a passing run changed in its copy.
 * - `outdated`: empty. `runs` counts the runs from before the latest change of the code.
 * - `unknownRunner`: empty. A run of --exec failed, and not all of its failures may be known.
 * - `unknownTest`, `skippedSubtest`: empty. The binary has no such subtest;
 *   a subtest skipped itself.
 * - `leak`: the test and seed of one of the runs that left processes behind.
 */
export type FactKind =
  | "warning"
  | "note"
  | "keptLog"
  | "fix"
  | "omission"
  | "missing"
  | "realTime"
  | "slowed"
  | "busy"
  | "busyLoop"
  | "longRun"
  | "hotFunctions"
  | "stopped"
  | "unfinished"
  | "edited"
  | "discarded"
  | "outdated"
  | "unchecked"
  | "missedInvariant"
  | "unreadable"
  | "raceDetectable"
  | "covered"
  | "fault"
  | "ownFault"
  | "required"
  | "unobserved"
  | "goal"
  | "skipped"
  | "unsupported"
  | "operations"
  | "assertion"
  | "notCovered"
  | "stateChecked"
  | "stateGap"
  | "stateUnchecked"
  | "comparedField"
  | "namedField"
  | "replicaGap"
  | "lostCheck"
  | "unknownRunner"
  | "unknownTest"
  | "skippedSubtest"
  | "leak";

export interface CommandFact {
  readonly kind: FactKind;
  readonly text: string;
  /**
   * The kind of qualification under which reports list the fact. The default is `warnings` for a
   * warning or note. Without one, a `notCovered` fact is only a remark.
   */
  readonly qualifies?: QualificationKind;
  /** Facts with the same kind, test and key are merged. The default is `text`. */
  readonly key?: string;
  /** When facts are merged, the text with the lowest rank is kept. The default is 0. */
  readonly rank?: number;
  /** Whether a warning depends on the seed, and so gets the log and replay command of a run. */
  readonly needsReplay?: boolean;
  /** The test whose runs produced the fact. */
  readonly test?: string;
  /** The number of runs that produced it; 0 if it was known before the runs. The default is 1. */
  readonly runs?: number;
}

export class Facts {
  readonly #byKey = new Map<string, CommandFact>();

  constructor(facts: Iterable<CommandFact> = []) {
    for (const fact of facts) this.add(fact);
  }

  /** Reports whether the fact is new. The order in which facts arrive makes no difference. */
  add(fact: CommandFact): boolean {
    const key = identityOf(fact.kind, fact.test, fact.key ?? fact.text);
    const known = this.#byKey.get(key);
    const runs = (known?.runs ?? 0) + (fact.runs ?? 1);
    this.#byKey.set(key, { ...(known && byRank(known, fact) <= 0 ? known : fact), runs });
    return known === undefined;
  }

  remove(kind: FactKind, test: string | undefined, key: string): void {
    this.#byKey.delete(identityOf(kind, test, key));
  }

  outdatedRuns(test: string): number {
    return this.#byKey.get(identityOf("outdated", test, ""))?.runs ?? 0;
  }

  /** Returns the facts of a kind, the lowest rank first. */
  of(kind: FactKind): readonly CommandFact[] {
    return [...this].filter((fact) => fact.kind === kind).toSorted(byRank);
  }

  [Symbol.iterator](): Iterator<CommandFact> {
    return this.#byKey.values();
  }
}

function identityOf(kind: FactKind, test: string | undefined, key: string): string {
  return JSON.stringify([kind, test, key]);
}

function byRank(a: CommandFact, b: CommandFact): number {
  const order = (fact: CommandFact) => `${fact.test} ${fact.text}`;
  return (a.rank ?? 0) - (b.rank ?? 0) || order(a).localeCompare(order(b), "en");
}

/** `file` is the real path of a tracked file that a passing run has changed, if there is one. */
export function discardedFacts(file: string | undefined): readonly CommandFact[] {
  return file === undefined ? [] : [{ kind: "discarded", key: "", text: relative(".", file) }];
}

export function runsOf(facts: readonly CommandFact[]): number {
  return facts.reduce((sum, { runs = 1 }) => sum + runs, 0);
}

/** Deduplicates facts by key, regardless of which test they belong to. */
export function distinct(facts: readonly CommandFact[]): readonly CommandFact[] {
  const keyOf = ({ key, text }: CommandFact) => key ?? text;
  return facts.filter((fact, i) => facts.findIndex((each) => keyOf(each) === keyOf(fact)) === i);
}
