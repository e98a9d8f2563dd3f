// Executes runs that note the first time they take each branch of the user's code.

import { runInThisContext } from "node:vm";
import type { RunSettings } from "@raft-stress/harness";
import type { BranchTrace, BranchVisit, IterationResult, Job } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";
import { BranchHooks, type BranchSite, branchHookName } from "../loading/branch-hooks.ts";
import type { BundledRaft } from "../loading/load.ts";
import { SourceEdits } from "../loading/source-edits.ts";
import type { WorkerSetup } from "./task.ts";

type Simulation = Parameters<NonNullable<RunSettings["beforePass"]>>[0];
type Run = (job: Job, settings: RunSettings) => Promise<IterationResult>;

// The hook is a `let`, because the sandbox would attribute a global property to a server.
const setHook = runInThisContext(`let ${branchHookName}; (it) => { ${branchHookName} = it; }`);

/** A thread has one tracer. */
export class BranchTracer {
  readonly #sites: BranchSite[] = [];
  readonly #subject: Promise<{ run: Run }>;
  readonly #isTaken: Uint8Array;
  #simulation: Simulation | undefined;
  #visits: BranchVisit[] = [];

  /** Throws SyntaxError for what only V8 can parse. */
  constructor(setup: WorkerSetup, load: (instrumented: WorkerSetup) => Promise<{ run: Run }>) {
    const withHooks = (bundle: BundledRaft, isOfTest: boolean) => ({
      ...bundle,
      code: new BranchHooks(new SourceEdits(bundle), this.#sites, isOfTest).instrument(),
    });
    const raft = setup.raft && withHooks(setup.raft, false);
    const kv = setup.kv && withHooks(setup.kv, false);
    const tests = setup.tests?.map((bundle) => withHooks(bundle, true));
    const isTaken = new Uint8Array(this.#sites.length);
    this.#isTaken = isTaken;
    setHook((first: number, value: unknown) => {
      const site = value ? first + 1 : first;
      if (isTaken[site] === 0) this.#visit(site);
      return value;
    });
    this.#subject = load({ ...setup, raft, kv, tests });
  }

  #visit(site: number): void {
    const simulation = this.#simulation;
    // Servers are shut down after a failure.
    if (simulation === undefined || simulation.error !== undefined) return;
    this.#isTaken[site] = 1;
    const moment = { event: simulation.events, atMs: simulation.nowMs, delayedMs: 0 };
    this.#visits.push({ ...this.#sites[site]!, ...moment });
  }

  /** `runPlain` executes a run without hooks. */
  async run(job: Job, given: RunSettings, runPlain: Run): Promise<RunResult> {
    const settings = { ...given, archive: false, confirmFailures: false, checkDeterminism: false };
    const beforePass = (simulation: Simulation) => {
      this.#simulation = simulation;
      this.#visits = [];
      this.#isTaken.fill(0);
    };
    const subject = await this.#subject;
    const hooked = await subject.run(job, { ...settings, beforePass });
    const branches: BranchTrace = { visits: this.#visits, endMs: this.#simulation!.nowMs };
    this.#simulation = undefined;
    // Hooks move the columns of a stack and change V8's messages, and so the cause of an exception.
    const { failure, outcome } = hooked;
    const isError = failure?.kind === "error" || failure?.kind === "other";
    const hasStack = (isError && failure.stack !== undefined) || outcome === "crash";
    return { ...(hasStack ? await runPlain(job, settings) : hooked), branches };
  }
}
