import { join } from "node:path";
import type { CodeBlock } from "@raft-stress/go";
import type { Job } from "@raft-stress/harness";
import { formatSeed, parseSeed } from "@raft-stress/harness/seed";
import type { RunResult } from "../results/run-result.ts";
import { openRequest, openSession } from "../session/open-session.ts";
import { openSuite } from "../session/run-tests.ts";
import { findPackages } from "../suites/go/go-packages.ts";
import { prepareProcesses } from "../suites/process/process-suite.ts";
import type { Session, SessionRequest } from "../suites/request.ts";
import type { Backend, Suite } from "../suites/suite.ts";
import { UserError } from "../terminal/exit-codes.ts";
import { namesOf } from "../terminal/text.ts";
import { changedSince, isCode } from "../tested-code/sources.ts";
import { type Subject, subjectOf } from "../tested-code/subject.ts";
import type { Assignment, Progress } from "./checkout.ts";
import { type Parcel, pack, type SentResult, type Unit, type UnitEnd } from "./protocol.ts";
import { readFiles } from "./run-files.ts";
import { checkSources, checkTraits, simulationsOf, withShared } from "./subject.ts";

/** A unit ends early after so many real milliseconds or bytes. `serve` sends the rest again. */
const longestUnitMs = 10_000;
const largestUnitBytes = 1024 ** 2;

/** Stands for the directory of the logs in the command of a run. */
const logDirectory = "/raft-stress-logs";

interface Opened {
  readonly subject: Subject;
  readonly session: Session;
  readonly backend: Backend;
  readonly blockNumbers: ReadonlyMap<CodeBlock, number>;
  /** The end of --for, as of `Date.now`. */
  readonly endMs: number;
}

/** Makes the runs of one `serve` command with the worker's own checkout. */
export class CheckoutRuns {
  readonly #order = { throughRound: 0 };
  readonly #openedMs = Date.now();
  #suite: Suite | undefined;
  #opened: Opened | undefined;
  #runs = 0;

  /** Prepares the runs. Throws UserError with what differs from `serve`. */
  async open({ own, subject: served, tests, endMs }: Assignment): Promise<void> {
    await prepareProcesses(await openRequest(own));
    const named = await subjectOf(own);
    checkTraits(named.traits, served.traits);
    checkSources(named, served);
    const request = await requestFor(own, named, served.patterns);
    const options = { ...withShared(own.options, served.options), before: undefined };
    const { packageNames } = served;
    const suite = await openSuite(await openRequest({ ...request, options, packageNames }));
    this.#suite = suite;
    const offered = await suite.select();
    const lacked = tests.filter(({ name }) => !offered.some((test) => test.name === name));
    if (lacked.length > 0)
      throw new UserError(`the worker runs only ${namesOf(offered)}, not ${namesOf(lacked)}`);
    const opened = await openSession(suite.opened, offered, suite.subject);
    if (named.tracked === undefined && served.tracked !== undefined)
      opened.warn("a worker has no Git repository, so the files that Git tracks are not compared");
    const leftMs = endMs === undefined ? undefined : Math.max(0, endMs - Date.now());
    const session = { ...opened, options: { ...opened.options, for: leftMs } };
    const backend = await suite.start(session, this.#order, logDirectory);
    checkTraits(simulationsOf(backend, tests), served.simulations);
    const blockNumbers = new Map(suite.codeBlocks?.map((block, i) => [block, i]));
    this.#opened = { subject: named, session, backend, blockNumbers, endMs: endMs ?? Infinity };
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
    const stopMs = Math.min(endMs, Date.now() + longestUnitMs);
    const left = new Map(Object.entries(failuresLeft ?? {}));
    const results: SentResult[] = [];
    let bytes = 0;
    this.#order.throughRound = Number(throughRound);
    for (const [position, job] of jobs.entries()) {
      if (Date.now() >= stopMs || bytes >= largestUnitBytes) break;
      if ((left.get(job.test) ?? 1) <= 0) continue;
      const end = await executor.run({ jobs: [this.#checked(job)] }, ([first]) => {
        const sent = this.#toSend(position, first![1]);
        results.push(sent);
        bytes += sent.files?.bytes ?? 0;
        if (sent.result.outcome !== "pass" && left.has(job.test))
          left.set(job.test, left.get(job.test)! - 1);
      });
      if (end.type === "notLoaded") throw new UserError(`${end.what ?? "a run"} ${end.why}`);
    }
    // A test may write such a file itself, so this is no reason to stop.
    const root = subject.folders[0]!;
    const changed = changedSince(root, subject, this.#openedMs);
    if (changed.length > 0)
      session.warn(`${changed[0]} has changed on a worker during the command: its runs may differ`);
    for (const text of changed.filter((name) => isCode(join(root, name))))
      session.facts.add({ kind: "edited", text });
    const facts = [...session.facts, ...(executor.takeFacts?.() ?? [])];
    const { variables } = subject;
    const folders = [logDirectory, ...subject.folders];
    return {
      type: "results",
      results: pack({ results, facts, variables, folders } satisfies Parcel),
    };
  }

  /** The fields of a job replace the placeholders of a command. Throws UserError. */
  #checked({ test, iteration, seed }: Job): Job {
    const parsed = parseSeed(seed);
    const isOffered = this.#opened!.session.tests.some(({ name }) => name === test);
    if (!isOffered || parsed === undefined || !Number.isSafeInteger(iteration) || iteration < 0)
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

  progress(): Progress {
    return { runs: this.#runs, currentRuns: this.#opened!.backend.executor.currentRuns() };
  }

  async close(): Promise<void> {
    await this.#suite?.close();
  }
}

/**
 * Unless the worker names tests itself, it takes the words that select Go tests from `serve`.
 * Throws UserError if one of them would name a package here.
 */
async function requestFor(own: SessionRequest, named: Subject, patterns: readonly string[]) {
  const { go } = own.options;
  if (go === undefined || named.patterns.length > 0) return own;
  const request = { ...own, patterns: [...own.patterns, ...patterns] };
  if ((await findPackages(go, request)).patterns.length < patterns.length)
    throw new UserError(`on the worker, one of these names a package: ${patterns.join(" ")}`);
  return request;
}
