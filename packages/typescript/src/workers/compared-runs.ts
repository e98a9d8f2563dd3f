// Compares the replicas of a user's service, in runs of a copy of its code that has hooks.

import { runInThisContext } from "node:vm";
import { explanationLines } from "@raft-stress/checks/explain";
import {
  compareReplicas,
  type ReplicaComparison,
  SuspectFields,
  withFieldFailures,
  withReplicaEvidence,
} from "@raft-stress/checks/replicas";
import { type RunSettings, ServiceReader } from "@raft-stress/harness";
import type { Failure, IterationResult, Job } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";
import { replicaFacts } from "@raft-stress/runner/results";
import { Instrumenter, serviceReaderName } from "../loading/instrument.ts";
import { SourceEdits } from "../loading/source-edits.ts";
import type { WorkerSetup } from "./task.ts";

type Run = (job: Job, settings: RunSettings) => Promise<IterationResult>;

// The reader is a `let`, because the sandbox would attribute a global property to a server.
const setReader = runInThisContext(
  `let ${serviceReaderName}; (it) => { ${serviceReaderName} = it; }`,
);

export class ComparedRuns {
  readonly #reader: ServiceReader;
  readonly #hooked: Promise<{ run: Run }>;
  readonly #runPlain: Run;
  readonly #hasCoverage: boolean;
  readonly #suspects = new SuspectFields();

  /** Throws SyntaxError for what only V8 can parse. */
  constructor(setup: WorkerSetup, load: (it: WorkerSetup) => Promise<{ run: Run }>, plain: Run) {
    const edits = new SourceEdits(setup.kv!);
    const code = new Instrumenter(edits).instrument();
    // Code coverage goes by the name of a script.
    const scriptName = `${setup.kv!.scriptName}-compared`;
    this.#reader = new ServiceReader({
      propertyNames: new Set(edits.code.match(/(?<=\.)[A-Za-z_$][\w$]*/g)),
      placeOf: (frame) => (frame.getFileName() === scriptName ? edits.placeOf(frame) : undefined),
    });
    setReader(this.#reader);
    this.#hooked = load({ ...setup, kv: { ...setup.kv!, code, scriptName } });
    this.#runPlain = plain;
    this.#hasCoverage = setup.coverage === true;
  }

  /** Executes a run of --check-state or --check-fields. */
  async check(job: Job, settings: RunSettings): Promise<RunResult> {
    const hasNames = settings.checkedFields!.length > 0;
    const { result: hooked, comparison } = await this.#compare(job, settings, hasNames);
    const differs = comparison.failures.length > 0;
    const needsLog = settings.archive || (differs && settings.confirmFailures !== false);
    const needsMore = needsLog || settings.record || settings.checkDeterminism || this.#hasCoverage;
    // Hooks move the columns of a stack, so a failure comes from the user's own code.
    const isEnough = hooked.outcome === "pass" && !needsMore;
    const plain = isEnough ? hooked : await this.#runPlain(job, { ...settings, archive: needsLog });
    const result = differs ? withFailures(plain, comparison) : plain;
    const isSuspect = result.outcome === "pass" && !hasNames;
    const follow = async () => (await this.#compare(job, settings, true)).comparison;
    const confirmed = isSuspect ? await this.#suspects.confirm(comparison, follow) : comparison;
    return { ...result, facts: replicaFacts(confirmed, result.outcome) };
  }

  /** Adds a lead to a failed run. */
  async explain(result: RunResult, settings: RunSettings): Promise<RunResult> {
    const { result: hooked, comparison } = await this.#compare(result.job, settings, true);
    if (hooked.traceHash !== result.traceHash) return result;
    const hasAsked = settings.checkedFields !== undefined;
    return { ...result, failure: withReplicaEvidence(result.failure!, comparison, hasAsked) };
  }

  async #compare(job: Job, { checkedFields, ...settings }: RunSettings, followsWrites: boolean) {
    setReader(this.#reader);
    const result = await (await this.#hooked).run(job, {
      ...settings,
      archive: false,
      record: false,
      confirmFailures: false,
      checkDeterminism: false,
      observeService: (...given) => this.#reader.observe(...given, followsWrites),
    });
    const comparison = compareReplicas(this.#reader.replicas, checkedFields ?? [], "typescript");
    return { result, comparison };
  }
}

function withFailures(result: IterationResult, { failures }: ReplicaComparison): IterationResult {
  const failure = withFieldFailures<Failure>(result.failure, failures)!;
  if (failure === result.failure || result.outcome === "nondeterministic") return result;
  const log =
    result.log && [result.log, ...explanationLines(failure.findings.explanation!), ""].join("\n");
  return { ...result, outcome: "fail", failure, ...(log && { log }) };
}
