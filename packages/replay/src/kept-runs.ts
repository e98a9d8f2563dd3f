// Chooses the runs of a kept log, and says what their results show.

import type { Options } from "@raft-stress/options";
import { subjectTypeOf } from "@raft-stress/options";
import { type Job, pluralise } from "@raft-stress/results";
import type { CommandFact, QualificationKind } from "@raft-stress/results/facts";
import type { LogHeader, LogOrigin } from "@raft-stress/runner/results";
import { isTrialRun, type RunResult } from "@raft-stress/runner/results";
import { compareWithLog, reasonsToDiffer, sameCauses } from "./comparison.ts";

const linesIn = (cause = "") => cause.match(/\.\w+:\d+/g)?.join() ?? "";

export class KeptRuns {
  readonly #name: string;
  readonly #header: LogHeader;
  readonly #options: Options;
  readonly #origin: LogOrigin;
  readonly #counts = { passed: 0, excused: 0, otherFailure: 0, skipped: 0 };
  /** The source lines of each run that failed with the log's message. */
  readonly #failingLines: (readonly string[])[] = [];
  /** The lines of the log's failure, which an edit may have moved. */
  #ownLines: readonly string[];
  /** How the run with the log's own seed compares with the logged one. */
  #ownSeed: string | undefined;
  #wasSlowed = false;
  /** Whether these are the ordinary runs of a log, which use only new seeds. */
  readonly #isOrdinary: boolean;

  constructor(
    name: string,
    header: LogHeader,
    options: Options,
    origin: LogOrigin,
    isOrdinary: boolean,
  ) {
    this.#isOrdinary = isOrdinary;
    this.#name = name;
    this.#header = header;
    this.#options = options;
    this.#origin = origin;
    this.#ownLines = [linesIn(header.cause)];
  }

  /** The first run has the seed of the log. Every second further run stays close to it. */
  seedOf({ iteration, seed }: Job): string {
    const { seed: logged, simulation, options } = this.#header;
    if (this.#isOrdinary) return seed;
    if (iteration === 0) return logged;
    if (iteration % 2 === 0) return seed;
    // Keep the last byte of a Go seed, which chooses the kind of delays and the goroutine order.
    if (simulation !== undefined) return seed.slice(0, -2) + logged.slice(-2);
    return subjectTypeOf(options).usesProcesses
      ? seed
      : `${logged.slice(0, 16)}@${(iteration % 100) ** 2}.${iteration}`;
  }

  add(result: RunResult): void {
    if (isTrialRun(result)) return;
    const lines = sameCauses(this.#header, result).map(linesIn);
    if (result.isSkipped) this.#counts.skipped++;
    else if (result.outcome === "pass") this.#counts.passed++;
    else if (lines.length === 0) this.#counts.otherFailure++;
    else this.#failingLines.push(lines);
    if (result.excused !== undefined) this.#counts.excused++;
    this.#wasSlowed ||= result.facts?.some(({ kind }) => kind === "slowed") ?? false;
    if (result.job.iteration > 0 || this.#isOrdinary) return;
    const [reason] = reasonsToDiffer(this.#header, result, this.#origin);
    if (compareWithLog(this.#header, result, this.#origin).isSameRun) {
      this.#ownSeed = "gives the same run";
      this.#ownLines = lines;
    } else if (!result.traceHash || this.#options.clock === "real")
      this.#ownSeed = "cannot repeat its run";
    else this.#ownSeed = `now gives a different run${reason ? ` (${reason})` : ""}`;
  }

  facts(): readonly CommandFact[] {
    const { passed, excused, otherFailure, skipped } = this.#counts;
    const isOwn = (lines: readonly string[]) => lines.some((it) => this.#ownLines.includes(it));
    const sameFailure = this.#failingLines.filter(isOwn).length;
    const otherLine = this.#failingLines.length - sameFailure;
    const [test, runs] = [this.#name, passed + sameFailure + otherLine + otherFailure];
    if (runs === 0)
      return skipped > 0 ? [{ kind: "omission", test, text: `${test}: its test was skipped` }] : [];
    const { plan, slowLines, skipInvariants = [] } = this.#options;
    const repeated = [plan && "plan", this.#wasSlowed && "slow lines"].filter(Boolean);
    const subject = `${pluralise(runs, "run")} of its ${repeated.join(" and ") || "test"}`;
    const failed = [
      sameFailure > 0 && `${sameFailure} as in the log`,
      otherLine > 0 && `${otherLine} with its message at another line`,
      otherFailure > 0 && `${otherFailure} with another cause`,
    ];
    const text = [
      passed === runs
        ? `passed ${subject}`
        : `of ${subject}, failed ${failed.filter(Boolean).join(" and ")}`,
      excused > 0 && `${pluralise(excused, "liveness failure")} excused`,
      this.#ownSeed && `its own seed ${this.#ownSeed}`,
    ]
      .filter(Boolean)
      .join("; ");
    // The rank makes the sentence of a later round replace that of an earlier one.
    const facts: CommandFact[] = [
      { kind: "keptLog", test, text: `${test}: ${text}`, finishedRuns: runs },
    ];
    const qualify = (qualifies: QualificationKind, why: string) =>
      facts.push({ kind: "note", qualifies, test, text: `${test}: ${why}` });
    if (slowLines && !this.#wasSlowed) qualify("limits", "no run reached its slow lines");
    if (skipInvariants.length > 0)
      qualify("skippedInvariants", `not checked: ${skipInvariants.join(", ")}`);
    return facts;
  }
}
