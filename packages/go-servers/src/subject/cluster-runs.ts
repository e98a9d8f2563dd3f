import type { GoRunner, Variation } from "@raft-stress/go";
import type { ListedPackage, LoadedKind } from "@raft-stress/go/plugin";
import type { Explain, OpenedKind, RepeatWith, RunToExplain } from "@raft-stress/go/runs";
import { hasNoVerdict, type JudgedRun } from "@raft-stress/go/runs";
import { invariantKeys, invariants, isViolation } from "@raft-stress/results";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import { checkedFieldsOf } from "@raft-stress/runner/settings";
import { serversKind } from "../kind.ts";
import { stallingBug } from "../libraries/known-bugs.ts";
import { announcedInvariants, readingLines, unusedNameLines } from "../own-raft/advice.ts";
import { otherFailureNote, type ServerFacts } from "../reader.ts";
import { requiredOfClusterRun, requiredVerbsOf } from "../requirements.ts";
import { type ClusterFile, clusterFileIn } from "../sources.ts";
import { isTrialPlan } from "../steps.ts";
import { coveredFacts, faultFacts, missedInvariantFacts } from "./covered-facts.ts";
import { restartWarning } from "./restart-trial.ts";
import {
  checkClusterPlan,
  checkPlanText,
  checkWorkloads,
  chosenWorkloads,
  runnableClusterTests,
} from "./select-cluster.ts";
import type { ServerRun } from "./server-run.ts";
import { sharedTrial } from "./shared-trials.ts";
import { type ClusterTrial, refuseRealTime, runClusterTrial } from "./trial.ts";
import { trialSaver } from "./trial-log.ts";

export const loadedServers: LoadedKind = {
  kind: serversKind,
  checkOptions: checkPlanText,
  async open(listed) {
    const file = listed.tests.engine === "native" ? clusterFileIn(listed.directory) : undefined;
    // Build tags may have excluded the file from the binary.
    const isBuilt = file?.tests.some((test) => listed.listing.includes(test));
    return file && isBuilt ? new ClusterRuns(listed, file) : undefined;
  },
};

/** State that all runs of real servers share: the fault-free trial. */
class ClusterRuns implements OpenedKind {
  readonly builtTests: readonly string[];
  readonly #listed: ListedPackage;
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

  constructor(listed: ListedPackage, file: ClusterFile) {
    const { opened, runner, failures } = listed;
    const { options } = opened;
    const save = trialSaver(opened, listed.go, listed.origin);
    const trials = { file, runner, failures, save, runs: listed.trialRuns([]) };
    this.builtTests = file.tests;
    this.#listed = listed;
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
      runner.learn({ ...trial, system } satisfies Partial<ServerFacts>);
      if (options.plan !== undefined) return trial;
      const warning = await restartWarning({ ...trials, test }, system.servers);
      if (warning === undefined) return trial;
      runner.learn({ ...trial, system: { ...system, failsRestart: true } });
      return { ...trial, warnings: [...trial.warnings, { text: warning, kind: "checksOff" }] };
    };
  }

  /** Throws UserError if the cluster does not work. */
  async prepare(test: string): Promise<void> {
    if (this.builtTests.includes(test) && !isTrialPlan(this.#listed.opened.options.plan))
      this.#trial ??= await this.#runTrial(test);
  }

  async select(selected: readonly TestInfo[]) {
    const { options, isQuestion } = this.#listed.opened;
    const { plan } = options;
    const first = selected.find(({ name }) => this.builtTests.includes(name));
    if (first === undefined || isTrialPlan(plan)) return selected;
    await this.prepare(first.name);
    // A question gives no verdict, so what is checked and skipped does not concern it.
    const { notify, announce: advise } = isQuestion ? { notify() {}, announce() {} } : this.#listed;
    const { binaries } = this.#runner;
    const { system, stateReading, warnings } = this.#trial!;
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
  withFindings(result: RunResult, run: ServerRun, variation: Variation): RunResult {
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

  async explain(failed: RunToExplain, inner: Explain) {
    const { verdict } = failed;
    const run: ServerRun = failed.run;
    if (run.cluster === undefined) return inner(failed);
    // The checks have already described what each goroutine is waiting for.
    if (verdict.failure?.kind === "failed" || isViolation(verdict.failure)) return verdict;
    // The trace is only for report.html: the explainer of labs would take it for their messages.
    return inner({ ...failed, run: { ...run, entries: [] } });
  }

  violationNotes({ run, result }: JudgedRun, repeat: RepeatWith) {
    const { cluster }: ServerRun = run;
    return cluster && otherChecks(cluster.end?.kind, result.failure!.notes ?? [], repeat);
  }
}

/** A run stops at its first violation. Adds the failures that occur if it continues. */
async function otherChecks(end: string | undefined, notes: readonly string[], repeat: RepeatWith) {
  const skippedInvariants = Object.values(invariants).map(({ name }) => name);
  const rest = end === "decided" && (await repeat({ skippedInvariants, isTrial: true }));
  const failure = rest && !hasNoVerdict(rest) ? rest.result.failure : undefined;
  if (failure === undefined) return notes;
  return [...new Set([...notes, ...[failure, ...(failure.further ?? [])].map(otherFailureNote)])];
}
