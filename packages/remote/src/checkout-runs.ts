import { join } from "node:path";
import { openSuite, subjectFor } from "@raft-stress/options";
import { prepareProcesses } from "@raft-stress/processes";
import type { CodeBlock } from "@raft-stress/results";
import { formatSeed, type Job, parseSeed } from "@raft-stress/results";
import type {
  Backend,
  Checkout,
  Frontend,
  Session,
  SessionRequest,
  Suite,
  TestSubject,
} from "@raft-stress/runner";
import { openRequest, openSession } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { changedSince, isCode } from "@raft-stress/runner/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { namesOf } from "@raft-stress/system/text";
import type { WorkerAssignment, WorkerProgress } from "./checkout.ts";
import { pack, type SentResult, type Unit, type UnitEnd, type UnitResults } from "./protocol.ts";
import { readFiles } from "./run-files.ts";
import { checkSources, checkTraits, simulationsOf, traitsOf, withShared } from "./subject.ts";

/**
 * A unit ends early after this many real milliseconds or bytes. `serve` resends the remaining jobs.
 */
const maxUnitMs = 10_000;
const maxUnitBytes = 1024 ** 2;

/** A placeholder for the log directory in a run's command line. */
const logDirectory = "/raft-stress-logs";

interface Opened {
  readonly subject: TestSubject;
  readonly session: Session;
  readonly backend: Backend;
  readonly blockNumbers: ReadonlyMap<CodeBlock, number>;
  /** The --for deadline, as a `Date.now` timestamp. */
  readonly endMs: number;
}

/** Executes the runs of one `serve` command in the worker's own checkout. */
export class CheckoutRuns {
  readonly #order = { throughRound: 0 };
  readonly #openedMs = Date.now();
  #suite: Suite | undefined;
  #opened: Opened | undefined;
  #runs = 0;

  /**
   * Prepares the runs. Throws UserError if the worker's checkout or options differ from `serve`.
   */
  async open(assignment: WorkerAssignment, frontend: Frontend): Promise<void> {
    const { own, subject: served, tests, endMs } = assignment;
    await prepareProcesses(await openRequest(own, frontend));
    const checkout = (await subjectFor(own.options)).checkout!;
    const local = await checkout.describe(own);
    checkTraits(traitsOf(local, own.options), served.traits);
    checkSources(local, served);
    const request = await requestFor(checkout, own, local, served.patterns);
    const options = { ...withShared(own.options, served.options), before: undefined };
    const { packageNames } = served;
    const suite = await openSuite(
      await openRequest({ ...request, options, packageNames }, frontend),
    );
    this.#suite = suite;
    const available = await suite.select();
    const missing = tests.filter(({ name }) => !available.some((test) => test.name === name));
    if (missing.length > 0)
      throw new UserError(`the worker runs only ${namesOf(available)}, not ${namesOf(missing)}`);
    const opened = await openSession(suite.opened, available, suite.subject);
    if (local.tracked === undefined && served.tracked !== undefined)
      opened.warn("a worker has no Git repository, so the files that Git tracks are not compared");
    const remainingMs = endMs === undefined ? undefined : Math.max(0, endMs - Date.now());
    const session = { ...opened, options: { ...opened.options, for: remainingMs } };
    const backend = await suite.start(session, this.#order, logDirectory);
    checkTraits(simulationsOf(backend, tests), served.simulations);
    const blockNumbers = new Map(suite.codeBlocks?.map((block, i) => [block, i]));
    const mentioned = checkout.variablesOf(options, local.directories[0]!, local.tracked ?? {});
    const subject = { ...local, variables: { ...mentioned, ...local.variables } };
    this.#opened = { subject, session, backend, blockNumbers, endMs: endMs ?? Infinity };
  }

  /** Never rejects. */
  run(unit: Unit): Promise<UnitEnd> {
    return this.#run(unit).catch((error: Error) =>
      error instanceof UserError || "syscall" in error
        ? { type: "notLoaded", why: error.message }
        : { type: "fault", stack: error.stack ?? String(error) },
    );
  }

  async #run({ jobs, failuresLeft, throughRound }: Unit): Promise<UnitEnd> {
    const { subject, session, backend, endMs } = this.#opened!;
    const { executor } = backend;
    const stopMs = Math.min(endMs, Date.now() + maxUnitMs);
    const remainingFailures = new Map(Object.entries(failuresLeft ?? {}));
    const results: SentResult[] = [];
    let bytes = 0;
    this.#order.throughRound = Number(throughRound);
    for (const [position, job] of jobs.entries()) {
      if (Date.now() >= stopMs || bytes >= maxUnitBytes) break;
      if ((remainingFailures.get(job.test) ?? 1) <= 0) continue;
      const end = await executor.run({ jobs: [this.#validateJob(job)] }, ([first]) => {
        const sent = this.#toSend(position, first![1]);
        results.push(sent);
        bytes += sent.files?.bytes ?? 0;
        if (sent.result.outcome !== "pass" && remainingFailures.has(job.test))
          remainingFailures.set(job.test, remainingFailures.get(job.test)! - 1);
      });
      if (end.type === "notLoaded") throw new UserError(`${end.what ?? "a run"} ${end.why}`);
    }
    // Only warn, because a test may have written the file itself.
    const root = subject.directories[0]!;
    const changed = changedSince(root, subject, this.#openedMs);
    if (changed.length > 0)
      session.warn(`${changed[0]} has changed on a worker during the command: its runs may differ`);
    for (const file of changed.filter((name) => isCode(join(root, name))))
      session.facts.add({ kind: "edited", file });
    const facts = [...session.facts, ...(executor.takeFacts?.() ?? [])];
    const { variables } = subject;
    const folders = [logDirectory, ...subject.directories];
    return {
      type: "results",
      results: pack({ results, facts, variables, folders } satisfies UnitResults),
    };
  }

  /** Validates a job, because its fields are substituted into a command. Throws UserError. */
  #validateJob({ test, iteration, seed }: Job): Job {
    const parsed = parseSeed(seed);
    const isAvailable = this.#opened!.session.tests.some(({ name }) => name === test);
    if (!isAvailable || parsed === undefined || !Number.isSafeInteger(iteration) || iteration < 0)
      throw new UserError(
        "this run does not belong to any of the worker's tests: " +
          `${JSON.stringify([test, iteration, seed])}`,
      );
    return { test, iteration, seed: formatSeed(parsed) };
  }

  #toSend(position: number, { files, reachedBlocks, ...result }: RunResult): SentResult {
    this.#runs++;
    const blocks = reachedBlocks?.map((block) => this.#opened!.blockNumbers.get(block)!);
    return { position, result, blocks, files: files && readFiles(files) };
  }

  progress(): WorkerProgress {
    return { runs: this.#runs, currentRuns: this.#opened!.backend.executor.currentRuns() };
  }

  async close(): Promise<void> {
    await this.#suite?.close();
  }
}

/**
 * Adds the test patterns of `serve` to the request, unless the worker has its own. Throws
 * UserError if one of them would name a package on this machine.
 */
async function requestFor(
  { patternsOf }: Checkout,
  workerRequest: SessionRequest,
  local: TestSubject,
  patterns: readonly string[],
) {
  if (patternsOf === undefined || local.patterns.length > 0) return workerRequest;
  const request = { ...workerRequest, patterns: [...workerRequest.patterns, ...patterns] };
  if ((await patternsOf(request)).length < patterns.length)
    throw new UserError(`on the worker, one of these names a package: ${patterns.join(" ")}`);
  return request;
}
