// Completes a control by running the old code on fresh seeds, and keeps it for later checks.
import { pluralise } from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import { hexHash } from "@raft-stress/system/hash";
import { settingsOf } from "../../options/scopes.ts";
import { controlFailures, nextControlRuns, ownFailures } from "../../results/fix-runs.ts";
import { isTrialRun } from "../../results/run-result.ts";
import { readResults } from "../../results/runs-record.ts";
import { rowsOf } from "../../results/tally.ts";
import type { OtherWork } from "../../running/suite.ts";
import { runBefore } from "../../subjects/process/process-suite.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { runInChild } from "../measure.ts";
import { readKept, writeKept } from "../tested-code/kept-code.ts";
import type { FixEvidence } from "./fix-evidence.ts";
import type { Demand, FixRow } from "./fix-plan.ts";
import { type OldCode, type OldCopy, oldCodeOf } from "./old-code.ts";

/** The results of one command on the old code. `test` is set for a test that a runner reports. */
interface Batch {
  readonly total: number;
  readonly causes: readonly { test: string | undefined; cause: string; count: number }[];
}

export interface ControlLimits {
  /** The value of `performance.now()` after which no run is started. */
  readonly endMs: number;
  readonly signal: AbortSignal;
  notify(line: string): void;
}

/** The runs of one test on the old code, which all its causes share. */
interface SharedRuns {
  readonly batches: Batch[];
  /** Why the code cannot be run, once that has been tried. */
  gap?: FixEvidence["controlGap"];
}

/** The controls of one check. */
export class Controls {
  readonly #codes = new Map<FixRow, Map<string, OldCode | undefined>>();
  readonly #shared = new Map<string, SharedRuns>();
  #spentMs = 0;
  #line: string | undefined;

  get progress(): OtherWork {
    return { line: this.#line, spentMs: this.#spentMs };
  }

  /** Sets the control of `evidence`, and why it is incomplete if it is. Throws UserError. */
  async complete(evidence: FixEvidence, limits: ControlLimits): Promise<void> {
    const { row, options } = evidence.demand;
    const code = this.#codeOf(evidence.demand);
    if (code === undefined) {
      evidence.controlGap = { type: "noCode", why: "it is not on this machine" };
      return;
    }
    const { workers, clock } = row.request.options;
    const { environment } = evidence;
    const key = [code.id, row.test, settingsOf(options), clock === "real" && workers, environment];
    const name = `${hexHash(JSON.stringify(key), 32)}.control`;
    const shared = this.#shared.get(name) ?? { batches: readKept<Batch[]>(name) ?? [] };
    this.#shared.set(name, shared);
    for (const batch of shared.batches) addBatch(evidence, batch);
    if (nextControlRuns(evidence.control) === 0) return;
    const startMs = performance.now();
    try {
      shared.gap ??= await this.#run(evidence, code, { name, ...shared }, limits);
      evidence.controlGap = shared.gap;
    } finally {
      this.#spentMs += performance.now() - startMs;
      this.#line = undefined;
    }
  }

  #codeOf(demand: Demand): OldCode | undefined {
    const { row, keptCode, header } = demand;
    const codes = this.#codes.get(row) ?? new Map();
    const key = JSON.stringify([keptCode, header.commit]);
    if (!codes.has(key)) this.#codes.set(row, codes.set(key, oldCodeOf(demand)));
    return codes.get(key);
  }

  /** Adds batches until the control is complete. Returns why it is not. */
  async #run(
    evidence: FixEvidence,
    code: OldCode,
    { name, batches }: { readonly name: string; readonly batches: Batch[] },
    limits: ControlLimits,
  ): Promise<SharedRuns["gap"]> {
    const { row, results } = evidence.demand;
    const onProgress = (runs: number) => {
      const { total } = evidence.control;
      this.#line = `${pluralise(total + runs, "run")} of ${row.name} on the old code`;
    };
    const isLate = () => performance.now() >= limits.endMs;
    let copy: OldCopy | undefined;
    try {
      while (nextControlRuns(evidence.control) > 0) {
        if (isLate()) return { type: "noTime" };
        if (copy === undefined && code.isUnchanged?.()) return { type: "unchanged" };
        onProgress(0);
        if (copy === undefined) {
          copy = await code.open();
          limits.notify(
            `raft-stress: running ${row.name} on a copy of the old code until it has failed ` +
              `${controlFailures} times; later checks reuse these runs ...`,
          );
        }
        const seed = hexHash(`${results.record.seed} control ${batches.length}`, 16);
        const iter = nextControlRuns(evidence.control);
        batches.push(await runBatch(evidence, copy, { iter, seed }, { ...limits, onProgress }));
        writeKept(name, batches);
        addBatch(evidence, batches.at(-1)!);
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return isLate() ? { type: "noTime" } : { type: "noCode", why: error.message };
    } finally {
      await copy?.remove();
      // The copy's --before may have installed the old code outside its directory.
      if (copy !== undefined) await runBefore(row.request);
    }
  }
}

const causesByTest = new WeakMap<Batch, ReadonlyMap<string | undefined, Batch["causes"]>>();

function addBatch(evidence: FixEvidence, batch: Batch): void {
  const { total, causes } = batch;
  const { name, command } = evidence.demand.failed.tally.test;
  if (!causesByTest.has(batch))
    causesByTest.set(
      batch,
      groupBy(causes, ({ test }) => test),
    );
  const own = causesByTest.get(batch)!.get(command && name) ?? [];
  const sought = own.filter(({ cause }) => evidence.isSought(cause));
  const failed = Math.min(
    total,
    sought.reduce((sum, { count }) => sum + count, 0),
  );
  const { control } = evidence;
  evidence.control = { failed: control.failed + failed, total: control.total + total };
  for (const each of own) if (!sought.includes(each)) evidence.otherCauses.add(each.cause);
}

/** If so many runs all fail with causes that the results lack, the copy does not work. */
const runsOfBrokenCopy = 10;

/** Throws UserError if the copy does not work. */
async function runBatch(
  evidence: FixEvidence,
  copy: OldCopy,
  runs: { readonly iter: number; readonly seed: string },
  limits: ControlLimits & { onProgress(runs: number): void },
): Promise<Batch> {
  const { directory, options: own, variables } = copy;
  const { endMs, signal, onProgress } = limits;
  const { row } = evidence.demand;
  const { patterns, usesMachine } = row.request;
  const options = {
    ...own,
    ...runs,
    ...{ for: Math.max(1, Math.round(endMs - performance.now())), accepted: "none" },
    ...{ bail: false, failFast: false, maxFailures: undefined, require: undefined },
    ...{ history: undefined, junit: undefined, summary: undefined, coverprofile: undefined },
    ...{ resume: undefined, shard: undefined },
  };
  const child = { request: { patterns, options, usesMachine }, directory, variables, onProgress };
  const found = await runInChild(child, signal, (output) => readResults(output)[0]?.tests ?? []);
  if ("why" in found) throw new UserError(`its copy fails: ${found.why}`);
  const tests = found.filter(({ test, total }) => test.name === row.test && total > 0);
  if (tests.length === 0) throw new UserError(`no run of ${row.test} finished in its copy`);
  const causes = rowsOf({ tests }).flatMap(({ test, causes }) =>
    [...causes.values()].map((each) => ({
      test: test.command && test.name,
      cause: each.cause,
      // Trial runs that pass are not counted.
      count: Math.max(0, ownFailures({ found: each }) - Number(isTrialRun(each.shortest))),
    })),
  );
  const { total, failed } = tests[0]!;
  const isKnown = ({ cause }: Batch["causes"][number]) =>
    evidence.isSought(cause) || evidence.otherCauses.has(cause);
  if (failed === total && total > 1 && !causes.some(isKnown)) {
    if (runs.iter < runsOfBrokenCopy)
      return runBatch(evidence, copy, { ...runs, iter: runsOfBrokenCopy }, limits);
    throw new UserError(`its copy always fails in another way: ${causes[0]?.cause}`);
  }
  return { total, causes };
}
