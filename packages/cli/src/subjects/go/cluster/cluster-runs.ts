import type { GoRun, GoRunner, Variation } from "@raft-stress/go";
import {
  type ClusterFile,
  isTrialPlan,
  requiredOfClusterRun,
  requiredVerbsOf,
  type System,
} from "@raft-stress/go/cluster";
import {
  announcedInvariants,
  readingLines,
  stallingBug,
  unusedNameLines,
} from "@raft-stress/go/cluster-verdict";
import { invariantKeys } from "@raft-stress/results";
import type { QualificationKind } from "@raft-stress/results/facts";
import type { TestInfo } from "../../../jobs/select.ts";
import { checkedFieldsOf } from "../../../options/settings.ts";
import type { RunResult } from "../../../results/run-result.ts";
import type { OpenRequest } from "../../../running/request.ts";
import { coveredFacts, faultFacts, missedInvariantFacts } from "./covered-facts.ts";
import { restartWarning } from "./restart-trial.ts";
import {
  checkClusterPlan,
  checkWorkloads,
  chosenWorkloads,
  runnableClusterTests,
} from "./select-cluster.ts";
import { sharedTrial } from "./shared-trials.ts";
import { type ClusterTrial, refuseRealTime, runClusterTrial, type TrialContext } from "./trial.ts";

/** State that all runs of real servers share: the fault-free trial. */
export class ClusterRuns {
  readonly #file: ClusterFile;
  readonly #runner: GoRunner;
  readonly #checksInvariants: boolean;
  readonly #skipped: readonly string[];
  readonly #checksState: boolean;
  readonly #names: string | undefined;
  readonly #runTrial: (test: string) => Promise<ClusterTrial>;
  #trial: ClusterTrial | undefined;
  /** Without it, the runner has not built the servers yet, and another has described them. */
  #hasOwnTrial = false;

  constructor(trials: Omit<TrialContext, "test">, opened: OpenRequest) {
    const { file, runner } = trials;
    const { options } = opened;
    this.#file = file;
    this.#runner = runner;
    this.#names = options.goNames;
    this.#skipped = options.skipInvariants ?? [];
    this.#checksState = checkedFieldsOf(options) !== undefined;
    this.#checksInvariants = this.#skipped.length < invariantKeys.length;
    this.#runTrial = async (test) => {
      const chosen = chosenWorkloads(options);
      const trial = await sharedTrial(opened, file.path, () => {
        this.#hasOwnTrial = true;
        return runClusterTrial({ ...trials, test }, chosen);
      });
      if (options.workloads !== undefined) checkWorkloads(options.workloads, file, trial.system);
      const workloads = trial.system.workloads?.filter((name) => chosen?.includes(name) ?? true);
      const acceptsStall = opened.acceptance?.entries.some((it) => it.knownBug === stallingBug);
      const system = { ...trial.system, workloads: workloads ?? [], acceptsStall: !!acceptsStall };
      runner.learn({ ...trial, system });
      if (options.plan !== undefined) return trial;
      const warning = await restartWarning({ ...trials, test }, system.servers);
      if (warning === undefined) return trial;
      runner.learn({ ...trial, system: { ...system, failsRestart: true } });
      return { ...trial, warnings: [...trial.warnings, { text: warning, kind: "checksOff" }] };
    };
  }

  has(test: string): boolean {
    return this.#file.tests.includes(test);
  }

  /** Must be called before a run. Throws UserError if the cluster does not work. */
  async prepare(test: string): Promise<System> {
    this.#trial ??= await this.#runTrial(test);
    return this.#trial.system;
  }

  /** Returns the selected tests that can run. `plan` is the value of --plan. Throws UserError. */
  async runnableTests(
    selected: readonly TestInfo[],
    plan: string | undefined,
    notify: (line: string, kind: QualificationKind) => void,
    advise: (line: string) => void,
  ) {
    if (isTrialPlan(plan)) return selected;
    const system = await this.prepare(selected.find(({ name }) => this.has(name))!.name);
    const { binaries } = this.#runner;
    const { stateReading, warnings } = this.#trial!;
    if (this.#hasOwnTrial)
      for (const line of unusedNameLines(binaries, this.#names)) notify(line, "noEffect");
    if (this.#hasOwnTrial && this.#checksInvariants)
      for (const line of readingLines(stateReading, binaries, this.#names, this.#skipped))
        advise(line);
    for (const { text, kind } of warnings) {
      if (kind === undefined) advise(text);
      else notify(text, kind);
    }
    if (plan !== undefined) checkClusterPlan(plan, system);
    return runnableClusterTests(this.#file, system, selected, this.#checksState, (line) =>
      notify(line, "unsupportedTests"),
    );
  }

  /**
   * Adds warnings, and the coverage of a passing run. The verdict stays the same. Throws UserError
   * if the run needs real time.
   */
  withFindings(result: RunResult, run: GoRun, variation: Variation): RunResult {
    const { plan = "" } = variation;
    const [record, { failure }] = [run.cluster, result];
    if (record === undefined) return result;
    refuseRealTime(this.#file, run);
    // A generated plan is unique to its seed, so no other run shares it.
    const sharedPlan = plan === this.#runner.planOf(result.job) ? undefined : plan;
    const announced = announcedInvariants(this.#trial?.stateReading, this.#skipped);
    const facts = [...(result.facts ?? []), ...missedInvariantFacts(announced, run)];
    const kept = record.losses.find(({ isKept }) => isKept)?.text;
    if (kept)
      facts.push({
        kind: "warning",
        qualifies: "limits",
        topic: "kept",
        needsReplay: true,
        text: `the simulated power loss kept unsynced data that a real one could lose: ${kept}`,
      });
    if (record.unstopped)
      facts.push({
        kind: "warning",
        needsReplay: true,
        text:
          "a server did not exit in time after SIGTERM, and was killed; if it should exit, run " +
          "TestClusterLivenessStops to see where it is blocked",
      });
    if (record.unfilled && failure === undefined)
      facts.push({
        kind: "warning",
        qualifies: "noEffect",
        needsReplay: true,
        text: "a fill step gave up, because no server accepted a write within RecoveryTime",
      });
    // Warn only for a given plan. The summary counts these steps for generated plans.
    if (record.uncheckedProgress && sharedPlan !== undefined)
      facts.push({
        kind: "warning",
        qualifies: "noEffect",
        text: "a progress step checked nothing, because no majority was healthy",
      });
    if (failure === undefined)
      return {
        ...result,
        required: sharedPlan === undefined ? requiredOfClusterRun(result.job.test, plan, run) : [],
        facts: [
          ...facts,
          ...coveredFacts(run, this.#runner.binaries, this.#checksInvariants),
          ...faultFacts(
            run,
            sharedPlan === undefined ? requiredVerbsOf(result.job.test) : undefined,
          ),
        ],
      };
    return { ...result, facts };
  }
}
