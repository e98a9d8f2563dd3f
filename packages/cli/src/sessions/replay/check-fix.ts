// `replay --check-fix`: repeats stored failures, and says for each cause whether it is gone.
import { existsSync, realpathSync } from "node:fs";
import { pluralise } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { groupBy } from "@raft-stress/system/groups";
import { hexHash } from "@raft-stress/system/hash";
import type { TestInfo } from "../../jobs/select.ts";
import { type ChosenOptions, forCommand } from "../../options/applicable.ts";
import { flagOf, type Options } from "../../options/table.ts";
import { longDurationText } from "../../results/fix-runs.ts";
import type { RunResult } from "../../results/run-result.ts";
import type { FixVerdict, OpenRequest, SessionRequest } from "../../running/request.ts";
import type { Backend, Suite } from "../../running/suite.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { formatNumber } from "../../terminal/text.ts";
import { runTests } from "../run-tests.ts";
import { Controls } from "./control-runs.ts";
import { FixEvidence } from "./fix-evidence.ts";
import { type CheckedCause, completeControls, furtherRuns } from "./fix-needs.ts";
import { Pace, type Runs } from "./fix-pace.ts";
import { type FixPlan, type FixRow, planFixCheck } from "./fix-plan.ts";
import { mayBeGone, verdictFacts, verdictOn } from "./fix-verdict.ts";
import { LogSuite, type OpenRow } from "./log-suite.ts";
import { SoughtCauses } from "./old-causes.ts";
import { latestFailures, readStoredResults, type StoredResults } from "./stored-results.ts";

/** Without `given` directories, takes the latest. Returns the exit status. Throws UserError. */
export async function checkFix(given: readonly string[], all: ChosenOptions): Promise<number> {
  const chosen = forCommand(all, "suite");
  const endless = chosen.given.find((name) => name === "loop" || name === "until");
  if (endless !== undefined)
    throw new UserError(
      `${flagOf(endless)} does not apply to the check of a fix, which chooses the number of ` +
        "runs: remove it, or ask for more runs with -n",
    );
  const directories = given.length > 0 ? given : [latestFailures()];
  const notices = [...chosen.notices];
  const results = readStoredResults(directories, chosen.options, (text) =>
    notices.push({ text, qualifies: "limits" }),
  );
  if (results.every(({ causes }) => causes.length === 0))
    throw new UserError(
      `replay: '${directories.join(" ")}' has no failure that a fix could remove; to check ` +
        "accepted failures, pass --accepted none",
    );
  if (chosen.options.dryRun)
    notices.push({ text: "these are the first runs; a control may call for more" });
  const options = optionsFor(results, chosen);
  const plan = await planFixCheck(results, { options, given: chosen.given, notices: [] });
  const checked = [...new Set(results.flatMap((each) => each.directories))];
  let suite: FixSuite | undefined;
  const request: SessionRequest = {
    patterns: [],
    directory: process.cwd(),
    notices,
    options,
    usesMachine: chosen.usesMachine,
    replayOf: directories,
    fixVerdicts: () => suite!.verdicts(),
  };
  return runTests(request, async (opened) => {
    suite = new FixSuite(opened, chosen.given, plan, checked);
    await suite.open(plan.rows);
    return suite;
  });
}

function optionsFor(results: readonly StoredResults[], chosen: ChosenOptions): Options {
  const { seed, explainBudget } = chosen.options;
  const accepted = results.map((each) => each.accepted);
  return {
    ...chosen.options,
    loop: false,
    until: undefined,
    output: outputFor(results, chosen),
    seed: chosen.given.includes("seed") ? seed : newSeed(results),
    explainBudget: explainBudget ?? 0,
    accepted: accepted.includes("none") ? "none" : accepted[0],
  };
}

/** The same results get the same seeds, so that repeating a check cannot make it pass. */
function newSeed(results: readonly StoredResults[]): string {
  const seeds = results.map(({ record }) => record.seed).join();
  return hexHash(seeds, 16);
}

/** A check must not replace the results that it checks, even if they have a configured place. */
function outputFor(results: readonly StoredResults[], { options, given }: ChosenOptions) {
  const { output } = options;
  if (output === undefined || !existsSync(output)) return output;
  const checked = results.flatMap(({ directories }) => directories);
  if (!checked.some((each) => realpathSync(each) === realpathSync(output))) return output;
  if (!given.includes("output")) return undefined;
  throw new UserError(`--output '${output}' has the results to check: name another directory`);
}

/** Without --for, the real time within which the evidence must be expected. */
const defaultLimitMs = 15 * 60_000;

interface RowDemand {
  readonly cause: CheckedCause;
  readonly evidence: FixEvidence;
}

class FixSuite extends LogSuite<FixRow> {
  protected readonly nothingToRun = "replay: no fix is shown, because none of the tests can be run";
  readonly #causes: readonly CheckedCause[];
  readonly #directories: readonly string[];
  readonly #openRows = new Set<FixRow>();
  readonly #sought: SoughtCauses<CheckedCause>;
  readonly #demandsByRow: ReadonlyMap<FixRow, readonly RowDemand[]>;
  readonly #recurred = new Set<CheckedCause>();
  /** For each row, its causes that have not recurred. */
  readonly #openCauses = new Map<FixRow, Set<CheckedCause>>();
  /** The rows whose causes have all recurred, since they were last taken. */
  readonly #decided = new Set<FixRow>();
  readonly #controls = new Controls();
  #pace: Pace<FixRow> | undefined;

  constructor(
    command: OpenRequest,
    given: ChosenOptions["given"],
    { causes }: FixPlan,
    directories: readonly string[],
  ) {
    super(command, given);
    this.#directories = directories;
    this.#causes = causes.map((cause) => ({
      ...cause,
      evidence: cause.demands.map((demand) => new FixEvidence(demand)),
      seenIn: new Set(),
    }));
    this.#sought = new SoughtCauses(this.#causes);
    this.#demandsByRow = groupBy(
      this.#causes.flatMap((cause) => cause.evidence.map((evidence) => ({ cause, evidence }))),
      ({ evidence }) => evidence.demand.row,
    );
    for (const [row, demands] of this.#demandsByRow)
      this.#openCauses.set(row, new Set(demands.map(({ cause }) => cause)));
  }

  get subject(): string {
    const causes = pluralise(this.#causes.length, "cause");
    return `${this.testedCode}, for ${causes} in ${this.#directories.join(", ")}`;
  }

  protected async openRows(row: FixRow): Promise<readonly OpenRow[]> {
    const { name, prefix, file, request, seeds } = row;
    this.addNotices(file, request.notices);
    const slowLines = await this.followSlowLines(file, request.options);
    const opened = await this.openTest(request, row.test, slowLines);
    this.#openRows.add(row);
    const startRuns: OpenRow["startRuns"] = () => ({
      seedOf: ({ iteration, seed }) => seeds[iteration] ?? seed,
      add: (result) => this.#add(row, result),
    });
    return [{ ...opened, file, shown: { name, prefix }, runs: this.#runsOf(row), startRuns }];
  }

  #add(row: FixRow, result: RunResult): void {
    for (const { cause, evidence } of this.#demandsByRow.get(row)!) {
      evidence.add(result);
      if (evidence.failing > 0) this.#recur(cause);
    }
    for (const cause of this.#sought.seenIn(row, result)) {
      cause.seenIn.add(row.name);
      this.#recur(cause);
    }
  }

  #recur(cause: CheckedCause): void {
    if (this.#recurred.has(cause)) return;
    this.#recurred.add(cause);
    for (const row of new Set(cause.demands.map((demand) => demand.row))) {
      const open = this.#openCauses.get(row)!;
      open.delete(cause);
      if (open.size === 0) this.#decided.add(row);
    }
  }

  /** Each row gets one run, or the summary would report it as untested. */
  #takeDecided(): readonly string[] {
    const hasRun = (row: FixRow) => this.#demandsByRow.get(row)![0]!.evidence.runs > 0;
    const rows = [...this.#decided].filter(hasRun);
    for (const row of rows) this.#decided.delete(row);
    return rows.map(({ name }) => name);
  }

  #runsOf({ seeds, newRuns }: FixRow): number {
    return seeds.length + (this.given.includes("iter") ? this.command.options.iter : newRuns);
  }

  /** Accepted failures are recognised by their source code. */
  readonly codeOf = ({ name, command = name }: TestInfo, location: string) => {
    const { suite, test } = this.rows.find(({ shown }) => shown.name === command)!;
    const reported = command === name ? {} : { name, command };
    return suite.codeOf?.({ ...test, ...reported }, location);
  };

  override async start(...args: Parameters<Suite["start"]>): Promise<Backend> {
    const backend = await super.start(...args);
    const endMs = performance.now() + (this.command.options.for ?? defaultLimitMs);
    return {
      ...backend,
      furtherRuns: async (signal) => {
        const runs = await this.#furtherRuns(endMs, signal);
        return new Map([...runs].map(([{ name }, count]) => [name, count]));
      },
      takeDecided: () => this.#takeDecided(),
      otherWork: () => this.#controls.progress,
    };
  }

  /** The first runs often show that a cause remains, and then it needs no control. */
  async #furtherRuns(endMs: number, signal: AbortSignal): Promise<Runs<FixRow>> {
    const { options, output } = this.command;
    const notify = options.quiet ? () => {} : output.notify;
    this.#pace ??= this.#firstPace();
    const pace = this.#pace;
    pace.endSample(performance.now());
    const open = this.#causes.filter((cause) => mayBeGone(cause, this.#openRows));
    // The new code needs more than twice the runs of its control.
    const limits = { endMs: 0.7 * performance.now() + 0.3 * endMs, signal, notify };
    for (const cause of open)
      await completeControls(cause, (each) => this.#controls.complete(each, limits));
    if (this.given.includes("iter")) return new Map();
    const needs = open
      .filter(({ lackedMs }) => lackedMs === undefined)
      .map((cause) => ({ cause, runs: furtherRuns(cause) }));
    const wanted = new Map(needs.flatMap(({ runs }) => [...runs]).sort(([, a], [, b]) => a - b));
    const sample = pace.startSample(wanted, performance.now(), endMs);
    if (sample !== undefined) return sample;
    const all = new Map<FixRow, number>();
    let allMs = 0;
    for (const { cause, runs } of needs) {
      const more = [...runs].filter(([row, count]) => count > (all.get(row) ?? 0));
      const added = new Map(more.map(([row, count]) => [row, count - (all.get(row) ?? 0)]));
      const ms = allMs + pace.msOf(added);
      if (performance.now() + ms > endMs) {
        cause.lackedMs = ms;
        continue;
      }
      for (const [row, count] of more) all.set(row, count);
      allMs = ms;
    }
    const duration = longDurationText(allMs / 1000);
    const runs = formatNumber([...all.values()].reduce((sum, count) => sum + count, 0));
    if (duration) notify(`raft-stress: the check needs ${runs} more runs, which take ${duration}`);
    return all;
  }

  #firstPace(): Pace<FixRow> {
    const { options, maxWorkers = options.workers } = this.command;
    const means = [...this.#demandsByRow].map(([row, demands]) => {
      const { realMs, runs } = demands[0]!.evidence;
      return [row, realMs / runs] as const;
    });
    return new Pace(new Map(means), maxWorkers);
  }

  verdicts(): readonly FixVerdict[] {
    return this.#causes.map((cause) => verdictOn(cause, this.#openRows));
  }

  protected override conclusions(): readonly CommandFact[] {
    return verdictFacts(this.verdicts());
  }
}
