import { isAbsolute, resolve, sep } from "node:path";
import type { CodeBlock } from "@raft-stress/go";
import { fingerprintsOf } from "@raft-stress/go/variables";
import type { Job } from "@raft-stress/harness";
import { shownPath } from "@raft-stress/harness/results";
import type { Fact } from "../results/facts.ts";
import type { RunResult } from "../results/run-result.ts";
import type { OnResults } from "../runner/executor.ts";
import { Scratch } from "../suites/process/run-folder.ts";
import type { Session } from "../suites/request.ts";
import type { Subject } from "../tested-code/subject.ts";
import { type Parcel, type SentResult, unpack } from "./protocol.ts";
import type { Receiver } from "./remote-executor.ts";
import { leftOutWarning, writeFiles } from "./run-files.ts";

/** Turns what workers send for --go and --exec into the results that this machine would get. */
export class Arrivals implements Receiver {
  /** Long enough to make the cost of a unit negligible. A lost worker costs no more than this. */
  readonly batchSize = { targetMs: 5000, maxRuns: 2000 };
  /** A run has its own process, so the end of its worker says little about it. */
  readonly tries = 2;
  readonly #session: Session;
  readonly #subject: Subject;
  readonly #blocks: readonly CodeBlock[];
  readonly #logDirectory: string;
  readonly #scratch = new Scratch();
  /** The values of variables that have been compared, as `NAME=HASH`. */
  readonly #compared = new Set<string>();

  constructor(session: Session, subject: Subject, blocks: readonly CodeBlock[], logs: string) {
    this.#session = session;
    this.#subject = subject;
    this.#blocks = blocks;
    this.#logDirectory = resolve(logs);
  }

  receive(packed: string, onResults: OnResults): void {
    const { results, facts, variables, folders } = unpack<Parcel>(packed);
    const moved = mover(folders, [this.#logDirectory, ...this.#subject.folders]);
    for (const fact of facts) this.#add({ ...fact, text: fromHere(moved(fact.text)) });
    this.#compare(Object.keys({ ...this.#subject.variables, ...variables }), variables);
    for (const sent of results) {
      const { fingerprints = {} } = sent.result;
      this.#compare(Object.keys(fingerprints), fingerprints);
      this.#deliver(sent, moved, (result) => onResults([[sent.position, result]]));
    }
  }

  #deliver(sent: SentResult, moved: Mover, onResult: (result: RunResult) => void): void {
    // Paths from another machine are never opened as the files of a run.
    const { files: _, failure, external, ...rest } = sent.result as RunResult;
    const result = {
      ...rest,
      ...withOwnPaths({ failure, external }, moved),
      reachedBlocks: sent.blocks?.map((number) => this.#blocks[number]!),
    } as RunResult;
    if (sent.files === undefined) {
      onResult(result);
      return;
    }
    if (!sent.files.isComplete) this.#session.warn(leftOutWarning);
    const folder = this.#scratch.newFolder();
    try {
      onResult({ ...result, files: writeFiles(sent.files, folder, moved) });
    } finally {
      this.#scratch.removeFolder(folder);
    }
  }

  #add(fact: Fact): void {
    const { kind, text, runs } = fact;
    if (runs === 0 && (kind === "warning" || kind === "omission")) this.#session.warn(text, kind);
    else this.#session.facts.add(fact);
  }

  /** Warns of the variables that tests may read, and that have other values on a worker. */
  #compare(names: readonly string[], hashes: Readonly<Record<string, string>>): void {
    for (const name of names) {
      const value = `${name}=${hashes[name]}`;
      // The whole environment, which a test passes on to its programs, always differs.
      if (name === "*" || this.#compared.has(value)) continue;
      this.#compared.add(value);
      if (fingerprintsOf([name])[name] !== hashes[name])
        this.#session.warn(
          `the tests may read the variable ${name}, which is ` +
            `${name in hashes ? "different" : "not set"} on a worker: its runs may differ`,
        );
    }
  }

  lost(job: Job): RunResult {
    const text =
      `run ${job.iteration} of ${job.test} (seed ${job.seed}) is skipped: its worker was lost ` +
      `${2 * this.tries} times during it`;
    this.#session.warn(text, "omission");
    return { job, outcome: "pass", isSkipped: true, seconds: 0, realMs: 0 };
  }
}

type Mover = (text: string) => string;

/** Returns a function that replaces each of some folders in a text with that at its position. */
function mover(from: readonly string[], to: readonly string[]): Mover {
  const escaped = from
    .filter((folder) => folder.length > 1)
    .toSorted((a, b) => b.length - a.length)
    .map((folder) => folder.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  const pattern = new RegExp(`(?<![\\w.-])(?:${escaped.join("|")})(?![\\w.-])`, "g");
  return (text) => text.replace(pattern, (folder) => to[from.indexOf(folder)] ?? folder);
}

function fromHere(text: string): string {
  return text.replaceAll(` ${process.cwd()}${sep}`, " ");
}

/** Moves the paths in all texts of a value, and shows places from the current directory. */
function withOwnPaths<T>(value: T, moved: Mover): T {
  return JSON.parse(JSON.stringify(value), (key, each) => {
    if (typeof each !== "string") return each;
    const text = moved(each);
    return (key === "place" || key === "caller") && isAbsolute(text) ? shownPath(text) : text;
  });
}
