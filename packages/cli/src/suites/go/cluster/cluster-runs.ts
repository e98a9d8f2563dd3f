import type { GoRun, GoRunner, Variation } from "@raft-stress/go";
import { type ClusterFile, clusterPlanOf, type System } from "@raft-stress/go/cluster";
import { clusterRunOf, judgeCluster, LogContrast, lanesOf } from "@raft-stress/go/cluster-verdict";
import type { Job } from "@raft-stress/harness";
import type { TestInfo } from "../../../jobs/select.ts";
import type { RunResult } from "../../../results/run-result.ts";
import type { Scratch } from "../../process/run-folder.ts";
import { checkClusterPlan, possibleTests } from "./select-cluster.ts";
import { refuseRealTime, type Tried, tryCluster } from "./trial.ts";

/** Plans and judges the runs of real servers. */
export class ClusterRuns {
  readonly #file: ClusterFile;
  readonly #try: () => Promise<Tried>;
  #tried: Tried | undefined;
  readonly #contrast = new LogContrast();

  constructor(file: ClusterFile, runner: GoRunner, scratch: Scratch) {
    this.#file = file;
    this.#try = () => tryCluster(file, runner, scratch);
  }

  has(test: string): boolean {
    return this.#file.tests.includes(test);
  }

  /** Must be called before a run. Throws UserError if the cluster does not work. */
  async prepare(): Promise<System> {
    this.#tried ??= await this.#try();
    return this.#tried.system;
  }

  /** Returns the selected tests that are possible. `plan` is that of --plan. Throws UserError. */
  async possible(
    selected: readonly TestInfo[],
    plan: string | undefined,
    notify: (line: string) => void,
  ) {
    const system = await this.prepare();
    if (plan !== undefined) checkClusterPlan(plan, system);
    return possibleTests(this.#file, system, selected, notify);
  }

  /** Returns undefined for a test of the user's. */
  planOf({ test, seed }: Job): string | undefined {
    return this.has(test) ? clusterPlanOf(test, seed, this.#tried!.system) : undefined;
  }

  /**
   * Adds the checks of a cluster to the verdict for any Go test. Throws UserError if the run needs
   * real time.
   */
  judge(
    general: RunResult,
    run: GoRun,
    output: () => string,
    { plan = "", isHasty }: Variation,
  ): RunResult {
    const own = clusterRunOf(run, output, this.#tried?.usualWaits);
    if (own === undefined) return general;
    refuseRealTime(this.#file, run);
    const { outcome, failure } = judgeCluster(general, own);
    // No other run has the plan of a seed.
    const shared = plan === this.planOf(general.job) ? undefined : plan;
    if (run.stopped === undefined && !(isHasty && failure))
      this.#contrast.add(own.record, shared, failure?.cause);
    const kept = own.record.losses
      .filter(({ text }) => text.startsWith("kept"))
      .map(({ text }) => ({
        kind: "warning" as const,
        key: "kept",
        text: `a power loss has taken less than a real one may: ${text}`,
      }));
    const facts = [...(general.facts ?? []), ...kept.slice(0, 1)];
    if (failure === undefined) return { ...general, facts };
    const only = this.#contrast.sentences(own.record, plan, failure.cause);
    return {
      ...general,
      outcome,
      facts,
      failure: { ...failure, notes: [...(failure.notes ?? []), ...only] },
      lanes: lanesOf(own.record, own.steps, plan, run.virtualMs ?? 0),
    };
  }
}
