// Makes the runs that check a fix, for one cause after another.

import { maxRows } from "@raft-stress/report/outputs";
import { invariants, pluralise } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { Backend, FixVerdict, OpenRequest, Suite } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { RunResult, Tally } from "@raft-stress/runner/results";
import { longDurationText } from "@raft-stress/runner/results";
import type { ChosenOptions, RateClaim } from "@raft-stress/runner/settings";
import { groupBy } from "@raft-stress/system/groups";
import { formatNumber } from "@raft-stress/system/text";
import { FixEvidence } from "./fix-evidence.ts";
import { type CheckedCause, furtherRuns, plannedRuns, type Runs } from "./fix-needs.ts";
import { likeliestFixedFirst } from "./fix-order.ts";
import type { FixPlan, FixRow } from "./fix-plan.ts";
import { acceptRemaining } from "./fix-remains.ts";
import * as verdicts from "./fix-verdict.ts";
import { LogSuite, type OpenRow } from "./log-suite.ts";
import { SoughtCauses } from "./old-causes.ts";
import type { StoredResults } from "./stored-results.ts";

export interface FixCheck extends FixPlan {
  /** The directories or logs that are checked. */
  readonly paths: readonly string[];
  /** See `Check`. */
  readonly command: string;
  readonly until: RateClaim | undefined;
}

interface RowDemand {
  readonly cause: CheckedCause;
  readonly evidence: FixEvidence;
}

/** Without --for or --until, the real time within which the evidence must be expected. */
const defaultLimitMs = 15 * 60_000;
/** A cause that needs more real time than this waits until the others have their verdicts. */
const longMs = 60_000;
/** A shorter batch says little about the pace, because it includes the start of the workers. */
const timedBatchMs = 2000;

export class FixSuite extends LogSuite<FixRow> {
  protected readonly nothingToRun = "replay: no fix is shown, because none of the tests can be run";
  readonly #check: FixCheck & { readonly openRows: Set<FixRow> };
  readonly #causes: readonly CheckedCause[];
  /** The causes without a verdict, in the order in which they get their runs. */
  readonly #open: Set<CheckedCause>;
  readonly #sought: SoughtCauses<CheckedCause>;
  readonly #demandsByRow: ReadonlyMap<FixRow, readonly RowDemand[]>;
  /** The planned runs of the rows that have had none yet. */
  readonly #unstarted = new Map<FixRow, number>();
  /** The rows whose causes have all recurred, since they were last taken. */
  readonly #decided = new Set<FixRow>();
  /** The runs that a violation has ended, with the causes that they have not reached. */
  readonly #ended: { row: FixRow; result: RunResult; waiting: readonly RowDemand[] }[] = [];
  /** The real milliseconds per run of each cause's latest batch, if that was long enough. */
  readonly #pace = new Map<CheckedCause, number>();
  /** The causes whose long runs have been announced. */
  readonly #postponed = new Set<CheckedCause>();
  #batch: { cause: CheckedCause; runs: number; startMs: number } | undefined;
  #startMs = 0;
  #endMs = 0;

  constructor(command: OpenRequest, given: ChosenOptions["given"], check: FixCheck) {
    super(command, given);
    this.#check = { ...check, openRows: new Set() };
    this.#causes = check.causes.map((cause) => ({
      ...cause,
      evidence: cause.demands.map((demand) => new FixEvidence(demand)),
      seenIn: new Set(),
      until: check.until,
    }));
    this.#open = new Set(likeliestFixedFirst(this.#causes));
    this.#sought = new SoughtCauses(this.#causes);
    this.#demandsByRow = groupBy(
      this.#causes.flatMap((cause) => cause.evidence.map((evidence) => ({ cause, evidence }))),
      ({ evidence }) => evidence.demand.row,
    );
  }

  get subject(): string {
    const causes = pluralise(this.#causes.length, "cause");
    return `${this.testedCode}, for ${causes} in ${this.#check.paths.join(", ")}`;
  }

  protected async openRows(row: FixRow): Promise<readonly OpenRow[]> {
    const { name, prefix, file, request, seeds } = row;
    this.addNotices(file, request.notices);
    const slowLines = await this.followSlowLines(file, request.options);
    const opened = await this.openTest(request, row.test, slowLines);
    this.#check.openRows.add(row);
    const runs =
      seeds.length + (this.given.includes("iter") ? this.command.options.iter : row.newRuns);
    this.#unstarted.set(row, runs);
    for (const { evidence } of this.#demandsByRow.get(row)!)
      evidence.compareCode((test, place) => codeIn(opened, test, place));
    const startRuns: OpenRow["startRuns"] = () => ({
      seedOf: ({ iteration, seed }) => seeds[iteration] ?? seed,
      add: (result) => this.#add(row, result),
    });
    return [{ ...opened, file, shown: { name, prefix }, runs, startRuns }];
  }

  #add(row: FixRow, result: RunResult): void {
    const demands = this.#demandsByRow.get(row)!;
    const waiting = demands.filter(({ evidence }) => evidence.add(result).mayContinue);
    if (waiting.length > 0) this.#ended.push({ row, result, waiting });
    const seen = this.#sought.seenIn(row, result);
    for (const cause of seen) cause.seenIn.add(row.name);
    const failing = demands.filter(({ evidence }) => evidence.failing > 0).map((it) => it.cause);
    const recurred = [...seen, ...failing].filter((cause) => this.#close(cause));
    for (const each of new Set(recurred.flatMap(({ demands }) => demands.map((it) => it.row))))
      if (this.#demandsByRow.get(each)!.every(({ cause }) => !this.#open.has(cause)))
        this.#decided.add(each);
  }

  /** Prints a verdict that is known before the others. Reports whether the cause was open. */
  #close(cause: CheckedCause): boolean {
    if (!this.#open.delete(cause)) return false;
    const { options, output } = this.command;
    if (!options.quiet && this.#open.size > 0 && this.#causes.length <= maxRows)
      output.print(verdicts.verdictTitle(verdicts.verdictOn(cause, this.#check)));
    return true;
  }

  /** Accepted failures are recognised by their source code. */
  readonly codeOf = (test: TestInfo, location: string) => {
    const name = test.command ?? test.name;
    return codeIn(this.rows.find(({ shown }) => shown.name === name)!, test, location);
  };

  override async start(...args: Parameters<Suite["start"]>): Promise<Backend> {
    const backend = await super.start(...args);
    const limitMs = this.command.options.for ?? (this.#check.until ? Infinity : defaultLimitMs);
    this.#startMs = performance.now();
    this.#endMs = this.#startMs + limitMs;
    return {
      ...backend,
      furtherRuns: async (signal) => {
        await this.#continueRuns(backend, signal);
        return new Map([...this.#nextBatch()].map(([{ name }, count]) => [name, count]));
      },
      takeDecided: () => {
        const names = [...this.#decided].map(({ name }) => name);
        this.#decided.clear();
        return names;
      },
    };
  }

  /** Repeats each run that a violation has ended, with only the invariants that it must reach. */
  async #continueRuns({ partOf }: Backend, signal: AbortSignal): Promise<void> {
    const ended = this.#ended.splice(0).values();
    const work = async () => {
      for (const { row, result, waiting } of ended) {
        const open = waiting.filter(({ cause }) => this.#open.has(cause));
        if (open.length === 0 || signal.aborted || performance.now() > this.#endMs) continue;
        // Finishing an event storm would take minutes.
        const kept = [
          invariants.eventStorm.name,
          ...open.map(({ evidence }) => evidence.invariant),
        ];
        const skippedInvariants = allInvariants.filter((name) => !kept.includes(name));
        const { backend, test } = partOf!(row.name);
        const job = { ...result.job, test };
        const whole = await backend.runUncounted?.(job, { signal, skippedInvariants });
        if (whole) for (const { evidence } of open) evidence.addContinued(result, whole);
      }
    };
    await Promise.all(Array.from({ length: this.#workers }, work));
  }

  get #workers(): number {
    return this.command.maxWorkers ?? this.command.options.workers;
  }

  /** Returns runs for the first cause that needs any. Those before it have their verdicts. */
  #nextBatch(): Runs {
    const nowMs = performance.now();
    const timedMs = Math.min(timedBatchMs, (this.#endMs - this.#startMs) / 10);
    if (this.#batch && nowMs - this.#batch.startMs >= timedMs)
      this.#pace.set(this.#batch.cause, (nowMs - this.#batch.startMs) / this.#batch.runs);
    for (const cause of this.#open) {
      const planned = plannedRuns(cause, (row) => this.#unstarted.get(row) ?? 0);
      for (const row of planned.keys()) this.#unstarted.delete(row);
      const runs = planned.size > 0 ? planned : this.#furtherRuns(cause, nowMs);
      if (runs === undefined) continue;
      if (runs.size === 0) {
        this.#close(cause);
        continue;
      }
      this.#batch = { cause, runs: sumOf(runs), startMs: nowMs };
      return runs;
    }
    return new Map();
  }

  /** Returns undefined if the cause has moved to the end of the queue. */
  #furtherRuns(cause: CheckedCause, nowMs: number): Runs | undefined {
    if (this.given.includes("iter") || verdicts.obstacleOf(cause, this.#check)) return new Map();
    if (cause.evidence.some(({ retriedRuns }) => retriedRuns > 0)) return new Map();
    const runs = furtherRuns(cause);
    const ms = sumOf(runs) * (this.#pace.get(cause) ?? 0);
    if (ms > 0 && nowMs + ms > this.#endMs) {
      cause.lackedMs = nowMs - this.#startMs + ms;
      return new Map();
    }
    if (ms >= longMs && !this.#postponed.has(cause)) {
      const { options, output } = this.command;
      const time = `${formatNumber(sumOf(runs))} more runs, ${longDurationText(ms / 1000)}`;
      if (!options.quiet) output.notify(`raft-stress: this needs ${time}: ${cause.headline}`);
      this.#postponed.add(cause);
      this.#open.delete(cause);
      this.#open.add(cause);
      return undefined;
    }
    // Until the pace is known, a batch at most doubles the runs.
    const limitOf = (row: FixRow) =>
      Math.max(this.#workers, this.#demandsByRow.get(row)![0]!.evidence.runs);
    if (this.#pace.has(cause)) return runs;
    return new Map([...runs].map(([row, count]) => [row, Math.min(count, limitOf(row))]));
  }

  acceptCauses(tally: Tally, results: readonly StoredResults[]): void {
    const evidence = this.#causes.flatMap((cause) => cause.evidence);
    acceptRemaining(tally, results, evidence);
  }

  verdicts(): readonly FixVerdict[] {
    return this.#causes.map((cause) => verdicts.verdictOn(cause, this.#check));
  }

  protected override conclusions(): readonly CommandFact[] {
    const needless = [...this.#demandsByRow]
      .filter(([, demands]) => demands.every(({ cause }) => verdicts.hasRecurred(cause)))
      .map(([{ name }]) => ({ kind: "needless", test: name }) as const);
    return [...needless, ...verdicts.verdictFacts(this.verdicts())];
  }
}

const allInvariants = Object.values(invariants).map(({ name }) => name);

const sumOf = (runs: Runs) => [...runs.values()].reduce((sum, count) => sum + count, 0);

/** `row` has the command, and `reported` may be one of the tests that its runner reports. */
function codeIn({ suite, test }: Pick<OpenRow, "suite" | "test">, reported: TestInfo, at: string) {
  const { name, command } = reported;
  return suite.codeOf?.({ ...test, ...(command !== undefined && { name, command }) }, at);
}
